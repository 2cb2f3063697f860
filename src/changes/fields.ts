import { isHole } from '../model/change.ts';
import { isJsonObject, type Json } from '../model/json.ts';

/**
 * Whether an object shows these fields. `null` stands for "not there"; a list must be equal; what is only known later says
 * nothing. Quantities that the API rewrites (1024Mi → 1Gi) count as equal where `lenient` says so.
 */
export function showsFields(fields: Json | undefined, live: unknown, lenient = false): boolean {
  if (fields === undefined || isHole(fields)) return true;
  if (fields === null) return live === null || live === undefined;
  if (Array.isArray(fields))
    return (
      Array.isArray(live) &&
      live.length === fields.length &&
      fields.every((one: Json, at) => showsFields(one, live[at], lenient))
    );
  if (isJsonObject(fields)) {
    const entries = Object.entries(fields);
    // an empty or all-null map is shown by one that is not there at all
    if (live === undefined || live === null)
      return entries.every(([, value]) => showsFields(value, undefined, lenient));
    return isJsonObject(live) && entries.every(([key, value]) => showsFields(value, live[key], lenient));
  }
  return fields === live || (lenient && sameQuantity(fields, live));
}

const QUANTITY = /^(\d+(?:\.\d+)?)(m|[kMGTPE]i?|Ki)?$/;
const FACTORS: Readonly<Record<string, number>> = {
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

function sameQuantity(a: Json, b: unknown): boolean {
  const [one, other] = [amountOf(a), amountOf(b)];
  return one !== undefined && one === other;
}

function amountOf(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  const [, digits, unit] = (typeof value === 'string' && QUANTITY.exec(value)) || [];
  return digits === undefined ? undefined : Number(digits) * (unit === undefined ? 1 : (FACTORS[unit] ?? Number.NaN));
}

/** What stands at a path; undefined where it ends early. */
export function valueAt(value: Json | undefined, ...path: readonly string[]): Json | undefined {
  let found = value;
  for (const key of path) found = isJsonObject(found) && Object.hasOwn(found, key) ? found[key] : undefined;
  return found;
}

/** Whether something in it is only known after an earlier Change: then it cannot be sent yet. */
export function hasHole(value: Json): boolean {
  if (isHole(value)) return true;
  if (Array.isArray(value)) return value.some((one: Json) => hasHole(one));
  return isJsonObject(value) && Object.values(value).some(hasHole);
}

/** Every field by its JSON pointer (RFC 6901); a list is one value. */
export function leavesOf(fields: Json, path = ''): (readonly [string, Json])[] {
  if (!isJsonObject(fields)) return [[path, fields]];
  return Object.entries(fields).flatMap(([key, value]) =>
    leavesOf(value, `${path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`),
  );
}

/** `spec.replicas: 3 → 0`, field by field, for one line of text. */
export function fieldDiff(before: Json, after: Json, path = ''): string[] {
  if (isJsonObject(after) && !isHole(after)) {
    const from = isJsonObject(before) ? before : {};
    const keys = Object.keys(after);
    // `automated: {}` switches the sync of Argo CD on
    if (keys.every((key) => after[key] === null) && before === null && path !== '') return [`${path}: none → {}`];
    return keys.flatMap((key) =>
      fieldDiff(from[key] ?? null, after[key] ?? null, path === '' ? key : `${path}.${key}`),
    );
  }
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  return [`${path}: ${whereTheyDiffer(wordOf(before), wordOf(after)).join(' → ')}`];
}

/** Characters of a value, and of its common part before the first difference. */
const [LONGEST, LEAD] = [80, 20];

/** Two long lists often begin alike, and would read the same if only their ends were cut. */
function whereTheyDiffer(one: string, other: string): string[] {
  let same = 0;
  while (same < one.length && one[same] === other[same]) same += 1;
  const isCut = Math.max(one.length, other.length) > LONGEST && same > LONGEST / 2;
  return [one, other]
    .map((text) => (isCut ? `…${text.slice(same - LEAD)}` : text))
    .map((text) => (text.length > LONGEST ? `${text.slice(0, LONGEST - 3)}…` : text));
}

function wordOf(value: Json): string {
  if (value === null) return 'none';
  if (isHole(value)) return `known after ${value.$knownAfter}`;
  return typeof value === 'string' ? value : JSON.stringify(value);
}
