import type { ExpectedObject } from './proof.ts';
import type { z } from 'zod';
import type { Change, Item, Scope } from './change.ts';
import type { Digest } from './digest.ts';
import type { Json, JsonObject } from './json.ts';
import type { Evidence } from './question.ts';
import type { OwnCluster } from './target.ts';
import type { Told } from './told.ts';
import type { VolumeBefore } from './volume-before.ts';

export type ActionKind = 'converge' | 'once';

/** Where and when a step stands: given to planners so that they need no clock and no globals. */
export interface Situation extends Told {
  /** `target/step` or `target/step[key]`: stable across runs, the name under which things are tagged. */
  readonly address: string;
  readonly target: string;
  /** The name of the runbook that the step stands in. */
  readonly runbook?: string;
  readonly endpoint: 'cluster' | 'argocd';
  /** The target's own cluster, as it was pinned; absent for a target that was never pinned. */
  readonly cluster?: OwnCluster;
  /** The run that acts, or may; absent for a plan that is only looked at. */
  readonly run?: string;
  /** The unfinished run on the same cluster beside which this one was allowed to go: `--alongside`. */
  readonly beside?: string;
  /** The namespace that the step is about: the parameter of that name, of the runbook that the step is written in. */
  readonly about?: string;
  /** The namespaces for which includes of the runbook have stopped what this step can start. Absent for a step that is itself included. */
  readonly included?: readonly string[];
  /** The runbook includes one that freezes Argo CD, such as `protect-data`. */
  readonly includesFreeze?: true;
  /** The namespaces whose data the steps of the runbook protect or recover. What the run stops is stopped for these too. */
  readonly named?: readonly string[];
  /** Directory that relative paths in `with` start from: that of the runbook file. */
  readonly baseDir: string;
  /** What a person said of this step in this run; see `isOverridden`. */
  readonly overrides?: readonly Override[];
  /** The Changes that this step has made since the run last rested: at a question, or between two processes. */
  readonly justDone?: () => readonly Change[];
  /** All Changes that this step has made in this run. */
  readonly done?: () => readonly Change[];
  /** The uids of the Applications whose sync a step of this run has asked for. */
  readonly synced?: () => ReadonlySet<string>;
  /** The volumes that were in use when this run began. Only in a run that recovers nothing: otherwise its last look tells of them. */
  readonly before?: () => Promise<readonly VolumeBefore[]>;
  /** The manifests that Changes of this run, or of the runs just before it, have saved. */
  readonly saved?: () => readonly NonNullable<Change['saves']>[];
}

/** One reason to be blocked that a person may know better about. `object` is as a person names it: `shop/data-0`. */
export interface Guard {
  readonly name: string;
  readonly object: string;
  /** Over what it was found by: an override holds only while that is the same. */
  readonly evidence: Digest;
  readonly overridable: boolean;
  /** It is a question and no danger: a plain yes passes it. */
  readonly asks?: true;
  /** It is one of several answers to one question, and this is its word: a person picks one, and no yes passes them all. */
  readonly answer?: string;
  /** What somebody does who overrides it, where that is more than to know better: `to give its data up`. */
  readonly means?: string;
}

/** A person's word against one guard, about the evidence that was shown. */
export interface Override {
  /** `NAME:OBJECT`. */
  readonly guard: string;
  readonly evidence: Digest;
}

export function guardLabel({ name, object }: Pick<Guard, 'name' | 'object'>): string {
  return `${name}:${object}`;
}

export function isOverridden(guard: Guard, { overrides }: Pick<Situation, 'overrides'>): boolean {
  const label = guardLabel(guard);
  return guard.overridable && (overrides ?? []).some((one) => one.guard === label && one.evidence === guard.evidence);
}

