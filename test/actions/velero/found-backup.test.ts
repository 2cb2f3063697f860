import { expect, it } from 'vitest';
import { veleroBackup } from '../../../src/actions/velero/backup.ts';
import { planIn } from '../planning.ts';

const ENDED = '2026-11-20T09:00:00Z';

it.each([
  ['was made here by hand', '2026-11-20T08:59:00Z', {}, 'satisfied'],
  ['came from the bucket', '2026-11-20T09:30:00Z', {}, 'blocked'],
  [
    'came from the bucket, and this target has made it',
    '2026-11-20T09:30:00Z',
    { 'drctl/step': 'home/backup' },
    'satisfied',
  ],
])('a backup with the name of the step %s', async (_, creationTimestamp, annotations, effect) => {
  const backup = {
    apiVersion: 'velero.io/v1',
    kind: 'Backup',
    metadata: { name: 'before-work', namespace: 'velero', creationTimestamp, annotations },
    spec: { includedNamespaces: ['shop'] },
    status: { phase: 'Completed', completionTimestamp: ENDED },
  };
  const input = { namespace: 'shop', name: 'before-work' };
  const planned = await planIn(veleroBackup, input, { objects: [backup] }, { target: 'home' });
  expect(planned.effect).toBe(effect);
  expect(JSON.stringify(planned).includes('NO NEW one is taken')).toBe(effect === 'satisfied');
});
