import { digestOf } from '../model/digest.ts';
import { isDrctlError } from '../model/errors.ts';
import { foldRun, type RunState } from '../journal/fold.ts';
import type { RunStore } from '../ports/run-store.ts';
import type { Session } from './session.ts';

/** The last run of this runbook with these parameters on this target and cluster, among the newest `most` runs. */
export async function earlierRunOf(
  session: Pick<Session, 'runbook' | 'parameters' | 'target'>,
  kubeSystemUid: string | undefined,
  store: Pick<RunStore, 'runs' | 'read'>,
  most = Infinity,
): Promise<RunState | undefined> {
  const parameters = digestOf(session.parameters);
  for (const run of (await store.runs()).toReversed().slice(0, most)) {
    const state = foldRun(await linesOf(run, store));
    const { opened, outcome, steps } = state;
    // one that was declined, or given up before its first change, says nothing of the cluster
    if (!outcome.startsWith('succeeded') && Object.values(steps).every(({ changes }) => changes.length === 0)) continue;
    if (
      opened?.runbook.name === session.runbook.name &&
      opened.target.name === session.target.name &&
      opened.target.identity.cluster.kubeSystemUid === kubeSystemUid &&
      opened.parameters.digest === parameters
    )
      return state;
  }
  return undefined;
}

/** A damaged old run must not keep anybody from planning: it is simply not counted. */
async function linesOf(run: string, store: Pick<RunStore, 'read'>) {
  try {
    return (await store.read(run)).lines;
  } catch (error) {
    if (isDrctlError(error)) return [];
    throw error;
  }
}
