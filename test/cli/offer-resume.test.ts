import { expect, it } from 'vitest';
import { offerResume } from '../../src/cli/offer-resume.ts';
import type { JournalEvent } from '../../src/model/journal.ts';
import type { Question } from '../../src/model/question.ts';
import type { RunStore } from '../../src/ports/run-store.ts';
import { linesOf, opened } from './samples.ts';

const PAUSED: JournalEvent = { type: 'run.paused', because: 'Ctrl-C', waitingFor: [] };
const ENDED: JournalEvent = { type: 'run.ended', outcome: 'succeeded', because: '' };
const driver = { account: 'alice', host: 'h', boot: 'b', pid: 7, processStart: '1', since: '' };

async function offered(events: readonly JournalEvent[], held?: { gone: boolean }, interactive = true, more = {}) {
  const asked: Question[] = [];
  const store = {
    runs: () => Promise.resolve(['20261121-0300-namespace-deleted-ab12']),
    read: () => Promise.resolve({ lines: linesOf([opened(), ...events]), dropped: [], run: '' }),
    driver: () => Promise.resolve(held && { driver, renewedAt: '', ...held }),
  } as unknown as RunStore;
  const clock = { now: () => Date.parse('2026-11-21T03:40:00Z') };
  const run = await offerResume(
    { runbook: 'namespace-deleted', target: 'prod-eu', ...more },
    { store: () => Promise.resolve(store), clock: clock as never },
    {
      interactive,
      host: {
        tell: () => undefined,
        ask: (question) => {
          asked.push(question);
          return Promise.resolve({ answer: { value: 'yes', by: 'bob', via: 'terminal' } });
        },
      },
    },
  );
  return { run, text: asked[0]?.text };
}

it('the same command after a crash offers the run that it began', async () => {
  expect(await offered([], { gone: true })).toEqual({
    run: '20261121-0300-namespace-deleted-ab12',
    text: 'Run ab12 of this runbook was interrupted at 03:00Z. Continue it?',
  });
  expect(await offered([PAUSED])).toMatchObject({ run: expect.stringContaining('ab12') as string });
});

it.each([
  ['a process still works on', [], { gone: false }, true],
  ['has ended', [ENDED], undefined, true],
  ['is paused, where nobody is at a terminal', [PAUSED], undefined, false],
] as const)('no run is offered that %s', async (_, events, held, interactive) => {
  expect(await offered(events, held, interactive)).toEqual({ run: undefined, text: undefined });
});

it('no run is offered that would ignore the parameters of the command', async () => {
  const more = { parameters: { namespace: 'wiki' } };
  expect(await offered([PAUSED], undefined, true, more)).toEqual({ run: undefined, text: undefined });
});
