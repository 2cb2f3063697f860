import { expect, it } from 'vitest';
import type { Change } from '../../src/model/change.ts';
import { savedEarlier } from '../../src/operations/saved-earlier.ts';
import { came, change, opened, sent, stepBegan, Story } from '../report/story.ts';

const object = { endpoint: 'cluster', apiVersion: 'v1', kind: 'PersistentVolume', name: 'pv-0' } as const;
const saving = (fsType: string) =>
  change({ object, saves: { metadata: { name: 'pv-0' }, spec: { fsType }, status: { phase: 'Released' } } });
const MADE = change({ object, kind: 'kube/create', before: null });
const NOW = Date.parse('2026-11-21T08:00:00Z');

/** One run for each Change, the oldest first. */
function savedAfter(changes: readonly Change[], asked: object = {}, reading: object = {}) {
  const runs = new Map(changes.map((one, at) => [`20261121-060${at}-run`, one]));
  const read = (run: string) => {
    const one = runs.get(run) ?? MADE;
    const { lines } = new Story().at(0, opened({ run }), stepBegan('s'), sent('s', one), came('s', one));
    return Promise.resolve({ run, lines, dropped: [], ...reading });
  };
  return savedEarlier(
    { cluster: 'uid-ks', now: NOW, ...asked },
    { runs: () => Promise.resolve([...runs.keys()]), read },
  );
}

it('a run gets the volume that was saved last, as Released since then', async () => {
  expect(await savedAfter([saving('ext4'), MADE, saving('xfs')])).toMatchObject([
    { spec: { fsType: 'xfs' }, status: { phase: 'Released', lastPhaseTransitionTime: '2026-11-21T06:19:00.000Z' } },
  ]);
});

it.each([
  ['was made again', [MADE], {}, {}],
  ['was made under its second name', [{ ...MADE, object: { ...object, name: 'pv-0-saved' } }], {}, {}],
  ['is of another cluster', [], { cluster: 'other' }, {}],
  ['is a month old', [], { now: NOW + 30 * 86_400_000 }, {}],
  ['came in an archive', [], {}, { carriedTo: 4 }],
])('a saved volume does not count that %s', async (_, later, asked, reading) => {
  expect(await savedAfter([saving('xfs'), ...later], asked, reading)).toEqual([]);
});
