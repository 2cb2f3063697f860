import { expect, it } from 'vitest';
import { holdersOf } from '../../src/actions/holding.ts';
import { holdsText } from '../../src/cli/render/holds.ts';
import { ownClusterOf, type Target } from '../../src/model/target.ts';
import { standingHolds } from '../../src/operations/standing-holds.ts';
import type { Door } from '../../src/ports/door.ts';
import type { KubeObject, ReadWorld } from '../../src/ports/read-world.ts';
import { DrctlError } from '../../src/model/errors.ts';
import { stillWorld } from '../inventory/still-world.ts';

const cluster = { kubeSystemUid: 'east-000-1', server: 'https://east.example' };
const EAST: Target = {
  name: 'east',
  class: 'staging',
  cluster: { kubeconfig: '/k', context: 'east' },
  pinned: { cluster, servers: [cluster.server], pinnedAt: '2026-01-01T00:00:00Z' },
};

const held = (kind: string, name: string, annotations: Record<string, string>, spec: object = {}): KubeObject => ({
  apiVersion: 'x/v1',
  kind,
  metadata: { name, namespace: 'ns', uid: `${kind}-${name}`, annotations },
  spec,
});
const STAMP = { run: 'run-1', at: '2026-12-17T18:00:00.000Z' };
const mark = (by: string): string => JSON.stringify({ by, ...STAMP });

const lookAt = (world: ReadWorld) =>
  standingHolds(EAST, {
    openWorld: () => Promise.resolve({ world, door: {} as Door, close: () => Promise.resolve() }),
  });

it('finds whatever drctl holds by the marks on it, with who, since when and what lets it go', async () => {
  const objects = [
    held('Application', 'shop', {
      'drctl/freeze': '{"automated":{}}',
      'holder.drctl/east-000': mark('east/freeze'),
      'holder.drctl/west-000': mark('west/freeze'),
    }),
    held('Application', 'old', { 'drctl/freeze': '{"automated":{},"by":"east/freeze"}' }),
    held('Application', 'back', { 'drctl/freeze': '{"by":"east/freeze"}' }, { syncPolicy: { automated: {} } }),
    held('Application', 'free', {}),
    held('StatefulSet', 'db', { 'drctl/rebind-replicas': '3', 'holder.drctl/here': mark('rebind') }, { replicas: 0 }),
    held('StatefulSet', 'started', { 'drctl/rebind-replicas': '3' }, { replicas: 3 }),
    held(
      'Schedule',
      'hourly',
      { 'drctl/held': '{"paused":null}', 'holder.drctl/east-000': mark('east/schedules') },
      { paused: true, template: { includedNamespaces: ['shop'] } },
    ),
  ];
  const start = 'drctl run end-protection --target east';
  const scale =
    'drctl if-safe kubectl --kubeconfig /k --context east -n ns scale statefulset/db --replicas=3 # once "drctl volumes --target east" shows each claim on the volume with its data';
  expect(await lookAt(stillWorld({ objects }))).toEqual({
    target: 'east',
    unseen: [],
    tagged: { disks: [] },
    holds: [
      { object: 'Application ns/shop', by: 'east/freeze', ...STAMP, own: true, command: start },
      { object: 'Application ns/shop', by: 'west/freeze', ...STAMP, cluster: 'west-000', own: false },
      { object: 'Application ns/old', by: 'east/freeze', own: true, command: start },
      {
        object: 'Application ns/back',
        by: 'east/freeze',
        own: true,
        acts: true,
        command: start,
        stop: expect.stringContaining(
          `patch applications.x back --type=merge -p '{"spec":{"syncPolicy":{"automated":null}}}'`,
        ),
      },
      {
        object: 'Schedule ns/hourly',
        by: 'east/schedules',
        ...STAMP,
        own: true,
        command: `${start} --param namespace=shop`,
      },
      { object: 'StatefulSet ns/db', by: 'rebind', ...STAMP, own: true, command: scale },
    ],
  });
});

