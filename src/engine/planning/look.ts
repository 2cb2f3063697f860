import type { Action, Override, Planned, Situation } from '../../model/action.ts';
import type { Change, Item } from '../../model/change.ts';
import { isDrctlError, messageOf, DrctlError, RIGHTS_COMMAND } from '../../model/errors.ts';
import type { Json } from '../../model/json.ts';
import type { PlannedStep } from '../../model/plan.ts';
import { type Contexts, FINAL_COMMANDS, inPlace } from '../../model/in-context.ts';
import { shortRun } from '../../model/short-run.ts';
import { quoted } from '../../model/quote.ts';
import { withVolumesFlags } from '../../model/volumes-command.ts';
import type { Gate, Step } from '../../model/runbook.ts';
import type { Foresight } from '../../ports/foresight.ts';
import type { OwnCluster } from '../../model/target.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { CANNOT_SEE } from '../../ports/read-world.ts';
import { UNREADABLE } from '../../inventory/manifests.ts';
import { confined, namespaceActedOn } from './confined.ts';
import type { Environment, Expressions, Instance, NoValue } from './environment.ts';
import { namespacesEndedBy, type IncludedNamespaces } from './named-namespaces.ts';
import { type Told, toldOf } from '../../model/told.ts';

export interface PlanContext extends Told {
  readonly catalogue: ReadonlyMap<string, Action<ReadWorld>>;
  readonly expressions: Expressions;
  readonly world: ReadWorld;
  readonly foresight: Foresight;
  readonly target: string;
  /** By which kubectl reaches the cluster, and that of Argo CD. */
  readonly contexts?: Contexts;
  readonly runbook?: string;
  /** `drctl target rbac` with the runbook, the target and the parameters of this run. */
  readonly rightsCommand?: string;
  /** The target's, where it names any. */
  readonly namespaces?: readonly string[];
  readonly cluster?: OwnCluster;
  /** As in `Situation`. */
  readonly run?: string;
  readonly beside?: string;
  readonly named?: readonly string[];
  readonly included?: IncludedNamespaces;
  readonly baseDir: string;
  /** What people overrode in this run, by step; absent outside a run. */
  readonly overridesOf?: (step: string) => readonly Override[];
  /** As `justDone` in `Situation`, by step. */
  readonly justDoneIn?: (step: string) => readonly Change[];
  /** As `done` in `Situation`, by step. */
  readonly doneIn?: (step: string) => readonly Change[];
  readonly saved?: Situation['saved'];
  readonly synced?: Situation['synced'];
  readonly before?: Situation['before'];
  /** Hears of each step of a plan as soon as it was looked at. */
  readonly onStep?: (step: PlannedStep) => void;
}

/** What one look at a step found. `input` and `seen` are there when the action could look at all. */
export interface Look {
  readonly instance: Instance;
  readonly found:
    Planned | { readonly effect: 'unknown'; readonly waitsFor: readonly string[]; readonly because: string };
  readonly input?: Json;
  readonly seen?: unknown;
  /** A read failed: not the action's verdict, and worth another try. */
  readonly cannotSee?: DrctlError;
  /** It needs the cloud, and the target names none. */
  readonly lacksCloud?: true;
}

/** Observe and plan: the only way anything is known of a step, at first, while waiting and on resume. */
export async function lookAt(
  instance: Instance,
  env: Environment,
  out: PlanContext,
  only?: readonly string[],
): Promise<Look> {
  const scoped: Environment = instance.each ? { ...env, each: instance.each } : env;
  const rendered = out.expressions.render(instance.step.with, scoped);
  if ('waitsFor' in rendered) return { instance, found: withoutValue(rendered) };
  const action = actionOf(out.catalogue, instance.step.uses);
  const own = instance.step.about;
  const namespace = own === undefined ? { value: env.params['namespace'] } : out.expressions.render(own, env);
  if ('waitsFor' in namespace) return { instance, found: withoutValue(namespace) };
  const situation: Situation = {
    ...situationOf(instance, out),
    ...(typeof namespace.value === 'string' && namespace.value !== '' && { about: namespace.value }),
    ...(own === undefined && out.included && { included: namespacesEndedBy(action, out.included, out.catalogue) }),
    ...(out.included?.has('argocd/freeze') === true && { includesFreeze: true }),
  };
  const confines = { name: out.target, ...(out.namespaces && { namespaces: out.namespaces }) };
  const parsed = action.input.safeParse(rendered.value);
  if (!parsed.success)
    return {
      instance,
      found: {
        effect: 'blocked',
        because: `its input is not valid: ${parsed.error.issues.map((issue) => `${issue.path.join('.')}: ${issue.message}`).join('; ')}`,
        next: [`see what it takes: drctl action show ${instance.step.uses}`],
      },
    };
  try {
    const seen = await action.observe(rendered.value, out.world, situation, only);
    return {
      instance,
      input: rendered.value,
      seen,
      found: confined(action.plan(rendered.value, seen, situation), confines, namespaceActedOn(action, rendered.value)),
    };
  } catch (error) {
    if (!isDrctlError(error) || error.blame === 'tool')
      return { instance, input: rendered.value, found: faulty(error) };
    if (error.code === CANNOT_SEE)
      return {
        instance,
        input: rendered.value,
        found: refusalOf(error, out),
        cannotSee: error,
      };
    const lacks = error.code === 'NotConfigured' && { lacksCloud: true as const };
    return { instance, input: rendered.value, found: refusalOf(error, out), ...lacks };
  }
}

