import { describe, expect, it } from 'vitest';
import { changeOf, findingsOf, manifest } from './folder.ts';

const setOf = (value: string, path: string, namespace: string): string =>
  JSON.stringify({
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'ApplicationSet',
    metadata: { name: 'all', namespace: 'argocd' },
    spec: {
      generators: [{ list: { elements: [{ value }] } }],
      template: {
        metadata: { name: '{{value}}' },
        spec: {
          source: { repoURL: 'https://git.example.com/deploy.git', path },
          destination: { server: 'https://kubernetes.default.svc', namespace },
        },
      },
    },
  });

it.each([
  ['fill in other paths', 'web', '{{value}}', 'shop', 'duplicate'],
  ['fill in other namespaces', 'web', 'app', '{{value}}', 'duplicate'],
  ['fill in the same', 'db', '{{value}}', '{{value}}', 'possible'],
  ['have one path and one namespace', 'web', 'app', 'shop', 'possible'],
])('two sets of one name that nobody deploys, and that %s', async (_, value, path, namespace, certainty) => {
  const files = { 'infra/set.yaml': setOf('db', path, namespace), 'apps/set.yaml': setOf(value, path, namespace) };
  const ofSet = (await findingsOf(files)).filter((one) => one.includes('ApplicationSet'));
  expect(ofSet).toEqual([expect.stringMatching(`^${certainty} ApplicationSet argocd/all`)]);
});

describe('one set in two overlays', () => {
  const overlay = (env: string, ...more: object[]) => {
    const patch = [{ op: 'replace', path: '/spec/template/spec/source/path', value: `apps/${env}` }, ...more];
    const patches = [{ target: { kind: 'ApplicationSet' }, patch: JSON.stringify(patch) }];
    return JSON.stringify({ resources: ['../../base'], patches });
  };
  const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
  const before = {
    'base/set.yaml': setOf('db', 'unset', 'shop'),
    'base/kustomization.yaml': 'resources: [set.yaml]',
    'overlays/dev/kustomization.yaml': overlay('dev'),
    'overlays/prod/kustomization.yaml': overlay('prod'),
    'apps/dev/pvc.yaml': claim,
    'apps/prod/pvc.yaml': claim,
  };
  const withProd = async (text: string) =>
    (await changeOf(before, { ...before, 'overlays/prod/kustomization.yaml': text })).changes;

  it('an Application that one of them drops is deleted, and not redirected to the other', async () => {
    const changes = await withProd(overlay('prod', { op: 'remove', path: '/spec/generators/0/list/elements/0' }));
    expect(changes?.applications).toEqual([]);
    expect(changes?.pruned.map((one) => one.manifest.name).toSorted()).toEqual(['data', 'db']);
  });

  it('one that gets the folder of the other is redirected', async () => {
    const changes = await withProd(overlay('dev'));
    expect(changes?.applications.map(({ was, is }) => [was, is].map(({ sources }) => sources[0]?.path))).toEqual([
      ['apps/prod', 'apps/dev'],
    ]);
  });
});

it.each([
  ['an empty server, for two clusters', { server: '', name: 'us' }, {}, 0],
  ['an empty server, for one cluster', { server: '', name: 'eu' }, {}, 1],
  ['an empty chart', { name: 'eu' }, { chart: '' }, 1],
  ['an empty release name', { name: 'eu' }, { helm: { releaseName: '' } }, 1],
])('%s is a field that is not there', async (_, destination, source, count) => {
  const app = (name: string, to: object, from: object): string =>
    JSON.stringify({
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Application',
      metadata: { name, namespace: 'argocd' },
      spec: {
        source: { repoURL: 'https://git.example.com/deploy.git', path: 'shop', ...from },
        destination: { namespace: 'shop', ...to },
        syncPolicy: { automated: { prune: true } },
      },
    });
  const found = await findingsOf({
    'apps/a.yaml': app('a', { server: '', name: 'eu' }, {}),
    'apps/b.yaml': app('b', destination, source),
    'shop/pvc.yaml': manifest('v1', 'PersistentVolumeClaim', 'data', 'shop'),
  });
  expect(found).toEqual(
    Array.from({ length: count }, () => expect.stringMatching(/^duplicate PersistentVolumeClaim/) as string),
  );
});
