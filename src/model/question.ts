import type { Risk } from './change.ts';
import type { Digest } from './digest.ts';
import type { Json } from './json.ts';

/** What a person compares before deciding: a small table, laid out side by side by the host. */
export interface Evidence {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** A decision, laid out: everything a person needs on one screen (docs/runs.md, "Questions"). */
export interface Card {
  readonly title: string;
  readonly where: readonly { readonly name: string; readonly value: string }[];
  readonly what: readonly { readonly label: string; readonly count: number; readonly risk: Risk }[];
  /** What was found, in the words of the step. */
  readonly found?: string;
  /** A warning of the step. No screen is too small for it. */
  readonly mind?: string;
  /** What a person can choose instead, one line each. */
  readonly instead?: string;
  /** What a yes does, a sentence each, the worst first. Absent in journals of earlier versions. */
  readonly does?: readonly string[];
  /** The titles of the steps that a yes lets run too, up to the next question. */
  readonly follows?: readonly string[];
  /** The step protects. While it waits for the answer, the protection among `follows` may begin. */
  readonly protects?: true;
  readonly details: readonly string[];
  readonly evidence: readonly Evidence[];
  readonly reversible: string;
  readonly lastBackup?: string;
  /** What is left behind when the answer is "no". */
  readonly whenNo: string;
  /** RFC 3339: when a decision is due, if the gate says so. */
  readonly decideBy?: string;
}

export type QuestionKind =
  | 'confirm'
  | 'protect'
  | 'type-target'
  | 'checklist'
  | 'choice'
  | 'task'
  | 'trouble'
  | 'settle'
  | 'moved'
  | 'hold'
  | 'definition';

export interface Choice {
  readonly value: string;
  readonly label: string;
  /** A choice that a person must give a reason for. */
  readonly reason?: boolean;
  /** No decision: the run pauses, and asks again. */
  readonly pauses?: true;
  /** Kept with the answer. */
  readonly data?: Json;
}

/**
 * One question about one exact subject. `subject` is the digest of what is being decided: an answer is about that and
 * nothing else. `step` is absent for a question about the whole run.
 */
export interface Question {
  readonly id: string;
  /** Its place among the questions of its run: people name it by that. It is given when a question is shown, and never journaled. */
  readonly number?: string;
  readonly kind: QuestionKind;
  readonly step?: string;
  readonly subject: Digest;
  readonly text: string;
  readonly card?: Card;
  readonly choices: readonly Choice[];
  /** For `type-target`: what must be typed, letter for letter. For `checklist`: the points to tick. */
  readonly typed?: string;
  readonly points?: readonly string[];
  /** Nobody can tell what becomes of data: no flag answers this, only a person who reads it. */
  readonly unforeseen?: true;
}

export interface Answer {
  readonly value: string;
  /** What was typed, where a plain yes is not enough: the name of the target, or each point that was ticked. */
  readonly said?: readonly string[];
  readonly by: string;
  readonly because?: string;
  /** How it was given: at a terminal, by a flag on the command line, by the drill's scenario, from another terminal. */
  readonly via: 'terminal' | 'flag' | 'scenario' | 'inbox';
  readonly data?: Json;
}

/** Stands behind a title in `follows`: that step asks first, if it has something to do. */
export const MAY_ASK = ' (asks first, if needed)';
