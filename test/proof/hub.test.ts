import { expect, it } from 'vitest';
import { HOLD_NOTES } from '../../src/model/hold-mark.ts';
import { prove } from '../../src/proof/index.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { claim, SINCE, WELL, wrongIn } from './shop.ts';

const marked = { ...claim, metadata: { ...claim.metadata, labels: { 'app.kubernetes.io/instance': 'shop-eu' } } };
const NOTED = { [HOLD_NOTES.freeze]: '{}' };

it.each([
  ['would prune the claim', 'shop-eu', 'eu', true, {}, ['Its next sync DELETES']],
  ['was started by somebody else', 'shop-eu', 'eu', false, NOTED, ['started it again']],
  ['has the claim in its source', 'shop-eu', 'eu', false, {}, []],
  ['is of another cluster', 'shop-us', 'us', true, NOTED, []],
  ['deploys to the hub itself', 'shop-eu', 'in-cluster', true, NOTED, []],
])(
  'the last look, where an Application on the hub %s',
  async (_, name, cluster, requiresPruning, annotations, texts) => {
    const application = {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Application',
      metadata: { name, namespace: 'argocd', annotations },
      spec: { destination: { name: cluster }, syncPolicy: { automated: { prune: true } } },
      status: { resources: [{ kind: claim.kind, name: claim.metadata.name, namespace: 'shop', requiresPruning }] },
    };
    const hub = stillWorld({ objects: [application] });
    const spoke = stillWorld({ ...WELL, objects: (WELL.objects ?? []).map((one) => (one === claim ? marked : one)) });
    const found = await prove(
      { places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [], since: SINCE },
      { ...spoke, kube: (endpoint) => (endpoint === 'argocd' ? hub : spoke).kube(endpoint) },
    );
    expect(wrongIn(found)).toEqual(texts.map((text) => expect.stringContaining(text) as string));
  },
);