/** It blocks this step and ends no run: the steps that protect data do not wait for a fault in a later one (promise 4). */
function faulty(error: unknown): Planned {
  return {
    effect: 'blocked',
    because: `a fault of drctl: ${messageOf(error)}`,
    next: ['leave this step out with --skip, do it by hand, and report the fault with this message'],
    lasting: true,
  };
}

/** Codes of what is wrong with the files that a step reads: what they say, or that they are not there. */
const IN_FILES = new Map<string, true | 'files'>([
  [UNREADABLE, true],
  ['FilesUnreadable', 'files'],
  ['NoManifests', 'files'],
]);

function refusalOf(error: DrctlError, { target }: Pick<PlanContext, 'target'>): Planned {
  const lasting = IN_FILES.get(error.code);
  const advice = lasting
    ? 'mend that file or folder, and try again'
    : `see what can be reached, and as whom: drctl target check ${target}`;
  const next = error.nextSteps.length > 0 ? error.nextSteps : [advice];
  return { effect: 'blocked', because: messageOf(error), next, ...(lasting && { lasting }) };
}

/** The input as far as it is known now: enough to say at most what a step would touch. */
export function inputOf(instance: Instance, env: Environment, out: PlanContext): { input?: Json } {
  const rendered = out.expressions.render(instance.step.with, instance.each ? { ...env, each: instance.each } : env);
  if ('waitsFor' in rendered) return {};
  return actionOf(out.catalogue, instance.step.uses).input.safeParse(rendered.value).success
    ? { input: rendered.value }
    : {};
}

/** Where a step stands, and what people have told it. */
export function situationOf(instance: Instance, out: PlanContext): Situation {
  const { justDoneIn, doneIn } = out;
  return {
    address: `${out.target}/${instance.id}`,
    target: out.target,
    endpoint: instance.step.at,
    baseDir: out.baseDir,
    ...(out.runbook !== undefined && { runbook: out.runbook }),
    ...(out.cluster && { cluster: out.cluster }),
    ...(out.run !== undefined && { run: out.run }),
    ...(out.beside !== undefined && { beside: out.beside }),
    ...(out.named && { named: out.named }),
    ...toldOf(out),
    ...(out.overridesOf && { overrides: out.overridesOf(instance.id) }),
    ...(out.before && { before: out.before }),
    ...(out.saved && { saved: out.saved }),
    ...(out.synced && { synced: out.synced }),
    ...(doneIn && { done: () => doneIn(instance.id) }),
    ...(justDoneIn && { justDone: () => justDoneIn(instance.id) }),
  };
}

export function actionOf(catalogue: ReadonlyMap<string, Action<ReadWorld>>, name: string): Action<ReadWorld> {
  const action = catalogue.get(name);
  if (!action)
    throw new DrctlError('UnknownAction', 'user', `there is no action "${name}"`, { nextSteps: ['drctl action list'] });
  return action;
}

/** What a plan says of a step whose input, condition or keys are not known. */
export function withoutValue({ waitsFor, fails }: NoValue): Look['found'] {
  if (fails === undefined) return { effect: 'unknown', waitsFor, because: `needs what ${waitsFor.join(', ')} gives` };
  return {
    effect: 'blocked',
    because: `an expression of this step fails: ${fails}`,
    next: ['give the parameters that it reads, in a new run; or leave this step out with --skip'],
    lasting: true,
  };
}

