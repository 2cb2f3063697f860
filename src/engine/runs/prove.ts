import { isProven, subjectsOf, worstFirst, type Finding, LOOK } from '../../model/proof.ts';
import type { Blobs } from '../../ports/blobs.ts';
import type { EndangeredClaim, Prover, Recovered } from '../../ports/prover.ts';
import { doneChanges, type RunState } from '../../journal/fold.ts';
import { fieldOf } from '../../inventory/fields.ts';
import { backupNotedOn } from '../../inventory/file-restores.ts';
import { OF_CLAIM } from '../../inventory/persistent-volume.ts';
import { isJsonObject } from '../../model/json.ts';
import { labelOf, type ObjectRef } from '../../model/object-ref.ts';
import type { VolumeBefore } from '../../model/volume-before.ts';
import { withVolumesFlags } from '../../model/volumes-command.ts';
import { overridesIn } from '../questions/override.ts';
import { recoveredBy } from '../planning/recovered.ts';
import type { RunContext } from '../steps/run-context.ts';
import { endedInstances } from './regressed.ts';

/** How long pods and claims that are on their way are waited for. */
const PATIENCE = 60_000;
const PAUSE = 2_000;

type Parts = Pick<
  RunContext,
  'asker' | 'clock' | 'drain' | 'environment' | 'host' | 'planning' | 'recorder' | 'runbook'
>;

/**
 * The last look of a run that was to bring something back. That every step ended is no proof: what they believed may have been
 * wrong, or not be so any more. False: the run rests, and a resume looks again.
 */
export async function prove(context: Parts, prover: Prover, blobs: Blobs): Promise<boolean> {
  const { recorder, drain } = context;
  const recovered = await recoveredIn(recorder.state, context, blobs);
  if (!recovered) return true;
  context.host.tell({
    code: 'phase.began',
    level: 'info',
    data: { phase: LOOK, title: 'One more look at everything' },
  });
  while (!drain.active) {
    const findings = await lastLook(recovered, prover, context);
    await recorder.record({ type: 'run.proved', findings });
    tellEnd(findings, context);
    if (isProven(findings)) return true;
    const answer = await context.asker.ask(questionAbout(findings, context.recorder.state));
    if (answer?.value === 'accept') return true;
    if (answer && answer.value !== 'again') drain.start({ is: 'paused', because: UNPROVEN });
  }
  return false;
}

/**
 * What the last look would doubt about the data that the run has brought back so far, the worst first. Once users write to a wrong disk, each way back
 * loses data. A step that a person has skipped counts too: its claims are the most likely to be wrong.
 */
export async function doubtsAboutData(context: Parts, prover: Prover, blobs: Blobs): Promise<Finding[]> {
  const recovered = await recoveredIn(context.recorder.state, context, blobs, { withSkipped: true });
  if (!recovered) return [{ state: 'unseen', text: withVolumesFlags(NOTHING_TO_CHECK, context.planning) }];
  const findings = await prover({ ...recovered, onlyData: true }, context.planning.world);
  return worstFirst(findings).filter(({ state }) => state !== 'ok');
}

const NOTHING_TO_CHECK =
  'No earlier step of this run has recovered a namespace, so checkData has looked at no claim. See them: drctl volumes';

/** By the steps that have ended, but for those that were left out, unless `withSkipped`. */
export async function recoveredIn(
  state: RunState,
  { runbook, planning, environment }: Pick<RunContext, 'environment' | 'planning' | 'runbook'>,
  blobs: Blobs,
  { withSkipped = false } = {},
): Promise<Recovered | undefined> {
  const ran = endedInstances({ recorder: { state }, runbook, planning, environment }).filter(({ id }) => {
    const step = state.steps[id];
    return step?.end === 'skipped' ? withSkipped : step?.when === true;
  });
  const recovered = recoveredBy(ran, environment(), planning, state.opened?.recovered);
  // an earlier name is no choice of a volume: nobody has looked at what else may have the data
  const named = Object.entries(recovered?.choices ?? {}).flatMap(([claim, to]) =>
    to.startsWith(OF_CLAIM) ? [] : claim,
  );
  const chosen = [...overridden(state, 'owner'), ...named];
  const givenUp = overridden(state, 'no-volume');
  const setAside = setAsideIn(state);
  const endangered = endangeredIn(state, recovered?.places ?? []);
  const brought = broughtIn(state);
  const backups = Object.values(state.steps).flatMap((step) =>
    doneChanges(step).flatMap(({ after }) => backupNotedOn(after)),
  );
  const [began] = Object.values(state.steps)
    .map(({ startedAt }) => startedAt)
    .toSorted();
  return (
    recovered && {
      ...recovered,
      ...(state.opened?.volumes !== undefined && { before: await volumesBeforeIn(state, blobs) }),
      ...(began !== undefined && { began }),
      ...(chosen.length > 0 && { chosen }),
      ...(givenUp.length > 0 && { givenUp }),
      target: planning.target,
      sameTargets: overridden(state, 'other-target'),
      formatted: overridden(state, 'raw-disk'),
      ...(setAside.length > 0 && { setAside }),
      ...(endangered.length > 0 && { endangered }),
      ...(brought.length > 0 && { brought }),
      ...(backups.length > 0 && { backupEnds: Object.fromEntries(backups) }),
      ...(planning.cluster && { cluster: planning.cluster }),
      ...(planning.contexts && { contexts: planning.contexts }),
      volumesFlags: { target: planning.target, impactAt: planning.impactAt, lostClusters: planning.lostClusters },
    }
  );
}

