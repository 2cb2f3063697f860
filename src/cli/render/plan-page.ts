import { deedsOf, letsSync, type Deed } from '../../changes/deeds.ts';
import { consequenceLines } from '../../engine/planning/foreseen.ts';
import { isTask, worstRisk } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { formatDuration } from '../../model/duration.ts';
import { objectKeyOf } from '../../model/object-ref.ts';
import {
  NOT_ASKED,
  NOT_SERVED,
  changesOf,
  isOpen,
  stepsOf,
  warningOf,
  type Plan,
  type PlannedStep,
} from '../../model/plan.ts';
import { headline, section, wrapped, type Look } from './layout.ts';
import { sentence } from './sentence.ts';
import { labelOfTarget, leaseText, minuteText, placeText } from './words.ts';

export interface PageLook extends Look {
  readonly now: number;
  /** Lines that it may have; then the list of what will be done is cut. Absent: all are said. */
  readonly rows?: number;
}

/** Of each section; what is left out is counted. What is deleted, lost or blocked is never left out. */
const SHOWN = 4;

/**
 * The plan on one screen, the worst first: what is wrong, what will be done, the worst of it, what is asked, and what nobody knows yet.
 * It says nothing about one runbook: every sentence comes from the steps.
 */
export function planPage(plan: Plan, look: PageLook): string[] {
  const { width } = look;
  const steps = stepsOf(plan);
  const isIdle = steps.every((step) => step.effect === 'satisfied');
  const idle = checkTexts(steps).length > 0 ? 'ONLY CHECKS' : 'NOTHING TO DO';
  const state = isIdle ? idle : plan.summary.blocked + plan.missing.length > 0 ? 'PLAN, BLOCKED' : 'PLAN';
  const above = [
    ...headline(
      `${state}  ${plan.runbook.title ?? plan.runbook.name}`,
      [labelOfTarget(plan.target), ...recoveredIn(steps)].join(', '),
      look,
    ),
    ...wrapped(placeText(plan.target.identity), width),
    ...wrapped(`Nothing was changed. ${startText(plan, look.now)}`.trim(), width),
    ...(isIdle && steps.some(({ recovers }) => recovers)
      ? wrapped('A plan does not look whether pods run. After a recovery, drctl verify RUN does.', width)
      : []),
  ];
  const room = (look.rows ?? Infinity) - above.length;
  const lines = fittingLines(plan, look, room);
  return [...above, ...(lines.length < room ? [''] : []), ...lines];
}

/** The namespaces whose claims are to come back. Many are counted. */
function recoveredIn(steps: readonly PlannedStep[]): string[] {
  const names = steps
    .filter(({ recovers }) => recovers)
    .flatMap((step) => [
      ...changesOf(step).flatMap(({ object }) => (object.kind === 'Restore' ? [] : (object.namespace ?? []))),
      ...(step.envelope ?? []).flatMap(({ kinds, namespaces = [] }) =>
        kinds.includes('PersistentVolumeClaim') ? namespaces : [],
      ),
    ]);
  const each = [...new Set(names)];
  return each.length > 2 ? [counted(each.length, 'namespace')] : each;
}

/** What will be done is the only thing that may be cut, and `--details` or `?` has it all. */
function fittingLines(plan: Plan, { width }: PageLook, room: number): string[] {
  const parts = planSections(plan).map(([label, texts]) => ({ label, texts, lines: section(label, texts, width) }));
  const over = parts.reduce((sum, { lines }) => sum + lines.length, 0) - room;
  return parts.flatMap(({ label, texts, lines }) => {
    if (label !== 'WILL DO' || over <= 0) return lines;
    const most = Math.max(2, lines.length - over);
    const paragraphs = texts.map((_, cut) => {
      const more = cut === 0 ? [] : [`${cut} more: type ?`];
      return section(label, [[...texts.slice(0, texts.length - cut), ...more].join(' · ')], width);
    });
    return paragraphs.find(({ length }) => length <= most) ?? lines;
  });
}

