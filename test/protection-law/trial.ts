import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pinsOf } from '../../src/cli/pins.ts';
import { identityOf } from '../../src/cli/wire.ts';
import { Drain } from '../../src/engine/drain.ts';
import type { RunResult } from '../../src/engine/runs/outcome.ts';
import { isDrctlError } from '../../src/model/errors.ts';
import type { Target } from '../../src/model/target.ts';
import { loadRunbook, parametersFor } from '../../src/operations/load-runbook.ts';
import { resume } from '../../src/operations/resume.ts';
import { run } from '../../src/operations/run.ts';
import type { Toolbox } from '../../src/operations/toolbox.ts';
import { say } from '../../src/operations/words.ts';
import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import { StatusError } from '../../src/sandbox/types.ts';
import { systemClock } from '../../src/world/index.ts';
import { runState, toolsOf } from '../crash/sandbox-stage.ts';
import { type Script, ScriptedHost } from '../engine/world/host.ts';
import { MemoryPlace } from '../engine/world/memory-store.ts';
import { adminOf } from '../no-loss/admin.ts';
import { startControllers } from '../no-loss/controllers/index.ts';
import { atRest, copyOf } from '../no-loss/copies.ts';
import { reachedBy } from '../no-loss/drctl.ts';
import { layWorld } from '../no-loss/trial.ts';
import { anyWorld, PLAIN, type World } from '../no-loss/world.ts';
import * as fc from '../property.ts';
import { dutiesIn, type Duty } from './duties.ts';
import { type Mishap, MISHAPS } from './mishaps.ts';

type Name = keyof typeof MISHAPS;

/** Plain data, so that a counterexample can be pasted. */
export interface Story {
  readonly world: Partial<World>;
  /** Before `protect-data` is started. */
  readonly before?: readonly Name[];
  /** After its first question was asked, and before the yes is acted on. */
  readonly between: readonly Name[];
  /** Where the yes is given: at the prompt, or with `drctl answer` before a resume. */
  readonly yes: 'here' | 'elsewhere';
  /** A step that the resume leaves out. */
  readonly skip?: string | undefined;
  /** A later question stays on the screen, or finds no terminal. */
  readonly later: 'never' | 'nobody';
}

export interface Outcome {
  readonly story: Story;
  /** What was approved and could be done, and is not done. */
  readonly left: readonly string[];
  /** How many things were approved and could be done. */
  readonly duties: number;
  /** The questions, and how the run ended. */
  readonly log: readonly string[];
}

const mishap = fc.constantFrom(...(Object.keys(MISHAPS) as Name[]));

export const anyStory: fc.Arbitrary<Story> = fc.record({
  world: anyWorld.map(({ deployedBy, sync, cascades, isLeaving, whenDeleted }) => ({
    deployedBy,
    sync,
    cascades,
    isLeaving,
    whenDeleted,
  })),
  before: fc.array(mishap, { maxLength: 1 }),
  between: fc.array(mishap, { minLength: 1, maxLength: 3 }),
  yes: fc.constantFrom('here', 'elsewhere'),
  skip: fc.constantFrom(undefined, undefined, undefined, 'freeze', 'storage', 'hold'),
  later: fc.constantFrom('never', 'nobody'),
});

/** Milliseconds. Each step that is held up keeps the next one waiting for eight seconds, and so does a plan. */
const PATIENCE = 90_000;
const NO_CONSENT = { yes: false, yesOn: [] };

