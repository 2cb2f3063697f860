import { readFileSync } from 'node:fs';
import { DrctlError, messageOf } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { quoted } from '../model/quote.ts';
import { shortRun } from '../model/short-run.ts';
import type { Target } from '../model/target.ts';
import type { RunResult } from '../engine/runs/outcome.ts';
import { Drain } from '../engine/drain.ts';
import { foldRun } from '../journal/fold.ts';
import type { Consent, ScenarioAnswers } from '../operations/consent.ts';
import { loadRunbook, parametersFor, type LoadedRunbook } from '../operations/load-runbook.ts';
import { resume } from '../operations/resume.ts';
import { keepsVolumes, run } from '../operations/run.ts';
import { withWayToKeep } from '../operations/way-to-protect.ts';
import type { GivenImpact } from '../operations/impact.ts';
import { findRun } from '../operations/runs.ts';
import type { Toolbox } from '../operations/toolbox.ts';
import { scenarioAt, scenarioParameters } from './broken-scenario.ts';
import { showAway } from './away-page.ts';
import { chooseHost, useColour, widthOf, type ChosenHost, type HostChoice } from './host-of.ts';
import { outlineOf } from './hosts/outline.ts';
import { exitCode } from './report-error.ts';
import { runJson } from './render/json.ts';
import { labelOfTarget } from './render/words.ts';
import type { ResultHeads } from './render/result.ts';
import {
  toldOfDisks,
  type DiskFlags,
  consentOf,
  givenParameters,
  impactOf,
  overridesOf,
  parametersFile,
  requireBecause,
  skipOf,
  targetOf,
  type ParameterFlags,
} from './session-flags.ts';
import { withPlace } from './render/command.ts';
import { listenToSignals } from './signals.ts';
import { offerResume } from './offer-resume.ts';
import { localStateWarning } from './state-warning.ts';
import { notifyAt, wire } from './wire.ts';
import { printable } from './render/printable.ts';

export interface CommonFlags extends DiskFlags {
  readonly config?: string | undefined;
  readonly state?: string | undefined;
  readonly json: boolean;
  readonly progress: HostChoice['progress'];
  readonly target?: string | undefined;
  readonly notify?: string | undefined;
  readonly yes: boolean;
  readonly 'yes-on'?: readonly string[] | undefined;
  readonly because?: string | undefined;
  readonly skip?: readonly string[] | undefined;
  readonly override?: readonly string[] | undefined;
  readonly 'incident-start'?: string | undefined;
}

interface RunFlags extends CommonFlags, ParameterFlags {
  readonly plan?: string | undefined;
  readonly until?: string | undefined;
  readonly alongside?: string | undefined;
}

export async function runCommand(name: string, flags: RunFlags): Promise<void> {
  await withTools(
    flags,
    (tools) => {
      // A wrong file is wrong on every target: its problems come first.
      loadRunbook(name, tools);
      return targetOf(flags.target, tools);
    },
    async (tools, target, drain, chosen) => {
      const local = localStateWarning(target, flags.state);
      if (local !== undefined) chosen.host.tell({ code: 'warning', level: 'warning', data: { because: local } });
      const loaded = loadRunbook(name, tools);
      const scenario = scenarioAt(target, flags);
      const given = { ...scenarioParameters(scenario, loaded.runbook.name), ...givenParameters(flags) };
      const turnedAway = (error: unknown): never => {
        throw keepsVolumes(loaded.runbook, tools) ? withWayToKeep(error, target, given['namespace'] ?? '') : error;
      };
      const checked = <T>(read: () => T): T => {
        try {
          return read();
        } catch (error) {
          return turnedAway(error);
        }
      };
      const parameters = () => checked(() => parametersFor(loaded.runbook, given, parametersFile(flags)));
      const typed = {
        runbook: loaded.runbook.name,
        target: target.name,
        parameters: (flags.param ?? flags['params-file']) === undefined ? undefined : parameters(),
        ignored: (['incident-start', 'until', 'plan'] as const).flatMap((one) => (flags[one] ? `--${one}` : [])),
      };
      const begun =
        flags.alongside === undefined ? await offerResume(typed, tools, chosen).catch(turnedAway) : undefined;
      if (begun !== undefined) return continueRun(begun, { ...flags, ...AS_IT_WAS }, { tools, target, drain, chosen });
      const values = typed.parameters ?? parameters();
      const impact = checked(() => giveImpact(flags['incident-start'], target, tools, scenario?.impactAt));
      chosen.expect(outlineOf(loaded.runbook, impact.impactAt));
      return run(
        {
          runbook: loaded.runbook,
          text: loaded.text,
          includes: loaded.includes,
          parameters: values,
          target,
          baseDir: baseDirFor(name, loaded, tools),
          consent: consentFor(flags, scenario?.answers),
          skip: skipOf(flags.skip, flags.because),
          ...overridesOf(flags.override, flags.because),
          ...toldOfDisks(flags),
          drain,
          ...impact,
          ...(flags.until !== undefined && { untilPhase: flags.until }),
          ...(flags.alongside !== undefined && {
            alongside: { run: flags.alongside, because: requireBecause('--alongside', flags.because) },
          }),
          ...(flags.plan !== undefined && { reviewed: readPlan(flags.plan) }),
        },
        tools,
      );
    },
  );
}