it('says where Argo CD and each Velero live, or the command would not reach them', async () => {
  const holder = { 'holder.drctl/east-000': JSON.stringify({ by: 'east/x', for: 'shop' }) };
  const storage = (namespace: string): KubeObject => ({
    apiVersion: 'velero.io/v1',
    kind: 'BackupStorageLocation',
    metadata: { name: 'default', namespace, uid: namespace, annotations: { 'drctl/held': '{}', ...holder } },
    spec: { accessMode: 'ReadOnly' },
  });
  const application = {
    ...held('Application', 'shop', { 'drctl/freeze': '{}', ...holder }),
    status: { controllerNamespace: 'gitops' },
  };
  const commandsFor = async (...objects: KubeObject[]) =>
    holdsText(await lookAt(stillWorld({ objects })), 200)
      .split('\n')
      .flatMap((line) => /^drctl run end-protection --target east(.*) --param namespace=shop$/.exec(line)?.[1] ?? []);
  expect(await commandsFor(storage('velero'), storage('offsite'))).toEqual(['', ' --param veleroNamespace=offsite']);
  expect(await commandsFor(application, storage('oadp'))).toEqual([
    ' --param argocdNamespace=gitops --param veleroNamespace=oadp',
  ]);
});

it('what was stopped for the cluster that the target named before starts only on the word that this is gone', async () => {
  const marks = {
    'drctl/freeze': '{}',
    'holder.drctl/0ld0ld00.shop': JSON.stringify({ by: 'east/freeze', for: 'shop' }),
  };
  const [hold] = (await lookAt(stillWorld({ objects: [held('Application', 'shop', marks)] }))).holds;
  expect(hold?.command).toContain('--param namespace=shop --lost-cluster 0ld0ld00 # only if');
  const isOurs = (lost: string[]) =>
    holdersOf(marks, undefined, {
      target: 'east',
      about: 'shop',
      cluster: { uid: 'east-000-1', servers: [], hasArgocd: true, lost },
    }).ours;
  expect([[], ['prod'], ['0ld0ld00']].map(isOurs)).toEqual([false, false, true]);
  const west = { uid: 'west-000-1', servers: [], hasArgocd: true, lost: ['0ld0ld00'] };
  expect(holdersOf(marks, undefined, { target: 'west', about: 'shop', cluster: west }).ours).toBe(false);
});

it('finds an operator that is paused, and says what lets it go on', async () => {
  const field = 'eck.k8s.elastic.co/managed';
  const marks = { [field]: 'false', 'drctl/held': `{"${field}":null}`, 'holder.drctl/here': mark('rebind') };
  const search = { ...held('Elasticsearch', 'search', marks), apiVersion: 'elasticsearch.k8s.elastic.co/v1' };
  expect((await lookAt(stillWorld({ objects: [search] }))).holds).toEqual([
    {
      object: 'Elasticsearch ns/search',
      by: 'rebind',
      ...STAMP,
      own: true,
      command: `kubectl --kubeconfig /k --context east -n ns patch elasticsearches.elasticsearch.k8s.elastic.co search --type=merge -p '{"metadata":{"annotations":{"drctl/held":null,"${field}":null}}}' # once its StatefulSets run again`,
    },
  ]);
});

it('quotes what somebody has written on an object: the command is copied', async () => {
  const objects = [held('StatefulSet', 'db', { 'drctl/rebind-replicas': '3; reboot' }, { replicas: 0 })];
  const [hold] = (await lookAt(stillWorld({ objects }))).holds;
  expect(hold?.command).toMatch(
    /^drctl if-safe kubectl --kubeconfig \/k --context east -n ns scale statefulset\/db '--replicas=3; reboot' #/,
  );
});

it('says what it could not look at, and shows the rest', async () => {
  const world = stillWorld({ objects: [held('Application', 'shop', { 'drctl/freeze': '{"by":"east/freeze"}' })] });
  const kube = world.kube('cluster');
  const facts: typeof kube.facts = (apiVersion, kind, options, factsOf) =>
    kind === 'Schedule'
      ? Promise.reject(new DrctlError('CannotSee', 'target', 'Schedules: forbidden'))
      : kube.facts(apiVersion, kind, options, factsOf);
  const found = await lookAt({ ...world, kube: () => ({ ...kube, facts }) });
  expect(found.holds.map(({ object }) => object)).toEqual(['Application ns/shop']);
  expect(found.unseen).toEqual(['Schedules: forbidden']);
});

it('says in one line that a cluster cannot be reached, or does not answer in time', async () => {
  const gone = await standingHolds(EAST, { openWorld: () => Promise.reject(new Error('no kubeconfig')) });
  expect(gone).toEqual({ target: 'east', holds: [], unseen: ['no kubeconfig'] });
  const world = stillWorld({});
  const never = { ...world.kube('cluster'), resource: () => new Promise<undefined>(() => undefined) };
  expect((await lookAt({ ...world, kube: () => never })).unseen).toEqual(['no answer within 5 s']);
}, 10_000);

