import { describe, expect, it } from 'vitest';
import { application, changeOf, type Files, flux, manifest } from './folder.ts';

const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
const settings = manifest('v1', 'ConfigMap', 'web', 'shop');
const COMPONENT = 'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [claim.yaml]\n';
const withSpec = (more: string): string => flux('shop', './apps/shop').replace('spec: {', `spec: {${more}, `);

async function deleted(before: Files, after: Files): Promise<string[]> {
  const { changes } = await changeOf(before, after);
  return (changes?.pruned ?? []).map(({ manifest: { kind, name } }) => `${kind} ${name}`);
}

describe('an owner reads the new commit with its old settings', () => {
  const around = {
    'cluster/sync.yaml': flux('flux-system', './cluster'),
    'apps/shop/settings.yaml': settings,
    'apps/shop/kustomization.yaml': 'resources: [settings.yaml]\n',
    'storage/kustomization.yaml': COMPONENT,
    'storage/claim.yaml': claim,
  };
  const inFolder = {
    ...around,
    'cluster/shop.yaml': flux('shop', './apps/shop'),
    'apps/shop/kustomization.yaml': 'resources: [settings.yaml]\ncomponents: [../../storage]\n',
  };
  const inSpec = { ...around, 'cluster/shop.yaml': withSpec('components: [../../storage]') };

  it('a component that moves from the folder into the Kustomization is missing for a moment', async () => {
    expect(await deleted(inFolder, inSpec)).toEqual(['PersistentVolumeClaim data']);
  });

  it('not the other way round: the old settings find it too', async () => {
    expect(await deleted(inSpec, inFolder)).toEqual([]);
  });

  it('not where the old component is gone: nothing is built', async () => {
    const { 'storage/kustomization.yaml': _, 'storage/claim.yaml': _claim, ...rest } = around;
    const moved = { 'disks/kustomization.yaml': COMPONENT, 'disks/claim.yaml': claim };
    expect(
      await deleted(inSpec, { ...rest, ...moved, 'cluster/shop.yaml': withSpec('components: [../../disks]') }),
    ).toEqual([]);
  });

  it('not where a variable makes the name now: the cluster refuses the sync', async () => {
    const named = { 'storage/claim.yaml': claim.replace('name: data', 'name: ${APP}') };
    const filled = { 'cluster/shop.yaml': withSpec('postBuild: {substitute: {APP: data}}') };
    expect(await deleted(inFolder, { ...inFolder, ...named, ...filled })).toEqual([]);
  });

  it.each([
    ['main', ['PersistentVolumeClaim data']],
    ['v2', []],
  ])('a claim that only recurse finds, at the revision %s', async (revision, expected) => {
    const root = { 'root.yaml': application('root', 'argocd'), 'shop/settings.yaml': settings };
    const recursing = application('shop', 'shop').replace(
      'targetRevision: main',
      `targetRevision: ${revision}\n    directory: {recurse: true}`,
    );
    const before = { ...root, 'argocd/shop.yaml': application('shop', 'shop'), 'shop/claim.yaml': claim };
    expect(await deleted(before, { ...root, 'argocd/shop.yaml': recursing, 'shop/disks/claim.yaml': claim })).toEqual(
      expected,
    );
  });

  it('an owner below it goes with its data, when the old folder no longer has it', async () => {
    const apps = {
      'cluster/sync.yaml': flux('flux-system', './cluster'),
      'apps/shop/claim.yaml': claim,
      'old/settings.yaml': settings,
    };
    const before = {
      ...apps,
      'cluster/apps.yaml': flux('apps', './old'),
      'old/shop.yaml': flux('shop', './apps/shop'),
    };
    const after = { ...apps, 'cluster/apps.yaml': flux('apps', './new'), 'new/shop.yaml': flux('shop', './apps/shop') };
    expect(await deleted(before, after)).toContain('PersistentVolumeClaim data');
  });
});

describe('an ApplicationSet reads the new commit with its old generators', () => {
  const setOf = (generator: string, more = ''): Files => ({
    'set.yaml': `${manifest('argoproj.io/v1alpha1', 'ApplicationSet', 'apps', 'argocd')}spec:
  generators: [${generator}]${more}
  template:
    metadata: {name: "{{path.basename}}"}
    spec:
      source: {repoURL: "https://git.example/acme/ops", path: "{{path}}"}
      destination: {server: "https://kubernetes.default.svc", namespace: shop}
`,
  });
  const git = (kind: string, ...paths: string[]): string =>
    `{git: {repoURL: "https://git.example/acme/ops", ${kind}: ${JSON.stringify(paths.map((path) => ({ path })))}}}`;
  const inMatrix = (inner: string): string => `{matrix: {generators: [{list: {elements: [{env: prod}]}}, ${inner}]}}`;
  const at = (folder: string): Files => ({
    [`${folder}/shop/claim.yaml`]: claim,
    [`${folder}/shop/app.json`]: '{"team": "a"}',
  });
  const BOTH = ['PersistentVolumeClaim data', 'Application shop'];

  it.each([
    ['folders', git('directories', 'apps/*'), git('directories', 'work/*'), BOTH],
    ['files', git('files', 'apps/*/app.json'), git('files', 'work/*/app.json'), BOTH],
    ['a matrix', inMatrix(git('directories', 'apps/*')), inMatrix(git('directories', 'work/*')), BOTH],
    ['a pattern that was there before', git('directories', 'apps/*', 'work/*'), git('directories', 'work/*'), []],
  ])('a folder moves, with %s', async (_, was, is, expected) => {
    expect(await deleted({ ...setOf(was), ...at('apps') }, { ...setOf(is), ...at('work') })).toEqual(expected);
  });

  it('deletes no data where it preserves resources', async () => {
    const [was = {}, is = {}] = ['apps', 'work'].map((folder) => ({
      ...setOf(git('directories', `${folder}/*`), '\n  syncPolicy: {preserveResourcesOnDeletion: true}'),
      ...at(folder),
    }));
    expect(await deleted(was, is)).toEqual([]);
  });
});
