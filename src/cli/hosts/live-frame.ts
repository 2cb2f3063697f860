import { shortRun } from '../../model/short-run.ts';
import { counted } from '../../model/counted.ts';
import { formatDuration } from '../../model/duration.ts';
import { doneTitle } from '../render/done-phase.ts';
import { fitted, headline, section, twoEnds } from '../render/layout.ts';
import { progressText } from '../render/progress.ts';
import { clockText } from '../render/words.ts';
import type { LivePhase, LiveRun, LiveStep, Wait } from './live-run.ts';

export interface FrameLook {
  readonly width: number;
  readonly rows: number;
  readonly colour: boolean;
  readonly now: number;
  readonly spinner: string;
  /** `PRODUCTION prod`. */
  readonly label: string;
}

/** No more than this, however large the screen: what changes must be seen at a glance. */
const MOST = 30;
/** Of a list of phases. */
const LINES = 2;
const INDENT = ' '.repeat(10);

/** The whole live view, each line at most `width` wide, at most `rows - 1` and thirty of them. Pure. */
export function frameOf(run: LiveRun, look: FrameLook): string[] {
  const { width } = look;
  const ended = run.phases.filter(isDone).flatMap(({ title, steps }) => doneTitle(title, steps));
  const ahead = run.phases.filter(({ state }) => state === 'waiting').map(({ title }) => title);
  const head = [...headlineOf(run, look), twoEnds(clockOf(run, look.now), countOf(run), width), ''];
  const above = listOf('DONE', ended, width);
  const below = [
    ...section('TO-DO', taskTexts(run), width),
    ...listOf('NEXT', ahead, width),
    '',
    fitted(
      run.draining === '' ? 'Ctrl-C: pause after the current change. A step may stay half done.' : run.draining,
      width,
    ),
  ];
  const room = Math.min(MOST, look.rows - 1) - head.length - above.length - below.length;
  return [...head, ...above, ...nowLines(run, Math.max(1, room), look), ...below].slice(0, Math.max(1, look.rows - 1));
}

/** Of a phase whose task waits for a person, the steps have not all ended: nobody has been told who was not. */
function isDone({ state, steps }: LivePhase): boolean {
  return state === 'ended' && steps.every((step) => step.state !== 'running');
}

function headlineOf(run: LiveRun, look: FrameLook): string[] {
  const place = `${look.label}${run.run === '' ? '' : `, run ${shortRun(run.run)}`}`;
  const state = run.draining === '' ? 'RUNNING' : 'PAUSING';
  const title = fitted(
    `${state}  ${run.title === '' ? 'drctl' : run.title}`,
    Math.max(16, look.width - place.length - 2),
  );
  return headline(title, place, look);
}

/** Since the incident start, against the objective; without one from the start of this run. */
function clockOf(run: LiveRun, now: number): string {
  if (run.impactAt === undefined)
    return run.beganAt === undefined ? '' : formatDuration(wholeSeconds(now - run.beganAt));
  const since = now - run.impactAt;
  const begun = `${formatDuration(wholeSeconds(since))} since incident start`;
  if (run.rto === undefined) return begun;
  const left = run.rto - since;
  const objective = formatDuration(run.rto);
  return left < 0
    ? `${begun}: LATE, objective ${objective}`
    : `${begun}, ${formatDuration(wholeSeconds(left))} left of ${objective}`;
}

function wholeSeconds(ms: number): number {
  return Math.max(1_000, Math.floor(ms / 1_000) * 1_000);
}

/** As on all other screens, a step that runs once for each of a list counts once. */
function countOf(run: LiveRun): string {
  const all = run.phases.flatMap((phase) => phase.steps);
  const steps = [...Map.groupBy(all, ({ id }) => id.split('[')[0]).values()];
  const done = steps.filter((keys) => keys.every(({ state }) => state === 'ended')).length;
  return steps.length === 0 ? '' : `${done} of ${counted(steps.length, 'step')} done`;
}

