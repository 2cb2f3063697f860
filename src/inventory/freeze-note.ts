import { HOLD_NOTES } from '../model/hold-mark.ts';
import { isJsonObject, type Json } from '../model/json.ts';
import { clusterLabelOf, type Destination } from './argocd-destination.ts';

/** What drctl took away, as JSON. */
export const FROZEN = HOLD_NOTES.freeze;

/** What stands in that note; `automated` or `replicas` is absent where nobody can read it any more. */
export interface FreezeNote {
  readonly automated?: Json;
  readonly replicas?: number;
  /** `target/step` that took it away. */
  readonly by?: string;
  /** The cluster to which the Application deployed then, as `clusterLabelOf` names it. */
  readonly to?: string;
}

export function noteOf(text: string): FreezeNote {
  let note: Json;
  try {
    note = JSON.parse(text) as Json;
  } catch {
    return {};
  }
  if (!isJsonObject(note)) return {};
  const { automated, replicas, by, to } = note;
  return {
    ...(automated !== undefined && { automated }),
    ...(typeof replicas === 'number' && { replicas }),
    ...(typeof by === 'string' && { by }),
    ...(typeof to === 'string' && { to }),
  };
}

/** The cluster to which somebody has pointed an Application since its freeze, as in a failover. Undefined where it is the same, or the note does not say. */
export function movedTo(note: string | undefined, now: Destination): string | undefined {
  const { to } = noteOf(note ?? '');
  return to === undefined || to === clusterLabelOf(now) ? undefined : clusterLabelOf(now);
}
