import { describe, expect, it } from 'vitest';
import { application, findingsOf, manifest, reportOf, type Files } from './folder.ts';

/** Who reaches which file: every way that is missed hides a deletion. */
const namespace = manifest('v1', 'Namespace', 'shop');
const flux = (name: string, path: string, source = 'flux-system') => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: ${name}, namespace: flux-system}
spec: {path: "${path}", prune: true, sourceRef: {kind: GitRepository, name: ${source}}}
`;
const source = (name: string, url: string) => `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: ${name}, namespace: flux-system}
spec: {url: ${url}}
`;
const named = async (files: Files, options = {}): Promise<string[]> =>
  (await findingsOf(files, options)).map((one) => one.replace(/:.*$/s, ''));
const HELD_TWICE = ['duplicate Namespace shop'];

describe('a file that a kustomization names from the folder above', () => {
  const files = { 'apps/kustomization.yaml': 'resources: [web/ns.yaml]\n', 'apps/web/ns.yaml': namespace };
  const deeper = { 'apps/kustomization.yaml': 'resources: [web/base/ns.yaml]\n', 'apps/web/base/ns.yaml': namespace };
  const recursing = application('web', 'apps/web').replace(
    '  source:\n',
    '  source:\n    directory: {recurse: true}\n',
  );
  it.each<[string, Files]>([
    [
      'an Application',
      { ...files, 'x/a.yaml': application('all', 'apps'), 'x/b.yaml': application('web', 'apps/web') },
    ],
    ['one that recurses', { ...deeper, 'x/a.yaml': application('all', 'apps'), 'x/b.yaml': recursing }],
    ['a Kustomization of Flux', { ...files, 'x/a.yaml': flux('all', 'apps'), 'x/b.yaml': flux('web', 'apps/web') }],
    [
      'one that reads the folder above',
      { ...deeper, 'x/a.yaml': flux('all', 'apps'), 'x/b.yaml': flux('w', 'apps/web') },
    ],
    [
      'one of two files',
      {
        ...files,
        'apps/web/cm.yaml': manifest('v1', 'ConfigMap', 'web', 'shop'),
        'x/a.yaml': flux('all', 'apps'),
        'x/b.yaml': flux('web', 'apps/web'),
      },
    ],
  ])('is also held by who reads its folder: %s', async (_who, all) => {
    expect(await named(all)).toEqual(HELD_TWICE);
  });

  it('is not where that folder has a kustomization that leaves it out', async () => {
    const own = {
      'apps/web/kustomization.yaml': 'resources: [cm.yaml]\n',
      'apps/web/cm.yaml': manifest('v1', 'ConfigMap', 'c'),
    };
    expect(
      await named({ ...files, ...own, 'x/a.yaml': flux('all', 'apps'), 'x/b.yaml': flux('web', 'apps/web') }),
    ).toEqual([]);
  });
});

describe('the Flux Operator', () => {
  const sync = (path: string, more = '') =>
    `{kind: GitRepository, url: "https://git.example/team/repo.git", ref: refs/heads/main, path: ${path}${more}}`;
  const instance = (path: string, more = '') =>
    `apiVersion: fluxcd.controlplane.io/v1\nkind: FluxInstance\nmetadata: {name: flux, namespace: flux-system}\nspec: {sync: ${sync(path, more)}}\n`;
  const release = (path: string) =>
    `apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: flux-instance, namespace: flux-system}
