import { describe, expect, it } from 'vitest';
import { notJudgedTexts } from '../../src/cli/render/duplicates-changes.ts';
import { duplicatesText } from '../../src/cli/render/duplicates.ts';
import type { DuplicatesReport } from '../../src/operations/duplicates.ts';
import {
  application,
  changeOf,
  changesOf,
  commitIn,
  type Files,
  findingsOf,
  flux,
  folderOf,
  manifest,
  reportIn,
  reportOf,
} from './folder.ts';

const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');

async function changes(before: Files, after: Files): Promise<NonNullable<DuplicatesReport['changes']>> {
  const report = await changeOf(before, after);
  if (!report.changes) throw new Error('no changes');
  return report.changes;
}

const saidOf = async (before: Files, after: Files): Promise<string[]> => notJudgedTexts(await changes(before, after));

describe('an artifact that is made of one folder of the repository', () => {
  const fromArtifact = (name: string, path: string) => flux(name, path).replace('GitRepository', 'OCIRepository');

  it('is followed', async () => {
    const rest = {
      'kubernetes/cluster/all.yaml': fromArtifact('all', './apps'),
      'kubernetes/apps/settings.yaml': manifest('v1', 'ConfigMap', 'settings', 'shop'),
      'kubernetes/shop/claim.yaml': claim,
    };
    const before = { ...rest, 'kubernetes/apps/shop.yaml': fromArtifact('shop', './shop') };
    expect(await changesOf(before, rest)).toContain('deletes PersistentVolumeClaim data');
  });

  it('is not guessed from one path that each application has', async () => {
    const files = (name: string) => ({
      [`${name}/ks.yaml`]: fromArtifact(name, './app'),
      [`${name}/app/claim.yaml`]: manifest('v1', 'PersistentVolumeClaim', name, 'shop'),
    });
    expect(await findingsOf({ ...files('a'), ...files('b') })).toEqual([]);
  });
});

describe('data whose deployer drctl does not know', () => {
  const other = { 'web/settings.yaml': manifest('v1', 'ConfigMap', 'settings', 'shop') };
  const listing = (names: string) => ({ ...other, 'db/claim.yaml': claim, 'prod/kustomization.yaml': `resources: [${names}]\n` }); // prettier-ignore

  it.each<[string, Files, Files, number]>([
    ['moves to another folder', { ...other, 'db/claim.yaml': claim }, { ...other, 'old/claim.yaml': claim }, 1],
    ['leaves a kustomization', listing('../db/claim.yaml, ../web/settings.yaml'), listing('../web/settings.yaml'), 1],
    ['gets another file beside its own', { ...other, 'db/claim.yaml': claim }, { ...other, 'db/pvc.yaml': claim }, 0],
  ])('%s: %#', async (_what, before, after, count) => {
    const said = await saidOf(before, after);
    expect(said.filter((one) => /^NOT JUDGED.*PersistentVolumeClaim shop\/data/.test(one))).toHaveLength(count);
  });
});

it.each([
  [false, 1],
  [true, 0],
])('a renamed owner whose parent has prune: %s stays beside the new one: %i', async (prunes, count) => {
  const files = (name: string) => ({
    'root.yaml': flux('apps', './apps', prunes),
    'apps/shop.yaml': flux(name, './shop'),
    'shop/claim.yaml': claim,
  });
  const said = await saidOf(files('shop'), files('store'));
  expect(said.filter((one) => one.startsWith('TWO OWNERS: Kustomization flux-system/shop'))).toHaveLength(count);
});

describe('a copied overlay', () => {
  const overlay = (name: string, namespace: string) => ({
    [`overlays/${name}/kustomization.yaml`]: `namespace: ${namespace}\nresources: [../../base]\n`,
  });
  const base = {
    'base/kustomization.yaml': 'resources: [claim.yaml]\n',
    'base/claim.yaml': claim,
    ...overlay('prod', 'influxdb'),
    'apps/prod.yaml': application('prod', 'overlays/prod'),
  };

  it.each([
    ['qa', ['deletes PersistentVolumeClaim data', 'redirects prod']],
    ['influxdb', ['redirects prod']],
  ])('for namespace %s, whose Application keeps the name of the first: %j', async (namespace, found) => {
    const copied = { ...overlay('qa', namespace), 'apps/qa.yaml': application('prod', 'overlays/qa') };
    expect(await changesOf(base, { ...base, ...copied })).toEqual(found);
  });

  it('that keeps the namespace of the first is named as the cause', async () => {
    const qa = application('qa', 'overlays/qa').replace('namespace: influxdb', 'namespace: qa');
    const { duplicates } = await reportOf({ ...base, ...overlay('qa', 'influxdb'), 'apps/qa.yaml': qa });
    expect(duplicates[0]?.because).toContainEqual(expect.stringContaining('argocd/qa has the destination qa, but'));
  });
});

