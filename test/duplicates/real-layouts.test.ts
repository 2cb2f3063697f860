import { describe, expect, it } from 'vitest';
import { findingsOf, manifest, reportOf, type Files } from './folder.ts';

/** What public GitOps repositories taught: each of these was missed, or was a false alarm, in one of them. */
const settings = (value: string, namespace?: string) =>
  manifest('v1', 'ConfigMap', 'settings', namespace).trimEnd() + `\ndata: {value: ${value}}\n`;

const flux = (name: string, path: string, more = '') => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: ${name}, namespace: flux-system}
spec: {path: "${path}", prune: true, targetNamespace: shop, sourceRef: {kind: GitRepository, name: flux-system}${more}}
`;
const source = (name: string, url: string) => `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: ${name}, namespace: flux-system}
spec: {url: ${url}}
`;
const app = (name: string, path: string, server = 'https://kubernetes.default.svc') =>
  `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ${name}, namespace: argocd}
spec:
  source: {repoURL: https://git.example/team/repo, path: ${path}}
  destination: {server: ${server}, namespace: shop}
`;

const TWICE = ['duplicate ConfigMap shop/settings'];
const named = async (files: Files, options = {}): Promise<string[]> =>
  (await findingsOf(files, options)).map((one) => one.replace(/:.*$/s, ''));

describe('an object that one kustomization takes up twice is refused by kustomize', () => {
  const one = { 'a/cm.yaml': settings('a', 'shop'), 'a/kustomization.yaml': 'resources: [cm.yaml]\n' };
  it.each<[string, Files]>([
    ['a file', { 'cm.yaml': settings('a', 'shop'), 'kustomization.yaml': 'resources: [cm.yaml, cm.yaml]\n' }],
    ['a folder', { ...one, 'kustomization.yaml': 'resources: [a, a]\n' }],
    [
      'a base of two others',
      {
        ...one,
        'b/kustomization.yaml': 'resources: [../a]\n',
        'c/kustomization.yaml': 'resources: [../a]\n',
        'kustomization.yaml': 'resources: [b, c]\n',
      },
    ],
    [
      'two files with the same content',
      {
        'one.yaml': settings('a', 'shop'),
        'two.yaml': settings('a', 'shop'),
        'kustomization.yaml': 'resources: [one.yaml, two.yaml]\n',
      },
    ],
  ])('%s', async (_what, files) => {
    expect(await named(files)).toEqual(TWICE);
  });

  it('but not a base that two kustomizations use, each by itself', async () => {
    const roots = { 'b/kustomization.yaml': 'resources: [../a]\n', 'c/kustomization.yaml': 'resources: [../a]\n' };
    expect(await named({ ...one, ...roots })).toEqual([]);
  });
});

describe('folders that Flux deploys', () => {
  const folders = { 'apps/prod/cm.yaml': settings('a'), 'infra/prod/cm.yaml': settings('b') };

  it('are followed out of the folder that was named', async () => {
    const files = { 'clusters/prod/a.yaml': flux('a', './apps/prod'), 'clusters/prod/b.yaml': flux('b', 'infra/prod') };
    expect(await named({ ...files, ...folders }, { paths: ['clusters/prod'] })).toEqual(TWICE);
    const { duplicates } = await reportOf(
      { ...files, 'apps/other/cm.yaml': settings('x') },
      { paths: ['clusters/prod'] },
    );
    expect(duplicates).toEqual([]);
  });

  it('so are the components that it takes up', async () => {
    const component = {
      'parts/kustomization.yaml': 'kind: Component\nresources: [cm.yaml]\n',
      'parts/cm.yaml': settings('a', 'shop'),
    };
    const more = ', components: [../../parts]';
    const files = { 'prod/a.yaml': flux('a', 'prod/x', more), 'prod/b.yaml': flux('b', 'prod/y', more) };
    const own = { 'prod/x/a.yaml': manifest('v1', 'Secret', 'x'), 'prod/y/b.yaml': manifest('v1', 'Secret', 'y') };
    expect(await named({ ...files, ...component, ...own }, { paths: ['prod'] })).toEqual(TWICE);
  });

  it('are of one repository, by whatever name its sources call it', async () => {
    const other = flux('b', 'infra/prod').replace('name: flux-system}}', 'name: mirror}}');
    const sources =
      source('flux-system', 'ssh://git@one.example/x/y') + '---\n' + source('mirror', 'https://two.example/x/y.git');
    expect(await named({ 'a.yaml': flux('a', 'apps/prod'), 'b.yaml': other, 's.yaml': sources, ...folders })).toEqual(
      TWICE,
    );
  });

  it('are one in each cluster where a variable names them', async () => {
    const paths = { 'apps/dev/cm.yaml': settings('a', 'shop'), 'apps/prod/cm.yaml': settings('b', 'shop') };
    const infra = { 'infra/dev/cm.yaml': settings('c', 'shop'), 'infra/base/cm.yaml': settings('d', 'wiki') };
    const by = { 'a.yaml': flux('a', './apps/${ENVIRONMENT}') };
    expect(await named({ ...by, ...paths })).toEqual([]);
    // in dev, both are there
    expect(await named({ ...by, ...paths, ...infra, 'b.yaml': flux('b', 'infra/${ENVIRONMENT}') })).toEqual(TWICE);
  });

  it('that are elsewhere are named, in one line', async () => {
    const { notSeen } = await reportOf({ 'a.yaml': flux('a', 'x/one'), 'b.yaml': flux('b', 'x/two') });
    expect(notSeen).toMatchObject([{ reason: expect.stringMatching(/^Kustomization flux-system\/a and 1 more name/) }]);
  });
});

describe('what may be for two clusters is only possible', () => {
  it.each<[string, Files]>([
    ['folders of environments', { 'env/dev/a.yaml': settings('a', 'shop'), 'env/prod/a.yaml': settings('b', 'shop') }],
    ['an archive', { '.archive/a.yaml': settings('a', 'shop'), 'apps/a.yaml': settings('b', 'shop') }],
    ['an example', { 'web/examples/a.yaml': settings('a', 'shop'), 'web/a.yaml': settings('b', 'shop') }],
  ])('%s', async (_what, files) => {
    expect(await named(files)).toEqual(['possible ConfigMap shop/settings']);
    expect(await named(files, { namespace: 'shop' })).toEqual(TWICE);
  });

  const overlay = (name: string, server?: string): Files => ({
    [`argocd/overlays/${name}/app.yaml`]: app('web', `web/${name}`, server),
    [`argocd/overlays/${name}/kustomization.yaml`]: 'resources: [app.yaml]\n',
  });

  it('Applications of two overlays, each for the cluster of its own Argo CD', async () => {
    expect(await named({ ...overlay('eu'), ...overlay('us') })).toEqual(['possible Application argocd/web']);
    const far = { ...overlay('eu', 'https://eu.example'), ...overlay('us', 'https://us.example') };
    expect(await named(far)).toEqual(['duplicate Application argocd/web']);
  });

  it('what nobody deploys, where Argo CD deploys most', async () => {
    const deployed = Object.fromEntries(
      ['a', 'b', 'c'].flatMap((name) => [
        [`apps/${name}.yaml`, app(name, `web/${name}`)],
        [`web/${name}/one.yaml`, manifest('v1', 'ConfigMap', `${name}-1`)],
        [`web/${name}/two.yaml`, manifest('v1', 'ConfigMap', `${name}-2`)],
      ]),
    );
    const loose = { 'left/one.yaml': settings('a', 'shop'), 'left/two.yaml': settings('b', 'shop') };
    expect(await named({ ...deployed, ...loose })).toEqual(['possible ConfigMap shop/settings']);
    expect(await named(loose)).toEqual(TWICE);
  });
});

describe('what is no manifest yet', () => {
  it('is named, and does not fail', async () => {
    const report = await reportOf({
      'a.yaml': settings('a', 'shop'),
      'template.yaml': 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: {{ .name }}\n',
      'jinja.yaml': 'apiVersion: v1\nkind: List\nitems:\n{% for x in all %}\n  - {a: [b\n{% endfor %}\n',
      'secret.yaml': Buffer.from([...Buffer.from('\0GITCRYPT\0'), 0xff, 0xfe]),
      'replicas.json': '"10"',
    });
    expect(report.unreadable).toEqual([]);
    expect(report.notSeen.map(({ file }) => file).toSorted()).toEqual(['jinja.yaml', 'secret.yaml', 'template.yaml']);
    expect(report.ignored).toMatchObject([{ file: 'replicas.json' }]);
  });

  it('a manifest that is broken is still unreadable, whatever its texts hold', async () => {
    const broken = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a\n---\n';
    const { unreadable } = await reportOf({ 'a.yaml': `${broken}${manifest('v1', 'ConfigMap', '"{{ x }}"')}` });
    expect(unreadable).toHaveLength(1);
  });
});
