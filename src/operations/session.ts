import { resolve } from 'node:path';
import type { Change } from '../model/change.ts';
import { DrctlError, isDrctlError } from '../model/errors.ts';
import type { JsonObject } from '../model/json.ts';
import type { Answer, Question } from '../model/question.ts';
import type { Runbook } from '../model/runbook.ts';
import type { Target } from '../model/target.ts';
import { expressionsOf } from '../engine/planning/cel.ts';
import type { Drain } from '../engine/drain.ts';
import type { DriveRequest } from '../engine/runs/drive.ts';
import type { SourceFile } from '../ports/read-world.ts';
import { baseOf, environmentOf, instancesOf } from '../engine/planning/environment.ts';
import { actionOf } from '../engine/planning/look.ts';
import { movedManifests, withoutOldPlace } from './moved-manifests.ts';
import { savedEarlier } from './saved-earlier.ts';
import { assertRegion } from './region.ts';
import { impactByTarget, type GivenImpact, type ImpactByTarget } from './impact.ts';
import type { OpenWorld, Toolbox } from './toolbox.ts';
import { type Told, toldOf, type ToldOfDisks, toldSince } from '../model/told.ts';

/** One runbook on one target, opened: what plan, run and resume share. */
export interface Session extends Told {
  readonly runbook: Runbook;
  readonly parameters: JsonObject;
  readonly target: Target;
  readonly opened: OpenWorld;
  /** Path to text of every manifest file, as pinned for this session. */
  readonly manifests: Readonly<Record<string, string>>;
  readonly baseDir: string;
  /** PersistentVolumes that other runs have saved. */
  readonly savedEarlier: readonly JsonObject[];
  /** What a person should know of the times in it. */
  readonly warning?: string;
  /** Who we are, where that is not to be asked again. */
  readonly caller?: Awaited<ReturnType<OpenWorld['world']['caller']>>;
}

export interface SessionRequest extends GivenImpact, ToldOfDisks {
  readonly runbook: Runbook;
  readonly parameters: JsonObject;
  readonly target: Target;
  readonly baseDir: string;
  /** The id of the run, where there is one. */
  readonly userAgent?: string;
  /** Manifests as a run has pinned them, by path: they go before the files. */
  readonly pinned?: Readonly<Record<string, string>>;
  /** Where the manifests lie on this machine. It stands for the path that the steps name, or for the directory that has all their paths. */
  readonly manifestsAt?: string;
  /** The incident start and the region were checked when the run began, and cannot be now. The caller stays unknown. */
  readonly isUnchecked?: true;
}

/** Opens the world and reads every manifest once: what was read is what is planned, shown, pinned and applied. */
export async function openSession(request: SessionRequest, tools: Toolbox): Promise<Session> {
  assertBackupIsUsed(request, tools);
  assertChoicesAreRead(request, tools);
  const asked = {
    cluster: request.target.pinned?.cluster.kubeSystemUid,
    run: request.userAgent,
    now: tools.clock.now(),
  };
  const saved = await savedEarlier(asked, await tools.store());
  const paths = manifestPaths(request, tools);
  const pinned = new Map<string, string>(Object.entries(request.pinned ?? {}));
  const opened = await tools.openWorld(request.target, {
    pinned,
    ...(request.userAgent !== undefined && { userAgent: request.userAgent }),
  });
  const session = {
    runbook: request.runbook,
    parameters: request.parameters,
    target: request.target,
    opened,
    baseDir: request.baseDir,
    savedEarlier: saved,
    ...(request.isUnchecked && { caller: {} }),
    ...toldSince({}, request),
  };
  let impact: ImpactByTarget = {};
  try {
    if (!request.isUnchecked) {
      impact = await impactByTarget(request, opened.world);
      await assertRegion(request.target.name, opened.world);
    }
    for (const file of await manifestsOf(request, paths, opened.world)) pinned.set(file.path, file.text);
  } catch (error) {
    await opened.close();
    throw error;
  }
  if (impact.warning !== undefined)
    tools.host.tell({ code: 'warning', level: 'warning', data: { because: impact.warning } });
  const { manifestsAt } = request;
  const moved = manifestsAt !== undefined && {
    opened: { ...opened, world: withoutOldPlace(opened.world, paths, [...pinned.keys()], manifestsAt) },
  };
  return { ...session, ...moved, manifests: Object.fromEntries(pinned), ...impact };
}

/** The ids of the steps that follow `--backup`. */
export function backupReaders({ phases }: Runbook, { actions }: Pick<Toolbox, 'actions'>): string[] {
  return phases.flatMap(({ steps }) =>
    steps.flatMap(({ id, uses }) => (actionOf(actions, uses).readsBackup ? id : [])),
  );
}

/** A flag that nothing reads must not seem to have been followed. */
function assertBackupIsUsed({ backup, runbook }: SessionRequest, tools: Toolbox): void {
  if (backup === undefined || backupReaders(runbook, tools).length > 0) return;
  throw new DrctlError('BadChoice', 'user', `--backup ${backup}: no step of ${runbook.name} restores from Velero`, {
    nextSteps: ['leave --backup out, or take a runbook with velero/restore: drctl runbook list'],
  });
}

async function manifestsOf(
  { manifestsAt }: SessionRequest,
  paths: readonly string[],
  world: OpenWorld['world'],
): Promise<readonly SourceFile[]> {
  if (manifestsAt !== undefined) return movedManifests(paths, manifestsAt, world);
  return (await Promise.all(paths.map((path) => filesAt(path, world)))).flat();
}

