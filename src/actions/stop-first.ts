import type { Planned } from '../model/action.ts';
import { isForbidden, isTooSlow, isUnanswered } from '../ports/read-world.ts';

/** Gives what the read gives, or nothing where it is forbidden or fails. */
export type IfAllowed = <One>(read: Promise<readonly One[]>) => Promise<readonly One[]>;

/**
 * Some reads can only show more deployers. If such a read is forbidden or fails, the step first stops the deployers that it knows.
 * That read never counts as "nothing there": when nothing is left to stop, this throws the CannotSee of that read.
 * Until then, `unseen` holds the message of that error for the plan.
 */
export async function stopFirst<Seen extends object>(
  observe: (ifAllowed: IfAllowed) => Promise<Seen>,
  plan: (seen: Seen) => Planned,
): Promise<Seen & { readonly unseen?: string }> {
  const refusals: Error[] = [];
  const seen = await observe((read) =>
    read.catch((error: unknown) => {
      if (!(error instanceof Error) || isTooSlow(error) || !(isForbidden(error) || isUnanswered(error))) throw error;
      refusals.push(error);
      return [];
    }),
  );
  const [refusal] = refusals.toSorted((a, b) => a.message.localeCompare(b.message));
  if (refusal === undefined) return seen;
  if (plan(seen).effect !== 'changes') throw refusal;
  return { ...seen, unseen: refusal.message };
}

/** The plan says beforehand that the step will not end. */
export function withUnseen(planned: Planned, unseen: string | undefined): Planned {
  if (unseen === undefined || planned.effect !== 'changes') return planned;
  const known = planned.because ?? 'it stops what it can see';
  return { ...planned, because: `${known}; then it is blocked: ${unseen}` };
}
