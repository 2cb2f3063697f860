import type { Change } from '../../model/change.ts';
import { isJsonObject, type Json } from '../../model/json.ts';
import { objectKeyOf } from '../../model/object-ref.ts';

/** Whether a later Change overwrites something that an earlier one writes. A deletion overwrites all. */
export function writeSameField(later: Change, earlier: Change): boolean {
  if (objectKeyOf(later.object) !== objectKeyOf(earlier.object)) return false;
  const fields = new Set(fieldsIn(earlier.after));
  return later.after === null || fieldsIn(later.after).some((field) => fields.has(field));
}

/** Whether an earlier step wants the Change `wanted` only because of the Change `later`. An object that is gone has to be made again, unless the later one has deleted it. */
export function takesFurther(later: Change, wanted: Change): boolean {
  return writeSameField(later, wanted) && (wanted.before !== null || later.after === null);
}

/** Whether a later Change writes all that an earlier one writes: the step was done again. */
export function writesAgain(later: Change, earlier: Change): boolean {
  if (objectKeyOf(later.object) !== objectKeyOf(earlier.object)) return false;
  const fields = new Set(fieldsIn(later.after));
  return fieldsIn(earlier.after).every((field) => fields.has(field));
}

/** `spec.replicas`: each value that a Change writes, by its path. */
function fieldsIn(value: Json, path = ''): string[] {
  if (!isJsonObject(value)) return [path];
  return Object.entries(value).flatMap(([name, inner]) => fieldsIn(inner, `${path}.${name}`));
}