it('what a change deletes stands before the findings that are old', async () => {
  const old = {
    'a/one.yaml': manifest('v1', 'Service', 'web', 'shop'),
    'a/two.yaml': manifest('v1', 'Service', 'web', 'shop'),
  };
  const root = folderOf({});
  commitIn(root, { ...old, 'a/claim.yaml': claim });
  commitIn(root, old);
  const text = duplicatesText(await reportIn(root, { changedSince: 'HEAD~1..HEAD' }), { width: 100, colour: false });
  expect(text).toMatch(/would delete 1[^]*OLD /);
});

describe('data of which nothing else tells is not judged', () => {
  const cluster = (folder: string, owner: string) => ({
    [`clusters/${folder}/sync.yaml`]: flux('flux-system', `./clusters/${folder}`),
    [`clusters/${folder}/shop.yaml`]: flux(owner, './shop'),
    'shop/claim.yaml': claim,
  });
  const settings = {
    'web/settings.yaml': manifest('v1', 'ConfigMap', 'settings', 'shop'),
    'web.yaml': flux('web', './web'),
  };

  it.each<[string, Files, Files, number]>([
    ['its owner is renamed with the folder of its cluster', cluster('prod', 'shop'), cluster('main', 'store'), 1],
    ['not: only that folder is renamed', cluster('prod', 'shop'), cluster('main', 'shop'), 0],
    [
      'it moves from an unknown owner to a known one',
      { ...settings, 'apps/db/claim.yaml': claim },
      { ...settings, 'db/claim.yaml': claim, 'db.yaml': flux('db', './db') },
      1,
    ],
    [
      'not: its folder gets its first owner',
      { ...settings, 'db/claim.yaml': claim },
      { ...settings, 'db/claim.yaml': claim, 'db.yaml': flux('db', './db') },
      0,
    ],
  ])('%s', async (_what, before, after, count) => {
    expect((await changes(before, after)).unaccounted.filter(({ name }) => name === 'data')).toHaveLength(count);
  });
});

it('a patch for a Kustomization deploys nothing', async () => {
  const patch = flux('any', '.').replace('path: ., prune: true, ', '');
  expect(await findingsOf({ 'patch.yaml': patch, 'shop.yaml': flux('shop', './shop'), 'shop/c.yaml': claim })).toEqual(
    [],
  );
});

describe('what keeps an object', () => {
  const guardsOf = async (before: Files, after: Files) =>
    (await changes(before, after)).pruned.flatMap(({ guard }) => guard ?? []);

  it('may be set by a transformer', async () => {
    const files = (resources: string) => ({
      'shop.yaml': flux('shop', './shop'),
      'shop/kustomization.yaml': `resources: [${resources}]\ntransformers: [keep.yaml]\n`,
      'shop/keep.yaml': `apiVersion: builtin\nkind: AnnotationsTransformer\nmetadata: {name: keep}\nannotations: {kustomize.toolkit.fluxcd.io/prune: disabled}\nfieldSpecs: [{path: metadata/annotations, kind: PersistentVolumeClaim, create: true}]\n`,
      'shop/claim.yaml': claim,
      'shop/web.yaml': manifest('v1', 'Service', 'web', 'shop'),
    });
    expect(await guardsOf(files('claim.yaml, web.yaml'), files(''))).toEqual(['prune: disabled']);
  });

  it('from a cascade of Argo CD is also the word of Helm, and being a definition', async () => {
    const finalized = application('shop', 'shop').replace(
      'spec:',
      '  finalizers: [resources-finalizer.argocd.argoproj.io]\nspec:',
    );
    const rest = {
      'shop/claim.yaml': `${claim}  annotations: {helm.sh/resource-policy: keep}\n`,
      'shop/kind.yaml': manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'things.example.com'),
    };
    expect(await guardsOf({ ...rest, 'apps/shop.yaml': finalized }, rest)).toHaveLength(2);
  });
});

