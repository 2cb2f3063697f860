import { savedIn } from '../engine/steps/saved.ts';
import { textAt } from '../inventory/fields.ts';
import { LATELY } from '../inventory/lately.ts';
import { secondNameOf } from '../inventory/saved-volumes.ts';
import type { RunState } from '../journal/fold.ts';
import { minuteAt, minuteOf } from '../journal/run-id.ts';
import type { JsonObject } from '../model/json.ts';
import type { RunStore } from '../ports/run-store.ts';
import { newestFirst } from './newest-runs.ts';

/** A recovery does not wait while old journals are read. */
const LOOKED_AT = 10;

interface Asked {
  /** The uid of kube-system. */
  readonly cluster: string | undefined;
  /** The run that asks. */
  readonly run?: string | undefined;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/**
 * The PersistentVolumes that other runs of the last week have saved on this cluster, and that none of them has made again.
 * Each is Released since its run began at the latest, so a recovery from a later disaster asks before it takes one.
 */
export async function savedEarlier(asked: Asked, store: Pick<RunStore, 'runs' | 'read'>): Promise<JsonObject[]> {
  if (asked.cluster === undefined) return [];
  const oldest = minuteAt(asked.now - LATELY);
  const trusted = {
    runs: async () => (await store.runs()).filter((run) => run !== asked.run && minuteOf(run) >= oldest),
    // the author of an archive may have written any volume into it
    read: (run: string) => store.read(run).then((all) => (all.carriedTo === undefined ? all : { ...all, lines: [] })),
  };
  const [saved, settled] = [[] as JsonObject[], new Set<string>()];
  for await (const state of newestFirst(trusted, LOOKED_AT)) {
    if (state.opened?.target.identity.cluster.kubeSystemUid !== asked.cluster) continue;
    for (const name of volumesMadeIn(state)) settled.add(name);
    for (const volume of savedIn(state)) {
      const name = textAt(volume, 'metadata', 'name') ?? '';
      const status = { lastPhaseTransitionTime: state.openedAt ?? '', ...(volume['status'] as JsonObject) };
      if (!settled.has(name) && !settled.has(secondNameOf(name))) saved.push({ ...volume, status });
      settled.add(name);
    }
  }
  return saved;
}

function volumesMadeIn({ steps }: RunState): string[] {
  return Object.values(steps).flatMap(({ changes }) =>
    changes.flatMap(({ begun: { change }, outcome }) =>
      outcome === 'done' && change.before === null && change.object.kind === 'PersistentVolume'
        ? change.object.name
        : [],
    ),
  );
}
