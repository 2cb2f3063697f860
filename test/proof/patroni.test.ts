import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimObject, pvObject } from '../inventory/objects.ts';
import { AFTER, BEFORE, disk, look, wrongIn } from './shop.ts';

const idOf = (time: string): string => String((BigInt(Date.parse(time) / 1_000) << 32n) + 4_711n);

describe.each([
  ['acid.zalan.do/v1', 'postgresql', 'pgdata-db-0', 'db-config'],
  ['postgres-operator.crunchydata.com/v1', 'PostgresCluster', 'db-a-x7k2-pgdata', 'db-ha-config'],
])('Patroni of %s', (apiVersion, kind, claim, name) => {
  const text = JSON.stringify({ apiVersion, kind, metadata: { name: 'db' }, spec: { instances: [{ name: 'a' }] } });
  const files = ['/m/db.yaml', '/m/dump.yaml'].map((path) => ({ path, text }));
  const store = (initialize: string, storeKind = 'Endpoints'): KubeObject => ({
    apiVersion: 'v1',
    kind: storeKind,
    metadata: { name, namespace: 'shop', annotations: { initialize } },
  });
  const fresh = (phase: string): KubeObject => {
    const pv = pvObject({ name: 'pvc-new', uid: 'new', claim: `shop/${claim}`, handle: 'vol-new', phase });
    return { ...pv, metadata: { ...pv.metadata, creationTimestamp: AFTER } };
  };
  const on = (volumeName: string) => claimObject({ name: claim, volumeName });
  const told = async (objects: KubeObject[], forbidden: string[] = []) =>
    wrongIn(await look({ objects, files, forbidden }, ['/m'])).filter((one) => one.includes('Patroni'));

  it.each(['Endpoints', 'ConfigMap'])('has the id of an empty database in its %s', async (storeKind) => {
    expect(await told([on('pv-0'), store(idOf(AFTER), storeKind)])).toEqual([
      expect.stringMatching(
        `^bad: .*2026-11-20T10:30Z.*annotate ${storeKind.toLowerCase()} -n shop ${name} initialize-$`,
      ),
    ]);
  });

  it.each([
    ['the id of the old data', [on('pv-0'), store(idOf(BEFORE)), fresh('Released')]],
    ['a value that is no id', [on('pv-0'), store('9'.repeat(40))]],
    ['a new id, and no old data', [on('pvc-new'), fresh('Bound'), store(idOf(AFTER))]],
  ])('may have %s', async (_, objects) => {
    expect(await told(objects)).toEqual([]);
  });

  it.each([
    ['an older disk', BEFORE, '2026-11-20T10:31:00Z', 1],
    ['an older disk, whose id it has', BEFORE, BEFORE, 0],
    ['a later copy', '2026-11-20T10:45:00Z', '2026-11-20T10:31:00Z', 0],
  ])('is judged with a late incident start, where the claim went to %s', async (_, createTime, began, count) => {
    const pv = pvObject({ claim: `shop/${claim}`, phase: 'Bound' });
    const rebuilt = { ...pv, metadata: { ...pv.metadata, creationTimestamp: '2026-11-20T11:30:00Z' } };
    const objects = [on('pv-0'), rebuilt, fresh('Released'), store(idOf(began))];
    const still = { objects, files, volumes: [disk('vol-0', { createTime })] };
    const found = wrongIn(await look(still, ['/m'], { since: '2026-11-20T11:00:00Z' }));
    expect(found.filter((one) => one.includes('Patroni'))).toHaveLength(count);
  });

  it('is in doubt where its id may not be read, and the database has had a new volume', async () => {
    expect(await told([on('pv-0'), fresh('Released')], ['Endpoints'])).toEqual([expect.stringMatching(/^unseen: /)]);
    expect(await told([on('pv-0')], ['Endpoints'])).toEqual([]);
  });
});
