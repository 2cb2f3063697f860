import { describe, expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const schedule = make('velero.io/v1 Schedule velero/nightly');
const set = make('apps/v1 StatefulSet shop/db', {
  spec: {
    replicas: 1,
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete', whenDeleted: 'Delete' },
  },
});

function marked(object: KubeObject, where: 'labels' | 'annotations', marks: Record<string, string>): KubeObject {
  return { ...object, metadata: { ...object.metadata, [where]: { ...object.metadata[where], ...marks } } };
}

/** The object that the fix changes, how its manifest must change, and what else the finding needs. */
const EDITS: readonly (readonly [string, KubeObject, string, readonly KubeObject[]])[] = [
  ['patch schedule', { ...schedule, spec: { paused: true } }, 'paused: false', []],
  ['scale deployment', make('apps/v1 Deployment velero/velero', { spec: { replicas: 0 } }), 'replicas: 1', [schedule]],
  ['patch statefulset', set, 'whenScaled and .whenDeleted: Retain', claimed('data-db-0', 'Retain')],
  [
    'annotate namespace',
    marked(make('v1 Namespace old'), 'annotations', { 'janitor/ttl': '1d' }),
    'that annotation',
    [],
  ],
  ['label namespace', marked(make('v1 Namespace old'), 'labels', { 'cleanup.kyverno.io/ttl': '1d' }), 'that label', []],
];

describe.each(EDITS)('before kubectl %s', (command, object, inGit, others) => {
  async function lineBefore(changed: KubeObject): Promise<string | undefined> {
    const { weaknesses } = await audit(stillWorld({ objects: [make('v1 Namespace shop'), changed, ...others] }));
    const lines = weaknesses.flatMap(({ fix }) => fix);
    return lines[lines.findIndex((line) => line.startsWith(`kubectl ${command}`)) - 1];
  }

  it('audit names the deployer that would undo it, and the change in Git', async () => {
    const flux = { 'helm.toolkit.fluxcd.io/name': 'base', 'helm.toolkit.fluxcd.io/namespace': 'flux' };
    const line = await lineBefore(marked(object, 'labels', flux));
    expect(line).toContain('HelmRelease flux/base has deployed');
    expect(line).toContain(inGit);
  });

  it('audit warns too where the deployer has left no mark', async () => {
    expect(await lineBefore(object)).toContain('has a manifest, the next deployment undoes');
  });
});

it('prints no command that starts a Velero whose backups have expired', async () => {
  const velero = make('apps/v1 Deployment velero/velero', { spec: { replicas: 0 } });
  const last = make('velero.io/v1 Backup velero/last', {
    status: { phase: 'Completed', expiration: '2020-01-01T00:00:00Z' },
  });
  const { weaknesses } = await audit(stillWorld({ objects: [schedule, velero, last] }));
  const fix = weaknesses.find(({ id }) => id === 'backups velero/nightly')?.fix.join();
  expect(fix).toMatch(/would delete 1 backup.*ReadOnly/);
  expect(fix).not.toContain('kubectl');
});

it('names the marks of both janitors on one object, and does not say that they run', async () => {
  const old = make('v1 Namespace old', {
    annotations: { 'janitor/ttl': '1d' },
    labels: { 'cleanup.kyverno.io/ttl': '1d' },
  });
  const [found] = (await audit(stillWorld({ objects: [old] }))).weaknesses;
  expect(found?.text).toMatch(/kube-janitor, if that runs here.*Kyverno, if that runs here/);
  expect(found?.fix.join()).toMatch(/kubectl annotate.*kubectl label/);
});
