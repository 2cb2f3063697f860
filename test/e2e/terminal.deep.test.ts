import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { assertCode, oldNode, Place, until } from './program.ts';
import { documentOf, RUN, statusOf } from './runs.ts';
import { hasScript, Terminal } from './terminal.ts';

describe.runIf(hasScript)('on a terminal', () => {
  let place: Place;

  beforeAll(async () => {
    place = await Place.open();
  }, 60_000);

  beforeEach(() => place.reset());

  afterAll(() => place.close());

  const PLAIN = ['run', 'namespace-deleted', '--target', 'sandbox'];

  test('"no" to the plan ends calmly with exit 3, and nothing was written', async () => {
    const terminal = new Terminal(place, PLAIN);
    await terminal.sees(/yes or no, \? for details:/);
    terminal.type('no\r');
    const { code, stdout } = await terminal.ended;
    expect(code).toBe(3);
    expect(stdout).toContain('nothing was done');
    expect(place.writes()).toEqual([]);
  });

  test('Enter alone, and words that are no answer, are no answer', async () => {
    const terminal = new Terminal(place, PLAIN);
    await terminal.sees(/yes or no, \? for details:/);
    terminal.type('\r');
    terminal.type('perhaps\r');
    await terminal.sees(/type yes or no/);
    expect(place.writes()).toEqual([]);
    terminal.type('\x03');
    const { code } = await terminal.ended;
    expect(code).toBe(4);
    expect(place.writes()).toEqual([]);
  });

  test('a person drives it from the first question to the end', { timeout: 40_000 }, async () => {
    const terminal = new Terminal(place, PLAIN);
    const over = terminal.ended.then(() => 'over');
    for (;;) {
      // a prompt is drawn again for each key, its headline once
      const prompt = terminal.sees(/(?:QUESTION|TO-DO) [\s\S]*?(?:sandbox \(for yes\) or no|yes or no|done or no), /);
      const shown = await Promise.race([prompt, over]);
      prompt.catch(() => undefined);
      if (shown === 'over') break;
      terminal.type(
        shown.endsWith('(for yes) or no, ') ? 'sandbox\r' : shown.endsWith('yes or no, ') ? 'yes\r' : 'done\r',
      );
      if (!shown.endsWith('done or no, ')) continue;
      await terminal.sees(/Enter for nothing/);
      terminal.type('seen it\r');
    }
    const { code, stdout } = await terminal.ended;
    expect(code).toBe(0);
    expect(stdout).toContain('SANDBOX');
    const { claims } = await place.control.call('state');
    expect(claims).toHaveLength(7);
  });

  test(
    '? at the data check says how to read a record; no at the last to-do of a drill says how far it came',
    { timeout: 90_000 },
    async () => {
      const terminal = new Terminal(place, ['drill', 'namespace-deleted']);
      for (;;) {
        const shown = await terminal.sees(
          /(?:QUESTION|TO-DO) [\s\S]*?(?:sandbox \(for yes\) or no|yes or no|done or no), /,
        );
        if (shown.includes('Read what this run has changed')) break;
        if (shown.includes('Read one known record')) {
          terminal.type('?\r');
          await terminal.sees(/kubectl --kubeconfig[\s\S]*--context [\s\S]*get[\s\\]+pods[\s\S]*Enter to go back/);
          terminal.type('\r');
          await terminal.sees(/done or no, /);
        }
        terminal.type(
          shown.endsWith('(for yes) or no, ') ? 'sandbox\r' : shown.endsWith('yes or no, ') ? 'yes\r' : 'done\r',
        );
        if (!shown.endsWith('done or no, ')) continue;
        await terminal.sees(/Enter for nothing/);
        terminal.type('\r');
      }
      terminal.type('no\r');
      const { code, stdout } = await terminal.ended;
      expect(code).toBe(3);
      expect(stdout).toContain('NOT done: Write down what is left to do.');
      expect(stdout).toContain('The claims are back on their data.');
    },
  );

  test('a reason without quotes is bad usage that says what is wrong', async () => {
    const { code, stderr } = await place.run(['abort', 'abcd', '--because', 'started', 'by', 'mistake']);
    expect(code).toBe(2);
    expect(stderr).toContain('in quotes: --because "started by mistake"');
  });

  test('the question on a terminal is answered from another one: no', async () => {
    const terminal = new Terminal(place, PLAIN);
    await terminal.sees(/yes or no, \? for details:/);
    const status = await statusOf(place);
    const [question] = status.questions;
    assertCode(await place.run(['approve', status.run, question?.id ?? '', '--answer', 'no']), 0);
    const { code, stdout } = await terminal.ended;
    expect(code).toBe(3);
    expect(stdout).toContain('answered from another terminal');
    expect(place.writes()).toEqual([]);
  });

  test('a terminal that is closed pauses the run', async () => {
    const terminal = new Terminal(place, PLAIN);
    await terminal.sees(/yes or no, \? for details:/);
    terminal.child.kill('SIGKILL');
    await terminal.ended;
    await until('the run to be paused', async () => (await statusOf(place)).outcome === 'paused');
    expect(place.writes()).toEqual([]);
    const { run } = await statusOf(place);
    assertCode(await place.run(['resume', run, '--yes', '--json']), 0);
  });

  test('a terminal that is closed in the middle of the work pauses the run after what is in flight', async () => {
    const slow = await place.fault(
      { verb: 'create', resource: 'persistentvolumeclaims', times: 1 },
      { delayMs: 1_000 },
    );
    const terminal = new Terminal(place, [...PLAIN, '--yes']);
    await place.untilMet(slow);
    terminal.child.kill('SIGKILL');
    await terminal.ended;
    await until('the run to be paused', async () => (await statusOf(place)).outcome === 'paused');
    const { run } = await statusOf(place);
    assertCode(await place.run(['resume', run, '--yes', '--json']), 0);
    const claims = place.writes().filter((line) => line.path.includes('/persistentvolumeclaims'));
    expect(claims.map((line) => line.status)).toEqual([201, 201, 201, 201, 201, 201, 201]);
  });

  test('Ctrl-C on the terminal counts once', async () => {
    const slow = await place.fault(
      { verb: 'create', resource: 'persistentvolumeclaims', times: 1 },
      { delayMs: 3_000 },
    );
    const terminal = new Terminal(place, [...PLAIN, '--yes'], oldNode ?? process.execPath);
    await place.untilMet(slow);
    terminal.type('\x03');
    const { code, stdout } = await terminal.ended;
    expect(code).toBe(4);
    expect(stdout).not.toContain('stopping now');
    const claims = place.writes().filter((line) => line.path.includes('/persistentvolumeclaims'));
    expect(claims.map((line) => line.status)).toEqual([201]);
  });

  test(
    'Ctrl-C twice ends the process while the cluster does not answer, and the run can be resumed',
    { timeout: 90_000 },
    async () => {
      const terminal = new Terminal(place, [...PLAIN, '--yes']);
      await until('a first write', () => place.writes().length > 0);
      const hanging = await place.fault({}, { delayMs: 600_000 });
      await place.untilMet(hanging);
      terminal.type('\x03');
      await terminal.sees(/Press it again/);
      terminal.type('\x03');
      const { code, stdout } = await terminal.ended;
      expect([4, 5]).toContain(code);
      expect(stdout).toContain('drctl resume');
      await place.control.call('faults.remove', { id: hanging });
      expect(documentOf(await place.run(['resume', '--yes', '--json'])).outcome).toBe('succeeded');
    },
  );

  test('without a terminal on both ends nobody is asked', async () => {
    const ran = await place.run(RUN, { stdin: 'yes\nyes\nyes\n' });
    assertCode(ran, 4);
    expect(documentOf(ran).outcome).toBe('paused');
    expect(place.writes()).toEqual([]);
  });
});
