import * as fc from '../property.ts';
import { describe, expect, it } from 'vitest';
import type { InboxWord } from '../../src/ports/run-store.ts';
import { Bench, runbookOf, type PhaseLike } from './world/bench.ts';
import { answers } from './world/host.ts';

const gated = { gate: { confirm: true, at: 'before' } } as const;
const task = (dueBefore?: string) => ({
  uses: 'toy/task',
  with: { instruction: 'call them' },
  ...(dueBefore !== undefined && { dueBefore }),
});

describe('lanes', () => {
  it('run side by side: a question blocks its own lane only', async () => {
    const bench = new Bench(runbookOf({ p: { a: gated }, q: { b: {}, c: {} } }, { needs: { q: [] } }));
    const result = await bench.run({
      script: async (question) => {
        if (question.step !== 'a') return 'yes';
        while (!bench.world.boxes.has('c')) await bench.clock.sleep(100);
        return 'yes';
      },
    });
    expect(result).toMatchObject({ exit: 'done' });
    expect(bench.world.audit.map((one) => one.request.split(' ')[1])).toEqual(['b', 'c', 'a']);
  });

  it('"no" in one drains all: what is open elsewhere is named, nothing more begins', async () => {
    const bench = new Bench(
      runbookOf({ p: { a: gated }, q: { b: gated, c: {} }, r: { d: {} } }, { needs: { q: [], r: ['p'] } }),
    );
    const result = await bench.run({
      script: (question) => (question.step === undefined ? 'yes' : question.step === 'b' ? 'never' : 'no'),
    });
    expect(result).toMatchObject({ exit: 'declined' });
    expect(result.waitingFor).toContain('b');
    expect(bench.world.audit).toEqual([]);
    expect(await bench.resume()).toMatchObject({ exit: 'done' });
  });

  it('time stops for a step while a person is asked, also while they have not answered yet', async () => {
    const bench = new Bench(
      runbookOf({ p: { a: { timeout: 60_000 } }, q: { b: { ...gated, timeout: 600_000 } } }, { needs: { q: [] } }),
    );
    bench.world.readyAfter = 150_000;
    const result = await bench.run({
      script: async (question) => {
        if (question.step === 'b') await bench.clock.sleep(120_000);
        return question.kind === 'trouble' ? 'pause' : 'yes';
      },
    });
    expect(result).toMatchObject({ exit: 'done' });
    expect(bench.host.questions).not.toContain('a:trouble');
  });

  it('a failed append stops all of them, and the run says what failed', async () => {
    const bench = new Bench(runbookOf({ p: { a: {}, a2: {} }, q: { b: {}, b2: {} } }, { needs: { q: [] } }));
    const result = await bench.run({
      wrap: (parts) => ({
        ...parts,
        store: {
          ...parts.store,
          create: async (run, driver) => {
            const journal = await parts.store.create(run, driver);
            let left = 6;
            return Object.assign(Object.create(journal) as typeof journal, {
              lines: () => journal.lines(),
              release: () => journal.release(),
              check: () => journal.check(),
              renew: () => journal.renew(),
              append: (events: Parameters<typeof journal.append>[0]) => {
                left -= 1;
                return left >= 0 ? journal.append(events) : Promise.reject(new Error('no space left on device'));
              },
            });
          },
        },
      }),
    });
    expect(result).toMatchObject({ outcome: 'failed', exit: 'failed', because: 'no space left on device' });
    expect(bench.world.audit.length).toBeLessThanOrEqual(2);
  });

  it('never have two questions on screen, never hang, and end with everything done, whatever shape they have', async () => {
    const phase = fc.array(fc.constantFrom<'plain' | 'gated' | 'task' | 'twice'>('plain', 'gated', 'task', 'twice'), {
      minLength: 1,
      maxLength: 3,
    });
    const shape = fc.array(fc.tuple(phase, fc.array(fc.nat({ max: 5 }), { maxLength: 2 })), {
      minLength: 1,
      maxLength: 5,
    });
    const likes = { plain: {}, gated, task: task(), twice: { gate: { confirm: true, at: 'after' } as const } };
    await fc.assert(
      fc.asyncProperty(shape, fc.infiniteStream(fc.nat({ max: 4_000 })), async (phases, delays) => {
        const built: Record<string, PhaseLike> = {};
        const needs: Record<string, string[]> = {};
        for (const [index, [steps, before]] of phases.entries()) {
          built[`p${index}`] = Object.fromEntries(steps.map((kind, at) => [`s${index}-${at}`, likes[kind]]));
          needs[`p${index}`] = [...new Set(before.filter((one) => one < index).map((one) => `p${one}`))];
        }
        const bench = new Bench(runbookOf(built, { needs }));
        const yes = answers();
        const result = await bench.run({
          script: async (question) => {
            await bench.clock.sleep(delays.next().value ?? 0);
            return yes(question);
          },
        });
        expect(result.exit).toBe('done');
        expect(bench.host.most).toBeLessThanOrEqual(1);
        const ids = Object.values(built).flatMap((steps) => Object.keys(steps));
        expect(Object.keys(bench.state().steps).toSorted()).toEqual(ids.toSorted());
      }),
      { numRuns: 60 },
    );
  }, 60_000);
});

