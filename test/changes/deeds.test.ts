import { expect, it } from 'vitest';
import { deedsOf } from '../../src/changes/deeds.ts';
import { detachVolume } from '../../src/changes/ec2-detach.ts';
import { deleteObject, patchObject, runCommand, scaleObject, snapshotVolume } from '../../src/changes/index.ts';
import type { Change, Risk } from '../../src/model/change.ts';
import type { Json } from '../../src/model/json.ts';

const textsOf = (...changes: Change[]): string[] => deedsOf(changes).map(({ text }) => text);
const ref = (kind: string, name: string, namespace?: string) => ({
  endpoint: 'cluster' as const,
  apiVersion: 'v1',
  kind,
  name,
  uid: `uid-${name}`,
  ...(namespace !== undefined && { namespace }),
});
const gone = (name: string, namespace = 'shop'): Change =>
  deleteObject({ object: ref('Service', name, namespace), because: 'made too early' });
const set = (name: string, from: number, to: number, more = {}): Change =>
  patchObject({
    object: ref('StatefulSet', name, 'shop'),
    type: 'merge',
    patch: { spec: { replicas: to } },
    before: { spec: { replicas: from } },
    after: { spec: { replicas: to, ...more } },
    risk: (to < from ? 'disruptive' : 'safe') satisfies Risk,
  });

it('says the worst first, and what is alike once', () => {
  expect(textsOf(set('db', 3, 0), set('queue', 2, 0), gone('data-0'), gone('data-1'))).toEqual([
    'Deletes Services data-0, data-1',
    'Stops (replicas → 0): StatefulSets db (3), queue (2)',
  ]);
});

it('counts many, and says the namespace where there is more than one', () => {
  const many = Array.from({ length: 1_200 }, (_, at) => gone(`data-${at}`));
  expect(textsOf(...many)).toEqual(['Deletes 1,200 Services']);
  expect(textsOf(gone('data-0', 'a'), gone('data-0', 'b'))).toEqual(['Deletes Services a/data-0, b/data-0']);
});

it('says what else changes on a set that is stopped', () => {
  expect(textsOf(set('db', 3, 0, { serviceName: 'other' }))).toEqual([
    'Stops (replicas → 0): StatefulSet db (3)',
    'Changes StatefulSet db: serviceName none → other',
  ]);
});

it('says from and to of a scaling that stops nothing', () => {
  expect(textsOf(scaleObject({ object: ref('Deployment', 'web', 'shop'), from: 3, to: 1 }))).toEqual([
    'Changes Deployment web: replicas 3 → 1',
  ]);
});

it('names commands and snapshots by what they are', () => {
  const command = runCommand({ argv: ['redis-cli', 'save'], timeoutMs: 1_000 });
  expect(textsOf(command, snapshotVolume({ volumeId: 'vol-1', description: 'before', tags: {} }))).toEqual([
    'Runs redis-cli save',
    'Takes a snapshot of Volume vol-1',
  ]);
});

it('of nothing says nothing', () => {
  expect(deedsOf([])).toEqual([]);
});

it.each<[Json, Json, string]>([
  [null, { prune: true, selfHeal: true }, 'Switches auto-sync on, with prune and self-heal: Application shop'],
  [null, { prune: false }, 'Switches auto-sync on: Application shop'],
  [{ prune: true }, null, 'Switches auto-sync off: Application shop'],
  [null, { enabled: false }, 'Changes Application shop: syncPolicy.automated.enabled none → false'],
  [{ prune: false }, { prune: true }, 'Changes Application shop: syncPolicy.automated.prune false → true'],
])('auto-sync from %j to %j: %s', (from, to, text) => {
  const [before = {}, after = {}] = [from, to].map((automated) => ({ spec: { syncPolicy: { automated } } }));
  const object = ref('Application', 'shop', 'argocd');
  expect(textsOf(patchObject({ object, type: 'merge', patch: after, before, after, risk: 'disruptive' }))).toEqual([
    text,
  ]);
});

it('names a detach, and the pause of an operator', () => {
  const fields = (note: string | null) => ({ metadata: { annotations: { 'drctl/held': note } } });
  const write = (from: string | null, to: string | null): Change =>
    patchObject({
      object: { ...ref('Kafka', 'db', 'shop'), apiVersion: 'kafka.strimzi.io/v1' },
      type: 'merge',
      patch: fields(to),
      before: fields(from),
      after: fields(to),
      risk: 'safe',
    });
  expect(textsOf(write(null, '{}'), write('{}', null), detachVolume('vol-0a', 'i-0b'))).toEqual([
    'Detaches Volume vol-0a from machine i-0b',
    'Pauses the operator of Kafka db',
    'Lets the operator of Kafka db go on',
  ]);
});
