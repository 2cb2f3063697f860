import { constructFromEvents, parseEvents, YAMLException } from 'js-yaml';
import { messageOf } from '../model/errors.ts';
import { jsonChunksOf, chunksOf, lineBreaks, type Chunk } from './chunks.ts';
import type { Unreadable } from './manifest.ts';
import { itemStarts, type DocumentStarts } from './positions.ts';
import { MANIFEST_SCHEMA } from './schema.ts';

/** A document's value and where it and its `items` begin (lines from 1). */
export interface ParsedDocument {
  readonly value: unknown;
  readonly line: number;
  readonly itemLines: readonly number[];
  /** Something that was read with a guess. */
  readonly doubt?: Unreadable;
  /** It follows a `...` without a `---`. kubectl and Argo CD cut at `---` only, and read one document of each part. */
  readonly isPastEnd: boolean;
}

export interface ParsedText {
  readonly documents: readonly ParsedDocument[];
  readonly unreadable: readonly Unreadable[];
  /** Documents that kubectl does not read. They are not among `documents`. */
  readonly pastEnd: readonly ParsedDocument[];
}

/** Merge keys and aliases of a file that a person wrote; more is an attack on whoever reads it. */
const MAX_ALIASES = 10_000;
export const KEY_TWICE =
  'a key stands twice in one mapping: remove one, or put back a lost ---. drctl took the last; other tools refuse it or take both';
const DUPLICATED_KEY = 'duplicated mapping key';

