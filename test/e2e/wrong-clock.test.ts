import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { assertCode, Place } from './program.ts';

let place: Place;

beforeAll(async () => {
  place = await Place.open();
}, 60_000);

beforeEach(() => place.reset());

afterAll(() => place.close());

/** The environment of a drctl whose clock is so many minutes ahead. */
function clockOff(minutes: number): Record<string, string> {
  const file = join(place.program.home, `clock${minutes}.cjs`);
  writeFileSync(
    file,
    `const Real = Date, now = () => Real.now() + ${minutes * 60_000};
globalThis.Date = class extends Real {
  constructor(...given) { super(...(given.length > 0 ? given : [now()])); }
  static now() { return now(); }
};`,
  );
  return { NODE_OPTIONS: `--require ${file}` };
}

test.each([
  [-4, '7m', false],
  [4, '2m', true],
])('a clock that is %i minutes off does not change the verdict on the objective', async (minutes, ago, met) => {
  const env = clockOff(minutes);
  const words = ['run', 'protect-data', '--param', 'namespace=shop', '--incident-start', ago, '--yes'];
  const ran = await place.run(words, { env });
  assertCode(ran, 0);
  expect(ran.stdout).toContain(`Objective 5m: ${met ? 'met' : 'missed by 2m'}`);
  expect((await place.run(['report', '--json'])).json()).toMatchObject({ objective: { met } });
});
