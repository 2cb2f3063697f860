import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { RESOURCES } from '../../src/sandbox/controllers/resources.ts';
import type { ApiClient, Json, KubeObject } from '../../src/sandbox/types.ts';
import { adminOf } from './admin.ts';
import { assertCode, ended, folder, Place, until } from './program.ts';
import { documentOf } from './runs.ts';

const MANIFESTS = `
{apiVersion: v1, kind: Namespace, metadata: {name: blog}}
---
{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: blog}, stringData: {user: a}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: blog}, data: {size: '1'}}
---
{apiVersion: v1, kind: Service, metadata: {name: db, namespace: blog}, spec: {selector: {app: db}, ports: [{port: 80}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: blog}
spec:
  serviceName: db
  replicas: 1
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: db
          image: sandbox/ledger:1
          envFrom: [{secretRef: {name: login}}, {configMapRef: {name: settings}}]
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: gp3, resources: {requests: {storage: 1Gi}}}
`;

/** Its last step waits for the test. So something can go wrong after every step has looked, and before the last look. */
const RUNBOOK = `
apiVersion: drctl/v1
kind: Runbook
metadata: {name: blog, title: Bring the blog back, owners: [test]}
useWhen: a test asks for it
objectives: {rto: 1h}
phases:
  - id: all
    steps:
      - {id: rebind, uses: pv/rebind, with: {namespace: blog, manifests: manifests}, gate: {confirm: true}}
      - id: wait
        uses: shell/run
        with: {argv: [sh, -c, 'touch waits; until [ -e go ]; do sleep 0.05; done']}
        gate: {confirm: true}
`;

let place: Place;
let api: ApiClient;
let home: string;
let start: string;
let volume: string;

const objects = parseAllDocuments(MANIFESTS).map((one) => one.toJS() as KubeObject);
const resourceOf = (kind: string) => ({
  group: kind === 'StatefulSet' ? 'apps' : '',
  version: 'v1',
  resource: `${kind.toLowerCase()}s`,
});
const objectOf = (kind: string) => objects.find((one) => one.kind === kind) as KubeObject;
const make = (kind: string) => () => api.create(resourceOf(kind), objectOf(kind));
const remove = (kind: string) => () => api.delete(resourceOf(kind), objectOf(kind).metadata.name ?? '', 'blog');
const patch = (kind: string, name: string, body: Json) => () =>
  api.patch(resourceOf(kind), name, 'blog', 'merge', body);
const patchVolume = (body: Json) => api.patch(RESOURCES.volumes, volume, undefined, 'merge', body);
const says = async (kind: string, name: string, text: string): Promise<boolean> =>
  JSON.stringify(await api.get(resourceOf(kind), name, 'blog').catch(() => 'gone')).includes(text);
const runs = () => until('the database to run', () => says('StatefulSet', 'db', '"readyReplicas":1'));
const noFault = () => place.control.call('faults.clear');

/** The claim is deleted with its pod, and the StatefulSet makes it again. */
async function remakeClaim(): Promise<void> {
  await patch('StatefulSet', 'db', { spec: { replicas: 0 } })();
  await api.delete(resourceOf('PersistentVolumeClaim'), 'data-db-0', 'blog');
  await until('the claim to be gone', () => says('PersistentVolumeClaim', 'data-db-0', '"gone"'));
  await patch('StatefulSet', 'db', { spec: { replicas: 1 } })();
  await until('the claim to be bound', () => says('PersistentVolumeClaim', 'data-db-0', '"phase":"Bound"'));
  await runs();
}

async function backOnOldVolume(): Promise<void> {
  await patchVolume({ spec: { claimRef: { uid: null, resourceVersion: null } } });
  await remakeClaim();
}

const PENDING = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'uploads', namespace: 'blog' },
  spec: { accessModes: ['ReadWriteOnce'], volumeName: 'none', resources: { requests: { storage: '1Gi' } } },
};

type Deed = () => Promise<unknown>;

const REASONS: readonly (readonly [reason: string, said: RegExp, cause: Deed, mend: Deed])[] = [
  ['a claim is on a new, empty volume', /data-db-0 .* made as a new, empty disk/, remakeClaim, backOnOldVolume],
  [
    'a claim is not Bound',
    /Claim blog\/uploads is Pending/,
    () => api.create(resourceOf('PersistentVolumeClaim'), PENDING),
    () => api.delete(resourceOf('PersistentVolumeClaim'), 'uploads', 'blog'),
  ],
  [
    'EC2 refuses to show the disk',
    /cannot see EC2 volumes/,
    () => place.fault({ verb: 'DescribeVolumes' }, { status: { code: 403 } }),
    noFault,
  ],
  [
    'the pods may not be listed',
    /cannot see all pods/,
    () => place.fault({ resource: 'pods' }, { status: { code: 403 } }),
    noFault,
  ],
  ['a workload is missing', /db is in the manifests, and is not there/, remove('StatefulSet'), make('StatefulSet')],
  [
    'a workload is stopped',
    /db runs no pod/,
    patch('StatefulSet', 'db', { spec: { replicas: 0 } }),
    patch('StatefulSet', 'db', { spec: { replicas: 1 } }),
  ],
  ['a Secret is missing', /Secret.*login/, remove('Secret'), make('Secret')],
  ['a ConfigMap is missing', /ConfigMap.*settings/, remove('ConfigMap'), make('ConfigMap')],
  ['a Service is missing', /Service blog\/db/, remove('Service'), make('Service')],
  [
    'a Service selects no pod',
    /selects no pod/,
    patch('Service', 'db', { spec: { selector: { app: 'other' } } }),
    patch('Service', 'db', { spec: { selector: { app: 'db' } } }),
  ],
];

beforeAll(async () => {
  place = await Place.open();
  home = folder(place.program, 'blog');
  writeFileSync(join(home, 'blog.yaml'), RUNBOOK);
  writeFileSync(join(folder(place.program, 'blog/manifests'), 'all.yaml'), MANIFESTS);
  api = await adminOf(place);
  for (const { kind = '' } of objects) await make(kind)();
  await runs();
  const claim = await api.get(resourceOf('PersistentVolumeClaim'), 'data-db-0', 'blog');
  volume = (claim['spec'] as { volumeName: string }).volumeName;
  await patchVolume({ spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  await sleep(1100);
  start = new Date().toISOString();
  await sleep(1100);
  await place.control.call('snapshot', { name: 'broken' });
}, 60_000);

afterAll(() => place.close());

test.each(REASONS)(
  'NOT PROVEN while %s; proven by resume alone once that is over',
  async (_, said, cause, mend) => {
    await place.reset();
    api = await adminOf(place);
    for (const name of ['waits', 'go']) rmSync(join(home, name), { force: true });
    const flags = ['--target', 'sandbox', '--incident-start', start, '--yes', '--json'];
    const running = ended(place.start(['run', join(home, 'blog.yaml'), ...flags], { timeout: 150_000 }));
    await until('the last step to begin', () => existsSync(join(home, 'waits')));
    await cause();
    writeFileSync(join(home, 'go'), '');
    const paused = await running;
    assertCode(paused, 4);
    const { run, waitingFor, because } = documentOf(paused);
    expect(waitingFor).toEqual(['proof']);
    expect(because).toMatch(said);

    await mend();
    assertCode(await place.run(['resume', run, '--json'], { timeout: 150_000 }), 0);
    expect(place.changes()).toEqual([]);
  },
  300_000,
);
