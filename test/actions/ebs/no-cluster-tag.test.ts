import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { guardLabel, type Planned } from '../../../src/model/action.ts';
import { ec2Snapshot, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const PROD = { 'kubernetes.io/cluster/prod': 'owned' };
const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['prod'] };
const TOLD = { impactAt: '2026-11-21T10:00:00Z', cluster };

function snapshotOf(claim: string, tags: Record<string, string> = {}) {
  return ec2Snapshot(`snap-${claim}`, `vol-${claim}`, { tags: ec2VolumeFor('', claim, {}, tags).tags });
}

function overridesOf(planned: Planned) {
  const guards = planned.effect === 'blocked' ? (planned.guards ?? []) : [];
  return guards.map((one) => ({ guard: guardLabel(one), evidence: one.evidence }));
}

const objects = [nodeObject()];
const disk = (tags: Record<string, string>) => ({ volumes: [ec2VolumeFor('vol-1', 'logs', {}, tags)] });
const given = { namespace: 'shop', claims: ['files'] };

it.each([
  ['a disk beside it has one', disk(PROD), {}, 'blocked'],
  ['a snapshot beside it has one', { snapshots: [snapshotOf('files'), snapshotOf('logs', PROD)] }, {}, 'blocked'],
  ['nothing beside it has one', disk({}), {}, 'changes'],
  ['only a disk of another cluster has one', disk({ 'kubernetes.io/cluster/staging': 'owned' }), {}, 'changes'],
  ['a person has chosen it', disk(PROD), { 'shop/files': 'snap-files' }, 'changes'],
])('ebs/restore and a snapshot without a cluster tag, where %s', async (_, more, choices, effect) => {
  const still = { objects, snapshots: [snapshotOf('files')], ...more };
  const planned = await planIn(ebsRestore, given, still, { ...TOLD, choices });
  expect(planned).toMatchObject({ effect, ...(effect === 'blocked' && { guards: [{ name: 'no-cluster-tag' }] }) });
});

it('does not doubt the tags of a snapshot whose disk a PersistentVolume of this cluster names', async () => {
  const released = pvObject({ handle: 'vol-files', claim: 'shop/files' });
  const still = { ...disk(PROD), objects: [...objects, released], snapshots: [snapshotOf('files')] };
  expect(JSON.stringify(await planIn(ebsRestore, given, still, TOLD))).not.toContain('no-cluster-tag');
});

it('an override holds for the snapshots that were there, and not for one of another disk', async () => {
  const still = { objects, ...disk(PROD), snapshots: [snapshotOf('files')] };
  const overrides = overridesOf(await planIn(ebsRestore, given, still, TOLD));
  expect((await planIn(ebsRestore, given, still, { ...TOLD, overrides })).effect).toBe('changes');
  const later = { ...still, snapshots: [snapshotOf('files'), snapshotOf('mail')] };
  const both = { ...given, claims: ['files', 'mail'] };
  expect((await planIn(ebsRestore, both, later, { ...TOLD, overrides })).effect).toBe('blocked');
});
