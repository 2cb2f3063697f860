import type { Situation } from '../model/action.ts';
import type { PvFacts } from './persistent-volume.ts';
import { namesOfVolume } from './volume-handle.ts';

type Choices = Situation['choices'];

/** Of `shop/data-0: vol-1`, in namespace shop: `data-0: vol-1`. Sorted, because the journal does not keep the order in which they were typed. */
export function choicesIn(namespace: string, choices: Choices = {}): Record<string, string> {
  const lead = `${namespace}/`;
  return Object.fromEntries(
    Object.entries(choices)
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([claim, volume]) => (claim.startsWith(lead) ? [[claim.slice(lead.length), volume]] : [])),
  );
}

/** Whether a person has chosen this volume for a claim of the namespace, whatever claim it is of. */
export function isChosenFor(namespace: string | undefined, pv: PvFacts, choices: Choices = {}): boolean {
  return (
    namespace !== undefined &&
    Object.entries(choices).some(([claim, one]) => claim.startsWith(`${namespace}/`) && namesOfVolume(pv).includes(one))
  );
}