export async function tell(story: Story): Promise<Outcome> {
  const world = { ...PLAIN, ...story.world };
  const dir = mkdtempSync(join(tmpdir(), 'drctl-protection-'));
  const sandbox = await copyOf((await layWorld(world)).snapshot, dir);
  const controllers = startControllers(sandbox);
  try {
    const { target } = reachedBy(sandbox, dir);
    const pinned = pinsOf(await identityOf(target), new Date());
    return await new Trial(story, world, sandbox, { ...target, pinned }, dir).run();
  } finally {
    await controllers.stop();
    await sandbox.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

/** A person says yes to the first question of `protect-data`, and answers nothing else. */
class Trial {
  readonly #story: Story;
  readonly #world: World;
  readonly #sandbox: Sandbox;
  readonly #target: Target;
  readonly #dir: string;
  readonly #place = new MemoryPlace(() => true);
  readonly #log: string[] = [];
  /** Undefined until the first question. */
  #duties: Duty[] | undefined;

  constructor(story: Story, world: World, sandbox: Sandbox, target: Target, dir: string) {
    this.#story = story;
    this.#world = world;
    this.#sandbox = sandbox;
    this.#target = target;
    this.#dir = dir;
  }

  async run(): Promise<Outcome> {
    const { before = [], yes, skip } = this.#story;
    await this.#happen(before);
    await this.#drive((drain, tools) => {
      const { runbook, text } = loadRunbook('protect-data', tools);
      const parameters = parametersFor(runbook, { namespace: 'shop' }, undefined);
      const given = { target: this.#target, baseDir: this.#dir, consent: NO_CONSENT, skip: {}, drain };
      return run({ runbook, text, parameters, ...given }, tools);
    });
    const [id] = this.#place.runs.keys();
    const [open] = runState(this.#place).openQuestions;
    if (yes === 'elsewhere' && id !== undefined && open) {
      await say(id, { word: 'approve', question: open.number, said: ['yes'] }, this.#tools());
      const leftOut = skip === undefined ? {} : { [skip]: 'a story' };
      await this.#drive((drain, tools) =>
        resume({ run: id, takeOver: false, consent: NO_CONSENT, skip: leftOut, drain }, tools),
      );
    }
    return { story: this.#story, left: this.#left(), duties: this.#duties?.length ?? 0, log: this.#log };
  }

  #left(): string[] {
    return (this.#duties ?? []).filter((one) => !one.isMet(this.#sandbox)).map(({ label }) => label);
  }

  readonly #answer: Script = async ({ step, kind, text }) => {
    const { before = [], between, yes, skip, later } = this.#story;
    this.#log.push(`asked ${step ?? 'run'}:${kind}: ${text}`);
    if (this.#duties) return later;
    const isExcused = (duty: Duty): boolean =>
      [...before, ...between].some((name) => (MISHAPS[name] as Mishap).excuses?.(duty, this.#story));
    const duties = dutiesIn(this.#sandbox);
    await this.#happen(between);
    this.#duties = duties.filter((one) => !isExcused(one) && (yes === 'here' || one.step !== skip));
    return yes === 'here' ? 'yes' : 'nobody';
  };

  async #happen(names: readonly Name[]): Promise<void> {
    for (const name of names)
      try {
        await MISHAPS[name].happen(adminOf(this.#sandbox), this.#sandbox, this.#world);
      } catch (error) {
        if (!(error instanceof StatusError)) throw error;
      }
    await atRest(this.#sandbox);
  }

  #tools(): Toolbox {
    const tools = toolsOf(this.#target, this.#place, this.#dir, 1, (parts) => parts, systemClock);
    return { ...tools, host: new ScriptedHost(this.#answer), interactive: this.#story.later === 'never' };
  }

  /** Until the run rests, or all is protected, or the patience has ended. */
  async #drive(how: (drain: Drain, tools: Toolbox) => Promise<RunResult>): Promise<void> {
    const drain = new Drain();
    const ended = how(drain, this.#tools())
      .catch((error: unknown) => {
        if (!isDrctlError(error)) throw error;
        return { because: error.message };
      })
      .then(({ because }) => this.#log.push(`ended: ${because}`));
    const deadline = performance.now() + PATIENCE;
    const isOpen = (): boolean => performance.now() < deadline && (!this.#duties || this.#left().length > 0);
    while (isOpen()) if (await Promise.race([ended, sleep(300, 0)])) return;
    drain.start({ is: 'interrupted', because: 'the story is over' });
    drain.stopNow();
    this.#sandbox.faults.clear();
    await ended;
  }
}
