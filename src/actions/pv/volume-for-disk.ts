import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { type ClassFacts, classOf } from '../../inventory/storage-class.ts';
import { textsAt } from '../../inventory/fields.ts';
import { pvFactsOf, ZONE_KEY } from '../../inventory/persistent-volume.ts';
import { IN_TREE_EBS, isEbs } from '../../inventory/volume-handle.ts';
import { RAW } from '../../model/owner-tags.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** Today's driver of what the in-tree plug-in made: the plug-in is gone, its volumes are used by this one. */
const EBS_CSI = 'ebs.csi.aws.com';

/**
 * The PersistentVolume of a disk, as its provisioner made it. The disk tells size and zone. Filesystem or block, class, mount options
 * and access modes are not in its tags: the claim's manifest and its class say them, or nobody does, and the text says what is missing.
 * A disk that is taken for a filesystem, and is none, would be formatted. `earlier` is a volume on this disk, on its original, or on the claim's last one:
 * a copy of that disk has its filesystem, whatever the class says today. `use` is as `usesOfDisks` gives it.
 */
export function volumeForDisk(
  disk: CloudVolume,
  claim: ExpectedClaim,
  classes: readonly ClassFacts[],
  names: Names,
  { earlier, use }: { readonly earlier: KubeObject | undefined; readonly use: string | undefined },
): KubeObject | string {
  const { namespace, name } = claim;
  // every claim that anybody wrote says how it is accessed
  if (!claim.accessModes) return `whether ${namespace}/${name} has a filesystem, and of which class it is`;
  const known = earlier && pvFactsOf(earlier);
  // an earlier volume of the claim may have had a filesystem, on another disk
  const isMisleading = use === RAW && known?.volumeMode !== 'Block';
  const was = !isMisleading && (disk.snapshotId !== undefined || known?.handle === disk.id) ? known : undefined;
  // a volume that was written by hand needs no class
  const byHand = was?.driver !== undefined &&
    was.storageClass === claim.storageClass && {
      name: was.storageClass,
      provisioner: was.driver,
      mountOptions: [],
      fsType: undefined,
    };
  const named = classOf(claim.storageClass, classes) ?? byHand;
  if (!named && claim.storageClass === '')
    return `which filesystem ${namespace}/${name} has, and its manifest asks for no class`;
  if (!named)
    return claim.storageClass === undefined
      ? `the class of ${namespace}/${name}: its manifest names none, and the cluster has no default class`
      : `how volumes of class "${claim.storageClass}" are used: there is no such StorageClass`;
  if (!isEbs(named.provisioner))
    return `how ${disk.id} can be used: class "${named.name}", which ${namespace}/${name} asks for, is of ${named.provisioner}`;
  const driver = named.provisioner === IN_TREE_EBS ? EBS_CSI : named.provisioner;
  const volumeMode = use === RAW ? 'Block' : (was?.volumeMode ?? claim.volumeMode ?? 'Filesystem');
  const mountOptions = was ? textsAt(earlier, 'spec', 'mountOptions') : named.mountOptions;
  const partition = was?.partition;
  // only a volume on this very disk knows it better than the snapshot did
  const noted = known?.handle === disk.id ? undefined : use;
  const zone = { key: ZONE_KEY, operator: 'In', values: [disk.zone] };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: nameFor(disk, names), annotations: { 'pv.kubernetes.io/provisioned-by': driver } },
    spec: {
      capacity: { storage: `${disk.sizeGiB}Gi` },
      accessModes: claim.accessModes,
      volumeMode,
      persistentVolumeReclaimPolicy: 'Retain',
      storageClassName: named.name,
      ...(mountOptions.length > 0 && { mountOptions }),
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name },
      csi: {
        driver,
        volumeHandle: disk.id,
        // a copy of a disk has its partitions
        ...(partition ? { volumeAttributes: { partition: String(partition) } } : {}),
        ...(volumeMode === 'Filesystem' && { fsType: noted ?? was?.fsType ?? named.fsType ?? 'ext4' }),
      },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [zone] }] } },
    },
  };
}

export interface Names {
  /** Of PersistentVolumes that are there. */
  readonly taken: ReadonlySet<string>;
  /** The one that the claim asks for, where it is still there: only under that name it finds its volume again. */
  readonly asked: string | undefined;
}

/** The name that it had, unless another volume has it now. */
function nameFor({ id, madeFor }: CloudVolume, { taken, asked }: Names): string {
  const names = [asked, madeFor.pv];
  return names.find((one) => one !== undefined && !taken.has(one)) ?? id;
}
