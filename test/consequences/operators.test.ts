import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { after, applying, claimed, deleting, make, patching } from './objects.ts';

describe('the operator of a custom resource', () => {
  const cluster = make('postgresql.cnpg.io/v1 Cluster shop/orders');
  const labels = { 'cnpg.io/cluster': 'orders' };

  test('may do anything to volumes that bear its mark: nobody knows, and it is asked', () => {
    const unknown = ['PersistentVolumeClaim shop/orders-1: unknown, maybe'];
    const world = [cluster, ...claimed('orders-1', 'Delete', { labels })];
    expect(after(world, deleting(cluster))).toEqual(unknown);
    expect(after(world, patching(cluster, { spec: { instances: 1 } }))).toEqual(unknown);
    expect(after(world, applying(cluster, true))).toEqual(unknown);
  });

  test('deletes a disk in the cloud that the resource stands for', () => {
    const disk = (deletionPolicy: string) => make('ec2.example.com/v1 Volume uploads', { spec: { deletionPolicy } });
    expect(after([disk('Delete')], deleting(disk('Delete')))).toEqual(['Volume uploads: unknown, maybe']);
    expect(after([disk('Orphan')], deleting(disk('Orphan')))).toEqual([]);
  });

  test.each([
    ['config.kio.kasten.io/v1alpha1 Policy kasten-io/daily', { retention: { daily: 7 } }, { retention: { daily: 1 } }],
    ['k8up.io/v1 Schedule shop/all', { prune: { retention: { keepLast: 9 } } }, { prune: { retention: null } }],
    ['longhorn.io/v1beta2 RecurringJob longhorn-system/daily', { retain: 5 }, { retain: 1 }],
  ])('may delete backups once fewer are to be kept: %s', (what, spec, less) => {
    const policy = make(what, { spec });
    expect(after([policy], patching(policy, { spec: less }))).toHaveLength(1);
    expect(after([policy], patching(policy, { spec: { paused: true } }))).toEqual([]);
  });

  test('deletes the copy that its resource stands for', () => {
    const backup = make('longhorn.io/v1beta2 Backup longhorn-system/backup-1', { spec: {} });
    expect(after([backup], deleting(backup))).toEqual(['Backup longhorn-system/backup-1: unknown, maybe']);
  });

  test('may be the driver of the volumes itself', () => {
    const replica = make('longhorn.io/v1beta2 Volume longhorn-system/pv-uploads');
    const [claim, volume] = claimed('uploads', 'Retain') as [KubeObject, KubeObject];
    const driven = { ...volume, spec: { ...(volume['spec'] as object), csi: { driver: 'driver.longhorn.io' } } };
    expect(after([replica, claim, driven], deleting(replica))).toEqual(['PersistentVolume pv-uploads: unknown, maybe']);
  });

  test('has nothing to do with volumes that belong to another resource of the same kind', () => {
    const other = make('postgresql.cnpg.io/v1 Cluster shop/wiki');
    const pod = make('v1 Pod shop/orders-1', { owners: [cluster] });
    const world = [cluster, other, pod, ...claimed('orders-1', 'Delete', { owners: [pod] })];
    expect(after(world, patching(cluster, { spec: { instances: 1 } }))).toEqual([
      'PersistentVolumeClaim shop/orders-1: unknown, maybe',
    ]);
    expect(after(world, patching(other, { spec: { instances: 1 } }))).toEqual([]);
    expect(after(world.toSpliced(1, 1), applying(other, true))).toEqual([]);
  });

  test('may find its claims in a way that is not known here, so volumes near it have to be kept first', () => {
    const near = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];
    const member = { spec: { members: 1 } };
    const world = [cluster, ...claimed('uploads', 'Delete')];
    expect(after(world, deleting(cluster))).toEqual(near);
    expect(after(world, patching(cluster, member))).toEqual(near);
    expect(after(world, patching(cluster, { metadata: { labels: { team: 'blue' } } }))).toEqual([]);
    expect(after([cluster, ...claimed('uploads', 'Retain')], patching(cluster, member))).toEqual([]);
    const chart = make('helm.cattle.io/v1 HelmChart kube-system/media', { spec: { targetNamespace: 'shop' } });
    const values = { spec: { valuesContent: 'persistence: {enabled: false}' } };
    expect(after([chart, ...claimed('uploads', 'Delete')], patching(chart, values))).toEqual(near);
  });

  test('has the claims of a StatefulSet that its resource owns, and those that bear its uid', () => {
    const set = make('apps/v1 StatefulSet shop/zk', {
      owners: [cluster],
      spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
    });
    const uid = { labels: { uid: cluster.metadata.uid ?? '' } };
    for (const world of [[set, ...claimed('data-zk-0', 'Retain')], claimed('any', 'Retain', uid)])
      expect(after([cluster, ...world], patching(cluster, { spec: { replicas: 1 } }))).toHaveLength(1);
  });

  test('has nothing to do with volumes in other namespaces, nor has a controller of certificates', () => {
    const other = make('v1 PersistentVolumeClaim wiki/orders-1', { labels });
    expect(after([cluster, other], deleting(cluster))).toEqual([]);
    const certificate = make('cert-manager.io/v1 Certificate shop/tls');
    expect(after([certificate, ...claimed('orders-1', 'Delete', { labels })], deleting(certificate))).toEqual([]);
  });

  test.each([
    ['acid.zalan.do/v1 postgresql shop/orders', { 'cluster-name': 'orders' }],
    [
      'example.com/v1 Database shop/orders',
      { 'app.kubernetes.io/managed-by': 'any-operator', 'app.kubernetes.io/instance': 'orders' },
    ],
  ])('may mark them with the name of its resource alone: %s', (what, named) => {
    const resource = make(what);
    const others = claimed('wiki-1', 'Delete', {
      labels: { ...named, 'cluster-name': 'wiki', 'app.kubernetes.io/instance': 'wiki' },
    });
    expect(
      after([resource, ...claimed('orders-1', 'Delete', { labels: named }), ...others], deleting(resource)),
    ).toEqual(['PersistentVolumeClaim shop/orders-1: unknown, maybe']);
  });

  test('deletes nothing when it is paused, and goes on as before where drctl has paused it', () => {
    const field = 'eck.k8s.elastic.co/managed';
    const labels = { 'elasticsearch.k8s.elastic.co/cluster-name': 'search' };
    const search = (annotations: Record<string, string>) => {
      const made = make('elasticsearch.k8s.elastic.co/v1 Elasticsearch shop/search', { spec: {} });
      return { ...made, metadata: { ...made.metadata, annotations } };
    };
    const follows = (annotations: Record<string, string>, patch: Record<string, string | null>) =>
      after(
        [search(annotations), ...claimed('data-0', 'Delete', { labels })],
        patching(search(annotations), { metadata: { annotations: patch } }),
      );
    expect(follows({}, { [field]: 'false' })).toEqual([]);
    expect(follows({ [field]: 'false', 'drctl/held': '{}' }, { [field]: null, 'drctl/held': null })).toEqual([]);
    expect(follows({ [field]: 'false' }, { [field]: null })).toHaveLength(1);
    expect(follows({}, { [field]: 'false', 'example.com/shrink': 'now' })).toHaveLength(1);
  });
});

