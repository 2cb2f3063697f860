import type { z } from 'zod';
import type { Change } from '../model/change.ts';
import type { Json } from '../model/json.ts';
import type { ObjectRef } from '../model/object-ref.ts';
import type { Outlet } from './door.ts';
import type { CloudWrite } from './disks.ts';
import type { AccessQuery, KubeWrite, ReadWorld } from './read-world.ts';

export type Permission =
  | { readonly endpoint: 'cluster' | 'argocd'; readonly access: AccessQuery }
  | { readonly endpoint: 'aws'; readonly write: CloudWrite };

export type GuardVerdict =
  /** `version`: the `resourceVersion` that was judged. Where it is given, the Change is sent for that version only. */
  | { readonly go: true; readonly version?: string }
  /** The object is not as the plan saw it: plan again. */
  | { readonly go: false; readonly because: string };

/** What is known of a Change whose outcome was lost. `absent` means: surely not performed, and it may be sent. */
export type Probe = 'done' | 'absent' | 'cannot-tell';

/** A field that a recovery switches for its own sake, and that stays switched when nobody takes it back. */
export interface Switch {
  readonly object: ObjectRef;
  readonly name: string;
  readonly path: readonly string[];
  readonly before: Json;
  readonly after: Json;
  /** What to know before taking it back. */
  readonly mind?: string;
  /** Not to be taken back by hand: that may delete data, or leave a hold that nobody can end. `drctl undo` looks first. */
  readonly needsUndo?: true;
  /** It keeps data safe, and stays for good: nobody has to take it back. */
  readonly isProtection?: true;
  /** What does not work while it is set so: `backups`. */
  readonly off?: string;
  /** No note on the object says that drctl has set it: only the journal knows. */
  readonly isUnmarked?: true;
  /** The command for a person. `before` is what the run found at first, and not always this Change; both are fit to be printed. */
  takeBack(before: Json, after: Json): string;
}

/** Something that is there because of a Change, and that nobody looks after. */
export interface Remnant {
  /** `object`: it has no data of its own. `disk`: it was made ready for a claim, and counts only until the run has succeeded. */
  readonly kind: 'snapshot' | 'volume' | 'object' | 'disk';
  readonly object: string;
  readonly what: string;
  /** The command for a person; absent where there is none. */
  readonly takeBack?: string;
  readonly mind?: string;
  /** Of a `volume`: the handle of its disk. */
  readonly handle?: string;
  /** Of a `volume`: drctl has not seen its disk, which may be gone. */
  readonly isUnseen?: true;
}

/** What a performed Change leaves behind. Absent: nothing of that sort. */
export interface Traces {
  /** Objects that are gone or are now somebody else's: what was switched on them before is not to be taken back. */
  readonly settled?: readonly ObjectRef[];
  readonly switches?: readonly Switch[];
  readonly remnants?: readonly Remnant[];
}

/**
 * One file per kind of Change (docs/contributing.md, "A kind of Change"). All of it works on plain data; only `perform` has an
 * effect.
 */
export interface ChangeKind {
  readonly kind: string;
  readonly summary: string;
  readonly body: z.ZodType;
  /** `repeatable`: performing it twice does no more than once. `once`: never sent again by itself. */
  readonly repeat: 'repeatable' | 'once';
  /** One line for a person: `PersistentVolume pv-1: keep after release (Delete → Retain)`. */
  describe(change: Change): string;
  /** What one would type: a kubectl or aws command, or several lines. */
  command(change: Change): string;
  permission(change: Change): readonly Permission[];
  /** What is sent to a Kubernetes API, from which its consequences are foreseen. Absent: it writes no Kubernetes object. */
  write?(change: Change): KubeWrite;
  guard(change: Change, world: ReadWorld): Promise<GuardVerdict>;
  /**
   * Whether the request carries all of the guard itself, so that the server refuses it where the object is not as planned:
   * reading first would then cost a request for each Change and close nothing. Absent: never.
   */
  guardedByServer?(change: Change): boolean;
  /** Sends the Change through the outlet. `version` is that of its guard. The result is plain data and goes into the journal: no secrets. */
  perform(change: Change, outlet: Outlet, version?: string): Promise<Json>;
  /** Reads whether the Change was performed. One that must wait for that calls `waits` first, with the longest wait in milliseconds. */
  probe(change: Change, world: ReadWorld, sentAt: string, waits?: (ms: number) => void): Promise<Probe>;
  /**
   * What somebody must know of afterwards, and the commands that take it back. From a journal, whose Change another version
   * of drctl may have made: it reads what it finds and throws nothing. Absent: such a Change leaves nothing.
   */
  leaves?(change: Change, result?: Json): Traces;
  /** Why taking it back would also take what others have written since; undefined where nobody has. */
  writtenSince?(change: Change, world: ReadWorld): Promise<string | undefined>;
  /** The Change that takes this one back, if there is one; `pv/retain`'s has none. */
  reverse?(change: Change, result: Json): Change | undefined;
}
