import { digestOf, digestOfText, type Digest } from '../../model/digest.ts';
import type { Definition } from '../../model/journal.ts';
import type { Json } from '../../model/json.ts';
import type { Runbook } from '../../model/runbook.ts';
import { hasEnded } from '../../journal/fold.ts';
import { expressionsOf } from '../planning/cel.ts';
import { instancesOf } from '../planning/environment.ts';
import { recoveredBy } from '../planning/recovered.ts';
import type { RunContext } from '../steps/run-context.ts';
import type { RunRequest } from './drive.ts';

export interface DefinitionTexts {
  readonly runbookText: string;
  /** By path: the texts of the files that it includes. */
  readonly includes?: Readonly<Record<string, string>>;
  /** Path to text of every file that the run pins. */
  readonly manifests: Readonly<Record<string, string>>;
}

export interface Compared extends DefinitionTexts {
  /** The one that the run has pinned. */
  readonly pinned: Runbook;
  /** How the runbook as it is now differs from the pinned one, by step id. */
  readonly differences: readonly string[];
  /** A sentence for each edit that this run does not follow. */
  readonly tooLate?: readonly string[];
}

/** Puts the texts into the store, and returns their digests as the journal keeps them. */
export async function storedDefinition(request: RunRequest & DefinitionTexts): Promise<Definition> {
  const { store, runbook } = request;
  const { name, title, file, digest, objectives } = runbook;
  const blob = await store.blobs.put(request.runbookText);
  const includes = await storedTexts(request.includes ?? {}, store);
  return {
    drctl: request.drctl,
    runbook: {
      name,
      title,
      file,
      digest,
      blob,
      ...(Object.keys(includes).length > 0 && { includes }),
      ...(objectives.rto !== undefined && { rtoMs: objectives.rto }),
    },
    stepDigests: runbook.stepDigests,
    stepTitles: Object.fromEntries(runbook.phases.flatMap(({ steps }) => steps.map((step) => [step.id, step.title]))),
    parameters: {
      digest: digestOf(request.parameters),
      blob: await store.blobs.put(JSON.stringify(request.parameters)),
    },
    manifests: await storedTexts(request.manifests, store),
  };
}

async function storedTexts(
  texts: Readonly<Record<string, string>>,
  { blobs }: RunRequest['store'],
): Promise<Record<string, Digest>> {
  const digests: Record<string, Digest> = {};
  for (const [path, text] of Object.entries(texts)) digests[path] = await blobs.put(text);
  return digests;
}

/** The places of the recovering steps that have acted, and that the edit changes or removes. */
function recoveredBefore(
  { pinned, runbook }: Pick<RunRequest, 'runbook'> & Pick<Compared, 'pinned'>,
  { environment, planning, recorder: { state } }: Pick<RunContext, 'environment' | 'planning' | 'recorder'>,
): Definition['recovered'] {
  const [env, expressions] = [environment(), expressionsOf(pinned)];
  const acted = pinned.phases
    .flatMap(({ steps }) => steps)
    .filter(({ id }) => pinned.stepDigests[id] !== runbook.stepDigests[id])
    .map((step) => instancesOf(step, env, expressions, state.steps[step.id]?.keys))
    .flatMap((instances) => ('waitsFor' in instances ? [] : instances))
    .filter(({ id }) => {
      const step = state.steps[id];
      return step?.when === true && step.end !== 'skipped' && (hasEnded(step) || step.changes.length > 0);
    });
  return recoveredBy(acted, env, { ...planning, expressions }, state.opened?.recovered)?.places;
}

const MOVED =
  'No manifest is where this run found it. If you have the files under another path, answer no, and resume with --manifests DIR.\n';

/**
 * Promise 9: what differs is shown by step id and needs an explicit yes with a reason. The run then keeps the new definition, so that no
 * later resume goes back to the old one unasked.
 */
export async function sameDefinition(
  context: Pick<RunContext, 'asker' | 'environment' | 'host' | 'planning' | 'recorder'>,
  request: RunRequest & Compared,
): Promise<boolean> {
  const { opened, replaced } = context.recorder.state;
  const differences = [...request.differences];
  if (opened && opened.drctl !== request.drctl) differences.push(`drctl: was ${opened.drctl}, is ${request.drctl}`);
  for (const [path, digest] of Object.entries(opened?.manifests ?? {}))
    if (request.manifests[path] === undefined) differences.push(`manifest ${path}: removed`);
    else if (digestOfText(request.manifests[path]) !== digest) differences.push(`manifest ${path}: changed`);
  for (const path of Object.keys(request.manifests))
    if (opened?.manifests[path] === undefined) differences.push(`manifest ${path}: added`);
  const tooLate = (request.tooLate ?? []).map((one) => `NOT FOLLOWED: ${one}`);
  // also where a flag answers, or nothing is asked
  for (const because of tooLate) context.host.tell({ code: 'warning', level: 'warning', data: { because } });
  if (differences.length === 0) return true;
  const known = Object.keys(opened?.manifests ?? {});
  const isMoved = known.length > 0 && known.every((path) => request.manifests[path] === undefined);
  const recovered = recoveredBefore(request, context);
  const data = { ...(await storedDefinition(request)), ...(recovered && { recovered }) } as unknown as Json;
  return context.asker.agrees(
    {
      kind: 'definition',
      about: {
        differences,
        // an earlier yes to the same change does not count once another definition was accepted
        ...(replaced && { replaced: replaced.length }),
        now: request.runbook.digest,
        manifests: Object.entries(request.manifests).map(([path, text]) => [path, digestOfText(text)]),
      },
      text: `${isMoved ? MOVED : ''}${replaced === undefined ? 'What this run was started with' : 'What was last accepted for this run'} has changed since:\n${[...differences, ...tooLate].map((one) => `  ${one}`).join('\n')}\nGo on with what is here now?`,
      choices: [
        { value: 'accept-definition', label: 'go on with it as it is now', reason: true, data },
        { value: 'no', label: 'stop here' },
      ],
    },
    'the changed definition was declined; nothing was done',
  );
}
