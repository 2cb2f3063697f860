import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { jsonPatchWrites, mergeWrites } from '../changes/field-writes.ts';
import { fieldDiff, showsFields, valueAt } from '../changes/fields.ts';
import { kubeWriteOf } from '../changes/index.ts';
import { kubeEndpointOf } from '../changes/kube-target.ts';
import { lossByWriting } from '../changes/protected-fields.ts';
import { ifSeen } from '../inventory/unless-forbidden.ts';
import type { Change } from '../model/change.ts';
import { isJsonObject, type Json, type JsonObject, merged } from '../model/json.ts';
import type { Foreseen } from '../ports/foresight.ts';
import { inHurry, type KubeObject, type ReadWorld } from '../ports/read-world.ts';
import { afterWrites } from './event-of.ts';
import { mutatorsOn } from './mutators.ts';
import { onlyStops } from './only-stops.ts';

/** What the API server would make of a patch. */
export interface Admitted {
  /** The Change with all that would be stored. It is only judged, and never sent. */
  readonly change: Change;
  /** Names the fields that differ, as one sentence without a full stop. */
  readonly difference: string;
  /** Why drctl would never write those fields itself. */
  readonly loss?: string;
}

const IN_FLIGHT = 16;

/** A plan tries only so many patches. Each one is tried before it is sent. */
const IN_A_PLAN = 200;

/**
 * The patches of which the API server would store something else, by dry run: admission may change any write (fact 87).
 * Nothing is tried where the cluster has no mutating webhook or policy for the kind.
 * A patch whose dry run fails is judged as it is written: it waits for an earlier one, or will fail in the same way.
 */
export async function admittedAmong(
  changes: readonly Change[],
  world: ReadWorld,
  { triesAll }: { readonly triesAll: boolean },
): Promise<ReadonlyMap<Change, Admitted>> {
  const patches = changes.filter(isWorthTrying);
  if (patches.length === 0) return new Map();
  const reading = <T>(isUrgent: boolean, read: () => Promise<T>) => ifSeen(isUrgent ? inHurry(world, read) : read());
  const mutators = (await reading(patches.some(onlyStops), () => mutatorsOn(patches, world))) ?? (() => UNLISTED);
  const tried = patches.filter((one) => mutators(one) !== undefined).slice(0, triesAll ? undefined : IN_A_PLAN);
  const found = await pLimit(IN_FLIGHT).map(tried, async (change) => {
    const both = await reading(onlyStops(change), () => liveAndStored(change, world));
    const admitted = both && admittedOf(change, both, mutators(change) ?? UNLISTED);
    return admitted ? [[change, admitted] as const] : [];
  });
  return new Map(found.flat());
}

const UNLISTED = 'the mutating webhooks and policies of the cluster';

/** The consequences of an admitted Change, each with the reason why it differs from the plan. */
export function throughAdmission({ change, difference, loss }: Admitted, found: readonly Foreseen[]): Foreseen[] {
  const said = found.map((one) => ({ ...one, through: `${difference}. Then ${one.through}` }));
  if (loss === undefined || found.some(({ data }) => data === 'lost')) return said;
  const through = `${difference}. drctl never writes that (${loss}). Ask an administrator to exempt this object, then resume`;
  return [{ effect: 'exposes', object: change.object, through, data: 'lost', may: true }, ...said];
}

const KEEPS = [{ spec: { persistentVolumeReclaimPolicy: 'Retain' } }, { spec: { deletionPolicy: 'Retain' } }];

/** To keep a volume or a snapshot never waits: at worst it stays as unprotected as it was. */
function isWorthTrying(change: Change): boolean {
  const write = kubeWriteOf(change);
  if (write?.verb !== 'patch' || write.subresource !== undefined) return false;
  return !KEEPS.some((one) => isDeepStrictEqual(change.after, one));
}

interface Tried {
  readonly live: KubeObject;
  /** What the patch says that it makes of `live`. */
  readonly meant: KubeObject;
  readonly stored: KubeObject;
}

/** A dry run keeps the version of the object. With another version, somebody has written in between, and the difference would be theirs. */
async function liveAndStored(change: Change, world: ReadWorld): Promise<Tried | undefined> {
  const write = kubeWriteOf(change);
  if (write?.verb !== 'patch') return undefined;
  const kube = world.kube(kubeEndpointOf(change));
  for (let attempt = 0; attempt < 3; attempt += 1) {
    const live = await kube.get(write.target);
    const tried = live && (await kube.dryRun(write));
    if (!live || !tried || !('object' in tried)) return undefined;
    if (tried.object.metadata.resourceVersion !== live.metadata.resourceVersion) continue;
    const writes = write.type === 'json' ? jsonPatchWrites(write.patch) : mergeWrites(write.patch);
    return { live, meant: afterWrites(live, writes), stored: tried.object };
  }
  return undefined;
}

function admittedOf(change: Change, { live, meant, stored }: Tried, mutators: string): Admitted | undefined {
  const asked = judgedPartOf(meant, meant);
  const more = patchBetween(asked, judgedPartOf(stored, meant));
  if (more === undefined) return undefined;
  const before = merged(change.before, valuesOf(live as unknown as Json, more));
  const after = merged(change.after, more);
  const [loss] = (mergeWrites(more) ?? []).flatMap((one) => lossByWriting(change.object.kind, one, before) ?? []);
  // a deployer that is stopped does nothing with the other fields of its spec, and its start is judged later
  const isStopped = onlyStops(change) && showsFields(valueAt(change.after, 'spec'), stored['spec']);
  if (isStopped && loss === undefined && valueAt(more, 'operation') === undefined) return undefined;
  const fields = fieldDiff(valuesOf(asked, more), more).slice(0, 3).join(', ');
  return {
    change: { ...change, before, after, body: { type: 'merge', patch: after } },
    difference: `the API server would not store the patch as drctl sends it (${fields}). See ${mutators}`,
    ...(loss !== undefined && { loss }),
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
