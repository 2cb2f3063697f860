import type { CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import { type ReadWorld, targetTime } from '../ports/read-world.ts';
import type { UnaskedData } from './candidate.ts';
import { clusterText } from './cluster-note.ts';
import { isThere } from './disks.ts';
import { isMadeAfter, isReleasedSince, LATELY } from './lately.ts';
import { laterThanDisks } from './later-life.ts';
import { isNewer } from './new-volumes.ts';
import type { PvFacts } from './persistent-volume.ts';
import { rivalsOf } from './rivals.ts';
import { claimIn } from './strays.ts';
import type { Survey } from './survey.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

interface Asking {
  readonly namespace: string;
  /** Names of the claims that a step wants. */
  readonly asked: ReadonlySet<string>;
  readonly impactAt: string | undefined;
}

/**
 * All that is left of such claims from before the incident start, each with the doubts that `drctl volumes` has of it. `snapshots` are those of the namespace.
 * Of a disk that is gone, its newest snapshot counts. Throws CannotSee.
 */
export async function unaskedDataIn(
  survey: Survey,
  snapshots: readonly CloudSnapshot[],
  asking: Asking,
  world: ReadWorld,
): Promise<UnaskedData[]> {
  const { impactAt } = asking;
  const left = leftIn(survey, asking);
  const disks = left.flatMap(({ cloud }) => cloud ?? []);
  const seen = {
    ...survey,
    volumes: left.flatMap(({ pv }) => pv ?? []),
    ...(survey.cloud && { cloud: { volumes: disks } }),
  };
  const since = impactAt ?? new Date(targetTime(world) - LATELY).toISOString();
  const rivals = disks.length === 0 ? undefined : await rivalsOf(seen, snapshots, world, { since, impactAt });
  // disks that are there are compared by their own age: this run has just taken a snapshot of each
  const there = new Set(survey.cloud?.volumes.filter(isThere).map(({ id }) => id));
  const ofGone = snapshots.filter(({ volumeId }) => !there.has(volumeId));
  const later = laterThanDisks(seen, ofGone, { impactAt, copies: new Set() });
  const found = left.map(({ was, pv, cloud }): UnaskedData => {
    const disk = cloud?.id ?? pv?.name ?? '';
    const snapshot = later.get(disk);
    const doubt = rivals?.get(disk) ?? (snapshot && `${snapshot.id} is of a later disk`) ?? idleText(pv, impactAt);
    const madeAt = cloud?.createTime ?? pv?.createdAt ?? '';
    return {
      was,
      kind: pv ? 'volume' : 'disk',
      id: pv?.name ?? disk,
      disk,
      madeAt,
      cluster: clusterText(cloud),
      doubt,
    };
  });
  const byClaim = Map.groupBy(found, ({ was }) => was);
  const withLater = found.map((one) => {
    const next = byClaim.get(one.was)?.find(({ madeAt }) => Date.parse(madeAt) > Date.parse(one.madeAt));
    return { ...one, doubt: one.doubt ?? (next && `${next.disk} is a later volume of that claim`) };
  });
  return [...withLater, ...lastSnapshots(ofGone, asking)];
}

/** Whether there is anything to look at, without the snapshots. */
export function hasUnaskedData(survey: Survey, asking: Asking): boolean {
  return leftIn(survey, asking).length > 0;
}

interface Left {
  readonly was: string;
  readonly pv?: PvFacts;
  readonly cloud?: CloudVolume | undefined;
}

function leftIn({ volumes, cloud: seen }: Survey, asking: Asking): Left[] {
  const when = asking.impactAt === undefined ? {} : { impactAt: asking.impactAt };
  const disks = new Map(seen?.volumes.filter(isThere).map((disk) => [disk.id, disk]));
  const ofVolumes = volumes.flatMap((pv): Left[] => {
    const [was, id] = [unaskedName(pv.claim, asking), ec2VolumeIdOf(pv.handle)];
    const cloud = disks.get(id ?? '');
    const isGone = seen !== undefined && id !== undefined && !cloud;
    if (was === undefined || isGone) return [];
    return isNewer({ pv, attachments: [], ...(cloud && { cloud }) }, when) ? [] : [{ was, pv, cloud }];
  });
  // a volume that only waits for an asked claim may have been made for it a moment ago, after a choice
  const taken = new Set(
    volumes.flatMap(({ claim, phase, handle }) =>
      unaskedName(claim, asking) === undefined && ['Available', 'Pending'].includes(phase) ? [] : ec2VolumeIdOf(handle),
    ),
  );
  const ofDisks = [...disks.values()].flatMap((cloud): Left[] => {
    const was = unaskedName(claimIn(cloud), asking);
    return was === undefined || taken.has(cloud.id) || isNewer({ cloud, attachments: [] }, when)
      ? []
      : [{ was, cloud }];
  });
  return [...ofVolumes, ...ofDisks];
}

function unaskedName(claim: PvFacts['claim'], { namespace, asked }: Asking): string | undefined {
  return claim?.namespace === namespace && !asked.has(claim.name) ? claim.name : undefined;
}

function idleText(pv: PvFacts | undefined, impactAt: string | undefined): string | undefined {
  if (pv?.phase !== 'Released' || impactAt === undefined) return undefined;
  const isRecent = isReleasedSince(pv, { since: impactAt, now: Date.parse(impactAt) });
  return isRecent ? undefined : `it has had no claim since ${pv.phaseSince?.slice(0, 16) ?? '?'}Z`;
}

function lastSnapshots(snapshots: readonly CloudSnapshot[], asking: Asking): UnaskedData[] {
  const usable = snapshots
    .filter((one) => one.state === 'completed' && !isMadeAfter(one.startTime, asking.impactAt))
    .toSorted((a, b) => a.startTime.localeCompare(b.startTime));
  const newest = new Map(usable.map((one) => [unaskedName(claimIn(one), asking), one]));
  return [...newest].flatMap(([was, one]) =>
    was === undefined
      ? []
      : {
          was,
          kind: 'snapshot' as const,
          id: one.id,
          disk: one.volumeId,
          madeAt: one.startTime,
          cluster: clusterText(one),
        },
  );
}
