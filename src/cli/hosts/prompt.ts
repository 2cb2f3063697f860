import { answerFrom, judge } from '../../model/answering.ts';
import type { Choice, Question } from '../../model/question.ts';
import type { Paint } from '../render/paint.ts';

/** One line asked of a person. `validate` returns true, or what to say instead. */
export interface LineAsked {
  readonly message: string;
  readonly validate: (text: string) => true | string;
}

export type AskLine = (asked: LineAsked) => Promise<string>;

export interface Given {
  readonly value: string;
  readonly said?: readonly string[];
  readonly because?: string;
}

/**
 * Asks one question by lines typed out. Enter alone is no answer (docs/runs.md, "Questions"), so there is no list with a
 * cursor in which it would choose something. Throws whatever `line` throws.
 */
export async function askQuestion(question: Question, line: AskLine): Promise<Given> {
  switch (question.kind) {
    case 'type-target':
      return askTyped(question, line);
    case 'checklist':
      return askChecklist(question, line);
    default:
      return isYesNo(question.choices) ? askYesNo(line) : askChoice(question, line);
  }
}

const YES: ReadonlySet<string> = new Set(['y', 'yes']);
const NO: ReadonlySet<string> = new Set(['n', 'no']);

function isYesNo(choices: readonly Choice[]): boolean {
  return (
    choices.length === 0 ||
    (choices.length === 2 && choices.every((one) => (one.value === 'yes' || one.value === 'no') && one.reason !== true))
  );
}

/** What a person can type at every question beside its answers (tty-ask.ts). */
const MORE = '? for details';

async function askYesNo(line: AskLine, message = `Type yes or no, ${MORE}:`): Promise<Given> {
  const said = normal(
    await line({
      message,
      validate: (text) => YES.has(normal(text)) || NO.has(normal(text)) || emptyOr(text, 'type yes or no'),
    }),
  );
  return { value: YES.has(said) ? 'yes' : 'no' };
}

/** Letter for letter; "no" is an answer as everywhere. */
async function askTyped(question: Question, line: AskLine): Promise<Given> {
  const said = await line({
    message: `Type ${question.typed ?? ''} (for yes) or no, ${MORE}:`,
    validate: (text) => {
      const judged = judge(question, answerFrom([text], { by: '', via: 'terminal' }));
      return 'answer' in judged || emptyOr(text, judged.problem);
    },
  });
  return said.trim() === question.typed ? { value: 'yes', said: [question.typed] } : { value: 'no' };
}

/** Point by point: each needs a yes of its own, and the first "no" is the answer. */
async function askChecklist({ points = [] }: Question, line: AskLine): Promise<Given> {
  for (const [index, point] of points.entries()) {
    const { value } = await askYesNo(line, `${index + 1} of ${points.length}: ${point}? Type yes or no:`);
    if (value === 'no') return { value: 'no', because: `not so: ${point}` };
  }
  return { value: 'yes', said: points };
}

/** By its word, never by a number: a number that was meant for another question would be an answer here. */
async function askChoice({ kind, choices }: Question, line: AskLine): Promise<Given> {
  const words = choices.map(({ value }) => value);
  const all = [words.slice(0, -1).join(', '), ...words.slice(-1)].filter((part) => part !== '').join(' or ');
  const said = await line({
    message: `Type ${all}, ${MORE}:`,
    validate: (text) =>
      chosen(choices, text) !== undefined ||
      emptyOr(
        text,
        `${/^(?:drctl|kubectl|aws) /.test(text) ? 'this is no shell: pause the run first. Here, ' : ''}type ${all}`,
      ),
  });
  const choice = chosen(choices, said);
  const value = choice?.value ?? '';
  if (choice?.reason === true) return { value, because: await reason(line) };
  if (kind !== 'task' || value !== 'done') return { value };
  // What was seen belongs into the report; that it was done is said already, so this may stay empty.
  const note = (await line({ message: 'What did you see or do (Enter for nothing)?', validate: () => true })).trim();
  return { value, ...(note !== '' && { because: note }) };
}

async function reason(line: AskLine): Promise<string> {
  const said = await line({
    message: 'Why? It is written into the report:',
    validate: (text) => text.trim().length > 2 || 'a reason, in a few words',
  });
  return said.trim();
}

function chosen(choices: readonly Choice[], text: string): Choice | undefined {
  const said = normal(text);
  return choices.find((one) => one.value.toLowerCase() === said);
}

function normal(text: string): string {
  return text.trim().toLowerCase();
}

function emptyOr(text: string, what: string): string {
  return text.trim() === '' ? `Enter alone is no answer: ${what}` : what;
}

/**
 * inquirer's look, without its signs. What was no answer does not stay on the line: a dumb terminal knows no backspace, and one could
 * never get rid of it.
 */
export function promptTheme(prefix: string, paint: Paint): Record<string, unknown> {
  return {
    validationFailureMode: 'clear',
    prefix: paint.bold(prefix),
    style: {
      message: (text: string) => paint.bold(text),
      answer: (text: string) => text,
      error: (text: string) => text,
      defaultAnswer: String,
    },
  };
}
