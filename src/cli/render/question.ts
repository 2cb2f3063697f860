import { formatDuration } from '../../model/duration.ts';
import { type Card, MAY_ASK, type Question } from '../../model/question.ts';
import { shortRun } from '../../model/short-run.ts';
import { evidenceLines } from './evidence.ts';
import { headline, section, wrapped, type Look } from './layout.ts';
import { paintOf } from './paint.ts';
import { commandIn } from './command.ts';
import { capitalised, sentence } from './sentence.ts';
import { minuteText } from './words.ts';

export interface QuestionLook extends Look {
  readonly now: number;
  /** Lines of the screen. */
  readonly rows: number;
  /** `PRODUCTION prod`. */
  readonly label: string;
  /** What else waits: it stands above the prompt, since nothing is printed below it. */
  readonly waiting?: readonly string[];
  readonly run?: string;
  /** What "no" comes to, where it does not pause a run. */
  readonly noMeans?: string | undefined;
  /** How many questions there will be, as far as anybody can tell. */
  readonly total?: number | undefined;
}

/** The prompt, an error below it, and a line that stays free. */
const BELOW = 3;

/** Lines. A longer question is shown once: twice, it looks like two findings. */
const REPEATED = 4;

/** A question on one screen: what is asked, what to compare, and what each answer does. */
export function questionPage(question: Question, look: QuestionLook): string[] {
  const { width, rows } = look;
  const { card, kind } = question;
  const asked = wrapped(sentence(question.text), width).map(paintOf(look.colour).bold);
  const head = headline(headOf(question, look), `${look.label}  ${minuteText(look.now, look.now)}`, look);
  const above = [...head, ...asked];
  const note = section('NOTE', card?.mind === undefined ? [] : [capitalised(card.mind)], width);
  const [first] = card?.evidence ?? [];
  const whole = first ? evidenceLines(first, width) : [];
  const own = [...note, ...answerLines(question, look)];
  // what waits is asked later anyway, and gives way to what is compared now
  const fits = ({ length }: readonly string[]): boolean =>
    above.length + whole.length + own.length + length + BELOW < rows;
  const ways = waitingWays(look).map((texts) => section('WAITING', texts, width));
  const answers = [...own, ...(ways.find(fits) ?? (whole.length > 0 ? [] : (ways.at(-1) ?? [])))];
  const room = rows - above.length - answers.length - BELOW;
  const [reason = '', ...advice] = question.text.split('\n');
  // so much advice would push its reason off the screen
  if (kind === 'trouble' && advice.length > 0 && asked.length + BELOW > rows)
    return [...above, ...answers, ...wrapped(`${sentence(reason)} Scroll up to see what you can do.`, width)];
  // nothing of what a yes does may be cut, and on a full screen only the end is seen
  if (room < -1) return [...(asked.length > REPEATED ? head : above), ...answers, ...asked];
  // the title and the head of a table say nothing without a row: then it is left to `?`
  const table = first && evidenceLines(first, width, '', 1).length < room ? cutTo(whole, room - 1) : [];
  const found =
    card?.found === undefined || question.text.includes(card.found)
      ? []
      : wrapped(`Found: ${sentence(card.found)}`, width);
  // what is compared says more
  const between = [[...found, ''], ['']].find(({ length }) => table.length + length < room) ?? [];
  return [...above, ...between, ...table, ...(table.length > 0 ? [''] : []), ...answers];
}

/** Everything that is known for the decision, however long. */
export function questionDetails({ card, text }: Question, { width }: Look): string[] {
  if (!card) return wrapped(text, width);
  return [
    ...(card.instead === undefined
      ? []
      : [...wrapped(`After a no, the run is paused. Then:\n${card.instead}`, width), '']),
    ...card.where.filter(({ value }) => value !== '').flatMap(({ name, value }) => section(name, [value], width)),
    '',
    ...(card.found === undefined ? [] : [...wrapped(`Found: ${sentence(card.found)}`, width), '']),
    ...card.evidence.flatMap((one) => [...evidenceLines(one, width, '', Infinity), '']),
    ...card.details.flatMap((line) => wrapped(line, width, '- ', '  ')),
  ];
}

/** What is asked later can be answered now, beside this question. The longest way to say that comes first. */
function waitingWays({ waiting = [], run = '', width }: QuestionLook): string[][] {
  const [first] = waiting;
  if (first === undefined) return [];
  const names = `${waiting.join(', ')}.`;
  if (run === '') return [[names]];
  const how = `Later here, or in another terminal: drctl answer ${shortRun(run)} ${first.split(' ', 1)[0] ?? ''}`;
  const both = [`${names} ${how}`];
  return section('WAITING', both, width).length === 1 ? [both] : [[names, how], [names]];
}

