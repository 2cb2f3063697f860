import type { Drain } from '../engine/drain.ts';
import type { RunResult } from '../engine/runs/outcome.ts';
import { runUndo } from '../engine/runs/undo.ts';
import { stepToUndo } from './step-to-undo.ts';
import { notUndoneIn } from '../engine/steps/undo-step.ts';
import { definitionAt } from '../journal/edits.ts';
import { foldRun } from '../journal/fold.ts';
import { standingAnswers, type Consent } from './consent.ts';
import { laterRunOf } from './later-run.ts';
import { baseDirOf, openedOf, targetOfRun } from './resume.ts';
import { findRun } from './runs.ts';
import { driveRequestOf } from './session.ts';
import type { Toolbox } from './toolbox.ts';
import { toldOf } from '../model/told.ts';
import { pinnedParameters, pinnedRunbook } from './pinned-runbook.ts';

export interface UndoCommand {
  readonly run: string;
  readonly step: string | undefined;
  readonly consent: Consent;
  readonly takeOver: boolean;
  readonly because?: string;
  readonly drain: Drain;
}

/**
 * Takes a step of a run back, finished or not. What to reverse stands in the journal, so the runbook is the one by which the step
 * acted, and no manifest is read: an undo must not fail because a file is gone since.
 */
export async function undo(command: UndoCommand, tools: Toolbox): Promise<RunResult> {
  const store = await tools.store();
  const run = await findRun(command.run, undefined, tools);
  const state = foldRun((await store.read(run)).lines);
  const opened = openedOf(run, state);
  const target = targetOfRun(opened, tools);
  const step = stepToUndo(state, { run, kinds: tools.kinds }, command.step);
  // the step may have been edited since it made its Changes, or taken out of the runbook
  const defined = definitionAt(
    state,
    notUndoneIn(state, step)[0]?.seq ?? state.steps[step]?.changes.at(-1)?.seq ?? Infinity,
  );
  const pinned = await pinnedRunbook(defined ?? opened, store, tools);
  const parameters = await pinnedParameters(opened, store);
  const world = await tools.openWorld(target, { userAgent: run });
  try {
    const drive = await driveRequestOf(
      {
        runbook: pinned.runbook,
        parameters,
        target,
        opened: world,
        manifests: {},
        savedEarlier: [],
        baseDir: baseDirOf(opened.options) ?? pinned.baseDir,
        ...toldOf(opened),
      },
      {
        drain: command.drain,
        standing: standingAnswers(target, command.consent, tools.driver().account),
        skip: {},
      },
      tools,
    );
    return await runUndo({
      ...drive,
      run,
      step,
      laterRun: await laterRunOf(state, store),
      takeOver: command.takeOver,
      ...(command.because !== undefined && { because: command.because }),
    });
  } finally {
    await world.close();
  }
}
