import { expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import { acceptedOf } from '../../src/operations/audit.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const paused = make('velero.io/v1 Schedule velero/nightly', { spec: { paused: true } });
const objects = [make('v1 Namespace shop'), make('v1 Namespace wiki'), paused, ...claimed('files', 'Delete')];
const of = (...namespaces: string[]) => audit(stillWorld({ objects }), undefined, namespaces);

it('tells of a namespace what concerns it, and what may concern any', async () => {
  const [shop, wiki] = await Promise.all([of('shop'), of('wiki')]);
  expect(shop.weaknesses.map(({ id }) => id)).toEqual(['deletion shop', 'backups velero/nightly']);
  expect(wiki).toMatchObject({
    weaknesses: [{ id: 'backups velero/nightly' }],
    looked: { namespaces: 1, claims: 0 },
    only: { elsewhere: [{ id: 'deletion shop', severity: 'data' }] },
  });
});

it('does not call a line misspelt that accepts a finding of another namespace', async () => {
  const { weaknesses, only } = await of('wiki');
  expect(acceptedOf(weaknesses, 'danger deletion shop', only?.elsewhere)).toEqual({ accepted: [], notAccepted: [] });
});

it('refuses a namespace that is not there', async () => {
  await expect(of('shop', 'wikki')).rejects.toMatchObject({ code: 'NoSuchNamespace' });
});
