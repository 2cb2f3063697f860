/** A text, or a function that gives it in pieces. A large plan is written to its file piece by piece. */
export type LongText = string | (() => Iterable<string>);

/** In characters. */
const PIECE = 1 << 15;

/** Parts of a text, none of which ends in half a character. */
export function* piecesOf(text: LongText, size = PIECE): Generator<string> {
  if (typeof text !== 'string') return yield* text();
  for (let from = 0; from < text.length;) {
    const to = from + size;
    const isHalf = isHighSurrogate(text.charCodeAt(to - 1)) && to < text.length;
    const end = isHalf ? to + 1 : to;
    yield text.slice(from, end);
    from = end;
  }
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff;
}

/** What `JSON.stringify` gives for plain data. The value must not change while the text is in use. */
export function jsonText(value: object): LongText {
  return function* () {
    let piece = '';
    for (const part of partsOf(value)) {
      piece += part;
      if (piece.length < PIECE) continue;
      yield piece;
      piece = '';
    }
    yield piece;
  };
}

/** The rows of a step's evidence are that deep in a plan. */
const LEVELS = 8;

function* partsOf(value: unknown): Generator<string> {
  if (!isLarge(value, LEVELS)) return yield JSON.stringify(value ?? null);
  const isList = Array.isArray(value);
  let before = isList ? '[' : '{';
  for (const [key, one] of isList ? value.entries() : Object.entries(value as object)) {
    if (!isList && one === undefined) continue;
    yield isList ? before : `${before}${JSON.stringify(key)}:`;
    yield* partsOf(one);
    before = ',';
  }
  yield isList ? ']' : '}';
}

/** Longer lists than this are written member by member. */
const MANY = 100;

/** Whether it has a long list within so many levels. */
export function isLarge(value: unknown, levels: number): boolean {
  if (levels === 0 || !isPlainContainer(value)) return false;
  if (Array.isArray(value) && value.length > MANY) return true;
  return Object.values(value).some((one) => isLarge(one, levels - 1));
}

/** An array or an object that stands for itself: not a date, not null. */
export function isPlainContainer(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return false;
  return Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
}
