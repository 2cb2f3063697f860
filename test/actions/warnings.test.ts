import { describe, expect, it } from 'vitest';
import { kubeApply } from '../../src/actions/kube/apply.ts';
import { pvRebind } from '../../src/actions/pv/rebind.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { ec2VolumeFor, namespaceObject, nodeObject } from '../inventory/objects.ts';
import type { Still } from '../inventory/still-world.ts';
import { planIn } from './planning.ts';

// A step that is blocked behind others is planned later. The first screen of the plan shows only its `mind`.

describe('a claim of which nothing is found', () => {
  const tags = { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': 'files' };
  const snapshot = { id: 'snap-0', volumeId: 'vol-9', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags };

  it.each<[string, Still, boolean]>([
    ['nothing is left', {}, true],
    ['the target has no cloud', { noCloud: true }, true],
    ['a snapshot is left', { snapshots: [snapshot] }, false],
    ['a disk is left', { volumes: [ec2VolumeFor('vol-0', 'files')] }, false],
  ])('where %s', async (_, still, warns) => {
    const objects = [namespaceObject(), nodeObject()];
    const planned = await planIn(pvRebind, { namespace: 'shop', claims: ['files'] }, { objects, ...still });
    expect(JSON.stringify(planned).includes('no volume, disk or snapshot of claim shop/files')).toBe(warns);
  });

  it('except a snapshot of another cluster, as after a slip in --lost-cluster', async () => {
    const snapshots = [{ ...snapshot, tags: { ...tags, KubernetesCluster: 'prod-eu' } }];
    const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['prod'] };
    const still = { objects: [namespaceObject(), nodeObject()], snapshots };
    const { mind } = await planIn(pvRebind, { namespace: 'shop', claims: ['files'] }, still, { cluster });
    expect(mind).toContain('except a snapshot of another cluster (tagged for cluster prod-eu)');
  });
});

describe('the namespace of the run is gone', () => {
  const SET = '{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}}';
  const plan = (texts: readonly string[], input: JsonObject, still: Still = {}) => {
    const files = texts.map((text, at) => ({ path: `/runbooks/m/${at}.yaml`, text }));
    return planIn(kubeApply, { path: 'm', ...input }, { objects: [], files, ...still }, { about: 'shop' });
  };

  it('and no manifest makes it: a step with nothing else to make is not done', async () => {
    expect(await plan([SET], { exclude: ['StatefulSet'] })).toMatchObject({
      effect: 'blocked',
      mind: expect.stringContaining('kubectl create namespace shop') as string,
    });
  });

  it.each<[string, string[], JsonObject, Still]>([
    ['a manifest makes it', [SET, '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}'], {}, {}],
    ['it is there again', [SET], {}, { objects: [namespaceObject()] }],
    ['the step leaves namespaces out', [SET], { exclude: ['StatefulSet', 'Namespace'] }, {}],
  ])('and %s', async (_, texts, input, still) => {
    expect((await plan(texts, { exclude: ['StatefulSet'], ...input }, still)).effect).not.toBe('blocked');
  });
});

it('a run of several namespaces warns of one that is gone, and that no manifest makes', async () => {
  const text = [
    '{apiVersion: v1, kind: Namespace, metadata: {name: blog}}',
    '{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: blog}}',
    '{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: shop}}',
  ].join('\n---\n');
  const files = [{ path: '/runbooks/m/a.yaml', text }];
  const planned = await planIn(kubeApply, { path: 'm', exclude: ['StatefulSet'] }, { objects: [], files });
  expect(planned.mind).toContain('Namespace shop does not exist, and no manifest of m makes it');
});
