import { expect, test } from 'vitest';
import { after, applying, claimed, make } from './objects.ts';

const restore = (namespace: string, ...includedResources: string[]) =>
  applying(
    make('velero.io/v1 Restore velero/again', { spec: { includedNamespaces: [namespace], includedResources } }),
    true,
  );

test.each([
  ['argocd', 'Delete', 1],
  ['argocd', 'Retain', 0],
  ['blog', 'Delete', 0],
] as const)(
  'a restore of %s may bring a deployer that reaches a claim without a mark, under %s',
  (place, policy, doubts) => {
    expect(after(claimed('data', policy), restore(place))).toHaveLength(doubts);
  },
);

test.each([
  [restore('velero'), 1],
  [restore('velero', 'backupstoragelocations.velero.io'), 1],
  [restore('velero', 'secrets'), 0],
  [restore('shop'), 0],
])('a restore that may bring a writable storage location back is asked about', (change, doubts) => {
  expect(after([], change).filter((one) => one.startsWith('Backup velero/*'))).toHaveLength(doubts);
});
