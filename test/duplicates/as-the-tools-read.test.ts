import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { changesLines, notJudgedTexts } from '../../src/cli/render/duplicates-changes.ts';
import { paintOf } from '../../src/cli/render/paint.ts';
import {
  application,
  changeOf,
  changesOf,
  commitIn,
  type Files,
  findingsIn,
  findingsOf,
  flux,
  folderOf,
  manifest,
  reportIn,
  reportOf,
} from './folder.ts';

const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
const shop = (owner = '', kustomization = 'resources: [claim.yaml]\n'): Files => ({
  'clusters/prod/shop.yaml': flux('shop', 'apps/shop').replace('prune: true', `prune: true${owner}`),
  'apps/shop/kustomization.yaml': kustomization,
  'apps/shop/claim.yaml': claim,
});

async function notJudged(before: Files, after: Files): Promise<string> {
  const { changes } = await changeOf(before, after);
  return changes ? notJudgedTexts(changes).join('\n') : '';
}

describe('the case of a key in a kustomization', () => {
  it.each([
    'nameprefix: x-',
    'NameSuffix: -x',
    'Namespace: other',
    `Patches: [{Target: {Kind: PersistentVolumeClaim}, Patch: '[{"op": "replace", "path": "/metadata/name", "value": "x"}]'}]`,
  ])('does not hide a new name: %s', async (line) => {
    expect(await changesOf(shop(), shop('', `resources: [claim.yaml]\n${line}\n`))).toContain(
      'deletes PersistentVolumeClaim data',
    );
  });

  it('deletes nothing by itself', async () => {
    expect(await changesOf(shop(), shop('', 'Resources: [claim.yaml]\n'))).toEqual([]);
  });
});

it.each(['x: "a"#c', "x: 'a#b'#c", 'x: [a]#c'])(
  'reads a comment without a space before it, as Go does: %s',
  async (line) => {
    expect((await reportOf({ 'a.yaml': `${claim}${line}\n` })).unreadable).toEqual([]);
  },
);

it('takes the namespace that a replacement copies from an object with local-config', async () => {
  const world = (name: string): Files => ({
    'argo/kustomization.yaml':
      'resources: [shop.yaml, place.yaml]\n' +
      'replacements: [{source: {kind: ConfigMap}, targets: [{select: {kind: Application}, fieldPaths: [spec.destination.namespace]}]}]\n',
    'argo/shop.yaml': application('shop', 'apps/shop'),
    'argo/place.yaml': `${manifest('v1', 'ConfigMap', name)}  annotations: {config.kubernetes.io/local-config: "true"}\n`,
    'apps/shop/claim.yaml': manifest('v1', 'PersistentVolumeClaim', 'data'),
  });
  const said = await changesOf(world('one'), world('two'));
  expect(said).toContain('deletes PersistentVolumeClaim data');
  expect(said.join()).not.toContain('ConfigMap');
});

describe('kubeConfig of Flux', () => {
  const to = (ref: string, name: string): string => `, kubeConfig: {${ref}: {name: ${name}}}`;

  it.each(['secretRef', 'configMapRef'])('tells two clusters apart by %s', async (ref) => {
    const other = flux('shop-us', 'apps/shop').replace('prune: true', `prune: true${to(ref, 'us')}`);
    expect(await findingsOf({ ...shop(to(ref, 'eu')), 'clusters/prod/us.yaml': other })).toEqual([]);
  });

  it.each([
    ['', to('secretRef', 'eu')],
    [to('secretRef', 'eu'), to('secretRef', 'us')],
    [to('configMapRef', 'eu'), ''],
  ])('is named when it goes from "%s" to "%s"', async (was, is) => {
    expect(await notJudged(shop(was), shop(is))).toContain('Kustomization flux-system/shop');
  });
});

it.each([
  ['old', true],
  ['main', false],
])('names a Kustomization whose new GitRepository has the branch %s: %s', async (branch, isNamed) => {
  const source = (name: string, ref: string): string =>
    `${manifest('source.toolkit.fluxcd.io/v1', 'GitRepository', name, 'flux-system')}spec: {url: "https://example.com/a/b", ref: {branch: ${ref}}}\n`;
  const before = {
    ...shop(),
    'clusters/prod/git.yaml': `${source('flux-system', 'main')}---\n${source('other', branch)}`,
  };
  const after = {
    ...before,
    'clusters/prod/shop.yaml': flux('shop', 'apps/shop').replace(
      'GitRepository, name: flux-system',
      'GitRepository, name: other',
    ),
  };
  expect((await notJudged(before, after)).includes('another branch')).toBe(isNamed);
});

it('does not take a collision for old when it leaves one cluster and comes to another', async () => {
  const world = (...clusters: string[]): Files => ({
    ...Object.fromEntries(clusters.map((name) => [`clusters/${name}/shop.yaml`, flux('shop', 'apps/shop')])),
    'apps/shop/one.yaml': claim,
    'apps/shop/two.yaml': manifest('v1', 'PersistentVolumeClaim', 'data', 'shop', 'b'),
  });
  const { duplicates } = await changeOf(world('dev', 'staging'), world('dev', 'prod'));
  expect(duplicates.map(({ passes }) => passes)).toEqual([undefined]);
});

