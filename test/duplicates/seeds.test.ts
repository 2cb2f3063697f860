import { expect, it } from 'vitest';
import { application, changeOf, changesOf, flux, manifest, reportOf, type Files } from './folder.ts';

const chart: Files = {
  'apps/Chart.yaml': 'apiVersion: v2\nname: apps\nversion: 1.0.0\n',
  'apps/templates/app.yaml': application('"{{ .Values.name }}"', 'apps'),
};

it.each([
  ['apps/first.yaml', 'apps', 'possible'],
  ['bootstrap/first.yaml', 'apps', 'possible'],
  ['bootstrap/first.yaml', 'other', 'duplicate'],
])('the Application in %s, and the one for %s that its chart makes of that name: %s', async (file, path, sure) => {
  const files = { ...chart, [file]: application('root', 'apps') };
  const { duplicates } = await reportOf(files, {
    namespace: 'argocd',
    stdin: application('root', path),
    paths: ['.', '-'],
  });
  expect(duplicates.map(({ certainty }) => certainty)).toEqual([sure]);
});

it('nobody prunes an Application that lay beside Chart.yaml', async () => {
  expect(await changesOf({ ...chart, 'apps/first.yaml': application('root', 'apps') }, chart)).toEqual([]);
});

it('a Kustomization that one of its two owners prunes is not said to stay', async () => {
  const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
  const both = {
    'clusters/home/all.yaml': [
      flux('flux-system', 'clusters/home'),
      flux('new', 'apps'),
      flux('old', 'apps', false),
    ].join('---\n'),
    'apps/web.yaml': flux('web', 'web'),
    'web/settings.yaml': manifest('v1', 'ConfigMap', 'web', 'shop'),
  };
  const before = { ...both, 'apps/store.yaml': flux('store', 'store'), 'store/claim.yaml': claim };
  const { changes } = await changeOf(before, { ...both, 'web/claim.yaml': claim });
  expect(changes?.stayers).toEqual([]);
  expect(changes?.pruned.map(({ manifest: { name } }) => name)).toContain('data');
});
