import type { Finding } from '../../model/proof.ts';
import { commandWrapped, wrapped } from './layout.ts';

const MARKS: Readonly<Record<Finding['state'], string>> = { bad: 'BAD', unseen: '?', ok: 'ok' };

/** So many of what is wrong are shown; the report has them all. */
const SHOWN = 8;

/** What the last look found, the worst first, and a command that shows the first cause. */
export function proofLines(findings: readonly Finding[], width: number): string[] {
  const wrong = findings.filter(({ state }) => state !== 'ok');
  const warnings = findings.filter(({ isWarning }) => isWarning);
  const ok = findings.filter(({ state, isWarning }) => state === 'ok' && !isWarning);
  const left = wrong.length - SHOWN;
  const look = wrong.find((one) => one.look !== undefined)?.look;
  return [
    ...[...wrong.slice(0, SHOWN), ...warnings, ...ok].flatMap(({ state, isWarning, text }) =>
      wrapped(text, width, `  ${(isWarning ? 'WARN' : MARKS[state]).padEnd(4)} `, '       '),
    ),
    ...(left > 0 ? [`       and ${left} more: the report names them`] : []),
    ...(look === undefined
      ? []
      : [
          look.startsWith('drctl if-safe') ? 'If it should run, start it:' : 'Find the cause:',
          ...commandWrapped(look, width, ''),
        ]),
  ];
}
