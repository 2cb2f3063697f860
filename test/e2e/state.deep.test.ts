import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { assertCode, Place, type Ended } from './program.ts';
import { documentOf, RUN, statusOf } from './runs.ts';

let place: Place;
let other: string;
let file: string;

beforeAll(async () => {
  place = await Place.open();
}, 60_000);

beforeEach(async () => {
  await place.reset();
  const name = Math.random().toString(36).slice(2);
  other = join(place.program.home, `other-${name}`);
  file = join(place.program.home, `${name}.json`);
});

afterAll(() => place.close());

/** As on a machine with a state of its own; the targets are known there too. */
function there(args: readonly string[]): Promise<Ended> {
  return place.program.run([...args, '--state', other]);
}

async function pausedRun(): Promise<string> {
  const paused = await place.run(RUN);
  assertCode(paused, 4);
  return documentOf(paused).run;
}

test('a run goes to another state in one file, and what is told there is what was told here', async () => {
  const run = await pausedRun();
  const exported = await place.run(['runs', 'export', run, '--out', file, '--json']);
  assertCode(exported, 0);
  expect(exported.json()).toMatchObject({ run, out: file, drivenBy: null });
  const imported = await there(['runs', 'import', file, '--json']);
  assertCode(imported, 0);
  expect(imported.json()).toMatchObject({ run, came: 'created', outcome: 'paused', drivenBy: null });
  const [here, away] = [await place.run(['report', run, '--json']), await there(['report', run, '--json'])];
  const told = (report: Ended) => ({ ...(report.json() as object), objective: undefined });
  expect(told(away)).toEqual(told(here));
  const again = await there(['runs', 'import', file]);
  expect([again.code, again.stdout]).toEqual([0, expect.stringContaining('exactly as in the file')]);
});

