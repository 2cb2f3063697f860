import { describe, expect, it } from 'vitest';
import { changeOf, type Files, flux, manifest, reportOf } from './folder.ts';

const claim = manifest('v1', 'PersistentVolumeClaim', 'data', 'shop');
const settings = manifest('v1', 'ConfigMap', 'web', 'shop');

describe('nothing tells that two folders of Flux are for two clusters', () => {
  const cluster = (name: string): Files => ({
    [`flux/${name}/apps.yaml`]: flux('apps', `./ks/${name}`),
    [`ks/${name}/settings.yaml`]: manifest('v1', 'ConfigMap', name, 'shop'),
    [`ks/${name}/shop.yaml`]: flux('shop', `./apps/${name}`),
    [`apps/${name}/claim.yaml`]: claim,
    [`apps/${name}/settings.yaml`]: settings,
  });
  const both = { ...cluster('home'), ...cluster('office') };
  const namedWithout = async (file: string): Promise<string[] | undefined> => {
    const after = Object.fromEntries(Object.entries(both).filter(([path]) => path !== file));
    return (await changeOf(both, after)).changes?.unaccounted.map(({ name }) => name);
  };

  it.each([
    ['apps/home/claim.yaml', ['data']],
    ['ks/home/shop.yaml', ['shop']],
    ['apps/home/settings.yaml', []],
  ])('%s goes, and the other cluster keeps a namesake', async (file, named) => {
    expect(await namedWithout(file)).toEqual(named);
  });
});

it('a sync path that is one variable makes no owner of the folders at the top', async () => {
  const instance = `apiVersion: fluxcd.controlplane.io/v1
kind: FluxInstance
metadata: {name: flux, namespace: flux-system}
spec: {sync: {kind: GitRepository, path: '\${FLUX_PATH}'}}
`;
  const report = await reportOf({
    'kubernetes/flux/apps.yaml': flux('apps', './kubernetes/apps'),
    'kubernetes/apps/instance.yaml': instance,
    'kubernetes/apps/claim.yaml': claim,
  });
  expect(report.duplicates).toEqual([]);
  expect(JSON.stringify(report.notSeen)).toContain('FLUX_PATH');
});

describe.each(['dev', 'prod', 'staging'])('three clusters use one base, and a second claim comes to %s', (name) => {
  const cluster = (one: string): Files => ({
    [`clusters/${one}/flux-system/gotk-sync.yaml`]: flux('flux-system', `./clusters/${one}`),
    [`clusters/${one}/apps.yaml`]: flux('apps', `./apps/${one}`),
    [`apps/${one}/kustomization.yaml`]: 'resources: [../base]\n',
  });
  const files = {
    ...cluster('dev'),
    ...cluster('prod'),
    ...cluster('staging'),
    'apps/base/kustomization.yaml': 'resources: [claim.yaml]\n',
    'apps/base/claim.yaml': claim,
  };

  it.each<[string, Files]>([
    ['its first Kustomization', { [`clusters/${name}/claim.yaml`]: claim }],
    ['a sibling', { [`clusters/${name}/infra.yaml`]: flux('infra', './infra'), 'infra/claim.yaml': claim }],
  ])('through %s', async (_, more) => {
    const { duplicates } = await reportOf({ ...files, ...more });
    expect(duplicates.map(({ certainty }) => certainty)).toEqual(['duplicate']);
  });
});

it('what is switched off within the folder of its cluster is deleted, and goes to no other cluster', async () => {
  const cluster = (name: string, folder: string): Files => ({
    [`clusters/${name}/boot/flux-system/gotk-sync.yaml`]: flux('flux-system', `./clusters/${name}/boot`),
    [`clusters/${name}/${folder}/shop.yaml`]: flux('shop', './base'),
  });
  const rest = { ...cluster('b', 'boot'), 'base/claim.yaml': claim };
  const { changes } = await changeOf({ ...rest, ...cluster('a', 'boot') }, { ...rest, ...cluster('a', 'off') });
  expect(JSON.stringify(changes?.pruned)).toContain('PersistentVolumeClaim');
  expect(JSON.stringify(changes?.pruned)).not.toContain('another cluster');
});