/** A look as the plan shows it. */
export function plannedStepOf(look: Look, out: PlanContext): PlannedStep {
  const { step, id } = look.instance;
  const { found } = look;
  const placed = (text: string): string => text.replace(FINAL_COMMANDS, (command) => asTyped(command, step, id, out));
  // what an item waits for is shown when the wait ends in a question
  const withPlace = (item: Item): Item =>
    item.ready === 0 && item.because !== undefined ? { ...item, because: placed(item.because) } : item;
  const base = {
    id,
    phase: step.phase,
    title: step.title,
    uses: step.uses,
    effect: found.effect,
    because: 'because' in found && found.because !== undefined ? placed(found.because) : '',
    items: found.effect === 'changes' ? found.items.map(withPlace) : [],
    ...('mind' in found && found.mind !== undefined && { mind: placed(found.mind) }),
    ...('ifNo' in found && found.ifNo !== undefined && { ifNo: asTyped(found.ifNo, step, id, out) }),
    ...('lost' in found && found.lost !== undefined && { lost: found.lost }),
    ...('wrong' in found && found.wrong !== undefined && { wrong: found.wrong }),
    ...(step.gate && { gate: gateNameOf(step.gate) }),
    ...(step.until !== undefined && { hold: step.until }),
    ...(actionOf(out.catalogue, step.uses).recovers && { recovers: true as const }),
    ...((protects(look, out) || failsToProtect(look, out)) && { protects: true as const }),
    ...('next' in found && found.next.length > 0 && { next: found.next.map((one) => asTyped(one, step, id, out)) }),
    ...('lasting' in found && found.lasting && { lasting: found.lasting }),
    ...('isPartial' in found && found.isPartial && { isPartial: found.isPartial }),
    ...('guards' in found && found.guards && { guards: found.guards }),
    ...('foreseen' in found && found.foreseen && { foreseen: found.foreseen }),
    ...('afterYes' in found && found.afterYes && { afterYes: found.afterYes }),
  };
  if (found.effect === 'unknown')
    return {
      ...base,
      until: found.waitsFor.at(-1) ?? '',
      envelope: look.input === undefined ? [] : touchesOf(look, out),
    };
  if ('evidence' in found && found.evidence) return { ...base, evidence: found.evidence };
  return base;
}

/** An action knows neither its step nor how the target is called on the command line, and a person may paste it where another context is current. */
export function asTyped(next: string, { at }: Step, id: string, out: PlanContext): string {
  const text = inPlace(withVolumesFlags(next.replace(' STEP ', ` ${quoted(id)} `), out), at, out.contexts);
  const abort = `drctl abort ${out.run === undefined ? 'RUN' : shortRun(out.run)}`;
  // a run is told its incident start only once
  const anew = `. That needs a new run, with --incident-start TIME. End this one first: ${abort} --because REASON`;
  return text
    .replace(RIGHTS_COMMAND, (found) => out.rightsCommand ?? found)
    .replace('drctl abort RUN', abort)
    .replace(/: --incident-start TIME$/, (found) =>
      out.run === undefined || out.impactAt === undefined ? found : anew,
    );
}

/** What an action establishes that keeps data from harm, or harm from data. */
const PROTECTION: ReadonlySet<string> = new Set([
  ...['retain', 'protect', 'snapshot', 'mark', 'freeze', 'suspension', 'backups-kept'],
]);

export function isProtection({ establishes }: Action<ReadWorld>): boolean {
  return establishes !== undefined && PROTECTION.has(establishes);
}

/** Like a protection, it waits for no other step: each second more lets clients write to wrong volumes. */
export function stopsWriters({ uses }: Pick<Step, 'uses'>): boolean {
  return uses === 'kube/stop';
}

/** Whether a step protects, once its turn has come. */
export function isProtecting(instance: Instance, env: Environment, out: PlanContext): boolean {
  return protects({ instance, ...inputOf(instance, env, out) }, out);
}

function protects({ instance, input }: Pick<Look, 'instance' | 'input'>, out: PlanContext): boolean {
  const action = actionOf(out.catalogue, instance.step.uses);
  return isProtection(action) && input !== undefined && (action.mayProtect?.(input) ?? true);
}

/** Its input is not valid, or an expression fails. The run must still say that this protection is missing. */
function failsToProtect({ instance, input, found }: Look, out: PlanContext): boolean {
  return found.effect === 'blocked' && input === undefined && isProtection(actionOf(out.catalogue, instance.step.uses));
}

/** The step's upper bound; empty while its input is not known. */
export function touchesOf(look: Look, out: PlanContext): ReturnType<Action<ReadWorld>['touches']> {
  return look.input === undefined ? [] : actionOf(out.catalogue, look.instance.step.uses).touches(look.input);
}

export function gateNameOf(gate: Gate): 'confirm' | 'type-target' | 'checklist' | 'choose' {
  if (gate.choose) return 'choose';
  if (gate.confirm === 'type-target') return 'type-target';
  return gate.checklist ? 'checklist' : 'confirm';
}

/** It only sets policy Retain. No run ever sets that back, so such a step cannot be in the way of another run, and needs no Lease. */
export function onlyKeeps({ uses }: { readonly uses: string }): boolean {
  return uses === 'pv/retain' || uses === 'snapshot/retain';
}
