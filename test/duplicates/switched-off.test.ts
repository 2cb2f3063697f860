import { describe, expect, it } from 'vitest';
import { application, changeOf, findingsOf, manifest, reportOf, type Files } from './folder.ts';

/** `root` deploys `apps`, where `on` and `off` would both send the folder `a` to one namespace. */
const files: Files = {
  'root.yaml': application('root', 'apps'),
  'apps/on.yaml': application('on', 'a'),
  'a/cm.yaml': manifest('v1', 'ConfigMap', 'x'),
};
const off = application('off', 'a');
const fluxOf = (name: string, path: string) =>
  `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}, namespace: flux-system}\n` +
  `spec: {path: ${path}, prune: true, sourceRef: {kind: GitRepository, name: flux-system}}\n`;
const BOTH = ['duplicate ConfigMap influxdb/x: a/cm.yaml:1 a/cm.yaml:1'];

describe('an Application that what deploys its folder does not read', () => {
  const cases: [title: string, more: Files, found: string[]][] = [
    ['is an owner where it is read', { 'apps/off.yaml': off }, BOTH],
    [
      'is none beside a kustomization that does not name it',
      { 'apps/off.yaml': off, 'apps/kustomization.yaml': 'resources: [on.yaml]\n' },
      [],
    ],
    ['is none in a folder below that is not read', { 'apps/disabled/off.yaml': off }, []],
    ['is none deep below', { 'apps/more/old/off.yaml': off }, []],
    [
      'is none in a folder of its own that the kustomization does not name',
      {
        'apps/kustomization.yaml': 'resources: [on.yaml]\n',
        'apps/off/kustomization.yaml': 'resources: [app.yaml]\n',
        'apps/off/app.yaml': off,
      },
      [],
    ],
    [
      'is none where its name is left out',
      {
        'root.yaml': application('root', 'apps').replace(
          'path: apps',
          "path: apps\n    directory: {exclude: '*.off.yaml'}",
        ),
        'apps/x.off.yaml': off,
      },
      [],
    ],
    [
      'is none as an ApplicationSet',
      {
        'apps/disabled/off.yaml': `apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: s, namespace: argocd}\nspec:\n  generators: [{list: {elements: [{n: off}]}}]\n  template: {metadata: {name: '{{n}}'}, spec: {source: {repoURL: "https://git.example.com/deploy.git", path: a}, destination: {server: "https://kubernetes.default.svc", namespace: influxdb}}}\n`,
      },
      [],
    ],
    ['is an owner outside of that folder', { 'other/off.yaml': off }, BOTH],
    [
      'is none either where nobody here deploys the kustomization',
      {
        'root.yaml': application('root', 'elsewhere'),
        'apps/off.yaml': off,
        'apps/kustomization.yaml': 'resources: [on.yaml]\n',
      },
      [],
    ],
    [
      'is an owner where the folder holds no other Applications: it may be the first one',
      {
        'root.yaml': application('argo', 'argo'),
        'argo/kustomization.yaml': 'resources: [cm.yaml]\n',
        'argo/cm.yaml': manifest('v1', 'ConfigMap', 'argo'),
        'argo/off.yaml': off,
      },
      BOTH,
    ],
  ];
  it.each(cases)('%s', async (_title, more, found) => {
    expect(await findingsOf({ ...files, ...more })).toEqual(found);
  });

  it('is named, since it was not compared', async () => {
    const { notSeen } = await reportOf({ ...files, 'apps/disabled/off.yaml': off });
    expect(notSeen).toMatchObject([
      { file: 'apps/disabled/off.yaml', reason: expect.stringContaining('Application argocd/off') },
    ]);
  });

  it('is none where it was the last Application in the folder of a deployed one', async () => {
    const built: Files = {
      ...files,
      'apps/on.yaml': application('on', 'b'),
      'b/kustomization.yaml': 'resources: [../a]\n',
      'a/kustomization.yaml': 'resources: [cm.yaml]\n',
    };
    expect(await findingsOf({ ...built, 'b/off.yaml': off })).toEqual([]);
    // it deploys the folder in which it lies
    expect(await findingsOf({ ...built, 'b/off.yaml': application('off', 'b') })).toEqual(BOTH);
  });

  it('may be a Kustomization of Flux', async () => {
    const all: Files = {
      'cluster/apps.yaml': fluxOf('apps', './apps'),
      'apps/kustomization.yaml': 'resources: [on/ks.yaml]\n',
      'apps/on/ks.yaml': fluxOf('on', './a'),
      'apps/off/ks.yaml': fluxOf('off', './a'),
      'a/cm.yaml': manifest('v1', 'ConfigMap', 'x', 'shop'),
    };
    expect(await findingsOf(all)).toEqual([]);
    const on = { ...all, 'apps/kustomization.yaml': 'resources: [on/ks.yaml, off/ks.yaml]\n' };
    expect(await findingsOf(on)).toHaveLength(1);
  });
});

describe('an Application that was switched off before a change', () => {
  const staging: Files = {
    ...files,
    'staging-root.yaml': application('staging-root', 'staging'),
    'staging/web.yaml': application('web', 'web'),
    'web/cm.yaml': manifest('v1', 'ConfigMap', 'web'),
  };
  const strays: [string, Files][] = [
    ['in a folder below', { 'staging/disabled/off.yaml': off }],
    [
      'in a folder that the list does not name',
      { 'staging/kustomization.yaml': 'resources: [web.yaml]\n', 'staging/x/off.yaml': off },
    ],
  ];

  it.each(strays)('stays off when its folder is no longer deployed: %s', async (_, stray) => {
    const { 'staging-root.yaml': _root, ...after } = { ...staging, ...stray };
    const { duplicates, notSeen } = await changeOf({ ...staging, ...stray }, after);
    expect(duplicates).toEqual([]);
    expect(notSeen.map(({ reason }) => reason).join()).toContain('Application argocd/off');
  });

  it('is an owner once something deploys it', async () => {
    const before = { ...staging, 'staging/disabled/off.yaml': off };
    const { duplicates } = await changeOf(before, { ...before, 'more.yaml': application('more', 'staging/disabled') });
    expect(duplicates).toMatchObject([{ kind: 'ConfigMap', name: 'x' }]);
  });
});

it.each([
  ['', 0],
  [', ../two.yaml', 1],
])(
  'a Kustomization of Flux beside those that a list below names is an owner only when it is named: "%s"',
  async (more, count) => {
    const found = await findingsOf({
      'eu/flux-system/sync.yaml': fluxOf('flux-system', 'eu/flux-system'),
      'eu/flux-system/kustomization.yaml': `resources: [sync.yaml, ../one.yaml${more}]\n`,
      'eu/one.yaml': fluxOf('one', 'a'),
      'eu/two.yaml': fluxOf('two', 'a'),
      'a/cm.yaml': manifest('v1', 'ConfigMap', 'x', 'shop'),
    });
    expect(found).toHaveLength(count);
  },
);
