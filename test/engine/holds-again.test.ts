import { describe, expect, test } from 'vitest';
import { Bench, runbookOf, type StepLike } from './world/bench.ts';
import { answers } from './world/host.ts';

const gate = { confirm: true, at: 'before' } as const;
const sets = (boxes: Record<string, string>) => ({ with: { boxes } });
const YES = answers({ moved: 'yes' });

/** A run that has shut a door, put data in place and opened the door, and that waits at its last step. Then the data goes. */
async function lostAgain(more: Record<string, StepLike> = {}, skip = {}, waits = 'last'): Promise<Bench> {
  const stop = { ...sets({ door: 'shut' }), until: 'start' };
  const data = { ...sets({ data: 'old' }), uses: 'toy/bring' };
  const bench = new Bench(runbookOf({ p: { stop, data, start: sets({ door: 'open' }), last: { gate }, ...more } }));
  for (const box of ['door', 'data']) bench.world.set(box, {});
  await bench.run({ skip, script: answers({ [`${waits}:confirm`]: 'nobody' }) });
  bench.world.set('data', { first: 'empty' });
  return bench;
}

function writers(bench: Bench): string[] {
  const lines = bench.place.runs.get('run-1')?.lines ?? [];
  return lines.flatMap(({ event }) => (event.type === 'changes.began' ? event.step : []));
}

const doorOf = (bench: Bench): unknown => bench.world.boxes.get('door')?.fields['first'];

describe('data that is put in place again after its hold has ended', () => {
  test('gets the hold again first, and the hold ends again', async () => {
    const bench = await lostAgain();
    expect(await bench.resume({ script: YES })).toMatchObject({ exit: 'done' });
    expect(writers(bench).slice(3, 6)).toEqual(['stop', 'data', 'start']);
    expect(doorOf(bench)).toBe('open');
  });

  test('is not written while nobody has said yes to the hold', async () => {
    const bench = await lostAgain();
    for (const _ of [1, 2]) await bench.resume({ script: (one) => (one.step === 'stop' ? 'nobody' : YES(one)) });
    expect(writers(bench)).toHaveLength(3);
    expect(await bench.resume({ script: YES })).toMatchObject({ exit: 'done' });
    expect(writers(bench).slice(3, 6)).toEqual(['stop', 'data', 'start']);
  });

  test('is held for over a pause as well', async () => {
    const bench = await lostAgain();
    await bench.resume({ script: (one) => (one.step === 'data' ? 'nobody' : YES(one)) });
    bench.world.set('door', { first: 'open' });
    const result = await bench.resume({ script: answers({ hold: 'nobody', moved: 'yes' }) });
    expect(result.state.openQuestions.map(({ question }) => question.kind)).toContain('hold');
    expect(writers(bench).slice(3)).toEqual(['stop']);
  });

  test('goes on without the hold where a person leaves that out', async () => {
    const bench = await lostAgain();
    await bench.resume({ script: answers({ moved: 'nobody' }) });
    expect(await bench.resume({ skip: { stop: 'users must stay in' }, script: YES })).toMatchObject({
      exit: 'exceptions',
    });
    expect(writers(bench).slice(3, 4)).toEqual(['data']);
    expect(doorOf(bench)).toBe('open');
  });

  test('does not run a step that a person has left out', async () => {
    const bench = await lostAgain({}, { start: 'by hand' });
    bench.world.set('door', { first: 'by hand' });
    await bench.resume({ script: YES });
    expect(doorOf(bench)).toBe('by hand');
  });
});

test('another step that is done again leaves an ended hold alone', async () => {
  const bench = await lostAgain({ data: sets({ data: 'old' }) });
  await bench.resume({ script: YES });
  expect(writers(bench).slice(3, 4)).toEqual(['data']);
});

const warnings = (bench: Bench): string[] =>
  (bench.place.runs.get('run-1')?.lines ?? []).flatMap(({ event }) =>
    event.type === 'step.noticed' ? event.because : [],
  );

