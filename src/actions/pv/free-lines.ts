import { selects } from '../../inventory/label-selector.ts';
import type { Match } from '../../inventory/match.ts';

/** Somebody has taken their `claimRef` off, to make them available again. Those that a person wrote often never had one. */
export function freeLines({ claim, free }: Match): string[] {
  // a provisioner has found the disks again: the others are those of other members
  const disk = claim.dumps?.get(claim.dumpedOn ?? '')?.handle;
  const own = free.find(({ handle }) => disk !== undefined && handle === disk);
  if (own)
    return [
      `${own.name} is free, and on the disk that the manifests give this claim: --choose ${claim.namespace}/${claim.name}=${own.name}`,
    ];
  const names = [...new Set([...free.map(({ name }) => name), ...(claim.unpaired ?? [])])];
  const selector = claim.origin?.['selector'];
  const isSelected = (name: string): boolean =>
    selects(selector, (free.find((pv) => pv.name === name) ?? claim.dumps?.get(name))?.labels ?? {});
  const selected = selector === undefined ? [] : names.filter(isSelected);
  const verdict = ` and ${selected.length > 0 ? 'fits' : 'does NOT fit'} the selector of ${claim.name}`;
  const what = `which is for no claim${selector === undefined ? '' : verdict}`;
  return (selected.length > 0 ? selected : names)
    .slice(0, 3)
    .map((name) => `if ${name}, ${what}, is right: --choose ${claim.namespace}/${claim.name}=${name}`);
}