describe('an order that writes over data is asked about, also under policy Retain', () => {
  const world = claimed('data-db-0', 'Retain');
  const asked = ['PersistentVolumeClaim shop/data-db-0: overwrites, maybe'];
  const restore = (enabled: boolean) => ({ backups: { pgbackrest: { restore: { enabled } } } });

  test.each([
    ['pxc.percona.com/v1 PerconaXtraDBClusterRestore', { pxcCluster: 'db' }],
    ['k8s.mariadb.com/v1alpha1 Restore', {}],
    ['stash.appscode.com/v1beta1 RestoreSession', {}],
    ['postgres-operator.crunchydata.com/v1beta1 PostgresCluster', restore(true)],
    ['volsync.backube/v1alpha1 ReplicationDestination', { restic: { destinationPVC: 'wiki' } }],
    ['pgv2.percona.com/v2 PerconaPGCluster', { dataSource: { pgbackrest: {} } }],
  ])('when it is made: %s', (kind, spec) => {
    expect(after(world, applying(make(`${kind} shop/march`, { spec }), true))).toEqual(asked);
  });

  test('when a field says so, and not once it has said so', () => {
    const database = (ensure: string) => make('postgresql.cnpg.io/v1 Database shop/app', { spec: { ensure } });
    const [present, absent] = [database('present'), database('absent')];
    expect(after([...world, present], patching(present, { spec: { ensure: 'absent' } }))).toEqual(asked);
    expect(after([...world, absent], patching(absent, { spec: { owner: 'app' } }))).toEqual([]);
  });
});

