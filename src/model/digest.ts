import { createHash, type Hash } from 'node:crypto';
import canonicalize from 'canonicalize';
import { isLarge, isPlainContainer, type LongText, piecesOf } from './long-text.ts';

/** `sha256:` and 64 hex digits over the canonical JSON (RFC 8785) of a value, so that key order never matters. */
export type Digest = `sha256:${string}`;

/** Below these levels (plan, steps, step, items) a value is written out whole. */
const LEVELS = 5;

/**
 * The value is plain data; members that are `undefined` are left out, as JSON does. The canonical text of a plan over ten
 * thousand objects, put together in one string, took some 300 MB: what is large is hashed bit by bit.
 */
export function digestOf(value: unknown): Digest {
  const hash = createHash('sha256');
  feed(hash, value, isLarge(value, LEVELS) ? LEVELS : 0);
  return `sha256:${hash.digest('hex')}`;
}

function feed(hash: Hash, value: unknown, levels: number): void {
  if (levels === 0 || !isPlainContainer(value)) hash.update(canonicalize(value) ?? 'null');
  else if (Array.isArray(value)) feedArray(hash, value, levels);
  else feedObject(hash, value, levels);
}

function feedArray(hash: Hash, values: readonly unknown[], levels: number): void {
  let before = '[';
  for (const value of values) {
    hash.update(before);
    feed(hash, value, levels - 1);
    before = ',';
  }
  hash.update(values.length === 0 ? '[]' : ']');
}

function feedObject(hash: Hash, object: object, levels: number): void {
  let before = '{';
  // by UTF-16 code units, as RFC 8785 asks
  for (const [key, value] of Object.entries(object).toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    if (!isPlainContainer(value) && canonicalize(value) === undefined) continue;
    hash.update(`${before}${canonicalize(key)}:`);
    feed(hash, value, levels - 1);
    before = ',';
  }
  hash.update(before === '{' ? '{}' : '}');
}

/** A text is hashed in pieces: as bytes at once it would be there a second time. */
export function digestOfText(text: LongText | Uint8Array): Digest {
  const hash = createHash('sha256');
  if (text instanceof Uint8Array) hash.update(text);
  else for (const piece of piecesOf(text)) hash.update(piece);
  return `sha256:${hash.digest('hex')}`;
}

/** The first twelve hex digits: enough for a person to compare two of them. */
export function shortDigest(digest: Digest): string {
  return digest.slice('sha256:'.length, 'sha256:'.length + 12);
}
