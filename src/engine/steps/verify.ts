import { isEditedSince } from '../../journal/edits.ts';
import type { CheckResult } from '../../model/journal.ts';
import type { CheckSpec } from '../../model/runbook.ts';
import type { Change } from '../../model/change.ts';
import { isDrctlError, messageOf } from '../../model/errors.ts';
import type { CommandAnswer } from '../../ports/door.ts';
import { formatDuration } from '../../model/duration.ts';
import type { Checked, RunContext } from './run-context.ts';
import { pauseAfter, Stopwatch } from '../time.ts';
import { checkCommandsOf } from '../planning/check-commands.ts';
import type { Environment, Instance } from '../planning/environment.ts';
import { Pace, type Paced } from './pace.ts';

/** What the items done so far are, for checks `over: items`. */
export interface Over {
  readonly items: readonly string[];
  readonly objects: readonly Change['object'][];
}

/**
 * Polls every check until it passes, fails for good, or its `within` is over; people's time does not count. Journals the
 * results. `between` batches: only the checks over items.
 */
export async function verifyStep(
  instance: Instance,
  over: Over,
  when: 'between' | 'last',
  context: RunContext,
): Promise<boolean> {
  const between = when === 'between';
  const specs = instance.step.verify.filter((spec) => !between || (spec.over === 'items' && concerns(spec, over)));
  if (specs.length === 0) return true;
  const env = context.environment();
  if (!(await areCommandsApproved({ ...instance, step: { ...instance.step, verify: specs } }, env, context)))
    return false;
  const scoped = instance.each ? { ...env, each: instance.each } : env;
  const results = await Promise.all(specs.map((spec) => pollCheck(instance.id, spec, scoped, over, context)));
  if (context.drain.active && results.some((one) => !one.passed)) return false;
  const passed = results.every((one) => one.passed);
  await context.recorder.record({
    type: 'checks.ended',
    step: instance.id,
    passed,
    results,
    ...(between && { between: true }),
  });
  for (const result of results)
    context.host.tell({
      code: 'check.ended',
      level: result.passed ? 'info' : 'warning',
      step: instance.id,
      data: { ...result },
    });
  return passed;
}

/** A command may do anything. So it runs only as somebody has seen it, whatever brought it here: an edit, an archive, an output. False: the run drains. */
async function areCommandsApproved(instance: Instance, env: Environment, context: RunContext): Promise<boolean> {
  const { id, step } = instance;
  const { commands: shown, since } = context.approvals.checksOf(id);
  const commands = checkCommandsOf(instance, env, context.planning.expressions).filter((one) => !shown.includes(one));
  if (commands.length === 0) return true;
  // only a value was open in the plan: a flag may answer that, as it may for a Change that is known late
  const wasOpen = shown.some((one) => one.includes('${{')) && !isEditedSince(context.recorder.state, step.id, since);
  const why = wasOpen ? 'Only now are its values known' : 'The plan that you approved did not show this';
  return context.asker.agrees(
    {
      kind: wasOpen ? 'confirm' : 'moved',
      step: id,
      about: { step: id, commands },
      text: `Run this to check "${step.title}"? ${why}. drctl cannot see its effects:\n${commands.map((one) => `  ${one}`).join('\n')}`,
    },
    `"no" at the check of ${step.title}; its command did not run`,
  );
}

/** Items that have so far only stopped a set have made no claim that could be judged. */
function concerns({ check }: CheckSpec, { objects }: Over): boolean {
  return check.kind !== 'object' || objects.some(({ kind }) => kind === check.objectKind);
}

async function pollCheck(
  step: string,
  spec: CheckSpec,
  env: Environment,
  over: Over,
  context: RunContext,
): Promise<CheckResult> {
  const watch = new Stopwatch(context.clock, context.asker);
  const pace = new Pace();
  const label = checkLabelOf(spec, env, context);
  for (let attempt = 0; ; attempt += 1) {
    const checked = await checkOnce(step, spec, env, over, context);
    if (checked.state === 'passed') return { check: label, passed: true, because: checked.because };
    const progress = pace.see(checked.progress, watch.elapsed);
    const stopped = overBecause(spec, watch.elapsed, pace, progress);
    if (checked.state === 'failed' || stopped !== undefined || context.drain.active)
      return { check: label, passed: false, because: `${stopped ?? ''}${checked.because}` };
    context.heldUp.goesOn(step);
    context.host.tell({
      code: 'check.waiting',
      level: 'info',
      step,
      data: {
        check: label,
        because: checked.because,
        elapsed: watch.elapsed,
        within: spec.within,
        ...(progress && { progress: { ...progress } }),
        ...(spec.stalledAfter !== undefined && {
          stalledAfter: spec.stalledAfter,
          stillMs: pace.stillFor(watch.elapsed),
        }),
      },
    });
    await context.clock.sleep(
      Math.min(pauseAfter(attempt), Math.max(0, spec.within - watch.elapsed) + 1),
      context.drain.signal,
    );
  }
}

/**
 * Why waiting is over, if it is. What stands still for `stalledAfter` is not waited for until `within`: whoever could help
 * should hear of it now. The step is then unverified like any other, and `onFailure` decides.
 */
function overBecause(
  { within, stalledAfter }: CheckSpec,
  elapsed: number,
  pace: Pace,
  progress: Paced | undefined,
): string | undefined {
  if (elapsed >= within) return `not within ${formatDuration(within)}: `;
  const still = pace.stillFor(elapsed);
  if (stalledAfter === undefined || still < stalledAfter) return undefined;
  return `stalled${progress ? ` at ${progress.value}` : ''}, no progress for ${formatDuration(still)}: `;
}

/** A read that failed is not a failed check: it is "not yet", until the time is over. */
async function checkOnce(
  step: string,
  spec: CheckSpec,
  env: Environment,
  over: Over,
  context: RunContext,
): Promise<Checked> {
  try {
    return await context.checker(spec, env, spec.over === 'items' ? over : {}, (argv) =>
      runCommand(step, argv, context),
    );
  } catch (error) {
    if (isDrctlError(error) && error.blame !== 'tool') return { state: 'not-yet', because: messageOf(error) };
    throw error;
  }
}

/** A command may do anything: it goes through the door like every other effect, under its step's leave. */
function runCommand(
  step: string,
  argv: readonly string[],
  context: Pick<RunContext, 'clock' | 'drain' | 'executor' | 'planning' | 'recorder'>,
): Promise<CommandAnswer> {
  const outlet = context.executor.door.open({
    run: context.recorder.run,
    step,
    changeId: `${step}/check`,
    epoch: context.recorder.epoch,
    beganAt: context.clock.monotonic(),
    check: () => context.recorder.check(),
    signal: context.drain.nowSignal,
  });
  return outlet.command({ argv, cwd: context.planning.baseDir, isCwdOptional: true, timeoutMs: 30_000 });
}

/** As it is performed: what stands in `${{ }}` is filled in. */
function checkLabelOf(spec: CheckSpec, env: Environment, context: Pick<RunContext, 'planning'>): string {
  const rendered = context.planning.expressions.render(spec.check, env);
  const check = 'value' in rendered ? (rendered.value as unknown as CheckSpec['check']) : spec.check;
  switch (check.kind) {
    case 'object':
      return `${check.objectKind} ${check.name ?? check.labelSelector ?? '(all)'}: ${spec.expect}`;
    case 'http':
      return `${check.method} ${check.url}: ${spec.expect}`;
    case 'promql':
      return `${check.query}: ${spec.expect}`;
    case 'command':
      return `${check.argv.join(' ')}: ${spec.expect}`;
  }
}
