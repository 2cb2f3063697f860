import { expect, it } from 'vitest';
import { deleteObject } from '../../src/changes/index.ts';
import { foldRun } from '../../src/journal/fold.ts';
import type { Consequence } from '../../src/model/change.ts';
import { lostIn } from '../../src/report/lost.ts';
import { came, change, opened, sent, stepBegan, Story } from './story.ts';

it.each<[Consequence['data'], string[]]>([
  [
    'unknown',
    [
      'Not known: what the change of Order shop/restore does to the data. drctl could not foresee it, and a person agreed.',
    ],
  ],
  ['kept', []],
])('the end of a recovery after a change whose data is %s', (data, lost) => {
  const place = { endpoint: 'cluster', apiVersion: 'v1', namespace: 'shop' } as const;
  const claim = { ...place, kind: 'PersistentVolumeClaim', name: 'photos' };
  const order = change({
    object: { ...place, kind: 'Order', name: 'restore' },
    consequences: [{ effect: 'deletes', object: claim, through: 'it may write over it', data }],
  });
  const { lines } = new Story().at(0, opened(), stepBegan('apply'), sent('apply', order), came('apply', order));
  expect(lostIn({ ...foldRun(lines), proof: { at: '', findings: [] } })).toEqual(lost);
});

it.each([
  [{ handle: 'vol-0' }, 'This run has set 1 of them aside, and kept it'],
  [{}, 'This run has set 1 PersistentVolume aside, and has not seen a disk there'],
])('a volume is called kept only where its disk was seen: %j', (seen, text) => {
  const object = {
    endpoint: 'cluster',
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    namespace: 'shop',
    name: 'data',
    uid: 'u',
  } as const;
  const gone = deleteObject({ object, proof: { volume: 'pv-0', uid: 'p', policy: 'Retain', ...seen } });
  const { lines } = new Story().at(0, opened(), stepBegan('rebind'), sent('rebind', gone), came('rebind', gone));
  expect(lostIn({ ...foldRun(lines), proof: { at: '', findings: [] } })).toEqual([expect.stringContaining(text)]);
});

it('a volume is not counted as set aside once its claim is back on it', () => {
  const name = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data' };
  const proof = { volume: 'pv-0', uid: 'p', policy: 'Retain', handle: 'vol-0' } as const;
  const gone = deleteObject({ object: { ...name, endpoint: 'cluster', uid: 'u' }, proof });
  const lostWith = (volumeName: string) => {
    const back = change({ object: { ...name, endpoint: 'cluster' }, before: null, after: { spec: { volumeName } } });
    const events = [gone, back].flatMap((one) => [sent('rebind', one), came('rebind', one)]);
    const { lines } = new Story().at(0, opened(), stepBegan('rebind'), ...events);
    return lostIn({ ...foldRun(lines), proof: { at: '', findings: [] } });
  };
  expect([lostWith('pv-0').length, lostWith('pv-1').length]).toEqual([0, 1]);
});
