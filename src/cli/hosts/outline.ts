import type { Runbook } from '../../model/runbook.ts';
import { hasEnded, type RunState } from '../../journal/fold.ts';

/** The way ahead, told to a host before the run begins. */
export interface Outline {
  readonly title: string;
  readonly rtoMs?: number;
  readonly impactAt?: string;
  readonly phases: readonly {
    readonly id: string;
    readonly title: string;
    readonly objective?: number;
    readonly steps: readonly { readonly id: string; readonly title: string }[];
  }[];
  /** On resume: how each step ended that has ended. */
  readonly ended?: Readonly<Record<string, string>>;
  /** On resume: the steps whose condition did not hold. */
  readonly notDue?: readonly string[];
  /** On resume: about how many questions the run will have asked at its end. */
  readonly questions?: number;
}

export function outlineOf(runbook: Runbook, impactAt: string | undefined, state?: RunState): Outline {
  const ended = Object.values(state?.steps ?? {}).flatMap((step) =>
    step.end === undefined || step.regressed !== undefined ? [] : [[step.id, step.end] as const],
  );
  return {
    title: runbook.title,
    ...(runbook.objectives.rto !== undefined && { rtoMs: runbook.objectives.rto }),
    ...(impactAt !== undefined && { impactAt }),
    phases: runbook.phases.map(({ id, title, objective, steps }) => ({
      id,
      title,
      ...(objective !== undefined && { objective }),
      steps: steps.map((step) => ({ id: step.id, title: step.title })),
    })),
    ended: Object.fromEntries(ended),
    notDue: Object.values(state?.steps ?? {}).flatMap(({ id, when }) => (when ? [] : id)),
    ...(state && { questions: questionsOf(runbook, state) }),
  };
}

/** Those that have their number, and one for each gate ahead. As in the plan, like gates of one phase are one, and a choice is confirmed. */
function questionsOf({ phases }: Runbook, { numbers, steps, answers, openQuestions }: RunState): number {
  const asked = Object.values(numbers).filter((number) => /^\d+$/.test(number));
  const about = new Set(
    [...answers, ...openQuestions.map(({ question }) => question)].map(({ step }) => step?.split('[')[0]),
  );
  const ahead = phases.flatMap((phase) => {
    const gated = phase.steps.filter(({ gate }) => gate !== undefined);
    const kinds = (some: typeof gated) =>
      new Set(some.map(({ gate }) => gate?.confirm ?? (gate?.choose ? 'choose' : 'checklist')));
    const past = kinds(gated.filter(({ id }) => about.has(id)));
    const open = [...kinds(gated.filter(({ id }) => !hasEnded(steps[id])))].filter((kind) => !past.has(kind));
    const chooses = gated.some(({ id, gate }) => gate?.choose !== undefined && !hasEnded(steps[id]));
    return chooses ? [...open, 'confirm'] : open;
  });
  return new Set(asked).size + ahead.length;
}
