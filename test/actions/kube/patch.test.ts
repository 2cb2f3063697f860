import { describe, expect, it } from 'vitest';
import { kubePatch } from '../../../src/actions/kube/patch.ts';
import { kubePatch as patchKind } from '../../../src/changes/kube-patch.ts';
import type { Json } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { pvObject } from '../../inventory/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const live: KubeObject = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'kafka', namespace: 'shop', uid: 'u1', resourceVersion: '9', labels: { a: '1' } },
  spec: { replicas: 3, list: [1, 2], persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } },
};
const kafka = { apiVersion: 'apps/v1', kind: 'StatefulSet', namespace: 'shop', name: 'kafka' };
const plan = (more: { [key: string]: Json }, objects = [live]) => planIn(kubePatch, { ...kafka, ...more }, { objects });

describe('kube/patch', () => {
  it('shows both sides of what it writes, for this very object', async () => {
    const patch = { metadata: { labels: { a: null, b: '2' } } };
    expect(changesIn(await plan({ patch }))).toMatchObject([
      {
        kind: 'kube/patch',
        risk: 'disruptive',
        object: { ...kafka, uid: 'u1' },
        before: { metadata: { labels: { a: '1', b: null } } },
        after: patch,
      },
    ]);
  });

  it.each([
    [{ spec: { replicas: 3 } }],
    [{ spec: { list: [1, 2] } }],
    [{ metadata: { labels: { gone: null } } }],
    [{ metadata: { annotations: { gone: null } } }],
  ])('is satisfied by an object that %j would not change', async (patch) => {
    expect((await plan({ patch })).effect).toBe('satisfied');
  });

  it.each([[{ spec: { list: [1] } }], [{ metadata: { annotations: { a: '1' } } }], [{ spec: { replicas: '3' } }]])(
    'is not satisfied where %j differs',
    async (patch) => {
      expect((await plan({ patch })).effect).toBe('changes');
    },
  );

  it('tells to which namespace a volume belongs, so that a target can refuse it', async () => {
    const volume = { apiVersion: 'v1', kind: 'PersistentVolume', name: 'pv-1' };
    const objects = [{ ...volume, metadata: { name: 'pv-1', uid: 'u' }, spec: { claimRef: { namespace: 'blog' } } }];
    const patch = { metadata: { labels: { a: 'b' } } };
    expect(await planIn(kubePatch, { ...volume, patch }, { objects })).toMatchObject({ reaches: ['blog'] });
  });

  it('is not satisfied by a status that the API server ignores', async () => {
    const dryRun = () => Promise.resolve({ object: live });
    const planned = await planIn(
      kubePatch,
      { ...kafka, patch: { status: { replicas: 7 } } },
      { objects: [live], dryRun },
    );
    expect(blockedBecause(planned)).toContain('ignores a patch of its status');
  });

  it('plans a patch of the status where the API server takes it', async () => {
    const dryRun = () => Promise.resolve({ object: { ...live, status: { replicas: 7 } } });
    const planned = await planIn(
      kubePatch,
      { ...kafka, patch: { status: { replicas: 7 } } },
      { objects: [live], dryRun },
    );
    expect(planned.effect).toBe('changes');
  });

  it.each([[{ 'drctl/freeze': null }], [{ 'holder.drctl/0a1b2c3d': null }], [null]])(
    'leaves the notes of drctl alone: %j',
    async (annotations) => {
      expect(blockedBecause(await plan({ patch: { metadata: { annotations } } }))).toContain('end-protection');
    },
  );

  it('takes an empty map for a value', async () => {
    expect((await plan({ patch: { spec: { automated: {} } } })).effect).toBe('changes');
  });

  it('notes each key of a map that was not there, so that its undo leaves the keys of others', async () => {
    const [change] = changesIn(await plan({ patch: { metadata: { annotations: { incident: '1' } } } }));
    expect(change?.before).toEqual({ metadata: { annotations: { incident: null } } });
  });

  it.each([
    [{ a: 1 }, undefined],
    [{ a: 1, theirs: 2 }, 'the undo would also remove spec.made.theirs, which this step did not write'],
  ])('is not undone where others have written into a map that it made: %j', async (made, expected) => {
    const [change] = changesIn(await plan({ patch: { spec: { made: { a: 1 } } } }));
    const world = stillWorld({ objects: [{ ...live, spec: { replicas: 3, made } }] });
    expect(change && (await patchKind.writtenSince?.(change, world))).toBe(expected);
  });

  it('asks `expect` instead, where one is given; a missing key is "not so"', async () => {
    const patch = { spec: { replicas: 5 } };
    expect((await plan({ patch, expect: 'self.spec.replicas >= 3' })).effect).toBe('satisfied');
    expect((await plan({ patch, expect: 'self.spec.paused == true' })).effect).toBe('changes');
  });

  it('is blocked where there is nothing, or something on its way out', async () => {
    const patch = { spec: { replicas: 5 } };
    expect(blockedBecause(await plan({ patch }, []))).toContain('StatefulSet shop/kafka does not exist');
    const going = { ...live, metadata: { ...live.metadata, deletionTimestamp: '2026-11-20T10:00:00Z' } };
    expect(blockedBecause(await plan({ patch }, [going]))).toContain('is being deleted');
  });

  it('is blocked where the API refuses it, and still names what it would write', async () => {
    const dryRun = () => Promise.resolve({ refused: 'spec.replicas: must be a number', status: 422 });
    const planned = await planIn(kubePatch, { ...kafka, patch: { spec: { replicas: '3' } } }, { objects: [live], dryRun }); // prettier-ignore
    expect(blockedBecause(planned)).toContain('(422): spec.replicas: must be a number');
    expect(planned).toMatchObject({ foreseen: [{ kind: 'kube/patch' }] });
  });

  it('fact 12: sets a retention policy to Retain, and to nothing else', async () => {
    const policy = (whenScaled: string) => ({ spec: { persistentVolumeClaimRetentionPolicy: { whenScaled } } });
    expect((await plan({ patch: policy('Retain') })).effect).toBe('changes');
    const kept = { ...live, spec: { replicas: 3 } };
    expect(blockedBecause(await plan({ patch: policy('Delete') }, [kept]))).toContain('claims would be deleted');
  });

  it.each([
    ['fact 6: a claimRef', 'PersistentVolume', { spec: { claimRef: null } }],
    ['fact 14: finalizers', 'PersistentVolumeClaim', { metadata: { finalizers: null } }],
    ['fact 11: owners', 'ConfigMap', { metadata: { ownerReferences: [] } }],
    ['what a Secret holds', 'Secret', { stringData: { a: 'b' } }],
  ])('refuses %s', async (_, kind, patch) => {
    const planned = await planIn(kubePatch, { apiVersion: 'v1', kind, name: 'x', patch }, { objects: [] });
    expect(blockedBecause(planned)).not.toContain('does not exist');
  });

  it('fact 2: never sets a reclaim policy to Delete', async () => {
    const patch = { spec: { persistentVolumeReclaimPolicy: 'Delete' } };
    const input = { apiVersion: 'v1', kind: 'PersistentVolume', name: 'pv-0', patch };
    expect(blockedBecause(await planIn(kubePatch, input, { objects: [pvObject()] }))).toContain('never done');
  });

  it.each([[{}], [{ patch: {} }], [{ patch: [] }]])('refuses input %j', (more) => {
    expect(kubePatch.input.safeParse({ ...kafka, ...more }).success).toBe(false);
  });
});

