import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import {
  application,
  changeOf,
  changesOf,
  commitIn,
  findingsOf,
  flux,
  folderOf,
  manifest,
  reportIn,
  type Files,
} from './folder.ts';

const claim = (name: string, namespace = 'influxdb'): string =>
  manifest('v1', 'PersistentVolumeClaim', name, namespace);
const cascading = (name: string, path: string, extra = ''): string =>
  application(name, path, extra).replace('  name:', '  finalizers: [resources-finalizer.argocd.argoproj.io]\n  name:');
const listing = (...paths: string[]): string => `resources: [${paths.join(', ')}]\n`;
const LOST = 'deletes PersistentVolumeClaim data';

describe.each([application, flux])('an owner that gets another path can first sync the old one (%#)', (owner) => {
  const before = { 'own.yaml': owner('db', 'base'), 'base/kustomization.yaml': listing('a.yaml', 'b.yaml') };
  const files = { ...before, 'base/a.yaml': `${claim('logs')}---\n${claim('data')}`, 'base/b.yaml': claim('more') };
  const east = { 'own.yaml': owner('db', 'east'), 'east/kustomization.yaml': listing('../base', 'c.yaml') };

  it.each<[string, Files, string[]]>([
    ['a document leaves its file', { 'base/a.yaml': claim('logs'), 'east/c.yaml': claim('data') }, ['data']],
    [
      'a file leaves the list',
      { 'base/kustomization.yaml': listing('a.yaml'), 'east/c.yaml': claim('more') },
      ['more'],
    ],
    ['nothing leaves', { 'east/c.yaml': claim('new') }, []],
  ])('%s', async (_, change, lost) => {
    const found = await changesOf(files, { ...files, ...east, ...change });
    expect(found.filter((one) => one.startsWith('deletes'))).toEqual(
      lost.map((name) => `deletes PersistentVolumeClaim ${name}`),
    );
  });
});

it.each([cascading, flux])('a root that its own kustomization no longer names prunes itself (%#)', async (owner) => {
  const files = { 'apps/root/own.yaml': owner('root', 'apps'), 'apps/root/kustomization.yaml': listing('own.yaml') };
  const before = { ...files, 'apps/kustomization.yaml': listing('root', 'db.yaml'), 'apps/db.yaml': claim('data') };
  expect(await changesOf(before, { ...before, 'apps/kustomization.yaml': listing('db.yaml') })).toContain(LOST);
  expect(await changesOf(before, { ...before, 'apps/kustomization.yaml': listing('db.yaml', 'root') })).toEqual([]);
});

describe('a JSON patch of an ApplicationSet', () => {
  const spec = { source: { path: 'db' }, destination: { namespace: 'shop' } };
  const set = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'ApplicationSet',
    metadata: { name: 'all', namespace: 'argocd' },
    spec: { generators: [{ list: { elements: [{}] } }], template: { metadata: { name: 'db' }, spec } },
  };
  const files = { 'apps/set.yaml': JSON.stringify(set), 'db/c.yaml': claim('data') };
  const sentTo = (value: string): Files => {
    const patch = JSON.stringify([{ op: 'replace', path: '/spec/template/spec/destination/namespace', value }]);
    const patches = [{ target: { kind: 'ApplicationSet' }, patch }];
    return { ...files, 'apps/kustomization.yaml': JSON.stringify({ resources: ['set.yaml'], patches }) };
  };

  it('redirects only where it changes the place', async () => {
    expect(await changesOf({ ...files, 'apps/kustomization.yaml': listing('set.yaml') }, sentTo('shop'))).toEqual([]);
    expect(await changesOf(sentTo('shop'), sentTo('other'))).toContain('redirects db');
  });
});

describe('a Namespace that is deleted', () => {
  it('takes along an owner in it, and what that has deployed elsewhere', async () => {
    const after = {
      'root.yaml': flux('root', 'apps'),
      'apps/db.yaml': flux('db', 'db').replace('namespace: flux-system', 'namespace: team'),
      'db/c.yaml': claim('data'),
    };
    expect(await changesOf({ ...after, 'apps/ns.yaml': manifest('v1', 'Namespace', 'team') }, after)).toContain(LOST);
  });

  it.each([
    ["{argocd.argoproj.io/tracking-id: 'a:/Namespace:/influxdb'}", true],
    ['{team: a}', false],
  ])('may have no manifest, where its Application gives it the annotations %s', async (marks, isLost) => {
    const after = {
      'root.yaml': application('root', 'apps'),
      'apps/b.yaml': application('b', 'b'),
      'b/c.yaml': claim('data'),
    };
    const owner = cascading('a', 'a', `    managedNamespaceMetadata: {annotations: ${marks}}\n`);
    const before = { ...after, 'apps/a.yaml': owner, 'a/x.yaml': manifest('v1', 'ConfigMap', 'x') };
    expect((await changesOf(before, after)).includes(LOST)).toBe(isLost);
  });
});

