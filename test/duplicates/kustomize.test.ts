import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { kustomizationOf } from '../../src/duplicates/kustomization.ts';
import { application, findingsIn, findingsOf, folderOf, manifest, reportOf, writeFiles, type Files } from './folder.ts';

const web = manifest('apps/v1', 'Deployment', 'web');
const patch = manifest('apps/v1', 'Deployment', 'web', undefined, 'patched');
const taken = (name: string, namespace = 'shop') => manifest('apps/v1', 'Deployment', name, namespace, 'taken');

const KUSTOMIZED = {
  'base/kustomization.yaml': 'resources: [web.yaml]\n',
  'base/web.yaml': web,
  'overlays/prod/kustomization.yaml':
    'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nnamespace: prod\nresources: [../../base]\npatches:\n- path: patches/web.yaml\n- patch: |-\n    kind: Deployment\n',
  'overlays/prod/patches/web.yaml': patch,
  'overlays/dev/kustomization.yml': 'nameSuffix: -dev\nresources: [../../base]\npatchesStrategicMerge: [web.yaml]\n',
  'overlays/dev/web.yaml': patch,
};

describe('names as kustomize makes them', () => {
  /** One kustomization `k`, and an object beside it whose name may be taken. */
  const cases: [title: string, kustomization: string, more: Files, found: string[]][] = [
    [
      'a prefix, a suffix and a namespace',
      'namespace: shop\nnamePrefix: a-\nnameSuffix: -b\nresources: [web.yaml]\n',
      { 'taken.yaml': taken('a-web-b') },
      ['duplicate Deployment shop/a-web-b: taken.yaml:1 k/web.yaml:1'],
    ],
    [
      'the name in the file is free then',
      'namespace: shop\nnamePrefix: a-\nresources: [web.yaml]\n',
      { 'taken.yaml': taken('web') },
      [],
    ],
    [
      'those of each base around those of the one below',
      'namespace: shop\nnamePrefix: out-\nresources: [base]\n',
      {
        'k/base/kustomization.yaml': 'namespace: x\nnamePrefix: in-\nresources: [../web.yaml]\n',
        'taken.yaml': taken('out-in-web'),
      },
      ['duplicate Deployment shop/out-in-web: taken.yaml:1 k/web.yaml:1'],
    ],
    [
      '`bases` as `resources`, with a slash at the end',
      'namespace: shop\nbases: [./base/]\n',
      { 'k/base/kustomization.yaml': 'resources: [web.yaml]\n', 'k/base/web.yaml': web, 'taken.yaml': taken('web') },
      ['duplicate Deployment shop/web: taken.yaml:1 k/base/web.yaml:1'],
    ],
    [
      'a component changes all that its user has gathered',
      'namespace: shop\nresources: [web.yaml]\ncomponents: [c]\n',
      { 'k/c/kustomization.yaml': 'kind: Component\nnamePrefix: c-\n', 'taken.yaml': taken('c-web') },
      ['duplicate Deployment shop/c-web: taken.yaml:1 k/web.yaml:1'],
    ],
    [
      'a component adds objects, and is nothing by itself',
      'namespace: shop\ncomponents: [c]\n',
      {
        'k/c/kustomization.yaml': 'kind: Component\nresources: [web.yaml]\n',
        'k/c/web.yaml': web,
        'taken.yaml': taken('web'),
      },
      ['duplicate Deployment shop/web: taken.yaml:1 k/c/web.yaml:1'],
    ],
    [
      'a Namespace gets no prefix, but the name of `namespace`',
      'namespace: shop\nnamePrefix: a-\nresources: [ns.yaml]\n',
      {
        'k/ns.yaml': manifest('v1', 'Namespace', 'any'),
        'taken.yaml': manifest('v1', 'Namespace', 'shop', undefined, 'b'),
      },
      ['duplicate Namespace shop: taken.yaml:1 k/ns.yaml:1'],
    ],
    [
      'a CustomResourceDefinition keeps its name',
      'namePrefix: a-\nresources: [crd.yaml]\n',
      {
        'k/crd.yaml': manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'x.y.z'),
        'taken.yaml': manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'x.y.z', undefined, 'b'),
      },
      ['duplicate CustomResourceDefinition x.y.z: taken.yaml:1 k/crd.yaml:1'],
    ],
    [
      'a cluster-scoped kind gets the prefix and no namespace',
      'namespace: shop\nnamePrefix: a-\nresources: [role.yaml]\n',
      {
        'k/role.yaml': manifest('rbac.authorization.k8s.io/v1', 'ClusterRole', 'r'),
        'taken.yaml': manifest('rbac.authorization.k8s.io/v1', 'ClusterRole', 'a-r', undefined, 'b'),
      },
      ['duplicate ClusterRole a-r: taken.yaml:1 k/role.yaml:1'],
    ],
    [
      'a JSON patch that renames',
      'namespace: shop\nresources: [web.yaml]\npatches:\n- target: {kind: Deploy.*, name: w.b}\n  patch: |-\n    - {op: replace, path: /metadata/name, value: site}\n',
      { 'taken.yaml': taken('site') },
      ['duplicate Deployment shop/site: taken.yaml:1 k/web.yaml:1'],
    ],
    [
      'transformers of its own, after its other fields',
      'namePrefix: a-\nresources: [web.yaml]\ntransformers: [t.yaml]\n',
      {
        'k/t.yaml': `apiVersion: builtin\nkind: PrefixTransformer\nmetadata: {name: p}\nprefix: t-\nfieldSpecs: [{path: metadata/name}]
---\napiVersion: builtin\nkind: NamespaceTransformer\nmetadata: {name: n, namespace: shop}\n`,
        'taken.yaml': taken('t-a-web'),
      },
      ['duplicate Deployment shop/t-a-web: taken.yaml:1 k/web.yaml:1'],
    ],
    [
      'a patch that deletes leaves the name free',
      'namespace: shop\nresources: [web.yaml]\npatches: [{path: gone.yaml}]\n',
      { 'k/gone.yaml': `$patch: delete\n${web}`, 'taken.yaml': taken('web') },
      [],
    ],
    [
      'a generated ConfigMap without a hash in its name',
      'namespace: shop\ngeneratorOptions: {disableNameSuffixHash: true}\nconfigMapGenerator: [{name: settings, literals: [a=b]}]\n',
      { 'taken.yaml': manifest('v1', 'ConfigMap', 'settings', 'shop') },
      ['duplicate ConfigMap shop/settings: taken.yaml:1 k/kustomization.yaml:3'],
    ],
    [
      'a generated ConfigMap with a hash meets nothing',
      'namespace: shop\nconfigMapGenerator: [{name: settings, files: [a.yaml]}]\n',
      { 'k/a.yaml': taken('settings'), 'taken.yaml': manifest('v1', 'ConfigMap', 'settings', 'shop') },
      [],
    ],
    [
      'what is only input of kustomize does not reach the cluster',
      'namespace: shop\nresources: [web.yaml]\n',
      {
        'k/web.yaml': web.replace('  labels:', '  annotations: {config.kubernetes.io/local-config: "true"}\n  labels:'),
        'taken.yaml': taken('web'),
      },
      [],
    ],
  ];
  it.each(cases)('%s', async (_title, kustomization, more, found) => {
    const files = { 'k/kustomization.yaml': kustomization, 'k/web.yaml': web, ...more };
    // the control: without the other object there is nothing to find
    const { 'taken.yaml': _, ...alone } = files as Files;
    expect(await findingsOf(files)).toEqual(found);
    expect(await findingsOf(alone)).toEqual([]);
  });
});

