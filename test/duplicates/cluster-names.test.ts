import { describe, expect, it } from 'vitest';
import { redirectionText } from '../../src/cli/render/duplicates-changes.ts';
import { application, changeOf, findingsOf, flux, manifest } from './folder.ts';

function app(name: string, destination: string): string {
  return `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: ${name}, namespace: argocd}\nspec:
  source: {repoURL: "https://git.example.com/deploy.git", path: apps/shop}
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
    [PROD, 'server: "https://PROD.example.com/"', [expect.stringMatching(/^duplicate /)]],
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

describe('a definition in crds/ of a chart', () => {
  const definition = (more: string) =>
    manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'widgets.example.com', undefined, more);
  const installing = (name: string, destination: string, more = ''): string =>
    app(name, destination).replace('apps/shop', `charts/${name}${more}`);
  const world = (one: string, other: string) => ({
    'root.yaml': application('root', 'argo'),
    'argo/a.yaml': one,
    'argo/b.yaml': other,
    ...Object.fromEntries(
      ['a', 'b'].flatMap((name) => [
        [`charts/${name}/Chart.yaml`, `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`],
        [`charts/${name}/crds/all.yaml`, definition(name)],
      ]),
    ),
  });

  it.each([
    ['one cluster', installing('b', PROD), [expect.stringMatching(/^duplicate /)]],
    ['two clusters', installing('b', 'server: "https://staging.example.com"'), []],
  ])('belongs to the Application that installs it: %s', async (_, other, found) => {
    expect(await findingsOf(world(installing('a', PROD), other))).toEqual(found);
  });

  it('belongs to none that skips it', async () => {
    const [one, other] = [
      installing('a', 'name: in-cluster'),
      installing('b', 'name: in-cluster', ', helm: {skipCrds: true}'),
    ];
    expect(await findingsOf(world(one, other))).toEqual([expect.stringMatching(/^possible /)]);
  });
});

it('--namespace says nothing of a file that names its own, and that nobody deploys', async () => {
  const old = { 'old/a.yaml': manifest('v1', 'PersistentVolumeClaim', 'data', 'shop', 'other') };
  const files = { ...shop, ...old, 'argo/a.yaml': app('a', 'name: in-cluster') };
  expect(await findingsOf(files, { namespace: 'web' })).toEqual(POSSIBLE);
});