export type Planned =
  | {
      readonly effect: 'satisfied';
      readonly because: string;
      /** What a person should know all the same, as one sentence without a full stop: the last screen says it. */
      readonly mind?: string;
      /** Its `mind` is about an object that somebody else has stopped. A plan says it behind other steps too. */
      readonly lasting?: 'name';
      /** What others have done since the step ended, which it cannot undo. A run that looks again warns of each at once. */
      readonly news?: readonly string[];
      /** As for `changes`: it has left something as it is, which an undo would change. */
      readonly ifAtOnce?: string;
      readonly lost?: string;
    }
  | {
      readonly effect: 'blocked';
      readonly because: string;
      /** What to type, or who can help, the best first. Empty only where a person may override every guard. */
      readonly next: readonly string[];
      readonly lost?: string;
      /**
       * The cause is in the input, so waiting does not help. `true`: no other step can end it. `files`: only a command can bring them.
       * `name`: nothing has that name, unless an earlier step makes it.
       */
      readonly lasting?: true | 'files' | 'name';
      /** Where earlier steps seldom end the cause: the warning of a plan that shows this step as not known yet. */
      readonly mind?: string;
      /** `warnsOfBlocks` adds no `mind`: an earlier step usually ends the cause, or the action has decided that itself. */
      readonly needsNoWarning?: true;
      readonly evidence?: readonly Evidence[];
      /** All that stand in the way, where they can be told apart: absent, nobody can override anything. */
      readonly guards?: readonly Guard[];
      /** The Changes that will be needed once nothing stands in the way, as far as they can be told: for their permissions. */
      readonly foreseen?: readonly Change[];
      /** What it does after a yes to its guards, where all of them ask: the question shows it, and the yes approves it. */
      readonly afterYes?: readonly Item[];
    }
  | {
      readonly effect: 'changes';
      readonly items: readonly Item[];
      readonly because?: string;
      /** Namespaces in which these Changes act, although their objects are elsewhere. A target may be confined to others. */
      readonly reaches?: readonly string[];
      /** Other steps can give it more to do: behind one of them, a plan shows it as not known yet. */
      readonly isPartial?: true;
      /** What is wrong in the world, as one sentence without a full stop: the first lines of a plan are made of them. */
      readonly wrong?: string;
      /** What to know before it is approved, as one sentence without a full stop: the plan says it. */
      readonly mind?: string;
      /** It waits for an object that is missing or stopped, unless an earlier step makes or starts it. A plan says its `mind` behind other steps too. */
      readonly lasting?: 'name';
      /** Why it is not safe to write the same at once, as the undo of the opposite step does. One sentence without a full stop. */
      readonly ifAtOnce?: string;
      /** What a person can do instead, one line each: the details of its gate say it, and so does the pause after a no. */
      readonly ifNo?: string;
      /** Data that no way of this step can bring back, as one sentence without a full stop: the plan and the last screen say it. */
      readonly lost?: string;
      readonly evidence?: readonly Evidence[];
    };

/** An action by its name, with its input. */
export interface Opposite {
  readonly uses: string;
  readonly with: JsonObject;
}

/** What lint and help need of an action, without being able to run it. */
export interface ActionSignature {
  readonly name: string;
  readonly summary: string;
  readonly kind: ActionKind;
  readonly input: z.ZodType;
  readonly output?: z.ZodType;
  /** Upper bound of what the step may touch; must hold for every world. Throws nothing for a parsed input. */
  touches(input: Json): readonly Scope[];
  /** Words for lint: what an action establishes (`retain`), and what it undoes, over which namespaces. */
  readonly establishes?: string;
  readonly undoes?: string;
  /** Where the same action also takes back what it establishes: whether this input establishes it. Absent: always. */
  mayProtect?(input: Json): boolean;
  /** The step that does the opposite with care, for `with` as it is written. `drctl undo` only reverses writes, so it asks that step what speaks against it. */
  undoneBy?(input: JsonObject): Opposite | undefined;
  /** The namespace whose data or workloads it brings back: it is looked at once more before the run may call them recovered. */
  recovers?(input: Json): string;
  /** Objects that somebody else makes for it, and that the last look must find. */
  expects?(input: Json): readonly ExpectedObject[];
  /** The volumes that the runbook itself has chosen, by `namespace/claim`: the last look holds the claims to them. */
  chooses?(input: Json): Readonly<Record<string, string>>;
  /** It restores from the backup that `--backup` names. A runbook without such a step refuses that flag. */
  readonly readsBackup?: true;
  /** Paths in `with` whose files a run pins by digest. */
  manifests?(input: Json): readonly string[];
}

