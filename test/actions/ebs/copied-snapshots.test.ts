import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { namespaceObject, nodeObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const FOR = 'kubernetes.io/created-for';
const COPY = { isCopied: true, volumeId: 'vol-ffffffff' } as const;

const at = (time: string, more: object = {}) => ({
  id: `snap-${time.replace(':', '')}`,
  volumeId: 'vol-gone',
  state: 'completed' as const,
  startTime: `2026-11-20T${time}:00Z`,
  tags: { [`${FOR}/pvc/namespace`]: 'shop', [`${FOR}/pvc/name`]: 'files', [`${FOR}/pv/name`]: 'pv-0' },
  ...more,
});

it.each([
  [
    'a copy from after the incident start beside a copy',
    [at('03:00', COPY), at('11:00', COPY)],
    'blocked',
    '=snap-1100',
  ],
  ['such a copy beside a snapshot', [at('03:00'), at('11:00', COPY)], 'blocked', '=snap-1100'],
  [
    'such a copy of that snapshot',
    [at('03:00'), at('11:00', { ...COPY, copiedFrom: 'snap-0300' })],
    'changes',
    'taken at',
  ],
  ['copies of one batch', [at('03:00', COPY), at('03:01', COPY)], 'blocked', '=snap-0300'],
  ['copies of a schedule', [at('03:00', COPY), at('04:00', COPY)], 'changes', 'snap-0400 is a copy'],
  ['an archived newest snapshot', [at('03:00'), at('04:00', { isArchived: true })], 'blocked', 'restore-snapshot-tier'],
  ['an archived older snapshot', [at('03:00', { isArchived: true }), at('04:00')], 'changes', 'snap-0400'],
])('%s', async (_, snapshots, effect, text) => {
  const still = { objects: [namespaceObject(), nodeObject()], snapshots };
  const planned = await planIn(ebsRestore, { namespace: 'shop', claims: ['files'] }, still, {
    impactAt: '2026-11-20T10:00:00Z',
  });
  expect(planned.effect).toBe(effect);
  expect(JSON.stringify(planned)).toContain(text);
});
