import { shortRun, withRunNamed } from '../../model/short-run.ts';
import { deedsOf } from '../../changes/deeds.ts';
import { hasWayBack } from '../../changes/index.ts';
import { isTask, RISKS, worstRisk, type Change, type Item } from '../../model/change.ts';
import { inContext } from '../../model/in-context.ts';
import { drctlCommand } from '../../model/quote.ts';
import { labelOf } from '../../model/object-ref.ts';
import { changesOf, type PlannedStep } from '../../model/plan.ts';
import type { Card } from '../../model/question.ts';
import type { Gate } from '../../model/runbook.ts';
import type { Target } from '../../model/target.ts';
import type { RunState } from '../../journal/fold.ts';
import { consequenceLines } from '../planning/foreseen.ts';

/** What a card says of the run itself. */
export interface Surroundings {
  readonly target: Target;
  readonly impactAt?: string;
  readonly recorder: { readonly state: Pick<RunState, 'opened' | 'steps'> };
}

/** What a person sees before a decision (docs/runs.md, "Questions"). */
export function cardOf(step: PlannedStep, { target, impactAt, recorder }: Surroundings, gate?: Gate): Card {
  // What a person does is said by the question itself; the card is about what drctl would do.
  const changes = changesOf(step).filter((change) => !isTask(change));
  const byHand = changes.length < changesOf(step).length;
  const identity = recorder.state.opened?.target.identity ?? target.pinned;
  const kinds = new Map<string, number>();
  for (const change of changes)
    kinds.set(
      `${change.kind} ${change.object.kind}|${change.risk}`,
      (kinds.get(`${change.kind} ${change.object.kind}|${change.risk}`) ?? 0) + 1,
    );
  return {
    title: step.title,
    where: [
      { name: 'target', value: `${target.name} (${target.class})` },
      { name: 'cluster', value: identity?.cluster.kubeSystemUid ?? 'not pinned' },
      { name: 'server', value: identity?.cluster.server ?? '' },
      { name: 'account', value: identity?.aws ? `${identity.aws.account}, ${identity.aws.region}` : 'no AWS endpoint' },
    ],
    what: [...kinds].map(([key, count]) => {
      const [label = '', risk = 'safe'] = key.split('|');
      return { label, count, risk: RISKS.find((one) => one === risk) ?? 'safe' };
    }),
    ...(!byHand && changes.length > 0 && step.because !== '' && { found: step.because }),
    // the question of a blocked step says its reason itself
    ...(step.mind !== undefined && (step.effect !== 'blocked' || step.foreseen !== undefined) && { mind: step.mind }),
    ...(step.ifNo !== undefined && { instead: withRunNamed(step.ifNo, recorder.state.opened?.run ?? 'RUN') }),
    does: doesOf(changes),
    details: byHand ? helpOf(step, target) : [...new Set(step.items.slice(0, 12).map(detailOf))],
    evidence: step.evidence ?? [],
    reversible: byHand
      ? 'By hand: drctl did not do it'
      : recorder.state.opened?.drill === undefined
        ? reversibleOf(changes, drctlCommand('undo', shortRun(recorder.state.opened?.run ?? 'RUN'), step.id))
        : `In a real run: ${reversibleOf(changes)}`,
    whenNo: `Does nothing${(recorder.state.steps[step.id]?.changes.length ?? 0) > 0 ? ' more' : ''} of this step. The run pauses${step.ifNo === undefined ? '; drctl resume continues it' : '. Type ? to see other choices'}`,
    ...(gate?.decideBy !== undefined &&
      impactAt !== undefined && { decideBy: new Date(Date.parse(impactAt) + gate.decideBy).toISOString() }),
  };
}

function detailOf({ because, key, changes }: Item): string {
  return because || `${key}: ${changes.map((change) => labelOf(change.object)).join(', ')}`;
}

/** The hints of a to-do. Each kubectl in them names the cluster of the run. */
function helpOf(step: PlannedStep, { cluster }: Target): string[] {
  const lines = changesOf(step).flatMap(({ because }) => because?.split('\n') ?? []);
  return lines.filter((line) => line !== '').map((line) => inContext(line, cluster));
}

/** What a yes does, the worst first: what controllers do because of it, then what drctl does. */
export function doesOf(changes: readonly Change[]): string[] {
  const followed = consequenceLines(changes).map((line) => `${line.charAt(0).toUpperCase()}${line.slice(1)}`);
  return [...followed, ...deedsOf(changes).map(({ text }) => text)];
}

/** A drill has no command: its sandbox goes with it. */
function reversibleOf(changes: readonly Change[], command?: string): string {
  const worst = worstRisk(changes.map(({ risk }) => risk));
  const deleted = changes.filter(({ risk }) => risk === 'destructive');
  if (worst === 'destructive')
    return deleted.every(({ object }) => object.kind === 'PersistentVolumeClaim')
      ? 'Only by hand. All volumes are kept'
      : 'Not by drctl: what is deleted stays deleted';
  if (worst === 'opaque') return 'Not known: drctl cannot see the effects';
  const back = changes.filter((change) => hasWayBack(change)).length;
  if (back === 0) return 'Not by drctl';
  const what = back === changes.length ? 'this step' : `only ${back} of its ${changes.length} changes`;
  const deletes = changes.some(({ consequences = [] }) => consequences.some(({ effect }) => effect === 'deletes'));
  const text = deletes
    ? `What is deleted stays deleted, also if you undo ${what}`
    : `You can undo ${what}, but not what follows from it`;
  return command === undefined ? text : `${text}. Pause the run (Ctrl-C), and type: ${command}`;
}