test('nothing is stopped for a step that a person leaves out now', async () => {
  const bench = await lostAgain();
  await bench.resume({ skip: { data: 'not needed' }, script: YES });
  expect([writers(bench).filter((one) => one === 'stop').length, warnings(bench)]).toEqual([1, []]);
});

test.each<[string, Record<string, StepLike>, Record<string, string>, Record<string, string>]>([
  ['its end is left out now', {}, {}, { start: 'by hand' }],
  ['its end was left out', {}, { start: 'by hand' }, {}],
  ['its end has a condition that does not hold', { start: { ...sets({ door: 'open' }), when: 'false' } }, {}, {}],
  ['a person, and no step, has taken it back', { start: sets({}) }, {}, {}],
])('a hold is not repeated, and the run warns, where %s', async (_, more, before, now) => {
  const bench = await lostAgain(more, before);
  bench.world.set('door', { first: 'open' });
  await bench.resume({ skip: now, script: YES });
  expect(doorOf(bench)).toBe('open');
  expect(warnings(bench)).toEqual([expect.stringMatching(/^NOT REPEATED/)]);
});

test('the run pauses where the data goes only after it has passed the hold, and the resume begins with the hold', async () => {
  const stop = { ...sets({ door: 'shut' }), until: 'start' };
  const data = { ...sets({ data: 'old' }), uses: 'toy/bring' };
  const steps = { stop, other: sets({ other: 'on' }), data, start: sets({ door: 'open' }), last: { gate } };
  const bench = new Bench(runbookOf({ p: steps }));
  for (const box of ['door', 'data', 'other']) bench.world.set(box, {});
  await bench.run({ script: answers({ 'last:confirm': 'nobody' }) });
  bench.world.set('other', { first: 'off' });
  const paused = await bench.resume({
    script: (question) => {
      bench.world.set('data', { first: 'empty' });
      return YES(question);
    },
  });
  expect(paused.exit).toBe('paused');
  await bench.resume({ script: YES });
  expect(writers(bench).slice(4, 8)).toEqual(['other', 'stop', 'data', 'start']);
});

test('data that is lost a second time needs a new run, unless a person has chosen other data', async () => {
  const bench = await lostAgain();
  const told = { impactAt: '2026-11-20T10:00:00Z', script: YES };
  expect(await bench.resume(told)).toMatchObject({
    exit: 'paused',
    because: expect.stringContaining('SECOND incident') as string,
  });
  expect(writers(bench).slice(3)).toEqual(['stop']);
  expect(await bench.resume({ ...told, choices: { 'boxes/data': 'other' } })).toMatchObject({ exit: 'done' });
  expect(writers(bench).slice(3, 6)).toEqual(['stop', 'data', 'start']);
});

test('a runbook without holds warns of a second loss, and asks before it restores again', async () => {
  const bench = await lostAgain({ stop: sets({ door: 'shut' }) });
  await bench.resume({ impactAt: '2026-11-20T10:00:00Z', script: answers({ moved: 'nobody' }) });
  expect(warnings(bench)).toEqual([expect.stringMatching(/If users had it back and lost it again, that is a SECOND/)]);
  expect(writers(bench)).toHaveLength(3);
  expect(await bench.resume({ script: YES })).toMatchObject({ exit: 'done' });
});

test('a hold is repeated where its end has begun, and has not got its yes', async () => {
  const bench = await lostAgain({ start: { ...sets({ door: 'open' }), gate } }, {}, 'start');
  bench.world.set('door', { first: 'open' });
  await bench.resume({ script: (one) => (one.step === 'data' ? 'nobody' : YES(one)) });
  expect([writers(bench), doorOf(bench)]).toEqual([['stop', 'data', 'stop'], 'shut']);
  bench.world.set('door', { first: 'open' });
  const result = await bench.resume({ script: answers({ hold: 'nobody', moved: 'yes' }) });
  expect(result.state.openQuestions.map(({ question }) => question.kind)).toContain('hold');
  expect(await bench.resume({ script: answers({ hold: 'again', moved: 'yes' }) })).toMatchObject({ exit: 'done' });
  expect(doorOf(bench)).toBe('open');
});
