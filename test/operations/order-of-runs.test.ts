import { describe, expect, it } from 'vitest';
import { digestOf } from '../../src/model/digest.ts';
import { earlierRunOf } from '../../src/operations/earlier-run.ts';
import { foldRun } from '../../src/journal/fold.ts';
import { laterRunOf } from '../../src/operations/later-run.ts';
import { listRuns } from '../../src/operations/runs.ts';
import type { Session } from '../../src/operations/session.ts';
import type { RunStore } from '../../src/ports/run-store.ts';
import { opened, Story } from '../report/story.ts';

const session = { runbook: { name: 'namespace-deleted' }, parameters: {}, target: { name: 'prod-eu' } } as Session;
const parameters = { digest: digestOf({}), blob: digestOf({}) };

/** Runs that began in this order, six seconds apart. A store lists them by name. */
function storeOf(runs: readonly string[]): RunStore {
  const linesOf = (run: string) =>
    new Story().at(
      runs.indexOf(run) / 10,
      opened({ run, parameters }),
      { type: 'step.began', step: 'retain', when: true },
      {
        type: 'run.ended',
        outcome: 'succeeded',
        because: 'done',
      },
    ).lines;
  return {
    runs: () => Promise.resolve(runs.toSorted()),
    driver: () => Promise.resolve(undefined),
    read: (run: string) => Promise.resolve({ lines: linesOf(run), carriedTo: 0 }),
  } as unknown as RunStore;
}

describe.each([
  ['aaaa', 'mmmm', 'zzzz'],
  ['zzzz', 'mmmm', 'aaaa'],
  ['aaaa', 'zzzz', 'mmmm'],
])('three runs of one minute, named %s, %s, %s', (...names) => {
  const runs = names.map((name) => `20261121-0600-namespace-deleted-${name}`);

  it('are listed in the order in which they began', async () => {
    const listed = await listRuns({ store: () => Promise.resolve(storeOf(runs)) });
    expect(listed.map(({ run }) => run)).toEqual(runs);
  });

  it('only the last one has no later run that may rely on it', async () => {
    const store = storeOf(runs);
    const later = runs.map(async (run) => laterRunOf(foldRun((await store.read(run)).lines), store));
    expect(await Promise.all(later)).toEqual([runs[2], runs[2], undefined]);
  });

  it.each([1, Infinity])('the earlier run is the one that began last, with %d looked at', async (most) => {
    expect((await earlierRunOf(session, 'uid-ks', storeOf(runs), most))?.opened?.run).toBe(runs.at(-1));
  });
});
