import { describe, expect, it } from 'vitest';
import { changeOf, changesOf, type Files, findingsOf, manifest } from './folder.ts';

const claim = (name = 'data'): string => manifest('v1', 'PersistentVolumeClaim', name, 'shop');
const settings = manifest('v1', 'ConfigMap', 'settings', 'blog');
const folders = (pattern: string): string => `{git: {repoURL: r, directories: [{path: '${pattern}'}]}}`;
const matrix = (...generators: string[]): string => `{matrix: {generators: [${generators.join()}]}}`;
const CLUSTERS = '{clusters: {}}';
const labelled = (value: string): string => `{clusters: {selector: {matchLabels: {env: '${value}'}}}}`;

const set = (generators: string, name = '{{name}}-{{path.basename}}'): Files => ({
  'set.yaml': `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: fleet, namespace: argocd}
spec:
  generators: [${generators}]
  template:
    metadata: {name: '${name}'}
    spec:
      source: {repoURL: r, path: '{{path}}'}
      destination: {server: '{{server}}', namespace: shop}
      syncPolicy: {automated: {prune: true}}
`,
});

describe.each([matrix(CLUSTERS, folders('apps/*/*')), matrix(folders('apps/*/*'), CLUSTERS)])(
  'for each cluster of %s',
  (generator) => {
    const others = { ...set(generator), 'apps/blog/web/settings.yaml': settings };
    const before = { ...others, 'apps/shop/db/claim.yaml': claim() };

    it('two folders of one name make one Application', async () => {
      expect(await findingsOf({ ...before, 'apps/blog/db/claim.yaml': claim('other') })).toEqual([
        expect.stringMatching(/^duplicate Application argocd\/\{\{name\}\}-db/),
      ]);
    });

    it('two folders hold one claim', async () => {
      expect(await findingsOf(before)).toEqual([]);
      expect(await findingsOf({ ...before, 'apps/shop/cache/claim.yaml': claim() })).toEqual([
        expect.stringMatching(/^duplicate PersistentVolumeClaim shop\/data/),
      ]);
    });

    it.each<[string, Files]>([
      ['goes', others],
      ['gets another name', { ...others, 'apps/shop/store/claim.yaml': claim() }],
    ])('a folder that %s takes its Application and its claim along', async (_, after) => {
      const { changes } = await changeOf(before, after);
      expect(changes?.stuck).toEqual([]);
      expect(changes?.pruned.map(({ manifest: { name } }) => name).toSorted()).toEqual(['data', '{{name}}-db']);
    });

    it('another way to write the name, or to list the clusters, is not called a deletion', async () => {
      const listed = generator.replace(CLUSTERS, '{list: {elements: [{name: prod, server: s}]}}');
      for (const changed of [set(generator, '{{.name}}-{{.path.basename}}'), set(listed)])
        expect(await changesOf(before, { ...before, ...changed })).not.toContain('deletes Application {{name}}-db');
    });

    it('a name that a function computes from a renamed folder is not judged', async () => {
      const computed = set(generator, '{{.name}}-{{.path.basename | lower}}');
      const { changes } = await changeOf(
        { ...before, ...computed },
        { ...others, ...computed, 'apps/shop/store/claim.yaml': claim() },
      );
      expect(changes?.unaccounted).not.toEqual([]);
    });
  },
);

it.each([
  ['a pattern with the name of the cluster', matrix(CLUSTERS, folders('apps/{{name}}/*'))],
  ['a selector with the name of the folder', matrix(folders('apps/*/*'), labelled('{{path[1]}}'))],
  ['a generator for each', ['dev', 'prod'].map((env) => matrix(labelled(env), folders(`apps/${env}/*`))).join()],
])('folders for different clusters do not meet: %s', async (_, generators) => {
  const files = { 'apps/dev/db/claim.yaml': claim(), 'apps/prod/db/claim.yaml': claim() };
  expect(await findingsOf({ ...set(generators), ...files })).toEqual([]);
});

it('both sides of a matrix give their values', async () => {
  const values = (key: string): string => `{list: {elements: [{values: {${key}: a}}, {values: {${key}: b}}]}}`;
  const generator = matrix(CLUSTERS, matrix(values('zone'), values('tier')));
  expect(await findingsOf(set(generator, '{{name}}-{{values.zone}}-{{values.tier}}'))).toEqual([]);
});

describe.each([
  ['its name', matrix(CLUSTERS, folders('apps/{{name}}/*')), 'prod-db'],
  ['a label', matrix(CLUSTERS, folders('apps/{{metadata.labels.env}}/*')), '{{name}}-db (env=prod)'],
  ['a selector', matrix(folders('apps/*/*'), labelled('{{path[1]}}')), '{{name}}-db (env=prod)'],
  ['a file', matrix(CLUSTERS, "{git: {repoURL: r, files: [{path: 'apps/{{name}}/*/on.json'}]}}"), 'prod-db'],
])('where a folder tells the cluster by %s', (_, generator, name) => {
  const folder = (path: string, text: string): Files => ({ [`${path}/all.yaml`]: text, [`${path}/on.json`]: '{}' });
  const dev = { ...set(generator), ...folder('apps/dev/db', claim()) };
  const both = { ...dev, ...folder('apps/prod/db', claim()) };

  it('one more cluster changes nothing', async () => {
    expect(await changesOf(dev, both)).toEqual([]);
  });

  it('the claim of another cluster does not hide a deletion', async () => {
    expect(await changesOf(both, dev)).toEqual([`deletes Application ${name}`, 'deletes PersistentVolumeClaim data']);
  });

  it('two folders of one cluster collide', async () => {
    expect(await findingsOf({ ...both, ...folder('apps/prod/web', claim()) })).toEqual([
      expect.stringMatching(/^duplicate PersistentVolumeClaim shop\/data: apps\/prod\/db.* apps\/prod\/web/),
    ]);
  });
});

it('another selector may choose the same clusters: that is not judged', async () => {
  const files = (value: string): Files => ({
    ...set(matrix(labelled(value), folders('apps/*'))),
    'apps/db/claim.yaml': claim(),
  });
  const { changes } = await changeOf(files('prod'), files('production'));
  expect(changes?.pruned).toEqual([]);
  expect(changes?.unaccounted).not.toEqual([]);
});