/** `World` is ports/ReadWorld; the engine sees only this erased form and knows no action by name. */
export interface Action<World> extends ActionSignature {
  observe(input: Json, world: World, situation: Situation, only?: readonly string[]): Promise<unknown>;
  /** Pure. An empty plan (`satisfied`) IS the post-condition. */
  plan(input: Json, seen: unknown, situation: Situation): Planned;
  /** What speaks against `undo`, which reverses its Changes: one sentence each, without a full stop. Only reads. */
  againstUndo?(undo: readonly Change[], world: World, situation: Situation): Promise<string[]>;
  /** `results` are those of the performed Changes, in order. */
  outputOf?(input: Json, seen: unknown, results: readonly { change: Change; result: Json }[]): Json;
}

export interface ActionSpec<World, Input, Seen> {
  name: string;
  summary: string;
  kind: ActionKind;
  input: z.ZodType<Input>;
  output?: z.ZodType;
  establishes?: string;
  undoes?: string;
  mayProtect?(input: Input): boolean;
  undoneBy?: (input: JsonObject) => Opposite | undefined;
  touches(input: Input): readonly Scope[];
  recovers?(input: Input): string;
  expects?(input: Input): readonly ExpectedObject[];
  chooses?(input: Input): Readonly<Record<string, string>>;
  readsBackup?: true;
  manifests?(input: Input): readonly string[];
  observe(input: Input, world: World, situation: Situation, only?: readonly string[]): Promise<Seen>;
  plan(input: Input, seen: Seen, situation: Situation): Planned;
  againstUndo?: (undo: readonly Change[], world: World, situation: Situation) => Promise<string[]>;
  outputOf?(input: Input, seen: Seen, results: readonly { change: Change; result: Json }[]): Json;
}

/** Ties an action's types together once, at its definition, and hands the engine the erased form. */
export function defineAction<World, Input, Seen>(spec: ActionSpec<World, Input, Seen>): Action<World> {
  const parse = (input: Json): Input => spec.input.parse(input);
  return {
    name: spec.name,
    summary: spec.summary,
    kind: spec.kind,
    input: spec.input,
    ...(spec.output && { output: spec.output }),
    ...(spec.establishes !== undefined && { establishes: spec.establishes }),
    ...(spec.undoes !== undefined && { undoes: spec.undoes }),
    ...(spec.mayProtect && { mayProtect: (input: Json) => spec.mayProtect?.(parse(input)) ?? true }),
    ...(spec.undoneBy && { undoneBy: spec.undoneBy }),
    touches: (input) => spec.touches(parse(input)),
    ...(spec.recovers && { recovers: (input: Json) => spec.recovers?.(parse(input)) ?? '' }),
    ...(spec.expects && { expects: (input: Json) => spec.expects?.(parse(input)) ?? [] }),
    ...(spec.chooses && { chooses: (input: Json) => spec.chooses?.(parse(input)) ?? {} }),
    ...(spec.readsBackup && { readsBackup: true }),
    ...(spec.manifests && { manifests: (input: Json) => spec.manifests?.(parse(input)) ?? [] }),
    observe: (input, world, situation, only) => spec.observe(parse(input), world, situation, only),
    plan: (input, seen, situation) => spec.plan(parse(input), seen as Seen, situation),
    ...(spec.againstUndo && { againstUndo: spec.againstUndo }),
    ...(spec.outputOf && {
      outputOf: (input: Json, seen: unknown, results: readonly { change: Change; result: Json }[]) =>
        spec.outputOf?.(parse(input), seen as Seen, results) ?? null,
    }),
  };
}

/** Nothing but questions is in the way. */
export function isAsked(guards: readonly Guard[] = []): boolean {
  return guards.length > 0 && guards.every(({ asks }) => asks === true);
}
