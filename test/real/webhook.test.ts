import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, inject, test, vi } from 'vitest';
import { applyObject, createObject, scaleObject } from '../../src/changes/index.ts';
import { CONSEQUENCE_RULES, foresightOf } from '../../src/consequences/index.ts';
import type { Change } from '../../src/model/change.ts';
import type { Json } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { createCertificates } from '../../src/sandbox/control/certificates.ts';
import { openWorld, systemClock, type World } from '../../src/world/index.ts';
import { clientOf, type Client } from '../cluster/client.ts';

/** A real mutating webhook. It sees only the objects of this namespace, and the volumes that are named after it. */
const place = `webhook-${process.pid}`;
const WEBHOOKS = '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations';
const made: string[] = [];
let client: Client;
let outside: World;
let server: Server;

const DELETES = { whenScaled: 'Delete', whenDeleted: 'Retain' };

/** By `resource name`: what the webhook writes. It gives all other objects a note. */
const MUTATIONS: Record<string, object> = {
  [`persistentvolumes ${place}-new`]: { op: 'add', path: '/spec/persistentVolumeReclaimPolicy', value: 'Delete' },
  'persistentvolumeclaims owned': {
    op: 'add',
    path: '/metadata/ownerReferences',
    value: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'no-such-uid' }],
  },
  'statefulsets again': { op: 'add', path: '/spec/persistentVolumeClaimRetentionPolicy', value: DELETES },
  'statefulsets/scale db': { op: 'add', path: '/spec/replicas', value: 0 },
};
const NOTE = { op: 'add', path: '/metadata/annotations', value: { 'example.org/seen': 'yes' } };

interface Review {
  readonly request: { uid: string; name: string; subResource?: string; resource: { resource: string } };
}

function answerTo({ request }: Review): object {
  const resource = [request.resource.resource, request.subResource ?? []].flat().join('/');
  const patch = Buffer.from(JSON.stringify([MUTATIONS[`${resource} ${request.name}`] ?? NOTE])).toString('base64');
  const response = { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch };
  return { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response };
}

async function startWebhook(): Promise<void> {
  const { ca, cert, key } = await createCertificates();
  server = createServer({ cert, key }, (request, response) => {
    void json(request).then((review) => {
      response.setHeader('content-type', 'application/json').end(JSON.stringify(answerTo(review as Review)));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const webhook = {
    name: 'mutates.example.org',
    clientConfig: { url, caBundle: Buffer.from(ca).toString('base64') },
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: ['*', '*/scale'] }],
    matchConditions: [
      {
        name: 'own',
        expression: `request.dryRun && (request.?namespace.orValue('') == '${place}' || request.?name.orValue('').startsWith('${place}'))`,
      },
    ],
  };
  await create(WEBHOOKS, { metadata: { name: place }, webhooks: [webhook] });
}

function create(path: string, object: { metadata: { name: string }; [field: string]: unknown }): Promise<KubeObject> {
  made.unshift(`${path}/${object.metadata.name}`);
  return client.expect<KubeObject>('POST', path, object);
}

function inPlace(apiVersion: string, kind: string, name: string, rest: object): KubeObject {
  return { apiVersion, kind, metadata: { name, namespace: place }, ...rest };
}

const SIZE = { accessModes: ['ReadWriteOnce'], storageClassName: place };
const claimSpec = { ...SIZE, resources: { requests: { storage: '1Gi' } } };
const claim = (name: string) => inPlace('v1', 'PersistentVolumeClaim', name, { spec: claimSpec });

function volume(name: string, policy: string, more: object = {}): KubeObject {
  const csi = { driver: 'example.org', volumeHandle: name };
  const spec = { ...SIZE, capacity: { storage: '1Gi' }, csi, persistentVolumeReclaimPolicy: policy, ...more };
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `${place}-${name}` }, spec };
}

function pods(name: string, more: object = {}): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: 'example/any' }] } };
  return { spec: { selector: { matchLabels: labels }, template, ...more } };
}

