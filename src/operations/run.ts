import { textAt } from '../inventory/fields.ts';
import type { Plan } from '../model/plan.ts';
import { Drain } from '../engine/drain.ts';
import type { RunResult } from '../engine/runs/outcome.ts';
import { openRun } from '../engine/runs/run.ts';
import { afterEarlierRun } from './second-run.ts';
import { standingAnswers, type Consent } from './consent.ts';
import { driveRequestOf, openSession, type Overrides, type SessionRequest } from './session.ts';
import type { Toolbox } from './toolbox.ts';
import { warnOfSlowStart, withWayToKeep, withWayToProtect } from './way-to-protect.ts';

export interface RunCommand extends SessionRequest {
  readonly text: string;
  /** As in `LoadedRunbook`. */
  readonly includes?: Readonly<Record<string, string>>;
  readonly consent: Consent;
  readonly skip: Readonly<Record<string, string>>;
  readonly overrides?: Overrides;
  readonly untilPhase?: string;
  readonly reviewed?: Plan;
  readonly alongside?: { readonly run: string; readonly because: string };
  readonly drill?: string;
  readonly drain?: Drain;
}

/** Plans, asks, performs, checks. Resolves however the run ends; throws only when no run was opened. */
export async function run(command: RunCommand, tools: Toolbox): Promise<RunResult> {
  const { namespace } = command.parameters;
  const kept = keepsVolumes(command.runbook, tools) && typeof namespace === 'string' ? namespace : undefined;
  const endWarning = kept === undefined ? () => undefined : warnOfSlowStart(command.target, kept, tools.host);
  try {
    return await runInSession(command, tools, endWarning);
  } catch (error) {
    const told = withWayToProtect(error, command.target, namespace);
    throw kept === undefined ? told : withWayToKeep(told, command.target, kept);
  } finally {
    endWarning();
  }
}

export function keepsVolumes(runbook: RunCommand['runbook'], { actions }: Toolbox): boolean {
  return runbook.phases.some(({ steps }) => steps.some(({ uses }) => actions.get(uses)?.establishes === 'retain'));
}

async function runInSession(command: RunCommand, tools: Toolbox, onOpened: () => void): Promise<RunResult> {
  const id = tools.newRunId(command.runbook.name);
  const session = await openSession({ ...command, userAgent: id }, tools);
  try {
    const drive = await driveRequestOf(
      session,
      {
        drain: command.drain ?? new Drain(),
        standing: standingAnswers(command.target, command.consent, tools.driver().account),
        skip: command.skip,
        ...(command.overrides && { overrides: command.overrides }),
        ...(command.untilPhase !== undefined && { untilPhase: command.untilPhase }),
      },
      tools,
    );
    const steps = command.runbook.phases.flatMap((phase) => phase.steps);
    const recovers = steps.some(({ uses }) => tools.actions.get(uses)?.recovers !== undefined);
    const keeps = keepsVolumes(command.runbook, tools);
    const after = recovers ? await afterEarlierRun(session, tools) : undefined;
    const namespace = textAt(session.parameters, 'namespace');
    const sets = recovers ? { ...(namespace && { namespace }) } : undefined;
    return await openRun({
      ...drive,
      ...(after && { after }),
      ...((recovers || keeps) && { volumesBefore: () => tools.volumesBefore(drive.world, drive.impactAt, sets) }),
      run: id,
      onOpened,
      runbookText: command.text,
      includes: command.includes ?? {},
      manifests: session.manifests,
      ...(command.reviewed && { reviewed: command.reviewed }),
      ...(command.alongside && { alongside: command.alongside }),
      ...(command.drill !== undefined && { drill: command.drill }),
    });
  } finally {
    await session.opened.close();
  }
}
