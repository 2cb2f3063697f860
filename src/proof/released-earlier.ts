import type { ClaimFacts } from '../inventory/claim.ts';
import { isThere } from '../inventory/disks.ts';
import { isReleasedSince } from '../inventory/lately.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import type { Finding } from '../model/proof.ts';
import { diskOf, type Indexed, isSince } from './ground.ts';

const NAMED = 3;

/**
 * Volumes that lost their claims well before the incident start, and whose claims are not there. They are always named: that time may be too late.
 * They are doubted if a person has chosen another volume that was not in use until then, because that shows that it is too late.
 */
export function releasedEarlier(claims: readonly ClaimFacts[], at: Indexed): Finding[] {
  const there = new Set(claims.map(({ name }) => name));
  const left = [...at.left]
    .flatMap(([claim, all]) => (there.has(claim) || at.givenUp.has(`${at.namespace}/${claim}`) ? [] : all))
    .filter((pv) => !isReleasedSince(pv, at) && hasDisk(pv, at))
    .toSorted((a, b) => (b.phaseSince ?? '').localeCompare(a.phaseSince ?? ''));
  const [last] = left;
  if (!last) return [];
  const names = [...new Set(left.map(({ claim }) => claim?.name ?? ''))];
  const which = `${names.slice(0, NAMED).join(', ')}${names.length > NAMED ? ` and ${names.length - NAMED} more` : ''}`;
  const text = `Not back in ${at.namespace}: claim ${which}. Released before the incident start, the last at ${(last.phaseSince ?? '').slice(0, 16)}Z. That data is still there, and nothing uses it`;
  const chosen = claims.find((claim) => isOnEarlierVolume(claim, at));
  if (!chosen) return [{ state: 'ok', text, exchanged: text }];
  return [
    {
      state: 'unseen',
      text: `${text}. The volume chosen for ${chosen.name} was not in use at the incident start either. If the incident began earlier, abort this run, and run again with an earlier --incident-start`,
      look: `drctl volumes --namespace ${at.namespace}`,
    },
  ];
}

function hasDisk({ handle }: PvFacts, { disks }: Indexed): boolean {
  const id = ec2VolumeIdOf(handle);
  const disk = disks?.get(id ?? '');
  return id === undefined || disks === undefined || (disk !== undefined && isThere(disk));
}

function isOnEarlierVolume({ namespace, name, volumeName = '' }: ClaimFacts, at: Indexed): boolean {
  const pv = at.chosen.has(`${namespace}/${name}`) ? at.pvs.get(volumeName) : undefined;
  if (!pv || isSince(pv.createdAt ?? '', at)) return false;
  return ![...at.before.values()].some((all) => all.some((one) => diskOf(one) === diskOf(pv)));
}