it('an owner with a new definition deletes what only its old one deployed, and sends it nowhere', async () => {
  const root = folderOf({});
  const old = {
    'old/kustomization.yaml': listing('db.yaml'),
    'old/db.yaml': flux('db', 'v1'),
    'v1/c.yaml': claim('data'),
  };
  const rest = {
    ...old,
    'clusters/a/own.yaml': flux('root', 'clusters/a'),
    'v2/x.yaml': manifest('v1', 'ConfigMap', 'x'),
  };
  commitIn(root, { ...rest, 'clusters/a/kustomization.yaml': listing('own.yaml', '../../old') });
  commitIn(root, {
    ...rest,
    'clusters/a/kustomization.yaml': listing('own.yaml', 'db.yaml'),
    'clusters/a/db.yaml': flux('db', 'v2'),
  });
  const { changes } = await reportIn(root, { changedSince: 'HEAD~1..HEAD' });
  expect(changes?.pruned.map(({ because }) => because)).toEqual(['nothing deploys its manifest any more']);
});

it('an Application that takes the name of the one above it is a duplicate', async () => {
  const files = {
    'root.yaml': application('root', 'apps'),
    'apps/a.yaml': application('root', 'db'),
    'db/c.yaml': claim('data'),
  };
  const made = { ...files, 'apps/a.yaml': application('mid', 'mid'), 'mid/a.yaml': application('root', 'db') };
  expect(await findingsOf(made)).toEqual([expect.stringMatching(/^duplicate Application argocd\/root/)]);
});

it.each([
  ['https://example.com/me/fleet.git', 0, 0],
  ['/srv/copy', 1, 1],
])('a clone of %s, beside a private repository with the same folders', async (url, duplicates, guesses) => {
  const source = (name: string): string =>
    `apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: ${name}}\nspec: {url: 'https://example.com/acme/${name}'}\n---\n` +
    flux(name, 'apps').replace('name: flux-system}}', `name: ${name}}}`);
  const root = folderOf({});
  commitIn(root, { 'a.yaml': source('fleet'), 'b.yaml': source('private'), 'apps/c.yaml': claim('data') });
  execFileSync('git', ['remote', 'add', 'origin', url], { cwd: root });
  const report = await reportIn(root, {});
  expect(report.duplicates).toHaveLength(duplicates);
  expect(report.notSeen.filter(({ reason }) => reason.includes('no git remote tells'))).toHaveLength(guesses);
});