it('a no to a task says what to type next, with the names of the run and its target', async () => {
  const ifNo = 'Look: drctl volumes --namespace shop\nThen: drctl resume --choose shop/CLAIM=VOLUME';
  const bench = new Bench(
    runbookOf({ p: { look: { uses: 'toy/task', with: { instruction: 'read a record', ifNo } } } }),
  );
  const { because } = await bench.run({ script: answers({ task: 'no' }) });
  expect(because).toMatch(/\nLook: drctl volumes --namespace shop --target \S+.*\nThen: drctl resume \w+ --choose /);
});

describe('a task that is due before a step', () => {
  it('takes no place on the screen until its step comes, and can be answered before', async () => {
    const built = { people: { call: task('open') }, p: { a: gated, b: gated }, q: { open: {} } };
    const bench = new Bench(runbookOf(built, { needs: { p: [] } }));
    const seen: string[] = [];
    const result = await bench.run({
      script: (question) => {
        seen.push(question.kind === 'task' ? 'task' : (question.step ?? 'run'));
        return Promise.resolve(question.kind === 'task' ? 'done' : 'yes');
      },
    });
    expect(result).toMatchObject({ exit: 'done' });
    expect(bench.world.audit.map((one) => one.request.split(' ')[1])).toEqual(['a', 'b', 'open']);
    expect(seen).toEqual(['run', 'a', 'b', 'task']);
    // it is asked because the step waits: "no" cannot leave it open any more
    expect(bench.host.asked.at(-1)?.choices.at(-1)).toMatchObject({
      label: expect.stringMatching(/^Not yet\. The run pauses now/) as string,
      pauses: true,
    });
    expect(bench.host.asked.at(-1)?.choices[0]?.label).toContain('Then, without a question of its own: ');
  });

  it('may stay undone where nobody is, until its step would start', async () => {
    const bench = new Bench(
      runbookOf({ people: { call: task('open') }, p: { a: {} }, q: { open: {} } }, { needs: { p: [], q: ['p'] } }),
    );
    const result = await bench.run({ script: answers({ task: 'nobody' }), interactive: false });
    expect(result).toMatchObject({ exit: 'paused', waitingFor: ['call'] });
    expect([...bench.world.boxes.keys()]).toEqual(['a']);
    expect(await bench.resume()).toMatchObject({ exit: 'done' });
  });

  it('that consent on the command line answers with "no" pauses the run, and is not asked for ever', async () => {
    const bench = new Bench(
      runbookOf({ people: { call: task('open') }, p: { a: {} }, q: { open: {} } }, { needs: { p: [], q: ['p'] } }),
    );
    const standing = ({ kind }: { readonly kind: string }) =>
      kind === 'task' ? ({ value: 'no', by: 'bob', via: 'flag' } as const) : undefined;
    expect(await bench.run({ standing })).toMatchObject({ exit: 'declined' });
    expect(bench.events().filter(({ type }) => type === 'question.asked').length).toBeLessThan(4);
  });

  it('holds its step up although its own lane comes to it later', async () => {
    const bench = new Bench(
      runbookOf({ slow: { first: gated, call: task('open') }, q: { open: {} } }, { needs: { q: [] } }),
    );
    const order: string[] = [];
    await bench.run({
      script: async (question) => {
        if (question.step === 'first') await bench.clock.sleep(30_000);
        order.push(`${question.kind} with ${[...bench.world.boxes.keys()].join()}`);
        return question.kind === 'task' ? 'done' : 'yes';
      },
    });
    expect(order).toEqual(['confirm with ', 'confirm with ', 'task with first']);
    expect([...bench.world.boxes.keys()]).toEqual(['first', 'open']);
  });

  it('that itself comes after the step cannot hold it up', async () => {
    const bench = new Bench(runbookOf({ p: { open: {}, call: task('open') } }));
    expect(await bench.run()).toMatchObject({ exit: 'done' });
  });
});

