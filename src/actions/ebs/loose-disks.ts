import type { Disk } from '../../inventory/disks.ts';
import { claimIn } from '../../inventory/strays.ts';
import { commandLine } from '../../model/quote.ts';

/** So many ids stand in a sentence. */
const NAMED = 3;

/** Policy Retain on a PersistentVolume keeps nothing once somebody has deleted its disk. */
export function goneText(ids: readonly string[], namespace: string): string | undefined {
  if (ids.length === 0) return undefined;
  const more = ids.length > NAMED ? ` and ${ids.length - NAMED} more` : '';
  return `EC2 no longer has ${ids.slice(0, NAMED).join(', ')}${more}, although a PersistentVolume of ${namespace} names it. Only a snapshot or a backup can have that data`;
}

/** Kubernetes gives a volume without a `claimRef` to any claim that fits (fact 6). Neither a tag nor policy Retain stops its pod from writing. */
export function unreservedTexts(disks: readonly Disk[], namespace: string): string[] {
  const home = new Set(
    disks.flatMap(({ pv }) => (pv?.phase === 'Bound' && pv.claim?.namespace === namespace ? pv.claim.name : [])),
  );
  const own = disks.flatMap(({ volume, pv }) => {
    const claim = claimIn(volume);
    // a restore for a test gives its disk the tags of the original
    const isCopy = volume.snapshotId !== undefined && home.has(claim?.name ?? '');
    return pv && !isCopy && claim?.namespace === namespace ? [{ id: volume.id, pv, name: claim.name }] : [];
  });
  const [lent, ...moreLent] = own.filter(
    ({ pv }) => pv.claim && pv.claim.namespace !== namespace && pv.movedFrom === undefined,
  );
  const [free, ...moreFree] = own.filter(({ pv }) => !pv.claim);
  const more = ({ length }: readonly unknown[]): string => (length === 0 ? '' : ` (and ${length} more like it)`);
  const reserve = (volume: string, name: string): string => {
    const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name };
    const patch = [{ op: 'test', path: '/status/phase', value: 'Available' }, { op: 'add', path: '/spec/claimRef', value: claimRef }]; // prettier-ignore
    return commandLine(['kubectl', 'patch', 'pv', volume, '--type=json', '-p', JSON.stringify(patch)]);
  };
  return [
    ...(lent
      ? [
          `Claim ${lent.pv.claim?.namespace ?? ''}/${lent.pv.claim?.name ?? ''} has ${lent.id} now, the disk of ${namespace}/${lent.name}${more(moreLent)}. Its pods can write on that data: stop them, unless you meant that`,
        ]
      : []),
    ...(free
      ? [
          `${free.pv.name} has no claimRef${more(moreFree)}, so any claim that fits can take the disk of ${namespace}/${free.name} and write on it. Reserve it: ${reserve(free.pv.name, free.name)}`,
        ]
      : []),
  ];
}
