import { describe, expect, it } from 'vitest';
import { AUTO_MODE_EBS } from '../../src/inventory/volume-handle.ts';
import { AUTO_MODE_TAG } from '../../src/model/owner-tags.ts';
import { claimObject, nodeObject, pvObject } from '../inventory/objects.ts';
import { AFTER, BEFORE, claim, disk, look, OWN_TAGS, readyPod, WELL, wrongIn } from './shop.ts';

describe.each([
  ['elasticsearch.k8s.elastic.co/v1', 'Elasticsearch', 'elasticsearch-data-db-es-b-0', 'elasticsearch-data-db-es-a-0'],
  ['postgresql.cnpg.io/v1', 'Cluster', 'db-1', 'db-2'],
  ['acid.zalan.do/v1', 'postgresql', 'pgdata-db-0', 'pgdata-db-1'],
])('a database of %s runs beside an unused claim', (apiVersion, kind, used, idle) => {
  it.each([
    ['that came back', [AFTER, AFTER], {}, 1],
    ['that a person has left out', [AFTER, AFTER], { 'drctl/left-out': 'true' }, 0],
    ['that is marked as a replica', [AFTER, AFTER], { 'cnpg.io/instanceRole': 'replica' }, kind === 'Cluster' ? 0 : 1],
    ['that was there before, like the used one', [BEFORE, BEFORE], {}, 0],
    ['that was there before, while the used one is new', [BEFORE, AFTER], {}, 1],
  ])('%s', async (_, [createdAt = '', usedSince = ''], labels, count) => {
    const other = claimObject({ name: idle, createdAt });
    const pod = { ...readyPod('db-0'), spec: { volumes: [{ persistentVolumeClaim: { claimName: used } }] } };
    const objects = [
      pod,
      claimObject({ name: used, createdAt: usedSince }),
      { ...other, metadata: { ...other.metadata, labels } },
    ];
    const files = [
      { path: '/m/db.yaml', text: JSON.stringify({ apiVersion, kind, metadata: { name: 'db' }, spec: {} }) },
    ];
    const found = wrongIn(await look({ objects, files }, ['/m']));
    expect(found.filter((one) => one.includes(`runs without claim ${idle}`))).toHaveLength(count);
  });
});

it.each([
  ['only its primary', ['db-1'], /has pods for 1 of the 2 instances/],
  ['its primary, and a Job that fills the replica', ['db-1', 'db-2-join-x7'], /has pods for 1 of the 2 instances/],
  ['its primary, beside an evicted replica', ['db-1', 'db-3'], /has pods for 1 of the 2 instances/],
  ['both', ['db-1', 'db-2'], /^$/],
])('a database of two instances runs %s', async (_, names, text) => {
  const pods = names.map((name) => ({
    ...readyPod(name),
    ...(name === 'db-3' && { status: { phase: 'Failed' } }),
    spec: { volumes: [{ persistentVolumeClaim: { claimName: name.slice(0, 4) } }] },
  }));
  const objects = [...pods, ...['db-1', 'db-1-wal', 'db-2', 'db-3'].map((name) => claimObject({ name }))];
  const cluster = {
    apiVersion: 'postgresql.cnpg.io/v1',
    kind: 'Cluster',
    metadata: { name: 'db' },
    spec: { instances: 2 },
  };
  const found = await look({ objects, files: [{ path: '/m/db.yaml', text: JSON.stringify(cluster) }] }, ['/m']);
  expect(
    wrongIn(found)
      .filter((one) => one.includes('instances'))
      .join(),
  ).toMatch(text);
});

it.each([
  [[], 1],
  [[readyPod('pool-0')], 0],
  [[{ ...readyPod('debug'), spec: {} }], 1],
])('a resource with a claim template has no claim yet (%#)', async (objects, count) => {
  const spec = { pools: [{ volumeClaimTemplate: {} }] };
  const text = JSON.stringify({ apiVersion: 'minio.min.io/v2', kind: 'Tenant', metadata: { name: 'store' }, spec });
  const found = wrongIn(await look({ objects, files: [{ path: '/m/store.yaml', text }] }, ['/m']));
  expect(found.filter((one) => one.includes('No pod runs for Tenant'))).toHaveLength(count);
});

const heldBy = (instance: string) => ({ attachments: [{ instance, state: 'attached' }] });

