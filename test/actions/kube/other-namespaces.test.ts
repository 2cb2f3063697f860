import { expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { planIn } from '../planning.ts';

const namespace = (name: string) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
const config = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'cfg', namespace: 'edge' } };

async function warningWith(...manifests: object[]): Promise<string | undefined> {
  const files = manifests.map((one, index) => ({ path: `/runbooks/m/${index}.yaml`, text: JSON.stringify(one) }));
  const world = { objects: [namespace('shop')], files };
  const planned = await planIn(kubeApply, { path: 'm', only: ['ConfigMap'] }, world, { about: 'shop' });
  return 'mind' in planned ? planned.mind : undefined;
}

it('kube/apply warns of a manifest for a second namespace, unless the manifests have that namespace', async () => {
  expect(await warningWith(namespace('shop'), config)).toContain('Namespace edge does not exist');
  expect(await warningWith(namespace('shop'), config, namespace('edge'))).toBeUndefined();
});
