import { expect, it } from 'vitest';
import { make } from '../consequences/objects.ts';
import { claim, look, readyPod, volume, WELL, wrongIn } from './shop.ts';

const HEADLESS = { app: 'db' };

it.each([
  ['its only Service asks for another app', [{ app: 'other' }], 1],
  ['a second Service asks for an app that did not come back', [{ app: 'db' }, { app: 'web' }], 1],
  ['a second Service is for a preview', [{ app: 'db' }, { app: 'db', version: 'next' }], 0],
  [
    'only a headless Service leads to it, and the other asks for another slot',
    [HEADLESS, { app: 'db', version: 'next' }],
    1,
  ],
  ['its Service waits for a leader', [{ app: 'db', role: 'leader' }], 0],
])('the last look at a pod, where %s', async (_, selectors, doubts) => {
  const pod = readyPod('db-0');
  const labelled = { ...pod, metadata: { ...pod.metadata, labels: { app: 'db', release: 'prod', version: 'now' } } };
  const items = selectors.map((one, at) =>
    make(`v1 Service shop/s${at}`, {
      spec: { selector: { ...one, release: 'prod' }, ...(one === HEADLESS && { clusterIP: 'None' }) },
    }),
  );
  const files = [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items }) }];
  const findings = await look({ ...WELL, objects: [claim, volume, labelled, ...items], files }, ['/m']);
  expect(wrongIn(findings).filter((one) => one.includes('selects no pod'))).toHaveLength(doubts);
  expect(findings.filter(({ text }) => text.includes('selects no pod'))).toHaveLength(1);
});
