import { digestOf } from '../model/digest.ts';
import type { RunState } from '../journal/fold.ts';
import type { RunStore } from '../ports/run-store.ts';
import { newestFirst } from './newest-runs.ts';
import type { Session } from './session.ts';

/** The last run of this runbook with these parameters on this target and cluster, among about `most` newest runs. */
export async function earlierRunOf(
  session: Pick<Session, 'runbook' | 'parameters' | 'target'>,
  kubeSystemUid: string | undefined,
  store: Pick<RunStore, 'runs' | 'read'>,
  most = Infinity,
): Promise<RunState | undefined> {
  const parameters = digestOf(session.parameters);
  for await (const state of newestFirst(store, most)) {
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
