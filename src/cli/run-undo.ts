import { findRunToRead } from '../operations/runs.ts';
import { undo } from '../operations/undo.ts';
import { targetOfRun, withTools, type CommonFlags } from './run-run.ts';
import { consentOf, requireBecause } from './session-flags.ts';

/** On the target that the run was on: there is no other to choose. */
export async function undoCommand(
  run: string | undefined,
  step: string | undefined,
  flags: CommonFlags & { readonly 'take-over': boolean },
): Promise<void> {
  const because = flags['take-over'] ? requireBecause('--take-over', flags.because) : flags.because;
  await withTools(
    flags,
    async (tools) => targetOfRun(await findRunToRead(run, undefined, tools), undefined, tools),
    async (tools, _target, drain) =>
      undo(
        {
          run: await findRunToRead(run, undefined, tools),
          step,
          consent: consentOf(flags),
          drain,
          takeOver: flags['take-over'],
          ...(because !== undefined && { because }),
        },
        tools,
      ),
    { done: 'UNDONE', exceptions: 'NOT ALL UNDONE', declined: 'NOTHING UNDONE', paused: 'UNDO PAUSED' },
  );
}