test('a custom resource may delete what is in a namespace that it no longer names', () => {
  const set = make('fluxcd.controlplane.io/v1 ResourceSet flux-system/tenants', {
    spec: { inputs: [{ tenant: 'shop' }] },
  });
  expect(after([set, ...claimed('uploads', 'Delete')], patching(set, { spec: { inputs: [] } }))).toEqual([
    'PersistentVolumeClaim shop/uploads: unknown, maybe',
  ]);
});

test.each([
  ['postgresql.cnpg.io/v1 Cluster', 'cnpg.io/cluster', 0],
  ['kafka.strimzi.io/v1beta2 Kafka', 'strimzi.io/cluster', 1],
])(
  'a new %s over claims whose disks are kept is a question only if its operator was not tried',
  (kind, label, count) => {
    const world = claimed('orders-1', 'Retain', { labels: { [label]: 'orders' } });
    expect(after(world, applying(make(`${kind} shop/orders`), true))).toHaveLength(count);
  },
);

test.each([
  ['has its name', 'cdi.kubevirt.io/v1beta1 DataVolume shop/vm-root', {}, 1],
  [
    'names it in its spec',
    'kubevirt.io/v1 VirtualMachine shop/box',
    { dataVolumeTemplates: [{ metadata: { name: 'vm-root' } }] },
    1,
  ],
  ['has a part of its name', 'example.com/v1 Machine shop/vm', {}, 1],
  ['has another name', 'cdi.kubevirt.io/v1beta1 DataVolume shop/root-vm', {}, 0],
  ['lies in another namespace', 'cdi.kubevirt.io/v1beta1 DataVolume blog/vm-root', {}, 0],
  ['has nothing to do with volumes', 'cert-manager.io/v1 Certificate shop/vm-root', {}, 0],
])('a kept volume waits for its claim, and a new custom resource %s', (_, what, spec, count) => {
  const claimRef = { namespace: 'shop', name: 'vm-root' };
  const volume = make('v1 PersistentVolume old', { spec: { persistentVolumeReclaimPolicy: 'Retain', claimRef } });
  const found = after([volume], applying(make(what, { spec }), true));
  expect(found.filter((one) => one === 'PersistentVolume old: unknown, maybe')).toHaveLength(count);
});

test.each([
  [{ 'cdi.kubevirt.io/storage.import.endpoint': 'https://example.org/a.img' }, 'pv-vm', 1],
  [{ 'k8s.io/CloneRequest': 'images/golden' }, 'pv-vm', 1],
  [{ 'k8s.io/CloneRequest': 'images/golden' }, undefined, 0],
  [{ 'k8s.io/CloneRequest': 'images/golden', 'cdi.kubevirt.io/storage.pod.phase': 'Succeeded' }, 'pv-vm', 0],
])('a new claim with %j, on volume %s, may be filled again', (annotations, volumeName, count) => {
  const one = make('v1 PersistentVolumeClaim shop/vm');
  const claim = { ...one, metadata: { ...one.metadata, annotations }, spec: { ...(volumeName && { volumeName }) } };
  expect(after([], applying(claim, true))).toHaveLength(count);
});
