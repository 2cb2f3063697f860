import { expect, it } from 'vitest';
import { agreedIn } from '../../src/inventory/several-dumps.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';
import { claimObject, pvObject } from './objects.ts';

const agreed = (objects: readonly KubeObject[], namespace = 'shop') =>
  agreedIn(
    objects.map((object, at) => ({ object, file: `${at}.yaml` })),
    namespace,
    '2026-11-20T10:00:00Z',
  );
const member = (role: string) =>
  make('v1 PersistentVolumeClaim shop/db-1', { labels: { 'cnpg.io/instanceRole': role } });
const database = (currentPrimary: string) =>
  make('postgresql.cnpg.io/v1 Cluster shop/db', { status: { currentPrimary } });
const on = (volumeName: string, createdAt = '2026-11-01T00:00:00Z') => claimObject({ volumeName, createdAt });

it.each([
  ['disk', [pvObject(), pvObject({ handle: 'vol-1' })]],
  ['claim', [pvObject(), pvObject({ claim: 'archive/data' })]],
  ['volume', [on('pv-0'), on('pv-1')]],
  ['cnpg.io/instanceRole', [member('primary'), member('replica')]],
  ['primary', [database('db-1'), database('db-2')]],
])('two dumps that disagree about the %s stop only the recovery of their namespace', (what, both) => {
  for (const objects of [both, both.toReversed()])
    expect(() => agreed(objects)).toThrow(new RegExp(`Its ${what} is .* in 0.yaml, and .* in 1.yaml`));
  expect(() => agreed(both, 'blog')).not.toThrow();
});

it('of two dumps of a volume that agree, the later one counts', () => {
  const first = pvObject({ phase: 'Bound' });
  const later = { ...pvObject(), metadata: { ...first.metadata, resourceVersion: '10' } };
  expect([agreed([first, later]), agreed([later, first])]).toEqual([[later], [later]]);
});

it('a claim from Git, and one that was made after the disaster, do not disagree with its dump', () => {
  expect(agreed([on('pv-0'), on(''), on('pv-1', '2026-11-20T11:00:00Z')])).toHaveLength(3);
});
