import { describe, expect, it } from 'vitest';
import type { Finding } from '../../src/model/proof.ts';
import { standingAnswers } from '../../src/operations/consent.ts';
import type { Prover } from '../../src/ports/prover.ts';
import { Bench, runbookOf } from './world/bench.ts';
import { answers } from './world/host.ts';
import { ToySendError } from './world/toy-world.ts';

const EMPTY: Finding = { state: 'bad', text: 'Claim a is on an empty disk' };
const OTHER: Finding = { state: 'unseen', text: 'Claim b may have other data' };
const gate = { confirm: true, at: 'before', checkData: true, message: 'Let users in?' } as const;
const runbook = runbookOf({ p: { a: { uses: 'toy/bring' } }, q: { open: { gate } } });
const standing = standingAnswers({ name: 'toy', class: 'staging' }, { yes: true, yesOn: [] }, 'script');

const finding =
  (...found: Finding[]): Prover =>
  ({ onlyData }) =>
    Promise.resolve(onlyData ? found : []);

describe('a gate with checkData', () => {
  it('asks as any other where nothing is in doubt', async () => {
    const result = await new Bench(runbook).run({ prover: finding(), standing, script: () => 'nobody' });
    expect(result).toMatchObject({ exit: 'done' });
  });

  it.each([
    ['a claim may still come by itself', { ...EMPTY, mayCome: true } as const, {}],
    ['the step that recovers was skipped', EMPTY, { a: 'it is blocked' }],
  ])('waits for a person also where %s', async (_, found, skip) => {
    const result = await new Bench(runbook).run({ prover: finding(found), standing, skip, script: () => 'nobody' });
    expect(result).toMatchObject({ exit: 'paused', waitingFor: ['open'] });
  });

  it('names the worst doubt first, and no flag answers it', async () => {
    const bench = new Bench(runbook);
    const result = await bench.run({ prover: finding(OTHER, EMPTY), standing, script: () => 'nobody' });
    expect(result).toMatchObject({ exit: 'paused', waitingFor: ['open'] });
    expect(result.state.openQuestions[0]?.question.text).toMatch(
      /^THE DATA IS IN DOUBT\. Claim a is on an empty disk\nAnd 1 more doubt\. .* drctl verify .*\nLet users in\?$/,
    );
    expect(bench.world.boxes.has('open')).toBe(false);
  });

  it('says the doubt again after a no, and looks anew at a resume', async () => {
    const bench = new Bench(runbook);
    const result = await bench.run({ prover: finding(EMPTY), script: answers({ 'open:confirm': 'no' }) });
    expect(result.because).toContain(EMPTY.text);
    expect(await bench.resume({ prover: finding(), standing, script: () => 'nobody' })).toMatchObject({ exit: 'done' });
  });

  it('looks again after a late yes, and asks again about what went wrong meanwhile', async () => {
    const bench = new Bench(runbook);
    const found: Finding[] = [];
    const result = await bench.run({
      prover: () => Promise.resolve([...found]),
      script: async ({ step, text }) => {
        if (text.startsWith('THE DATA IS IN DOUBT')) return 'no';
        await bench.clock.sleep(60_000);
        if (step === 'open') found.push(EMPTY);
        return 'yes';
      },
    });
    expect(result.because).toContain(EMPTY.text);
    expect(bench.world.boxes.has('open')).toBe(false);
  });

  it.each([
    ['asks again about a doubt that came since', [EMPTY], 'paused'],
    ['goes on by itself without a doubt', [], 'done'],
  ])('after a refused write, a resume %s', async (_, found, exit) => {
    const bench = new Bench(runbook);
    bench.world.fault = (request) => (request.includes('open') ? new ToySendError('forbidden') : undefined);
    await bench.run({ prover: finding(), script: answers({ trouble: 'pause' }) });
    expect(bench.world.boxes.has('open')).toBe(false);
    bench.world.fault = () => undefined;
    expect(await bench.resume({ prover: finding(...found), script: () => 'nobody' })).toMatchObject({ exit });
    expect(bench.world.boxes.has('open')).toBe(exit === 'done');
  });

  it('says so where no step has recovered anything that it could look at', async () => {
    const alone = new Bench(runbookOf({ q: { open: { gate } } }));
    const result = await alone.run({ prover: finding(), standing, script: () => 'nobody' });
    expect(result.state.openQuestions[0]?.question.text).toContain('has looked at no claim');
  });

  it('takes a yes for no proof', async () => {
    const prover: Prover = () => Promise.resolve([EMPTY]);
    const bench = new Bench(runbook);
    expect(await bench.run({ prover, script: answers({ trouble: 'pause' }) })).toMatchObject({ exit: 'paused' });
    expect(bench.world.boxes.has('open')).toBe(true);
  });
});
