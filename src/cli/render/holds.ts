import { OPERATORS } from '../../inventory/operators/index.ts';
import type { RunState } from '../../journal/fold.ts';
import { counted } from '../../model/counted.ts';
import { commandLine } from '../../model/quote.ts';
import { shortRun } from '../../model/short-run.ts';
import type { StandingHold, StandingHolds } from '../../operations/standing-holds.ts';
import { leftoversOf } from '../../report/leftovers.ts';
import { columns, commandWrapped, wrapped } from './layout.ts';
import { momentText } from './words.ts';

/** More are counted: of a hundred Applications that one step has stopped, the first few say all. */
const SHOWN = 6;
/** Commands that let go, each for something else. */
const COMMANDS = 12;
const SETS_ACT =
  'That controller may have switched Applications on again, and taken their marks off. Those are not listed here. To stop them, run protect-data again.';

/**
 * What drctl holds on a target by the marks on its objects: since when, by which step and run, and what lets it go.
 * `shown`: the run whose status stands above, with the command that continues it.
 */
export function holdsText(held: StandingHolds, width = 80, shown?: string): string {
  return `${[...taggedLines(held, width), ...syncedLines(held, width)]
    .map((line) => `${line}\n`)
    .join('')}${stoppedText(held, width, shown)}`;
}

/** What a plain `kube/scale` or `kube/patch` of this run has switched off. `holdsText` cannot know of it. */
export function unmarkedText(run: string, state: RunState, width: number): string {
  const objects = leftoversOf(state).flatMap(({ isUnmarked, object }) => (isUnmarked ? object : []));
  if (objects.length === 0) return '';
  const head = `OFF  This run has switched off ${namesOf(objects, 'the report has')}. drctl has not looked whether that is still so. To switch it on:`;
  return `${withHead(head, [`drctl report ${shortRun(run)}`], width).join('\n')}\n`;
}

/** Objects that this run has left stopped, and that no longer have its mark. An object loses the mark when somebody replaces it. */
export function markLostText(
  state: RunState,
  { holds, unseen }: StandingHolds,
  width: number,
  who = 'This run',
): string {
  const marked = new Set(holds.map(({ object }) => object));
  const stopped = leftoversOf(state).filter(({ off, isUnmarked }) => off !== undefined && !isUnmarked);
  const objects = [...new Set(stopped.flatMap(({ object }) => (marked.has(object) ? [] : object)))];
  if (objects.length === 0 || unseen.length > 0) return '';
  const text = `NO MARK  ${who} stopped ${namesOf(objects, 'the report has')}. drctl does not see its mark there now. A later run or somebody else may have started, replaced or deleted that. If a deployer or Velero must stay stopped, run protect-data again.`;
  return `${wrapped(text, width).join('\n')}\n`;
}

/** A tag stops nothing, so it stands before what is off: on a small screen only the end is seen. */
function taggedLines({ target, tagged, holds }: StandingHolds, width: number): string[] {
  if (!tagged) return [];
  if ('unseen' in tagged) return wrapped(`the do-not-delete tags cannot be seen: ${tagged.unseen}`, width, '! ', '  ');
  if (tagged.disks.length === 0) return [];
  const namespaces = [...new Set(tagged.disks.flatMap(({ namespace }) => namespace ?? []))].toSorted();
  const where = namespaces.length === 0 ? '' : `, of ${namesOf(namespaces)}`;
  const head = `TAGS  do-not-delete is on ${counted(tagged.disks.length, 'volume')}${where}.`;
  // what starts the stopped objects again also removes the tags
  if (holds.length > 0 || namespaces.length === 0) return wrapped(head, width);
  const commands = namespaces
    .slice(0, COMMANDS)
    .map((name) => commandLine(['drctl', 'run', 'end-protection', '--target', target, '--param', `namespace=${name}`]));
  return withHead(`${head} To remove it from those whose claims are back:`, commands, width);
}

/** A freeze does not stop a sync that a person or a pipeline asks for. */
function syncedLines({ holds }: StandingHolds, width: number): string[] {
  const texts = holds.flatMap(({ object, askedSync }) =>
    askedSync ? `${object} by ${askedSync.by} at ${momentText(askedSync.at)}` : [],
  );
  const text = `SYNCED  Although its sync is off: ${namesOf([...new Set(texts)])}. Tell them to stop, and see what it changed.`;
  return texts.length === 0 ? [] : wrapped(text, width);
}

function stoppedText({ target, holds, unseen }: StandingHolds, width: number, shown: string | undefined): string {
  if (holds.length + unseen.length === 0) return '';
  const acting = objectsIn(holds.filter(({ acts }) => acts));
  // the first line of the status must stay on a small screen
  if (shown !== undefined && acting + unseen.length === 0 && holds.every(({ run }) => run === shown)) {
    const own = `OFF  This run has stopped ${counted(objectsIn(holds), 'object')}:`;
    return `${[own, ...rowsOf(holds, width)].join('\n')}\n`;
  }
  const rest =
    acting === 0
      ? 'each stays stopped until drctl starts it again'
      : `${acting} of them ${acting === 1 ? 'runs' : 'run'} again, and may undo a recovery`;
  const head = `OFF  ${stoppedFor(target, holds)}; ${rest}:`;
  const byRun = Map.groupBy(holds, ({ run }) => run ?? 'not known');
  const commands = commandsOf(holds);
  const stops = [...new Set(holds.flatMap(({ stop }) => stop ?? []))];
  const lines = [
    ...(holds.length === 0 ? [] : wrapped(head, width)),
    ...[...byRun].flatMap(([run, held]) => [`  run ${run}${sinceOf(held)}`, ...rowsOf(held, width)]),
    ...(holds.some(({ acts, object }) => acts && object.startsWith('Deployment ')) ? wrapped(SETS_ACT, width) : []),
    ...withHead('To stop what runs again:', stops.slice(0, COMMANDS), width),
    ...withHead(
      'Only once the recovery is over, or given up. To start them again:',
      commands.filter((one) => !isResume(one)).toSorted((a, b) => turnOf(a) - turnOf(b)),
      width,
    ),
    // A run that is not over may start them at its end. That stands last: on a small screen only the end is seen.
    ...withHead('A run is not finished. To continue it:', commands.filter(isResume), width),
    ...unseenLines(target, unseen, width),
  ];
  return `${lines.join('\n')}\n`;
}

