import { expect, it } from 'vitest';
import { veleroLocation } from '../../src/actions/velero/location.ts';
import { make } from '../consequences/objects.ts';
import { planIn } from './planning.ts';

it('of a storage location that somebody else has closed, drctl says what opening it deletes, and prints no command', async () => {
  const location = make('velero.io/v1 BackupStorageLocation velero/default', { spec: { accessMode: 'ReadOnly' } });
  const planned = await planIn(veleroLocation, { state: 'as-before' }, { objects: [location] });
  const mind = 'mind' in planned ? planned.mind : '';
  expect(mind).toMatch(/is still off.*deletes each expired backup/);
  expect(mind).not.toContain('kubectl');
});
