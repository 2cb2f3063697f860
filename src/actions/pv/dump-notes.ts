import { dumpedClaimsIn, earlierClaimsIn } from '../../inventory/dumped-claims.ts';
import { textAt } from '../../inventory/fields.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import type { ClassFacts } from '../../inventory/storage-class.ts';
import { IN_TREE_EBS, isEbs } from '../../inventory/volume-handle.ts';
import { counted } from '../../model/counted.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { Bare } from './bare-disks.ts';

/** Only EC2 is asked about disks. With policy Delete they went with their claims, if those were deleted. */
export function unseenText(found: readonly { readonly bare: Bare }[]): string | undefined {
  const unseen = found.flatMap(({ bare: { disk, dump } }) => (dump && !disk ? [pvFactsOf(dump)] : []));
  if (unseen.length === 0) return undefined;
  const deleted = unseen.filter(({ policy }) => policy === 'Delete').map(({ name }) => name);
  const also =
    deleted.length === 0
      ? ''
      : `. ${deleted.slice(0, 3).join(', ')}${deleted.length > 3 ? ` and ${deleted.length - 3} more` : ''} had policy Delete: ${deleted.length === 1 ? 'that disk' : 'those disks'} may have gone with ${deleted.length === 1 ? 'its claim' : 'their claims'}`;
  return `nobody has looked whether ${counted(unseen.length, 'disk')} that only the manifests name ${unseen.length === 1 ? 'is' : 'are'} there${also}`;
}

/** pv/rebuild writes policy Retain. A manifest that is no dump will be applied again, and then sets its own. */
export function otherPolicyText(dumps: readonly (KubeObject | undefined)[]): string | undefined {
  const [first, ...more] = dumps.flatMap((dump) => {
    const policy = textAt(dump, 'spec', 'persistentVolumeReclaimPolicy') ?? 'Retain';
    const isWritten = dump && !dump.metadata.creationTimestamp && !textAt(dump, 'status', 'phase');
    return isWritten && policy !== 'Retain' ? { name: dump.metadata.name, policy } : [];
  });
  if (!first) return undefined;
  const others = more.length === 0 ? '' : ` (and ${counted(more.length, 'more volume')})`;
  return `the next apply of the manifest of ${first.name}${others} sets policy ${first.policy}, unless you have written persistentVolumeReclaimPolicy: Retain there`;
}

/** The manifests of those volumes that drctl has made. pv/retain tells of the ones that somebody else has applied. */
export function rebuiltAmong(manifests: readonly KubeObject[], volumes: readonly PvFacts[]): KubeObject[] {
  const names = new Set(
    volumes.flatMap(({ name, policy, writtenBack }) => (policy === 'Retain' && !writtenBack ? name : [])),
  );
  return manifests.filter(({ kind, metadata }) => kind === 'PersistentVolume' && names.has(metadata.name));
}

/** EKS Auto Mode has a driver of its own. Its nodes cannot attach a volume that names the usual one, nor the other way round. */
export function otherDriverText(
  found: readonly { readonly bare: Bare }[],
  classes: readonly ClassFacts[],
): string | undefined {
  const ofEbs = classes.filter(({ provisioner }) => isEbs(provisioner));
  // The class of the volume counts first. Other classes may name a driver that is no longer installed.
  const driversFor = ({ storageClass }: PvFacts): string[] => {
    const own = ofEbs.filter(({ name }) => name === storageClass);
    return [...new Set((own.length > 0 ? own : ofEbs).map(({ provisioner }) => provisioner))];
  };
  const [first, ...more] = found
    .flatMap(({ bare: { dump } }) => (dump ? pvFactsOf(dump) : []))
    .filter(({ driver = '' }) => ofEbs.length > 0 && isEbs(driver) && driver !== IN_TREE_EBS)
    .filter((pv) => driversFor(pv).every((one) => one !== pv.driver && one !== IN_TREE_EBS));
  if (!first) return undefined;
  return `The manifests give ${first.name}${more.length === 0 ? '' : ` and ${more.length} more`} the driver ${first.driver ?? ''}, and this cluster makes such volumes with ${driversFor(first).join(' and ')}. Unless the first one is installed too, no pod can use such a volume: change spec.csi.driver and the zone key in the manifests`;
}

/** A volume that was Released in its dump is not made again. It may be all that is left of its claim. `wanted` are the claims of the step. */
export function releasedText(
  namespace: string,
  manifests: readonly KubeObject[],
  wanted: readonly { readonly name: string }[],
): string | undefined {
  const bound = dumpedClaimsIn(manifests, namespace).filter((one) => one.namespace === namespace);
  const known = new Set([...wanted, ...bound].map(({ name }) => name));
  const [first, ...more] = earlierClaimsIn(manifests).filter(
    (one) => one.namespace === namespace && !known.has(one.name),
  );
  if (!first) return undefined;
  const others = more.length > 0 ? ` (and ${more.length} more)` : '';
  return `${first.volume} of claim ${first.name}${others} was not Bound in its dump, so drctl does not make it again. To get it back, add a manifest of that claim`;
}
