import { expect, it } from 'vitest';
import { POLICY } from '../../src/actions/kube/guard-policy.ts';
import { audit } from '../../src/audit/index.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const operator = make('example.org/v1 Search shop/search');
const db = (whenScaled: string, owners: KubeObject[] = [], whenDeleted = 'Retain') =>
  make('apps/v1 StatefulSet shop/db', {
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    owners,
    spec: {
      replicas: 2,
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
      persistentVolumeClaimRetentionPolicy: { whenScaled, whenDeleted },
    },
  });
const idsIn = async (...objects: KubeObject[]) =>
  (await audit(stillWorld({ objects: [make('v1 Namespace shop'), ...objects] }))).weaknesses.map(({ id }) => id);

it('a member that is scaled away and comes back starts on an empty volume, though the old one stays', async () => {
  expect(await idsIn(db('Delete'), ...claimed('data-db-1', 'Retain'))).toEqual(['scaling shop/db']);
});

it.each([
  ['the set keeps its claims', [db('Retain'), ...claimed('data-db-1', 'Retain')]],
  ['an operator owns the set', [operator, db('Delete', [operator]), ...claimed('data-db-1', 'Retain')]],
  ['no member has a disk', [db('Delete')]],
])('no alarm where %s', async (_what, objects) => {
  expect(await idsIn(...objects)).toEqual([]);
});

it('a set that deletes its claims with itself starts on empty volumes when it is applied again', async () => {
  expect(await idsIn(db('Retain', [], 'Delete'), ...claimed('data-db-1', 'Retain'))).toEqual(['scaling shop/db']);
});

it('the claim of a member that is scaled away keeps its owner, until the printed command takes that out', async () => {
  const findingsWith = async (set: KubeObject) => {
    const claims = [0, 2].flatMap((at) => claimed(`data-db-${at}`, 'Retain', { owners: at === 2 ? [set] : [] }));
    return (await audit(stillWorld({ objects: [make('v1 Namespace shop'), set, ...claims] }))).weaknesses;
  };
  for (const whenDeleted of ['Delete', 'Retain']) {
    const [found] = await findingsWith(db('Retain', [], whenDeleted));
    expect(found?.fix.filter((line) => line.includes('ownerReferences'))).toEqual([
      expect.stringContaining('patch pvc -n shop data-db-2 '),
    ]);
  }
});

it('a member waits for ever where the guard refuses to delete its claim: what starts it again is said', async () => {
  const kept = claimed('data-db-1', 'Retain', { labels: { 'drctl/guarded': 'true' } });
  const objects = [make('v1 Namespace shop'), ...POLICY, db('Delete'), ...kept];
  const { weaknesses } = await audit(stillWorld({ objects }));
  expect(weaknesses).toMatchObject([
    { id: 'scaling shop/db', text: expect.stringContaining('waits for ever') as string },
  ]);
  expect(weaknesses[0]?.fix.at(-1)).toContain('kubectl annotate statefulset.apps -n shop db');
});

it('where the disks would go, that is said instead', async () => {
  expect(await idsIn(db('Delete'), ...claimed('data-db-1', 'Delete'))).toEqual(['deletion shop']);
});
