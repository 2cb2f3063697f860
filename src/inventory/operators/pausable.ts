import { HOLD_NOTES } from '../../model/hold-mark.ts';
import { isJsonObject, type Json, type JsonObject } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { fieldOf } from '../fields.ts';
import type { SetOwner } from '../workloads.ts';
import { operatorOf } from './index.ts';
import type { Pause } from './operator.ts';

/** A resource whose operator can be paused for it. */
export interface Pausable extends Required<SetOwner> {
  readonly namespace: string;
  readonly pause: Pause;
  /** What the field says that pauses it; null where it is not there. */
  readonly now: Json;
  /** What drctl noted when it paused it: the field as it was. */
  readonly note: string | null;
}

/** Undefined for what no operator runs that drctl can pause. */
export function pausableIn(object: KubeObject): Pausable | undefined {
  const pause = operatorOf(object)?.pause;
  if (!pause) return undefined;
  const { apiVersion, kind, metadata } = object;
  const { name, namespace = '', uid = '', annotations = {} } = metadata;
  const now = valueIn(object, pause);
  const note = annotations[HOLD_NOTES.field] ?? null;
  return { apiVersion, kind, name, namespace, uid, pause, now: (now ?? null) as Json, note };
}

/** The fields of the resource with this value in the one that pauses it, and this note. */
export function pauseFields({ pause }: Pausable, value: Json, note: string | null): JsonObject {
  if (isAnnotation(pause)) return { metadata: { annotations: { [HOLD_NOTES.field]: note, [pause.field]: value } } };
  return { metadata: { annotations: { [HOLD_NOTES.field]: note } }, spec: { [pause.field]: value } };
}

/** The value that it had before drctl paused it, or has, where drctl did not. */
export function valueBefore({ pause, now, note }: Pausable): Json {
  if (now !== pause.value || note === null) return now;
  try {
    const noted = JSON.parse(note) as Json;
    return isJsonObject(noted) ? (noted[pause.field] ?? null) : null;
  } catch {
    return null;
  }
}

/** The settings that keep this database from starting, as a person reads them: `spec.paused: true`. */
export function switchesOf(object: KubeObject): string[] {
  const { pause = [], switches = [] } = operatorOf(object) ?? {};
  return [pause, switches]
    .flat()
    .filter((one) => valueIn(object, one) === one.value)
    .map((one) => `${isAnnotation(one) ? 'the annotation ' : 'spec.'}${one.field}: ${String(one.value)}`);
}

function valueIn(object: KubeObject, pause: Pause): unknown {
  return isAnnotation(pause) ? object.metadata.annotations?.[pause.field] : fieldOf(object, 'spec', pause.field);
}

function isAnnotation({ field }: Pause): boolean {
  return field.includes('/');
}
