import { describe, expect, it } from 'vitest';
import { application, commitIn, findingsOf, folderOf, manifest, reportIn, type Files } from './folder.ts';

const failing = async (files: Files): Promise<string[]> =>
  (await findingsOf(files)).filter((line) => line.startsWith('duplicate')).map((line) => line.split(':')[0] ?? '');
const settings = (extra: string): string => manifest('v1', 'ConfigMap', 'settings', undefined, extra);
const FOUND = ['duplicate ConfigMap influxdb/settings'];

describe('two Applications whose kustomizations have one object', () => {
  const both = Object.fromEntries(
    ['a', 'b'].flatMap((name) => [
      [`apps/${name}.yaml`, application(name, name)],
      [`${name}/kustomization.yaml`, 'resources: [settings.yaml]\n'],
      [`${name}/settings.yaml`, settings(name)],
    ]),
  );

  it.each([
    ['.argocd-source.yaml', 'namePrefix: a-', []],
    ['.argocd-source-a.yaml', 'namespace: other', []],
    ['.argocd-source-z.yaml', 'namePrefix: a-', FOUND],
    ['.argocd-source-a.yaml', 'images: ["web:2"]', FOUND],
  ])('with %s that says %s', async (file, setting, found) => {
    expect(await failing({ ...both, [`a/${file}`]: `kustomize: {${setting}}\n` })).toEqual(found);
  });
});

it.each([
  ['a plain folder', {}, []],
  ['a kustomization', { 'a/kustomization.yaml': 'resources: [one.yaml, two.yaml]\n' }, FOUND],
])('a file that tells Argo CD to skip it, in %s', async (_, more, found) => {
  const files = { 'a/one.yaml': settings('a'), 'a/two.yaml': `# +argocd:skip-file-rendering\n${settings('b')}` };
  expect(await failing({ 'app.yaml': application('a', 'a'), ...files, ...more })).toEqual(found);
});

it.each([
  ['{key: tier, operator: In, values: [gold]}', []],
  ['{key: tier, operator: NotIn, values: [tin]}', ['duplicate Application argocd/shop']],
  ['{key: tier, operator: Exists}', []],
  ['{key: zone, operator: DoesNotExist}', ['duplicate Application argocd/shop']],
])('a generator with the selector %s', async (expression, found) => {
  const set = `${manifest('argoproj.io/v1alpha1', 'ApplicationSet', 'all', 'argocd')}spec:
  generators:
    - list: {elements: [{name: a, tier: gold}, {name: b}]}
      selector: {matchExpressions: [${expression}]}
  template:
    metadata: {name: shop}
    spec: {source: {repoURL: 'https://git.example.com/deploy.git', path: '{{name}}'}}
`;
  expect(await failing({ 'set.yaml': set })).toEqual(found);
});

it.each([
  ['clusters/overlays/east/root.yaml', 'clusters/overlays/west/root.yaml', 'east', 'west', []],
  ['bootstrap/root-dev.yaml', 'bootstrap/root-prod.yaml', 'dev', 'prod', []],
  ['bootstrap/root-dev.yaml', 'bootstrap/root-prod.yaml', 'red', 'blue', ['duplicate Application argocd/root']],
  ['red/root.yaml', 'blue/root.yaml', 'red', 'blue', ['duplicate Application argocd/root']],
])('root Applications of one name in %s and %s, for %s and %s', async (one, other, first, second, found) => {
  const files = { [one]: application('root', `apps/${first}`), [other]: application('root', `apps/${second}`) };
  expect(await failing(files)).toEqual(found);
});

it.each([
  ['db', []],
  ['pg', ['Application argocd/db']],
])('a release that had the name of its Application, and is now called %s', async (name, renamed) => {
  const chart = application('db', 'x').replace('path: x', 'chart: postgres');
  const root = folderOf({});
  commitIn(root, { 'db.yaml': chart });
  commitIn(root, { 'db.yaml': chart.replace('chart: postgres', `chart: postgres\n    helm: {releaseName: ${name}}`) });
  expect((await reportIn(root, { changedSince: 'HEAD~1..HEAD' })).changes?.renamedReleases).toEqual(renamed);
});

it.each([
  ['metadata:\n      name: shop-{{ .part | lower }}', []],
  ['metadata:\n      labels: {part: "{{ .part | lower }}"}', ['duplicate Application argocd/shop']],
])('a set with one name in its template, and the templatePatch %j', async (patch, found) => {
  const set = `${manifest('argoproj.io/v1alpha1', 'ApplicationSet', 'all', 'argocd')}spec:
  generators: [{list: {elements: [{part: A}, {part: B}]}}]
  template: {metadata: {name: shop}, spec: {}}
  templatePatch: |
    ${patch}
`;
  expect(await failing({ 'set.yaml': set })).toEqual(found);
});
