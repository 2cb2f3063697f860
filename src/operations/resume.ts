import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { digestOf } from '../model/digest.ts';
import { type Identity, stricterOf, type Target } from '../model/target.ts';
import { DrctlError } from '../model/errors.ts';
import type { Json } from '../model/json.ts';
import { isJsonObject } from '../model/json.ts';
import type { RunOpened } from '../model/journal.ts';
import { Drain } from '../engine/drain.ts';
import type { RunResult } from '../engine/runs/outcome.ts';
import { resumeRun } from '../engine/runs/resume.ts';
import { foldRun, type RunState } from '../journal/fold.ts';
import { compareRunbooks, outlineOf, frameDifferences } from '../runbook/compare.ts';
import { standingAnswers, type Consent } from './consent.ts';
import { parseText, type LoadedRunbook } from './load-runbook.ts';
import type { GivenImpact } from './impact.ts';
import { assertChoicesStay, halfRunCommands, lateEdits, newParameters } from './late-edits.ts';
import { openResumed } from './resumed-session.ts';
import { findRun } from './runs.ts';
import { backupReaders, driveRequestOf, type Overrides } from './session.ts';
import { assertNotCarriedOut } from './taken-back.ts';
import type { Toolbox } from './toolbox.ts';
import type { Runbook } from '../model/runbook.ts';
import { shortRun } from '../model/short-run.ts';
import { type Told, toldOf, toldSince, type ToldOfDisks } from '../model/told.ts';
import { pinnedParameters, pinnedRunbook, withDefaults } from './pinned-runbook.ts';

export interface ResumeCommand extends GivenImpact, ToldOfDisks {
  /** Absent: the one unfinished run on the target. */
  readonly run?: string;
  readonly target?: string;
  readonly takeOver: boolean;
  /** As in `SessionRequest`. */
  readonly manifestsAt?: string;
  readonly because?: string;
  readonly consent: Consent;
  readonly skip: Readonly<Record<string, string>>;
  readonly overrides?: Overrides;
  readonly drain?: Drain;
}

/** Goes on with a run, here, whoever began it. */
export async function resume(command: ResumeCommand, tools: Toolbox): Promise<RunResult> {
  const store = await tools.store();
  const id = await findRun(command.run, command.target, tools);
  const state = foldRun((await store.read(id)).lines);
  const opened = openedOf(id, state);
  assertNewImpact(id, opened, command);
  assertNotCarriedOut(id, state, command);
  const target = targetOfRun(opened, tools);
  const pinned = await pinnedRunbook(opened, store, tools);
  const now = runbookNow(opened, pinned, tools);
  const edit = { before: pinned.runbook, now: now.runbook };
  assertChoicesStay(id, edit, state);
  if (command.backup !== undefined) assertRestores(id, now.runbook, state, tools);
  const parameters = await pinnedParameters(opened, store);
  const manifestsAt = command.manifestsAt !== undefined && { manifestsAt: resolve(command.manifestsAt) };
  const request = {
    runbook: now.runbook,
    parameters: withDefaults(parameters, now.runbook),
    target,
    baseDir: baseDirOf(opened.options) ?? now.baseDir,
    userAgent: id,
    ...manifestsAt,
    ...toldOf(toldSince(opened, toldOf(command))),
    ...(command.impactAgo !== undefined && { impactAgo: command.impactAgo }),
  };
  const session = await openResumed(request, state, command, tools);
  try {
    const drive = await driveRequestOf(
      session,
      {
        drain: command.drain ?? new Drain(),
        standing: standingAnswers(target, command.consent, tools.driver().account),
        skip: command.skip,
        ...(command.overrides && { overrides: command.overrides }),
      },
      tools,
    );
    return await resumeRun({
      ...drive,
      run: id,
      takeOver: command.takeOver,
      runbookText: now.text,
      includes: now.includes,
      manifests: session.manifests,
      ...manifestsAt,
      ...newlyTold(opened, session),
      pinned: pinned.runbook,
      differences: [
        ...compareRunbooks(outlineOf(pinned.runbook), outlineOf(now.runbook)).map(
          (one) => `step ${one.step}: ${one.how}`,
        ),
        ...frameDifferences(pinned.runbook, now.runbook),
        ...newParameters(edit, parameters),
        ...halfRunCommands(edit, state, tools),
      ],
      tooLate: lateEdits(edit, state, parameters, tools),
      ...(command.because !== undefined && { because: command.because }),
    });
  } finally {
    await session.opened.close();
  }
}

export function openedOf(run: string, state: RunState): RunOpened {
  if (state.opened) return state.opened;
  throw new DrctlError('RunUnknown', 'user', `run ${run} was never opened`, { nextSteps: ['drctl runs'] });
}

