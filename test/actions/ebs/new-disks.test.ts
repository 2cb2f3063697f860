import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { ec2CreateVolume } from '../../../src/changes/ec2-create-volume.ts';
import { claimObject, nodeObject } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

async function planFor(request: string) {
  const tags = { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': 'data' };
  const snapshot = { id: 'snap-0', volumeId: 'vol-gone', state: 'completed', startTime: '2026-11-20T03:00:00Z' };
  const claim = claimObject({ name: 'data', request, volumeName: undefined });
  return planIn(
    ebsRestore,
    { namespace: 'shop', manifests: 'm' },
    {
      objects: [nodeObject()],
      files: [{ path: '/runbooks/m/claim.yaml', text: JSON.stringify(claim) }],
      snapshots: [{ ...snapshot, tags: { ...tags, 'drctl/used-as': 'xfs' }, sizeGiB: 10 }],
    },
    { impactAt: '2026-11-20T10:00:00Z' },
  );
}

it.each([
  ['5Gi', undefined],
  ['10Gi', undefined],
  ['10G', undefined],
  ['11G', 11],
  ['10241Mi', 11],
  ['1Ti', 1024],
])('for a claim of %s and a snapshot of 10 GiB, the disk is asked for with size %s', async (request, size) => {
  const planned = await planFor(request);
  const changes = changesIn(planned);
  expect(changes.map(({ body }) => body['sizeGiB'])).toEqual([size]);
  expect(changes.map((one) => /--size (\d+)/.exec(ec2CreateVolume.command(one) ?? '')?.[1])).toEqual([
    size?.toString(),
  ]);
  expect(JSON.stringify(planned).includes('The disk gets the size of the claim')).toBe(size !== undefined);
});

it('asks with another token for another size', async () => {
  const plans = await Promise.all(['10Gi', '20Gi', '30Gi'].map(planFor));
  expect(new Set(plans.flatMap(changesIn).map(({ body }) => body['token'])).size).toBe(3);
});

it('the disk gets the note of how its snapshot was used', async () => {
  expect(changesIn(await planFor('1Gi'))).toMatchObject([{ body: { tags: { 'drctl/used-as': 'xfs' } } }]);
});
