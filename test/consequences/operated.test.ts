import { describe, expect, test } from 'vitest';
import type { Change } from '../../src/model/change.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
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
    ['the namespace gets a label', [namespace, set], {}, patching(namespace, { metadata: { labels: { ttl: '1h' } } })],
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
  const web = make('apps/v1 Deployment tools/web', { spec: running('nginx:1') });
  test.each<[string, KubeObject[], Like, Change]>([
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
