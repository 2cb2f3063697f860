import { expect, it } from 'vitest';
import { make } from '../consequences/objects.ts';
import { disk, look, tagsOf, WELL, wrongIn } from './shop.ts';

it.each([
  ['zfs.openebs.io/v1 ZFSVolume openebs/pv-0', []],
  ['apps/v1 Deployment openebs/driver', ['bad: Deployment openebs/driver is in the manifests, and is not there']],
])('of another namespace, the manifests have only %s', async (what, wrong) => {
  const files = [{ path: '/m/driver.yaml', text: JSON.stringify(make(what)) }];
  expect(wrongIn(await look({ ...WELL, files }, ['/m']))).toEqual(wrong);
});

const destination = (namespace: string) => ({ destination: { namespace } });

it.each([
  ['argoproj.io/v1alpha1 Application argocd/money', destination('billing'), true],
  ['argoproj.io/v1alpha1 Application argocd/money', destination('wiki'), false],
  ['argoproj.io/v1alpha1 Application argocd/money', { destination: { name: 'far', namespace: 'billing' } }, false],
  [
    'argoproj.io/v1alpha1 ApplicationSet argocd/teams',
    { generators: [{ list: { elements: [{ team: 'billing' }] } }], template: { spec: destination('{{ .team }}') } },
    true,
  ],
  ['helm.toolkit.fluxcd.io/v2 HelmRelease flux-system/money', { targetNamespace: 'billing' }, true],
])('the manifests have %s with %j: the unused disk of billing is named %s', async (what, spec, isNamed) => {
  const files = [{ path: '/m/deployer.yaml', text: JSON.stringify(make(what, { spec })) }];
  const tags = { ...tagsOf('data-db-0'), 'kubernetes.io/created-for/pvc/namespace': 'billing' };
  const volumes = [...(WELL.volumes ?? []), disk('vol-old', { state: 'available', tags })];
  expect(
    wrongIn(await look({ ...WELL, volumes, files }, ['/m']))
      .join()
      .includes('vol-old'),
  ).toBe(isNamed);
});
