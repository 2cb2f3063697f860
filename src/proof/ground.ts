import { backupLabelOf } from '../inventory/backup-label.ts';
import type { Uses } from '../inventory/candidate.ts';
import type { ClaimFacts } from '../inventory/claim.ts';
import type { Source } from '../inventory/copies.ts';
import { type BackupTimes, type FileRestore, isFilled } from '../inventory/file-restores.ts';
import { isMadeAfter, isReleasedSince, LATELY } from '../inventory/lately.ts';
import { BOUND_BY_CONTROLLER, type PvFacts } from '../inventory/persistent-volume.ts';
import type { NodeFacts } from '../inventory/survey.ts';
import { deletingTwins } from '../inventory/twins.ts';
import { ec2VolumeIdOf, isFolder } from '../inventory/volume-handle.ts';
import type { VolumeBefore } from '../model/volume-before.ts';
import type { CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import { type Scratch, wasScratch } from './scratch.ts';

/** What the claims of a namespace stand on. */
export interface Ground {
  readonly namespace: string;
  readonly claims: readonly ClaimFacts[];
  /** All of the cluster. */
  readonly volumes: readonly PvFacts[];
  /** Absent: the target names no AWS endpoint. */
  readonly cloud?: readonly CloudVolume[];
  readonly nodes: readonly NodeFacts[];
  /** RFC 3339: when the disaster began. */
  readonly since?: string;
  /** RFC 3339: when the run began. */
  readonly began?: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Claims whose volumes live and end with their pods. */
  readonly scratch: readonly Scratch[];
  /** Claims that a pod mounts. */
  readonly mounted: ReadonlySet<string>;
  /** Files that Velero has put into volumes. */
  readonly files: readonly FileRestore[];
  readonly backups: BackupTimes;
  /** As `neighboursBackups` gives them. */
  readonly neighbours: ReadonlySet<string>;
  /** By the label of a Restore: the other namespace that it has put into this one. */
  readonly mapped: ReadonlyMap<string, string>;
  /** By the name of a claim: the last backups of its files before the disaster, the oldest first. `time` is in ms since 1970. */
  readonly fileBackups: ReadonlyMap<string, readonly { readonly backup: string; readonly time: number }[]>;
  /** By the name of a claim: the volumes of which VolumeSnapshots were taken before the disaster. */
  readonly snapshotted: ReadonlyMap<string, readonly { readonly handle: string }[]>;
  /** By the name of a claim: the old disks that have its tags, and no PersistentVolume. The newest comes first. */
  readonly bare: ReadonlyMap<string, readonly { readonly disk: CloudVolume }[]>;
  /** By the name of a claim: the old disks with its tags in another cluster, which may be the lost one. */
  readonly unnamed: ReadonlyMap<string | undefined, readonly CloudVolume[]>;
  /** Ids of disks that are copies of empty ones. */
  readonly copies: ReadonlySet<string>;
  /** By the id of a disk that was made from a snapshot. */
  readonly sources: ReadonlyMap<string, Source>;
  /** By the name of a claim: snapshots of its volumes. Read only where a disk is in doubt (other-snapshots.ts). */
  readonly snapshots: ReadonlyMap<string, readonly CloudSnapshot[]>;
  /** PersistentVolumes that were made and bound between the disaster and the run, and that no manifest has. */
  readonly byHand: ReadonlySet<string>;
  /** PersistentVolumes whose claim was made between the disaster and the run, and not by drctl; and new ones that no manifest has. */
  readonly rebound: ReadonlySet<string>;
  /** By the id of a disk: a copy that may have taken its place before the disaster. */
  readonly successors: ReadonlyMap<string, readonly string[]>;
  /** Ids of disks whose tags name another cluster. */
  readonly foreign: ReadonlySet<string>;
  /** Clusters whose place this one takes. */
  readonly lost: readonly string[];
  /** By the name of a claim: the disk that a PersistentVolume of the manifests gives it. */
  readonly dumped: ReadonlyMap<string, string>;
  readonly uses: Uses;
  /** The PersistentVolumes of the manifests, by name. */
  readonly dumps: ReadonlyMap<string, PvFacts>;
  /** By `namespace/name` of a claim: the PersistentVolume that the manifests give it. */
  readonly paired: ReadonlyMap<string, string>;
  /** Claims whose volume a person has chosen, whatever the tags say. */
  readonly chosen: ReadonlySet<string>;
  /** What a person has named for a claim with `--choose`. */
  readonly choices: Readonly<Record<string, string>>;
  /** Claims of which nothing was left, and which a person has let begin empty. */
  readonly givenUp: ReadonlySet<string>;
  /** By the name of a claim: the volumes that it had until the disaster, as the run has written them down. */
  readonly before: ReadonlyMap<string, readonly VolumeBefore[]>;
}

/** The same by key: ten thousand claims are looked at in one pass. */
export interface Indexed extends Omit<Ground, 'claims' | 'volumes' | 'cloud' | 'scratch'> {
  /** Zones in which the cluster has nodes. */
  readonly zones: ReadonlySet<string>;
  /** Nodes still have the label by which zones were named before. */
  readonly hasOldLabels: boolean;
  readonly pvs: ReadonlyMap<string, PvFacts>;
  /** By `namespace/name` of a claim: a second volume on its disk that would delete it. */
  readonly twins: ReadonlyMap<string, PvFacts>;
  readonly disks?: ReadonlyMap<string, CloudVolume>;
  /** Old volumes of the namespace that were in use until the disaster, by the claim that they wait for. */
  readonly waiting: ReadonlyMap<string, PvFacts>;
  /** All Released volumes of the namespace, however long ago, by the claim that they had. */
  readonly left: ReadonlyMap<string, readonly PvFacts[]>;
  /** Bound claims of before the disaster that no pod uses, by `endOf` their name. */
  readonly unused: ReadonlyMap<string, readonly ClaimFacts[]>;
}

export function indexOf({ volumes, cloud, namespace, scratch, ...rest }: Ground): Indexed {
  const disks = cloud && new Map(cloud.map((disk) => [disk.id, disk]));
  const when = { ...rest, ...(disks && { disks }) };
  const waiting = volumes.filter(
    (pv) => pv.claim?.namespace === namespace && !wasScratch(pv.claim.name, scratch) && isWaiting(pv, when),
  );
  const unused = rest.claims.filter(
    ({ name, phase, createdAt = '' }) => phase === 'Bound' && !rest.mounted.has(name) && !isYoung(createdAt, when),
  );
  return {
    namespace,
    ...when,
    zones: new Set(rest.nodes.flatMap(({ zone }) => zone ?? [])),
    hasOldLabels: rest.nodes.some(({ hasOldLabel }) => hasOldLabel),
    unused: Map.groupBy(unused, ({ name }) => endOf(name)),
    pvs: new Map(volumes.map((pv) => [pv.name, pv])),
    twins: deletingTwins(volumes),
    left: Map.groupBy(
      volumes.filter(
        ({ phase, claim }) =>
          phase === 'Released' && claim?.namespace === namespace && !wasScratch(claim.name, scratch),
      ),
      ({ claim }) => claim?.name ?? '',
    ),
    waiting: new Map(waiting.map((pv) => [pv.claim?.name ?? '', pv])),
  };
}

/** `main-0` of `data-main-0`. The claims of one member end alike, whatever their template is called. */
export function endOf(claim: string): string {
  return claim.split('-').slice(-2).join('-');
}

/** What tells the disk of a volume from others, also under a new PersistentVolume. */
export function diskOf({ name, handle }: { readonly name: string; readonly handle?: string | undefined }): string {
  return ec2VolumeIdOf(handle) ?? handle ?? name;
}

/** Drivers for which a plug-in of Velero makes a disk from its own snapshot. A CSI snapshot shows in `dataSource`. */
const WITH_SNAPSHOTS = /\bebs\b|azure|gce|gke|vsphere|portworx|pxd|alibabacloud|digitalocean|cinder|hpe/i;

/**
 * The claim names a folder, or a disk of which Velero takes no snapshots, and no backup has put anything into it. Velero makes the PersistentVolume of
 * such a claim again as it was, and does not look at what is behind it.
 */
export function isOnUnseenStorage(claim: ClaimFacts, pv: PvFacts, { files }: Pick<Indexed, 'files'>): boolean {
  const isPointed = claim.annotations[BOUND_BY_CONTROLLER] === undefined && claim.dataSource === undefined;
  const hasNoCopy = isFolder(pv.driver) || !WITH_SNAPSHOTS.test(pv.driver ?? '');
  return hasNoCopy && isPointed && !isFilled(claim, files, pv.createdAt ?? '');
}

export function isYoung(madeAt: string, at: Pick<Indexed, 'since' | 'now'>): boolean {
  return at.since === undefined ? Date.parse(madeAt) >= at.now - LATELY : isSince(madeAt, at);
}

function isWaiting(pv: PvFacts, when: Pick<Indexed, 'disks' | 'since' | 'now'>): boolean {
  if (pv.phase === 'Bound') return false;
  const id = ec2VolumeIdOf(pv.handle);
  const disk = when.disks?.get(id ?? '');
  const isNew = isSince(disk?.createTime ?? pv.createdAt ?? '', when);
  const isThere = id === undefined || when.disks === undefined || disk !== undefined;
  return !isNew && isThere && isReleasedSince(pv, when);
}

export function isSince(time: string, { since }: Pick<Indexed, 'since'>): boolean {
  return isMadeAfter(time, since);
}

/** When the backup ended whose data a restored claim has. Undefined where nothing tells it. */
export function backupEndOf(claim: ClaimFacts, { backups, pvs, since }: Indexed): string | undefined {
  return backups(claim.restoredBy, backupLabelOf(claim, pvs.get(claim.volumeName ?? ''), since));
}
