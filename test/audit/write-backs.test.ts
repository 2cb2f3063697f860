import { expect, it } from 'vitest';
import { pvRetain } from '../../src/actions/pv/retain.ts';
import { audit } from '../../src/audit/index.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { planIn } from '../actions/planning.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
const manifest = (policy?: string) => ({
  [APPLIED]: JSON.stringify({ spec: { persistentVolumeReclaimPolicy: policy } }),
});

/** A claim on its volume, which somebody deploys. */
function deployed(policy: 'Retain' | 'Delete', marks: { annotations?: object; labels?: object }): KubeObject[] {
  return claimed('data', policy).map((one) =>
    one.kind === 'PersistentVolume' ? ({ ...one, metadata: { ...one.metadata, ...marks } } as KubeObject) : one,
  );
}

function tracked(objects: readonly KubeObject[]): object {
  const name = objects.find(({ kind }) => kind === 'PersistentVolume')?.metadata.name ?? '';
  return { 'argocd.argoproj.io/tracking-id': `shop:/PersistentVolume:/${name}` };
}

const argo = { annotations: { ...tracked(claimed('data', 'Retain')), ...manifest('Delete') } };
const flux = {
  labels: { 'kustomize.toolkit.fluxcd.io/name': 'shop', 'kustomize.toolkit.fluxcd.io/namespace': 'flux' },
};
const found = async (objects: KubeObject[]) =>
  (await audit(stillWorld({ objects: [make('v1 Namespace shop'), ...objects] }))).weaknesses;

it('a volume that its manifest sets back to Delete is named, though it is kept today', async () => {
  const [weakness, ...more] = await found(deployed('Retain', argo));
  expect(weakness).toMatchObject({ id: 'policy Application shop', severity: 'warning' });
  expect(weakness?.fix[0]).toContain('persistentVolumeReclaimPolicy: Retain in the manifest of PersistentVolume');
  expect(more).toEqual([]);
});

it.each([
  ['its manifest says Retain', { annotations: { ...tracked(claimed('data', 'Retain')), ...manifest('Retain') } }],
  ['its manifest says nothing, which is Retain', { annotations: manifest() }],
  ['nobody deploys it', {}],
])('no alarm where %s', async (_what, marks) => {
  expect(await found(deployed('Retain', marks))).toEqual([]);
});

it('a finding about a volume with policy Delete also says what to change in Git', async () => {
  const [weakness] = await found(deployed('Delete', argo));
  expect(weakness?.fix.join('\n')).toContain('so that the policy is not set back: in Git');
});

it.each([
  ['Argo CD', argo, 'Application shop sets the policy'],
  ['kubectl', { annotations: manifest('Delete') }, '"kubectl apply" sets the policy'],
  ['Flux, whose manifest nobody sees here', flux, 'Kustomization flux/shop may set the policy'],
  ['Helm', { annotations: { 'meta.helm.sh/release-name': 'shop' } }, 'Helm release shop may set the policy'],
])(
  'pv/retain says that a volume from %s is kept only until then, before and after it has kept it',
  async (_who, marks, text) => {
    for (const policy of ['Delete', 'Retain'] as const) {
      const planned = await planIn(pvRetain, { names: ['pv-data'] }, { objects: deployed(policy, marks) });
      expect(planned).toMatchObject({ effect: policy === 'Delete' ? 'changes' : 'satisfied' });
      expect('mind' in planned && planned.mind).toContain(text);
    }
  },
);

it.each([
  ['OutOfSync', ['policy Application shop']],
  ['Synced', []],
])('a kept volume without its manifest, which Argo CD calls %s', async (status, ids) => {
  const resources = [{ kind: 'PersistentVolume', name: 'pv-data', status }];
  const application = make('argoproj.io/v1alpha1 Application argocd/shop', { status: { resources } });
  const objects = deployed('Retain', { annotations: tracked(claimed('data', 'Retain')) });
  expect((await found([application, ...objects])).map(({ id }) => id)).toEqual(ids);
});
