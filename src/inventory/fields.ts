import { isJsonObject } from '../model/json.ts';
import { plainName } from '../model/quote.ts';

/** What stands at a path of an untyped object; undefined where the path ends early. An array is entered by index. */
export function fieldOf(object: unknown, ...path: readonly (string | number)[]): unknown {
  let value = object;
  for (const key of path) {
    if (Array.isArray(value) && typeof key === 'number') value = value[key];
    else if (isJsonObject(value) && Object.hasOwn(value, key)) value = value[key];
    else return undefined;
  }
  return value;
}

/** A non-empty text at the path, letter for letter. Kubernetes writes an unset text as absent or as `""`; both read as undefined. */
export function exactTextAt(object: unknown, ...path: readonly (string | number)[]): string | undefined {
  const value = fieldOf(object, ...path);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/**
 * The same, but a field that names another object is read as a `plainName`: the API server checks few of these, and they go into commands.
 * Use `exactTextAt` for a name that may be any text, as that of a role or of a context.
 */
export function textAt(object: unknown, ...path: readonly (string | number)[]): string | undefined {
  const text = exactTextAt(object, ...path);
  return text !== undefined && isReference(path) ? plainName(text) : text;
}

const REFERENCE = /^(?:name|namespace|kind|snapshotHandle|storageLocation)$|Name(?:space)?$/;

/** The templates of Argo CD have placeholders in `metadata` and `destination`, and its clusters may have any name. */
function isReference(path: readonly (string | number)[]): boolean {
  return REFERENCE.test(String(path.at(-1))) && !path.includes('metadata') && !path.includes('destination');
}

export function numberAt(object: unknown, ...path: readonly (string | number)[]): number | undefined {
  const value = fieldOf(object, ...path);
  return typeof value === 'number' ? value : undefined;
}

export function listAt(object: unknown, ...path: readonly (string | number)[]): readonly unknown[] {
  const value = fieldOf(object, ...path);
  return Array.isArray(value) ? value : [];
}

export function textsAt(object: unknown, ...path: readonly (string | number)[]): readonly string[] {
  return listAt(object, ...path).filter((value) => typeof value === 'string');
}

/** The entry of `status.conditions` that has this type. */
export function statusConditionOf(object: unknown, type: string): unknown {
  return listAt(object, 'status', 'conditions').find((one) => textAt(one, 'type') === type);
}

/** Whether the object has a condition of this type, with status True. */
export function hasCondition(object: unknown, type: string): boolean {
  return textAt(statusConditionOf(object, type), 'status') === 'True';
}