describe('words from other terminals', () => {
  const word = (what: InboxWord['word'], data: Record<string, string>): InboxWord => ({
    id: `w-${what}`,
    at: '2026-11-21T06:19:00.000Z',
    by: 'bob',
    word: what,
    data,
  });
  const gate = () => new Bench(runbookOf({ p: { a: gated } }));

  it('answer the question on screen, the first one included; journaled before the word is removed', async () => {
    const bench = gate();
    const result = await bench.run({
      script: async (question) => {
        await bench
          .store()
          .send('run-1', word('approve', { question: question.id.slice(0, -3), value: 'yes', because: 'seen' }));
        return 'never';
      },
    });
    expect(result).toMatchObject({ exit: 'done' });
    expect(bench.state().answers.map((one) => one.answer)).toEqual([
      { value: 'yes', by: 'bob', via: 'inbox', because: 'seen' },
      { value: 'yes', by: 'bob', via: 'inbox', because: 'seen' },
    ]);
    expect(await bench.store().inbox('run-1')).toEqual([]);
  });

  it('are no answer when they name no choice, or lack the reason it wants', async () => {
    const bench = new Bench(runbookOf({ p: { a: { timeout: 1_000 } } }));
    bench.world.readyAfter = Number.POSITIVE_INFINITY;
    const values = ['perhaps', 'accept'];
    const result = await bench.run({
      script: async (question) => {
        if (question.kind !== 'trouble') return 'yes';
        for (const value of values) {
          await bench.store().send('run-1', word('approve', { question: question.id, value }));
          await bench.clock.sleep(3_000);
        }
        return 'pause';
      },
    });
    expect(result).toMatchObject({ exit: 'paused' });
    expect(bench.host.codes('warning').map((one) => one.data['because'])).toEqual([
      expect.stringContaining('not among the answers'),
      expect.stringContaining('wants a reason'),
    ]);
  });

  it('open a gate that wants the name of the target with that name only', async () => {
    const bench = new Bench(runbookOf({ p: { a: { gate: { confirm: 'type-target', at: 'before' } } } }));
    const seen: boolean[] = [];
    const result = await bench.run({
      script: async (question) => {
        if (question.kind !== 'type-target') return 'yes';
        for (const value of ['yes', '', 'TOY', 'toy']) {
          seen.push(bench.world.boxes.has('a'));
          await bench.store().send('run-1', word('approve', { question: question.id, value }));
          await bench.clock.sleep(3_000);
        }
        return 'never';
      },
    });
    expect(result).toMatchObject({ exit: 'done' });
    expect([seen, bench.host.codes('warning').length]).toEqual([[false, false, false, false], 3]);
    expect(bench.state().answers.at(-1)?.answer).toEqual({ value: 'yes', said: ['toy'], by: 'bob', via: 'inbox' });
  });

  it('a no wins over a yes to the same question that has waited with it', async () => {
    const bench = gate();
    const result = await bench.run({
      script: async ({ id, step }) => {
        if (step === undefined) return 'yes';
        const send = (value: string, at: number) =>
          bench.store().send('run-1', { ...word('approve', { question: id, value }), id: `w-${at}` });
        await Promise.all(['yes', 'no'].map(send));
        return 'never';
      },
    });
    expect(result).toMatchObject({ exit: 'declined' });
    expect(bench.world.boxes.has('a')).toBe(false);
  });

  it('a no that comes just after a yes pauses the run before its next step', async () => {
    const bench = new Bench(runbookOf({ p: { a: gated, b: {} } }));
    bench.world.readyAfter = 10_000;
    const result = await bench.run({
      script: async ({ id, step }) => {
        if (step === 'a') await bench.store().send('run-1', word('approve', { question: id, value: 'no' }));
        return 'yes';
      },
    });
    expect(result).toMatchObject({ exit: 'paused', because: expect.stringContaining('bob said no, just after') });
    expect(bench.world.boxes.has('b')).toBe(false);
  });

  it('settle what is unknown, by its step', async () => {
    const bench = new Bench(runbookOf({ p: { a: { uses: 'toy/letters', with: { texts: ['one'], probe: false } } } }));
    bench.world.fault = () => 'after';
    const result = await bench.run({
      script: async (question) => {
        if (question.kind !== 'settle') return 'yes';
        await bench.store().send('run-1', word('settle', { question: 'a:settle', value: 'done', because: 'it came' }));
        return 'never';
      },
    });
    expect(result).toMatchObject({ exit: 'done' });
    expect(bench.world.letters).toEqual(['one']);
  });

  it.each([
    ['pause', 'paused', 'paused'],
    ['abort', 'aborted', 'declined'],
  ] as const)('%s comes to rest as %s', async (what, outcome, exit) => {
    const bench = gate();
    const result = await bench.run({
      script: async (question) => {
        if (question.step === undefined) return 'yes';
        await bench.store().send('run-1', word(what, { because: 'lunch' }));
        return 'never';
      },
    });
    expect(result).toMatchObject({ outcome, exit });
    expect(bench.world.audit).toEqual([]);
  });

  it.each(['pause', 'abort'] as const)(
    '%s that a process never heard makes the next one rest before any step',
    async (what) => {
      const bench = gate();
      await bench.run({ script: ({ step }) => (step === undefined ? 'yes' : 'no') });
      await bench.store().send('run-1', word(what, { because: 'it hangs' }));
      const { outcome, because } = await bench.resume();
      expect([outcome, bench.world.audit]).toEqual(['paused', []]);
      expect(because).toContain(`bob told the earlier process to ${what} (it hangs)`);
      expect(await bench.resume()).toMatchObject({ exit: 'done' });
    },
  );

  it.each(['pause', 'abort'] as const)(
    '%s stays in the inbox until the journal has it, and no longer',
    async (what) => {
      const bench = gate();
      let whenHeard: Promise<readonly InboxWord[]> | undefined;
      await bench.run({
        script: async (question) => {
          if (question.step === undefined) return 'yes';
          await bench.store().send('run-1', word(what, {}));
          return 'never';
        },
        wrap: ({ store, ...parts }) => {
          const taken: typeof store.taken = (run, id) => {
            whenHeard = bench.store().inbox(run);
            expect(bench.events().at(-1)?.type).toBe(what === 'abort' ? 'run.ended' : 'run.paused');
            return store.taken(run, id);
          };
          return { ...parts, store: Object.assign(Object.create(store) as typeof store, { taken }) };
        },
      });
      expect([(await whenHeard)?.length, await bench.store().inbox('run-1'), bench.host.codes('warning')]).toEqual([
        1,
        [],
        [],
      ]);
    },
  );

  it('a word that nobody has followed is told once, also while the protection is half done', async () => {
    const bench = new Bench(runbookOf({ p: { keep: { uses: 'toy/keep', ...gated }, b: {} } }));
    await bench.run({ script: ({ step }) => (step === undefined ? 'yes' : 'no') });
    await bench.store().send('run-1', word('pause', {}));
    expect((await bench.resume()).because).toMatch(/^NOT all is protected.*Bob told/);
    expect(await bench.resume()).toMatchObject({ exit: 'done' });
  });

  it('an abort that nobody has followed is still told after a resume that was interrupted', async () => {
    const bench = gate();
    await bench.run({ script: ({ step }) => (step === undefined ? 'yes' : 'no') });
    await bench.store().send('run-1', word('abort', { because: 'wrong volumes' }));
    const resuming = bench.resume();
    bench.drain.start({ is: 'interrupted', because: 'Ctrl-C' });
    expect((await resuming).because).not.toContain('wrong volumes');
    expect((await bench.resume()).because).toContain('wrong volumes');
  });
});