/** Never throws for what the text holds: what cannot be read is named with its line, and the rest is read. */
export function parseText(text: string): ParsedText {
  const documents: ParsedDocument[] = [];
  const unreadable: Unreadable[] = [];
  const plain = text.startsWith('\uFEFF') ? text.slice(1) : text;
  const isJson = /^\s*\{/.test(plain);
  for (const chunk of isJson ? jsonChunksOf(withoutTabs(plain)) : chunksOf(plain)) {
    try {
      for (const document of parseRepaired(chunk)) documents.push(document);
    } catch (error) {
      unreadable.push(failureOf(chunk, error));
    }
  }
  const { read = [], pastEnd = [] } = Object.groupBy(documents, (one) => (one.isPastEnd ? 'pastEnd' : 'read'));
  return { documents: read, unreadable, pastEnd };
}

/**
 * JSON may be indented with tabs, which YAML's flow style does not take everywhere. Inside a JSON string a tab is always
 * escaped, so every raw one is layout. A text that only looks like JSON is left alone.
 */
function withoutTabs(text: string): string {
  return text.includes('\t') && isJson(text) ? text.replaceAll('\t', ' ') : text;
}

function isJson(text: string): boolean {
  try {
    for (const chunk of jsonChunksOf(text)) JSON.parse(chunk.text);
    return true;
  } catch {
    return false;
  }
}

/** Each repair reads the text again, so a long one gets fewer. */
function repairsFor({ text }: Chunk): number {
  return Math.min(1000, Math.max(50, Math.floor(100_000_000 / text.length)));
}

const TOO_MANY = 'a quote is never closed, or many quoted values continue on lines without indentation. Close the quote, or indent those lines'; // prettier-ignore
const NEVER_CLOSED = /^(?:unexpected end|deficient indentation)/;

/** What Go's YAML, and so kubectl and kustomize, reads and this parser does not is written anew, line by line, and read again. */
function parseRepaired(chunk: Chunk, repairs = 0, first?: unknown): ParsedDocument[] {
  try {
    return parseChunk(chunk);
  } catch (error) {
    const isSpent = repairs >= repairsFor(chunk);
    if (isSpent && first instanceof YAMLException && NEVER_CLOSED.test(first.reason))
      throw new YAMLException(TOO_MANY, first.mark);
    const text = error instanceof YAMLException && !isSpent ? repairedAt(chunk.text, error) : undefined;
    // a quote that is never closed is reported near its start, and not at the end of the file
    if (text === undefined) throw NEVER_CLOSED.test(messageOf(error)) ? (first ?? error) : error;
    return parseRepaired({ ...chunk, text }, repairs + 1, first ?? error);
  }
}

function repairedAt(text: string, { reason, mark }: YAMLException): string | undefined {
  const lines = text.split('\n');
  const at = mark?.line ?? -1;
  const line = lines[at] ?? '';
  // between brackets and between quotes, Go takes any indentation: it means nothing there
  if (reason === 'deficient indentation') return lines.with(at, `${' '.repeat(80)}${line}`).join('\n');
  // Go takes the sign of a block on a line of its own, as far left as its key
  if (BLOCK_ALONE.test(line) && lines[at - 1]?.trimEnd().endsWith(':') === true)
    return lines.with(at, ` ${line}`).join('\n');
  // Go takes a comment that follows a quote or a bracket without a space
  if (TIGHT_COMMENT.test(line)) return lines.with(at, line.replace(TIGHT_COMMENT, '$1 #')).join('\n');
  // in Go the name of an alias ends before a colon. Where it is a key, the error may be found at what follows
  const before = lines.findLastIndex((one, index) => index < at && !/^\s*(?:#|$)/.test(one));
  const found = [at, before].find((index) => ALIAS_AS_KEY.test(lines[index] ?? ''));
  return found === undefined
    ? undefined
    : lines.with(found, (lines[found] ?? '').replace(ALIAS_AS_KEY, '$1 :')).join('\n');
}

const TIGHT_COMMENT = /^([^"'#]*(?:"[^"]*"[^"'#]*|'[^']*'[^"'#]*)*(?<=["'\]}]))#/;
const BLOCK_ALONE = /^ *[|>][+-]?\s*$/;
const ALIAS_AS_KEY = /((?:^|[\s{,])\*[\w-]+):(?=\s|$)/;

function parseChunk(chunk: Chunk): ParsedDocument[] {
  const events = parseEvents(chunk.text, {});
  const options = { source: chunk.text, schema: MANIFEST_SCHEMA, maxAliases: MAX_ALIASES };
  const starts = itemStarts(events, chunk.text);
  try {
    return documentsOf(chunk, constructFromEvents(events, options), starts);
  } catch (error) {
    if (!(error instanceof YAMLException) || error.reason !== DUPLICATED_KEY) throw error;
    // Go's YAML takes the last, and so do kubectl and Argo CD when they are not strict: the object counts, with the doubt named
    const values = constructFromEvents(events, { ...options, json: true });
    const { line } = failureOf(chunk, error);
    const doubt = { line, reason: KEY_TWICE };
    return documentsOf(chunk, values, starts).map((one, index) => (index === 0 ? { ...one, doubt } : one));
  }
}

function documentsOf(chunk: Chunk, values: readonly unknown[], starts: readonly DocumentStarts[]): ParsedDocument[] {
  const lineAt = linesFrom(chunk);
  const isOnePart = !chunk.text.includes('\n---');
  return values.map((value, index) => {
    const { start, items } = starts[index] ?? { start: 0, items: [] };
    return { value, line: lineAt(start), itemLines: items.map(lineAt), isPastEnd: isOnePart && index > 0 };
  });
}

/** Offsets in ascending order to lines, in one pass over the text. */
function linesFrom(chunk: Chunk): (offset: number) => number {
  let at = 0;
  let line = chunk.line;
  return (offset) => {
    if (offset < at) [at, line] = [0, chunk.line];
    line += lineBreaks(chunk.text.slice(at, offset));
    at = offset;
    return line;
  };
}

function failureOf(chunk: Chunk, error: unknown): Unreadable {
  if (!(error instanceof YAMLException)) return { line: chunk.line, reason: `cannot be read: ${messageOf(error)}` };
  // an error without a place of its own belongs to the document, and not to the `---` before it
  const line = error.mark?.line || (/^---\s*\n/.test(chunk.text) ? 1 : 0);
  return { line: chunk.line + line, reason: error.reason };
}
