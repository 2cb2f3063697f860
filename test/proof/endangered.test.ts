import { expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { prove } from '../../src/proof/index.ts';
import { withoutKnownLoss } from '../../src/report/lost.ts';
import { claimObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { SINCE, WELL, wrongIn } from './shop.ts';

const uploads = (more: object): KubeObject => {
  const one = claimObject({ name: 'uploads' });
  return { ...one, metadata: { ...one.metadata, namespace: 'blog', uid: 'first', ...more } };
};

it.each([
  ['is there', [uploads({})], 0],
  ['is gone', [], 1],
  ['is being deleted', [uploads({ deletionTimestamp: SINCE })], 1],
  ['was made again', [uploads({ uid: 'second' })], 1],
])('looks again at a claim of another namespace that a question had named: it %s', async (_, objects, wrong) => {
  const findings = await prove(
    {
      places: [{ endpoint: 'cluster', namespace: 'shop' }],
      manifests: [],
      since: SINCE,
      endangered: [{ namespace: 'blog', name: 'uploads', uid: 'first' }],
    },
    stillWorld({ ...WELL, objects: [...(WELL.objects ?? []), ...objects] }),
  );
  expect(wrongIn(findings).filter((one) => one.includes('blog/uploads was deleted'))).toHaveLength(wrong);
  expect(withoutKnownLoss(findings).startsWith('Nothing')).toBe(wrong === 0);
});
