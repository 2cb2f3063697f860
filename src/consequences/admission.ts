import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { jsonPatchWrites, mergeWrites } from '../changes/field-writes.ts';
import { fieldDiff } from '../changes/fields.ts';
import { kubeWriteOf } from '../changes/index.ts';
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

const AT_ONCE = 16;

/** A plan tries only so many patches. Each one is tried before it is sent. */
const IN_A_PLAN = 200;

/**
 * The patches of which the API server would store something else, by dry run: admission may change any write (fact 87).
 * Nothing is tried where the cluster has no mutating webhook or policy for the kind. Throws CannotSee, but never for a protection.
 */
export async function admittedAmong(
  changes: readonly Change[],
  world: ReadWorld,
  isBatch: boolean,
): Promise<ReadonlyMap<Change, Admitted>> {
  const patches = changes.filter(isWorthTrying);
  if (patches.length === 0) return new Map();
  const look = async () => {
    const mutators = await mutatorsOn(patches, world);
    const limit = pLimit(AT_ONCE);
    const tried = patches.filter((one) => mutators(one) !== undefined).slice(0, isBatch ? undefined : IN_A_PLAN);
    const found = await limit.map(
      tried,
      async (one) => [one, await admittedOf(one, mutators(one) ?? '', world)] as const,
    );
    return new Map(found.flatMap(([change, admitted]) => (admitted ? [[change, admitted] as const] : [])));
  };
  return patches.every(onlyStops) ? ((await ifSeen(inHurry(world, look))) ?? new Map()) : look();
}

/** The consequences of an admitted Change, each with the reason why it differs from the plan. */
export function throughAdmission({ change, difference, loss }: Admitted, found: readonly Foreseen[]): Foreseen[] {
  const said = found.map((one) => ({ ...one, through: `${difference}. Then ${one.through}` }));
  if (loss === undefined || found.some(({ data }) => data === 'lost')) return said;
  const through = `${difference}. drctl never writes that: ${loss}. Ask an administrator to exempt this object, then resume`;
  return [{ effect: 'deletes', object: change.object, through, data: 'lost', may: true }, ...said];
}

const KEEP = { spec: { persistentVolumeReclaimPolicy: 'Retain' } };

/** To keep a volume never waits: at worst it stays as unprotected as it was. */
function isWorthTrying(change: Change): boolean {
  const write = kubeWriteOf(change);
  return write?.verb === 'patch' && write.subresource === undefined && !isDeepStrictEqual(change.after, KEEP);
}

async function admittedOf(change: Change, mutators: string, world: ReadWorld): Promise<Admitted | undefined> {
  const write = kubeWriteOf(change);
  if (write?.verb !== 'patch') return undefined;
  const kube = world.kube(change.object.endpoint === 'argocd' ? 'argocd' : 'cluster');
  const [live, tried] = await Promise.all([kube.get(write.target), kube.dryRun(write)]);
  // a patch that is refused now either waits for an earlier one, or is refused again when it is sent
  if (!live || !('object' in tried)) return undefined;
  const writes = write.type === 'json' ? jsonPatchWrites(write.patch) : mergeWrites(write.patch);
  const meant = judgedPartOf(afterWrites(live, writes));
  const more = patchBetween(meant, judgedPartOf(tried.object));
  if (more === undefined) return undefined;
  const before = merged(change.before, valuesOf(judgedPartOf(live), more));
  const after = merged(change.after, more);
  const fields = fieldDiff(valuesOf(meant, more), more).slice(0, 3).join(', ');
  const [loss] = (mergeWrites(more) ?? []).flatMap((one) => lossByWriting(change.object.kind, one, before) ?? []);
  return {
    change: { ...change, before, after, body: { type: 'merge', patch: after } },
    difference: `the API server would store something else than drctl sends (${fields}). See ${mutators}`,
    ...(loss !== undefined && { loss }),
  };
}

/** Many webhooks add a label or an annotation to each write. That must not hold up a recovery. */
function judgedPartOf({ spec = {}, metadata: { ownerReferences = [], finalizers = [] } }: KubeObject): JsonObject {
  return { spec, metadata: { ownerReferences, finalizers } } as JsonObject;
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
