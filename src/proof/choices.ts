import { OF_CLAIM, type PvFacts } from '../inventory/persistent-volume.ts';
import { ec2VolumeIdOf, namesOfVolume } from '../inventory/volume-handle.ts';
import type { Indexed } from './ground.ts';

/** A choice names a PersistentVolume, its disk, its earlier claim, or the snapshot that the disk was made from. */
export function namesAnother(choice: string, pv: PvFacts, { pvs, dumps, disks }: Indexed): boolean {
  if (choice.startsWith(OF_CLAIM)) return choice !== `${OF_CLAIM}${pv.movedFrom ?? ''}`;
  const id = ec2VolumeIdOf(pv.handle);
  if ([...namesOfVolume(pv), disks?.get(id ?? '')?.snapshotId].includes(choice)) return false;
  const named =
    pvs.get(choice) ??
    dumps.get(choice) ??
    [...pvs.values(), ...dumps.values()].find((one) => namesOfVolume(one).includes(choice));
  return named
    ? named.handle !== pv.handle
    : choice.startsWith('vol-') || (choice.startsWith('snap-') && disks !== undefined);
}

/** A choice ends the doubts about a claim. So it counts only if something has that name: a typing error must not end them. */
export function withKnownChoices(at: Indexed): Indexed {
  if (at.chosen.size === 0) return at;
  const volumes = [...at.pvs.values(), ...at.dumps.values(), ...[...at.before.values()].flat()];
  const names = new Set(volumes.flatMap(namesOfVolume));
  const isKnown = (choice: string | undefined): boolean =>
    choice === undefined || names.has(choice) || /^(?:vol|snap)-/.test(choice) || choice.startsWith(OF_CLAIM);
  return { ...at, chosen: new Set([...at.chosen].filter((claim) => isKnown(at.choices[claim]))) };
}
