import { expect, test } from 'vitest';
import { foldRun } from '../../src/journal/fold.ts';
import { Bench, boxCheck, runbookOf } from './world/bench.ts';
import { answers } from './world/host.ts';

const gate = { confirm: true, at: 'before' } as const;

test('a step that is done again does not hide the work of a later step on the same field', async () => {
  const sets = (value: string, more = {}) => ({ with: { boxes: { shared: value, ...more } } });
  const bench = new Bench(runbookOf({ p: { a: sets('first', { own: 'on' }), b: sets('second'), c: { gate } } }));
  for (const box of ['shared', 'own']) bench.world.set(box, {});
  await bench.run({ script: answers({ 'c:confirm': 'nobody' }) });
  bench.world.set('own', { first: 'off' });
  expect(await bench.resume({ script: answers({ moved: 'yes' }) })).toMatchObject({ exit: 'done' });
  expect(bench.world.boxes.get('shared')?.fields).toEqual({ first: 'second' });
});

test('after a choice, a step that was done and is blocked now stops the step that brings data back', async () => {
  const a = { with: { boxes: { a: 'on' }, blocked: 'wall' } };
  const bench = new Bench(runbookOf({ p: { a, b: { uses: 'toy/bring', gate } } }));
  await bench.run({ script: answers({ 'b:confirm': 'nobody' }) });
  bench.world.set('wall', {});
  const result = await bench.resume({ choices: { 'boxes/b': 'other' }, script: answers({ trouble: 'nobody' }) });
  expect(result).toMatchObject({ exit: 'paused', because: expect.stringContaining('wall is in the way') as string });
});

test.each([
  ['brings data back', 'toy/bring', 2],
  ['does something else', 'toy/set', 1],
])('a to-do behind a step that is done again, and that %s', async (_, uses, times) => {
  const task = { uses: 'toy/task', with: { instruction: 'Read a record' } };
  const a = { uses, with: { boxes: { a: 'on' } } };
  const bench = new Bench(runbookOf({ p: { early: task, a, look: task, c: { gate } } }));
  bench.world.set('a', {});
  await bench.run({ script: answers({ 'c:confirm': 'nobody' }) });
  bench.world.set('a', { first: 'off' });
  await bench.resume({ script: answers({ moved: 'yes', 'c:confirm': 'nobody' }) });
  expect(await bench.resume({ script: answers({ moved: 'nobody', task: 'nobody' }) })).toMatchObject({ exit: 'done' });
  const lines = bench.place.runs.get('run-1')?.lines ?? [];
  const asked = lines.flatMap(({ event }) =>
    event.type === 'question.asked' && event.question.kind === 'task' ? event.question.step : [],
  );
  expect(asked).toEqual(['early', ...Array<string>(times).fill('look')]);
});

test.each([
  [{ 'boxes/b': 'other' }, undefined],
  [undefined, 'a day is lost'],
])('a step without Changes no longer tells of its loss, at a resume with the choices %j', async (choices, lost) => {
  const bench = new Bench(runbookOf({ p: { a: { with: { boxes: {} } }, b: { gate } } }));
  bench.world.set('thief', {});
  await bench.run({ script: answers({ 'b:confirm': 'nobody' }) });
  bench.world.boxes.delete('thief');
  await bench.resume({ ...(choices && { choices }) });
  expect(foldRun(bench.place.runs.get('run-1')?.lines ?? []).steps['a']?.lost).toBe(lost);
});

test.each([
  ['brings data back', 'toy/bring', 2],
  ['does something else', 'toy/set', 1],
])('a check and a command behind a step that is done again, and that %s', async (_, uses, times) => {
  const verify = [boxCheck('self.spec.first == "on"')];
  const post = { uses: 'toy/letters', with: { texts: ['one'] } };
  const bench = new Bench(runbookOf({ p: { a: { uses }, check: { verify }, post, c: { gate } } }));
  await bench.run({ script: answers({ 'c:confirm': 'nobody' }) });
  bench.world.set('a', { first: 'off' });
  expect(await bench.resume({ script: answers({ moved: 'yes' }) })).toMatchObject({ exit: 'done' });
  const events = (bench.place.runs.get('run-1')?.lines ?? []).map(({ event }) => event);
  const checked = events.flatMap((event) => (event.type === 'checks.ended' ? event.step : []));
  expect(checked).toEqual(Array<string>(times).fill('check'));
  expect(bench.state().steps['post']?.changes).toHaveLength(1);
});

test('a step whose choice later steps have followed is not begun again for its check', async () => {
  const choose = { question: 'Which?', answers: { one: 'the first', two: 'the second' } };
  const pick = { gate: { choose, at: 'before' }, verify: [boxCheck('self.spec.first == "on"')] } as const;
  const bench = new Bench(runbookOf({ p: { a: { uses: 'toy/bring' }, pick, c: { gate } } }));
  await bench.run({ script: answers({ choice: 'one', 'c:confirm': 'nobody' }) });
  bench.world.set('a', { first: 'off' });
  await bench.resume({ operator: 'bob', account: 'bob', script: answers({ moved: 'yes', choice: 'two' }) });
  expect(bench.state()).toMatchObject({ outcome: 'succeeded', choices: { pick: 'one' } });
});
