import type { ApplicationState, Playground } from './playground.ts';

export interface Comparison {
  readonly same: boolean;
  readonly claims: number;
  /** Of these, how many are on a volume that was restored from a backup, as the scenario says. */
  readonly restored: number;
  readonly records: { readonly before: number; readonly after: number };
  readonly differences: readonly string[];
}

/** Before the disaster against after the recovery: every claim on its own volume, with its own content, by one owner. */
export function compareStates(
  before: ApplicationState,
  after: ApplicationState,
  playground: Pick<Playground, 'differences'>,
  restored: readonly string[],
): Comparison {
  const differences = playground.differences(before, after, restored);
  return {
    same: differences.length === 0,
    claims: before.length,
    restored: restored.length,
    records: { before: recordsOf(before), after: recordsOf(after) },
    differences,
  };
}

function recordsOf(state: ApplicationState): number {
  return state.reduce((sum, claim) => sum + claim.records, 0);
}

/** The last lines of a drill. */
export function comparisonText(found: Comparison): string {
  if (!found.same) return ['NOT THE SAME AS BEFORE:', ...found.differences.map((one) => `  ${one}`)].join('\n');
  const own = found.claims - found.restored;
  return [
    found.restored === 0
      ? `SAME AS BEFORE  All ${own} claims are on their old volumes, with their content.`
      : `SAME AS BEFORE  ${own} claims are on their old volumes, with their content. ${found.restored} are on volumes restored from the last good backup: they lack what is named under LOST.`,
    `Records before: ${found.records.before}. Now: ${found.records.after}. None of the old ones is missing${found.restored === 0 ? '' : ' on the old volumes'}.`,
  ].join('\n');
}
