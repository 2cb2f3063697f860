import { expect, it } from 'vitest';
import { deleteNewClaim } from '../../../src/actions/pv/new-claim-changes.ts';
import { KINDS } from '../../../src/changes/index.ts';
import { claimFactsOf } from '../../../src/inventory/claim.ts';
import { pvFactsOf } from '../../../src/inventory/persistent-volume.ts';
import { claimObject, pvObject } from '../../inventory/objects.ts';

const folder = (name: string, handle: string) => pvFactsOf(pvObject({ name, handle, driver: 'nfs.csi.k8s.io' }));

it.each([
  ['another folder', folder('new', 'b'), 'volume', 'was kept'],
  ['the folder of the old one', folder('new', 'a'), 'object', 'the same folder as old'],
  ['a disk that EC2 does not show', pvFactsOf(pvObject()), 'volume', 'has not seen its disk'],
])('what is left of a new volume on %s', (_, pv, kind, what) => {
  const situation = { address: 't/rebind', target: 't', endpoint: 'cluster', baseDir: '/' } as const;
  const change = deleteNewClaim(claimFactsOf(claimObject()), { pv, attachments: [] }, situation, folder('old', 'a'));
  expect(KINDS.get(change.kind)?.leaves?.(change, undefined)?.remnants).toMatchObject([
    { kind, what: expect.stringContaining(what) as string },
  ]);
});
