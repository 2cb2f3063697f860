import { describe, expect, test } from 'vitest';
import type { Change } from '../../src/model/change.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { after, applying, claimed, deleting, make, patching, scaling } from './objects.ts';

type Policy = 'Delete' | 'Retain';

const leaving = (policy: Policy): KubeObject[] =>
  claimed('files', policy).map((one) =>
    one.kind === 'PersistentVolume' ? one : { ...one, metadata: { ...one.metadata, deletionTimestamp: 'now' } },
  );
const available = (spec: JsonObject) => (policy: Policy) => [
  make('v1 PersistentVolume old', {
    spec: { persistentVolumeReclaimPolicy: policy, ...spec },
    status: { phase: 'Available' },
  }),
];
const reserved = (name: string) => available({ claimRef: { namespace: 'shop', name } });
const member = (policy: Policy) => claimed('data-db-1', policy);

const template = { spec: { priorityClassName: 'high' } };
const urgent = make('apps/v1 Deployment blog/api', { spec: { replicas: 1, template } });
const plain = make('apps/v1 Deployment blog/web', { spec: { replicas: 1 } });
const job = make('batch/v1 Job blog/load', { spec: { suspend: true, template } });
const scratch = make('apps/v1 Deployment shop/web', {
  spec: { replicas: 1, template: { spec: { volumes: [{ ephemeral: {} }] } } },
});
const agent = (updatedNumberScheduled: number) =>
  make('apps/v1 DaemonSet shop/agent', { spec: {}, status: { currentNumberScheduled: 1, updatedNumberScheduled } });
const RESTART = { spec: { template: { metadata: { annotations: { at: 'now' } } } } };
const spec = {
  replicas: 2,
  volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
};
const setWith = (more: object) => make('apps/v1 StatefulSet shop/db', { spec, ...more });
const ofArgocd = setWith({ annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/StatefulSet:shop/db' } });
const forgetful = make('apps/v1 Deployment shop/web', { spec: { revisionHistoryLimit: 0 } });
const ofReplicaSet = (replicas: number) => (policy: Policy) => {
  const owner = make('apps/v1 ReplicaSet shop/web-1', { owners: [forgetful], spec: { replicas } });
  return [owner, ...claimed('files', policy, { owners: [owner] })];
};

const orphaned = (one: KubeObject) => deleting(one, 'Orphan');
const restarted = (one: KubeObject) => patching(one, RESTART);
const scaled = (from: number, to: number) => (one: KubeObject) => scaling(one, from, to);

describe.each<[string, KubeObject, (one: KubeObject) => Change, (policy: Policy) => KubeObject[], boolean]>([
  ['more pods with a priority', urgent, scaled(1, 2), leaving, true],
  ['a rollout of such pods', urgent, restarted, leaving, true],
  ['such a Job that goes on', job, (one) => patching(one, { spec: { suspend: false } }), leaving, true],
  ['such a bare pod', plain, () => applying(make('v1 Pod blog/one', template), true), leaving, true],
  ['fewer pods with a priority', urgent, scaled(1, 0), leaving, false],
  ['more pods without one', plain, scaled(1, 2), leaving, false],
  ['more pods with scratch space', scratch, scaled(1, 2), available({}), true],
  ['a rollout of pods with scratch space', scratch, restarted, available({}), true],
  ['a DaemonSet with old pods', agent(0), restarted, leaving, true],
  ['a DaemonSet that another pod may wait for', agent(1), restarted, leaving, true],
  ['a new member whose volume is reserved', setWith({}), scaled(2, 3), reserved('data-db-2'), true],
  ['a new member beside the volume of a later one', setWith({}), scaled(2, 3), reserved('data-db-3'), false],
  ['a set that Argo CD makes again', ofArgocd, orphaned, member, true],
  [
    'a set that Flux makes again',
    setWith({ labels: { 'kustomize.toolkit.fluxcd.io/name': 'shop' } }),
    orphaned,
    member,
    true,
  ],
  [
    'a set that its owner makes again',
    setWith({ owners: [make('example.com/v1 Store shop/db')] }),
    orphaned,
    member,
    true,
  ],
  ['a set that nobody makes again', setWith({}), orphaned, member, false],
  ['a rollout beyond the history', forgetful, restarted, ofReplicaSet(0), true],
  ['a rollout without any history', forgetful, restarted, ofReplicaSet(1), true],
])('%s', (_, workload, change, data, isAsked) => {
  test.each(['Delete', 'Retain'] as const)('with policy %s', (policy) => {
    const found = after([workload, ...data(policy)], change(workload)).filter((one) =>
      one.startsWith('PersistentVolume'),
    );
    expect(/unknown|lost/.test(found.join())).toBe(isAsked && policy === 'Delete');
  });
});
