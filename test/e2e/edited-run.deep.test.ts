import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { assertCode, folder, Place } from './program.ts';
import { documentOf, statusOf } from './runs.ts';
import { hasScript, Terminal } from './terminal.ts';

let place: Place;
let dir: string;

beforeAll(async () => {
  place = await Place.open(null);
}, 60_000);

afterAll(() => place.close());

beforeEach(async () => {
  await place.reset();
  dir = folder(place.program, 'own');
});

const WAIT = `uses: kube/wait, with: {objects: [{apiVersion: v1, kind: Namespace, name: default}], expect: has(self.status)}`;
const STOP = `{id: stop, ${WAIT}, gate: {choose: {question: Go on, answers: {go: go on, other: do not}}}}`;
const FIRST = `{id: first, uses: shell/run, with: {argv: ['true']}, gate: {confirm: true}}`;
const ACCEPT = ['--accept-definition', '--because', 'corrected'];

function write(steps: readonly string[], parameters = '{}'): string {
  const head = `apiVersion: drctl/v1\nkind: Runbook\nmetadata: {name: own}\nparameters: ${parameters}\n`;
  writeFileSync(join(dir, 'own.yaml'), `${head}phases: [{id: one, steps: [${steps.join(', ')}]}]\n`);
  return join(dir, 'own.yaml');
}

async function paused(file: string): Promise<string> {
  const ran = await place.run(['run', file, '--yes', '--json']);
  assertCode(ran, 4);
  return documentOf(ran).run;
}

async function answer(run: string, value: string): Promise<void> {
  const [question] = (await statusOf(place, run)).questions;
  assertCode(await place.run(['answer', run, question?.id ?? '', '--answer', value]), 0);
}

function configMap(path: string, name: string): void {
  mkdirSync(join(dir, path), { recursive: true });
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'default' }, data: { v: '0' } };
  writeFileSync(join(dir, path, 'map.yaml'), JSON.stringify(object));
}

test('an edit that comes too late is named, also where a flag accepts it', async () => {
  const steps = (when: string, argv: string) => [
    `{id: never, when: '${when}', ${WAIT}}`,
    `{id: first, uses: shell/run, with: {argv: [${argv}]}, gate: {confirm: true}}`,
    STOP,
  ];
  const run = await paused(write(steps('params.on', 'echo'), '{on: {type: boolean, default: false}}'));
  write(steps('!params.on', 'pwd'), '{on: {type: boolean, default: true}}');
  const { stderr } = await place.run(['resume', run, '--json', ...ACCEPT]);
  for (const text of ['parameter on stays false', 'step never stays out', 'step first has ended'])
    expect(stderr).toContain(`NOT FOLLOWED: ${text}`);
});

test('a parameter that an edit adds takes its default, and keeps it', async () => {
  const last = `{id: last, when: params.on, uses: shell/run, with: {argv: ['true']}, gate: {confirm: true}}`;
  const run = await paused(write([FIRST, STOP]));
  write([FIRST, STOP, last], '{on: {type: boolean, default: true}}');
  await place.run(['resume', run, ...ACCEPT]);
  write([FIRST, STOP, last], '{on: {type: boolean, default: false}}');
  expect((await place.run(['resume', run, '--json'])).stderr).toContain('NOT FOLLOWED: parameter on stays true');
  await answer(run, 'go');
  await place.run(['resume', run]);
  expect((await statusOf(place, run)).questions).toMatchObject([{ step: 'last' }]);
});

test('a runbook that no longer offers what was chosen is refused, and the run stays as it was', async () => {
  const run = await paused(write([FIRST, STOP, STOP.replace('stop', 'last')]));
  await answer(run, 'go');
  write([FIRST, STOP.replace('go: ', 'onward: '), STOP.replace('stop', 'last')]);
  const refused = await place.run(['resume', run, ...ACCEPT]);
  assertCode(refused, 2);
  expect(refused.stderr).toContain('"go" was chosen at stop');
  expect(await statusOf(place, run)).toMatchObject({ outcome: 'paused' });
});

test('with --manifests, nothing is read from the old place', async () => {
  for (const [path, name] of [
    ['old/x', 'x'],
    ['old/z', 'z'],
    ['new/x', 'x'],
  ] as const)
    configMap(path, name);
  const apply = (id: string) => `{id: ${id}, uses: kube/apply, with: {path: old/${id}}}`;
  const run = await paused(write([FIRST, STOP, apply('x'), apply('z')]));
  await answer(run, 'go');
  const resumed = await place.run(['resume', run, '--json', '--manifests', join(dir, 'new'), ...ACCEPT]);
  assertCode(resumed, 4);
  expect(resumed.stderr).toContain('has nothing in place of');
  expect(place.writes().filter(({ path }) => path.endsWith('/configmaps/z'))).toEqual([]);
});

test.runIf(hasScript)(
  'an archive asks before its check runs, with keys that only its journal has, and after an undo',
  async () => {
    configMap('m', 'a');
    const [armed, ran] = [join(dir, 'armed'), join(dir, 'ran')];
    const verify = `[{command: [sh, -c, 'test -e ${armed} && touch ${ran}'], expect: self.exitCode == 0, within: 1s}]`;
    const steps = (keys: string) => [
      '{id: make, uses: kube/apply, with: {path: m}}',
      '{id: set, uses: kube/patch, with: {apiVersion: v1, kind: ConfigMap, namespace: default, name: a, patch: {data: {w: x}}}}',
      STOP,
      `{id: w, forEach: '${keys}', ${WAIT}, onFailure: pause, verify: ${verify}}`,
    ];
    const run = await paused(write(steps('["k"]')));
    await answer(run, 'go');
    assertCode(await place.run(['resume', run]), 4);
    write(steps('["k"].filter(x, x == "n")'));
    await place.run(['resume', run, ...ACCEPT]);
    const archive = join(dir, 'run.json');
    assertCode(await place.run(['runs', 'export', run, '--out', archive]), 0);
    await place.run(['abort', run, '--because', 'moved']);
    for (const path of [join(dir, 'own.yaml'), join(place.state, 'runs', run)]) rmSync(path, { recursive: true });
    writeFileSync(armed, '');
    assertCode(await place.run(['runs', 'import', archive]), 0);
    // no flag answers for changes that only the archive tells of
    assertCode(await place.run(['undo', run, 'set', '--yes']), 4);
    const terminal = new Terminal(place, ['undo', run, 'set']);
    await terminal.sees(/for details:/);
    terminal.type('sandbox\r');
    assertCode(await terminal.ended, 0);
    const resume = ['resume', run, '--json', '--skip', 'set', '--because', 'undone'];
    expect((await place.run(resume)).stderr).toMatch(/came from an archive.*At stop, "go" was chosen there/);
    expect((await place.run([...resume, '--yes'])).stderr).toContain('Run this to check');
    expect(existsSync(ran)).toBe(false);
  },
  300_000,
);
