import { afterAll, beforeAll, expect, test } from 'vitest';
import { textAt } from '../../src/inventory/fields.ts';
import { adminOf } from './admin.ts';
import { assertCode, Place } from './program.ts';
import { documentOf, statusOf } from './runs.ts';

const NAME = 'argocd-deleted-stateful-app';
const velero = (resource: string) => ({ group: 'velero.io', version: 'v1', resource });

let place: Place;

beforeAll(async () => {
  place = await Place.open(NAME);
}, 120_000);

afterAll(() => place.close());

test('a person says no to the backup, is told how to take another one, and that one is restored', async () => {
  const api = await adminOf(place);
  const restored = async () =>
    (await api.list(velero('restores'))).items.map((one) => textAt(one, 'spec', 'backupName'));
  const [oldest = ''] = (await api.list(velero('backups'))).items.map(({ metadata }) => metadata.name ?? '').toSorted();
  const { run } = documentOf(await place.run(['run', NAME, '--target', 'sandbox', '--json']));
  const open = async () => (await statusOf(place, run)).questions.find(({ kind }) => kind !== 'task');
  for (let asked = await open(); asked?.step !== 'restore'; asked = await open()) {
    const word = asked?.kind === 'type-target' ? 'sandbox' : 'yes';
    assertCode(await place.run(['answer', run, asked?.id ?? '', '--answer', word]), 0);
    await place.run(['resume', run]);
  }
  const question = await open();
  assertCode(await place.run(['answer', run, question?.id ?? '', '--answer', 'no']), 0);
  expect(JSON.stringify(question)).toContain(`drctl resume ${run.slice(-4)} --backup NAME`);

  assertCode(await place.run(['resume', run, '--choose', 'metrics/CLAIM=VOLUME']), 2);
  assertCode(await place.run(['resume', run, '--choose', 'metrix/data-etcd-0=vol-0']), 2);
  const mistyped = await place.run(['resume', run, '--choose', 'metrics/data-etdc-0=vol-0']);
  expect(`${mistyped.stdout}${mistyped.stderr}`).toContain('--choose metrics/data-etdc-0=');
  await place.run(['resume', run, '--choose', 'metrics/data-etdc-0=']);

  const wrong = await place.run(['resume', run, '--yes', '--backup', 'typo']);
  expect(`${wrong.stdout}${wrong.stderr}`.replaceAll(/\s+/g, ' ')).toContain('has the name typo');
  expect(await restored()).toEqual([]);

  await place.run(['resume', run, '--yes', '--backup', oldest], { timeout: 180_000 });
  expect(await restored()).toEqual([oldest]);

  // Velero deletes a backup that has expired, and its restores. It is stopped here, or it would read them from its bucket again
  await api.patch({ group: 'apps', version: 'v1', resource: 'deployments' }, 'velero', 'velero', 'merge', {
    spec: { replicas: 0 },
  });
  for (const kind of ['restores', 'backups'])
    for (const { metadata } of (await api.list(velero(kind))).items)
      await api.delete(velero(kind), metadata.name ?? '', 'velero');
  expect((await place.run(['verify', run, '--json'])).stdout).toContain('3 restored from a backup');
}, 400_000);

test('a runbook that restores nothing refuses --backup', async () => {
  const refused = await place.run([
    'plan',
    'keep-volumes',
    '--target',
    'sandbox',
    '--param',
    'namespace=metrics',
    '--backup',
    'x',
  ]);
  assertCode(refused, 2);
  expect(refused.stderr).toContain('no step of keep-volumes restores from Velero');
});