describe.each([
  ['argoproj.io/v1alpha1', 'Application', 'drctl/freeze', {}, { syncPolicy: { automated: {} } }, 'argocd/unfreeze'],
  ['kustomize.toolkit.fluxcd.io/v1', 'Kustomization', 'drctl/held', { suspend: true }, { suspend: false }, 'flux/'],
  ['helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'drctl/held', { suspend: true }, { suspend: null }, 'flux/'],
  ['velero.io/v1', 'Schedule', 'drctl/held', { paused: true }, { paused: false }, 'velero/'],
  ['velero.io/v1', 'BackupStorageLocation', 'drctl/held', { accessMode: 'ReadOnly' }, { accessMode: null }, 'velero/'],
])('a patch of %s %s', (apiVersion, kind, note, off, on, action) => {
  const patched = (annotations: Record<string, string>, spec: Json) =>
    plan({ apiVersion, kind, patch: { spec } }, [
      { apiVersion, kind, metadata: { ...live.metadata, annotations }, spec: off },
    ]);

  it('does not switch on what drctl holds', async () => {
    expect(blockedBecause(await patched({ [note]: '{}' }, on))).toContain(`use ${action}`);
  });

  it('may change something else of it, and may switch on what a person has stopped', async () => {
    expect((await patched({ [note]: '{}' }, { other: 1 })).effect).toBe('changes');
    expect((await patched({}, on)).effect).toBe('changes');
  });
});
