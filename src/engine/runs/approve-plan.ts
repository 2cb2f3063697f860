import { hasWayBack } from '../../changes/index.ts';
import { counted } from '../../model/counted.ts';
import type { Json } from '../../model/json.ts';
import { changesOf, stepsOf, type Plan, type PlannedStep } from '../../model/plan.ts';
import type { Card } from '../../model/question.ts';
import type { Identity } from '../../model/target.ts';
import { carriedNote } from './carried-run.ts';
import type { RunContext } from '../steps/run-context.ts';
import { newServers } from '../cluster/identity.ts';
import { doesOf } from '../questions/card.ts';
import type { Ask } from '../questions/question.ts';
import { differencesOf } from '../planning/reviewed.ts';

/** A server URL that was not pinned is asked about: when a run is opened, and when it is resumed from elsewhere. */
export async function knownServers(
  identity: Identity,
  context: Pick<RunContext, 'asker' | 'target'>,
): Promise<boolean> {
  const servers = newServers(context.target, identity);
  return (
    servers.length === 0 || context.asker.agrees(newServerQuestion(servers, context.target.name), 'nothing was done')
  );
}

interface Outlook {
  readonly blocked: readonly PlannedStep[];
  /** What would run before the blocked steps are asked about. */
  readonly protection: readonly PlannedStep[];
}

/** One question about the whole plan. Nothing to do is no question, unless a command would run to check that, or the run came from an archive. */
export async function approvePlan(
  plan: Plan,
  context: RunContext,
  { reviewed, ...outlook }: Outlook & { readonly reviewed?: Plan | undefined },
): Promise<boolean> {
  const isIdle = stepsOf(plan).every((step) => step.effect === 'satisfied' && step.opaqueChecks === undefined);
  if (isIdle && context.recorder.state.carriedTo === 0) return true;
  const subject = reviewed ?? plan;
  // Nothing is approved unseen: the host lays out what the question is about.
  context.host.tell({ code: 'run.planned', level: 'info', data: { plan: subject as unknown as Json } });
  const moved = reviewed !== undefined && reviewed.digest !== plan.digest;
  const question = planQuestion(subject, context, moved ? plan : undefined, outlook);
  if (!(await context.asker.agrees(question, 'the plan was declined; nothing was done'))) return false;
  if (!isEmpty(plan)) await context.lease.hold();
  return true;
}

/** `moved`: the plan as it is now, where the one that was reviewed is another. */
function planQuestion(
  plan: Plan,
  context: Pick<RunContext, 'target' | 'runbook' | 'recorder' | 'skip'>,
  moved: Plan | undefined,
  outlook: Outlook,
): Ask {
  const differences = moved ? differencesOf(plan, moved) : [];
  const note = moved
    ? ` Something has changed since that plan was reviewed; what differs asks again at its step:\n${differences.map((one) => `  ${one}`).join('\n')}`
    : '';
  return {
    kind: 'confirm',
    about: { plan: plan.digest, ...(moved && { now: moved.digest }) },
    text: `${notYet(outlook)}${leftOutText(context.skip)}Start this on ${context.target.name}?${carriedNote(context.recorder.state)}${note}`,
    card: planCard(plan, context.target.name, differences),
    approves: plan.phases,
    answeredBy: ['confirm'],
  };
}

function leftOutText(skip: RunContext['skip']): string {
  const steps = Object.keys(skip);
  return steps.length === 0 ? '' : `LEFT OUT: ${steps.join(', ')}. Later steps may need that. `;
}

function notYet({ blocked: [first, ...more], protection }: Outlook): string {
  if (!first) return '';
  const others = more.length === 0 ? '' : ` (and ${counted(more.length, 'more step')})`;
  const protects = protection.length > 0;
  return `This run ${protects ? 'can protect, not yet recover' : 'cannot finish yet'}: ${first.title} is blocked: ${first.because}${others}. If you say yes, drctl ${protects ? 'protects what it can, and then ' : ''}stops at that step. When the step is no longer blocked, drctl goes on with the whole plan. `;
}

function planCard(plan: Plan, target: string, differences: readonly string[]): Card {
  const identity = plan.target.identity;
  return {
    title: plan.runbook.name,
    where: [
      { name: 'target', value: `${target} (${plan.target.class})` },
      { name: 'cluster', value: identity?.cluster.kubeSystemUid ?? 'not read' },
      { name: 'account', value: identity?.aws ? `${identity.aws.account}, ${identity.aws.region}` : 'no AWS endpoint' },
    ],
    what: Object.entries(plan.summary.byRisk).flatMap(([risk, count]) =>
      count > 0 ? [{ label: risk, count, risk: risk as keyof Plan['summary']['byRisk'] }] : [],
    ),
    does: [
      ...doesOf(stepsOf(plan).flatMap((step) => changesOf(step))),
      ...stepsOf(plan).flatMap(({ opaqueChecks = [] }) => opaqueChecks.map((one) => `Runs as a check: ${one}`)),
    ],
    details: [
      ...differences,
      ...stepsOf(plan)
        .filter((step) => step.effect !== 'satisfied')
        .map((step) => `${step.id}: ${effectText(step)}`),
    ],
    evidence: [],
    reversible: reversibleOf(plan),
    whenNo: 'Changes nothing',
  };
}

function reversibleOf(plan: Plan): string {
  if (plan.summary.destructive > 0) return 'Not all of it: what is deleted stays deleted';
  const steps = stepsOf(plan).filter(({ effect }) => effect !== 'satisfied');
  const isFinal = steps.every((step) => step.effect === 'changes' && !changesOf(step).some((one) => hasWayBack(one)));
  return isFinal ? 'Not by drctl' : 'drctl undo, step by step; the report says how to undo the rest';
}

function newServerQuestion(servers: readonly string[], target: string): Ask {
  return {
    kind: 'moved',
    about: { servers, target },
    text: `${servers.join(', ')} is not an access path that was pinned for ${target}, but the cluster behind it is the pinned one. Use it?`,
  };
}

/** One line a step: what is not known yet is named by what it waits for, and told whole in the plan. */
function effectText(step: PlannedStep): string {
  const changes = changesOf(step).length;
  if (step.effect === 'unknown') return step.until === undefined ? 'known at its turn' : `known after ${step.until}`;
  if (step.effect === 'changes' && changes > 0) return counted(changes, 'change');
  return `${step.effect}, ${step.because}`;
}

/** Nothing to do: no Lease is taken for that. */
export function isEmpty(plan: Pick<Plan, 'phases'>): boolean {
  return stepsOf(plan).every((step) => step.effect === 'satisfied');
}