const HEADS: Partial<Record<Question['kind'], string>> = { task: 'TO-DO', hold: 'URGENT, QUESTION' };

function headOf({ kind, number }: Question, { total }: QuestionLook): string {
  const head = HEADS[kind] ?? 'QUESTION';
  if (number === undefined) return head;
  return `${head} ${number}${kind === 'task' || total === undefined || Number(number) > total ? '' : ` of about ${total}`}`;
}

const THEN_LEADS: Partial<Record<Question['kind'], string>> = {
  trouble: 'Only once this step has ended, usually without',
  choice: 'Once your choice is final, usually without',
};

function thenLead({ kind, card }: Question): string {
  if (card?.protects) return 'Protection may go on meanwhile. The rest waits for this step. Usually without';
  return THEN_LEADS[kind] ?? 'Unless you pause, usually without';
}

function answerLines(question: Question, { width, now, noMeans }: QuestionLook): string[] {
  const { card, choices } = question;
  const isPlain = choices.every(({ value, reason }) => (value === 'yes' || value === 'no') && reason !== true);
  const decideBy = section('DECIDE BY', decideText(card, now), width);
  const backup = section('BACKUP', card?.lastBackup === undefined ? [] : [card.lastBackup], width);
  if (!isPlain) {
    const words = choices.flatMap(({ value, label, reason, pauses }) => {
      const text = (pauses === true ? noMeans : undefined) ?? label;
      const asks =
        reason === true
          ? ' (asks for a reason)'
          : value === 'done' && question.kind === 'task'
            ? '. Next, drctl asks for a note'
            : '';
      return section(value, [`${text}${asks}`], width);
    });
    return [
      ...section('CHANGES', question.kind === 'moved' || question.kind === 'hold' ? doesTexts(card) : [], width),
      ...words,
      ...section('THEN', thenTexts(card?.follows, thenLead(question)), width),
      ...backup,
      ...decideBy,
    ];
  }
  if (!card) return decideBy;
  return [
    ...section('YES', doesTexts(card), width),
    ...section('THEN', thenTexts(card.follows, card.protects && thenLead(question)), width),
    ...section('NO', [sentence(noMeans ?? card.whenNo)], width),
    ...section('UNDO', card.reversible === '' ? [] : [undoText(card)], width),
    ...backup,
    ...decideBy,
  ];
}

/** Characters, about eight lines. Nobody finds the dangers in a longer block. */
const BLOCK = 550;

function doesTexts(card: Card | undefined): string[] {
  const all = (card?.does ?? []).map(sentence);
  const block = all.join(' ');
  return all.length === 0 || block.length > BLOCK ? all : [block];
}

/** Titles that are named; the plan has them all. */
const NAMED = 4;

function thenTexts(titles: readonly string[] = [], lead = 'Usually without'): string[] {
  if (titles.length === 0) return [];
  const more = titles.length - NAMED;
  const named = more > 1 ? [...titles.slice(0, NAMED), `${more} more steps`] : titles;
  const at = named.findIndex((one) => one.endsWith(MAY_ASK));
  const [sure, later] = at < 0 ? [named, []] : [named.slice(0, at), named.slice(at)];
  const sentences = [
    ...(sure.length > 0 ? [`${lead} another question: ${sure.join('; ')}.`] : []),
    ...(later.length > 0 ? [`${sure.length > 0 ? 'After that' : 'Next'}: ${later.join(', then ')}.`] : []),
  ];
  return [sentences.join(' ')];
}

/** A command stands last, and without a full stop. */
function undoText({ reversible }: Card): string {
  const found = commandIn(reversible);
  return found ? `${found.lead} ${found.command}` : sentence(reversible);
}

function decideText(card: Card | undefined, now: number): string[] {
  if (card?.decideBy === undefined) return [];
  const due = Date.parse(card.decideBy);
  const left = due - now;
  return [
    `${minuteText(due, now)}, ${left < 0 ? `was due ${formatDuration(-left)} ago` : `${formatDuration(left)} left`}: the runbook's limit for this answer`,
  ];
}

function cutTo(lines: readonly string[], room: number): readonly string[] {
  if (lines.length <= room) return lines;
  return [...lines.slice(0, room - 1), `... ${lines.length - room + 1} more lines: type ?`];
}
