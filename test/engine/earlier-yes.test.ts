import { expect, it } from 'vitest';
import { Bench, runbookOf } from './world/bench.ts';
import { answers } from './world/host.ts';

const NOBODY = { script: answers({ confirm: 'nobody', protect: 'nobody', moved: 'nobody' }) };

/** The run has paused at its first question, and somebody has said yes from another terminal, as `drctl answer` writes it. */
async function answered(before: (bench: Bench) => void = () => undefined, twice = false): Promise<Bench> {
  const bench = new Bench(
    runbookOf({
      p: {
        keep: { uses: 'toy/keep', with: { boxes: { a: 'on', b: 'on', d: 'on' }, twice } },
        later: { with: { boxes: { c: 'on' }, risk: 'disruptive' } },
        last: { with: { boxes: { e: 'on' } } },
      },
    }),
  );
  for (const box of ['a', 'b']) bench.world.set(box, {});
  for (const box of ['c', 'd', 'e']) bench.world.set(box, { first: 'on' });
  before(bench);
  await bench.run(NOBODY);
  const [{ question } = { question: undefined }] = bench.state().openQuestions;
  const { driver } = bench.request({ account: 'bob' });
  const journal = await bench.store().take('run-1', driver, { takeOver: false });
  const answer = { value: 'yes', by: 'bob', via: 'inbox' } as const;
  await journal.append([{ type: 'question.answered', id: question!.id, subject: question!.subject, answer }]);
  await journal.release();
  return bench;
}

const isOn = (bench: Bench, box: string): boolean => bench.world.boxes.get(box)?.fields['first'] === 'on';

it('a yes from another terminal still counts where less is left to do', async () => {
  const bench = await answered();
  bench.world.set('a', { first: 'on' });
  expect(await bench.resume(NOBODY)).toMatchObject({ exit: 'done' });
  expect(isOn(bench, 'b')).toBe(true);
  expect(JSON.stringify(bench.host.codes('warning'))).toContain('the plan has changed since bob said yes');
});

it('that yes covers only what its question has shown', async () => {
  const bench = await answered();
  bench.world.set('c', { first: 'off' });
  expect(await bench.resume(NOBODY)).toMatchObject({ exit: 'paused' });
  expect(['a', 'b', 'c'].map((box) => isOn(bench, box))).toEqual([true, true, false]);
});

it('a step that protects does what was approved before it asks about a new object', async () => {
  const bench = await answered();
  bench.world.set('d', { first: 'off' });
  expect(await bench.resume(NOBODY)).toMatchObject({ exit: 'paused' });
  expect(['a', 'b', 'd'].map((box) => isOn(bench, box))).toEqual([true, true, false]);
});

it('that yes does not count for another plan after thirty minutes', async () => {
  const bench = await answered();
  bench.world.set('a', { first: 'on' });
  await bench.clock.sleep(31 * 60_000);
  expect(await bench.resume(NOBODY)).toMatchObject({ exit: 'paused' });
  expect(isOn(bench, 'b')).toBe(false);
});

it('where the resume leaves the protection out, that yes covers nothing else', async () => {
  const bench = await answered(({ world }) => world.set('c', { first: 'off' }));
  expect(await bench.resume({ ...NOBODY, skip: { keep: 'not now' } })).toMatchObject({ exit: 'paused' });
  // the skip stays with the run, and still nobody has agreed to it
  expect(await bench.resume(NOBODY)).toMatchObject({ exit: 'paused' });
  expect(['a', 'b', 'c'].map((box) => isOn(bench, box))).toEqual([false, false, false]);
});

it('where the resume leaves another step out, the protection is done, and the plan is asked about again', async () => {
  const bench = await answered(({ world }) => world.set('e', { first: 'off' }));
  for (const skip of [{ later: 'not now' }, {}]) {
    expect(await bench.resume({ ...NOBODY, skip })).toMatchObject({ exit: 'paused' });
    expect(bench.host.asked.at(-1)?.text).toContain('LEFT OUT: later');
    expect(['a', 'b', 'e'].map((box) => isOn(bench, box))).toEqual([true, true, false]);
  }
});

it('an object that needs one more change still gets the approved one first', async () => {
  const bench = await answered(({ world }) => world.set('a', { second: 'on' }), true);
  bench.world.set('a', { second: 'off' });
  expect(await bench.resume(NOBODY)).toMatchObject({ exit: 'paused' });
  expect(bench.world.boxes.get('a')?.fields).toEqual({ first: 'on', second: 'off' });
});

it.each([
  ['comes', true, 'run:confirm'],
  ['goes', false, undefined],
])('the approved protection is done where a right of a later step %s before the resume', async (_, lacked, asked) => {
  const bench = await answered(({ world }) => {
    world.set('c', { first: 'off' });
    world.isDenied = (box) => lacked && (box ?? 'c') === 'c';
  });
  expect(bench.state().answers.map(({ kind }) => kind)).toEqual([lacked ? 'protect' : 'confirm']);
  bench.world.isDenied = (box) => !lacked && (box ?? 'c') === 'c';
  await bench.resume(NOBODY);
  expect(['a', 'b', 'c'].map((box) => isOn(bench, box))).toEqual([true, true, false]);
  expect(bench.host.questions.at(-1)).toBe(asked);
});
