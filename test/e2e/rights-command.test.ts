import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { assertCode, folder, Place } from './program.ts';

let place: Place;

const OWN = `apiVersion: drctl/v1
kind: Runbook
metadata: { name: own, title: Keep the volumes, owners: [me] }
useWhen: Volumes must stay.
parameters: { namespace: { type: string, description: Whose volumes } }
phases:
  - id: only
    steps: [{ id: keep, uses: pv/retain, with: { namespace: '\${{ params.namespace }}' } }]
`;

beforeAll(async () => {
  place = await Place.open();
  writeFileSync(join(folder(place.program, 'own'), 'keep.yaml'), OWN);
  await place.fault({ verb: 'list', resource: 'persistentvolumes' }, { status: { code: 403 } });
}, 60_000);

afterAll(() => place.close());

test.each(['keep-volumes', 'own/keep.yaml'])('a refused read in %s ends in a command that runs', async (runbook) => {
  const planned = await place.run(['plan', runbook, '--param', 'namespace=shop', '--format', 'json']);
  const [, command = ''] = /drctl (target rbac [^"]*)"/.exec(planned.stdout) ?? [];
  expect(command).toContain(`${runbook} --target sandbox --missing --param namespace=shop`);
  assertCode(await place.run(command.split(' ')), 0);
});
