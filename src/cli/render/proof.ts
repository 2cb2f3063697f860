import { hasEnded, type RunState } from '../../journal/fold.ts';
import type { Question } from '../../model/question.ts';
import { type Finding, isProven } from '../../model/proof.ts';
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

/** It rests because its last look did not find everything as it should be. */
export function isUnproven({ outcome, proof, steps, openQuestions }: RunState): boolean {
  if (outcome !== 'paused' || proof === undefined || isProven(proof.findings)) return false;
  // a resume that stops at another question has not looked again
  const isOfLook = ({ kind, step = '' }: Question): boolean => kind === 'trouble' && !Object.hasOwn(steps, step);
  const isAskedSince = openQuestions.some(({ question, at }) => !isOfLook(question) && at > proof.at);
  return !isAskedSince && Object.values(steps).every(hasEnded);
}
