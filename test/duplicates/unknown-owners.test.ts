import { expect, it } from 'vitest';
import { notJudgedTexts } from '../../src/cli/render/duplicates-changes.ts';
import { duplicatesText } from '../../src/cli/render/duplicates.ts';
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
} from './folder.ts';

const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
const settings = (name: string, extra?: string) => manifest('v1', 'ConfigMap', name, 'shop', extra);
const listing = (...names: string[]) => `resources: [${names.join(', ')}]\n`;

function reportOn(before: Files, after: Files) {
  return changeOf(before, { ...before, ...after });
}

it('an old collision fails once somebody deploys it', async () => {
  const before = {
    'clusters/prod/sync.yaml': flux('infra', './infra'),
    'infra/kustomization.yaml': listing('dns.yaml'),
    'infra/dns.yaml': settings('dns'),
    'infra/net/kustomization.yaml': listing('a.yaml', 'b.yaml'),
    'infra/net/a.yaml': settings('pool', 'a'),
    'infra/net/b.yaml': settings('pool', 'b'),
  };
  const passes = async (after: Files) => (await reportOn(before, after)).duplicates.map((one) => one.passes);
  expect(await passes({ 'infra/kustomization.yaml': listing('dns.yaml', 'net') })).toEqual([undefined]);
  expect(await passes({ 'infra/dns.yaml': settings('dns', 'b') })).toEqual(['old']);
});

it('a folder that two clusters begin to deploy loses only what the change takes out of it', async () => {
  const rest = {
    'clusters/prod/infra.yaml': flux('prod', './infra'),
    'clusters/lab/infra.yaml': flux('lab', './infra'),
    'infra/dns.yaml': settings('dns'),
    'infra/db/kustomization.yaml': listing('core/ks.yaml'),
    'infra/db/core/ks.yaml': flux('db', './db'),
    'db/settings.yaml': settings('db'),
  };
  const before = { ...rest, 'db/claim.yaml': claim, 'infra/kustomization.yaml': listing('dns.yaml') };
  const wired = { 'infra/kustomization.yaml': listing('dns.yaml', 'db') };
  expect(await changesOf(before, { ...before, ...wired })).toEqual([]);
  expect(await changesOf(before, { ...rest, ...wired })).toEqual(['deletes PersistentVolumeClaim data']);
});

const [ARGO, FLUX] = ['argocd.argoproj.io/sync-options: "Prune=false"', 'kustomize.toolkit.fluxcd.io/prune: disabled'];
const DEPLOYERS: Readonly<Record<string, string>> = {
  flux: flux('apps', './unknown').replace('GitRepository', 'OCIRepository'),
  argocd: application('apps', 'unknown'),
};

it.each([
  [['flux'], [FLUX], true],
  [['flux'], [ARGO], false],
  [['argocd'], [ARGO], true],
  [['argocd'], [FLUX], false],
  [['argocd', 'flux'], [ARGO], false],
  [['argocd', 'flux'], [ARGO, FLUX], true],
  [[], [FLUX], true],
])('beside %j, the marks %j keep a claim whose owner is not known: %j', async (tools, marks, isKept) => {
  const before = {
    ...Object.fromEntries(tools.map((tool) => [`boot/${tool}.yaml`, DEPLOYERS[tool] ?? ''])),
    'apps/all.yaml': `${claim}  annotations: {${marks.join(', ')}}\n---\n${settings('a')}`,
  };
  const { changes } = await reportOn(before, { 'apps/all.yaml': settings('a') });
  expect(changes?.pruned.map(({ guard }) => guard !== undefined)).toEqual([isKept]);
});

it('a set whose names and folders only its clusters know is not judged, and deletes nothing for sure', async () => {
  const set = (name: string) => `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: addons, namespace: argocd}
spec:
  generators: [{clusters: {}}]
  template:
    metadata: {name: '${name}'}
    spec:
      destination: {namespace: argocd, name: '{{name}}'}
      source: {repoURL: '{{metadata.annotations.repo}}', path: '{{metadata.annotations.base}}{{metadata.annotations.path}}'}
`;
  const before = {
    'boot/set.yaml': set('addons'),
    'addons/web.yaml': application('web', 'web'),
    'web/claim.yaml': claim,
  };
  const { changes } = await reportOn(before, { 'boot/set.yaml': set('addons-{{name}}') });
  expect(changes?.pruned).toEqual([]);
  expect(changes && notJudgedTexts(changes).join()).toContain('ApplicationSet argocd/addons');
});

it('a renamed object does not stay behind in a Namespace that is deleted', async () => {
  const files = (name: string, folder: string) => ({
    'root.yaml': application('root', 'apps'),
    'apps/web.yaml': application(name, folder),
    [`${folder}/all.yaml`]: `${manifest('v1', 'Namespace', name)}---\n${manifest('v1', 'ConfigMap', 'page', name)}`,
    'web/other.yaml': settings('other'),
  });
  const root = folderOf({});
  commitIn(root, files('old', 'web'));
  commitIn(root, files('new', 'web/manifests'));
  const text = duplicatesText(await reportIn(root, { changedSince: 'HEAD~1..HEAD' }), { width: 200, colour: false });
  expect(text).toContain('is now ConfigMap new/page. The first one is deleted');
});

const twice = `${settings('broker')}  annotations: {a: b}\n  annotations: {c: d}\n`;