/** The name may stand for another cluster by now: it was pinned again, or this is a colleague's configuration. Throws `WrongCluster`. */
export function targetOfRun({ run, target: was }: RunOpened, tools: Pick<Toolbox, 'targets'>): Target {
  const target = tools.targets.find(was.name);
  const now = target.pinned ?? was.identity;
  const places = [
    ['cluster', (one: Identity) => one.cluster.kubeSystemUid],
    ['Argo CD cluster', (one: Identity) => one.argocd?.kubeSystemUid],
    ['AWS account', (one: Identity) => one.aws && `${one.aws.account} in ${one.aws.region}`],
  ] as const;
  // an endpoint that was added since is none that the run has used
  const other = places.find(([, of]) => of(was.identity) !== undefined && of(was.identity) !== of(now));
  // another class in the configuration does not let flags answer for a run on production
  if (!other) return { ...target, class: stricterOf(target.class, was.class) };
  const [what, of] = other;
  const message = `run ${run} began on the ${what} ${of(was.identity) ?? ''}, but target "${was.name}" now names ${of(now) ?? 'none'}`;
  throw new DrctlError('WrongCluster', 'user', message, {
    exit: 'refused',
    nextSteps: [
      `see what the target names: drctl target check ${was.name}`,
      `if the old one is gone, end this run, and begin a new one: drctl abort ${run} --because REASON`,
    ],
  });
}

/** Steps that are done went by the time that was said; with another one, what they did might have been wrong. */
function assertNewImpact(run: string, opened: RunOpened, { impactAt }: GivenImpact): void {
  if (opened.impactAt === undefined || impactAt === undefined || impactAt === opened.impactAt) return;
  throw new DrctlError(
    'ImpactKnown',
    'user',
    `run ${run} goes by another time: the disaster began at ${opened.impactAt}`,
    {
      nextSteps: [
        'leave --incident-start out; which volume is right, --choose says',
        `or end this run: drctl abort ${run} --because REASON`,
        `then begin anew, with the name or the file of runbook ${opened.runbook.name}, and each --param that this run had: drctl run RUNBOOK --target ${opened.target.name} --incident-start TIME`,
      ],
    },
  );
}

/** A step that was left out stays out, so nothing would take the backup. */
function assertRestores(run: string, runbook: Runbook, { steps, opened }: RunState, tools: Toolbox): void {
  const restores = backupReaders(runbook, tools);
  if (restores.length === 0 || restores.some((id) => steps[id]?.end !== 'skipped')) return;
  throw new DrctlError('BadChoice', 'user', '--backup comes too late: this run has left its restore out', {
    nextSteps: [
      `end this run: drctl abort ${shortRun(run)} --because REASON`,
      `then begin anew, with the name or the file of runbook ${runbook.name}, and each --param that this run had: drctl run RUNBOOK --target ${opened?.target.name ?? ''} --backup NAME`,
    ],
  });
}

/** What the journal has not heard yet. */
function newlyTold(opened: RunOpened, now: Told): { readonly told?: Told } {
  const takenBack = Object.fromEntries(Object.keys(opened.choices ?? {}).map((claim) => [claim, '']));
  const told = toldOf({
    ...(now.impactAt !== undefined && opened.impactAt === undefined && { impactAt: now.impactAt }),
    ...(now.lostClusters &&
      digestOf(now.lostClusters) !== digestOf(opened.lostClusters ?? null) && { lostClusters: now.lostClusters }),
    ...(now.backup !== undefined && now.backup !== opened.backup && { backup: now.backup }),
    ...(digestOf(now.choices ?? {}) !== digestOf(opened.choices ?? {}) && {
      choices: { ...takenBack, ...now.choices },
    }),
  });
  return Object.keys(told).length === 0 ? {} : { told };
}

/** The files as they are now; where one is not here (another machine), the text that the run has pinned. */
function runbookNow(opened: RunOpened, pinned: LoadedRunbook, tools: Toolbox): LoadedRunbook {
  const [{ file }, dir] = [opened.runbook, baseDirOf(opened.options)];
  // a relative path was given in the directory where the run began
  const path = isAbsolute(file) || dir === undefined ? file : join(dir, basename(file));
  const text = tools.read(path);
  if (text === undefined) return pinned;
  const placed = (one: string): string => (isAbsolute(one) ? one : join(dirname(path), relative(dirname(file), one)));
  const includes = new Map(Object.entries(pinned.includes).map(([one, kept]) => [placed(one), kept]));
  return parseText(path, text, { ...tools, read: (one) => tools.read(one) ?? includes.get(one) });
}

/** Where relative paths of the run begin: the folder of a runbook that was shipped or moved is another one. */
export function baseDirOf(options: Json): string | undefined {
  const dir = isJsonObject(options) ? options['baseDir'] : undefined;
  return typeof dir === 'string' ? dir : undefined;
}