/** None where the run has not written them down. */
export async function volumesBeforeIn({ opened }: Pick<RunState, 'opened'>, blobs: Blobs): Promise<VolumeBefore[]> {
  return opened?.volumes === undefined ? [] : (JSON.parse(await blobs.get(opened.volumes)) as VolumeBefore[]);
}

/** Handles of the volumes whose claims were deleted: each such Change proves that its volume is kept. */
function setAsideIn({ steps }: Pick<RunState, 'steps'>): string[] {
  return Object.values(steps)
    .flatMap((step) => doneChanges(step))
    .flatMap(({ body: { proof } }) =>
      isJsonObject(proof) && typeof proof['handle'] === 'string' ? [proof['handle']] : [],
    );
}

function broughtIn({ steps }: Pick<RunState, 'steps'>): ObjectRef[] {
  const isOn = (state: unknown): boolean => state !== null && fieldOf(state, 'spec', 'paused') !== true;
  const brought = new Map<string, ObjectRef>();
  for (const { object, before, after } of Object.values(steps).flatMap((step) => doneChanges(step))) {
    const key = `${object.endpoint} ${labelOf(object)}`;
    if (!isOn(after)) brought.delete(key);
    else if (!isOn(before) && (object.kind === 'Job' || !isHook(after))) brought.set(key, object);
  }
  return [...brought.values()];
}

/** Helm and Argo CD may delete such an object after their next sync. */
function isHook(object: unknown): boolean {
  return ['helm.sh/hook', 'argocd.argoproj.io/hook'].some((key) => fieldOf(object, 'metadata', 'annotations', key));
}

/** In the recovered namespaces every claim is looked at anyway. */
function endangeredIn({ steps }: Pick<RunState, 'steps'>, places: Recovered['places']): EndangeredClaim[] {
  const claims = Object.values(steps)
    .flatMap((step) => doneChanges(step))
    .flatMap(({ consequences = [] }) => consequences)
    .filter(({ effect, data }) => effect === 'deletes' && data === 'unknown')
    .map(({ object }) => object)
    .filter(({ endpoint, kind }) => endpoint === 'cluster' && kind === 'PersistentVolumeClaim')
    .filter(({ namespace }) => !places.some((place) => place.namespace === namespace));
  return [...new Map(claims.map((one) => [labelOf(one), one])).values()].flatMap(({ namespace = '', name, uid }) =>
    uid === undefined ? [] : [{ namespace, name, uid }],
  );
}

/** What a person went on in spite of, by the object. */
function overridden({ answers }: Pick<RunState, 'answers'>, guard: string): string[] {
  const steps = new Set(answers.flatMap(({ step }) => step ?? []));
  const labels = [...steps].flatMap((step) => overridesIn({ answers }, step)).map((one) => one.guard);
  return labels.flatMap((label) => (label.startsWith(`${guard}:`) ? [label.slice(guard.length + 1)] : []));
}

const UNPROVEN = 'every step has ended, but what was to come back is not proven';

async function lastLook(recovered: Recovered, prover: Prover, context: Parts): Promise<readonly Finding[]> {
  const { clock, drain, host, planning } = context;
  const began = clock.monotonic();
  const title = `Look at ${recovered.places.map(({ namespace }) => namespace).join(', ')}: claims, volumes, pods`;
  host.tell({ code: 'step.began', level: 'info', step: LOOK, data: { title, uses: 'the last look' } });
  for (;;) {
    const findings = worstFirst(await prover(recovered, planning.world));
    const coming = findings.find(({ mayCome }) => mayCome);
    if (!coming || drain.active || clock.monotonic() - began >= PATIENCE) return findings;
    const elapsed = clock.monotonic() - began;
    const data = { because: coming.text, items: 1, elapsed, limit: PATIENCE };
    host.tell({ code: 'step.waiting', level: 'info', step: LOOK, data });
    await clock.sleep(PAUSE, drain.signal);
  }
}

function tellEnd(findings: readonly Finding[], { host }: Pick<Parts, 'host'>): void {
  const wrong = findings.filter(({ state }) => state !== 'ok');
  const data = { end: wrong.length === 0 ? 'done' : 'NOT PROVEN', because: (wrong[0] ?? findings[0])?.text ?? '' };
  host.tell({ code: 'step.ended', level: wrong.length === 0 ? 'info' : 'warning', step: LOOK, data });
}

/** So many findings fit beside the answers. */
const SHOWN = 3;

/** It says what a person accepts, and what the steps have told of losses. */
function questionAbout(findings: readonly Finding[], { steps }: Pick<RunState, 'steps'>) {
  const wrong = findings.filter(({ state }) => state !== 'ok').map(({ text }) => text);
  const more = wrong.length > 1 ? ` (and ${wrong.length - 1} more)` : '';
  const rest = [
    ...wrong.slice(1, SHOWN).map((text) => `Also: ${text}`),
    ...Object.values(steps).flatMap(({ lost }) => (lost === undefined ? [] : `Lost: ${lost}`)),
    ...(wrong.length > SHOWN ? ['See all of it, in another terminal: drctl status'] : []),
  ];
  return {
    kind: 'trouble' as const,
    step: LOOK,
    about: subjectsOf(findings),
    text: [`${UNPROVEN}. ${wrong[0] ?? ''}${more}`, ...rest].join('\n'),
    choices: [
      { value: 'again', label: 'look again' },
      { value: 'accept', label: 'accept it as it is', reason: true },
      { value: 'pause', label: 'pause the run' },
    ],
  };
}
