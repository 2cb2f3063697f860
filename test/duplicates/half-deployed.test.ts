import { describe, expect, it } from 'vitest';
import { application, changeOf, type Files, flux, manifest, reportOf } from './folder.ts';

const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
const settings = manifest('v1', 'ConfigMap', 'web', 'shop');

describe('only the deployer of staging is in the repository', () => {
  const staging = { 'argocd/shop.yaml': application('shop', 'envs/staging') };
  const environment = (name: string, resources: string): Files => ({
    [`envs/${name}/settings.yaml`]: settings,
    [`envs/${name}/kustomization.yaml`]: `resources: [settings.yaml${resources}]\n`,
  });
  const withClaim = (name: string): Files => ({
    ...environment(name, ', claim.yaml'),
    [`envs/${name}/claim.yaml`]: claim,
  });
  const base = { 'base/claim.yaml': claim, 'base/kustomization.yaml': 'resources: [claim.yaml]\n' };
  const fromBase = (name: string): Files => ({ ...environment(name, ', ../../base'), ...base });
  const named = async (before: Files, after: Files): Promise<string[] | undefined> =>
    (await changeOf({ ...staging, ...before }, { ...staging, ...after })).changes?.unaccounted.map(({ name }) => name);

  it.each([
    ['a file of its own', withClaim],
    ['the same base', fromBase],
  ])('a claim that leaves production is not judged, though staging has one of that name in %s', async (_, make) => {
    const both = { ...make('staging'), ...make('prod') };
    expect(await named(both, { ...make('staging'), ...environment('prod', '') })).toEqual(['data']);
    expect(await named(both, { ...both, 'README.md': 'shop' })).toEqual([]);
  });

  it('an unused copy in staging itself may go', async () => {
    expect(
      await named({ ...withClaim('staging'), 'envs/staging/old/claim.yaml': claim }, withClaim('staging')),
    ).toEqual([]);
  });
});

it('the claim of a component waits for its deletion, when its owner has left a list that cannot be built', async () => {
  const around = {
    'flux/apps.yaml': flux('apps', './apps'),
    'apps/kustomization.yaml': 'resources: [shop/ks.yaml]\n',
    'storage/kustomization.yaml':
      'apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [claim.yaml]\n',
    'storage/claim.yaml': claim,
  };
  const shop = {
    'apps/shop/ks.yaml': flux('shop', './apps/shop/app').replace('spec: {', 'spec: {components: [../../../storage], '),
    'apps/shop/app/settings.yaml': settings,
  };
  const { changes } = await changeOf({ ...around, ...shop }, around);
  expect(changes?.waiting.map(({ name }) => name)).toEqual(['data']);
});

describe('what a set may not make', () => {
  const setOf = (generator: string, name: string, revision: string): string =>
    `${manifest('argoproj.io/v1alpha1', 'ApplicationSet', 'apps', 'argocd')}spec:
  generators: [${generator}]
  template:
    metadata: {name: "${name}"}
    spec:
      source: {repoURL: "https://git.example.com/deploy.git", targetRevision: ${revision}, path: shop}
      destination: {server: "https://kubernetes.default.svc", namespace: shop}
`;
  const list = '{list: {elements: [{app: shop}]}}';
  const certain = async (files: Files): Promise<string[]> =>
    (await reportOf({ 'shop/claim.yaml': claim, ...files })).duplicates.flatMap(({ certainty, kind }) =>
      certainty === 'duplicate' ? kind : [],
    );

  it.each([
    ['prod', 'test', []],
    ['one', 'two', ['ApplicationSet']],
  ])('two definitions of one set, in the files %s and %s', async (first, second, expected) => {
    const files = [first, second].map((name) => [`set-${name}.yaml`, setOf(list, '{{app}}', name)] as const);
    expect(await certain(Object.fromEntries(files))).toEqual(expected);
  });

  it.each([
    ['{{misspelt}}', []],
    ['{{app}}', ['PersistentVolumeClaim']],
  ])('an Application named %s, beside a second owner', async (name, expected) => {
    const files = { 'set.yaml': setOf(list, name, 'main'), 'other.yaml': application('other', 'shop') };
    expect(await certain(files)).toEqual(expected);
  });
});

it('an unused list above an owner makes no second deletion', async () => {
  const around = {
    'clusters/staging/infra.yaml': flux('infra', './infra/staging'),
    'infra/staging/kustomization.yaml': 'resources: [../common/db]\n',
    'infra/common/kustomization.yaml': 'resources: [db]\n',
    'infra/common/db/kustomization.yaml': 'resources: [ks.yaml]\n',
    'infra/common/db/ks.yaml': flux('db', './db'),
    'db/settings.yaml': settings,
  };
  expect((await changeOf({ ...around, 'db/claim.yaml': claim }, around)).changes?.pruned).toHaveLength(1);
});

it('two clusters whose roots have one name are told apart, also where one has two ways to begin', async () => {
  const roots = { 'cloud/bootstrap': 'cloud/apps', 'local/bootstrap': 'local/root', 'local/small': 'local/root-small' };
  const files = Object.entries(roots).flatMap(([folder, path]): [string, string][] => [
    [`clusters/${folder}/root.yaml`, application('root', `clusters/${path}`)],
    [`clusters/${folder}/kustomization.yaml`, 'resources: [root.yaml]\n'],
  ]);
  const { duplicates } = await reportOf({
    ...Object.fromEntries(files),
    'clusters/local/root/apps.yaml': application('apps', 'clusters/local/apps'),
    'clusters/local/root-small/apps.yaml': application('apps', 'clusters/local/apps'),
    'clusters/cloud/apps/web.yaml': application('web', 'web'),
    'clusters/local/apps/web.yaml': application('web', 'web'),
    'web/settings.yaml': settings,
  });
  expect(duplicates.find(({ name, kind }) => `${kind} ${name}` === 'Application web')?.certainty).toBe('possible');
});
