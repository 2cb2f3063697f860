import { expect, it } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { prove } from '../../src/proof/index.ts';
import { claimObject, pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { AFTER, BEFORE, claim, disk, look, OWN_TAGS, readyPod, SINCE, volume, WELL, wrongIn } from './shop.ts';

it.each([
  ['Prometheus', '{replicas: 2, storage: {}}', 1],
  ['ServiceMonitor', '{endpoints: []}', 0],
])('a %s without pods is missed if it asks for storage, whatever its group', async (kind, spec, count) => {
  const text = `{apiVersion: monitoring.coreos.com/v1, kind: ${kind}, metadata: {name: kafka, namespace: shop}, spec: ${spec}}`;
  const found = await look({ ...WELL, objects: [claim, volume], files: [{ path: '/m/a.yaml', text }] }, ['/m']);
  expect(wrongIn(found)).toHaveLength(count);
  expect(found.map((one) => one.text).join()).toContain('no pod uses it');
});

it.each([
  ['old/uploads', 0],
  ['old/logs', 1],
  [undefined, 1],
])('a claim that was to get the volume of old/uploads is on that of %s', async (was, count) => {
  const annotations = { ...volume.metadata.annotations, ...(was !== undefined && { 'drctl/moved-from': was }) };
  const objects = (WELL.objects ?? []).map((one) =>
    one === volume ? { ...one, metadata: { ...one.metadata, annotations } } : one,
  );
  const choices = { [`shop/${claim.metadata.name}`]: 'the volume of claim old/uploads' };
  const found = await prove(
    { places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [], since: SINCE, choices },
    stillWorld({ ...WELL, objects }),
  );
  expect(wrongIn(found)).toHaveLength(count);
});

const velero = (kind: string, name: string, more: object): KubeObject => ({
  apiVersion: 'velero.io/v1',
  kind,
  metadata: { name, namespace: 'velero', labels: { 'velero.io/restore-name': 'r1' } },
  ...more,
});
const filesOf = (name: string, progress?: object): KubeObject =>
  velero('PodVolumeRestore', name, {
    spec: { pod: { namespace: 'shop', name: 'db-0' }, volume: name },
    status: { phase: 'Completed', progress },
  });

it.each([
  ['a provisioner made it, and no files came', 'pvc-new', [], 1],
  ['only the files of an emptyDir came', 'pvc-new', [filesOf('tmp')], 1],
  ['its files came', 'pvc-new', [filesOf('data')], 0],
  ['its files came, with bytes', 'pvc-new', [filesOf('data', { bytesDone: 9, totalBytes: 9 })], 0],
  ['its files came, without bytes', 'pvc-new', [filesOf('data', {})], 1],
  ['only the emptyDir beside it had no bytes', 'pvc-new', [filesOf('data'), filesOf('tmp', {})], 0],
  ['Velero made it over an earlier disk', 'pvc-earlier', [], 0],
])('a volume of Ceph under a restored claim: %s', async (_what, name, files, count) => {
  const pv = pvObject({
    name,
    claim: 'shop/data-db-0',
    uid: 'new',
    phase: 'Bound',
    driver: 'rbd.csi.ceph.com',
    handle: 'image',
  });
  const made = claimObject({
    name: 'data-db-0',
    uid: 'new',
    volumeName: name,
    annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes' },
  });
  const objects = [
    { ...pv, metadata: { ...pv.metadata, creationTimestamp: AFTER } },
    { ...made, metadata: { ...made.metadata, labels: { 'velero.io/restore-name': 'r1' } } },
    velero('Restore', 'r1', { spec: { backupName: 'nightly' } }),
    velero('Backup', 'nightly', { status: { completionTimestamp: BEFORE } }),
    readyPod('db-0'),
    ...files,
  ];
  expect(wrongIn(await look({ objects, noCloud: true }))).toHaveLength(count);
});

it('tells of data that is there and that no claim has, although all else is as it should be', async () => {
  const aside = pvObject({ name: 'pv-1', claim: 'shop/data-db-0', handle: 'vol-1' });
  const member = disk('vol-2', {
    state: 'available',
    tags: { ...OWN_TAGS, 'kubernetes.io/created-for/pvc/name': 'data-db-1' },
  });
  const volumes = [disk('vol-0'), disk('vol-1', { createTime: AFTER }), member];
  const found = await look({ objects: [...(WELL.objects ?? []), aside], volumes });
  expect(wrongIn(found)).toEqual([]);
  expect(found.flatMap(({ exchanged }) => exchanged ?? [])).toEqual([
    expect.stringContaining('If anything was written to pv-1'),
    expect.stringContaining('Claim shop/data-db-1 is not back'),
  ]);
});

it('misses a claim of which the manifests have only a VolumeSnapshot', async () => {
  const text = ['data-db-0', 'data-db-1']
    .map(
      (name) =>
        `---\n{apiVersion: snapshot.storage.k8s.io/v1, kind: VolumeSnapshot, metadata: {name: ${name}}, spec: {source: {persistentVolumeClaimName: ${name}}}}\n`,
    )
    .join('');
  const found = await look({ ...WELL, files: [{ path: '/m/a.yaml', text }] }, ['/m']);
  expect(wrongIn(found)).toEqual([expect.stringContaining('Claim shop/data-db-1 is not there')]);
});

it('a volume that was provisioned since the disaster is not old, also where its claim has lost the mark of the binder', async () => {
  const pv = pvObject({
    name: 'pvc-new',
    claim: 'shop/data-db-0',
    uid: 'new',
    phase: 'Bound',
    driver: 'rbd.csi.ceph.com',
    handle: 'image',
  });
  const objects = [
    { ...pv, metadata: { ...pv.metadata, creationTimestamp: AFTER } },
    claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pvc-new' }),
    readyPod('db-0'),
  ];
  expect(wrongIn(await look({ objects, noCloud: true }))).toEqual([expect.stringContaining('may be new and empty')]);
});

it.each(['hostPath', 'local'])(
  'a %s volume that is new shows nothing by a ready pod, until a person has looked',
  async (source) => {
    const pv = pvObject({ name: 'pv-0', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });
    const { csi: _, ...spec } = pv['spec'] as JsonObject;
    const folder = {
      ...pv,
      metadata: { ...pv.metadata, creationTimestamp: AFTER },
      spec: { ...spec, [source]: { path: '/data' } },
    };
    const still = {
      objects: [folder, claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pv-0' }), readyPod('db-0')],
      noCloud: true,
    };
    expect(wrongIn(await look(still))).toEqual([
      expect.stringContaining('Nobody has looked whether the data is in it'),
    ]);
    const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
    const chosen = { places, manifests: [], since: SINCE, chosen: ['shop/data-db-0'] };
    expect(wrongIn(await prove(chosen, stillWorld(still)))).toEqual([]);
  },
);

it.each([
  [undefined, ['bad: HelmRelease shop/db is not ready: Flux has not installed it']],
  [
    { type: 'Ready', status: 'False', message: 'invalid ownership' },
    ['bad: HelmRelease shop/db is not ready: invalid ownership'],
  ],
  [{ type: 'Ready', status: 'True' }, []],
])('a HelmRelease of the manifests with the condition %j', async (ready, wrong) => {
  const release = {
    apiVersion: 'helm.toolkit.fluxcd.io/v2',
    kind: 'HelmRelease',
    metadata: { name: 'db', namespace: 'shop' },
  };
  const objects = [claim, volume, { ...release, status: { conditions: ready ? [ready] : [] } }];
  const files = [{ path: '/m/all.json', text: JSON.stringify(release) }];
  expect(wrongIn(await look({ ...WELL, objects, files }, ['/m']))).toEqual(wrong);
});

const entries = (id: string) => ({ inventory: { entries: [{ id, v: 'v1' }] } });
const installed = (lastDeployed: string) => ({ history: [{ lastDeployed }] });

it.each<[object, RegExp[], boolean?]>([
  [entries('shop_web_apps_Deployment'), [/It is suspended.*ask who did.*again: flux reconcile [^;]*$/], true],
  [entries('shop_web_apps_Deployment'), [/^bad: .* says Ready, but Deployment web of it is not there.*--force$/]],
  [entries('other_web_apps_Deployment'), []],
  [entries('shop_web__Service'), []],
  [installed('2020-01-01T00:00:00Z'), [/^unseen: .* before namespace shop was made again/]],
  [installed('2099-01-01T00:00:00Z'), []],
])('a HelmRelease that says Ready, with %j', async (status, wrong, suspend = false) => {
  const release = {
    apiVersion: 'helm.toolkit.fluxcd.io/v2',
    kind: 'HelmRelease',
    metadata: { name: 'db', namespace: 'flux-system' },
    spec: { targetNamespace: 'shop', suspend },
  };
  const place = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', creationTimestamp: AFTER } };
  const live = { ...release, status: { conditions: [{ type: 'Ready', status: 'True' }], ...status } };
  const files = [{ path: '/m/all.json', text: JSON.stringify(release) }];
  const found = wrongIn(await look({ ...WELL, objects: [place, claim, volume, live], files }, ['/m']));
  expect(found).toEqual(wrong.map((one): unknown => expect.stringMatching(one)));
});

it('a pod on a claim that was given up is not in order beside old data that no pod uses', async () => {
  const young = (one: KubeObject): KubeObject => ({ ...one, metadata: { ...one.metadata, creationTimestamp: AFTER } });
  const objects = [
    young(claim),
    young(volume),
    readyPod('db-0'),
    young(claimObject({ name: 'data-x7kq', uid: 'x', volumeName: 'pv-x' })),
    pvObject({ name: 'pv-x', handle: 'vol-x', claim: 'shop/data-x7kq', uid: 'x', phase: 'Bound' }),
  ];
  const world = stillWorld({ objects, volumes: [disk('vol-0', { createTime: AFTER }), disk('vol-x')] });
  const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
  expect(wrongIn(await prove({ places, manifests: [], since: SINCE, givenUp: ['shop/data-db-0'] }, world))).toEqual([
    'bad: A pod runs on claim shop/data-db-0, which began empty, and no pod uses data-x7kq, which has old data',
  ]);
});

it.each([
  ['this cluster had written its own before', '2026-01-01T00:00:00Z', 'default', 1],
  ['this cluster began to write later, in place of the lost one', AFTER, 'default', 0],
  ['this cluster writes into another storage', '2026-01-01T00:00:00Z', 'standby', 0],
])(
  'somebody has restored a backup that Velero has found, and %s',
  async (_, startTimestamp, storageLocation, count) => {
    const pv = pvObject({
      name: 'pvc-new',
      claim: 'shop/data-db-0',
      uid: 'new',
      phase: 'Bound',
      driver: 'rbd.csi.ceph.com',
      handle: 'image',
    });
    const made = claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pvc-new' });
    const labels = { 'velero.io/restore-name': 'r1', 'velero.io/backup-name': 'theirs' };
    const theirs = velero('Backup', 'theirs', { status: { startTimestamp: BEFORE, completionTimestamp: BEFORE } });
    const objects = [
      { ...pv, metadata: { ...pv.metadata, creationTimestamp: AFTER } },
      { ...made, metadata: { ...made.metadata, labels } },
      { ...theirs, metadata: { ...theirs.metadata, creationTimestamp: SINCE } },
      velero('Backup', 'ours', { spec: { storageLocation }, status: { startTimestamp } }),
      readyPod('db-0'),
      filesOf('data'),
    ];
    const wrong = wrongIn(await look({ objects, noCloud: true }));
    expect([wrong.length, JSON.stringify(wrong).includes('ANOTHER CLUSTER')]).toEqual([count, count === 1]);
  },
);
