/** A namespace that a run was to bring back. */
export interface RecoveredPlace {
  /** A target may have a second cluster, for its Argo CD. */
  readonly endpoint: 'cluster' | 'argocd';
  readonly namespace: string;
}

/** An object that a step names, and that must be there in the end. */
export interface ExpectedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** One thing that a run was to bring back, as the last look found it. */
export interface Finding {
  /** `unseen`: it could not be looked at, so nobody knows. */
  readonly state: 'ok' | 'bad' | 'unseen';
  readonly text: string;
  /** It is `ok` for the recovery, and a person has something to do about it. */
  readonly isWarning?: true;
  /** It may still come by itself, like a pod that starts. */
  readonly mayCome?: true;
  /** Data that is not on the disks which drctl has made. The step that made them mostly says so too. */
  readonly lost?: string;
  /** A person has chosen other data than a claim had, or somebody else, or an earlier run, has restored older data. */
  readonly exchanged?: string;
  /** Handles of the volumes that the run has set aside, and that are gone. */
  readonly gone?: readonly string[];
  /** A command that shows the cause. */
  readonly look?: string;
}

export function isProven(findings: readonly Finding[]): boolean {
  return findings.every(({ state }) => state === 'ok');
}

/** The worst first: what is wrong, what nobody knows, what is as it should be. */
export function worstFirst(findings: readonly Finding[]): Finding[] {
  const order: readonly Finding['state'][] = ['bad', 'unseen', 'ok'];
  return findings.toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
}

/** What a person accepts by a yes: the first sentence of each doubt. Which pod says why, and in which words, changes from look to look. */
export function subjectsOf(findings: readonly Finding[]): string[] {
  return findings.flatMap(({ state, text }) => (state === 'ok' ? [] : (text.split('. ')[0] ?? '')));
}

/** The last look is no step of a runbook. Its questions and notices have this in the place of a step's id. */
export const LOOK = 'proof';
