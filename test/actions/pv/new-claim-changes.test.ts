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

it.each([
  ['server=nas share=/a subdir=shop/db', 'server=nas share=/a subdir=shop/db', true],
  ['server=nas share=/a subdir=shop/db', 'server=nas share=/a subdir=pvc-1', false],
  ['server=nas share=/a', 'server=nas share=/a', false],
  ['server=nas subDir=a/${pv.metadata.name}', 'server=nas subDir=a/${pv.metadata.name}', false],
])('two handles at %s and at %s are one folder: %s', (one, other, isSame) => {
  const situation = { address: 't/rebind', target: 't', endpoint: 'cluster', baseDir: '/' } as const;
  const [pv, next] = [
    { ...folder('new', 'b'), address: one },
    { ...folder('old', 'a'), address: other },
  ];
  const change = deleteNewClaim(claimFactsOf(claimObject()), { pv, attachments: [] }, situation, next);
  expect(JSON.stringify(change.body).includes('sameAs')).toBe(isSame);
});
