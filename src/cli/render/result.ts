import { warningIn } from '../../model/journal.ts';
import { endOnTarget } from '../../journal/end-time.ts';
import { isOver } from '../../model/outcome.ts';
import { shortRun } from '../../model/short-run.ts';
import { counted } from '../../model/counted.ts';
import { formatDuration } from '../../model/duration.ts';
import { drctlCommand, quoted } from '../../model/quote.ts';
import type { RunResult } from '../../engine/runs/outcome.ts';
import { doneChanges, lostChanges, type RunState } from '../../journal/fold.ts';
import { titleOfStep } from '../../journal/step-title.ts';
import { leftoversOf, type Leftover } from '../../report/leftovers.ts';
import { earlierText, isUnseen, lostIn, withoutKnownLoss } from '../../report/lost.ts';
import { commandWrapped, headline, section, wrapped, type Look } from './layout.ts';
import { isUnproven, proofLines } from './proof.ts';
import { capitalised, sentence } from './sentence.ts';
import { exceptionTexts, inOrder, stepsText } from './status.ts';
import { unfinishedLines, waitingTexts } from './unfinished.ts';
import { labelOfRun, minuteText } from './words.ts';

/** What the last page begins with, by exit, where a command does something other than recover. */
export type ResultHeads = Readonly<Partial<Record<RunResult['exit'], string>>>;

export interface ResultLook extends Look {
  readonly heads?: ResultHeads;
  /** What other runs keep stopped, as sentences. */
  readonly keptOff?: readonly string[];
}

/** The last screen of a run: how it ended, what was seen, what is left to do, and each next command alone on its line. */
export function resultText(result: RunResult, look: ResultLook): string {
  const { state } = result;
  const { width } = look;
  const { opened } = state;
  const title = opened?.runbook.title ?? opened?.runbook.name ?? '';
  const place = opened ? `${labelOfRun(opened, state)}, run ${shortRun(result.run)}` : '';
  const lines = [
    ...headline(`${look.heads?.[result.exit] ?? headOf(result)}  ${title}`, place, look),
    ...(result.outcome === 'succeeded' && !look.heads ? [] : wrapped(becauseOf(result), width)),
    ...(look.heads ? [] : clockLines(state, width)),
    '',
    ...proofOf(state, width),
    ...section('LOST', lostTexts(state), width),
    ...section('STEPS', doneTexts(state), width),
    ...(isOver(state) ? [] : unfinishedLines(state, width)),
    ...section('STILL OFF', isOver(state) ? (look.keptOff ?? []) : offTexts(state), width),
    ...section('EXCEPTION', exceptionTexts(state), width),
    ...section('NOTE', noteTexts(state), width),
    ...section('WAITS FOR', waitingTexts(state, isOver(state) || look.heads ? [] : result.waitingFor), width),
    ...leftLines(state, width),
    ...section('EARLIER', isOver(state) ? [earlierText(state) ?? []].flat() : [], width),
    ...nextLines(result, width),
  ];
  return `${lines.join('\n')}\n`;
}

const HEADS: Readonly<Partial<Record<RunResult['outcome'], string>>> = {
  succeeded: 'DONE',
  'succeeded-with-exceptions': 'DONE, WITH EXCEPTIONS',
  paused: 'PAUSED',
  declined: 'PAUSED',
  aborted: 'ABORTED',
  refused: 'REFUSED',
  failed: 'FAILED',
  unknown: 'PAUSED, A RESULT IS NOT KNOWN',
  running: 'ANOTHER PROCESS HAS THIS RUN',
};

function headOf({ outcome, exit, state }: RunResult): string {
  if (outcome === 'declined' && isOver(state)) return 'DECLINED';
  if (isUnproven(state)) return 'NOT PROVEN';
  const head = exit === 'failed' ? 'FAILED' : (HEADS[outcome] ?? outcome);
  return state.proof ? head.replace(/^DONE/, 'RECOVERED') : head;
}

