import { describe, expect, it } from 'vitest';
import { redirectionText } from '../../src/cli/render/duplicates-changes.ts';
import { changeOf, findingsOf, flux, manifest } from './folder.ts';

function app(name: string, destination: string): string {
  return `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: ${name}, namespace: argocd}\nspec:
  source: {repoURL: "https://git.example.com/a.git", path: apps/shop}
  destination: {${destination}, namespace: shop}\n  syncPolicy: {automated: {prune: true}}\n`;
}

const shop = { 'apps/shop/a.yaml': manifest('v1', 'PersistentVolumeClaim', 'data', 'shop') };
const POSSIBLE = [expect.stringMatching(/^possible PersistentVolumeClaim shop\/data/)];
const PROD = 'server: "https://prod.example.com"';

describe('one claim for two destinations', () => {
  it.each([
    ['name: prod', PROD, POSSIBLE],
    ['name: prod', 'name: staging', []],
    [PROD, 'server: "https://staging.example.com"', []],
    ['name: in-cluster', PROD, []],
  ])('%s and %s', async (one, other, found) => {
    expect(await findingsOf({ ...shop, 'argo/a.yaml': app('a', one), 'argo/b.yaml': app('b', other) })).toEqual(found);
  });

  it.each([
    ['name: in-cluster', POSSIBLE],
    [PROD, []],
  ])('Flux in the folder of a cluster, and an Application with %s', async (destination, found) => {
    const files = { 'clusters/prod/shop.yaml': flux('shop', './apps/shop'), 'argo/a.yaml': app('a', destination) };
    expect(await findingsOf({ ...shop, ...files })).toEqual(found);
  });
});

it('a destination that gets a server for its name may be the same one', async () => {
  const { changes } = await changeOf(
    { ...shop, 'argo/a.yaml': app('a', 'name: prod') },
    { ...shop, 'argo/a.yaml': app('a', 'server: "https://kubernetes.default.svc"') },
  );
  expect(changes?.applications.map(redirectionText)).toEqual([
    expect.stringMatching(/^If prod and .* are one cluster/),
  ]);
});

it('two HelmReleases of one release are a duplicate, also in the folder in which Flux begins', async () => {
  const release = (name: string): string =>
    `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: ${name}, namespace: x}\nspec: {releaseName: redis, chart: {spec: {chart: redis}}}\n`;
  const found = await findingsOf({
    'clusters/prod/flux-system/sync.yaml': flux('flux-system', './clusters/prod'),
    'clusters/prod/a.yaml': release('a'),
    'clusters/prod/b.yaml': release('b'),
  });
  expect(found).toEqual([expect.stringMatching(/^duplicate Helm release x\/redis/)]);
});