describe('kustomizations beside each other', () => {
  it('a base, its overlays and their patches are no collision', async () => {
    const report = await reportOf(KUSTOMIZED);
    expect([report.duplicates, report.unreadable, report.notSeen]).toEqual([[], [], []]);
  });

  it('a patch that is named by itself, as pre-commit does, is known by the kustomization beside it', async () => {
    const paths = ['base/web.yaml', 'overlays/dev/web.yaml'];
    expect((await reportOf(KUSTOMIZED, { paths })).duplicates).toEqual([]);
  });

  it('two resources of one kustomization collide once, however many overlays build them', async () => {
    const report = await reportOf({
      ...KUSTOMIZED,
      'base/kustomization.yaml': 'resources: [web.yaml, again.yaml]\n',
      'base/again.yaml': manifest('apps/v1', 'Deployment', 'web', undefined, 'again'),
    });
    expect(report.duplicates).toMatchObject([
      {
        certainty: 'duplicate',
        occurrences: [{ file: 'base/web.yaml' }, { file: 'base/again.yaml' }],
        because: ['These manifests also define prod/web'],
        consequence: expect.stringContaining('kustomize does not build it'),
      },
    ]);
  });

  it('overlays that keep the names of their base are for clusters of their own', async () => {
    const overlay = (extra: string) => ({
      [`${extra}/kustomization.yaml`]: 'resources: [../base, ingress.yaml]\n',
      [`${extra}/ingress.yaml`]: manifest('networking.k8s.io/v1', 'Ingress', 'web', 'shop', extra),
    });
    const base = { 'base/kustomization.yaml': 'namespace: shop\nresources: [web.yaml]\n', 'base/web.yaml': web };
    expect(await findingsOf({ ...base, ...overlay('staging'), ...overlay('production') })).toEqual([]);
  });

  it('folders overlays/NAME are environments: those of one name go together', async () => {
    const overlay = (team: string, env: string) => ({
      [`${team}/overlays/${env}/kustomization.yaml`]: 'namespace: shop\nresources: [a.yaml]\n',
      [`${team}/overlays/${env}/a.yaml`]: manifest('v1', 'Secret', 'key', undefined, `${team} ${env}`),
    });
    expect(await findingsOf({ ...overlay('one', 'dev'), ...overlay('one', 'prod') })).toEqual([]);
    expect(
      await findingsOf({ ...overlay('one', 'dev'), ...overlay('one', 'prod'), ...overlay('two', 'prod') }),
    ).toEqual(['duplicate Secret shop/key: one/overlays/prod/a.yaml:1 two/overlays/prod/a.yaml:1']);
  });

  it('what lies below a kustomization and is not named by it is left out, but for Applications', async () => {
    const files = {
      'k/kustomization.yaml': 'resources: [web.yaml]\n',
      'k/web.yaml': manifest('v1', 'Secret', 'key', 'shop'),
      'k/samples/web.yaml': `${manifest('v1', 'Secret', 'key', 'shop', 'sample')}---\n${application('x', 'p')}`,
      'a.yaml': application('x', 'q'),
    };
    expect(await findingsOf(files)).toEqual(['duplicate Application argocd/x: a.yaml:1 k/samples/web.yaml:9']);
  });

  it('kustomizations that share a small part are still compared', async () => {
    const team = (name: string) => ({
      [`${name}/kustomization.yaml`]: 'namespace: shop\nresources: [../common, a.yaml, b.yaml, c.yaml]\n',
      [`${name}/a.yaml`]: manifest('v1', 'Secret', 'same', undefined, name),
      [`${name}/b.yaml`]: manifest('v1', 'Secret', `${name}-b`),
      [`${name}/c.yaml`]: manifest('v1', 'Secret', `${name}-c`),
    });
    const common = { 'common/kustomization.yaml': 'resources: [web.yaml]\n', 'common/web.yaml': web };
    expect(await findingsOf({ ...common, ...team('one'), ...team('two') })).toEqual([
      'duplicate Secret shop/same: one/a.yaml:1 two/a.yaml:1',
    ]);
  });

  it('a base behind a link is the folder that it leads to', async () => {
    const root = folderOf({
      ...KUSTOMIZED,
      'overlays/test/kustomization.yaml': 'namespace: prod\nresources: [linked]\n',
    });
    symlinkSync('../../base', join(root, 'overlays/test/linked'));
    expect(await findingsIn(root)).toEqual([]);
    writeFiles(root, { 'taken.yaml': taken('web', 'prod') });
    expect(await findingsIn(root)).toEqual(['duplicate Deployment prod/web: taken.yaml:1 base/web.yaml:1']);
  });

  it('what a replacement gives another name is not compared, and named', async () => {
    const select = '{kind: PersistentVolumeClaim, name: app}';
    const files = {
      'part/kustomization.yaml': `kind: Component\nresources: [pvc.yaml]\nreplacements: [{source: {kind: ConfigMap, name: x}, targets: [{select: ${select}, fieldPaths: [metadata.name]}]}]\n`,
      'part/pvc.yaml': manifest('v1', 'PersistentVolumeClaim', 'app', 'shop'),
      'a/kustomization.yaml': 'components: [../part]\n',
      'b/kustomization.yaml': 'components: [../part]\n',
      'kustomization.yaml': 'resources: [a, b]\n',
    };
    const { duplicates, notSeen } = await reportOf(files);
    expect(duplicates).toEqual([]);
    expect(JSON.stringify(notSeen)).toContain('not compared: PersistentVolumeClaim shop/app{set by kustomize}');
  });

  it('a base outside of what was given is read too', async () => {
    const files = { ...KUSTOMIZED, 'taken.yaml': taken('web', 'prod') };
    expect(await findingsOf(files, { paths: ['taken.yaml', 'overlays'] })).toEqual([
      'duplicate Deployment prod/web: taken.yaml:1 base/web.yaml:1',
    ]);
  });

  it('files that no kustomization has to do with are compared as ever', async () => {
    const apps = { 'apps/a.yaml': application('x', 'p'), 'apps/b.yaml': application('x', 'q') };
    expect(await findingsOf({ ...KUSTOMIZED, ...apps })).toEqual([
      'duplicate Application argocd/x: apps/a.yaml:1 apps/b.yaml:1',
    ]);
  });

  it("Flux's Kustomization is an object of the cluster", async () => {
    const flux = (path: string) =>
      `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps, namespace: flux-system}\nspec: {path: ${path}}\n`;
    expect(await findingsOf({ 'a/kustomization.yaml': flux('x'), 'b/kustomization.yaml': flux('y') })).toEqual([
      'duplicate Kustomization flux-system/apps: a/kustomization.yaml:1 b/kustomization.yaml:1',
    ]);
  });
});