interface ResumeFlags extends CommonFlags {
  readonly 'take-over': boolean;
  readonly 'accept-definition': boolean;
  readonly manifests?: string | undefined;
}

/** Of a run that is continued by the command that began it: nothing is forced, and the time that it has stays. */
const AS_IT_WAS = { 'take-over': false, 'accept-definition': false, 'incident-start': undefined } as const;

interface Work {
  readonly tools: Toolbox;
  readonly target: Target;
  readonly drain: Drain;
  readonly chosen: ChosenHost;
}

export async function resumeCommand(name: string | undefined, flags: ResumeFlags): Promise<void> {
  if (flags['take-over'] || flags['accept-definition'])
    requireBecause(flags['take-over'] ? '--take-over' : '--accept-definition', flags.because);
  await withTools(
    flags,
    (tools) => targetOfRun(name, flags.target, tools),
    async (tools, target, drain, chosen) =>
      continueRun(await findRun(name, flags.target, tools), flags, { tools, target, drain, chosen }),
  );
}

async function continueRun(id: string, flags: ResumeFlags, { tools, target, drain, chosen }: Work): Promise<RunResult> {
  const { because } = flags;
  const held = await (await tools.store()).driver(id);
  // another process may be at work on it: then nothing is resumed, and the refusal says who that is
  if (!held || held.gone || flags['take-over']) await showAway(id, tools, chosen);
  return resume(
    {
      run: id,
      takeOver: flags['take-over'],
      ...(flags.manifests !== undefined && { manifestsAt: flags.manifests }),
      consent: {
        ...consentFor(flags, scenarioAt(target, flags)?.answers),
        ...(flags['accept-definition'] && because !== undefined && { definitionBecause: because }),
      },
      skip: skipOf(flags.skip, because),
      ...overridesOf(flags.override, because),
      ...toldOfDisks(flags),
      ...impactOf(flags['incident-start'], tools.clock.now()),
      drain,
      ...(because !== undefined && { because }),
    },
    tools,
  );
}

export async function targetOfRun(
  name: string | undefined,
  target: string | undefined,
  tools: Toolbox,
): Promise<Target> {
  const id = await findRun(name, target, tools);
  const store = await tools.store();
  const { opened } = foldRun((await store.read(id)).lines);
  if (opened?.drill !== undefined && (await store.driver(id))?.gone === false)
    throw new DrctlError('DrillRuns', 'user', `run ${id} is a drill, and goes on in another terminal`, {
      nextSteps: [`see what it waits for: drctl status ${shortRun(id)}`],
    });
  if (opened?.drill !== undefined)
    throw new DrctlError(
      'DrillOver',
      'user',
      `run ${id} was a drill: its sandbox is deleted with all that it changed`,
      {
        nextSteps: [
          `see what it did: drctl report ${shortRun(id)}`,
          `begin another: drctl drill ${quoted(opened.drill)}`,
        ],
      },
    );
  return tools.targets.find(opened?.target.name ?? '');
}

