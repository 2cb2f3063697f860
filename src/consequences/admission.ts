import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { hasHole } from '../changes/fields.ts';
import { kubeWriteOf } from '../changes/index.ts';
import { ifSeen } from '../inventory/unless-forbidden.ts';
import type { Change } from '../model/change.ts';
import { objectKeyOf } from '../model/object-ref.ts';
import type { Foreseen } from '../ports/foresight.ts';
import { inHurry, type ReadWorld } from '../ports/read-world.ts';
import { type AsStored, asStored } from './as-stored.ts';
import { mutatorsOn } from './mutators.ts';
import { onlyStops } from './only-stops.ts';

/** What the API server would make of a write. */
export interface Admitted extends AsStored {
  /** The webhooks and policies that may be the cause. */
  readonly mutators: string;
}

const IN_FLIGHT = 16;

/** A plan tries only so many writes. Each one is tried before it is sent. */
const IN_A_PLAN = 200;

/**
 * The writes of which the API server would store something else, by dry run: admission may change any write (fact 87).
 * Nothing is tried where the cluster has no mutating webhook or policy for the kind.
 * A write whose dry run fails is judged as it is written: it waits for an earlier one, or will fail in the same way.
 */
export async function admittedAmong(
  changes: readonly Change[],
  world: ReadWorld,
  { triesAll }: { readonly triesAll: boolean },
): Promise<ReadonlyMap<Change, Admitted>> {
  const writes = changes.filter(isWorthTrying);
  if (writes.length === 0) return new Map();
  const reading = <T>(isUrgent: boolean, read: () => Promise<T>) => ifSeen(isUrgent ? inHurry(world, read) : read());
  const mutators = (await reading(writes.some(onlyStops), () => mutatorsOn(writes, world))) ?? (() => UNLISTED);
  const tried = writes.filter((one) => mutators(one) !== undefined).slice(0, triesAll ? undefined : IN_A_PLAN);
  const found = await pLimit(IN_FLIGHT).map(tried, async (change) => {
    const stored = await reading(onlyStops(change), () => asStored(change, world));
    return stored ? [[change, { ...stored, mutators: mutators(change) ?? UNLISTED }] as const] : [];
  });
  return new Map(found.flat());
}

const UNLISTED = 'the mutating webhooks and policies of the cluster';

/** The consequences of an admitted Change. Each one that does not follow from it `asWritten` says why it differs. */
export function throughAdmission(
  { change, fields, mutators, loss }: Admitted,
  found: readonly Foreseen[],
  asWritten: readonly Foreseen[],
): Foreseen[] {
  const which = fields.length === 0 ? '' : ` (${fields.slice(0, 3).join(', ')})`;
  const difference = `the API server would not store this as drctl sends it${which}. See ${mutators}`;
  const known = new Set(asWritten.map(keyOf));
  const said = found.map((one) =>
    known.has(keyOf(one)) ? one : { ...one, through: `${difference}. Then ${one.through}` },
  );
  if (loss === undefined || found.some(({ data }) => data === 'lost')) return said;
  const through = `${difference}. drctl never writes that (${loss}). Ask an administrator to exempt this object, then resume`;
  return [{ effect: 'exposes', object: change.object, through, data: 'lost', may: true }, ...said];
}

function keyOf({ effect, data, object }: Foreseen): string {
  return `${effect} ${data} ${objectKeyOf(object)}`;
}

const KEEPS = [{ spec: { persistentVolumeReclaimPolicy: 'Retain' } }, { spec: { deletionPolicy: 'Retain' } }];

/** To keep a volume or a snapshot never waits: at worst it stays as unprotected as it was. An apply to an object that is there was tried by its plan. */
function isWorthTrying(change: Change): boolean {
  const write = kubeWriteOf(change);
  if (write?.verb === 'patch')
    return write.subresource !== 'status' && !KEEPS.some((one) => isDeepStrictEqual(change.after, one));
  return write !== undefined && write.verb !== 'delete' && change.before === null && !hasHole(change.body);
}
