import { formatDuration } from '../model/duration.ts';
import { KEPT_TITLE, leftTitle, sortedLeftovers, type Leftover } from './leftovers.ts';
import { withoutKnownLoss } from './lost.ts';
import { reportOf, verdictOf, type Report, type ReportInput } from './report.ts';

/** One file without scripts and without anything from elsewhere: it opens in any browser, prints, and fits a phone. */
export function reportHtml(input: ReportInput): string {
  const report = reportOf(input);
  const { title, target, run } = report;
  const sections = [head, proof, lost, lines, decisions, leftovers, drivers, everything];
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${text(`${title}, ${target.name}, ${run}`)}</title>`,
    `<style>${STYLE}</style>`,
    '</head>',
    '<body>',
    ...sections.flatMap((section) => section(report)),
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

/** Patterns tell people from machine, not only colours: on paper, and for who does not see them. */
const STYLE = `
:root { color-scheme: light dark; --line: #8886; --bar: #3a6ea5; --wait: #b9762a; }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 70rem; margin: 0 auto; padding: 1rem; }
h1 { font-size: 1.5rem; } h2 { font-size: 1.15rem; margin-top: 2rem; }
.class { font-weight: bold; border: 2px solid; padding: 0 .4rem; }
.wide { overflow-x: auto; } table { border-collapse: collapse; width: 100%; }
th, td { text-align: left; vertical-align: top; padding: .3rem .6rem .3rem 0; border-bottom: 1px solid var(--line); }
code { font: .85rem/1.4 ui-monospace, monospace; overflow-wrap: anywhere; }
.row { display: grid; grid-template-columns: minmax(7rem, 20rem) 1fr 5rem; gap: .6rem; align-items: center; }
.row > :first-child { overflow-wrap: anywhere; line-height: 1.15; padding: .15rem 0; }
.track { position: relative; height: 1rem; border-bottom: 1px solid var(--line); }
.track span { position: absolute; top: .15rem; height: .7rem; min-width: 2px; background: var(--bar); }
.track .people { background: repeating-linear-gradient(45deg, var(--wait) 0 3px, transparent 3px 6px); border: 1px solid var(--wait); }
.track .before { background: none; border: 1px dashed; }
.legend { white-space: nowrap; margin-right: 0.5rem; }
.key { display: inline-block; position: relative; width: 1.6rem; }
@media (max-width: 40rem) {
  .row { grid-template-columns: 9rem 1fr 3rem; font-size: .85rem; }
  .many thead { display: none; } .many table, .many tbody, .many tr, .many td { display: block; }
  .many td { border: 0; padding: .1rem 0; } .many tr { border-bottom: 1px solid var(--line); padding: .5rem 0; }
}
@media print { body { max-width: none; } details { display: block; } }
`;

function head(report: Report): string[] {
  const { target, objective, spent, title, because } = report;
  const kind = report.drill === undefined ? target.class.toUpperCase() : 'DRILL';
  const parts = `${formatDuration(spent.machine)} machine, ${formatDuration(spent.people)} waiting for people, ${formatDuration(spent.idle)} paused`;
  return [
    `<h1>${verdictOf(report)}: ${text(title)}</h1>`,
    `<p><span class="class">${text(kind)}</span> ${text(target.name)}, run <code>${text(report.run)}</code></p>`,
    ...(because === '' ? [] : [`<p>${text(because)}</p>`]),
    ...table(
      ['', ''],
      [
        ['Incident start', report.impactAt === undefined ? 'nobody said when' : time(report.impactAt)],
        ['Run', `${time(report.startedAt)} to ${report.finishedAt === undefined ? 'now' : time(report.finishedAt)}`],
        ['Took', `${formatDuration(spent.elapsed)}: ${parts}`],
        ['Objective', objective.text],
        ['Runbook', report.runbook],
        ['Cluster', target.cluster ?? 'not known'],
        ['AWS', target.account ?? 'none when the run began'],
      ],
    ),
  ];
}

function proof({ proof: findings }: Report): string[] {
  if (findings.length === 0) return [];
  const rows = findings.map(({ state, isWarning, text: said, look }) => [
    isWarning ? 'warning' : STATES[state],
    said,
    look === undefined ? '' : code(look),
  ]);
  return ['<h2>Proof</h2>', ...table(['', 'What the last look found', 'To look again'], rows)];
}

/** Beside the proof, also where there is none. */
function lost({ proof: findings, lost: texts }: Report): string[] {
  if (findings.length + texts.length === 0) return [];
  const said = texts.length === 0 ? [withoutKnownLoss(findings)] : texts;
  return ['<h2>Lost</h2>', ...said.map((one) => `<p>${text(one)}</p>`)];
}

const STATES = { ok: 'ok', bad: 'BAD', unseen: 'not seen' } as const;

interface Bar {
  readonly from: number;
  readonly to: number;
  readonly kind: 'work' | 'people' | 'before';
}

/** A row for each step that took its time, and one for the time before drctl was asked. */
function lines(report: Report): string[] {
  const { startedAt, impactAt, finishedAt, timeline } = report;
  const start = Date.parse(impactAt ?? startedAt);
  const end = Date.parse(finishedAt ?? timeline.at(-1)?.at ?? startedAt);
  if (!(end > start)) return [];
  const steps = report.steps
    .filter((step) => step.changes > 0 || step.peopleMs > 0 || (step.tookMs ?? 0) > (end - start) / 100)
    .map((step) => {
      const [from, to] = [Date.parse(step.startedAt), Date.parse(step.finishedAt ?? new Date(end).toISOString())];
      const waits = report.decisions
        .filter((one) => one.step === step.id)
        .map(({ at, waitedMs }): Bar => ({ from: Date.parse(at) - waitedMs, to: Date.parse(at), kind: 'people' }));
      return row(step.title, [{ from, to, kind: 'work' }, ...waits], start, end);
    });
  const before: Bar = { from: start, to: Date.parse(startedAt), kind: 'before' };
  const key = (kind: Bar['kind'], said: string): string =>
    `<span class="legend"><span class="key track"><span class="${kind}" style="left:0;width:100%"></span></span> ${said}</span>`;
  return [
    '<h2>Timeline</h2>',
    `<p>${time(new Date(start).toISOString())} to ${time(new Date(end).toISOString())}. ${[key('work', 'drctl works'), key('people', 'it waits for people'), key('before', 'before the run')].join(' ')}</p>`,
    ...(impactAt === undefined ? [] : [row('before the run', [before], start, end)]),
    ...steps,
  ];
}

function row(name: string, bars: readonly Bar[], start: number, end: number): string {
  const percent = (ms: number): string => ((100 * ms) / (end - start)).toFixed(2);
  const [first] = bars;
  const spans = bars.map(
    ({ from, to, kind }) =>
      `<span class="${kind}" style="left:${percent(from - start)}%;width:${percent(Math.max(0, to - from))}%"></span>`,
  );
  const took = first === undefined ? '' : formatDuration(Math.max(0, first.to - first.from));
  return `<div class="row"><span>${text(name)}</span><div class="track">${spans.join('')}</div><span>${took}</span></div>`;
}

function decisions(report: Report): string[] {
  const rows = report.decisions.map((one) => [
    time(one.at),
    one.question,
    one.answer,
    `${one.by} (${one.via})`,
    one.because,
    formatDuration(one.waitedMs),
  ]);
  const exceptions = report.exceptions.map((one) => [one.step, one.what, one.by, one.because]);
  return [
    '<h2>Decisions</h2>',
    ...table(['At', 'Question', 'Answer', 'By', 'Reason', 'Waited'], rows, 'None was asked for.'),
    '<h2>Exceptions</h2>',
    ...table(['Step', 'What', 'By', 'Reason'], exceptions, 'None: nothing was accepted, skipped or overridden.'),
  ];
}

function leftovers(report: Report): string[] {
  const { left, kept } = sortedLeftovers(report);
  const rowOf = (one: Leftover) => [
    one.object,
    one.what,
    one.takeBack === undefined ? '' : code(one.takeBack),
    one.mind ?? '',
  ];
  const rows = left.map((one) => [...rowOf(one), '']);
  return [
    `<h2>${leftTitle(report)}</h2>`,
    ...table(
      ['Object', 'What is left', 'To undo it', 'Mind', 'Who, by when'],
      rows,
      'This run has left nothing switched.',
    ),
    ...(kept.length === 0
      ? []
      : [
          `<h2>${KEPT_TITLE}</h2>`,
          ...table(['Object', 'What keeps it', 'To give that up', 'Mind'], kept.map(rowOf), ''),
        ]),
  ];
}

function drivers(report: Report): string[] {
  const rows = report.drivers.map((one) => [
    time(one.at),
    one.account,
    one.kubernetes ?? '',
    one.aws ?? '',
    one.host,
    one.because,
  ]);
  return ['<h2>Who ran it</h2>', ...table(['At', 'Account', 'Kubernetes user', 'AWS caller', 'From', 'How'], rows)];
}

function everything(report: Report): string[] {
  const rows = report.timeline.map((one) => [time(one.at), one.who, one.step ?? '', one.text]);
  return [
    `<details><summary>Everything that happened: ${rows.length} entries</summary>`,
    ...table(['At', 'Who', 'Step', 'What'], rows),
    '</details>',
  ];
}

/** Made here, and so no text from elsewhere. */
class Markup {
  readonly html: string;
  constructor(html: string) {
    this.html = html;
  }
}

function code(command: string): Markup {
  return new Markup(`<code>${text(command)}</code>`);
}

function table(columns: readonly string[], rows: readonly (readonly (string | Markup)[])[], none = ''): string[] {
  if (rows.length === 0) return [`<p>${text(none)}</p>`];
  const cells = (all: readonly (string | Markup)[], tag: 'th' | 'td'): string =>
    `<tr>${all.map((one) => `<${tag}>${one instanceof Markup ? one.html : text(one)}</${tag}>`).join('')}</tr>`;
  const used = columns.map(
    (_, at) => columns[at] === '' || rows.some((one) => one[at] !== '') || columns[at]?.startsWith('Who'),
  );
  const shown = <T>(all: readonly T[]): T[] => all.filter((_, at) => used[at]);
  const heading = columns.some((one) => one !== '') ? [`<thead>${cells(shown(columns), 'th')}</thead>`] : [];
  return [
    `<div class="wide${shown(columns).length > 3 ? ' many' : ''}"><table>`,
    ...heading,
    '<tbody>',
    ...rows.map((one) => cells(shown(one), 'td')),
    '</tbody></table></div>',
  ];
}

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function text(plain: string): string {
  return plain.replace(/[&<>"']/g, (one) => ENTITIES[one] ?? one);
}

/** `2026-11-21 06:19:07Z`, in one piece. */
function time(at: string): string {
  return `${at.slice(0, 10).replaceAll('-', '\u2011')}\u00A0${at.slice(11, 19)}Z`;
}
