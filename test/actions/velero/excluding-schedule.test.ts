import { expect, it } from 'vitest';
import { veleroSchedule } from '../../../src/actions/velero/schedule.ts';
import { velero } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

it('does not pause a Schedule that leaves the namespace out', async () => {
  const objects = Object.entries({ all: [], 'by-name': ['shop'], 'by-pattern': ['sh*'], other: ['blog'] }).map(
    ([name, excludedNamespaces]) => ({
      apiVersion: 'velero.io/v1',
      kind: 'Schedule',
      metadata: { name, namespace: 'velero', uid: name },
      spec: { template: { includedNamespaces: ['*'], excludedNamespaces } },
    }),
  );
  const planned = await planIn(veleroSchedule, { namespace: 'shop', state: 'paused' }, { objects });
  expect(changesIn(planned).map(({ object }) => object.name)).toEqual(['all', 'other']);
});

it.each([
  ['ReadOnly', true],
  ['ReadWrite', false],
])('a Schedule goes on, and its storage is %s: warned %s', async (accessMode, isWarned) => {
  const objects = [
    velero('Schedule', 'hourly', { spec: { template: { includedNamespaces: ['shop'] } } }),
    velero('BackupStorageLocation', 'default', { spec: { default: true, accessMode } }),
  ];
  const planned = await planIn(veleroSchedule, { namespace: 'shop', state: 'as-before' }, { objects });
  expect(JSON.stringify(planned).includes('makes NO backup')).toBe(isWarned);
});