/** What cannot be read pins nothing: its step is blocked and says so, and volumes are protected all the same. */
async function filesAt(path: string, world: OpenWorld['world']): Promise<readonly SourceFile[]> {
  try {
    return await world.files(path);
  } catch (error) {
    if (isDrctlError(error, 'FilesUnreadable') || isDrctlError(error, 'ManifestUnreadable')) return [];
    throw error;
  }
}

/** Each step with its input; undefined where that is not known before the run. */
function inputsOf(request: SessionRequest, tools: Pick<Toolbox, 'actions'>) {
  const expressions = expressionsOf(request.runbook);
  const env = environmentOf(request.parameters, request.target, request.impactAt);
  return request.runbook.phases
    .flatMap((phase) => [...phase.steps])
    .flatMap((step) => {
      const action = actionOf(tools.actions, step.uses);
      if (!action.manifests && !action.recovers) return [];
      const instances = instancesOf(step, env, expressions);
      if ('waitsFor' in instances) return [{ action, input: undefined }];
      return instances.map((instance) => {
        const rendered = expressions.render(step.with, instance.each ? { ...env, each: instance.each } : env);
        const isKnown = !('waitsFor' in rendered) && action.input.safeParse(rendered.value).success;
        return { action, input: isKnown ? rendered.value : undefined };
      });
    });
}

/** Absolute paths of what the steps' actions say they read, as far as their input is known before the run. */
function manifestPaths(request: SessionRequest, tools: Pick<Toolbox, 'actions'>): string[] {
  const paths = inputsOf(request, tools).flatMap(({ action, input }) =>
    input === undefined ? [] : (action.manifests?.(input) ?? []),
  );
  return [...new Set(paths.map((path) => resolve(request.baseDir, path)))];
}

/** Each step reads the choices of its own namespace. So no step would notice one whose namespace is mistyped. */
function assertChoicesAreRead(request: SessionRequest, tools: Pick<Toolbox, 'actions'>): void {
  const claims = Object.keys(toldSince({}, request).choices ?? {});
  const steps =
    claims.length === 0 ? [] : inputsOf(request, tools).filter(({ action }) => action.recovers !== undefined);
  if (steps.length === 0 || steps.some(({ input }) => input === undefined)) return;
  const namespaces = [...new Set(steps.flatMap(({ action, input = null }) => action.recovers?.(input) ?? []))];
  const stray = claims.find((claim) => !namespaces.some((namespace) => claim.startsWith(`${namespace}/`)));
  if (stray === undefined) return;
  throw new DrctlError('BadChoice', 'user', `--choose ${stray}: this run recovers only ${namespaces.join(', ')}`, {
    nextSteps: [`name a claim of ${namespaces.length === 1 ? 'that namespace' : 'one of these'}`],
  });
}

/** `--override GUARD:OBJECT`, repeated, with the one `--because`. */
export interface Overrides {
  readonly guards: readonly string[];
  readonly because: string;
}

export interface DriveOptions {
  readonly drain: Drain;
  readonly standing: (question: Question) => Answer | undefined;
  readonly skip: Readonly<Record<string, string>>;
  readonly overrides?: Overrides;
  readonly untilPhase?: string;
}

/** With a mistyped name the step would run. Throws `UnknownStep`. */
export function assertSteps(names: readonly string[], { runbook, parameters, target, impactAt }: Session): void {
  const steps = runbook.phases.flatMap((phase) => phase.steps);
  const refusal = (name: string, what: string, known: readonly { readonly id: string }[]): DrctlError =>
    new DrctlError('UnknownStep', 'user', `--skip ${name}: ${what}`, {
      nextSteps: [`name one of these: ${known.map(({ id }) => id).join(', ')}`],
    });
  for (const name of names) {
    const step = steps.find(({ id }) => id === baseOf(name));
    if (!step) throw refusal(name, `${runbook.name} has no such step`, steps);
    if (name === step.id) continue;
    const keyed = instancesOf(step, environmentOf(parameters, target, impactAt), expressionsOf(runbook));
    if (!('waitsFor' in keyed) && !keyed.some(({ id }) => id === name))
      throw refusal(name, `${step.id} has no such key`, keyed);
  }
}

/** What the engine is given to drive this session. */
export async function driveRequestOf(session: Session, options: DriveOptions, tools: Toolbox): Promise<DriveRequest> {
  assertSteps(Object.keys(options.skip), session);
  const driver = tools.driver();
  const caller = session.caller ?? (await session.opened.world.caller());
  return {
    runbook: session.runbook,
    parameters: session.parameters,
    target: session.target,
    drctl: tools.version,
    store: await tools.store(),
    driver: { ...driver, ...caller },
    operator: driver.account,
    interactive: tools.interactive,
    host: tools.host,
    world: session.opened.world,
    door: session.opened.door,
    clock: tools.clock,
    drain: options.drain,
    catalogue: tools.actions,
    kinds: tools.kinds,
    expressions: expressionsOf(session.runbook),
    checker: tools.checkerFor(session.opened.world),
    assertAllowed: (change: Change) => tools.assertAllowed(change),
    foresight: tools.foresight,
    prover: tools.prover,
    standing: options.standing,
    baseDir: session.baseDir,
    savedEarlier: session.savedEarlier,
    skip: options.skip,
    ...(options.overrides && {
      given: { guards: new Set(options.overrides.guards), because: options.overrides.because },
    }),
    ...toldOf(session),
    ...(options.untilPhase !== undefined && { untilPhase: options.untilPhase }),
  };
}