test('an imported run is resumed to its end, and its file brings it home', async () => {
  const run = await pausedRun();
  const elsewhere = new Elsewhere(place, other);
  assertCode(await place.run(['runs', 'export', run, '--out', file]), 0);
  assertCode(await elsewhere.run(['runs', 'import', file]), 0);
  const resumed = await elsewhere.resume(run);
  assertCode(resumed, 0);
  expect(documentOf(resumed)).toMatchObject({ run, outcome: 'succeeded' });
  assertCode(await elsewhere.run(['runs', 'export', run, '--out', file]), 0);
  const home = await place.run(['runs', 'import', file, '--json']);
  assertCode(home, 0);
  expect(home.json()).toMatchObject({ came: 'extended', outcome: 'succeeded' });
  const [listed] = (await place.run(['runs', '--json'])).json() as { run: string; outcome: string }[];
  expect(listed).toMatchObject({ run, outcome: 'succeeded' });
  expect((await place.run(['status', run])).stdout).toContain('only what the archive says');
  expect((await place.run(['report', run])).stdout).toMatch(/^# .* \(from an archive\): /);
  expect((await place.run(['runs'])).stdout).toContain('(from an archive)');
  expect((await place.run(['status', run, '--json'])).json()).toMatchObject({ endedElsewhere: true });
  expect((await elsewhere.run(['status', run])).stdout).not.toContain('archive');
});

test('of what an archive says was approved nothing counts: the plan and each gate are asked about again', async () => {
  const run = await pausedRun();
  const [plan] = (await statusOf(place, run)).questions;
  assertCode(await place.run(['approve', run, plan?.id ?? '', '--answer', 'yes']), 0);
  assertCode(await place.run(['resume', run, '--json']), 4);
  const gate = (await statusOf(place, run)).questions.find(({ step }) => step === 'rebind');
  // A yes that was given a moment ago, to be acted on by whoever resumes.
  assertCode(await place.run(['approve', run, gate?.id ?? '', '--answer', 'sandbox']), 0);
  assertCode(await place.run(['runs', 'export', run, '--out', file]), 0);
  const elsewhere = new Elsewhere(place, other);
  assertCode(await elsewhere.run(['runs', 'import', file]), 0);
  for (const { id } of [plan, gate].filter((one) => one !== undefined))
    assertCode(await elsewhere.run(['approve', run, id, '--answer', 'yes']), 2);
  place.forgetAudit();

  const waiting = async () => {
    assertCode(await elsewhere.run(['resume', run, '--json']), 4);
    const status = (await elsewhere.run(['status', run, '--json'])).json() as { questions: Asked[] };
    return status.questions;
  };
  const [anew] = await waiting();
  expect(anew).toMatchObject({ kind: 'confirm', text: expect.stringContaining('came from an archive') as string });
  expect(anew?.step).toBeUndefined();
  expect(place.writes()).toEqual([]);
  assertCode(await elsewhere.run(['approve', run, anew?.id ?? '', '--answer', 'yes']), 0);
  expect((await waiting()).map(({ step }) => step)).toContain('rebind');
});

test('an undo says that its changes come from an archive, and no header repeats the class that the archive names', async () => {
  assertCode(await place.run(['run', 'keep-volumes', '--param', 'namespace=shop', '--yes']), 0);
  const patch = { spec: { unschedulable: true } };
  const node = { apiVersion: 'v1', kind: 'Node', name: 'ip-10-0-1-10.eu-central-1.compute.internal', patch };
  const phases = [
    { id: 'only', title: 'The node', steps: [{ id: 'cordon', title: 'Cordon', uses: 'kube/patch', with: node }] },
  ];
  const metadata = { name: 'cordon', title: 'Keep pods off a node', owners: ['me'] };
  const about = { useWhen: 'A node must get no pods.', objectives: { rto: '1m' }, testedOn: { kubernetes: ['1.36'] } };
  const runbook = join(place.program.home, 'cordon.yaml');
  writeFileSync(runbook, JSON.stringify({ apiVersion: 'drctl/v1', kind: 'Runbook', metadata, ...about, phases }));
  const { run } = documentOf(await place.run(['run', runbook, '--yes', '--json']));
  assertCode(await place.run(['runs', 'export', run, '--out', file]), 0);
  const elsewhere = new Elsewhere(place, other);
  assertCode(await elsewhere.run(['runs', 'import', file]), 0);
  expect((await elsewhere.run(['status', run])).stdout).toContain('IMPORTED sandbox, run');
  expect((await elsewhere.run(['undo', run, 'cordon', '--json'])).stdout).toContain('NOT SAFE: only an archive says');
});

test('to abort the copy that was left behind says that it frees the Lease of the other one', async () => {
  const run = await pausedRun();
  const elsewhere = new Elsewhere(place, other);
  assertCode(await place.run(['runs', 'export', run, '--out', file]), 0);
  assertCode(await elsewhere.run(['runs', 'import', file]), 0);
  const status = (await elsewhere.run(['resume', run]).then(() => elsewhere.run(['status', run, '--json']))).json();
  const [plan] = (status as { questions: Asked[] }).questions;
  assertCode(await elsewhere.run(['approve', run, plan?.id ?? '', '--answer', 'yes']), 0);
  assertCode(await elsewhere.run(['resume', run]), 4);
  const aborted = await place.run(['abort', run, '--because', 'handed over']);
  expect([aborted.code, aborted.stderr]).toEqual([0, expect.stringContaining('That copy is NOT aborted')]);
});

interface Asked {
  readonly id: string;
  readonly kind: string;
  readonly step?: string;
}

/** The other machine, with a configuration that knows the sandbox. */
class Elsewhere {
  readonly #place: Place;
  readonly #state: string;

  constructor(from: Place, state: string) {
    this.#place = from;
    this.#state = state;
    const { name, ...target } = JSON.parse(readFileSync(join(from.state, 'sandbox', 'target.json'), 'utf8')) as {
      name: string;
    };
    const config = { apiVersion: 'drctl/v1', targets: { [name]: target } };
    writeFileSync(join(from.program.home, 'other.yaml'), JSON.stringify(config));
  }

  run(args: readonly string[]): Promise<Ended> {
    const config = join(this.#place.program.home, 'other.yaml');
    return this.#place.program.run([...args, '--state', this.#state, '--config', config]);
  }

  resume(run: string): Promise<Ended> {
    return this.run(['resume', run, '--yes', '--json']);
  }
}

test('without --out the file is the standard output, and any change to it is refused', async () => {
  const run = await pausedRun();
  const exported = await place.run(['runs', 'export', run]);
  assertCode(exported, 0);
  const whole = exported.json() as { lines: string[]; driver: unknown; digest: string };
  const damaged: string[] = [
    '',
    exported.stdout.slice(0, -40),
    JSON.stringify({ ...whole, lines: whole.lines.slice(0, -1) }),
    JSON.stringify({ ...whole, lines: whole.lines.map((line) => line.replace('paused', 'passed')) }),
    JSON.stringify({ ...whole, run: 'another' }),
    JSON.stringify({ ...whole, blobs: {} }),
  ];
  for (const text of damaged) {
    writeFileSync(file, text);
    const found = await there(['runs', 'import', file, '--json']);
    expect([found.code, found.json()]).toMatchObject([2, { error: { code: 'RunFileDamaged' } }]);
  }
  expect((await there(['runs', '--json'])).json()).toEqual([]);
});

test('what cannot be exported or imported is named', async () => {
  const unknown = await place.run(['runs', 'export', 'no-such-run', '--json']);
  expect([unknown.code, unknown.json()]).toMatchObject([2, { error: { code: 'RunUnknown' } }]);
  const missing = await there(['runs', 'import', join(place.program.home, 'no-such-file'), '--json']);
  expect([missing.code, missing.json()]).toMatchObject([2, { error: { code: 'NotRead' } }]);
  const run = await pausedRun();
  const nowhere = await place.run(['runs', 'export', run, '--out', join(place.program.home, 'a', 'b'), '--json']);
  expect([nowhere.code, nowhere.json()]).toMatchObject([2, { error: { code: 'NotWritten' } }]);
});

test('a production target whose runs would stay on one machine: plan and run say so in one line, and go on', async () => {
  const { name, ...target } = JSON.parse(readFileSync(join(place.state, 'sandbox', 'target.json'), 'utf8')) as {
    name: string;
  };
  const config = join(place.program.home, 'production.yaml');
  const production = { apiVersion: 'drctl/v1', targets: { [name]: { ...target, class: 'production' } } };
  writeFileSync(config, JSON.stringify(production));
  const { parameters } = JSON.parse(readFileSync(join(place.state, 'sandbox', 'scenario.json'), 'utf8')) as {
    parameters: Record<string, string>;
  };
  const given = Object.entries(parameters).flatMap(([key, value]) => ['--param', `${key}=${value}`]);
  for (const command of ['plan', 'run']) {
    const args = [command, 'namespace-deleted', '--target', name, ...given, '--config', config, '--json'];
    const found = await place.run(args);
    const lines = found.stderr.split('\n').filter((line) => line.includes('on this machine only'));
    expect(lines).toHaveLength(1);
    expect(lines[0]).toContain('--state s3://bucket/prefix');
    expect(lines[0]).toContain(place.state);
    expect(found.json()).not.toHaveProperty('error');
  }
  expect((await place.run(['plan', 'namespace-deleted', '--target', 'sandbox'])).stderr).not.toContain('machine only');
});
