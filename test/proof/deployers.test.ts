import { expect, it } from 'vitest';
import { HOLD_NOTES } from '../../src/model/hold-mark.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { deployerFindings } from '../../src/proof/deployers.ts';
import { prove } from '../../src/proof/index.ts';
import { make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { WELL, wrongIn } from './shop.ts';

const ON = { automated: { prune: true } };
const application = (syncPolicy: JsonObject, namespace = 'shop', note: string = HOLD_NOTES.freeze) =>
  make('argoproj.io/v1alpha1 Application argocd/shop', {
    annotations: { [note]: '{}' },
    spec: { syncPolicy, destination: { namespace } },
  });
const release = (suspend: boolean) =>
  make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/app', {
    annotations: { [HOLD_NOTES.field]: '{}' },
    spec: { suspend },
  });

const leaving = (one: KubeObject, finalizer = 'finalizers.fluxcd.io'): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, annotations: {}, finalizers: [finalizer], deletionTimestamp: '2026-11-20T10:00:00Z' },
});
const kustomization = (spec: JsonObject) =>
  make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux/app', { spec: { targetNamespace: 'shop', ...spec } });

it.each<[string, KubeObject, number]>([
  ['an Application that syncs again', application(ON), 1],
  ['one that is still frozen', application({}), 0],
  ['one of another namespace', application(ON, 'blog'), 0],
  ['one that drctl has not stopped', application(ON, 'shop', 'other'), 0],
  ['a HelmRelease that was resumed', release(false), 1],
  ['one that is still suspended', release(true), 0],
  [
    'a Kustomization that was resumed, and has pruned the namespace for which it was stopped',
    make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux/app', {
      annotations: { [HOLD_NOTES.field]: '{}', 'holder.drctl/east-000.shop': '{"by":"prod/x","for":"shop"}' },
      spec: { prune: true },
    }),
    1,
  ],
  ['an Application in a cascade', leaving(application({}), 'resources-finalizer.argocd.argoproj.io/background'), 1],
  ['one that goes alone', leaving(application({}), 'example.com/other'), 0],
  ['a HelmRelease in deletion', leaving(release(false)), 1],
  ['a suspended one', leaving(release(true)), 0],
  ['a Kustomization in deletion that prunes', leaving(kustomization({ prune: true })), 1],
  ['one with policy Delete', leaving(kustomization({ deletionPolicy: 'Delete' })), 1],
  ['one with policy Orphan', leaving(kustomization({ prune: true, deletionPolicy: 'Orphan' })), 0],
])('%s', async (_, deployer, count) => {
  expect(await deployerFindings(['shop'], stillWorld({ objects: [deployer] }).kube('cluster'))).toHaveLength(count);
});

it.each([
  ['https://west.example.com', true],
  ['https://east.example.com', false],
])('an Application on a hub that is being deleted, has no mark here, and deploys to %s', async (server, doubts) => {
  const finalizers = ['resources-finalizer.argocd.argoproj.io'];
  const leaving = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { name: 'shop', namespace: 'argocd', deletionTimestamp: '2026-11-20T11:00:00Z', finalizers },
    spec: { destination: { server, namespace: 'shop' } },
  };
  const [spoke, hub] = [stillWorld(WELL), stillWorld({ objects: [leaving] })];
  const cluster = { uid: 'west', servers: ['https://west.example.com'], hasArgocd: false };
  const found = await prove(
    { places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [], cluster },
    { ...spoke, kube: (at) => (at === 'argocd' ? hub : spoke).kube(at) },
  );
  expect(wrongIn(found).join().includes('is being deleted')).toBe(doubts);
});

const FLUX = 'finalizers.fluxcd.io';
const ARGO = 'resources-finalizer.argocd.argoproj.io';
const withMeta = (one: KubeObject, more: object): KubeObject => ({ ...one, metadata: { ...one.metadata, ...more } });
const parent = (name: string, child: string) =>
  make(`kustomize.toolkit.fluxcd.io/v1 Kustomization flux/${name}`, {
    finalizers: [FLUX],
    spec: { prune: true },
    status: { inventory: { entries: [{ id: `flux_${child}_kustomize.toolkit.fluxcd.io_Kustomization` }] } },
  });
const app = (spec: JsonObject = { prune: true }) => withMeta(kustomization(spec), { finalizers: [FLUX] });
const root = (kind: string, name: string) =>
  leaving(
    make('argoproj.io/v1alpha1 Application argocd/root', {
      status: { resources: [{ kind, namespace: 'argocd', name }] },
    }),
    ARGO,
  );
const ofSet = { finalizers: [ARGO], ownerReferences: [{ kind: 'ApplicationSet', name: 'apps' }] };

it.each<[string, KubeObject[], number]>([
  ['the parent of a Kustomization', [leaving(parent('apps', 'app')), app()], 1],
  ['the parent of one that does not prune', [leaving(parent('apps', 'app')), app({})], 0],
  ['the one above the parent', [leaving(parent('all', 'apps')), parent('apps', 'app'), app()], 1],
  ['the parent of another one', [leaving(parent('apps', 'blog')), app()], 0],
  ['an app of apps', [root('Application', 'shop'), withMeta(application({}), { finalizers: [ARGO] })], 1],
  ['one whose child has no finalizer', [root('Application', 'shop'), application({})], 0],
  ['who deploys the ApplicationSet', [root('ApplicationSet', 'apps'), withMeta(application({}), ofSet)], 1],
])('%s is being deleted', async (_, objects, count) => {
  expect(await deployerFindings(['shop'], stillWorld({ objects }).kube('cluster'))).toHaveLength(count);
});