/** A target sees what is stopped on a shared Argo CD for others too. That does not protect it. */
function stoppedFor(target: string, holds: readonly StandingHold[]): string {
  const own = objectsIn(holds.filter((one) => one.own && one.cluster === undefined));
  const others = objectsIn(holds) - own;
  const whose = holds.some((one) => one.own && one.cluster !== undefined) ? 'other clusters' : 'other targets';
  if (own === 0) return `drctl has stopped nothing for ${target}, and ${counted(others, 'object')} for ${whose}`;
  return `drctl has stopped ${counted(own, 'object')} on ${target}${others > 0 ? `, and ${others} for ${whose}` : ''}`;
}

/** For the last screen of a run that has ended: what the target needs, and other runs keep stopped. */
export function keptOffTexts({ holds, target }: StandingHolds, run: string): string[] {
  const held = holds.filter((one) => one.own && one.run !== run && !one.acts);
  const own = new Set(held.map(({ object }) => object));
  // not every mark names its run
  const by = held.every((one) => one.run !== undefined) ? 'other runs' : 'drctl';
  return own.size === 0
    ? []
    : [`By ${by}: ${namesOf([...own], 'drctl status has')}. To see how to start them: drctl status --target ${target}`];
}

/** Two runs may hold one object. */
function objectsIn(holds: readonly StandingHold[]): number {
  return new Set(holds.map(({ object }) => object)).size;
}

/** People paste from the top. Workloads start first, then their operators, then Argo CD and Flux. */
function turnOf(command: string): number {
  return command.startsWith('drctl run') ? 2 : Number(command.includes(' patch '));
}

function isResume(command: string): boolean {
  return command.startsWith('drctl resume');
}

function withHead(head: string, commands: readonly string[], width: number): string[] {
  return commands.length === 0 ? [] : [...wrapped(head, width), ...commandLines(commands, width)];
}

/** A row for each kind. What somebody has started again comes first; who else stopped something is named beside it. */
function rowsOf(held: readonly StandingHold[], width: number): string[] {
  const rows = held.map(({ object, by, own, acts, cluster, movedTo }) => {
    const [kind = '', name = ''] = object.split(' ');
    const whose = !own ? `by ${by}` : cluster === undefined ? '' : `for cluster ${cluster}, by a target of this name`;
    const paused = OPERATORS.some((one) => one.kind === kind) ? 'its operator is paused' : '';
    const again = movedTo === undefined ? 'somebody has started it' : `somebody has pointed it at cluster ${movedTo}`;
    return { kind, name, note: acts ? `runs again: ${again}` : `${paused} ${whose}`.trim() };
  });
  const alike = [...Map.groupBy(rows, ({ kind, note }) => `${kind} ${note}`).values()];
  return columns(
    alike
      .toSorted(([one], [other]) => Number(isAgain(other)) - Number(isAgain(one)))
      .map((all) => [all[0]?.kind ?? '', namesOf([...new Set(all.map(({ name }) => name))]), all[0]?.note ?? '']),
    width,
    '    ',
  );
}

function isAgain(row: { readonly note: string } | undefined): boolean {
  return row?.note.startsWith('runs again') === true;
}

function namesOf(names: readonly string[], where = '--json has'): string {
  const more = names.length - SHOWN;
  return more > 0 ? `${names.slice(0, SHOWN).join(', ')} and ${more} more (${where} them all)` : names.join(', ');
}

function sinceOf(held: readonly StandingHold[]): string {
  const [first] = held.flatMap(({ at }) => at ?? []).toSorted();
  return first === undefined ? '' : `, since ${momentText(first)}`;
}

/** What is to be known first is said once for all commands that it is about. */
function commandLines(commands: readonly string[], width: number): string[] {
  const alike = Map.groupBy(commands, (command) => / # .*$/.exec(command)?.[0] ?? '');
  return [...alike].flatMap(([comment, all]) =>
    all.flatMap((command, at) =>
      commandWrapped(at === 0 ? command : command.slice(0, command.length - comment.length), width, ''),
    ),
  );
}

/** Each once; with a namespace the same command lets go of more. */
function commandsOf(holds: readonly StandingHold[]): string[] {
  const all = [...new Set(holds.flatMap(({ command }) => command ?? []))];
  const wider = new Set(all.flatMap((one) => /^(.*) --param '?namespace=\S+$/.exec(one)?.[1] ?? []));
  return all.filter((one) => !wider.has(one)).slice(0, COMMANDS);
}

function unseenLines(target: string, [first, ...others]: readonly string[], width: number): string[] {
  if (first === undefined) return [];
  const also = others.length === 0 ? '' : ` (and ${others.length} more)`;
  return wrapped(`what drctl has stopped on ${target} cannot be seen: ${first}${also}`, width, '! ', '  ');
}
