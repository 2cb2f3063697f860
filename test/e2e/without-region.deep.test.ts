import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { assertCode, Place } from './program.ts';

let place: Place;

beforeAll(async () => {
  place = await Place.open('argocd-deleted-stateful-app');
}, 120_000);

afterAll(() => place.close());

test('without a region the plan says that no disk gets its tag, and the run protects all the rest', async () => {
  const config = ['--config', join(place.program.home, 'config.yaml')];
  const access = ['--kubeconfig', join(place.state, 'sandbox', 'kubeconfig'), '--context', 'sandbox'];
  assertCode(await place.run(['target', 'add', 'prod', '--class', 'staging', ...access, ...config]), 0);
  const words = ['protect-data', '--target', 'prod', '--param', 'namespace=metrics', ...config];
  expect((await place.run(['plan', ...words])).stdout).toMatch(/BLOCKED +Tag every volume.*no AWS region/);
  assertCode(await place.run(['run', ...words, '--yes']), 4);
  const written = place.changes().map(({ path }) => path);
  for (const resource of ['persistentvolumes', 'applications', 'schedules', 'backupstoragelocations'])
    expect(written).toContainEqual(expect.stringContaining(`/${resource}/`));
}, 120_000);