it('finds the disks that this target has tagged, and not those of another', async () => {
  const disk = (id: string, by: string) => ({
    id,
    state: 'available',
    sizeGiB: 1,
    zone: 'a',
    createTime: STAMP.at,
    attachments: [],
    tags: {
      'drctl/do-not-delete': by,
      'kubernetes.io/created-for/pvc/namespace': 'shop',
      'kubernetes.io/created-for/pvc/name': 'db',
    },
  });
  const volumes = [disk('vol-1', 'east/hold'), disk('vol-2', 'east-2/hold')];
  expect((await lookAt(stillWorld({ volumes }))).tagged).toEqual({ disks: [{ id: 'vol-1', namespace: 'shop' }] });
  expect((await lookAt(stillWorld({ noCloud: true }))).tagged).toEqual({ disks: [] });
});

it('shows what is stopped although the cloud cannot be read', async () => {
  const world = stillWorld({ objects: [held('StatefulSet', 'db', { 'drctl/rebind-replicas': '3' }, { replicas: 0 })] });
  const found = await lookAt({
    ...world,
    cloud: { ...world.cloud, volumes: () => Promise.reject(new Error('no login')) },
  });
  expect(found).toMatchObject({ holds: [{ object: 'StatefulSet ns/db' }], tagged: { unseen: 'no login' } });
});

it('what was stopped under the same name for the cluster of its Argo CD is never its own', () => {
  const identity = (kubeSystemUid: string) => ({ kubeSystemUid, server: 'https://x' });
  const pinned = { cluster: identity('east-000-1'), argocd: identity('hub00000-1'), servers: [], pinnedAt: '' };
  expect(ownClusterOf({ pinned }, ['hub00000', '0ld0ld00', 'hub'])?.lost).toEqual(['0ld0ld00', 'hub']);
});

it.each([
  ['another cluster', false, 'OTHER'],
  ['this cluster', true, 'east'],
])("of the cluster's own Argo CD, where the target names %s as its hub", async (_, isSame, target) => {
  const marks = { 'drctl/freeze': '{"automated":{}}', 'holder.drctl/east-000': mark('east/freeze') };
  const own = stillWorld({
    objects: [{ ...held('Application', 'shop', marks), status: { controllerNamespace: 'ns' } }],
  });
  const hub = isSame ? own : stillWorld({ objects: [] });
  const world: ReadWorld = { ...own, kube: (endpoint) => (endpoint === 'argocd' ? hub : own).kube('cluster') };
  const { holds } = await standingHolds(
    { ...EAST, argocd: { kubeconfig: '/k', context: 'hub' } },
    { openWorld: () => Promise.resolve({ world, door: {} as Door, close: () => Promise.resolve() }) },
  );
  expect(holds.map(({ command }) => command)).toEqual([
    expect.stringContaining(`end-protection --target ${target} --param argocdNamespace=ns`),
  ]);
});

it('an Application that has failed over since its freeze gets no command that would stop it there', async () => {
  const annotations = { 'drctl/freeze': JSON.stringify({ by: 'east/freeze', to: 'east' }) };
  const moved = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { name: 'shop', namespace: 'argocd', annotations },
    spec: { destination: { name: 'west' }, syncPolicy: { automated: {} } },
  };
  const { holds } = await lookAt(stillWorld({ objects: [moved] }));
  expect(holds).toMatchObject([{ acts: true, movedTo: 'west' }]);
  expect(holds[0]).not.toHaveProperty('stop');
});

it.each([
  ['2026-12-17T18:05:00Z', true],
  ['2026-12-17T17:55:00Z', false],
])('a sync that a pipeline has asked for at %s is named: %s', async (startedAt, isNamed) => {
  const marks = { 'drctl/freeze': '{"automated":{}}', 'holder.drctl/east-000': mark('east/freeze') };
  const status = { operationState: { startedAt, operation: { initiatedBy: { username: 'ci-bot' } } } };
  const found = await lookAt(stillWorld({ objects: [{ ...held('Application', 'shop', marks), status }] }));
  expect(holdsText(found, 200).includes('Application ns/shop by ci-bot')).toBe(isNamed);
});
