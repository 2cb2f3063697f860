import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { assertCode, Place } from './program.ts';

test('a target that is there gets a missing region, and nothing else', async () => {
  const place = await Place.open(null);
  onTestFinished(() => place.close());
  const [config, sandbox] = [join(place.program.home, 'own.yaml'), join(place.state, 'sandbox')];
  const endpoint = (await place.control.call('status')).endpoints.aws ?? '';
  const env = { AWS_SHARED_CREDENTIALS_FILE: join(sandbox, 'aws', 'credentials'), AWS_PROFILE: 'admin' };
  const drctl = (...words: string[]) => place.run(['target', ...words, '--config', config], { env });
  const add = (is: string, context: string, ...more: string[]) =>
    drctl('add', 'own', '--class', is, '--kubeconfig', join(sandbox, 'kubeconfig'), '--context', context, ...more);
  const region = (name: string) => ['--region', name, '--aws-endpoint', endpoint];

  assertCode(await add('production', 'sandbox'), 0);
  const before = readFileSync(config, 'utf8');
  expect((await add('production', 'sandbox')).stderr).toContain('--region REGION');
  assertCode(await add('staging', 'sandbox', ...region('eu-central-1')), 2);
  assertCode(await add('production', 'sandbox-viewer', ...region('eu-central-1')), 2);
  expect(readFileSync(config, 'utf8')).toBe(before);

  writeFileSync(config, before.replace(/kubeSystemUid: .*/, 'kubeSystemUid: another'));
  expect((await add('production', 'sandbox', ...region('eu-central-1'))).stderr).toContain('pinned to something else');
  writeFileSync(config, before);

  assertCode(await add('production', 'sandbox', ...region('eu-central-1')), 0);
  expect((await drctl('check', 'own')).stdout).toMatch(/eu-central-1[^]*it is the pinned one/);
  assertCode(await add('production', 'sandbox', ...region('us-east-1')), 2);
}, 60_000);