it.each([
  ['a key that stood twice before', twice, twice, 'deleted'],
  ['a key that stands twice now', settings('broker'), twice, 'not judged'],
  ['a document that nobody can read', 'a: [', 'a: [', 'not judged'],
])('a claim that leaves a file with %s is named', async (_what, was, is, said) => {
  const before = {
    'argo/shop.yaml': application('shop', 'shop'),
    'shop/kustomization.yaml': listing('all.yaml'),
    'shop/all.yaml': `${claim}---\n${was}`,
  };
  const { changes } = await reportOn(before, { 'shop/all.yaml': is });
  const named = said === 'deleted' ? changes?.pruned.map((one) => one.manifest) : changes?.waiting;
  expect(named).toMatchObject([{ name: 'data' }]);
});

const setOf = (generator: string, path: string, namespace: string) => `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: apps, namespace: argocd}
spec:
  generators: [${generator}]
  template:
    metadata: {name: '{{ .name }}'}
    spec:
      destination: {server: 'https://kubernetes.default.svc', namespace: '${namespace}'}
      source: {repoURL: 'https://git.example.com/deploy.git', path: '${path}'}
`;

it('a generator that finds no file owns no folder', async () => {
  const rest = {
    'root.yaml': application('root', 'argo'),
    'argo/db.yaml': application('db', 'db'),
    'db/claim.yaml': claim,
  };
  const set = setOf("{git: {files: [{path: 'apps/*/config.yaml'}]}}", '{{ .path.path }}', 'shop');
  expect((await changesOf({ ...rest, 'argo/set.yaml': set }, rest)).filter((one) => /db|data|root/.test(one))).toEqual(
    [],
  );
});

it.each([
  ['{name: shop, namespace: sales}', 1],
  ['{name: shop, version: 2}, {name: web}', 0],
])('a member for which a function computes the namespace becomes %s', async (members, count) => {
  const set = (list: string) => ({
    'set.yaml': setOf(`{list: {elements: [${list}]}}`, 'apps/{{ .name }}', '{{ default .name .namespace }}'),
  });
  const { changes } = await reportOn({ ...set('{name: shop}'), 'apps/shop/claim.yaml': claim }, set(members));
  expect(changes?.unaccounted).toHaveLength(count);
});

it('folders of database clusters that one Flux deploys are one cluster', async () => {
  const member = (name: string) => ({
    [`apps/db/clusters/${name}/ks.yaml`]: flux(name, `./apps/db/clusters/${name}/app`),
    [`apps/db/clusters/${name}/app/namespace.yaml`]: manifest('v1', 'Namespace', 'shop'),
  });
  const files = {
    'flux/apps.yaml': flux('apps', './apps'),
    'apps/kustomization.yaml': listing('db/clusters/orders/ks.yaml', 'db/clusters/users/ks.yaml'),
    ...member('orders'),
    ...member('users'),
  };
  expect(await findingsOf(files)).toEqual([expect.stringMatching(/^duplicate Namespace shop/)]);
});

it('an Application that moves into a template is not said to get another source', async () => {
  const rest = { 'root.yaml': application('root', 'apps'), 'shop/claim.yaml': claim };
  const chart = {
    'apps/Chart.yaml': 'apiVersion: v2\nname: apps\nversion: 1.0.0\n',
    'apps/templates/shop.yaml': application('shop', 'shop').replace(/repoURL: .*/, 'repoURL: {{ .Values.repo }}'),
  };
  expect(await changesOf({ ...rest, 'apps/shop.yaml': application('shop', 'shop') }, { ...rest, ...chart })).toEqual(
    [],
  );
});

it('the mark of a Kustomization keeps nothing in the template of a chart', async () => {
  const before = {
    'boot/flux.yaml': flux('apps', './apps'),
    'apps/release.yaml': `${manifest('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'shop', 'shop')}spec: {chart: {spec: {chart: ./charts/shop}}}\n`,
    'charts/shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
    'charts/shop/templates/all.yaml': `${claim}  annotations: {${FLUX}}\n---\n${settings('a')}`,
  };
  const { changes } = await reportOn(before, { 'charts/shop/templates/all.yaml': settings('a') });
  expect(changes?.pruned.map(({ manifest: { name }, guard }) => [name, guard])).toEqual([['data', undefined]]);
});

it.each([
  ['a folder of which it knows nothing', 'k8s/shop/pvc.yaml', listing('a.yaml'), ['data']],
  ['its own folder', 'k8s/pvc.yaml', listing('a.yaml'), []],
  ['a folder of which it names another file', 'k8s/shop/pvc.yaml', listing('a.yaml', 'shop/b.yaml'), []],
  ['an archive', 'k8s/archive/pvc.yaml', listing('a.yaml'), []],
])('a claim that a kustomization does not name goes from %s', async (_, file, listed, named) => {
  const after = { 'k8s/kustomization.yaml': listed, 'k8s/a.yaml': settings('a'), 'k8s/shop/b.yaml': settings('b') };
  const { changes } = await changeOf({ ...after, [file]: claim }, after);
  expect(changes?.unaccounted.map(({ name }) => name)).toEqual(named);
});

it('a folder that no kustomization names is said not to be compared, and its claim may stay or be listed', async () => {
  const before = {
    'k8s/kustomization.yaml': listing('a.yaml'),
    'k8s/a.yaml': settings('a'),
    'k8s/shop/pvc.yaml': claim,
  };
  const stays = await reportOn(before, { 'k8s/a.yaml': settings('a', 'b') });
  expect(stays).toMatchObject({
    changes: { unaccounted: [] },
    notSeen: [{ reason: expect.stringContaining('k8s/shop') as string }],
  });
  const listed = await reportOn(before, { 'k8s/kustomization.yaml': listing('a.yaml', 'shop/pvc.yaml') });
  expect(listed).toMatchObject({ changes: { unaccounted: [] }, notSeen: [] });
});