/** Chooses the host, listens to signals, runs, and says how it ended: the same for `run`, `resume` and `undo`. */
export async function withTools(
  flags: CommonFlags,
  target: (tools: Toolbox) => Target | Promise<Target>,
  work: (tools: Toolbox, target: Target, drain: Drain, chosen: ChosenHost) => Promise<RunResult>,
  heads?: ResultHeads,
): Promise<void> {
  const silent = await chooseHost({ progress: 'none', json: flags.json, label: '' });
  const first = wire({ config: flags.config, state: flags.state, host: silent.host, interactive: false });
  const found = await target(first);
  const chosen = await chooseHost({ progress: flags.progress, json: flags.json, label: labelOfTarget(found) });
  const { config, state } = flags;
  const host = await notifyAt(flags.notify, chosen.host);
  const tools = wire({ config, state, host, interactive: chosen.interactive });
  const drain = new Drain();
  const signals = listenToSignals(
    drain,
    (text) => chosen.host.tell({ code: 'run.draining', level: 'warning', data: { because: text } }),
    () => void endAtOnce(chosen),
  );
  try {
    const result = await work(tools, found, drain, chosen);
    await chosen.close();
    await showResult(result, flags.json, heads, tools);
  } finally {
    signals.stop();
    await chosen.close();
  }
}

/** The same as a kill, for which the journal is made: the next resume first looks at what was on its way. */
async function endAtOnce(chosen: ChosenHost): Promise<void> {
  await chosen.close();
  const next = withPlace('drctl resume');
  process.stderr.write(
    `STOPPED  The run did not end in time. Perhaps a server does not answer.\nThe result of the last changes may not be known.\nCheck your network, then continue:\n${next}\n`,
  );
  process.exit(exitCode('unknown'));
}

async function showResult(
  result: RunResult,
  json: boolean,
  heads: ResultHeads | undefined,
  tools: Toolbox,
): Promise<void> {
  process.exitCode = exitCode(result.exit);
  if (json) {
    process.stdout.write(`${JSON.stringify(runJson(result), null, 2)}\n`);
    return;
  }
  const [{ resultText }, { withHeadAgain }] = await Promise.all([
    import('./render/result.ts'),
    import('./render/layout.ts'),
  ]);
  const keptOff = await keptOffAfter(result, tools);
  const look = { width: widthOf(process.stdout), colour: useColour(process.stdout), keptOff, ...(heads && { heads }) };
  process.stdout.write(withHeadAgain(resultText(printable(result), look), process.stdout.rows));
}

/** A recovery is no reason to go to bed while backups are off for another one. */
async function keptOffAfter({ run, outcome, state }: RunResult, tools: Toolbox): Promise<string[]> {
  if (!outcome.startsWith('succeeded')) return [];
  const [{ heldOn }, { keptOffTexts }] = await Promise.all([import('./held.ts'), import('./render/holds.ts')]);
  const held = await heldOn(state.opened?.target.name, tools);
  return held ? keptOffTexts(printable(held), run) : [];
}

function consentFor(flags: CommonFlags, scenario: ScenarioAnswers | undefined): Consent {
  return consentOf(flags, flags.yes && scenario ? { scenario } : {});
}

export function giveImpact(
  flag: string | undefined,
  target: Target,
  tools: Pick<Toolbox, 'clock'>,
  scenario?: string,
): GivenImpact {
  if (flag !== undefined) return impactOf(flag, tools.clock.now());
  return target.class === 'sandbox' && scenario !== undefined ? { impactAt: scenario } : {};
}

/** Relative paths in a runbook of one's own start at its file; in one that ships, where one stands. */
export function baseDirFor(name: string, loaded: LoadedRunbook, tools: Pick<Toolbox, 'shipped'>): string {
  return tools.shipped.has(name) ? process.cwd() : loaded.baseDir;
}

function readPlan(path: string): Plan {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Plan;
  } catch (error) {
    throw new DrctlError('BadPlanFile', 'user', `--plan ${path} cannot be read: ${messageOf(error)}`, {
      cause: error,
      nextSteps: ['write one: drctl plan RUNBOOK --out FILE'],
    });
  }
}
