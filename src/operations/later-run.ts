import type { RunState } from '../journal/fold.ts';
import type { RunStore } from '../ports/run-store.ts';
import { newestFirst } from './newest-runs.ts';

/** An undo does not wait while all old journals are read. */
const LOOKED_AT = 20;

/** The id of the newest run that was opened after this one on the same cluster, and has begun a step. */
export async function laterRunOf(
  { opened, openedAt = '' }: RunState,
  store: Pick<RunStore, 'runs' | 'read'>,
): Promise<string | undefined> {
  const cluster = opened?.target.identity.cluster.kubeSystemUid;
  for await (const other of newestFirst(store, LOOKED_AT)) {
    if (other.opened === undefined) continue;
    if ((other.openedAt ?? '') <= openedAt) return undefined;
    if (other.opened.target.identity.cluster.kubeSystemUid === cluster && Object.keys(other.steps).length > 0)
      return other.opened.run;
  }
  return undefined;
}
