import { isDeepStrictEqual } from 'node:util';
import { fieldOf } from '../../inventory/fields.ts';
import { isJsonObject } from '../../model/json.ts';
import type { Thing } from '../thing.ts';

/** Percona's `PerconaXtraDBClusterRestore`, the `Restore` of K8up or MariaDB, Stash's `RestoreSession`. */
const RESTORES = /Restore(?:Job|Session|Action)?$/;

/**
 * Whether a custom resource now orders its operator to write over data, or to drop it, on a disk that stays. An order that was carried out long
 * ago often stays in Git. Made again, it has no status, and its operator carries it out once more.
 */
export function mayWriteOver(was: Thing | undefined, is: Thing): boolean {
  const [before, after] = [was, is].map((one) => fieldOf(one?.object, 'spec'));
  if (RESTORES.test(is.object.kind)) return !was || !isDeepStrictEqual(before, after);
  const orders = ordersIn(before);
  return ordersIn(after).some((one) => !orders.includes(one));
}

/** Crunchy restores in place by `restore.enabled`. CloudNativePG drops a database, a role or a schema that says `ensure: absent`. */
function ordersIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(ordersIn);
  if (!isJsonObject(value)) return [];
  const restore = fieldOf(value, 'restore', 'enabled') === true ? [JSON.stringify(value['restore'])] : [];
  const dropped = value['ensure'] === 'absent' ? [`absent ${JSON.stringify(value['name'] ?? '')}`] : [];
  return [...restore, ...dropped, ...Object.values(value).flatMap(ordersIn)];
}
