import type { Guard } from './action.ts';
import type { Change, Item, Risk, Scope } from './change.ts';
import type { Digest } from './digest.ts';
import type { Evidence } from './question.ts';
import type { Identity, TargetClass } from './target.ts';

/** What a plan says of a step. */
export type EffectName = 'satisfied' | 'changes' | 'blocked' | 'unknown';

export interface PlannedStep {
  /** `rebind`, or `rebind[kafka]` under `forEach`. */
  readonly id: string;
  readonly phase: string;
  readonly title: string;
  readonly uses: string;
  readonly effect: EffectName;
  readonly because: string;
  /** What it found to be wrong, for the first lines of the plan. */
  readonly wrong?: string;
  /** Data that will not be there, whatever is done. */
  readonly lost?: string;
  /** What to know of it: before it is approved, or where it has nothing to do. */
  readonly mind?: string;
  /** What a person can do instead, after a no at its gate. */
  readonly ifNo?: string;
  readonly items: readonly Item[];
  /** For `unknown`: until which step, and at most what. */
  readonly until?: string;
  readonly envelope?: readonly Scope[];
  /** For `unknown`: it has nothing to do now, and the steps before it only protect or hold. */
  readonly looksDone?: true;
  /** For `satisfied`: a person leaves it out, whatever it would have to do. */
  readonly leftOut?: true;
  readonly evidence?: readonly Evidence[];
  /** For `blocked`: see `Planned`. */
  readonly lasting?: true | 'files' | 'name';
  /** Other steps can give it more to do. */
  readonly isPartial?: true;
  /** For `blocked`: what to type, or who can help. */
  readonly next?: readonly string[];
  /** For `blocked`: what stands in the way. */
  readonly guards?: readonly Guard[];
  /** For `blocked`, and `unknown` that was: Changes that are not planned yet, but whose permissions are asked about now. */
  readonly foreseen?: readonly Change[];
  /** For `blocked` by questions alone: what a yes lets it do. */
  readonly afterYes?: readonly Item[];
  /** Opaque checks (a command) that are approved with the step. */
  readonly opaqueChecks?: readonly string[];
  readonly gate?: 'confirm' | 'type-target' | 'checklist' | 'choose';
  readonly hold?: string;
  /** It keeps data from harm, or harm from data: it runs first where later steps lack something. */
  readonly protects?: true;
  /** Its action brings data back. */
  readonly recovers?: true;
}

export interface PlannedPhase {
  readonly id: string;
  readonly title: string;
  readonly part?: string;
  readonly needs: readonly string[];
  readonly steps: readonly PlannedStep[];
}

/** A permission that the plan needs and the caller was found not to have. */
export interface MissingPermission {
  readonly step: string;
  readonly permission: string;
  readonly reason: string;
}

/** The reason of a missing permission begins so where its review has failed. Nobody has refused it. */
export const NOT_ASKED = 'cannot be asked: ';

/** The reason where no right is missing, but a CustomResourceDefinition. */
export const NOT_SERVED = 'the cluster does not serve that kind. Install its definition and its operator first';

/** The Lease `drctl` in kube-system, which keeps runs apart that are kept in different places: in no count and no digest. */
export interface PlannedLease {
  /** `unavailable`: not permitted, or not served; then only the store keeps a second run away. */
  readonly is: 'free' | 'held' | 'unavailable';
  /** The run that holds it. */
  readonly by?: string;
  readonly because: string;
}

export interface Plan {
  readonly v: 1;
  readonly drctl: string;
  /** Plans that were saved by earlier versions have no title. */
  readonly runbook: { readonly name: string; readonly title?: string; readonly digest: Digest };
  readonly parameters: Digest;
  readonly target: { readonly name: string; readonly class: TargetClass; readonly identity?: Identity };
  readonly impactAt?: string;
  readonly phases: readonly PlannedPhase[];
  readonly missing: readonly MissingPermission[];
  readonly summary: PlanSummary;
  /** Absent where nothing is to be done. */
  readonly lease?: PlannedLease;
  /** Over everything above but the Lease; two plans with one digest propose the same. */
  readonly digest: Digest;
  /** Only in a run: a review of a permission was too slow, so `missing` may lack it. */
  readonly hasOpenReviews?: true;
}

export interface PlanSummary {
  readonly changes: number;
  readonly byRisk: Readonly<Record<Risk, number>>;
  readonly destructive: number;
  /** Objects that controllers delete, or may delete, because of the Changes. */
  readonly followed: number;
  readonly blocked: number;
  readonly unknown: number;
}

export function stepsOf(plan: Pick<Plan, 'phases'>): PlannedStep[] {
  return plan.phases.flatMap((phase) => [...phase.steps]);
}

/** Whether a person has to expect work, or a question, of it. */
export function isOpen({ effect, looksDone }: Pick<PlannedStep, 'effect' | 'looksDone'>): boolean {
  return effect !== 'satisfied' && !looksDone;
}

export function changesOf(step: Pick<PlannedStep, 'items'>): Change[] {
  return step.items.flatMap((item) => [...item.changes]);
}

/** What a person should know of a step before they approve the plan. Behind other steps, only the warning of a block or of a wait for an unknown name still holds. */
export function warningOf({ effect, mind, next, guards, lasting }: PlannedStep): string | undefined {
  return effect === 'changes' || (effect === 'unknown' && (next ?? guards ?? lasting) !== undefined) ? mind : undefined;
}
