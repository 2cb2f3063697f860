import { describe, expect, it } from 'vitest';
import type { Consequence } from '../../src/model/change.ts';
import { consequenceLines } from '../../src/engine/planning/foreseen.ts';
import { make, patching } from '../consequences/objects.ts';
import { standingAnswers } from '../../src/operations/consent.ts';
import type { Foresight } from '../../src/ports/foresight.ts';
import { Bench, runbookOf } from './world/bench.ts';
import { answers } from './world/host.ts';
import { ToySendError } from './world/toy-world.ts';

function claim(data: Consequence['data'], name = 'data-0'): Consequence {
  const object = {
    endpoint: 'cluster',
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    namespace: 'shop',
    name,
  } as const;
  return { effect: 'deletes', object, through: 'its set is scaled down', data };
}

/** What follows from a Change of that box. */
const fromBox =
  (box: string, found: () => readonly Consequence[]): Foresight =>
  (changes) =>
    Promise.resolve(changes.map(({ object }) => (object.name === box ? found() : [])));

const two = (budget = {}) => new Bench(runbookOf({ p: { a: {}, b: {} } }, { budget }));

describe('what follows from a step', () => {
  it('blocks it where data would be lost, and no answer and no override performs it', async () => {
    const bench = two();
    const foresight = fromBox('b', () => [claim('lost')]);
    const result = await bench.run({ foresight, script: answers({ trouble: 'pause' }), override: ['data-lost:x'] });
    expect(result).toMatchObject({ exit: 'paused', waitingFor: ['b'] });
    expect(result.because).toContain('this would delete PersistentVolumeClaim shop/data-0 with its data');
    expect(bench.world.state()).toMatchObject({ boxes: {} });
  });

  it('blocks it before a later step is begun: nothing is changed for a run that cannot finish', async () => {
    const bench = two();
    await bench.run({ foresight: fromBox('b', () => [claim('lost')]), script: answers({ trouble: 'pause' }) });
    expect(bench.world.audit).toEqual([]);
  });

  it('lets a step that protects do all the rest, and then blocks it', async () => {
    const keep = { uses: 'toy/keep', with: { boxes: { a: 'on', b: 'on', c: 'on' } } };
    const bench = new Bench(runbookOf({ p: { keep, later: {} } }));
    const foresight = fromBox('b', () => [claim('lost')]);
    const result = await bench.run({ foresight, script: answers({ trouble: 'pause' }) });
    expect(result).toMatchObject({ exit: 'paused', waitingFor: ['keep'] });
    expect(result.because).toContain('this would delete PersistentVolumeClaim shop/data-0 with its data');
    const { boxes } = bench.world.state() as { boxes: object };
    expect(Object.keys(boxes).toSorted()).toEqual(['a', 'c']);
  });

  it('lets a step that protects do all the rest before it asks about what nobody can foresee', async () => {
    const bench = new Bench(runbookOf({ p: { keep: { uses: 'toy/keep', with: { boxes: { a: 'on', b: 'on' } } } } }));
    const script = (question: { readonly step?: string }): string => (question.step === 'keep' ? 'no' : 'yes');
    const result = await bench.run({ foresight: fromBox('b', () => [claim('unknown')]), script });
    expect(result).toMatchObject({ exit: 'declined' });
    expect(Object.keys((bench.world.state() as { boxes: object }).boxes)).toEqual(['a']);
  });

  it('asks again where a yes was given for other commits', async () => {
    const bench = two();
    const commits = (): string[] => [bench.host.questions.includes('b:confirm') ? 'new' : 'old'];
    const foresight = fromBox('b', () => [{ ...claim('unknown'), may: true, basis: commits() }]);
    expect(await bench.run({ foresight, script: answers({ moved: 'no' }) })).toMatchObject({ exit: 'declined' });
    expect(bench.host.questions).toEqual(['run:confirm', 'b:confirm', 'b:moved']);
    expect(bench.host.asked.at(-1)).toMatchObject({
      unforeseen: true,
      text: expect.stringContaining('data-0') as string,
    });
    expect(Object.keys((bench.world.state() as { boxes: object }).boxes)).toEqual(['a']);
  });

  it('is refused once more right before it is sent, when the world has changed since the plan', async () => {
    const bench = two();
    let looks = 0;
    const foresight = fromBox('a', () => {
      looks += 1;
      return looks < 3 ? [] : [claim('lost')];
    });
    const result = await bench.run({ foresight, script: answers({ trouble: 'pause' }) });
    expect(result.exit).toBe('paused');
    expect(bench.world.audit).toEqual([]);
  });

  it('counts against the budget, though a controller does it', async () => {
    const foresight = fromBox('a', () => [claim('kept'), claim('kept', 'data-1')]);
    expect(await two({ PersistentVolumeClaim: 1 }).run({ foresight })).toMatchObject({ exit: 'refused' });
    expect(await two({ PersistentVolumeClaim: 2 }).run({ foresight })).toMatchObject({ exit: 'done' });
  });

  it('asks again where the approved plan did not show it', async () => {
    const bench = two({ PersistentVolumeClaim: 9 });
    let looks = 0;
    const foresight = fromBox('b', () => {
      looks += 1;
      return looks === 1 ? [] : [claim('kept')];
    });
    expect(await bench.run({ foresight, script: answers({ moved: 'yes' }) })).toMatchObject({ exit: 'done' });
    expect(bench.host.questions).toEqual(['run:confirm', 'b:moved']);
  });

  it('asks once where nobody can foresee it, gate or not, and performs nothing on a no', async () => {
    const foresight = fromBox('b', () => [{ ...claim('unknown'), may: true }]);
    const bench = two();
    expect(await bench.run({ foresight })).toMatchObject({ exit: 'done' });
    expect(bench.host.questions).toEqual(['run:confirm', 'b:confirm']);
    // --yes answers what is known
    const unattended = two();
    const standing = standingAnswers({ name: 'bench', class: 'sandbox' }, { yes: true, yesOn: [] }, 'ada');
    expect(await unattended.run({ foresight, standing })).toMatchObject({ exit: 'done' });
    expect(unattended.host.questions).toEqual(['b:confirm']);
    const declined = two();
    const script = (question: { readonly step?: string }): string => (question.step === 'b' ? 'no' : 'yes');
    expect(await declined.run({ foresight, script })).toMatchObject({ exit: 'declined' });
    expect(declined.world.state()).toMatchObject({ boxes: { a: { first: 'on' } } });
  });
});

