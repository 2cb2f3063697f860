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
