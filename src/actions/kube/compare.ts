import { isJsonObject, type Json, type JsonObject } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { digestOf } from '../../model/digest.ts';

/** Whether `live` already says everything that `wanted` writes. A list must be the same list; an object may hold more. */
export function holds(live: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted))
    return (
      Array.isArray(live) && live.length === wanted.length && wanted.every((value, index) => holds(live[index], value))
    );
  if (isJsonObject(wanted))
    return isJsonObject(live) && Object.entries(wanted).every(([key, value]) => holds(live[key], value));
  return live === wanted;
}

/** The manifest. A list that the live object has too, with defaults filled in, is taken from there. */
export function likeLive(live: unknown, wanted: unknown): unknown {
  if (Array.isArray(wanted)) return holds(live, wanted) ? live : wanted;
  if (!isJsonObject(wanted) || !isJsonObject(live)) return wanted;
  return Object.fromEntries(Object.entries(wanted).map(([key, value]) => [key, likeLive(live[key], value)]));
}

/** The part of `live` that stands where `wanted` writes: the "before" of a diff. */
export function partOf(live: unknown, wanted: unknown): Json {
  if (!isJsonObject(wanted) || !isJsonObject(live)) return (live ?? null) as Json;
  const before = (key: string): unknown => live[key] ?? (SHARED.has(key) && isJsonObject(wanted[key]) ? {} : null);
  return Object.fromEntries(Object.entries(wanted).map(([key, value]) => [key, partOf(before(key), value)]));
}

/** Maps into which many write, and where an empty one says the same as none. An undo takes its own keys out of them, and leaves the map. */
const SHARED = new Set(['labels', 'annotations', 'data', 'binaryData']);

/**
 * What a server-side apply changes besides the fields that a manifest names: those that drctl has set before, and that are
 * no longer in the manifest, go. Told by the dry run. Undefined where there is nothing.
 */
export function besides(
  live: KubeObject,
  dryRun: KubeObject,
  manifest: KubeObject,
): { readonly before: JsonObject; readonly after: JsonObject } | undefined {
  const found = differenceIn(essenceOf(live), essenceOf(dryRun), manifest as unknown as Json);
  return found && isJsonObject(found.before) && isJsonObject(found.after)
    ? { before: found.before, after: found.after }
    : undefined;
}

function differenceIn(live: Json, after: Json, named: Json | undefined): { before: Json; after: Json } | undefined {
  if (named !== undefined && !isJsonObject(named)) return undefined;
  if (!isJsonObject(live) || !isJsonObject(after))
    return named !== undefined || digestOf(live) === digestOf(after) ? undefined : { before: live, after };
  const sides = { before: {} as Record<string, Json>, after: {} as Record<string, Json> };
  for (const key of new Set([...Object.keys(live), ...Object.keys(after)])) {
    const found = differenceIn(live[key] ?? null, after[key] ?? null, named?.[key]);
    if (!found) continue;
    sides.before[key] = found.before;
    sides.after[key] = found.after;
  }
  return Object.keys(sides.after).length === 0 ? undefined : sides;
}

const BOOKKEEPING = ['managedFields', 'resourceVersion', 'generation', 'creationTimestamp', 'uid', 'selfLink'];

/**
 * Whether a dry run would change nothing: the server knows its own defaults and spellings (`0.5` and `500m`), which no
 * comparison of texts does.
 */
export function sameForServer(live: KubeObject, dryRun: KubeObject): boolean {
  return digestOf(essenceOf(live)) === digestOf(essenceOf(dryRun));
}

function essenceOf(object: KubeObject): JsonObject {
  const { status: _, metadata, ...rest } = object;
  const kept = Object.entries(metadata).filter(([key]) => !BOOKKEEPING.includes(key));
  return { ...(rest as unknown as JsonObject), metadata: Object.fromEntries(kept) as JsonObject };
}
