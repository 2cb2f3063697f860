import { DrctlError } from '../model/errors.ts';
import type { RunOpened } from '../model/journal.ts';
import { shortRun } from '../model/short-run.ts';
import { IdentityGuard } from '../engine/cluster/identity.ts';
import { isEmpty } from '../engine/runs/approve-plan.ts';
import { isMadeAfter, RECENT } from '../inventory/lately.ts';
import { endOnTarget } from '../journal/end-time.ts';
import type { RunState } from '../journal/fold.ts';
import { leftoversOf } from '../report/leftovers.ts';
import { earlierRunOf } from './earlier-run.ts';
import { lastRunOf, planWith } from './plan.ts';
import type { Session } from './session.ts';
import type { Toolbox } from './toolbox.ts';

/** A recovery does not wait while old journals are read. */
const LOOKED_AT = 5;

/**
 * Looks at the recovery before this one. Returns that run if it was aborted and has left something to clean up, or had an earlier incident start.
 * Throws AlreadyRecovered where a new run would only stop what the last one has brought back.
 */
export async function afterEarlierRun(session: Session, tools: Toolbox): Promise<RunOpened['after']> {
  const uid = session.target.pinned?.cluster.kubeSystemUid;
  const state = await earlierRunOf(session, uid, await tools.store(), LOOKED_AT);
  if (!state?.opened) return undefined;
  if (await onlyDisturbs(state, session, tools)) throw alreadyRecovered(shortRun(state.opened.run), state.endedAt);
  if (state.outcome !== 'aborted') return undefined;
  const because = laterStartText(state, session.impactAt);
  if (because !== undefined) tools.host.tell({ code: 'warning', level: 'warning', data: { because } });
  const left = leftoversOf(state).filter(({ kind }) => kind === 'volume' || kind === 'snapshot');
  // the run before that one may have left something
  const { after } = state.opened;
  const warning = because === undefined ? {} : { warning: because };
  if (left.length === 0 && after) return { run: after.run, setAside: after.setAside, ...warning };
  if (left.length === 0 && because === undefined) return undefined;
  const setAside = left.filter(({ kind }) => kind === 'volume').length;
  return { run: state.opened.run, setAside, ...warning };
}

/** `--incident-start 40m` means a later time whenever the command is repeated. Undefined unless an aborted run of the last days had an earlier one. */
export function laterStartText({ opened, endedAt = '' }: RunState, impactAt = ''): string | undefined {
  if (!opened?.impactAt || !isMadeAfter(impactAt, opened.impactAt)) return undefined;
  if (Date.parse(impactAt) - Date.parse(endedAt) > RECENT) return undefined;
  return `Run ${shortRun(opened.run)} had an earlier incident start. This run takes what was made in between for OLD data, also empty and restored disks. If it is the same incident, run again with --incident-start ${opened.impactAt}`;
}

/** Whether nothing is missing, but a new run would still stop workloads first. */
async function onlyDisturbs(earlier: RunState, session: Session, tools: Toolbox): Promise<boolean> {
  const last = lastRunOf(earlier, session);
  // older journals have the end by the clock of a machine, which may be behind that of the cluster
  const isSameStart = Date.parse(session.impactAt ?? '') === Date.parse(earlier.opened?.impactAt ?? '');
  const isNewIncident = !isSameStart && Date.parse(session.impactAt ?? '') > endOnTarget(earlier);
  if (!last || isNewIncident) return false;
  const identity = await new IdentityGuard(session.target, session.opened.world, tools.clock).verify();
  if (!isEmpty(await planWith(session, tools, identity, last))) return false;
  const { summary } = await planWith(session, tools, identity);
  return summary.changes > summary.byRisk.safe;
}

function alreadyRecovered(run: string, endedAt = ''): DrctlError {
  return new DrctlError(
    'AlreadyRecovered',
    'user',
    `run ${run} has recovered this at ${endedAt.slice(0, 16)}Z, and no step finds anything missing. A new run would stop the workloads again, so none was begun`,
    {
      exit: 'refused',
      nextSteps: [
        `look again at what came back: drctl verify ${run}`,
        'to keep volumes and stop deployers now, run protect-data',
        'if something has happened since then, give that time as --incident-start',
      ],
    },
  );
}
