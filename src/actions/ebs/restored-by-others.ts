import { type ExpectedClaim, isNamed } from '../../inventory/candidate.ts';
import type { OwnedSnapshot } from '../../inventory/disks.ts';
import { isRestoredByStep } from '../../inventory/file-restores.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { type Match, ownerOf } from '../../inventory/match.ts';
import { isRestored } from '../../inventory/new-volumes.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { CloudReader, CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { snapshotsOf } from '../next.ts';
import { newestOfEach } from './choose-snapshot.ts';
import { isOwnCopy } from './own-copies.ts';

/** A disk that somebody else has made from a snapshot since the disaster. It must pass the same checks as one that ebs/restore makes. */
export interface RestoredByOther {
  readonly claim: ExpectedClaim;
  readonly disk: CloudVolume;
  /** What it was made from. Undefined where that is gone. */
  readonly snapshot: CloudSnapshot | undefined;
  /** The snapshots that are known to be of this claim. */
  readonly own: readonly CloudSnapshot[];
}

function isOfOther(disk: CloudVolume, situation: Situation): boolean {
  return isRestored(disk, situation) && !isOwnCopy(disk, situation);
}

/** By id: the snapshots from which others have made some of these disks. */
export async function sourcesOfOthers(
  disks: readonly CloudVolume[],
  cloud: CloudReader,
  situation: Situation,
): Promise<ReadonlyMap<string, CloudSnapshot>> {
  const ids = new Set(disks.flatMap((disk) => (isOfOther(disk, situation) ? (disk.snapshotId ?? []) : [])));
  return new Map((ids.size === 0 ? [] : await cloud.snapshots({ ids: [...ids] })).map((one) => [one.id, one]));
}

/** Undefined unless the claim would get such a disk. A step that has Velero restore judges its backup itself. */
export function restoredByOther(
  { claim, candidates, setAside, live }: Match,
  snapshots: readonly OwnedSnapshot[],
  sources: ReadonlyMap<string, CloudSnapshot>,
  situation: Situation,
): RestoredByOther | undefined {
  const [{ cloud: disk } = {}, other] = candidates.filter((one) =>
    claim.chosen === undefined ? !setAside.includes(one) : isNamed(one, claim.chosen, situation.impactAt),
  );
  if (!disk || other || !isOfOther(disk, situation) || (live && isRestoredByStep(live))) return undefined;
  const own = snapshots.flatMap(({ snapshot }) => (snapshot.madeFor.name === claim.name ? snapshot : []));
  return { claim, disk, own, snapshot: sources.get(disk.snapshotId ?? '') };
}

/** Blocked where such a disk is not from the newest snapshot of its claim, until a person chooses. */
export function askAboutSource(all: readonly RestoredByOther[], { impactAt }: Situation): Planned | undefined {
  for (const { claim, disk, snapshot, own } of all) {
    const source = own.find(({ id }) => id === disk.snapshotId);
    const better = newestOfEach(
      own.filter((one) => one.state === 'completed' && !isMadeAfter(one.startTime, impactAt)),
    ).filter((one) => !source || (!one.isCopied && Date.parse(one.startTime) > Date.parse(source.startTime)));
    if (claim.chosen !== undefined || (source && better.length === 0)) continue;
    const of = `${claim.namespace}/${claim.name}`;
    const why = source ? `${better[0]?.id ?? ''} may have newer data` : strangerText(snapshot);
    return {
      effect: 'blocked',
      because: `somebody has made volume ${disk.id} of ${of} from ${disk.snapshotId ?? ''}, and ${why}`,
      next: [
        ...better.map(({ id, startTime }) => `if its own snapshot of ${startTime} is right: --choose ${of}=${id}`),
        ...(better.length === 0 ? [snapshotsOf(claim.namespace)] : []),
        `if the volume is right: --choose ${of}=${disk.id}`,
      ],
      lasting: true,
    };
  }
  return undefined;
}

function strangerText(snapshot: CloudSnapshot | undefined): string {
  const owner = snapshot && ownerOf(snapshot);
  if (!snapshot || owner === undefined) return 'nothing says that this is a snapshot of that claim';
  const cluster = snapshot.clusters.length > 0 ? ` of cluster ${snapshot.clusters.join(' and ')}` : '';
  return `that snapshot has the tags of claim ${owner}${cluster}`;
}
