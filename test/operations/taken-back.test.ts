import { expect, it } from 'vitest';
import { volumeFromSnapshot } from '../../src/changes/index.ts';
import type { RunState } from '../../src/journal/fold.ts';
import type { Change } from '../../src/model/change.ts';
import { assertNotCarriedOut } from '../../src/operations/taken-back.ts';
import { pvObject } from '../inventory/objects.ts';

const volume: Change = {
  kind: 'kube/create',
  object: { endpoint: 'cluster', apiVersion: 'v1', kind: 'PersistentVolume', name: 'pv-0' },
  before: null,
  after: {},
  risk: 'safe',
  body: { object: JSON.parse(JSON.stringify(pvObject({ name: 'pv-0', handle: 'vol-0' }))) as Change['after'] },
};
const disk = volumeFromSnapshot({ snapshotId: 'snap-0', zone: 'eu-west-1a', tags: {}, token: 't' });

function resuming(was: string, now: string, change: Change, outcome?: string, chosenAt = 1): () => void {
  const state = {
    opened: { target: { name: 'home' }, choices: { 'shop/data': was } },
    steps: { one: { changes: [{ begun: { change }, outcome, seq: 5 }] } },
    chosenAt: { 'shop/data': chosenAt },
  };
  return () => {
    assertNotCarriedOut('20261120-1000-home-abcd', state as unknown as RunState, { choices: { 'shop/data': now } });
  };
}

it('a choice is not taken back once a volume was made for it, or may have been', () => {
  expect(resuming('vol-0', '', volume, 'done')).toThrow('comes too late');
  expect(resuming('snap-0', '', disk)).toThrow('comes too late');
});

it('a choice can be replaced then, and taken back before', () => {
  expect(resuming('vol-0', 'vol-1', volume, 'done')).not.toThrow();
  expect(resuming('vol-1', '', volume, 'done')).not.toThrow();
  expect(resuming('vol-0', '', volume, 'not-performed')).not.toThrow();
});

it('a choice is not taken back once a volume that was there names the claim, unless the choice came later', () => {
  const naming = (name: string): Change => ({
    ...volume,
    kind: 'kube/patch',
    before: {},
    body: { type: 'merge', patch: {} },
    after: { spec: { claimRef: { namespace: 'shop', name } } },
  });
  expect(resuming('vol-0', '', naming('data'), 'done')).toThrow('comes too late');
  expect(resuming('vol-0', '', naming('data'), 'done', 9)).not.toThrow();
  expect(resuming('vol-0', '', naming('logs'), 'done')).not.toThrow();
});