describe('kustomizations that cannot be followed', () => {
  it.each(['', '[]', 'resources: 3\n', 'resources: [3, null, {a: b}]\n', 'a: [\n', 'kind: x\napiVersion: v1\n'])(
    'a kustomization file of %j does not stop anything',
    async (text) => {
      const report = await reportOf({ 'kustomization.yaml': text, 'a.yaml': web });
      expect(report.duplicates).toEqual([]);
      expect(() => kustomizationOf('kustomization.yaml', text)).not.toThrow();
    },
  );

  const broken: [title: string, files: Files, unreadable: string[], notSeen: string[]][] = [
    [
      'names itself',
      { 'k/kustomization.yaml': 'resources: [../k, web.yaml]\n' },
      ['this kustomization includes itself'],
      [],
    ],
    [
      'is in a cycle',
      {
        'k/kustomization.yaml': 'resources: [../l, web.yaml]\n',
        'l/kustomization.yaml': 'resources: [../k]\n',
        'r/kustomization.yaml': 'resources: [../k]\n',
      },
      ['this kustomization includes itself'],
      [],
    ],
    [
      'names a missing file',
      { 'k/kustomization.yaml': 'resources: [web.yaml, gone.yaml]\n' },
      [],
      ['it names gone.yaml, which is not there: k/gone.yaml'],
    ],
    [
      'names repositories',
      {
        'k/kustomization.yaml':
          'resources: [web.yaml, "https://example.com/a.yaml", "github.com/a/b//c?ref=v1", "git@example.com:a/b"]\n',
      },
      [],
      [
        'https://example.com/a.yaml is not in the input',
        'github.com/a/b//c?ref=v1 is not in the input',
        'git@example.com:a/b is not in the input',
      ],
    ],
    [
      'has charts',
      { 'k/kustomization.yaml': 'resources: [web.yaml]\nhelmCharts: [{name: x}]\n' },
      [],
      ['drctl does not run its helmCharts'],
    ],
    [
      'has patches of nonsense',
      {
        'k/kustomization.yaml':
          'resources: [web.yaml]\npatches: [{path: no.yaml}, {patch: "a: ["}, {target: {name: "("}, patch: "[{op: x}, 3]"}, 7]\n',
      },
      [],
      ['it names no.yaml, which is not there: k/no.yaml'],
    ],
  ];
  it.each(broken)('one that %s: it is said, and the rest is compared', async (_title, files, unreadable, notSeen) => {
    const report = await reportOf({
      ...files,
      'k/web.yaml': manifest('v1', 'Secret', 'web', 'shop'),
      'a.yaml': manifest('v1', 'Secret', 'web', 'shop', 'b'),
    });
    expect(report.unreadable.map(({ reason }) => reason)).toEqual(unreadable);
    expect(report.notSeen.map(({ reason }) => reason)).toEqual(notSeen);
    expect(report.duplicates).toHaveLength(1);
  });

  it('a resource that is no text is named', async () => {
    const files = {
      'k/kustomization.yaml': 'resources: [a.yaml, web.yaml]\n',
      'k/a.yaml': new Uint8Array([0xff, 0xff]),
      'k/web.yaml': web,
    };
    expect((await reportOf(files)).unreadable).toEqual([{ file: 'k/a.yaml', line: 1, reason: 'it is no UTF-8 text' }]);
  });

  it('kustomizations that double at each step end', async () => {
    const levels = Array.from({ length: 40 }, (_, at) => [
      [`k${at}/kustomization.yaml`, `resources: [a, b]\n`],
      [`k${at}/a/kustomization.yaml`, `namePrefix: a\nresources: [../../k${at + 1}]\n`],
      [`k${at}/b/kustomization.yaml`, `namePrefix: b\nresources: [../../k${at + 1}]\n`],
    ]).flat();
    const files = {
      ...Object.fromEntries(levels),
      'k40/kustomization.yaml': 'resources: [web.yaml]\n',
      'k40/web.yaml': web,
    };
    expect((await reportOf(files)).unreadable.length).toBeGreaterThan(0);
  });
});

