import type { Change } from './change.ts';
import type { Digest } from './digest.ts';
import type { Contexts } from './in-context.ts';
import { isJsonObject, type Json } from './json.ts';
import type { Finding, RecoveredPlace } from './proof.ts';
import type { Answer, Question } from './question.ts';
import type { Identity } from './target.ts';
import type { Told } from './told.ts';

/** The envelope of every journal line. `prev` is the sha256 of the line before, as written; the first line's is zeros. */
export interface JournalLine {
  readonly v: 1;
  readonly seq: number;
  readonly epoch: number;
  /** RFC 3339 with milliseconds, UTC. Never earlier than the line before, even when the clock was set back. */
  readonly at: string;
  readonly prev: string;
  /** How many lines of the same append follow; absent: none. An append that a crash cut short is dropped as a whole. */
  readonly more?: number;
  readonly event: JournalEvent;
}

export type Outcome =
  | 'succeeded'
  | 'succeeded-with-exceptions'
  | 'failed'
  | 'running'
  | 'paused'
  | 'declined'
  | 'aborted'
  | 'refused'
  | 'unknown';

/** What a step came to. */
export type StepEnd = 'done' | 'satisfied' | 'unverified' | 'accepted' | 'skipped' | 'failed';

export type JournalEvent =
  | RunOpened
  | {
      readonly type: 'run.taken';
      readonly driver: DriverRecord;
      readonly from: number;
      readonly because?: string;
      readonly takeOver: boolean;
      /** The step that is taken back; the run itself stays as ended, or as paused, as it was. */
      readonly undo?: string;
      /** Somebody only writes down an answer, a note or the end. Nothing continues. */
      readonly onlyWrites?: true;
      /** Steps without a Change that begin anew, because a person wants to choose again. */
      readonly anew?: readonly string[];
      /** What was told only now. */
      readonly told?: Told;
      /** Steps that are left out from now on, each with the reason. */
      readonly skip?: Readonly<Record<string, string>>;
      /** The absolute path that `--manifests` has named. */
      readonly manifestsAt?: string;
    }
  | { readonly type: 'run.paused'; readonly because: string; readonly waitingFor: readonly string[] }
  /** `ahead`: milliseconds that the API server's clock was ahead of the machine that wrote this line. Absent where they agreed. */
  | { readonly type: 'run.ended'; readonly outcome: Outcome; readonly because: string; readonly ahead?: number }
  /** The last look at what the run was to bring back, the worst first. */
  | { readonly type: 'run.proved'; readonly findings: readonly Finding[] }
  /** `plan`: the blob of planned steps that the question shows. */
  | { readonly type: 'question.asked'; readonly question: Question; readonly plan?: Digest }
  | {
      readonly type: 'question.answered';
      readonly id: string;
      readonly step?: string;
      readonly subject: Digest;
      readonly answer: Answer;
      readonly plan?: Digest;
    }
  /** `choice`s and `forEach` keys are fixed here; so is `when`. */
  | { readonly type: 'step.began'; readonly step: string; readonly when: boolean; readonly keys?: readonly string[] }
  | { readonly type: 'changes.began'; readonly step: string; readonly changes: readonly BegunChange[] }
  | { readonly type: 'changes.ended'; readonly step: string; readonly results: readonly ChangeResult[] }
  | {
      readonly type: 'checks.ended';
      readonly step: string;
      readonly passed: boolean;
      readonly results: readonly CheckResult[];
      /** After a batch of a rollout, over the items done so far. */
      readonly between?: boolean;
    }
  | {
      readonly type: 'step.ended';
      readonly step: string;
      readonly end: StepEnd;
      readonly because: string;
      /** What a person should know of it all the same. */
      readonly mind?: string;
      /** Data that is not there any more, although the step is done. */
      readonly lost?: string;
      readonly output?: Json;
    }
  /** What somebody else did beside a step that still holds. With `isLost: true`, it replaces what the step has told as lost; `false` takes that back. */
  | { readonly type: 'step.noticed'; readonly step: string; readonly because: string; readonly isLost?: boolean }
  | { readonly type: 'step.regressed'; readonly step: string; readonly because: string };

/** What a run goes by, as digests of texts in the store. An answer that accepts a changed one has it as its `data`. */
export type Definition = Pick<
  RunOpened,
  'drctl' | 'runbook' | 'stepDigests' | 'stepTitles' | 'parameters' | 'manifests' | 'recovered'
>;

export interface RunOpened extends Told {
  readonly type: 'run.opened';
  readonly run: string;
  readonly drctl: string;
  readonly runbook: {
    readonly name: string;
    /** Absent in journals of earlier versions. */
    readonly title?: string;
    readonly file: string;
    readonly digest: Digest;
    readonly blob: Digest;
    /** By path: the blobs of the files that it includes. Absent where there is none, and in journals of earlier versions. */
    readonly includes?: Readonly<Record<string, Digest>>;
    /** In how many milliseconds after the incident start it is to be over. */
    readonly rtoMs?: number;
  };
  readonly stepDigests: Readonly<Record<string, Digest>>;
  /** Absent in journals of earlier versions. */
  readonly stepTitles?: Readonly<Record<string, string>>;
  readonly parameters: { readonly digest: Digest; readonly blob: Digest };
  readonly manifests: Readonly<Record<string, Digest>>;
  /** Only in an accepted edit: what steps had begun to bring back before they were edited or taken out. The last look checks that too. */
  readonly recovered?: readonly RecoveredPlace[];
  /** A blob with the volumes as they were then, for the last look. */
  readonly volumes?: Digest;
  readonly target: {
    readonly name: string;
    readonly class: string;
    readonly identity: Identity;
    /** Commands in a report name the cluster that they are for. Absent in journals of earlier versions. */
    readonly contexts?: Contexts;
  };
  readonly driver: DriverRecord;
  readonly options: Json;
  readonly drill?: string;
  /** An earlier run of this recovery that was aborted and has left something. `setAside` counts the new volumes that it has set aside. `warning`: it had an earlier incident start. */
  readonly after?: { readonly run: string; readonly setAside: number; readonly warning?: string };
}

/** The driver as the journal knows them: who, from where. */
export interface DriverRecord {
  readonly account: string;
  readonly host: string;
  readonly pid: number;
  readonly kubernetes?: string;
  readonly aws?: string;
}

/** `id` is unique in the run: `<step>/<item>/<n>#<attempt>`; the Change itself is a blob when it is large. */
export interface BegunChange {
  readonly id: string;
  readonly item: string;
  readonly digest: Digest;
  readonly change: Change;
  /** The once-only or destructive kinds: what the budget and the probe need. */
  readonly once: boolean;
}

export interface ChangeResult {
  readonly id: string;
  readonly outcome: 'done' | 'not-performed' | 'unknown' | 'settled-done' | 'settled-redo';
  readonly because?: string;
  readonly result?: Json;
}

export interface CheckResult {
  readonly check: string;
  readonly passed: boolean;
  readonly because: string;
}

/** Why a step has regressed that `drctl undo` took back. */
export const UNDONE = 'undone';

/** What a person must know of a Change that was done, if its kind has put that into the result. */
export function warningIn(result: Json | undefined): string | undefined {
  return isJsonObject(result) && typeof result['warning'] === 'string' ? result['warning'] : undefined;
}