/** What the page says, each with its label; a label with nothing to say has no texts. */
export function planSections(plan: Plan): (readonly [label: string, texts: readonly string[]])[] {
  const steps = stepsOf(plan);
  const isIdle = steps.every((step) => step.effect === 'satisfied');
  const needless = needlessIn(plan);
  return [
    ['BLOCKED', blockedTexts(plan, steps)],
    ['LEFT OUT', leftOutTexts(steps)],
    ['WRONG', wrongTexts(steps.filter(isOpen))],
    ['NO NEED', isIdle ? [] : needlessTexts(needless)],
    ['WILL DO', willDoTexts(plan)],
    [
      'WORST',
      [...(isIdle ? [] : worstTexts(steps, new Set(needless.flatMap((one) => one.steps)))), ...checkTexts(steps)],
    ],
    ['ASKS YOU', asksTexts(steps)],
    ['LATER', laterTexts(steps)],
    ['NOTE', noteTexts(plan, steps)],
  ];
}

function startText(plan: Plan, now: number): string {
  const { impactAt } = plan;
  if (impactAt === undefined && !stepsOf(plan).some(({ recovers }) => recovers)) return '';
  return impactAt === undefined
    ? 'No incident start was given. A recovery needs --incident-start, to tell OLD volumes from NEW ones.'
    : `Incident start ${minuteText(impactAt, now)}, ${formatDuration(Math.max(0, now - Date.parse(impactAt)))} ago.`;
}

function blockedTexts({ missing }: Plan, steps: readonly PlannedStep[]): string[] {
  const blocked = steps.filter((step) => step.effect === 'blocked');
  const advice = blocked.map(({ next }) => next?.[0]);
  const nextOf = (at: number): string => {
    if (advice[at] === undefined) return '';
    return `. Next: ${at > 0 && advice[at] === advice[at - 1] ? 'the same' : advice[at]}`;
  };
  return [
    ...limited(blocked.map((step, at) => `${step.title}: ${step.because}${nextOf(at)}`)),
    ...(blocked.length === 0
      ? []
      : [
          'Until that is cleared or skipped, drctl at most keeps volumes, takes snapshots, and stops deployers and backups.',
        ]),
    ...limited(
      missing.map(({ permission, reason }) =>
        reason.startsWith(NOT_ASKED)
          ? `Whether you may ${permission} ${reason}`
          : `${reason === NOT_SERVED ? 'drctl cannot' : 'You may not'} ${permission}: ${reason}`,
      ),
    ),
  ];
}

function leftOutTexts(steps: readonly PlannedStep[]): string[] {
  const titles = new Set(
    steps.flatMap(({ leftOut, id, title }) => (leftOut ? (title === id ? id : `${title} (${id})`) : [])),
  );
  return titles.size === 0 ? [] : [`${[...titles].join('; ')}.`];
}

function wrongTexts(steps: readonly PlannedStep[]): string[] {
  const weight = (step: PlannedStep): number =>
    worstRisk(changesOf(step).map(({ risk }) => risk)) === 'destructive' ? 0 : 1;
  const found = steps.filter(({ wrong }) => wrong !== undefined).toSorted((a, b) => weight(a) - weight(b));
  // steps that apply more and more of the same manifests each count what is missing: the last one counts all
  const alike = Map.groupBy(
    found,
    ({ uses, wrong = '' }) =>
      `${uses} ${wrong.replace(/^\d+ (?:or more )?/, '').replace(/^object (.*) is /, 'objects $1 are ')}`,
  );
  const most = (steps: readonly PlannedStep[]): string =>
    steps.map(({ wrong = '' }) => wrong).reduce((a, b) => (Number.parseInt(b, 10) >= Number.parseInt(a, 10) ? b : a));
  return limited([...alike.values()].map((steps) => `${most(steps)}.`));
}

/** The phases of each part, by its title. */
function partsOf({ phases }: Plan): [string, Plan['phases']][] {
  return [...Map.groupBy(phases, ({ part, title }) => part ?? title)];
}

