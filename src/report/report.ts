import { endOnTarget } from '../journal/end-time.ts';
import { foldRun, type RunState, type StepState } from '../journal/fold.ts';
import { titleOfStep } from '../journal/step-title.ts';
import { formatDuration } from '../model/duration.ts';
import { isJsonObject, type Json } from '../model/json.ts';
import type { Finding } from '../model/proof.ts';
import type { DriverRecord, JournalLine, Outcome, RunOpened } from '../model/journal.ts';
import { leftoversOf, type Leftover } from './leftovers.ts';
import { isUnseen, lostIn } from './lost.ts';
import { redact } from '../model/redact.ts';
import { spentOf, type Spent } from './spans.ts';
import { timelineOf, type TimelineEntry } from './timeline.ts';

export interface ReportInput {
  readonly run: string;
  readonly lines: readonly JournalLine[];
  /** As in `RunState`. */
  readonly endedElsewhere?: true;
  /** The runbook's title and objective, where it can still be read. */
  readonly title?: string;
  readonly rtoMs?: number;
  /** RFC 3339: closes the clock of a run that is still under way. */
  readonly now?: string;
}

/** A run told afterwards. All times are RFC 3339 UTC, all durations milliseconds. */
export interface Report {
  readonly run: string;
  readonly runbook: string;
  readonly title: string;
  readonly target: {
    readonly name: string;
    readonly class: string;
    readonly cluster?: string;
    readonly account?: string;
  };
  readonly drill?: string;
  readonly drctl: string;
  readonly outcome: Outcome;
  /** The end of the run came from an archive: nobody has seen it here. */
  readonly endedElsewhere?: true;
  readonly because: string;
  readonly startedAt: string;
  readonly finishedAt?: string;
  readonly impactAt?: string;
  readonly spent: Spent;
  readonly objective: Objective;
  readonly drivers: readonly (DriverRecord & { readonly at: string; readonly because: string })[];
  readonly steps: readonly ReportedStep[];
  /** The last look at what was to come back, the worst first. */
  readonly proof: readonly Finding[];
  readonly decisions: readonly Decision[];
  readonly exceptions: readonly {
    readonly step: string;
    readonly what: string;
    readonly by: string;
    readonly because: string;
  }[];
  readonly leftovers: readonly Leftover[];
  /** Data that did not come back, a sentence each. */
  readonly lost: readonly string[];
  readonly timeline: readonly TimelineEntry[];
}

interface Objective {
  readonly rtoMs?: number;
  readonly tookMs?: number;
  /** Absent: nothing to judge by. */
  readonly met?: boolean;
  readonly text: string;
}

interface ReportedStep {
  readonly id: string;
  readonly title: string;
  readonly state: string;
  readonly startedAt: string;
  readonly finishedAt?: string;
  readonly tookMs?: number;
  /** Of that, with one of its questions open. */
  readonly peopleMs: number;
  readonly changes: number;
  readonly unknown: number;
  readonly because: string;
}

interface Decision {
  readonly at: string;
  readonly step?: string;
  readonly question: string;
  readonly answer: string;
  readonly by: string;
  readonly via: string;
  readonly because: string;
  readonly waitedMs: number;
}

export function reportOf(input: ReportInput): Report {
  const state = foldRun(input.lines);
  const { opened } = state;
  const startedAt = input.lines[0]?.at ?? '';
  const { cluster, aws } = opened?.target.identity ?? {};
  return {
    run: input.run,
    runbook: opened?.runbook.name ?? 'unknown',
    title: input.title ?? opened?.runbook.name ?? 'unknown',
    target: {
      name: opened?.target.name ?? 'unknown',
      class: opened?.target.class ?? 'unknown',
      ...(cluster && { cluster: cluster.kubeSystemUid }),
      ...(aws && { account: `${aws.account} ${aws.region}` }),
    },
    ...(opened?.drill !== undefined && { drill: opened.drill }),
    drctl: opened?.drctl ?? 'unknown',
    outcome: state.outcome,
    ...(input.endedElsewhere && { endedElsewhere: true }),
    because: redact(state.because),
    startedAt,
    ...(state.endedAt !== undefined && { finishedAt: state.endedAt }),
    ...(opened?.impactAt !== undefined && { impactAt: opened.impactAt }),
    spent: spentOf(input.lines, input.now),
    objective: objectiveOf(state, input.rtoMs, input.now ?? state.updatedAt),
    drivers: input.lines.flatMap(driversOf),
    steps: Object.values(state.steps).map((step) => stepOf(step, state)),
    proof: (state.proof?.findings ?? []).map((one) => ({ ...one, text: redact(one.text) })),
    decisions: state.answers.filter(isNew).map(decisionOf),
    exceptions: state.exceptions.map((one) => ({ ...one, because: redact(one.because) })),
    leftovers: leftoversOf(state),
    lost: lostIn(state),
    timeline: timelineOf(input.lines),
  };
}

/** The first words of a report. Anybody can edit an archive, so an end that came from one says so. */
export function verdictOf(report: Pick<Report, 'outcome' | 'proof' | 'endedElsewhere'>): string {
  return `${outcomeWords(report)}${report.endedElsewhere ? ' (from an archive)' : ''}`;
}