spec: {chartRef: {kind: OCIRepository, name: flux-instance}, values: {instance: {sync: ${sync(path)}}}}\n`;
  const rest = { 'cluster/web.yaml': flux('web', 'web'), 'web/ns.yaml': namespace, 'cluster/shop.yaml': namespace };

  it.each([
    ['a FluxInstance', instance('cluster')],
    ['the values of its chart', release('./cluster')],
  ])('deploys the path of %s', async (_what, text) => {
    const { duplicates } = await reportOf({ ...rest, 'boot/flux.yaml': text });
    expect(duplicates.map(({ certainty, occurrences }) => [certainty, occurrences.map(({ owner }) => owner)])).toEqual([
      ['duplicate', ['Kustomization flux-system/flux-system', 'Kustomization flux-system/web']],
    ]);
  });

  it('makes the source that others read, beside one with another name', async () => {
    const files = {
      'cluster/a.yaml': flux('a', 'web'),
      'cluster/b.yaml': flux('b', 'web', 'home') + '---\n' + source('home', 'https://git.example/team/repo'),
      'web/ns.yaml': namespace,
    };
    expect(await named({ ...files, 'boot/flux.yaml': instance('cluster') })).toEqual(HELD_TWICE);
    expect(await named({ ...files, 'boot/flux.yaml': instance('cluster', ', name: fleet') })).toEqual(HELD_TWICE);
  });

  it('may have replaced the Kustomization that deployed the cluster before: then either of them holds all', async () => {
    const before = flux('cluster', 'cluster');
    expect(
      await named({ 'cluster/ns.yaml': namespace, 'cluster/flux.yaml': before, 'boot/flux.yaml': instance('cluster') }),
    ).toEqual(['possible Namespace shop']);
  });
});

describe('a source that no file describes', () => {
  const config = '[remote "origin"]\n\turl = https://git.example/team/repo\n';
  const files = {
    '.git/config': config,
    'cluster/a.yaml': flux('a', 'web', 'made-by-terraform'),
    'cluster/b.yaml': flux('b', 'web', 'home') + '---\n' + source('home', 'https://git.example/team/repo'),
    'web/ns.yaml': namespace,
  };

  it('is this repository where its folders are here', async () => {
    expect(await named(files)).toEqual(HELD_TWICE);
  });

  it('is another one where a file says so', async () => {
    const other = source('made-by-terraform', 'https://git.example/team/other');
    expect(await named({ ...files, 'cluster/c.yaml': other })).toEqual([]);
  });
});

describe('one file that comes to its owner twice: the lists that bring it are named', () => {
  const part = { 'part/kustomization.yaml': 'kind: Component\nresources: [ns.yaml]\n', 'part/ns.yaml': namespace };
  const withPart = flux('a', 'a').replace('spec: {', 'spec: {components: [../part], ');
  it.each<[string, Files, string]>([
    [
      'a component of a Kustomization and of what it reads',
      { ...part, 'k/ks.yaml': withPart, 'a/kustomization.yaml': 'components: [../part]\n' },
      'part is taken up by k/ks.yaml and by a/kustomization.yaml',
    ],
    [
      'a base of two others',
      {
        'k/ks.yaml': flux('a', 'a'),
        'a/kustomization.yaml': 'resources: [b, c]\n',
        'a/b/kustomization.yaml': 'resources: [../../base]\n',
        'a/c/kustomization.yaml': 'resources: [../../base]\n',
        'base/kustomization.yaml': 'resources: [ns.yaml]\n',
        'base/ns.yaml': namespace,
      },
      'base is taken up by a/b/kustomization.yaml and by a/c/kustomization.yaml',
    ],
    [
      'a component of folders that Flux finds by itself, but for one that goes to another namespace',
      {
        'k/ks.yaml': flux('a', 'a'),
        ...Object.fromEntries(
          Object.entries({ b: 'shop', c: 'web', d: 'shop' }).map(([folder, to]) => [
            `a/${folder}/kustomization.yaml`,
            `namespace: ${to}\ncomponents: [../../part]\n`,
          ]),
        ),
        'part/kustomization.yaml': 'kind: Component\nresources: [cm.yaml]\n',
        'part/cm.yaml': manifest('v1', 'ConfigMap', 'alerts'),
      },
      'part is taken up by a/b/kustomization.yaml and by a/d/kustomization.yaml',
    ],
    [
      'a base of three, of which one gives it another name',
      {
        'k/ks.yaml': flux('a', 'a'),
        'a/kustomization.yaml': 'namespace: shop\nresources: [b, c, d]\n',
        'a/b/kustomization.yaml': 'namePrefix: one-\nresources: [../../base]\n',
        'a/c/kustomization.yaml': 'namePrefix: two-\nresources: [../../base]\n',
        'a/d/kustomization.yaml': 'namePrefix: one-\nresources: [../../base]\n',
        'base/kustomization.yaml': 'resources: [cm.yaml]\n',
        'base/cm.yaml': manifest('v1', 'ConfigMap', 'alerts'),
      },
      'base is taken up by a/b/kustomization.yaml and by a/d/kustomization.yaml',
    ],
    [
      'a list that has it twice, where nobody deploys it',
      { 'a/kustomization.yaml': 'resources: [ns.yaml, ns.yaml]\n', 'a/ns.yaml': namespace },
      'a/ns.yaml stands more than once in a/kustomization.yaml',
    ],
  ])('%s', async (_what, files, text) => {
    expect((await reportOf(files)).duplicates.map(({ because }) => because)).toEqual([[text]]);
  });
});
