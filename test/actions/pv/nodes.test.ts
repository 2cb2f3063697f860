import { describe, expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { attachmentObject, ec2Volume, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { AFTER, look, SINCE, volume, WELL, wrongIn } from '../../proof/shop.ts';
import { planIn } from '../planning.ts';

function rebind(objects: readonly KubeObject[], choices = {}) {
  const still = { objects: [namespaceObject(), ...objects], volumes: [ec2Volume('vol-0', { tags: {} })] };
  return planIn(pvRebind, { namespace: 'shop', claims: ['data-kafka-0'] }, still, { impactAt: SINCE, choices });
}

const [A, B] = [nodeObject(), nodeObject('node-b')];
const NEW = { ...A, metadata: { ...A.metadata, creationTimestamp: AFTER } };
const BY_ZONE = { matchExpressions: [{ key: 'topology.kubernetes.io/zone', operator: 'Exists' }] };
const BY_NAME = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-a'] }] };

describe.each([
  ['hostPath', 'names no node, of two', undefined, [A, B], true],
  ['hostPath', 'names no node, of one', undefined, [A], false],
  ['local', 'names only a zone', BY_ZONE, [A, B], true],
  ['local', 'names its node', BY_NAME, [A, B], false],
  ['local', 'names a node that has joined again', BY_NAME, [NEW, B], true],
  ['nfs', 'names no node', undefined, [NEW, B], false],
])('a volume of type %s that %s', (type, _, term, nodes, isAsked) => {
  const folderOf = (pv: KubeObject): KubeObject => {
    const nodeAffinity = term && { required: { nodeSelectorTerms: [term] } };
    return { ...pv, spec: { ...(pv['spec'] as object), csi: undefined, nodeAffinity, [type]: { path: '/db' } } };
  };

  it('before its claim is made', async () => {
    const objects = [...nodes, folderOf(pvObject())];
    expect((await rebind(objects)).effect).toBe(isAsked ? 'blocked' : 'changes');
    expect((await rebind(objects, { 'shop/data-kafka-0': 'pv-0' })).effect).toBe('changes');
  });

  it('at the last look', async () => {
    const objects = [...nodes, ...(WELL.objects ?? []).map((one) => (one === volume ? folderOf(one) : one))];
    expect(wrongIn(await look({ objects })).join()).toMatch(isAsked ? /^unseen: pv-0 is a folder of/ : /^$/);
    const chosen = await look({ objects }, [], { chosen: ['shop/data-db-0'] });
    expect(wrongIn(chosen)).toEqual([]);
    expect(JSON.stringify(chosen).includes('has not seen which node has the folder')).toBe(isAsked);
  });
});

it('the advice taints neither a node that works nor one that is gone', async () => {
  const taints = async (...nodes: KubeObject[]) => {
    const held = ['node-a', 'node-x'].map((node) => attachmentObject('pv-0', node));
    return JSON.stringify(await rebind([A, ...nodes, pvObject(), ...held])).match(
      /taint node \S+|describe volumeattachment/g,
    );
  };
  expect(await taints(nodeObject('node-x', 'eu-west-1a', false))).toEqual(['taint node node-x']);
  expect(await taints()).toEqual(['describe volumeattachment']);
});

it('the advice keeps a volume with the policy Delete before it ends its attachment', async () => {
  const plan = await rebind([A, pvObject({ policy: 'Delete' }), attachmentObject('pv-0', 'node-x')]);
  expect(JSON.stringify(plan)).toMatch(/kubectl patch .*Retain.*kubectl delete volumeattachment/);
});
