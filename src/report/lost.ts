import { doneChanges, type RunState } from '../journal/fold.ts';
import { counted } from '../model/counted.ts';
import { labelOf } from '../model/object-ref.ts';
import { type Finding, isProven } from '../model/proof.ts';
import { shortRun } from '../model/short-run.ts';
import { leftoversOf } from './leftovers.ts';

/** Data that the run has not kept or not brought back, or that it may have harmed. A sentence each. */
export function lostIn(state: Pick<RunState, 'outcome' | 'steps' | 'exceptions' | 'opened' | 'proof'>): string[] {
  const told = Object.values(state.steps).flatMap((step) => step.lost ?? []);
  if (!state.proof) return told.map((one) => `${one}.`);
  const { findings } = state.proof;
  const old = told.length > 0 ? told : findings.flatMap((one) => one.lost ?? []);
  const lost = [...findings.flatMap((one) => one.exchanged ?? []), ...old, ...unforeseenIn(state)].map(
    (one) => `${one}.`,
  );
  const volumes = leftoversOf(state).filter(({ kind }) => kind === 'volume');
  const kept = volumes.filter(({ isUnseen }) => !isUnseen).length;
  const { run = '', setAside = 0 } = state.opened?.after ?? {};
  const aside = [
    ...(setAside === 0 ? [] : [asideText(`Run ${shortRun(run)}`, setAside)]),
    ...(kept === 0 ? [] : [asideText('This run', kept)]),
  ];
  return [
    ...lost,
    ...(aside.length === 0 ? [] : [`What was written to new volumes is not copied back. ${aside.join(' ')}`]),
    ...(volumes.length === kept ? [] : [unseenText(volumes.length - kept)]),
  ];
}

/** A person has agreed to such a Change. The last look sees that a claim is there, but not what a program writes into it. */
function unforeseenIn({ steps }: Pick<RunState, 'steps'>): string[] {
  const doubted = Object.values(steps)
    .flatMap((step) => doneChanges(step))
    .filter(({ consequences = [] }) => consequences.some(({ data }) => data === 'unknown'));
  const [first, ...more] = new Set(doubted.map(({ object }) => labelOf(object)));
  if (first === undefined) return [];
  const names = `${first}${more.length === 0 ? '' : ` and ${more.length} more`}`;
  return [`Not known: what the change of ${names} does to the data. drctl could not foresee it, and a person agreed`];
}

/** What stands under "Lost" where `lostIn` has nothing. A finding that a person has accepted may be a loss all the same. */
export function withoutKnownLoss(findings: readonly Finding[]): string {
  return isProven(findings) ? 'Nothing that drctl knows of.' : 'Not known. The proof has points that are not ok.';
}

function unseenText(count: number): string {
  return `This run has set ${counted(count, 'PersistentVolume')} aside, and has not seen a disk there. If there is one, its data is not copied back.`;
}

function asideText(who: string, count: number): string {
  return `${who} has set ${count} of them aside, and kept ${count === 1 ? 'it' : 'them'}.`;
}

/** Where the rest of what is left to do stands; undefined where no aborted run came before. */
export function earlierText({ opened }: Pick<RunState, 'opened'>): string | undefined {
  const name = opened?.after && shortRun(opened.after.run);
  const warning = opened?.after?.warning === undefined ? '' : `${opened.after.warning}. `;
  return (
    name &&
    `${warning}Run ${name} was aborted before this one. The snapshots and volumes that it left: drctl report ${name}`
  );
}

/** Steps were left out, and then nothing was left to be looked at: that the others have ended says nothing of the data. */
export function isUnseen({ proof, steps }: Pick<RunState, 'proof' | 'steps'>): boolean {
  return !proof && Object.values(steps).some(({ end }) => end === 'skipped');
}
