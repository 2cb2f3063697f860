import { describe, expect, it } from 'vitest';
import { POLICY } from '../../src/actions/kube/guard-policy.ts';
import { audit } from '../../src/audit/index.ts';
import { DrctlError } from '../../src/model/errors.ts';
import { CANNOT_SEE, type KubeObject, type ReadWorld } from '../../src/ports/read-world.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const shop = make('v1 Namespace shop');
const HELM = { 'app.kubernetes.io/managed-by': 'Helm' };
const leaving = (one: KubeObject): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, deletionTimestamp: '2026-11-20T11:00:00Z' },
});
const weaknessesIn = async (...objects: KubeObject[]) =>
  (await audit(stillWorld({ objects: [shop, ...objects] }))).weaknesses;

describe('a deletion that has begun and waits', () => {
  const db = make('apps/v1 StatefulSet shop/db', {
    labels: HELM,
    spec: { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
  });
  const disk = (policy: 'Delete' | 'Retain') => claimed('data-db-0', policy) as [KubeObject, KubeObject];

  it.each([
    ['Delete', 'data', '1 disk goes along'],
    ['Retain', 'warning', 'start'],
  ] as const)(
    'of a claim in use, whose volume has policy %s: nobody else is blamed',
    async (policy, severity, text) => {
      const [claim, volume] = disk(policy);
      expect(await weaknessesIn(db, leaving(claim), volume)).toMatchObject([
        {
          id: 'leaving shop',
          severity,
          text: expect.stringContaining(text),
          by: ['PersistentVolumeClaim shop/data-db-0 is being deleted'],
        },
      ]);
    },
  );

  it('but not of a claim that was made for one pod, and goes with it', async () => {
    const pod = make('v1 Pod shop/job');
    const [claim, volume] = claimed('job-scratch', 'Delete', { owners: [pod] }) as [KubeObject, KubeObject];
    expect(await weaknessesIn(leaving(claim), volume)).toEqual([]);
  });

  it('of a volume', async () => {
    const [claim, volume] = disk('Retain');
    expect((await weaknessesIn(db, claim, leaving(volume))).map(({ id }) => id)).toEqual([
      'leaving PersistentVolume pv-data-db-0',
    ]);
  });

  it('of a claim and its volume says to keep the manifest of that, and how to use it', async () => {
    const [found] = await weaknessesIn(db, ...disk('Retain').map(leaving));
    expect(found?.fix).toContain('kubectl get pv pv-data-db-0 -o yaml > pv-data-db-0.yaml');
    expect(found?.fix.at(-1)).toContain('put it among the manifests');
  });

  it.each(['Delete', 'Retain'] as const)(
    'of a claim whose volume Flux applies, with policy %s, names Git',
    async (policy) => {
      const [claim, volume] = disk(policy);
      const labels = { 'kustomize.toolkit.fluxcd.io/name': 'apps', 'kustomize.toolkit.fluxcd.io/namespace': 'flux' };
      const deployed = { ...volume, metadata: { ...volume.metadata, labels } };
      for (const objects of [
        [leaving(claim), deployed],
        [claim, leaving(deployed)],
      ]) {
        const found = (await weaknessesIn(db, ...objects)).find(({ id }) => id.startsWith('leaving '));
        expect(found?.text).toContain('Kustomization flux/apps has applied 1 volume');
        expect(found?.fix.join()).toContain('in Git: persistentVolumeReclaimPolicy: Retain');
      }
    },
  );

  it('of an owner can be kept from its claim, but not while the namespace goes too', async () => {
    const owner = make('v1 ConfigMap shop/owner');
    const objects = [leaving(owner), ...claimed('data', 'Retain', { owners: [owner] })];
    const fixOf = async (...more: KubeObject[]) =>
      (await weaknessesIn(...objects, ...more)).flatMap(({ fix }) => fix).join();
    expect(await fixOf()).toContain('ownerReferences');
    expect(await fixOf(leaving(shop))).not.toContain('ownerReferences');
  });

  it('of an owner further up is kept from what it owns', async () => {
    const owner = make('example.com/v1 Database shop/owner');
    const between = make('v1 ConfigMap shop/between', { owners: [owner] });
    const [found] = await weaknessesIn(leaving(owner), between, ...claimed('data', 'Retain', { owners: [between] }));
    expect(found?.fix.join()).toContain('kubectl patch configmap -n shop between');
  });

  it('of a member that is scaled away first stops the set from giving the claim its owner again', async () => {
    const policy = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };
    const set = make('apps/v1 StatefulSet shop/q', {
      spec: { ...policy, volumeClaimTemplates: [{ metadata: { name: 'd' } }] },
    });
    const pod = make('v1 Pod shop/q-1', { owners: [set] });
    const found = await weaknessesIn(set, leaving(pod), ...claimed('d-q-1', 'Retain', { owners: [pod] }));
    expect(found.find(({ id }) => id === 'leaving shop')?.fix.join()).toMatch(
      /first change the manifest.*"whenScaled":"Retain".*ownerReferences/,
    );
  });

  it('tells claims that are being deleted from those that will be', async () => {
    const owner = make('v1 ConfigMap shop/owner');
    const logs = claimed('logs', 'Retain').map((one) => (one.kind === 'PersistentVolume' ? one : leaving(one)));
    const objects = [leaving(owner), ...logs, ...claimed('data', 'Retain', { owners: [owner] })];
    expect((await weaknessesIn(...objects))[0]?.text).toMatch(/being deleted already: logs\..*will be deleted: data\./);
  });

  it('of a StatefulSet takes only the claims that it still owns', async () => {
    const policy = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } };
    const set = make('apps/v1 StatefulSet shop/q', {
      spec: { ...policy, volumeClaimTemplates: [{ metadata: { name: 'd' } }] },
    });
    for (const owners of [[set], []]) {
      const found = await weaknessesIn(leaving(set), ...claimed('d-q-0', 'Retain', { owners }));
      expect(found.filter(({ id }) => id === 'leaving shop')).toHaveLength(owners.length);
    }
  });

  it('of what takes claims along: an owner, an Application, the namespace', async () => {
    const owner = make('v1 ConfigMap shop/owner');
    const owned = claimed('data', 'Delete', { owners: [owner] });
    const app = make('argoproj.io/v1alpha1 Application argocd/shop', {
      finalizers: ['resources-finalizer.argocd.argoproj.io'],
      status: { resources: [{ version: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data' }] },
    });
    for (const objects of [
      [leaving(owner), ...owned],
      [leaving(app), ...claimed('data', 'Delete')],
      [leaving(shop), ...claimed('data', 'Delete')],
    ])
      expect((await weaknessesIn(...objects)).map(({ id }) => id)).toContain('leaving shop');
  });

  it('of an Application can still be ended, from the top, and is not called that of the claim', async () => {
    const app = (name: string, resource: Record<string, string>) =>
      leaving(
        make(`argoproj.io/v1alpha1 Application argocd/${name}`, {
          finalizers: ['resources-finalizer.argocd.argoproj.io'],
          status: { resources: [resource] },
        }),
      );
    const child = app('child', { version: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data' });
    const root = app('root', {
      group: 'argoproj.io',
      version: 'v1alpha1',
      kind: 'Application',
      namespace: 'argocd',
      name: 'child',
    });
    const found = (await weaknessesIn(child, root, ...claimed('data', 'Delete'))).find(
      ({ id }) => id === 'leaving shop',
    );
    expect(found).toMatchObject({
      text: expect.stringContaining('A deletion has begun and is waiting'),
      fix: [
        expect.stringContaining('patch pv'),
        expect.stringContaining('argocd root'),
        expect.stringContaining('argocd child'),
      ],
    });
  });
});

describe('what Kubernetes refuses to delete (drctl run guard)', () => {
  const guarded = (one: KubeObject): KubeObject => ({
    ...one,
    metadata: { ...one.metadata, labels: { ...one.metadata.labels, 'drctl/guarded': 'true' } },
  });
  const db = make('apps/v1 StatefulSet shop/db', { labels: HELM });
  const app = make('argoproj.io/v1alpha1 Application argocd/shop', {
    spec: { syncPolicy: { automated: { prune: true } } },
    status: {
      sync: { status: 'Synced' },
      resources: [{ group: 'apps', version: 'v1', kind: 'StatefulSet', namespace: 'shop', name: 'db' }],
    },
  });

  it('is deleted by no commit, as long as the policy is there', async () => {
    expect((await weaknessesIn(app, db)).map(({ id }) => id)).toEqual(['cascade shop']);
    expect((await weaknessesIn(app, guarded(db))).map(({ id }) => id)).toEqual(['cascade shop']);
    expect(await weaknessesIn(app, guarded(db), ...POLICY)).toEqual([]);
  });

  it('goes with its namespace all the same, but not with an owner', async () => {
    const owner = make('v1 ConfigMap shop/owner');
    const [claim, volume] = claimed('data', 'Delete', { owners: [owner] }) as [KubeObject, KubeObject];
    const world = [guarded(claim), volume, ...POLICY];
    const idsIn = async (...objects: KubeObject[]) => (await weaknessesIn(...objects)).map(({ id }) => id);
    expect(await idsIn(leaving(shop), owner, ...world)).toContain('leaving shop');
    expect(await idsIn(leaving(owner), ...world)).not.toContain('leaving shop');
  });
});

describe('a claim whose owner is gone', () => {
  const set = make('apps/v1 StatefulSet shop/db', { labels: HELM, spec: { replicas: 1 } });
  const [claim, volume] = claimed('data-db-0', 'Delete', { owners: [set] }) as [KubeObject, KubeObject];

  it('goes as soon as nothing refuses that any more', async () => {
    expect((await weaknessesIn(set, claim, volume)).map(({ id }) => id)).not.toContain('orphan shop');
    expect(await weaknessesIn(claim, volume)).toContainEqual(
      expect.objectContaining({
        id: 'orphan shop',
        severity: 'data',
        text: expect.stringContaining('1 disk would go'),
      }),
    );
  });

  const cluster = make('postgresql.cnpg.io/v1 Cluster shop/pg');
  const pg = claimed('pg-1', 'Delete', { owners: [cluster] });
  const isFound = async (world: ReadWorld) => (await audit(world)).weaknesses.some(({ id }) => id === 'orphan shop');

  it.each([
    ['is gone', { objects: [] }, true],
    ['was made anew, with another uid', { objects: [{ ...cluster, metadata: { ...cluster.metadata, uid: 'new' } }] }, true], // prettier-ignore
    ['is of a kind that is gone too', { objects: [], unserved: ['Cluster'] }, true],
    ['is there', { objects: [cluster] }, false],
  ])('whatever kind of owner that was: the Cluster of an operator %s', async (_what, { objects, ...more }, isOne) => {
    expect(await isFound(stillWorld({ objects: [shop, ...pg, ...objects], ...more }))).toBe(isOne);
  });

  it('is no orphan while one owner is left, or cannot be read; who may not read it is told', async () => {
    expect(await isFound(stillWorld({ objects: [shop, set, ...claimed('a', 'Delete', { owners: [set, cluster] })] }))).toBe(false); // prettier-ignore
    const world = stillWorld({ objects: [shop, ...pg] });
    const kube = world.kube('cluster');
    const forbidden = Object.assign(new DrctlError(CANNOT_SEE, 'target', 'no'), { trouble: 'forbidden' });
    const get: typeof kube.get = (name) => (name.kind === 'Cluster' ? Promise.reject(forbidden) : kube.get(name));
    const blind = { ...world, kube: () => ({ ...kube, get }) };
    expect(await isFound(blind)).toBe(false);
    expect((await audit(blind)).extra).toEqual([
      'whether owners of claims and namespaces are still there, and who could delete them: you may not read Cluster pg (in shop)',
    ]);
    const tenant = make('v1 Node tenant');
    const owned = stillWorld({ objects: [make('v1 Namespace shop', { owners: [tenant] })] });
    const reader = { ...owned.kube('cluster'), get: () => Promise.reject(forbidden) };
    const { extra } = await audit({ ...owned, kube: () => reader });
    expect(extra).toEqual([expect.stringContaining('you may not read Node tenant')]);
  });
});

it.each([
  ['Delete', ['leaving disk of shop/data']],
  ['Retain', []],
])('a disk in use that a second, Released volume names under %s', async (policy, ids) => {
  const volume = (name: string, phase: string, namespace: string, persistentVolumeReclaimPolicy: string) =>
    make(`v1 PersistentVolume ${name}`, {
      spec: {
        csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0a' },
        claimRef: { namespace, name: 'data' },
        persistentVolumeReclaimPolicy,
      },
      status: { phase },
    });
  const found = await weaknessesIn(
    volume('moved', 'Bound', 'shop', 'Retain'),
    volume('old', 'Released', 'gone', policy),
  );
  expect(found.map(({ id }) => id).filter((id) => id.startsWith('leaving'))).toEqual(ids);
});
