import { describe, expect, it } from 'vitest';
import { POLICY } from '../../src/actions/kube/guard-policy.ts';
import { audit } from '../../src/audit/index.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const shop = make('v1 Namespace shop');
const GUARD = { 'drctl/guarded': 'true' };
const CASCADES = ['resources-finalizer.argocd.argoproj.io'];
const data = claimed('data', 'Delete', { labels: GUARD });
const leaving = (one: KubeObject): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, deletionTimestamp: '2026-11-20T11:00:00Z' },
});
const DATA = { version: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data' };
const application = (name: string, resource: JsonObject, more: Parameters<typeof make>[1] = {}) =>
  make(`argoproj.io/v1alpha1 Application argocd/${name}`, {
    finalizers: CASCADES,
    spec: { syncPolicy: { automated: { prune: true } } },
    status: { resources: [resource], sync: { status: 'Synced' } },
    ...more,
  });

async function postponedIn(...objects: KubeObject[]) {
  const { weaknesses } = await audit(stillWorld({ objects: [shop, ...POLICY, ...objects] }));
  return weaknesses.filter(({ id }) => id.startsWith('postponed '));
}

describe('what goes on the day on which the guard is removed', () => {
  it('the claims of an Application that is being deleted: its finalizer is to be taken away', async () => {
    expect(await postponedIn(leaving(application('shop', DATA)), ...data)).toMatchObject([
      {
        id: 'postponed shop',
        severity: 'data',
        text: expect.stringContaining('1 claim of shop goes on the day on which the guard is removed: data.'),
        by: ['Application argocd/shop is being deleted'],
        check: 'kubectl get application.argoproj.io -n argocd shop -o yaml',
        fix: [
          expect.stringContaining('kubectl patch pv pv-data '),
          `kubectl patch application.argoproj.io -n argocd shop --type=merge -p '{"metadata":{"finalizers":null}}'`,
        ],
      },
    ]);
  });

  it('also where somebody has changed the guard: it may still refuse', async () => {
    const changed = POLICY.map((one) => ({ ...one, spec: { ...(one['spec'] as JsonObject), matchResources: {} } }));
    const objects = [shop, ...changed, leaving(application('shop', DATA)), ...data];
    expect((await audit(stillWorld({ objects }))).weaknesses.map(({ id }) => id)).toContain('postponed shop');
  });

  it('a claim that has left Git, and that Argo CD may not prune: it is to be marked', async () => {
    const pruning = application('shop', { ...DATA, requiresPruning: true });
    expect(await postponedIn(pruning, ...data)).toMatchObject([
      {
        severity: 'data',
        by: ['Application argocd/shop prunes PersistentVolumeClaim shop/data, which has left Git'],
        fix: [
          expect.stringContaining('kubectl patch pv pv-data '),
          'kubectl annotate pvc -n shop data --overwrite argocd.argoproj.io/sync-options=Prune=false',
          expect.stringContaining('back into Git'),
        ],
      },
    ]);
  });

  it.each([
    ['Kustomization', 'kustomize.toolkit.fluxcd.io', 'v1'],
    ['HelmRelease', 'helm.toolkit.fluxcd.io', 'v2'],
  ])('the claims of a %s that is being deleted', async (kind, group, version) => {
    const labels = { ...GUARD, [`${group}/name`]: 'shop', [`${group}/namespace`]: 'flux' };
    const deployer = leaving(make(`${group}/${version} ${kind} flux/shop`, { spec: { prune: true } }));
    const fix = expect.stringContaining(`kubectl patch ${kind.toLowerCase()}.${group} -n flux shop --type=merge`);
    expect(await postponedIn(deployer, ...claimed('data', 'Delete', { labels }))).toMatchObject([
      { by: [`${kind} flux/shop is being deleted`], fix: expect.arrayContaining([fix]) },
    ]);
  });

  it.each([
    ['PersistentVolumeClaim/shop/data', {}, 1],
    ['Namespace/shop', {}, 0],
    ['PersistentVolumeClaim/shop/data-2', {}, 0],
    ['PersistentVolumeClaim/shop/data', { 'kustomize.toolkit.fluxcd.io/prune': 'disabled' }, 0],
  ])('Flux has failed to prune %s, and the guarded claim has the marks %j: %i', async (name, annotations, count) => {
    const message = `delete failed, errors: ${name} delete failed: denied by drctl-guard;`;
    const status = { conditions: [{ type: 'Ready', status: 'False', reason: 'PruneFailed', message }] };
    const deployer = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux/shop', { spec: { prune: true }, status });
    const found = await postponedIn(deployer, ...claimed('data', 'Delete', { labels: GUARD, annotations }));
    const fix = 'kubectl annotate pvc -n shop data --overwrite kustomize.toolkit.fluxcd.io/prune=disabled';
    expect(found).toMatchObject(
      Array.from({ length: count }, () => ({ severity: 'data', fix: expect.arrayContaining([fix]) })),
    );
  });

  it.each([
    ['Kustomization', { prune: true }, 'False', 1],
    ['Kustomization', { prune: true, suspend: true }, 'True', 1],
    ['Kustomization', { prune: false }, 'False', 0],
    ['Kustomization', { prune: true }, 'True', 0],
    ['HelmRelease', {}, 'Unknown', 1],
    ['HelmRelease', {}, 'True', 0],
  ])('nobody can tell of a %s with %j whose Ready is %s: %i', async (kind, spec, ready, count) => {
    const [group, version] = kind === 'HelmRelease' ? ['helm', 'v2'] : ['kustomize', 'v1'];
    const labels = {
      ...GUARD,
      [`${group}.toolkit.fluxcd.io/name`]: 'shop',
      [`${group}.toolkit.fluxcd.io/namespace`]: 'flux',
    };
    const status = { conditions: [{ type: 'Ready', status: ready, reason: 'BuildFailed' }] };
    const deployer = make(`${group}.toolkit.fluxcd.io/${version} ${kind} flux/shop`, { spec, status });
    expect(await postponedIn(deployer, ...claimed('data', 'Delete', { labels }))).toMatchObject(
      Array.from({ length: count }, () => ({ text: expect.stringContaining('may go once the guard is removed') })),
    );
  });

  it.each([
    ['applies its revision again', 'Unknown', {}, 0],
    ['fails on that revision', 'False', {}, 1],
    ['tries a new revision', 'Unknown', { lastAttemptedRevision: 'b' }, 1],
    ['tries a new spec', 'Unknown', { observedGeneration: 1 }, 1],
  ])('a Kustomization that %s', async (_what, ready, more, count) => {
    const labels = {
      ...GUARD,
      'kustomize.toolkit.fluxcd.io/name': 'shop',
      'kustomize.toolkit.fluxcd.io/namespace': 'flux',
    };
    const conditions = [{ type: 'Ready', status: ready }];
    const status = { conditions, lastAppliedRevision: 'a', lastAttemptedRevision: 'a', observedGeneration: 2, ...more };
    const made = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux/shop', { spec: { prune: true }, status });
    const deployer = { ...made, metadata: { ...made.metadata, generation: 2 } };
    expect(await postponedIn(deployer, ...claimed('data', 'Delete', { labels }))).toHaveLength(count);
  });

  it('a sync of an older revision still tries, although the Application is Synced', async () => {
    const retrying = { ...application('shop', DATA), operation: { sync: { revision: '682c0a6', prune: true } } };
    expect(await postponedIn(retrying, ...claimed('data', 'Delete', { labels: GUARD }))).toMatchObject([
      { by: [expect.stringContaining('still tries a sync of revision 682c0a6')] },
    ]);
  });

  it('and no mark keeps a claim from it: it may be a hook in that revision', async () => {
    const retrying = { ...application('shop', DATA), operation: { sync: { revision: '682c0a6' } } };
    const annotations = { 'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false' };
    expect(await postponedIn(retrying, ...claimed('data', 'Delete', { labels: GUARD, annotations }))).toHaveLength(1);
  });

  it('a claim that is a hook, in spite of Prune=false', async () => {
    const annotations = { 'argocd.argoproj.io/hook': 'Sync', 'argocd.argoproj.io/sync-options': 'Prune=false' };
    expect(
      await postponedIn(application('shop', DATA), ...claimed('data', 'Delete', { labels: GUARD, annotations })),
    ).toMatchObject([{ by: [expect.stringContaining('it is a hook')] }]);
  });

  it('Flux wants to make a claim anew (force), also one that it does not prune', async () => {
    const message = `PersistentVolumeClaim/shop/data immutable field detected, failed to delete object: ValidatingAdmissionPolicy 'drctl-guard' denied request`;
    const status = { conditions: [{ type: 'Ready', status: 'False', reason: 'ReconciliationFailed', message }] };
    const deployer = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux/shop', { spec: { force: true }, status });
    const annotations = { 'kustomize.toolkit.fluxcd.io/prune': 'disabled' };
    expect(await postponedIn(deployer, ...claimed('data', 'Delete', { labels: GUARD, annotations }))).toMatchObject([
      { severity: 'data', by: [expect.stringContaining('to make it anew')] },
    ]);
  });

  it('a write that would drop the label is no deletion', async () => {
    const message = `PersistentVolumeClaim/shop/data apply failed: ValidatingAdmissionPolicy 'drctl-guard' denied request: this would drop the label that guards it`;
    const status = { conditions: [{ type: 'Ready', status: 'False', reason: 'ReconciliationFailed', message }] };
    const deployer = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux/shop', { status });
    expect(await postponedIn(deployer, ...claimed('data', 'Delete', { labels: GUARD }))).toEqual([]);
  });

  it('a sync of its own source is one of what was compared', async () => {
    const own = application('shop', DATA);
    const syncing = (source: unknown) => ({ ...own, operation: { sync: { source } } }) as typeof own;
    const claim = claimed('data', 'Delete', { labels: GUARD });
    expect(await postponedIn(syncing((own['spec'] as { source: unknown }).source), ...claim)).toEqual([]);
    expect(await postponedIn(syncing({ path: 'another' }), ...claim)).toHaveLength(1);
  });

  it('what a guarded Application takes along, whose own deletion is refused', async () => {
    const named = { group: 'argoproj.io', version: 'v1alpha1', kind: 'Application', namespace: 'argocd', name: 'shop' };
    const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/all');
    const child = application('shop', DATA, { labels: GUARD });
    const owned = application('shop', DATA, { labels: GUARD, owners: [set] });
    for (const [objects, by] of [
      [[leaving(application('root', named)), child], 'Application argocd/root is being deleted'],
      [[application('root', { ...named, requiresPruning: true }), child], 'Application argocd/root prunes Application argocd/shop, which has left Git'], // prettier-ignore
      [[owned], 'the owner of Application argocd/shop is gone, and Kubernetes deletes it'],
    ] as const)
      expect(await postponedIn(...objects, ...data)).toMatchObject([{ severity: 'data', by: [by] }]);
  });

  it('a StatefulSet too, whose disks stay', async () => {
    const db = make('apps/v1 StatefulSet shop/db', { labels: GUARD });
    const resource = { group: 'apps', version: 'v1', kind: 'StatefulSet', namespace: 'shop', name: 'db' };
    expect(await postponedIn(leaving(application('shop', resource)), db)).toMatchObject([
      { severity: 'warning', text: expect.stringContaining('1 StatefulSet of shop goes') },
    ]);
  });

  it.each([
    ['nobody deletes anything', [application('shop', DATA)]],
    ['the Application leaves its objects', [leaving(application('shop', DATA, { finalizers: [] }))]],
    ['it does not prune by itself', [application('shop', { ...DATA, requiresPruning: true }, { spec: {} })]],
    ['it deploys something else', [leaving(application('shop', { ...DATA, name: 'other' }))]],
  ])('nothing where %s', async (_what, objects) => {
    expect(await postponedIn(...objects, ...data)).toEqual([]);
  });

  it('not a claim that is marked to be left alone', async () => {
    const annotations = { 'argocd.argoproj.io/sync-options': 'Prune=false' };
    const spared = claimed('data', 'Delete', { labels: GUARD, annotations });
    expect(await postponedIn(application('shop', { ...DATA, requiresPruning: true }), ...spared)).toEqual([]);
  });
});

it('a guarded namespace whose owner is deleted in the foreground: its owner is to be taken out', async () => {
  const tenant = make('capsule.clastix.io/v1beta2 Tenant coal', { finalizers: ['foregroundDeletion'] });
  const owned = make('v1 Namespace shop', { labels: GUARD, owners: [tenant] });
  const { weaknesses } = await audit(
    stillWorld({ objects: [leaving(tenant), owned, ...POLICY, ...claimed('data', 'Retain', { labels: GUARD })] }),
  );
  expect(weaknesses.find(({ id }) => id === 'postponed shop')?.fix).toEqual([
    expect.stringContaining('kubectl patch namespace shop --type=merge'),
  ]);
});