/** The first warning about a Change of each step, and what the step itself has noted. */
function noteTexts({ steps, proof, updatedAt }: RunState): string[] {
  const now = Date.parse(updatedAt);
  const dates = new Map<string, string>();
  const texts = Object.values(steps).flatMap(({ changes, mind, regressed, finishedAt = updatedAt }) => {
    // a step that has changes again will note anew
    const note = regressed === undefined ? mind : undefined;
    // nobody has looked again: a later step or a person may have ended what it tells of
    if (note !== undefined && (proof !== undefined || now - Date.parse(finishedAt) > 60_000))
      dates.set(note, `Seen at ${minuteText(finishedAt, now)}: `);
    const [first, ...more] = changes.flatMap(({ result }) => warningIn(result) ?? []);
    return [first === undefined || more.length === 0 ? first : `${first} (and ${more.length} more like it)`, note];
  });
  return [...new Set(texts.flatMap((text) => (text === undefined ? [] : `${dates.get(text) ?? ''}${sentence(text)}`)))];
}

function becauseOf({ because, state }: RunResult): string {
  if (isUnproven(state)) return 'All steps are done, but do not announce the recovery yet.';
  return sentence(capitalised(because));
}

/** Against the objective, where the runbook has one. */
function clockLines(state: RunState, width: number): string[] {
  const { opened, outcome } = state;
  if (opened?.impactAt === undefined || !outcome.startsWith('succeeded')) return [];
  const took = endOnTarget(state) - Date.parse(opened.impactAt);
  const { rtoMs } = opened.runbook;
  if (isUnseen(state))
    return wrapped('Steps were left out, and nothing was looked at in the end: no objective is judged.', width);
  const verdict = took <= (rtoMs ?? 0) ? 'met' : `missed by ${formatDuration(took - (rtoMs ?? 0))}`;
  const objective = rtoMs === undefined ? '' : ` Objective ${formatDuration(rtoMs)}: ${verdict}.`;
  return wrapped(`It ended ${formatDuration(took)} after the incident start.${objective}`, width);
}

function proofOf(state: RunState, width: number): string[] {
  if (!state.proof || !(isOver(state) || isUnproven(state))) return [];
  const at = minuteText(state.proof.at, Date.parse(state.updatedAt));
  const looked = state.proof.findings.some((one) => one.state === 'unseen')
    ? 'Not all could be seen'
    : 'Everything was looked at again';
  return [
    ...section('PROOF', [`${looked} at ${at}, after the last change:`], width),
    ...proofLines(state.proof.findings, width),
  ];
}

/** Beside the verdict, also where there is none. */
function lostTexts(state: RunState): string[] {
  // who accepts what is not proven must know the losses before
  if (!isOver(state)) return isUnproven(state) ? lostIn(state) : [];
  const lost = lostIn(state);
  return lost.length === 0 && state.proof ? [withoutKnownLoss(state.proof.findings)] : lost;
}

function doneTexts(state: RunState): string[] {
  const steps = Object.values(state.steps);
  const changes = steps.reduce((sum, step) => sum + doneChanges(step).length, 0);
  const failed = steps.filter(({ checks }) => checks && !checks.passed);
  const lost = steps.flatMap((step) => lostChanges(step));
  return [
    `${stepsText(state)}, with ${counted(changes, 'change')}.`,
    ...(lost.length === 0 ? [] : [`The result of ${counted(lost.length, 'change')} is not known.`]),
    ...(failed.length === 0 ? [] : [`CHECKS FAILED: ${failed.map(({ id }) => titleOfStep(state, id)).join(', ')}.`]),
  ];
}

const NAMED = 8;

/** Nobody is to go to bed while backups are off, without knowing it. What earlier runs have stopped, `drctl status` tells. */
function offTexts(state: RunState): string[] {
  const all = [...new Set(leftoversOf(state).flatMap(({ off }) => off ?? []))];
  const more = all.length > NAMED ? ` and ${all.length - NAMED} more` : '';
  return all.length === 0 ? [] : [`By this run, unless started again since: ${all.slice(0, NAMED).join(', ')}${more}.`];
}

const SORTS: Readonly<Partial<Record<Leftover['kind'], string>>> = {
  switch: 'setting',
  snapshot: 'snapshot',
  object: 'unused object',
  volume: 'volume',
  disk: 'disk',
  unverified: 'unchecked step',
  warning: 'warning',
};

