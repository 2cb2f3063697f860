import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { after, claimed, deleting, make, patching, scaling } from './objects.ts';

const LOST = ['PersistentVolumeClaim shop/uploads: lost'];
const MAY = ['PersistentVolumeClaim shop/uploads: lost, maybe'];
const ASKED = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];

describe('Flux', () => {
  const KUSTOMIZE = 'kustomize.toolkit.fluxcd.io';
  const labels = { [`${KUSTOMIZE}/name`]: 'shop', [`${KUSTOMIZE}/namespace`]: 'flux-system' };
  const source = make('source.toolkit.fluxcd.io/v1 GitRepository flux-system/platform', {
    spec: { url: 'a', interval: '1m' },
  });
  const kustomization = (spec: JsonObject = {}, status: JsonObject = {}) =>
    make(`${KUSTOMIZE}/v1 Kustomization flux-system/shop`, {
      spec: { path: './shop', prune: true, sourceRef: { kind: 'GitRepository', name: 'platform' }, ...spec },
      status,
    });
  const world = (one: KubeObject, more: Parameters<typeof claimed>[2] = { labels }) => [
    source,
    one,
    ...claimed('uploads', 'Delete', more),
  ];

  test('a Kustomization that prunes may lose its claims with another path, source or revision of the source', () => {
    const shop = kustomization();
    expect(after(world(shop), patching(shop, { spec: { path: './empty' } }))).toEqual(MAY);
    expect(after(world(shop), patching(shop, { spec: { sourceRef: { name: 'other' } } }))).toEqual(MAY);
    expect(after(world(shop), patching(source, { spec: { ref: { branch: 'old' } } }))).toEqual(MAY);
    expect(after(world(shop), deleting(shop))).toEqual(LOST);
  });

  test('what a Kustomization loses when it is suspended, does not prune, gets another interval, or has marked claims', () => {
    const path = { spec: { path: './empty' } };
    const suspended = kustomization({ suspend: true });
    expect(after(world(suspended), patching(suspended, path))).toEqual([]);
    const careful = kustomization({ prune: false });
    expect(after(world(careful), patching(careful, path))).toEqual(ASKED);
    expect(after(world(careful), deleting(careful))).toEqual([]);
    const shop = kustomization();
    expect(after(world(shop), patching(shop, { spec: { interval: '1h' } }))).toEqual([]);
    const annotations = { [`${KUSTOMIZE}/prune`]: 'disabled' };
    expect(after(world(shop, { labels, annotations }), patching(shop, path))).toEqual(ASKED);
  });

  test('a deletion policy says what goes with a Kustomization, whether it prunes or not', () => {
    const goesWith = (spec: JsonObject) => after(world(kustomization(spec)), deleting(kustomization(spec)));
    expect(goesWith({ prune: false, deletionPolicy: 'Delete' })).toEqual(LOST);
    expect(goesWith({ prune: false, deletionPolicy: 'WaitForTermination' })).toEqual(LOST);
    expect(goesWith({ deletionPolicy: 'MirrorPrune' })).toEqual(LOST);
    expect(goesWith({ deletionPolicy: 'Orphan' })).toEqual([]);
    expect(goesWith({ deletionPolicy: 'Delete', suspend: true })).toEqual([]);
    const shop = kustomization();
    expect(after(world(shop), patching(shop, { spec: { deletionPolicy: 'Orphan' } }))).toEqual([]);
  });

  test.each([
    ['kustomize-controller', kustomization()],
    ['helm-controller', make('helm.toolkit.fluxcd.io/v2 HelmRelease flux-system/shop')],
  ])('catches up on what it has missed when its %s is started', (program, one) => {
    const image = `ghcr.io/fluxcd/${program}:v1.7.0`;
    const deployment = make('apps/v1 Deployment flux-system/any-name', {
      spec: { replicas: 0, template: { spec: { containers: [{ image }] } } },
    });
    const start = { ...scaling(deployment, 0, 1), before: { spec: { replicas: 0 } } };
    const both = { ...labels, 'helm.toolkit.fluxcd.io/name': 'shop' };
    expect(after([deployment, ...world(one, { labels: both })], start)).toEqual(MAY);
    const suspended = { ...one, spec: { prune: true, suspend: true } };
    expect(after([deployment, ...world(suspended, { labels: both })], start)).toEqual([]);
  });

  test('a source that is resumed brings what changed meanwhile', () => {
    const held = { ...source, spec: { url: 'a', suspend: true } };
    const resume = { ...patching(held, { spec: { suspend: false } }), before: { spec: { suspend: true } } };
    expect(after([held, ...world(kustomization()).slice(1)], resume)).toEqual(MAY);
    expect(after(world(kustomization()), patching(source, { spec: { suspend: true } }))).toEqual([]);
  });

  test('a Kustomization that is resumed has not seen what changed meanwhile', () => {
    const suspended = kustomization(
      { suspend: true },
      { inventory: { entries: [{ id: 'shop_uploads__PersistentVolumeClaim' }] } },
    );
    const resume = patching(suspended, { spec: { suspend: false } });
    expect(after(world(suspended, {}), resume)).toEqual(ASKED);
    // with "force", what cannot be changed is deleted and made anew
    const forcing = { ...suspended, spec: { ...(suspended['spec'] as object), prune: false, force: true } };
    expect(after(world(forcing, {}), resume)).toEqual(ASKED);
  });

  describe('fact 74: one that is resumed may lose all that it reaches, whatever it says of itself', () => {
    const upToDate = { lastAppliedRevision: 'a', conditions: [{ type: 'Ready', status: 'True' }] };
    const suspended = kustomization({ suspend: true, prune: false }, upToDate);
    const resume = patching(suspended, { spec: { suspend: false } });
    const fetched = { ...source, status: { artifact: { revision: 'a' } } };
    const set = make('apps/v1 StatefulSet shop/db', {
      labels,
      spec: { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
    });

    test.each<[string, string, Parameters<typeof claimed>[2]]>([
      ['a claim', 'uploads', { labels }],
      ['a claim with a mark', 'uploads', { labels, annotations: { [`${KUSTOMIZE}/prune`]: 'disabled' } }],
      ['the only member of a set', 'data-db-0', {}],
    ])('%s', (_, name, like) => {
      const follows = (policy: 'Delete' | 'Retain') =>
        after([fetched, suspended, set, ...claimed(name, policy, like)], resume);
      expect(follows('Delete')).toEqual([`PersistentVolumeClaim shop/${name}: unknown, maybe`]);
      expect(follows('Retain')).toEqual([]);
    });

    test('a kept volume whose manifest it writes again', () => {
      const objects = claimed('uploads', 'Retain').map((one) => ({ ...one, metadata: { ...one.metadata, labels } }));
      expect(after([suspended, ...objects], resume)).toEqual(['PersistentVolume pv-uploads: unknown, maybe']);
    });
  });

  test('other values may make a set of a HelmRelease smaller', () => {
    const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/db', { spec: { values: { replicas: 1 } } });
    const set = make('apps/v1 StatefulSet shop/db', {
      labels: { 'helm.toolkit.fluxcd.io/name': 'db' },
      spec: {
        replicas: 1,
        persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
        volumeClaimTemplates: [{ metadata: { name: 'data' } }],
      },
    });
    const smaller = patching(release, { spec: { values: { replicas: 0 } } });
    expect(after([release, set, ...claimed('data-db-0', 'Delete')], smaller)).toContain(
      'PersistentVolumeClaim shop/data-db-0: unknown, maybe',
    );
  });

  test('one that is being deleted goes on deleting when it is resumed', () => {
    const inventory = { entries: [{ id: 'shop_uploads__PersistentVolumeClaim' }] };
    const going = kustomization({ suspend: true, prune: false, deletionPolicy: 'Delete' }, { inventory });
    const leaving = { ...going, metadata: { ...going.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } };
    expect(after(world(leaving, {}), patching(leaving, { spec: { suspend: false } }))).toEqual([
      'PersistentVolumeClaim shop/uploads: lost',
    ]);
  });

  test('a HelmRelease uninstalls when it goes, and may delete with other values', () => {
    const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/wiki', {
      spec: { chart: { spec: { chart: 'wiki' } } },
    });
    const annotations = { 'meta.helm.sh/release-name': 'wiki', 'meta.helm.sh/release-namespace': 'shop' };
    expect(after(world(release, { annotations }), deleting(release))).toEqual(LOST);
    const values = { spec: { values: { persistence: { enabled: false } } } };
    expect(after(world(release, { annotations }), patching(release, values))).toEqual(MAY);
    const kept = { ...annotations, 'helm.sh/resource-policy': 'keep' };
    expect(after(world(release, { annotations: kept }), deleting(release))).toEqual(ASKED);
  });
});

test('Flux may delete what the values of a release no longer ask for, and with force what it cannot change', () => {
  const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/shop', {
    spec: { valuesFrom: [{ kind: 'ConfigMap', name: 'values' }] },
  });
  const [values, other] = ['values', 'other'].map((name) =>
    make(`v1 ConfigMap shop/${name}`, { data: { persistence: 'on' } } as object),
  ) as [KubeObject, KubeObject];
  const world = [release, values, other, ...claimed('uploads', 'Delete', { labels: { 'helm.toolkit.fluxcd.io/name': 'shop' } })]; // prettier-ignore
  const off = { data: { persistence: 'off' } };
  expect(after(world, patching(values, off))).toEqual(MAY);
  expect(after(world, patching(values, { metadata: { labels: { team: 'blue' } } }))).toEqual([]);
  expect(after(world, patching(other, off))).toEqual([]);
});
