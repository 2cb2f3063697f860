import { expect, it } from 'vitest';
import { commitIn, folderOf, manifest, reportIn } from './folder.ts';

const claim = (name: string): string => manifest('v1', 'PersistentVolumeClaim', name, 'shop');
const kept = { 'apps/b.yaml': claim('b'), 'apps/x/x.yaml': claim('x'), 'apps/y/y.yaml': claim('y') };

it.each([
  [['apps/b.yaml'], ['a']],
  [['apps/x', 'apps/y'], ['z']],
  [['apps/x'], []],
])('a shell has expanded a pattern to %j: what was deleted beside that is compared', async (paths, names) => {
  const root = folderOf({});
  commitIn(root, { ...kept, 'apps/a.yaml': claim('a'), 'apps/z/z.yaml': claim('z') });
  commitIn(root, kept);
  const { changes } = await reportIn(root, { paths, changedSince: 'HEAD~1' });
  expect(changes?.pruned.map((one) => one.manifest.name)).toEqual(names);
});
