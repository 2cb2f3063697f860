import { shortRun } from '../model/short-run.ts';
import { withVolumesFlags } from '../model/volumes-command.ts';
import { DrctlError } from '../model/errors.ts';
import { foldRun } from '../journal/fold.ts';
import type { Toolbox } from '../operations/toolbox.ts';
import type { Answer, Question } from '../model/question.ts';
import { openQuestion, say, settle, type Heard, type Word } from '../operations/words.ts';
import { heldJson, heldOn } from './held.ts';
import { chooseHost, NO_IN_DRILL, widthOf } from './host-of.ts';
import { createSilentHost } from './hosts/ndjson.ts';
import { withPlaces } from './render/command.ts';
import { holdsText, unmarkedText } from './render/holds.ts';
import { wrapped } from './render/layout.ts';
import { printable } from './render/printable.ts';
import { halfDoneLines } from './render/unfinished.ts';
import { questionPage } from './render/question.ts';
import { labelOfRun } from './render/words.ts';
import { requireBecause } from './session-flags.ts';
import { notifierAt, wire } from './wire.ts';

interface WordFlags {
  readonly config?: string | undefined;
  readonly state?: string | undefined;
  readonly json: boolean;
  readonly because?: string | undefined;
}

export async function wordCommand(run: string, word: Word, flags: WordFlags): Promise<Heard> {
  const tools = toolsFor(flags);
  const heard = await say(run, word, tools);
  if (word.word === 'abort' && heard.by === 'journal') await showAborted(heard, tools, flags);
  else show(heard, word.word, flags);
  return heard;
}

const CHOICE_NOT_NOTED =
  'The tags of a chosen disk may still name another claim. That could mislead the next recovery. To correct them, finish a run that has ebs/note-claim, with the same --choose. See the disks: drctl volumes';

/** What it switched off stays off, and nothing will switch it on again by itself: it is said here, with the commands. */
async function showAborted(heard: Heard, tools: Toolbox, flags: WordFlags): Promise<void> {
  const state = foldRun((await (await tools.store()).read(heard.run)).lines);
  const { opened } = state;
  const held = opened?.drill === undefined ? await heldOn(opened?.target.name, tools) : undefined;
  warnOfLeft(heard);
  if (flags.json) return document({ ...heard, word: 'abort', ...heldJson(held) });
  const width = widthOf(process.stdout);
  const off = held ? holdsText(printable(held), width) : '';
  const unmarked = held ? unmarkedText(heard.run, printable(state), width) : '';
  const isClear = held !== undefined && held.holds.length + held.unseen.length === 0 && unmarked === '';
  const nothing = isClear ? `Nothing on ${held.target} is switched off by drctl.\n` : unmarked;
  const chosen = Object.entries(opened?.choices ?? {});
  const told = [
    ...(opened?.impactAt === undefined ? [] : [`--incident-start ${opened.impactAt}`]),
    ...(opened?.lostClusters ?? []).map((name) => `--lost-cluster ${name}`),
    ...chosen.map(([claim, volume]) => `--choose ${claim}=${volume}`),
  ];
  const same = told.length === 0 ? '' : ` This run had: ${printable(told).join(' ')}`;
  const lines = [
    `ABORTED  Run ${shortRun(heard.run)} has ended. Nothing that it did is undone.`,
    ...halfDoneLines(printable(state), width),
    ...(held
      ? wrapped(`To finish the work, run the same runbook again. It looks first, and shows its plan.${same}`, width)
      : []),
    ...(held && opened && chosen.length > 0
      ? wrapped(printable(withVolumesFlags(CHOICE_NOT_NOTED, { ...opened, target: opened.target.name })), width)
      : []),
  ];
  process.stdout.write(`${lines.join('\n')}\n${nothing}${off}`);
}

interface AnswerFlags extends WordFlags {
  readonly notify?: string | undefined;
  readonly answer?: readonly string[] | undefined;
}

/** Without an answer on the command line the question is asked here, as it is where the run goes on, and wants the same words. */
export async function answerCommand(run: string, question: string, flags: AnswerFlags): Promise<void> {
  const given = flags.answer === undefined ? await askHere(run, question, flags) : undefined;
  const said = given ? (given.said ?? [given.value]) : flags.answer;
  const because = given?.because ?? flags.because;
  const heard = await wordCommand(run, { word: 'approve', question, said, because }, flags);
  // the process that works on a run tells it itself
  if (flags.notify !== undefined && heard.by === 'journal') await tellAnswered(flags.notify, heard);
}

async function tellAnswered(address: string, { run, question = '' }: Heard): Promise<void> {
  const notifier = await notifierAt(address, (because) => process.stderr.write(`warning: ${because}\n`));
  notifier.answered(`${run}/${question}`, `drctl: the question of run ${shortRun(run)} was answered`);
}

async function askHere(run: string, name: string, flags: WordFlags): Promise<Answer | undefined> {
  const tools = toolsFor(flags);
  const { question: asked, state } = await openQuestion(run, name, tools);
  const { opened } = state;
  const driver = opened && (await (await tools.store()).driver(opened.run));
  const question = driver && !driver.gone ? asked : withoutDriver(asked);
  const isDrill = opened?.drill !== undefined;
  const label = opened ? labelOfRun(opened, state) : '';
  const chosen = await chooseHost({
    progress: 'auto',
    json: flags.json,
    label,
    ...(isDrill && { noMeans: NO_IN_DRILL }),
  });
  if (!chosen.interactive) {
    const look = { width: widthOf(process.stdout), rows: Infinity, colour: false, now: Date.now(), label };
    if (!flags.json) process.stdout.write(`${questionPage(printable(question), look).join('\n')}\n`);
    return undefined;
  }
  try {
    const reply = await chosen.host.ask(question, new AbortController().signal);
    if ('answer' in reply) return reply.answer;
    throw new DrctlError('NotAnswered', 'user', 'nothing was answered, and the question stays open');
  } finally {
    await chosen.close();
  }
}

/** The question says what a yes does, and a person expects that at once. */
function withoutDriver(question: Question): Question {
  const { card } = question;
  const later = 'No process works on this run: your answer takes effect with drctl resume';
  return card
    ? { ...question, card: { ...card, mind: [card.mind ?? [], later].flat().join('\n') } }
    : { ...question, text: `${question.text}\n${later}` };
}

export async function settleCommand(
  run: string,
  subject: string,
  as: 'done' | 'redo' | 'skip' | 'accepted',
  flags: WordFlags,
): Promise<void> {
  const because = requireBecause('set-result', flags.because);
  show(await settle(run, { subject, as, because }, toolsFor(flags)), 'set-result', flags);
}

function toolsFor(flags: WordFlags): ReturnType<typeof wire> {
  return wire({ config: flags.config, state: flags.state, host: createSilentHost(), interactive: false });
}

function show(heard: Heard, word: string, flags: WordFlags): void {
  warnOfLeft(heard);
  if (flags.json) return document({ ...heard, word });
  const name = shortRun(heard.run);
  const text =
    heard.by === 'driver'
      ? `Told to the process that works on run ${name}.\nIf that process hangs, this waits until it goes on.\nSee what comes next:\ndrctl status ${name}`
      : `Written into run ${name}. Nothing happens until the run continues:\ndrctl resume ${name}`;
  process.stdout.write(`${withPlaces(text)}\n`);
}

function warnOfLeft({ left }: Heard): void {
  if (left !== undefined) process.stderr.write(`warning: ${left}\n`);
}

function document(value: object): void {
  process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
}
