import { expect, it } from 'vitest';
import { veleroBackup } from '../../../src/actions/velero/backup.ts';
import { namespaceObject, velero } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

it.each([
  ['prod/backup', 'satisfied'],
  ['staging/backup', 'blocked'],
])('a backup with the name that the step gives was made by %s', async (step, effect) => {
  const found = velero('Backup', 'before-work', {
    spec: { includedNamespaces: ['shop'] },
    status: { phase: 'Completed' },
  });
  const objects = [
    namespaceObject(),
    { ...found, metadata: { ...found.metadata, annotations: { 'drctl/step': step } } },
  ];
  const planned = await planIn(
    veleroBackup,
    { namespace: 'shop', name: 'before-work' },
    { objects },
    { target: 'prod' },
  );
  expect(planned.effect).toBe(effect);
});
