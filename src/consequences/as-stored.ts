import { isDeepStrictEqual } from 'node:util';
import { lossOfNew } from '../changes/allowed.ts';
import { jsonPatchWrites, mergeWrites } from '../changes/field-writes.ts';
import { fieldDiff, showsFields, valueAt } from '../changes/fields.ts';
import { kubeWriteOf } from '../changes/index.ts';
import { kubeEndpointOf } from '../changes/kube-target.ts';
import { lossByWriting } from '../changes/protected-fields.ts';
import { numberAt } from '../inventory/fields.ts';
import type { Change } from '../model/change.ts';
import { isJsonObject, type Json, type JsonObject, merged } from '../model/json.ts';
import type { KubeObject, KubeReader, KubeWrite, ReadWorld } from '../ports/read-world.ts';
import { afterWrites } from './event-of.ts';
import { onlyStops } from './only-stops.ts';

export interface AsStored {
  /** The Change with all that would be stored. It is only judged, and never sent. */
  readonly change: Change;
  /** What differs, as `spec.replicas: 2 → 0`. */
  readonly fields: readonly string[];
  /** Why drctl would never write those fields itself. */
  readonly loss?: string | undefined;
}

/** Tries a write as a dry run. Undefined where the API server would store what drctl sends, or refuses. Throws CannotSee. */
export async function asStored(change: Change, world: ReadWorld): Promise<AsStored | undefined> {
  const [write, kube] = [kubeWriteOf(change), world.kube(kubeEndpointOf(change))];
  if (!write || write.verb === 'delete') return undefined;
  if (write.verb === 'patch' && write.subresource === undefined) {
    const both = await liveAndStored(write, kube);
    return both && storedPatch(change, write, both);
  }
  const tried = await kube.dryRun(write);
  if (!('object' in tried)) return undefined;
  return write.verb === 'patch' ? storedScale(change, tried.object) : storedNew(change, write.object, tried.object);
}

type Patch = Extract<KubeWrite, { verb: 'patch' }>;

interface Tried {
  readonly live: KubeObject;
  readonly stored: KubeObject;
}

/**
 * A dry run keeps the version of the object. With another version, somebody has written in between, and the difference would be theirs.
 * An object that is written all the time is compared all the same: mostly only its status moves, and that is not judged.
 */
async function liveAndStored(write: Patch, kube: KubeReader, attempts = 3): Promise<Tried | undefined> {
  const live = await kube.get(write.target);
  const tried = live && (await kube.dryRun(write));
  if (!live || !tried || !('object' in tried)) return undefined;
  const hasMoved = tried.object.metadata.resourceVersion !== live.metadata.resourceVersion;
  return hasMoved && attempts > 1 ? liveAndStored(write, kube, attempts - 1) : { live, stored: tried.object };
}

function storedPatch(change: Change, { type, patch }: Patch, { live, stored }: Tried): AsStored | undefined {
  const meant = afterWrites(live, type === 'json' ? jsonPatchWrites(patch) : mergeWrites(patch));
  const asked = judgedPartOf(meant, meant);
  const more = patchBetween(asked, judgedPartOf(stored, meant));
  if (more === undefined) return undefined;
  const before = merged(change.before, valuesOf(live as unknown as Json, more));
  const after = merged(change.after, more);
  const [loss] = (mergeWrites(more) ?? []).flatMap((one) => lossByWriting(change.object.kind, one, before) ?? []);
  // a deployer that is stopped does nothing with the other fields of its spec, and its start is judged later
  const isStopped = onlyStops(change) && showsFields(valueAt(change.after, 'spec'), stored['spec']);
  if (isStopped && loss === undefined && valueAt(more, 'operation') === undefined) return undefined;
  const fields = fieldDiff(valuesOf(asked, more), more);
  return { change: { ...change, before, after, body: { type: 'merge', patch: after } }, fields, loss };
}

/** A Scale leaves out a `replicas` of 0. */
function storedScale(change: Change, scale: KubeObject): AsStored | undefined {
  const to = numberAt(scale, 'spec', 'replicas') ?? 0;
  const after = { spec: { replicas: to } };
  const fields = fieldDiff(change.after, after);
  return fields.length === 0 ? undefined : { change: { ...change, after, body: { ...change.body, to } }, fields };
}

/** The answer has all defaults too, and nothing tells them from what a webhook has added. So only fields of the manifest are named. */
function storedNew(change: Change, manifest: KubeObject, stored: KubeObject): AsStored | undefined {
  const asked = judgedPartOf(manifest, manifest);
  const more = patchBetween(asked, judgedPartOf(stored, manifest));
  if (more === undefined) return undefined;
  const writes = mergeWrites(more) ?? [];
  const object = afterWrites(manifest, writes) as unknown as JsonObject;
  const named = valuesOf(asked, more);
  return {
    change: { ...change, after: object, body: { ...change.body, object } },
    fields: fieldDiff(named, more).filter((line) => !line.includes(': none → ')),
    loss: lossOfNew(manifest.kind, writes, named),
  };
}

/** Many webhooks add a label or an annotation to each write. That must not hold up a recovery, so only those of `meant` count. */
function judgedPartOf(object: KubeObject, meant: KubeObject): JsonObject {
  const { metadata, status: _, ...fields } = object;
  const { ownerReferences = [], finalizers = [] } = metadata;
  const known = (place: 'labels' | 'annotations') =>
    Object.fromEntries(Object.entries(metadata[place] ?? {}).filter(([key]) => key in (meant.metadata[place] ?? {})));
  const own = { ownerReferences, finalizers, labels: known('labels'), annotations: known('annotations') };
  return { ...fields, metadata: own };
}

/** The merge patch (RFC 7386) that makes the second of the first. Undefined where they agree; an empty map agrees with none. */
function patchBetween(from: Json | undefined, to: Json | undefined): Json | undefined {
  if (isDeepStrictEqual(from ?? null, to ?? null)) return undefined;
  if (to === undefined && isDeepStrictEqual(from, {})) return undefined;
  if (!isJsonObject(from) || !isJsonObject(to)) return to ?? null;
  const fields = [...new Set([...Object.keys(from), ...Object.keys(to)])].flatMap((key) => {
    const patch = patchBetween(from[key], to[key]);
    return patch === undefined ? [] : [[key, patch] as const];
  });
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

/** What an object has in the fields of a patch; null where it has nothing. */
function valuesOf(object: Json | undefined, patch: Json): Json {
  if (!isJsonObject(patch) || !isJsonObject(object)) return object ?? null;
  return Object.fromEntries(Object.entries(patch).map(([key, value]) => [key, valuesOf(object[key], value)]));
}