function set(name: string, more: object): KubeObject {
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claimSpec }];
  return inPlace('apps/v1', 'StatefulSet', name, pods(name, { volumeClaimTemplates, ...more }));
}

/** A claim whose disk goes with it. */
async function bound(name: string): Promise<void> {
  const path = `/api/v1/namespaces/${place}/persistentvolumeclaims`;
  await create('/api/v1/persistentvolumes', volume(name, 'Delete', { claimRef: { namespace: place, name } }));
  await create(path, claim(name));
  const isBound = async () => expect(await client.expect('GET', `${path}/${name}`)).toMatchObject(BOUND);
  await vi.waitFor(isBound, SOON);
}

const BOUND = { status: { phase: 'Bound' } };
/** A new webhook takes a moment to be in force. */
const SOON = { timeout: 30_000, interval: 250 };

const making = (manifest: KubeObject): Change => createObject({ endpoint: 'cluster', manifest });

async function foreseen(change: Change): Promise<string[]> {
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([change], outside.world);
  return found.map(({ data, object, through }) => `${data} ${object.name}: ${through}`);
}

beforeAll(async () => {
  const cluster = inject('cluster');
  client = clientOf(cluster, 'admin');
  const access = { kubeconfig: cluster.users.admin.kubeconfig, context: 'admin' };
  outside = await openWorld({ target: { name: 'real', cluster: access }, version: 'test', clock: systemClock });
  await create('/api/v1/namespaces', { metadata: { name: place } });
  await startWebhook();
  await vi.waitUntil(async () => (await foreseen(making(volume('new', 'Retain')))).length > 0, SOON);
}, 60_000);

afterAll(async () => {
  for (const path of made) await client.request('DELETE', path);
  server.closeAllConnections();
  server.close();
  await client.close();
  await outside.close();
});

test('fact 87: a new volume is refused where a webhook would give it policy Delete', async () => {
  const [loss] = await foreseen(making(volume('new', 'Retain')));
  expect(loss).toMatch(/^lost .*spec.persistentVolumeReclaimPolicy: Retain → Delete/);
  expect(loss).toContain(`MutatingWebhookConfiguration ${place}`);
});

test('a claim that is made by an apply is refused where a webhook would give it an owner', async () => {
  const manifest = claim('owned');
  const after = manifest as unknown as Json;
  const change = applyObject({ endpoint: 'cluster', manifest, force: false, before: null, after, risk: 'safe' });
  expect((await foreseen(change))[0]).toMatch(/^lost owned: .*would not store this as drctl sends it/);
});

test('a set that is made again is refused where a webhook would have the claim of an earlier member deleted', async () => {
  await bound('data-again-1');
  const found = await foreseen(making(set('again', { replicas: 1 })));
  expect(found.join('\n')).toMatch(/^(?:lost|unknown) data-again-1: the API server would not store this/m);
}, 60_000);

test('more members are refused where a webhook would make it none, and their claims would go', async () => {
  await bound('data-db-0');
  const path = `/apis/apps/v1/namespaces/${place}/statefulsets`;
  await create(path, set('db', { replicas: 1, persistentVolumeClaimRetentionPolicy: DELETES }));
  const object = {
    endpoint: 'cluster',
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    namespace: place,
    name: 'db',
  } as const;
  const found = await foreseen(scaleObject({ object, from: 1, to: 2 }));
  expect(found.join('\n')).toMatch(/^lost data-db-0: .*spec.replicas: 2 → 0/m);
}, 60_000);

test.each([
  ['volume', volume('other', 'Retain')],
  ['claim', claim('other')],
  ['Namespace', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: `${place}-other` } }],
  ['StatefulSet', set('other', { replicas: 1 })],
  ['Deployment', inPlace('apps/v1', 'Deployment', 'web', pods('web'))],
  ['Service', inPlace('v1', 'Service', 'web', { spec: { ports: [{ port: 80 }] } })],
])('the defaults of a new %s, and a note of a webhook, add no danger', async (_, manifest) => {
  expect((await foreseen(making(manifest))).filter((one) => one.includes('would not store'))).toEqual([]);
});
