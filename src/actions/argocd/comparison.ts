import { isDeepStrictEqual } from 'node:util';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { isJsonObject, type Json } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** Conditions after which the rest of a status says nothing of the source. [argo-cd pkg/apis/application/v1alpha1/types.go] */
const BLINDING: ReadonlySet<string> = new Set(['ComparisonError', 'InvalidSpecError', 'UnknownError']);

/** Why Argo CD could not compare an Application with its source; undefined where it could. */
export function blindnessOf(object: KubeObject): string | undefined {
  const condition = listAt(object, 'status', 'conditions').find((one) => BLINDING.has(textAt(one, 'type') ?? ''));
  if (condition !== undefined) return `${textAt(condition, 'type') ?? ''}: ${textAt(condition, 'message') ?? ''}`;
  const status = textAt(object, 'status', 'sync', 'status');
  return status === 'Synced' || status === 'OutOfSync' ? undefined : `its sync status is ${status ?? 'not there'}`;
}

/**
 * Whether its last comparison was with the source (or sources) and the destination that it has now: edited since, what Argo
 * CD would prune is not known yet. A hydrated source is not the one in the spec, and says nothing here.
 */
export function isComparedNow(object: KubeObject): boolean {
  const compared = fieldOf(object, 'status', 'sync', 'comparedTo');
  if (!isJsonObject(compared) || fieldOf(object, 'spec', 'sourceHydrator') !== undefined) return true;
  const isSame = (field: string): boolean =>
    isDeepStrictEqual(saidIn(fieldOf(object, 'spec', field) as Json), saidIn(compared[field]));
  // with several sources the single one is not looked at
  const source = listAt(object, 'spec', 'sources').length > 0 ? 'sources' : 'source';
  return isSame(source) && isSame('destination');
}

/** Without what is empty: Argo CD leaves that out when it writes (`omitempty`). */
function saidIn(value: Json | undefined): Json | undefined {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map((one: Json) => saidIn(one) ?? null);
  if (!isJsonObject(value)) return value === null || value === '' || value === false || value === 0 ? undefined : value;
  const entries = Object.entries(value).flatMap(([key, one]): [string, Json][] => {
    const said = saidIn(one);
    return said === undefined ? [] : [[key, said]];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** An object that a sync has deleted. `at`: when that sync began, RFC 3339. */
export interface Pruned {
  readonly kind: string;
  readonly label: string;
  readonly at: string;
}

/** What the last sync has deleted, and the source still lacks. A dry run reports the same status, and deletes nothing. */
export function prunedBy(application: KubeObject): Pruned[] {
  const last = fieldOf(application, 'status', 'operationState');
  if (fieldOf(last, 'operation', 'sync', 'dryRun') === true) return [];
  const wanted = new Set(
    listAt(application, 'status', 'resources')
      .filter((one) => fieldOf(one, 'requiresPruning') !== true)
      .map(resourceLabel),
  );
  return listAt(last, 'syncResult', 'resources')
    .filter((one) => textAt(one, 'status') === 'Pruned' && !wanted.has(resourceLabel(one)))
    .map((one) => ({
      kind: textAt(one, 'kind') ?? '',
      label: resourceLabel(one),
      at: textAt(last, 'startedAt') ?? '',
    }));
}

export function resourceLabel(one: unknown): string {
  const namespace = textAt(one, 'namespace');
  return `${textAt(one, 'kind') ?? ''} ${namespace === undefined ? '' : `${namespace}/`}${textAt(one, 'name') ?? ''}`;
}