/** Parts that bring data back and have nothing to do, mostly after an earlier run. Without this line a reader fears that they are done again. */
function needlessIn(plan: Plan): { readonly title: string; readonly steps: readonly PlannedStep[] }[] {
  return partsOf(plan)
    .map(([title, phases]) => ({ title, steps: stepsOf({ phases }) }))
    .filter(
      ({ steps }) => !steps.some((step) => isOpen(step) || step.leftOut) && steps.some(({ recovers }) => recovers),
    );
}

function needlessTexts(needless: ReturnType<typeof needlessIn>): string[] {
  return needless.length === 0
    ? []
    : [`These parts have nothing to do now: ${needless.map(({ title }) => title).join('; ')}.`];
}

/** The parts with something to do, numbered. Where little of a part is left, that is named instead. */
function willDoTexts(plan: Plan): string[] {
  const isBlocked = stepsOf(plan).some(({ effect }) => effect === 'blocked');
  return partsOf(plan)
    .map(([text, all]) => ({ text, all, open: all.filter(({ steps }) => steps.some(isOpen)) }))
    .filter(({ open }) => open.length > 0)
    .map(({ text, all, open }, at) => {
      const waits = isBlocked && !open.some(({ steps }) => steps.some(({ protects }) => protects));
      const left = all.length > 1 && open.length === 1 ? open[0]?.title : undefined;
      return `${at + 1} ${left ?? text}${waits ? ' (cannot start yet)' : ''}`;
    });
}

function worstTexts(steps: readonly PlannedStep[], needless: ReadonlySet<PlannedStep>): string[] {
  const changes = steps.flatMap((step) => changesOf(step));
  const bad = worstDeeds(steps);
  const followed = consequenceLines(changes).map((line) => `${line.charAt(0).toUpperCase()}${line.slice(1)}`);
  const deletes = bad.some((deed) => deed.deletes);
  const left = steps.filter((step) => !needless.has(step));
  const hidden = left.filter(
    (step) => step.effect === 'unknown' && worstRisk((step.envelope ?? []).map(({ worst }) => worst)) === 'opaque',
  );
  return [
    ...steps.flatMap((step) =>
      step.lost === undefined ? [] : `${needless.has(step) ? 'Already the case: ' : ''}${step.lost}`,
    ),
    ...followed,
    ...bad.map(({ text }) => text),
    ...(hidden.length === 0 ? [] : [`drctl cannot see the effects of: ${hidden.map(({ title }) => title).join(', ')}`]),
    ...(deletes || followed.length > 0 ? [] : [harmlessText(steps, bad.length + hidden.length === 0)]),
  ].map((text) => `${text}.`);
}

/** A yes to the plan approves these commands, so none is left out. */
function checkTexts(steps: readonly PlannedStep[]): string[] {
  const commands = new Set(steps.flatMap(({ opaqueChecks = [] }) => opaqueChecks));
  return [...commands].map((one) => `Runs as a check, with effects that drctl cannot see: ${one}`);
}

/**
 * What is not safe, each with its time. Where two steps plan the same change of an object, only the first will make it.
 * A command or a request has no state before it, and is made each time.
 */
function worstDeeds(steps: readonly PlannedStep[]): Deed[] {
  const firstGate = steps.findIndex(({ gate, effect }) => gate !== undefined && effect === 'changes');
  const whenOf = ({ gate }: PlannedStep, at: number): string =>
    gate === undefined ? (firstGate >= 0 && at > firstGate ? 'Later: ' : '') : 'Asks first: ';
  const known = new Set<string>();
  const found = steps.flatMap((step, at) => {
    const own = changesOf(step)
      .filter(({ risk }) => risk !== 'safe')
      .map((change) => ({
        change,
        when: whenOf(step, at),
        key: JSON.stringify([change.kind, objectKeyOf(change.object), change.before, change.after]),
      }))
      .filter(({ change, key }) => change.before === null || !known.has(key));
    for (const { key } of own) known.add(key);
    return own;
  });
  return ['', 'Asks first: ', 'Later: '].flatMap((when) =>
    deedsOf(found.filter((one) => one.when === when).map(({ change }) => change)).map((deed) => ({
      ...deed,
      text: `${when}${deed.text}`,
    })),
  );
}