it('says that a revision is ahead of the branch, and names the commit to compare with', async () => {
  const root = folderOf({});
  const git = (...args: string[]): string =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' }).trim();
  commitIn(root, shop('', 'resources: []\n'));
  const fork = git('rev-parse', 'HEAD');
  commitIn(root, shop());
  git('branch', 'ahead');
  git('checkout', '-q', fork);
  const { changes } = await reportIn(root, { changedSince: 'ahead' });
  expect(changes && changesLines(changes, 'all', 200, paintOf(false))[0]).toContain(
    `--changed-since ${fork.slice(0, 12)}`,
  );
  expect((await reportIn(root, { changedSince: `${fork}..ahead` })).changes?.fork).toBeUndefined();

  const shallow = folderOf({});
  git('branch', 'behind');
  git('-C', shallow, 'init', '-q');
  git('-C', shallow, 'fetch', '-q', '--depth=1', `file://${root}`, 'ahead:ahead', 'behind:behind');
  const doubted = (await reportIn(shallow, { changedSince: 'ahead..behind' })).changes;
  expect(doubted && changesLines(doubted, 'all', 200, paintOf(false))[0]).toContain('too shallow to tell');
  // as a pull request is checked out: the revision is a parent
  expect((await reportIn(shallow, { changedSince: 'behind..ahead' })).changes?.fork).toBeUndefined();
});

describe('the source of an Application', () => {
  const folders = { 'one/claim.yaml': claim, 'two/settings.yaml': manifest('v1', 'ConfigMap', 'settings') };
  const world = (text: string): Files => ({ ...folders, 'argo/shop.yaml': text });
  const hydrated = (path: string): string =>
    application('shop', path).replace(
      /  source:\n(?: {4}.*\n)+/,
      `  sourceHydrator: {drySource: {repoURL: "https://git.example.com/deploy.git", path: ${path}, targetRevision: main}}\n`,
    );

  it('is the drySource of a hydrator', async () => {
    expect(await changesOf(world(hydrated('one')), world(hydrated('two')))).toContain(
      'deletes PersistentVolumeClaim data',
    );
  });

  it.each([
    ['with a hydrator', hydrated('one')],
    ['with a dot and a slash', application('shop', './one/')],
    ['by ssh', application('shop', 'one').replace('https://git.example.com/', 'git@git.example.com:')],
  ])('is the same %s', async (_, text) => {
    expect(await changesOf(world(application('shop', 'one')), world(text))).toEqual([]);
  });
});

it('takes a Project of OpenShift for its Namespace', async () => {
  const files = {
    'a.yaml': manifest('project.openshift.io/v1', 'Project', 'shop'),
    'b.yaml': manifest('v1', 'Namespace', 'shop'),
  };
  expect(await findingsOf(files)).toEqual([expect.stringContaining('Namespace shop')]);
});

it('takes a later document with an expression for a template', async () => {
  const report = await reportOf({
    'a.yaml': `${claim}---\n${manifest('v1', 'Pod', 'p')}spec:\n  image: {{ .image }}\n`,
  });
  expect([report.unreadable.length, report.notSeen.length]).toEqual([0, 1]);
});

it('does not take another repository for this one by its folders, where a remote tells which this is', async () => {
  const files = ['dev', 'stage', 'prod'].flatMap((name) => [
    [`argo/${name}.yaml`, application(name, `shop/${name}`)],
    [`argo/team-${name}.yaml`, application(`team-${name}`, `shop/${name}`).replace('deploy.git', 'team.git')],
    [`shop/${name}/claim.yaml`, manifest('v1', 'PersistentVolumeClaim', 'data', name)],
  ]);
  const root = folderOf({});
  commitIn(root, Object.fromEntries(files) as Files);
  execFileSync('git', ['remote', 'add', 'origin', 'https://git.example.com/deploy.git'], { cwd: root });
  expect(await findingsIn(root)).toEqual([]);
});

it.each([
  [
    `patches: [{target: {labelSelector: extra=a}, patch: '{"$patch": "delete", "kind": "x", "metadata": {"name": "x"}}'}]`,
    true,
  ],
  [
    `patches: [{target: {labelSelector: extra=b}, patch: '{"$patch": "delete", "kind": "x", "metadata": {"name": "x"}}'}]`,
    false,
  ],
  [
    `patches: [{target: {name: data}, patch: '[{"op": "replace", "path": "/metadata", "value": {"name": "x"}}]'}]`,
    true,
  ],
])('%s deletes the claim: %s', async (line, deletes) => {
  const said = await changesOf(shop(), shop('', `resources: [claim.yaml]\n${line}\n`));
  expect(said.includes('deletes PersistentVolumeClaim data')).toBe(deletes);
});

it.each([
  ['./apps/*', true],
  ['apps/*/', true],
  ['apps/**', false],
])('a set whose pattern of directories becomes %s loses its Applications: %s', async (pattern, loses) => {
  const world = (path: string): Files => ({
    'apps/shop/claim.yaml': claim,
    'apps/shop/more/README.yaml': manifest('v1', 'ConfigMap', 'more'),
    'argo/set.yaml':
      `${manifest('argoproj.io/v1alpha1', 'ApplicationSet', 'all', 'argocd')}spec:\n  generators: [{git: {directories: [{path: "${path}"}]}}]\n` +
      '  template: {metadata: {name: "{{path.basename}}"}, spec: {source: {repoURL: "https://example.com/a/b", path: "{{path}}"}, destination: {namespace: shop}}}\n',
  });
  expect((await changesOf(world('apps/*'), world(pattern))).length > 0).toBe(loses);
});
