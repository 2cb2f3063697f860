import { expect, test } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { ec2Snapshot, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const TOLD = { impactAt: '2026-11-20T10:00:00Z' };
const taken = (claim: string, more = {}) =>
  ec2Snapshot(`snap-${claim}`, `vol-${claim}`, {
    startTime: '2026-11-20T03:00:00Z',
    tags: { ...ec2VolumeFor('', claim).tags, ...more },
  });
const moved = taken('tmp', { 'drctl/bound-to': 'shop/files' });

test.each([
  ['tmp', true],
  ['files', false],
])('the snapshot of a disk that was made for %s notes the claim files: %s', async (claim, isNoted) => {
  const still = {
    objects: [pvObject({ claim: 'shop/files', handle: 'vol-0', phase: 'Bound' })],
    volumes: [ec2VolumeFor('vol-0', claim)],
  };
  const changes = changesIn(await planIn(ebsSnapshot, { namespace: 'shop' }, still));
  expect(JSON.stringify(changes).includes('"drctl/bound-to":"shop/files"')).toBe(isNoted);
});

test.each([
  ['beside its own', [taken('files'), moved]],
  ['alone', [moved]],
])('a claim with such a snapshot %s is asked about, and gets the chosen one', async (_, snapshots) => {
  const plan = (choose = {}) =>
    planIn(ebsRestore, { namespace: 'shop', claims: ['files'], choose }, { objects: [nodeObject()], snapshots }, TOLD);
  expect(blockedBecause(await plan())).toContain('--choose shop/files=snap-tmp');
  for (const { id } of snapshots) expect(JSON.stringify(changesIn(await plan({ files: id })))).toContain(id);
});