/** What cannot be planned yet may delete something, as far as its action can: then only the first steps are known to be harmless. */
function harmlessText(steps: readonly PlannedStep[], stopsNothing: boolean): string {
  const mayDelete = steps.some(
    ({ effect, envelope = [] }) => effect === 'unknown' && envelope.some(({ verbs }) => verbs.includes('delete')),
  );
  const own = stopsNothing ? 'Deletes nothing, and stops no workload' : 'Deletes nothing';
  const syncs = steps.some((step) => changesOf(step).some(letsSync));
  const now = syncs ? 'What a sync deletes depends on Git. drctl itself deletes nothing' : own;
  if (steps.some(({ effect }) => effect === 'blocked')) return `${now}, apart from what is blocked`;
  if (mayDelete) return `${now}, as far as it can be planned now. Later steps may, and ask first`;
  // a program that no rule knows may act on any change
  return syncs ? now : `${now}, as far as drctl can foresee`;
}

const GATES = {
  confirm: 'yes or no',
  'type-target': 'name to type',
  checklist: 'checklist',
  choose: 'choice',
} as const;

/** The question about the plan itself included. */
function asksTexts(steps: readonly PlannedStep[]): string[] {
  const open = steps.filter(isOpen);
  if (open.length === 0) return [];
  const gates = Map.groupBy(gatesIn(steps), (gate) => gate);
  const confirms = (gates.get('confirm')?.length ?? 0) + 1;
  const others = (['type-target', 'choose', 'checklist'] as const).flatMap((gate) => {
    const count = gates.get(gate)?.length ?? 0;
    return count === 0 ? [] : [counted(count, GATES[gate]).replace('name to types', 'names to type')];
  });
  const tasks = open.filter((step) => changesOf(step).some(isTask)).length;
  const total = questionsIn({ steps });
  return [
    `${total === 1 ? 'Once' : `About ${total} times`}: ${[`${confirms} yes or no`, ...others].join(', ')}${tasks === 0 ? '' : `. And ${counted(tasks, 'to-do')}`}.`,
  ];
}

/**
 * Two steps of one phase that ask the same are two ways to one thing, as to create and to start: one of them will have nothing to do.
 * What follows from a choice, and is not safe, asks once more when it is known.
 */
function gatesIn(steps: readonly PlannedStep[]): NonNullable<PlannedStep['gate']>[] {
  const choices = new Set(steps.filter(({ gate }) => gate === 'choose').map(({ id }) => id));
  const asked = steps
    .filter(isOpen)
    .flatMap(({ id, phase, gate, until = '', envelope = [] }): [string, NonNullable<PlannedStep['gate']>][] => {
      if (gate) return [[`${phase} ${gate} ${id.split('[')[1] ?? ''}`, gate]];
      const isRisky = worstRisk(envelope.map(({ worst }) => worst)) !== 'safe';
      return choices.has(until) && isRisky ? [[`after ${until}`, 'confirm']] : [];
    });
  return [...new Map(asked).values()];
}

/** How many questions a run will ask, as far as anybody can tell now. */
export function questionsIn({ steps }: { readonly steps: readonly PlannedStep[] }): number {
  return 1 + gatesIn(steps).length;
}

function noteTexts({ lease }: Plan, steps: readonly PlannedStep[]): string[] {
  const minds = steps.flatMap((step) => warningOf(step) ?? []).map(sentence);
  return [...new Set(minds), ...(lease?.is === 'unavailable' ? [`${leaseText(lease)}.`] : [])];
}

function laterTexts(steps: readonly PlannedStep[]): string[] {
  // as on all other screens, a step that runs once for each of a list counts once
  const count = (some: readonly PlannedStep[]): number => new Set(some.map(({ id }) => id.split('[')[0])).size;
  const unknown = count(steps.filter((step) => step.effect === 'unknown'));
  if (unknown === 0) return [];
  return [`${unknown} of ${counted(count(steps), 'step')} are planned later. Their stops or deletions ask first.`];
}

function limited(texts: readonly string[]): string[] {
  const more = texts.length - SHOWN;
  return more > 1 ? [...texts.slice(0, SHOWN), `... ${more} more: --details`] : [...texts];
}
