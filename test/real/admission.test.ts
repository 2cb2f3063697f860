import { afterAll, beforeAll, expect, inject, test, vi } from 'vitest';
import { KINDS, patchObject } from '../../src/changes/index.ts';
import { CONSEQUENCE_RULES, foresightOf } from '../../src/consequences/index.ts';
import type { Change } from '../../src/model/change.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { openWorld, systemClock, type World } from '../../src/world/index.ts';
import { clientOf, type Client } from '../cluster/client.ts';

/** Real mutating admission, by policies that concern only the objects with this label. */
const place = `admission-${process.pid}`;
const labels = { [place]: 'mutated' };
const ADMISSION = '/apis/admissionregistration.k8s.io/v1';
const VOLUMES = '/api/v1/persistentvolumes';
const SETS = `/apis/apps/v1/namespaces/${place}/statefulsets`;
const made: string[] = [];
let client: Client;
let outside: World;

async function create(path: string, name: string, rest: object, marked = true): Promise<KubeObject> {
  made.unshift(`${path}/${name}`);
  return client.expect<KubeObject>('POST', path, { metadata: { name, ...(marked && { labels }) }, ...rest });
}

async function mutate(group: string, resource: string, expression: string): Promise<void> {
  const name = `${place}-${resource}`;
  const resourceRules = [{ apiGroups: [group], apiVersions: ['*'], operations: ['UPDATE'], resources: [resource] }];
  const matchConstraints = { resourceRules, objectSelector: { matchLabels: labels } };
  const mutations = [{ patchType: 'JSONPatch', jsonPatch: { expression } }];
  const spec = { matchConstraints, mutations, reinvocationPolicy: 'Never' };
  await create(`${ADMISSION}/mutatingadmissionpolicies`, name, { spec });
  await create(`${ADMISSION}/mutatingadmissionpolicybindings`, name, { spec: { policyName: name } });
}

function volume(name: string, policy: string, marked = true): Promise<KubeObject> {
  const csi = { driver: 'example.org', volumeHandle: name };
  const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], storageClassName: place, csi };
  return create(VOLUMES, `${place}-${name}`, { spec: { ...spec, persistentVolumeReclaimPolicy: policy } }, marked);
}

function patchOf({ apiVersion, kind, metadata }: KubeObject, before: JsonObject, after: JsonObject): Change {
  const { name, namespace } = metadata;
  const object = { endpoint: 'cluster' as const, apiVersion, kind, name, ...(namespace && { namespace }) };
  return patchObject({ object, type: 'merge', patch: after, before, after, risk: 'safe' });
}

const noting = (object: KubeObject): Change =>
  patchOf(object, { metadata: { annotations: { note: null } } }, { metadata: { annotations: { note: 'a' } } });

async function lossesOf(change: Change): Promise<string[]> {
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([change], outside.world);
  return found.flatMap(({ data, through }) => (data === 'lost' ? through : []));
}

let kept: KubeObject;
let unkept: KubeObject;
let set: KubeObject;

beforeAll(async () => {
  const cluster = inject('cluster');
  client = clientOf(cluster, 'admin');
  const access = { kubeconfig: cluster.users.admin.kubeconfig, context: 'admin' };
  outside = await openWorld({ target: { name: 'real', cluster: access }, version: 'test', clock: systemClock });
  await create('/api/v1/namespaces', place, {});
  [kept, unkept] = [await volume('kept', 'Retain'), await volume('unkept', 'Delete')];
  const template = { metadata: { labels }, spec: { containers: [{ name: 'db', image: 'example/any' }] } };
  set = await create(SETS, 'db', { spec: { replicas: 0, selector: { matchLabels: labels }, template } });
  await mutate(
    '',
    'persistentvolumes',
    "[JSONPatch{op: 'add', path: '/spec/persistentVolumeReclaimPolicy', value: 'Delete'}]",
  );
  await mutate(
    'apps',
    'statefulsets',
    "[JSONPatch{op: 'add', path: '/spec/persistentVolumeClaimRetentionPolicy/whenScaled', value: 'Delete'}]",
  );
}, 60_000);

afterAll(async () => {
  for (const path of made) await client.request('DELETE', path);
  await client.close();
  await outside.close();
});

/** A new policy takes a moment to be in force. */
const SOON = { timeout: 30_000, interval: 250 };

test('fact 87: a note on a kept volume is refused where a policy would give it policy Delete', async () => {
  await vi.waitFor(async () => expect(await lossesOf(noting(kept))).toHaveLength(1), SOON);
  const [through] = await lossesOf(noting(kept));
  expect(through).toContain('spec.persistentVolumeReclaimPolicy: Retain → Delete');
  expect(through).toContain(`MutatingAdmissionPolicy ${place}-persistentvolumes`);
});

test('a note on a StatefulSet is refused where a policy would have its claims deleted', async () => {
  await vi.waitFor(async () => expect((await lossesOf(noting(set))).join()).toContain('Retain → Delete'), SOON);
});

test('nothing is foreseen for a volume that the policy does not select', async () => {
  expect(await lossesOf(noting(await volume('other', 'Retain', false)))).toEqual([]);
});

test('a patch that the policy takes back counts as not performed', async () => {
  const policy = (persistentVolumeReclaimPolicy: string) => ({ spec: { persistentVolumeReclaimPolicy } });
  const change = patchOf(unkept, policy('Delete'), policy('Retain'));
  const grant = { run: 'run', step: 'retain', changeId: 'one', epoch: 1, check: () => Promise.resolve() };
  const outlet = outside.door.open({ ...grant, beganAt: systemClock.monotonic(), signal: AbortSignal.any([]) });
  await expect(KINDS.get(change.kind)?.perform(change, outlet)).rejects.toMatchObject({
    sendFailure: 'not-performed',
    reason: expect.stringContaining('did not store it') as string,
  });
});