it.each(['velero.io/v1 Schedule velero/nightly', 'v1 Secret shop/keys', 'v1 Namespace shop'])(
  'a doubt about the written object does not say that it is deleted: %s',
  (what) => {
    const change = patching(make(what), { metadata: { labels: null } });
    const doubt = { ...claim('unknown'), through: 'why', may: true } as const;
    const consequences = [{ ...doubt, object: change.object }, doubt];
    expect(consequenceLines([{ ...change, consequences }])).toEqual([
      `changes ${what.replace(/^\S+ /, '')}, and nobody can tell what becomes of the data: why`,
      'may also delete PersistentVolumeClaim shop/data-0, and nobody can tell what becomes of the data: why',
    ]);
  },
);

describe('a Change that is harmless only after another one of its batch', () => {
  const bench = () => new Bench(runbookOf({ p: { both: { with: { boxes: { a: 'on', b: 'on' } } } } }));
  const foresight: Foresight = (changes, _, options) =>
    Promise.resolve(
      changes.map((__, at) => (at > 0 && options?.isAtOnce ? [{ ...claim('lost'), ifAlone: true }] : [])),
    );

  it('is not sent while that one fails', async () => {
    const failing = bench();
    failing.world.fault = (request) => (/ a( |$)/.test(request) ? new ToySendError('conflict') : undefined);
    expect(await failing.run({ foresight, script: answers({ trouble: 'pause' }) })).toMatchObject({ exit: 'paused' });
    expect([...failing.world.boxes.keys()]).toEqual([]);
  });

  it('does not count as written while it waits, however many wait in a row', async () => {
    const boxes = Object.fromEntries('a b c d e f'.split(' ').map((name) => [name, 'on']));
    const many = new Bench(runbookOf({ p: { all: { with: { boxes } } } }));
    expect(await many.run({ foresight, script: answers({ trouble: 'pause' }) })).toMatchObject({ exit: 'done' });
  });

  it('is sent once that one has landed', async () => {
    const working = bench();
    expect(await working.run({ foresight })).toMatchObject({ exit: 'done' });
    expect([...working.world.boxes.keys()]).toEqual(['a', 'b']);
  });
});

describe('two steps that lose data only together', () => {
  const isPair = (names: readonly string[]): boolean => ['a', 'b'].every((name) => names.includes(name));

  it('are not both sent when their phases run side by side', async () => {
    const bench = new Bench(runbookOf({ one: { a: {} }, two: { b: {} } }, { needs: { two: [] } }));
    // the plan does not see it, as where one of them is planned later
    const foresight: Foresight = (changes) => {
      const own = changes.map(({ object }) => object.name);
      const isLost = isPair([...own, ...bench.world.boxes.keys()]) && own.length === 1;
      return Promise.resolve(changes.map(() => (isLost ? [claim('lost')] : [])));
    };
    const result = await bench.run({ foresight, script: answers({ trouble: 'pause' }) });
    expect(result.because).toContain('would delete PersistentVolumeClaim shop/data-0 with its data');
    expect(bench.world.boxes.size).toBe(1);
  });

  it('stay blocked as the plan says, although each alone is harmless', async () => {
    const bench = two();
    const foresight: Foresight = (changes) => {
      const own = changes.map(({ object }) => object.name);
      return Promise.resolve(own.map((name) => (name === 'b' && isPair(own) ? [claim('lost')] : [])));
    };
    expect(await bench.run({ foresight, script: answers({ trouble: 'pause' }) })).toMatchObject({ waitingFor: ['b'] });
    expect(bench.world.audit).toEqual([]);
  });
});

it('a plan does not count on a step that is left out, and a skip of another step lifts no block', async () => {
  const foresight: Foresight = (changes) => {
    const own = changes.map(({ object }) => object.name);
    return Promise.resolve(own.map((name) => (name === 'shrink' && !own.includes('keep') ? [claim('lost')] : [])));
  };
  const bench = new Bench(runbookOf({ p: { keep: {}, note: {}, stop: {}, shrink: {} } }));
  const script = answers({ trouble: 'pause' });
  expect(await bench.run({ foresight, script, skip: { keep: 'no time' } })).toMatchObject({ waitingFor: ['shrink'] });
  expect(await bench.resume({ foresight, script, skip: { note: 'no need' } })).toMatchObject({
    waitingFor: ['shrink'],
  });
  expect(bench.world.audit).toEqual([]);
});