/** Numbers, and where the list is; only what nobody knows is told here whole, since nothing goes on before it. */
function leftLines(state: RunState, width: number): string[] {
  // a run that goes on puts claims on the disks that it has made ready
  const left = leftoversOf(state).filter(({ kind }) => kind !== 'exception' && (kind !== 'disk' || isOver(state)));
  const sorts = Map.groupBy(left, ({ kind }) => SORTS[kind]);
  const counts = [...sorts].flatMap(([what, all]) => (what === undefined ? [] : [counted(all.length, what)]));
  const [label, when, then] = whatIsLeft(state);
  return [
    ...section(
      'NOT KNOWN',
      left.filter(({ kind }) => kind === 'unknown').map(({ object, what }) => `${object}: ${what}`),
      width,
    ),
    ...section(label, counts.length === 0 ? [] : [`${when}: ${counts.join(', ')}.${then}`], width),
  ];
}

/** The sandbox of a drill is deleted: nobody has to clean up, and no command would find it. */
function whatIsLeft(state: RunState): [label: string, when: string, then: string] {
  const hasDisks = isOver(state) && leftoversOf(state).some(({ kind }) => kind === 'disk');
  const then = hasDisks ? ' The whole report lists them.' : ' The whole report has a command for each.';
  if (!isOver(state)) return ['CLEAN UP', 'Later', then];
  if (state.opened?.drill !== undefined) return ['CLEAN UP', 'Nothing here. After a real run', ''];
  // it has only switched things off, or kept them: that may have to stay for days
  if (!state.proof) return ['CHANGED', 'They stay until somebody changes them back', then];
  return ['CLEAN UP', 'To be undone or looked at', then];
}

/** Each command stands alone, in the first column, under the sentence that says what it does. */
function nextLines(result: RunResult, width: number): string[] {
  const { run, outcome, state, waitingFor } = result;
  const { opened } = state;
  const name = shortRun(run);
  const [lost] = Object.values(state.steps).flatMap((step) => lostChanges(step));
  const next: [string, string][] = [];
  if (outcome === 'unknown' && lost)
    next.push([
      'Check that it has ended, and check its result. Then report the result:',
      `drctl set-result ${name} ${quoted(lost.begun.id)} --as 'done|redo|skip|accepted' --because REASON`,
    ]);
  const open = inOrder(state.openQuestions);
  const asked =
    open.find(({ question }) => waitingFor.includes(question.step ?? '')) ??
    open.find(({ question }) => question.kind !== 'task');
  const [undone] = waitingFor;
  if ((outcome === 'paused' || outcome === 'refused') && asked)
    next.push(['Read and answer the question:', `drctl answer ${name} ${asked.number}`]);
  else if (outcome === 'paused' && isOver(state) && undone !== undefined)
    next.push(['Answer it on a terminal:', drctlCommand('undo', name, undone)]);
  if (outcome === 'running') next.push(['Watch it:', `drctl status ${name} --watch`]);
  else if (!isOver(state)) {
    const manifests = state.manifestsAt === undefined ? '' : ` --manifests ${quoted(state.manifestsAt)}`;
    next.push(...choiceCommand(result), [
      isUnproven(state) ? 'Look again (nothing that is done is repeated):' : 'Continue:',
      `drctl resume ${name}${manifests}`,
    ]);
    if (Object.values(state.steps).some((step) => doneChanges(step).length > 0))
      next.push(['See what is switched off now:', `drctl status ${name}`]);
    if (!isUnproven(state))
      next.push(['End it for good; what was stopped stays stopped:', `drctl abort ${name} --because REASON`]);
  } else if (
    (outcome === 'aborted' || (!state.proof && leftoversOf(state).some(({ kind }) => kind === 'switch'))) &&
    opened?.drill === undefined
  )
    next.push(['See what is still switched off, and how to switch it on:', `drctl status ${name}`]);
  next.push(['Report:', `drctl report ${name}`]);
  return ['', ...next.flatMap(([what, command]) => [what, ...commandWrapped(command, width, '')])];
}

/** A doubt names only the flag. The volume is left open here: the one that the doubt offers may be the empty one. */
function choiceCommand({ run, state, because }: RunResult): [string, string][] {
  const doubts = isUnproven(state) ? (state.proof?.findings ?? []).map(({ text }) => text).join(' ') : because;
  const [, claim] = /: --choose ([a-z\d-]+\/[a-z\d.-]+)=/.exec(doubts) ?? [];
  if (claim === undefined || doubts.includes('drctl resume')) return [];
  return [
    ['Say which volume is right, with its name for VOLUME:', `drctl resume ${shortRun(run)} --choose ${claim}=VOLUME`],
  ];
}