it('a definition takes along the databases of its kind', async () => {
  const after = {
    'root.yaml': flux('root', 'apps'),
    'apps/db.yaml': manifest('postgresql.cnpg.io/v1', 'Cluster', 'db', 'shop'),
  };
  const definition = manifest('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'clusters.postgresql.cnpg.io');
  expect(await changesOf({ ...after, 'apps/crd.yaml': definition }, after)).toContain('deletes Cluster db');
});

it('the template of a generator goes before that of its set, but for empty fields', async () => {
  const sentTo = (namespace: string): Files => {
    const generators = [{ list: { elements: [{}], template: { spec: { destination: { namespace } } } } }];
    const template = { metadata: { name: 'db' }, spec: { source: { path: 'db' }, destination: { namespace: 'shop' } } };
    const set = {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'ApplicationSet',
      metadata: { name: 'all' },
      spec: { generators, template },
    };
    return { 'set.yaml': JSON.stringify(set), 'db/c.yaml': manifest('v1', 'PersistentVolumeClaim', 'data') };
  };
  expect(await changesOf(sentTo(''), sentTo('shop'))).toEqual([]);
  expect(await changesOf(sentTo(''), sentTo('other'))).toContain(LOST);
});

it('tenants whose sources have one name read different repositories', async () => {
  const tenant = (name: string): string =>
    `apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: flux-system, namespace: ${name}}\nspec: {url: 'https://example.com/acme/${name}'}\n---\n` +
    flux('apps', 'apps').replace('namespace: flux-system', `namespace: ${name}`);
  const root = folderOf({});
  commitIn(root, { 'a.yaml': tenant('a'), 'b.yaml': tenant('b'), 'apps/c.yaml': claim('data') });
  execFileSync('git', ['remote', 'add', 'origin', 'https://example.com/acme/a'], { cwd: root });
  const { duplicates, notSeen } = await reportIn(root, {});
  expect([duplicates, notSeen.map(({ file }) => file)]).toEqual([[], ['b.yaml']]);
});

it('a cluster that nobody deploys loses nothing because another one, with the same owners, is deployed', async () => {
  const base = {
    'base/kustomization.yaml': listing('db.yaml'),
    'base/db.yaml': flux('db', 'db'),
    'db/c.yaml': claim('data'),
  };
  const live = {
    'clusters/a/own.yaml': flux('root', 'clusters/a'),
    'clusters/a/kustomization.yaml': listing('own.yaml', '../../base'),
  };
  const files = { ...base, ...live, 'clusters/demo/kustomization.yaml': listing('../../base') };
  expect(await changesOf(files, files)).toEqual([]);
  expect(await changesOf({ ...base, ...live }, files)).toEqual([]);
});

describe('an ApplicationSet that searches folders', () => {
  const set = (revision: string): string =>
    JSON.stringify({
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'ApplicationSet',
      metadata: { name: 'all', namespace: 'argocd' },
      spec: {
        generators: [{ git: { revision, directories: [{ path: 'db' }] } }],
        template: {
          metadata: { name: 'db' },
          spec: {
            source: { path: 'db', repoURL: 'https://git.example.com/deploy.git' },
            destination: { namespace: 'influxdb' },
          },
        },
      },
    });
  const files = { 'root.yaml': application('root', 'apps'), 'db/c.yaml': claim('data') };

  it('takes an Application over that its owner prunes', async () => {
    expect(
      await changesOf({ ...files, 'apps/a.yaml': cascading('db', 'db') }, { ...files, 'apps/a.yaml': set('main') }),
    ).toContain(LOST);
  });

  it('is not judged where it searches another revision', async () => {
    const root = folderOf({});
    for (const revision of ['main', 'next']) commitIn(root, { ...files, 'apps/a.yaml': set(revision) });
    const { changes } = await reportIn(root, { changedSince: 'HEAD~1..HEAD' });
    expect(changes?.unread).toEqual([expect.stringContaining('ApplicationSet argocd/all searches')]);
  });
});

it('Flux deletes nothing where the folder from which it begins is gone, whatever that is called', async () => {
  const cluster = (name: string): Files => ({
    [`start/${name}/own.yaml`]: flux('root', `start/${name}`),
    [`start/${name}/c.yaml`]: claim(name),
  });
  expect(await changesOf({ ...cluster('east'), ...cluster('west') }, cluster('east'))).toEqual([]);
});

it('Helm does not render a template whose name begins with _', async () => {
  const chart = { 'own.yaml': application('db', 'db'), 'db/Chart.yaml': 'name: db' };
  const renamed = { ...chart, 'db/templates/_c.yaml': claim('data') };
  expect(await changesOf({ ...chart, 'db/templates/c.yaml': claim('data') }, renamed)).toContain(LOST);
});

it.each([
  [application, [LOST]],
  [flux, []],
])('a lost --- in a plain folder hides the first object from Argo CD, and stops Flux (%#)', async (owner, lost) => {
  const documents = [claim('data'), manifest('v1', 'ConfigMap', 'x')];
  const joined = (between: string): Files => ({
    'own.yaml': owner('db', 'db'),
    'db/all.yaml': documents.join(between),
  });
  expect(await changesOf(joined('---\n'), joined(''))).toEqual(lost);
});

it('the Namespace default takes nothing along', async () => {
  const after = { 'own.yaml': flux('db', 'db'), 'db/c.yaml': claim('data', 'default') };
  expect(await changesOf({ ...after, 'db/n.yaml': manifest('v1', 'Namespace', 'default') }, after)).not.toContain(LOST);
});

describe('a root without a finalizer that prunes itself also prunes what leaves its folder with it', () => {
  const before = {
    'argo/root.yaml': application('root', 'argo'),
    'argo/db.yaml': cascading('db', 'db'),
    'argo/own.yaml': claim('own'),
    'argo/web.yaml': application('web', 'web'),
    'db/claim.yaml': claim('data'),
    'web/claim.yaml': claim('stays'),
  };
  const { 'argo/web.yaml': web, ...others } = before;

  it.each<[string, Files]>([
    ['by a new kustomization', { ...before, 'argo/kustomization.yaml': listing('web.yaml') }],
    ['by a new chart', { ...others, 'argo/Chart.yaml': 'name: apps\n', 'argo/templates/web.yaml': web }],
  ])('%s', async (_, after) => {
    expect((await changesOf(before, after)).filter((one) => one.includes('Claim')).toSorted()).toEqual([
      LOST,
      'deletes PersistentVolumeClaim own',
    ]);
  });
});

describe.each<[string, Files]>([
  ['cannot be built', { 'old/kustomization.yaml': listing('gone.yaml') }],
  ['is not there', {}],
])('an archived copy of an owner whose folder %s', (_, folder) => {
  const live = { 'root.yaml': application('root', 'argo'), 'argo/db.yaml': application('db', 'db') };
  const kept = { ...live, 'db/settings.yaml': manifest('v1', 'ConfigMap', 'settings') };
  const copy = { 'archive/db.yaml': application('db', 'old'), ...folder };

  it('is not said to sync again when it goes', async () => {
    expect((await changeOf({ ...kept, ...copy }, kept)).changes?.mended).toEqual([]);
  });

  it('hides no deletion when it comes', async () => {
    expect(await changesOf({ ...kept, 'db/claim.yaml': claim('data') }, { ...kept, ...copy })).toEqual([LOST]);
  });
});

it.each(['db/cloudbuild.yaml', 'db/.drone.yml', 'db/.sops.yaml'])(
  'Flux does not get %s, and Argo CD does',
  async (file) => {
    for (const [owner, lost] of [
      [flux, [LOST]],
      [application, []],
    ] as const) {
      const files = { 'own.yaml': owner('db', 'db'), 'db/settings.yaml': manifest('v1', 'ConfigMap', 'settings') };
      const before = { ...files, 'db/claim.yaml': claim('data') };
      expect(await changesOf(before, { ...files, [file]: claim('data') })).toEqual(lost);
    }
  },
);
