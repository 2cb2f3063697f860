import { expect, it } from 'vitest';
import { commitIn, findingsOf, folderOf, manifest, reportIn, type Files } from './folder.ts';

const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
const flux = (name: string, path: string): string =>
  `${manifest('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', name, 'flux-system')}spec: {path: ${path}, prune: true, sourceRef: {kind: GitRepository, name: flux-system}}\n`;
const instance = (path: string, more = ''): string =>
  `${manifest('fluxcd.controlplane.io/v1', 'FluxInstance', 'flux', 'flux-system')}spec: {sync: {kind: GitRepository, url: "https://git.example/acme/ops", path: ${path}${more}}}\n`;

function after(before: Files, change: Files, removed = '') {
  const { [removed]: _, ...rest } = before;
  const root = folderOf({});
  commitIn(root, before);
  commitIn(root, { ...rest, ...change });
  return reportIn(root, { changedSince: 'HEAD~1..HEAD' });
}

it('a duplicate stays old when its cluster gets another bootstrap', async () => {
  const apps = `${flux('a', './apps')}---\n${flux('b', './apps')}`;
  const { duplicates } = await after(
    {
      'clusters/prod/config/apps.yaml': apps,
      'clusters/test/config/apps.yaml': apps,
      'clusters/test/config/flux.yaml': instance('clusters/test/config'),
      'clusters/prod/config/flux.yaml': flux('config', './clusters/prod/config'),
      'apps/claim.yaml': claim,
    },
    { 'clusters/prod/config/flux.yaml': instance('clusters/prod/config') },
  );
  expect(duplicates.map(({ passes }) => passes)).toEqual(['old']);
});

it('a bootstrap that cannot be built deletes nothing, also under a new name', async () => {
  const home = 'clusters/test/config';
  const { changes } = await after(
    {
      [`${home}/apps.yaml`]: flux('apps', './apps'),
      [`${home}/config.yaml`]: flux('config', `./${home}`),
      [`${home}/flux.yaml`]: instance(home),
      [`${home}/kustomization.yaml`]: 'resources: [apps.yaml, config.yaml, flux.yaml]\n',
      'apps/claim.yaml': claim,
    },
    { [`${home}/flux.yaml`]: instance(home, ', name: other') },
    `${home}/config.yaml`,
  );
  expect(changes?.pruned).toEqual([]);
  expect(changes?.stuck).toHaveLength(1);
});

it.each(['', '# defaults\n', '---\n', '{}\n'])('the file %j of a generator makes an Application', async (text) => {
  const set = `${manifest('argoproj.io/v1alpha1', 'ApplicationSet', 'apps', 'argocd')}spec:
  generators: [{git: {repoURL: https://git.example/acme/ops, files: [{path: "apps/*/app.yaml"}]}}]
  template:
    metadata: {name: "{{path.basename}}"}
    spec:
      source: {repoURL: https://git.example/acme/ops, path: "{{path}}/manifests"}
      destination: {server: https://kubernetes.default.svc, namespace: "{{path.basename}}"}
`;
  const files = { 'set.yaml': set, 'apps/blog/app.yaml': 'team: a\n', 'apps/shop/manifests/claim.yaml': claim };
  const { changes } = await after({ ...files, 'apps/shop/app.yaml': text }, {}, 'apps/shop/app.yaml');
  expect(changes?.pruned.map(({ manifest: { kind } }) => kind)).toContain('PersistentVolumeClaim');
});

it.each([
  [(stage: string) => `values-${stage}.yaml`, 'possible'],
  [(stage: string) => `values-${stage.length}.yaml`, 'duplicate'],
])('root Applications, one for each environment, are told apart by their values', async (values, certainty) => {
  const root = (stage: string): string => `${manifest('argoproj.io/v1alpha1', 'Application', 'root', 'argocd')}spec:
  source: {repoURL: https://git.example/acme/ops, path: root, helm: {valueFiles: [${values(stage)}]}}
  destination: {name: in-cluster, namespace: platform}
`;
  const files = Object.fromEntries(['dev', 'stag', 'prod'].map((stage) => [`root-${stage}.yaml`, root(stage)]));
  expect(await findingsOf(files)).toEqual([expect.stringMatching(`^${certainty} Application`)]);
});
