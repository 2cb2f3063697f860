import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';
import { commandIn, withPlace } from './command.ts';
import { paintOf } from './paint.ts';
import { capitalised } from './sentence.ts';

/** How a text is to be laid out. Everything that renders is pure over these. */
export interface Look {
  readonly width: number;
  readonly colour: boolean;
}

/**
 * Wrapped to the width, each line after the first indented by `hang`; what a line is indented by itself it keeps. A word that
 * is too long is cut, never overflows. A command at the end of a line is never broken by a mere line end: it could not be pasted.
 */
export function wrapped(text: string, width: number, indent = '', hang = indent): string[] {
  const room = Math.max(8, width - Math.max(stringWidth(indent), stringWidth(hang)));
  return text
    .split('\n')
    .flatMap((line) => brokenLine(line, room))
    .map((line, index) => `${index === 0 ? indent : hang}${line}`.trimEnd());
}

function brokenLine(line: string, room: number): string[] {
  const own = /^ */.exec(line)?.[0].slice(0, Math.floor(room / 2)) ?? '';
  const broken = (part: string): string[] =>
    wrapAnsi(part, Math.max(8, room - own.length), { hard: true })
      .split('\n')
      .map((one) => `${own}${one}`);
  const found = commandIn(line.trimStart());
  if (!found) return broken(line.trimStart());
  const whole = `${own}${found.lead}${found.lead === '' ? '' : ' '}${found.command}`;
  if (stringWidth(whole) <= room) return [whole];
  return [...(found.lead === '' ? [] : broken(found.lead)), ...commandWrapped(found.command, room, own)];
}

/** Cut to the width, with `…` where something is missing. */
export function fitted(text: string, width: number): string {
  const line = text.replaceAll('\n', ' ');
  if (stringWidth(line) <= width) return line;
  let kept = '';
  for (const { segment } of SEGMENTS.segment(line)) {
    if (stringWidth(kept + segment) > width - 1) break;
    kept += segment;
  }
  return `${kept}…`;
}

/**
 * A command for the shell, so that it can be copied: continued with a backslash between words, a word is never cut. Only a
 * single word that is wider than the screen runs over it. A comment at its end stands above it, as a sentence: an interactive
 * zsh knows no comments.
 */
export function commandWrapped(command: string, width: number, indent: string): string[] {
  const words = withPlace(command).match(/#.*|(?:'[^']*'|"[^"]*"|\\.|\S)+/g) ?? [];
  const comment = words.at(-1)?.startsWith('#') === true ? words.pop()?.replace(/^#\s*/, '') : undefined;
  const lines: string[] = [];
  let line = '';
  for (const word of words) {
    const next = line === '' ? word : `${line} ${word}`;
    if (line === '' || stringWidth(indent + next) + 2 <= width) line = next;
    else {
      lines.push(`${line} \\`);
      line = `  ${word}`;
    }
  }
  const above = comment === undefined ? [] : wrapped(`${capitalised(comment)}:`, width);
  return [...above, ...[...lines, line]].map((one) => `${indent}${one}`);
}

/** The first line of a screen: its state and title on the left, where it is on the right. */
export function headline(left: string, right: string, { width, colour }: Look): string[] {
  const paint = paintOf(colour);
  const gap = width - stringWidth(left) - stringWidth(right);
  if (gap >= 2) return [`${paint.bold(left)}${' '.repeat(gap)}${paint.inverse(right)}`];
  return [...wrapped(right, width).map(paint.inverse), ...wrapped(left, width).map(paint.bold)];
}

/** Of a page that is taller than the screen only the end is seen. So its headline and its first command stand there again. */
export function withHeadAgain(page: string, rows: number | undefined): string {
  const lines = page.trimEnd().split('\n');
  if (!rows || lines.length < rows) return page;
  const at = lines.findIndex((line) => /^drctl (?!if-safe)/.test(line) && !line.endsWith('\\'));
  // a headline that is too wide has the place alone on its first line, and the state on the next
  const head = lines.slice(0, lines[0]?.includes('  ') ? 1 : 2);
  // one choice of several, without its condition, would look like the advice
  const hasChoices = lines.slice(0, at).some((line) => line.startsWith('Next: '));
  const next = hasChoices ? ['Scroll up to "Next:" for what you can do.'] : lines.slice(at - 1, at + 1);
  return `${page}\n${[...head, ...(at > 1 ? next : [])].join('\n')}\n`;
}

const LABEL = 10;

/** A label in capitals, and beside it as many paragraphs as there are: `WORST     Deletes 11 claims`. Nothing to say: no line. */
export function section(label: string, paragraphs: readonly string[], width: number): string[] {
  const blank = ' '.repeat(LABEL);
  if (label.length >= LABEL && paragraphs.length > 0) return [label, ...section('', paragraphs, width)];
  return paragraphs.flatMap((text, at) => wrapped(text, width, at === 0 ? padded(label, LABEL) : blank, blank));
}

/** Left what it is, right its numbers; the left gives way. */
export function twoEnds(left: string, right: string, width: number): string {
  if (right === '') return fitted(left, width);
  const room = width - stringWidth(right) - 2;
  if (room < 12) return fitted(`${left}  ${right}`, width);
  return `${padded(fitted(left, room), room)}  ${right}`;
}

const SEGMENTS = new Intl.Segmenter('en', { granularity: 'grapheme' });

export function padded(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - stringWidth(text)));
}

/**
 * Rows in columns, at most `width` wide. A column is as wide as it needs; where all do not fit, the widest give way to each
 * other and their cells are wrapped. `bare` tables (no header) leave `columns` empty.
 */
export function columns(rows: readonly (readonly string[])[], width: number, indent = ''): string[] {
  const count = Math.max(0, ...rows.map((row) => row.length));
  const widths = widthsOf(rows, count, width - stringWidth(indent));
  return rows.flatMap((row) => {
    const cells = Array.from({ length: count }, (_, at) => wrapped(row[at] ?? '', widths[at] ?? 8));
    const height = Math.max(1, ...cells.map((cell) => cell.length));
    return Array.from({ length: height }, (_, line) =>
      `${indent}${cells.map((cell, at) => padded(cell[line] ?? '', widths[at] ?? 0)).join(GAP)}`.trimEnd(),
    );
  });
}

/** Words side by side with ` · ` between them, broken between words where it can be. */
export function flowed(words: readonly string[], width: number, indent: string, hang = indent): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of words) {
    const next = line === '' ? word : `${line} · ${word}`;
    if (line === '' || stringWidth(`${hang}  ${next}`) <= width) line = next;
    else {
      lines.push(line);
      line = word;
    }
  }
  return [...lines, line]
    .filter((one) => one !== '')
    .flatMap((one, at) => wrapped(one, width, at === 0 ? indent : hang, `${hang}  `));
}

const GAP = '  ';

/** The natural widths, the widest reduced step by step until all fit. */
function widthsOf(rows: readonly (readonly string[])[], count: number, width: number): number[] {
  const widths = Array.from({ length: count }, (_, at) =>
    Math.max(1, ...rows.flatMap((row) => (row[at] ?? '').split('\n').map((line) => stringWidth(line)))),
  );
  const room = width - GAP.length * Math.max(0, count - 1);
  let over = widths.reduce((sum, one) => sum + one, 0) - room;
  while (over > 0) {
    const widest = Math.max(...widths);
    if (widest <= 8) break;
    const second = Math.max(8, ...widths.filter((one) => one < widest));
    const at = widths.indexOf(widest);
    const cut = Math.min(over, Math.max(1, widest - second));
    widths[at] = widest - cut;
    over -= cut;
  }
  return widths;
}
