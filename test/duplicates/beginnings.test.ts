import { expect, it } from 'vitest';
import { application, manifest, reportOf } from './folder.ts';

const namespace = manifest('v1', 'Namespace', 'bench');
const names = ['a', 'b', 'c', 'x', 'y'];
const bases = Object.fromEntries(
  names.flatMap((name) => [
    [`base/${name}/app.yaml`, application(name, `home/${name}`)],
    [`base/${name}/kustomization.yaml`, 'resources: [app.yaml]\n'],
  ]),
);

it.each([
  [['a', 'b', 'c'], 'possible'],
  [['a', 'b', 'c', 'x'], 'possible'],
  [['a', 'x', 'y'], 'duplicate'],
  [['a'], 'duplicate'],
])('what Applications x and y both deploy, where the list of those in use has %j, is: %s', async (used, certainty) => {
  const list = `resources: [${used.map((name) => `../base/${name}`).join(', ')}]\n`;
  const files = { ...bases, 'apps/kustomization.yaml': list, 'home/x/ns.yaml': namespace, 'home/y/ns.yaml': namespace };
  expect((await reportOf(files)).duplicates).toMatchObject([{ name: 'bench', certainty }]);
});

it('says that it takes two folders for one cluster, where each has its own first Application', async () => {
  const files = Object.fromEntries(
    ['cloud', 'cellar'].flatMap((name) => [
      [`${name}/apps/a.yaml`, application(name, `${name}/all`)],
      [`${name}/all/ns.yaml`, namespace],
    ]),
  );
  expect((await reportOf(files)).duplicates).toMatchObject([
    { certainty: 'duplicate', because: [expect.stringContaining('--root DIR for each')] },
  ]);
});

it.each([
  ['clusters/eu', 'clusters/us', 'possible'],
  ['clusters/eu/a', 'clusters/eu/b', 'duplicate'],
  ['teams/a', 'teams/b', 'duplicate'],
])('an Application that two first Applications deploy, in %s and in %s, is: %s', async (one, other, certainty) => {
  const files = Object.fromEntries(
    [one, other].flatMap((folder, at) => [
      [`${folder}/root.yaml`, application(`root-${at}`, `apps-${at}`)],
      [`apps-${at}/shop.yaml`, application('shop', `shop/v${at}`)],
    ]),
  );
  expect((await reportOf(files)).duplicates).toMatchObject([{ name: 'shop', certainty }]);
});