it.each([
  ['another node has', 'ebs.csi.aws.com', heldBy('i-0b'), /attached to i-0b \(node node-b\)/],
  ['its own node has', AUTO_MODE_EBS, heldBy('i-0a'), /^$/],
  ['lacks the tag of Auto Mode', AUTO_MODE_EBS, {}, /create-tags --resources vol-0/],
  ['has that tag', AUTO_MODE_EBS, { tags: { [AUTO_MODE_TAG]: 'new' } }, /^$/],
  ['needs no such tag', 'ebs.csi.aws.com', {}, /^$/],
])('a pod waits for a disk that %s', async (_, driver, more, text) => {
  const ready = readyPod('db-0');
  const pod = { ...ready, spec: { ...(ready['spec'] as object), nodeName: 'node-a' }, status: { phase: 'Pending' } };
  const volume = pvObject({ claim: 'shop/data-db-0', uid: 'new', phase: 'Bound', driver });
  const found = await look({
    objects: [claim, volume, pod, nodeObject(), nodeObject('node-b')],
    volumes: [disk('vol-0', more)],
  });
  expect(
    wrongIn(found)
      .filter((one) => one.includes('waits on node'))
      .join(),
  ).toMatch(text);
});

it.each([
  ['is attached there', heldBy('i-0a'), 0],
  ['is attached nowhere', { state: 'available' }, 1],
  ['is in use on a machine that EC2 does not name', {}, 0],
  ['another machine has', heldBy('i-0b'), 1],
])('a Ready pod with a disk that %s', async (_, more, count) => {
  const ready = readyPod('db-0');
  const pod = { ...ready, spec: { ...(ready['spec'] as object), nodeName: 'node-a' } };
  const volume = pvObject({ claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });
  const found = await look({ objects: [claim, volume, pod, nodeObject()], volumes: [disk('vol-0', more)] });
  expect(wrongIn(found).filter((one) => one.includes('is not attached there'))).toHaveLength(count);
});

it.each([
  ['primary', 1],
  ['replica', 0],
])('a %s that a person has left out counts as %i loss', async (role, count) => {
  const left = claimObject({ name: 'db-3', createdAt: AFTER });
  const objects = [
    { ...readyPod('db-1'), spec: { volumes: [{ persistentVolumeClaim: { claimName: 'db-1' } }] } },
    claimObject({ name: 'db-1' }),
    { ...left, metadata: { ...left.metadata, labels: { 'drctl/left-out': 'true', 'cnpg.io/instanceRole': role } } },
  ];
  const text = JSON.stringify({ apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', metadata: { name: 'db' } });
  const found = await look({ objects, files: [{ path: '/m/db.yaml', text }] }, ['/m']);
  expect(found.filter(({ exchanged }) => exchanged?.includes('runs without db-3'))).toHaveLength(count);
});

it.each([
  [
    'its disk names another claim',
    [disk('vol-0', { tags: { ...OWN_TAGS, 'drctl/last-claim': 'blog/data-db-0' } })],
    'seen claim blog/data-db-0',
  ],
  [
    'an older disk names the claim',
    [
      disk('vol-0', { tags: OWN_TAGS }),
      disk('vol-7', { createTime: '2025-01-01T00:00:00Z', tags: { 'drctl/last-claim': 'shop/data-db-0' } }),
    ],
    'seen it on vol-7',
  ],
])('a claim is in doubt where the note on %s, until a person chooses', async (_, volumes, text) => {
  expect(wrongIn(await look({ ...WELL, volumes })).join()).toContain(text);
  const chosen = { chosen: ['shop/data-db-0'], choices: { 'shop/data-db-0': 'vol-0' } };
  expect(wrongIn(await look({ ...WELL, volumes }, [], chosen))).toEqual([]);
});

it.each([
  ['was made again', AFTER, 'i-0a', 1],
  ['is the old one', BEFORE, 'i-0a', 0],
  ['was made again, and whose disk is not attached yet', AFTER, 'i-0b', 0],
])('a pod does not start on a PersistentVolume that %s', async (_, creationTimestamp, instance, count) => {
  const ready = readyPod('db-0');
  const pod = { ...ready, spec: { ...(ready['spec'] as object), nodeName: 'node-a' }, status: { phase: 'Pending' } };
  const volume = pvObject({ claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });
  const objects = [claim, { ...volume, metadata: { ...volume.metadata, creationTimestamp } }, pod, nodeObject()];
  const found = wrongIn(await look({ objects, volumes: [disk('vol-0', heldBy(instance))] }));
  expect(found.filter((one) => one.includes('was made again, for ext4'))).toHaveLength(count);
});