describe('what drctl cannot compute is neither called deleted nor passed over', () => {
  const named = (name: string) => ({
    'shop.yaml': flux('shop', './shop'),
    'shop/web.yaml': manifest('v1', 'Service', 'web', 'shop'),
    ...(name !== '' && { 'shop/claim.yaml': manifest('v1', 'PersistentVolumeClaim', name, 'shop') }),
  });
  const made = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: '<< inputs.app >>', namespace: 'shop' },
  };
  const set = (spec: object) => ({
    ...named(''),
    'shop/set.yaml': JSON.stringify({ apiVersion: 'fluxcd.controlplane.io/v1', kind: 'ResourceSet', metadata: { name: 'claims', namespace: 'shop' }, spec }), // prettier-ignore
  });
  const [a, b] = [{ app: 'a' }, { app: 'b' }];
  const resourcesTemplate = 'kind: PersistentVolumeClaim';

  it.each<[string, Files, Files, string[]]>([
    ['a name with a variable goes', named('data-${X}'), named(''), ['data-${X}']],
    ['it stays', named('data-${X}'), named('data-${X}'), []],
    ['a name gets a variable', named('data-eu'), named('data-${X}'), ['data-eu']],
    ['a set gets a template', set({ inputs: [a], resources: [made] }), set({ inputs: [a], resourcesTemplate }), ['a']],
    [
      'such a set loses an input',
      set({ inputs: [a, b], resourcesTemplate }),
      set({ inputs: [a], resourcesTemplate }),
      ['claims'],
    ],
    ['it gets one more', set({ inputs: [a], resourcesTemplate }), set({ inputs: [a, b], resourcesTemplate }), []],
  ])('%s', async (_what, before, after, names) => {
    const { pruned, unaccounted } = await changes(before, after);
    expect({ pruned, names: unaccounted.map(({ name }) => name) }).toEqual({ pruned: [], names });
  });

  it('a mark that a set gives all its objects keeps them', async () => {
    const spec = { resources: [made], commonMetadata: { annotations: { 'fluxcd.controlplane.io/prune': 'disabled' } } };
    const { pruned } = await changes(set({ ...spec, inputs: [a, b] }), set({ ...spec, inputs: [a] }));
    expect(pruned).toMatchObject([{ guard: 'prune: disabled' }]);
  });
});

describe('an object that keeps its name and loses its data', () => {
  const deployed = (object: string) => ({ 'app.yaml': application('shop', 'shop'), 'shop/it.yaml': object });

  it.each(['argocd.argoproj.io/hook: PreSync', 'helm.sh/hook: pre-install'])('gets %s', async (mark) => {
    const found = await changesOf(deployed(claim), deployed(`${claim}  annotations: {${mark}}\n`));
    expect(found).toEqual(['deletes PersistentVolumeClaim data']);
  });

  it.each([
    ['Delete', 1, ['deletes PersistentVolumeClaim data-db-1..2']],
    ['Delete', 4, []],
    ['Retain', 1, []],
  ])('is a set with whenScaled: %s that goes from 3 members to %i', async (policy, members, found) => {
    const set = (replicas: number) =>
      `${manifest('apps/v1', 'StatefulSet', 'db', 'shop')}spec: {replicas: ${replicas}, persistentVolumeClaimRetentionPolicy: {whenScaled: ${policy}}, volumeClaimTemplates: [{metadata: {name: data}}]}\n`;
    expect(await changesOf(deployed(set(3)), deployed(set(members)))).toEqual(found);
  });
});

describe('an ApplicationSet for each cluster', () => {
  const files = (generators: object[], resources = 'set.yaml, web.yaml') => ({
    'root.yaml': application('root', 'sets'),
    'sets/kustomization.yaml': `resources: [${resources}]\n`,
    'sets/web.yaml': manifest('v1', 'Service', 'web', 'shop'),
    'sets/set.yaml': JSON.stringify({
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'ApplicationSet',
      metadata: { name: 'shops', namespace: 'argocd' },
      spec: {
        generators,
        template: {
          metadata: { name: '{{name}}-shop' },
          spec: {
            source: { repoURL: 'https://git.example.com/deploy.git', path: 'shop' },
            destination: { server: '{{server}}', namespace: 'shop' },
          },
        },
      },
    }),
    'shop/claim.yaml': claim,
  });
  const [prod, dev] = ['prod', 'dev'].map((env) => ({ clusters: { selector: { matchLabels: { env } } } })) as [
    object,
    object,
  ];

  it('takes the data of its Applications along', async () => {
    const { pruned, stayers } = await changes(files([prod]), files([prod], 'web.yaml'));
    expect(pruned.map((one) => one.manifest.name)).toContain('data');
    expect(stayers).toEqual([]);
  });

  it('is not judged where a second one takes its name', async () => {
    const second = { ...files([prod], 'set.yaml, web.yaml, two.yaml'), 'sets/two.yaml': files([dev])['sets/set.yaml'] };
    expect((await changes(files([prod]), second)).unaccounted).toMatchObject([{ name: 'shops' }]);
  });

  it('is not judged where it loses a generator, and passes where it gets one', async () => {
    expect((await changes(files([prod, dev]), files([dev]))).unaccounted).toMatchObject([
      { name: 'data' },
      { name: 'shops' },
    ]);
    expect((await changes(files([dev]), files([prod, dev]))).unaccounted).toEqual([]);
  });
});
