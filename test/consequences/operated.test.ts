import { describe, expect, test } from 'vitest';
import type { Change } from '../../src/model/change.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, prune } from './application.ts';
import { after, applying, claimed, deleting, make, patching, scaling } from './objects.ts';

const ASKS = ['PersistentVolumeClaim shop/data-db-0: unknown, maybe'];
type Like = Parameters<typeof claimed>[2];

const database = make('example.com/v1 Database shop/db');
const spec = { replicas: 3, volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
const set = make('apps/v1 StatefulSet shop/db', { spec, owners: [database] });
const settings = { ...make('v1 ConfigMap shop/db-settings', { owners: [database] }), data: { keep: 'yes' } };
const namespace = make('v1 Namespace shop', { labels: { storage: 'shared' } });
const trigger = make('v1 ConfigMap tools/wanted', { labels: { storage: 'shared' } });
const running = (image: string, more = {}) => ({ template: { spec: { containers: [{ name: 'a', image, ...more }] } } });
const operator = make('apps/v1 Deployment tools/ops', { spec: running('strimzi/operator:0.29.0') });
const options = { ...make('v1 ConfigMap tools/postgres-operator'), data: { delete_claims: 'false' } };
const values = make('helm.cattle.io/v1 HelmChartConfig kube-system/db', { spec: { valuesContent: 'a: 1' } });

const GENERATED = { labels: { 'generate.kyverno.io/trigger-uid': trigger.metadata.uid ?? '' } };
const RELEASED = { annotations: { 'meta.helm.sh/release-name': 'db' } };
const NO_LABEL = { metadata: { labels: { storage: null } } };

describe('a program that keeps a claim acts on more than its custom resource', () => {
  test.each<[string, KubeObject[], Like, Change]>([
    ['its set is scaled', [set], {}, scaling(set, 3, 1)],
    ['its set gets another image', [set], {}, patching(set, { spec: running('db:2') })],
    ['settings that it has made change', [set, settings], {}, patching(settings, { data: { keep: 'no' } })],
    ['the namespace loses a label', [namespace], GENERATED, patching(namespace, NO_LABEL)],
    [
      'the namespace gets a label',
      [namespace, set],
      {},
      patching(namespace, { metadata: { labels: { 'janitor.example.com/ttl': '1h' } } }),
    ],
    ['what it made the claim for loses a label', [trigger], GENERATED, patching(trigger, NO_LABEL)],
    ['what it made the claim for goes', [trigger], GENERATED, deleting(trigger)],
    ['it is upgraded', [operator, set], {}, patching(operator, { spec: running('strimzi/operator:0.30.0') })],
    [
      'it gets an option',
      [operator, set],
      {},
      patching(operator, { spec: running('strimzi/operator:0.29.0', { args: ['-x'] }) }),
    ],
    [
      'its settings change',
      [options],
      { labels: { application: 'spilo' } },
      patching(options, { data: { delete_claims: 'true' } }),
    ],
    [
      'a chart gets other values from another namespace',
      [values],
      RELEASED,
      patching(values, { spec: { valuesContent: 'a: 2' } }),
    ],
    ['such values are made', [], RELEASED, applying(values, true)],
  ])('%s: drctl asks, unless the disk is kept', (_, objects, like, change) => {
    expect(after([...objects, ...claimed('data-db-0', 'Delete', like)], change)).toEqual(ASKS);
    expect(after([...objects, ...claimed('data-db-0', 'Retain', like)], change)).toEqual([]);
  });

  const plain = make('apps/v1 StatefulSet shop/db', { spec });
  const controller = make('apps/v1 Deployment shop/sets', {
    spec: running('argoproj/argocd:3'),
    owners: [make('argoproj.io/v1beta1 ArgoCD shop/argocd')],
  });
  const web = make('apps/v1 Deployment tools/web', { spec: running('nginx:1') });
  test.each<[string, KubeObject[], Like, Change]>([
    [
      'a controller of Argo CD that an operator has installed is stopped',
      [controller],
      { labels: { 'argocd.argoproj.io/instance': 'a' } },
      scaling(controller, 1, 0),
    ],
    [
      'the namespace gets a plain label',
      [namespace, set],
      {},
      patching(namespace, { metadata: { labels: { incident: '1' } } }),
    ],
    ['a set without an owner is scaled', [plain], {}, scaling(plain, 3, 1)],
    [
      'a namespace with claims of Helm loses a label',
      [namespace],
      { labels: { 'helm.sh/chart': 'db' } },
      patching(namespace, NO_LABEL),
    ],
    [
      'drctl marks the namespace',
      [namespace, set],
      {},
      patching(namespace, { metadata: { labels: { 'drctl/guard': 'on' } } }),
    ],
    ['another program is upgraded', [web, set], {}, patching(web, { spec: running('nginx:2') })],
    [
      'an operator is upgraded, and no claim shows one',
      [operator, plain],
      {},
      patching(operator, { spec: running('strimzi/operator:0.30.0') }),
    ],
    [
      'values are made for another release',
      [],
      { annotations: { 'meta.helm.sh/release-name': 'wiki' } },
      applying(values, true),
    ],
  ])('%s: nobody is asked', (_, objects, like, change) => {
    expect(after([...objects, ...claimed('data-db-0', 'Delete', like)], change)).toEqual([]);
  });
});

describe('a custom resource reaches further than it says', () => {
  const anchor = make('hnc.x-k8s.io/v1alpha2 SubnamespaceAnchor team/shop');
  const below = make('v1 Namespace shop', { annotations: { 'hnc.x-k8s.io/subnamespace-of': 'team' } });
  const project = make('management.cattle.io/v3 Project local/p-1', { spec: { a: 1 } });
  const member = make('v1 Namespace shop', { labels: { 'field.cattle.io/projectId': 'p-1' } });
  const install = make('packaging.carvel.dev/v1alpha1 PackageInstall packages/db', { spec: { version: 1 } });
  const KAPP = { labels: { 'kapp.k14s.io/app': '17' } };
  const resources = [
    {
      group: 'hnc.x-k8s.io',
      version: 'v1alpha2',
      kind: 'SubnamespaceAnchor',
      namespace: 'team',
      name: 'shop',
      status: 'OutOfSync',
      requiresPruning: true,
    },
  ];
  const frozen = application({
    spec: { syncPolicy: {}, destination: { namespace: 'team' } },
    resources,
    sync: 'OutOfSync',
  });
  const claim = make('v1 PersistentVolumeClaim shop/data-db-0');

  test.each<[string, KubeObject[], Like, Change]>([
    ['an anchor of a namespace goes', [anchor, below], {}, deleting(anchor)],
    ['Argo CD may prune that anchor', [frozen, below], {}, patching(frozen, { spec: { syncPolicy: prune } })],
    ['a project that a namespace names goes', [project, member], {}, deleting(project)],
    ['a package gets another version', [install], KAPP, patching(install, { spec: { version: 2 } })],
    ['a package goes', [install], KAPP, deleting(install)],
    [
      'a claim loses the label of a program',
      [],
      KAPP,
      patching(claim, { metadata: { labels: { 'kapp.k14s.io/app': null } } }),
    ],
  ])('%s: drctl asks, unless the disk is kept', (_, objects, like, change) => {
    expect(after([...objects, ...claimed('data-db-0', 'Delete', like)], change)).toEqual(ASKS);
    expect(after([...objects, ...claimed('data-db-0', 'Retain', like)], change)).toEqual([]);
  });

  test('not to a claim with the label of a company', () => {
    const labels = { 'acme.com/cost-center': '7' };
    expect(after([install, ...claimed('data-db-0', 'Delete', { labels })], deleting(install))).toEqual([]);
  });

  test.each([
    [true, ['KafkaTopic team/orders: unknown, maybe']],
    [false, []],
  ])('Argo CD goes on, and lists a topic for pruning: %s', (requiresPruning, expected) => {
    const topic = { group: 'kafka.strimzi.io', version: 'v1', kind: 'KafkaTopic', namespace: 'team', name: 'orders' };
    const off = application({ spec: { syncPolicy: {} }, resources: [{ ...topic, requiresPruning }] });
    expect(after([off], patching(off, { spec: { syncPolicy: prune } }))).toEqual(expected);
    const on = application({ resources: [topic] });
    expect(after([on], patching(on, { spec: { source: { path: 'other' } } }))).toHaveLength(1);
  });

  test('not to a claim that nothing ties to a program, nor to that of another custom resource', () => {
    expect(after([install, below, ...claimed('data-db-0', 'Delete')], deleting(install))).toEqual([]);
    expect(after([install, set, ...claimed('data-db-0', 'Delete', KAPP)], deleting(install))).toEqual([]);
  });

  const generator = { dataFrom: [{ sourceRef: { generatorRef: { kind: 'Password' } } }] };
  test.each<[string, JsonObject, number]>([
    ['ec2.aws.m.upbound.io/v1beta1 EBSVolume shop/a', { managementPolicies: ['*'] }, 1],
    ['ec2.aws.m.upbound.io/v1beta1 EBSVolume shop/a', { managementPolicies: ['Observe'] }, 0],
    ['rds.aws.upbound.io/v1beta1 Instance a', { forProvider: {} }, 1],
    ['rds.aws.upbound.io/v1beta1 Instance a', { forProvider: {}, deletionPolicy: 'Orphan' }, 0],
    ['sql.cnrm.cloud.google.com/v1beta1 SQLInstance shop/a', {}, 1],
    ['elasticache.aws.upbound.io/v1beta2 ReplicationGroup a', {}, 1],
    ['rabbitmq.com/v1beta1 Queue shop/a', {}, 1],
    ['objectbucket.io/v1alpha1 ObjectBucketClaim shop/a', {}, 1],
    ['external-secrets.io/v1 ExternalSecret shop/a', generator, 1],
    ['external-secrets.io/v1 ExternalSecret shop/a', { dataFrom: [{ extract: { key: 'a' } }] }, 0],
    [
      'external-secrets.io/v1 ExternalSecret shop/a',
      { dataFrom: [{ sourceRef: { generatorRef: { kind: 'ECRAuthorizationToken' } } }] },
      0,
    ],
    ['example.com/v1 Dashboard shop/a', {}, 0],
  ])('%s with %j goes: %i doubts about data that is on no claim', (what, fields, count) => {
    const object = make(what, { spec: fields });
    expect(after([object], deleting(object))).toHaveLength(count);
  });
});

describe('KEDA beside a set that deletes the claims of members that go', () => {
  const store = make('apps/v1 StatefulSet shop/db', {
    spec: { ...spec, replicas: 1, persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } },
  });
  const world = [store, ...claimed('data-db-0', 'Delete')];
  const scaler = (more: JsonObject, like: Like = {}) =>
    make('keda.sh/v1alpha1 ScaledObject shop/db', {
      spec: { scaleTargetRef: { kind: 'StatefulSet', name: 'db' }, ...more },
      ...like,
    });

  test.each(['paused', 'paused-scale-in'])('is no longer %s', (word) => {
    const key = `autoscaling.keda.sh/${word}`;
    const paused = scaler({}, { annotations: { [key]: 'true' } });
    expect(after([...world, paused], patching(paused, { metadata: { annotations: { [key]: null } } }))).toEqual(ASKS);
  });

  test.each([
    [true, 0, 1],
    [true, 1, 0],
    [false, 0, 0],
  ])(
    'goes, restores the earlier number (%s), which is %i: %i claims may go',
    (restoreToOriginalReplicaCount, originalReplicaCount, count) => {
      const one = scaler({ advanced: { restoreToOriginalReplicaCount } }, { status: { originalReplicaCount } });
      expect(after([...world, one], deleting(one))).toHaveLength(count);
    },
  );
});