describe('charts that are not rendered', () => {
  const chart = { 'c/Chart.yaml': 'apiVersion: v2\nname: c\nversion: 1.0.0\n', 'c/values.yaml': 'a: 1\n' };

  it('templates are not taken for broken manifests', async () => {
    const report = await reportOf({
      ...chart,
      'web.yaml': web,
      'c/templates/web.yaml': 'apiVersion: v1\n{{- if .Values.a }}\nkind: Pod\n{{ end }}\n',
      'c/templates/_helpers.tpl': '{{ define "x" }}',
    });
    expect(report.unreadable).toEqual([]);
    expect(report.unrendered).toMatchObject([{ tool: 'helm', folder: 'c' }]);
  });

  it('a template without expressions is an object as it stands: an app of apps collides', async () => {
    const found = await findingsOf({
      ...chart,
      'c/templates/a.yaml': application('x', 'p'),
      'c/templates/b.yaml': application('x', 'q'),
    });
    expect(found).toEqual(['duplicate Application argocd/x: c/templates/a.yaml:1 c/templates/b.yaml:1']);
  });

  it('what is sent as it is, in crds/, and what only lies beside, is compared', async () => {
    const files = {
      ...chart,
      'c/crds/a.yaml': manifest('v1', 'Namespace', 'n'),
      'd.yaml': manifest('v1', 'Namespace', 'n', undefined, 'b'),
    };
    expect(await findingsOf(files)).toEqual(['duplicate Namespace n: c/crds/a.yaml:1 d.yaml:1']);
  });
});