/** As the screen says it: only the last look at everything is a proof that something came back. */
function outcomeWords({ outcome, proof }: Pick<Report, 'outcome' | 'proof'>): string {
  if (outcome === 'aborted') return 'ABORTED';
  if (outcome !== 'succeeded' && outcome !== 'succeeded-with-exceptions') return 'NOT FINISHED';
  const word = proof.length === 0 ? 'DONE' : 'RECOVERED';
  return outcome === 'succeeded' ? word : `${word}, WITH EXCEPTIONS`;
}

/** The same as one document of JSON. */
export function reportJson(input: ReportInput): Json {
  return JSON.parse(JSON.stringify(reportOf(input))) as Json;
}

/** Counted from the incident start, not from the start of the run: what customers waited, not what drctl did. */
function objectiveOf(state: RunState, rtoMs: number | undefined, now: string): Objective {
  const { endedAt, opened } = state;
  const impactAt = opened?.impactAt;
  const recovered =
    (state.outcome === 'succeeded' || state.outcome === 'succeeded-with-exceptions') && !isUnseen(state);
  const rto = rtoMs === undefined ? {} : { rtoMs };
  if (impactAt === undefined)
    return { ...rto, text: 'cannot be judged: nobody said when the disaster began (--incident-start)' };
  const tookMs = (recovered && endedAt ? endOnTarget(state) : Date.parse(now)) - Date.parse(impactAt);
  const took = formatDuration(tookMs);
  if (!recovered)
    return { ...rto, tookMs, text: `not recovered by this run; ${took} after the incident start at its last entry` };
  // a run that only protects has no last look, and has recovered nothing
  const did = state.proof ? 'recovered' : 'ended';
  if (rtoMs === undefined)
    return { tookMs, text: `${did} ${took} after the incident start; the runbook names no objective` };
  const met = tookMs <= rtoMs;
  const verdict = met ? 'met' : `missed by ${formatDuration(tookMs - rtoMs)}`;
  return {
    rtoMs,
    tookMs,
    met,
    text: `${verdict}: ${did} ${took} after the incident start, objective ${formatDuration(rtoMs)}`,
  };
}

function driversOf({ at, event }: JournalLine): Report['drivers'] {
  if (event.type === 'run.opened') return [{ ...event.driver, at, because: `opened the run${alongsideOf(event)}` }];
  if (event.type !== 'run.taken' || event.onlyWrites) return [];
  const because = event.because === undefined ? '' : `: ${redact(event.because)}`;
  const undo = event.undo === undefined ? 'resumed it' : `asked to undo ${event.undo}`;
  return [{ ...event.driver, at, because: `${event.takeOver ? 'took it over' : undo}${because}` }];
}

/** Two runs on one cluster at once: whoever reads the report of one must learn of the other. */
function alongsideOf({ options }: RunOpened): string {
  const beside = isJsonObject(options) ? options['alongside'] : undefined;
  if (!isJsonObject(beside)) return '';
  const { run, because } = beside;
  return typeof run === 'string' && typeof because === 'string' ? ` alongside ${run}: ${redact(because)}` : '';
}

function stepOf(step: StepState, state: RunState): ReportedStep {
  const own = state.answers.filter((answered) => answered.step === step.id);
  const took =
    step.finishedAt === undefined ? {} : { tookMs: Date.parse(step.finishedAt) - Date.parse(step.startedAt) };
  const ended = step.end ?? 'running';
  return {
    id: step.id,
    title: titleOfStep(state, step.id),
    state: step.regressed === undefined ? ended : 'regressed',
    startedAt: step.startedAt,
    ...(step.finishedAt !== undefined && { finishedAt: step.finishedAt }),
    ...took,
    peopleMs: own.reduce((sum, one) => sum + Date.parse(one.at) - Date.parse(one.askedAt), 0),
    changes: step.changes.filter(({ outcome }) => outcome === 'done' || outcome === 'settled-done').length,
    unknown: step.changes.filter(({ outcome }) => outcome === undefined || outcome === 'unknown').length,
    because: redact(step.regressed ?? `${step.because}${step.mind === undefined ? '' : `. NOTE: ${step.mind}`}`),
  };
}

/** An answer that was given while no process ran stands in the journal twice: the next process adds what it approves. */
function isNew(one: RunState['answers'][number], at: number, all: RunState['answers']): boolean {
  const earlier = all.slice(0, at).findLast(({ id }) => id === one.id)?.answer;
  return one.text !== '' || earlier?.value !== one.answer.value || earlier.by !== one.answer.by;
}

function decisionOf(one: RunState['answers'][number]): Decision {
  return {
    at: one.at,
    ...(one.step !== undefined && { step: one.step }),
    question: redact(one.text),
    answer: redact(one.answer.value),
    by: one.answer.by,
    via: one.answer.via,
    because: redact(one.answer.because ?? ''),
    waitedMs: Date.parse(one.at) - Date.parse(one.askedAt),
  };
}