/** Titles in one paragraph; what does not fit on two lines is counted. */
function listOf(label: string, phases: readonly string[], width: number): string[] {
  for (let shown = phases.length; shown > 0; shown -= 1) {
    const more = phases.length - shown;
    const titles = phases.slice(0, shown);
    const lines = section(label, [`${titles.join(', ')}${more > 0 ? `, and ${more} more` : ''}`], width);
    if (lines.length <= LINES || shown === 1) return lines.slice(0, LINES);
  }
  return [];
}

function taskTexts({ phases }: LiveRun): string[] {
  return phases
    .flatMap(({ steps }) => steps)
    .flatMap(({ task, state }) => (task === undefined || state === 'ended' ? [] : [`${task.number} ${task.title}`]));
}

/** Every running step with what it waits for; where that is too much, the steps alone, then as many as there is room for. */
function nowLines(run: LiveRun, room: number, look: FrameLook): string[] {
  const running = run.phases
    .flatMap(({ steps }) => steps)
    .filter(({ state, task }) => state === 'running' && task === undefined);
  if (running.length === 0)
    return run.phases.some(({ state }) => state !== 'waiting')
      ? []
      : [`${padLabel('NOW')}${look.spinner} Looking at the target`];
  const whole = running.map((step) => [headOf(step, look), ...detailLines(step, look)]);
  const all = whole.flat().length <= room ? whole.flat() : whole.flatMap((lines) => lines.slice(0, 1));
  const shown = all.length <= room ? all : [...all.slice(0, room - 1), `... ${all.length - room + 1} more steps`];
  return shown.map((line, at) => `${at === 0 ? padLabel('NOW') : INDENT}${line}`);
}

function padLabel(label: string): string {
  return label.padEnd(INDENT.length);
}

function headOf(step: LiveStep, { width, now, spinner }: FrameLook): string {
  const total = step.done + step.left;
  const count = total === 0 ? '' : `${step.done.toLocaleString('en')} of ${total.toLocaleString('en')}, `;
  const took = step.beganAt === undefined ? '' : formatDuration(wholeSeconds(now - step.beganAt));
  return twoEnds(`${spinner} ${step.title}`, `${count}${took}`, width - INDENT.length);
}

/** What is wrong, what it waits for and until when, what it checks, what it does now. */
function detailLines(step: LiveStep, look: FrameLook): string[] {
  const line = (text: string): string => fitted(`  ${text}`, look.width - INDENT.length);
  return [
    ...(step.trouble === undefined ? [] : [line(`TROUBLE: ${step.trouble}`)]),
    ...silenceOf(step, look.now).map(line),
    ...(step.doing === '' ? [] : [line(step.doing)]),
    ...(step.wait ? waitLines('waits', step.wait.because, step.wait, look) : []),
    ...[...step.checks]
      .slice(0, 3)
      .flatMap(([check, wait]) => waitLines('checks', `${check}: ${wait.because}`, wait, look)),
    ...(step.checks.size > 3 ? [line(`and ${step.checks.size - 3} more checks`)] : []),
  ];
}

/** Milliseconds. A step that waits for something says so every few seconds. */
const QUIET = 30_000;

function silenceOf({ heardAt, wait, trouble }: LiveStep, now: number): string[] {
  const quiet = now - (heardAt ?? now);
  // these lines say themselves that a server does not answer
  const isTold = trouble !== undefined || (wait !== undefined && wait.until === undefined);
  if (quiet < QUIET || isTold) return [];
  return [`NO NEWS for ${formatDuration(wholeSeconds(quiet))}. If this step is not slow, check your network`];
}

/** Two lines where one would cut the text: it names what is missing. */
function waitLines(lead: string, text: string, wait: Wait, { width, now }: FrameLook): string[] {
  const progress = wait.progress ? `${progressText(wait.progress)}, ` : '';
  const left = formatDuration(wholeSeconds(Math.max(0, (wait.until ?? 0) - now)));
  const end = wait.until === undefined ? progress : `${progress}until ${clockText(wait.until)} (${left})`;
  const [start, room] = [`  ${lead}: ${text}`, width - INDENT.length];
  return end === '' || start.length + end.length + 2 <= room
    ? [twoEnds(start, end, room)]
    : [fitted(start, room), twoEnds('', end, room)];
}
