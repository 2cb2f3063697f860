import { basename } from 'node:path';
import type { RunOpened } from '../model/journal.ts';
import type { JsonObject } from '../model/json.ts';
import type { Runbook } from '../model/runbook.ts';
import type { RunStore } from '../ports/run-store.ts';
import { type LoadedRunbook, parseText } from './load-runbook.ts';
import type { Toolbox } from './toolbox.ts';

/**
 * The runbook as the run began with it, or as it was last accepted, from the texts in the store: it reads the same in any directory and on any machine. A journal of an earlier
 * version has no texts of includes, so those are read from their files. Throws `InvalidRunbook`.
 */
export async function pinnedRunbook(
  { runbook: { file, blob, includes } }: RunOpened,
  { blobs }: Pick<RunStore, 'blobs'>,
  tools: Pick<Toolbox, 'read' | 'shipped' | 'actions'>,
): Promise<LoadedRunbook> {
  const text = await blobs.get(blob);
  if (!includes) return parseText(file, text, tools);
  const read = Object.entries(includes).map(async ([path, digest]) => [path, await blobs.get(digest)] as const);
  const texts = new Map(await Promise.all(read));
  // on the machine that began the run, the runbooks that ship were in another place
  const then = (path: string): string | undefined =>
    texts.has(path) ? path : [...texts.keys()].find((one) => one.endsWith(`/runbooks/${basename(path)}`));
  const shipped = new Map([...tools.shipped].map(([name, path]) => [name, then(path) ?? path]));
  return parseText(file, text, { actions: tools.actions, shipped, read: (path) => texts.get(path) });
}

/** The values that the run began with, and those of the parameters that an accepted edit has added. */
export async function pinnedParameters(
  { parameters }: RunOpened,
  { blobs }: Pick<RunStore, 'blobs'>,
): Promise<JsonObject> {
  return JSON.parse(await blobs.get(parameters.blob)) as JsonObject;
}

/** A parameter that an edit has added takes its default. */
export function withDefaults(values: JsonObject, { parameters }: Pick<Runbook, 'parameters'>): JsonObject {
  const defaults = Object.entries(parameters).flatMap(([name, one]) =>
    one.default === undefined ? [] : [[name, one.default] as const],
  );
  return { ...Object.fromEntries(defaults), ...values };
}
