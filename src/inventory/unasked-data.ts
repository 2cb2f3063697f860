import type { CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import { type ReadWorld, targetTime } from '../ports/read-world.ts';
import type { UnaskedData } from './candidate.ts';
import { clusterText } from './cluster-note.ts';
import { isThere } from './disks.ts';
import { isMadeAfter, isReleasedSince, LATELY, mayBeGivenUp } from './lately.ts';
import { isNewer } from './new-volumes.ts';
import type { PvFacts } from './persistent-volume.ts';
import { isProvisioned } from './provisioned.ts';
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
 * All that is left of claims that nothing asks for, each with its doubt. A disk that EC2 has made empty since the incident start is left out. `snapshots` are those of the namespace.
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
  const copies = lastSnapshots(ofGone, asking);
  const [copiesOf, volumesOf] = [Map.groupBy(copies, ({ was }) => was), Map.groupBy(left, ({ was }) => was)];
  const found = left.map((one): UnaskedData => {
    const { was, pv, cloud } = one;
    const others = (volumesOf.get(was) ?? []).filter((other) => other !== one);
    const doubt = rivals?.get(diskOf(one)) ?? doubtOf(one, others, copiesOf.get(was) ?? [], impactAt);
    const [kind, id] = pv ? (['volume', pv.name] as const) : (['disk', diskOf(one)] as const);
    const facts = { madeAt: madeAtOf(one), cluster: clusterText(cloud), isHeld: pv?.phase === 'Bound' };
    return { was, kind, id, disk: diskOf(one), handle: pv?.handle, doubt, ...facts };
  });
  const besideVolumes = copies.map((one) => {
    const old = volumesOf.get(one.was)?.find((other) => !isMadeAfter(madeAtOf(other), impactAt));
    return old ? { ...one, doubt: `${diskOf(old)} of that claim is still there, and may have later data` } : one;
  });
  return withClusters([...found, ...besideVolumes]);
}

/** Staging has claims of the same names. Between two clusters, age tells nothing. */
function withClusters(all: readonly UnaskedData[]): UnaskedData[] {
  const isMixed = (some: readonly UnaskedData[]): boolean =>
    new Set(some.flatMap(({ cluster }) => cluster ?? [])).size > 1;
  const doubt = 'several clusters have data of that name; --lost-cluster says which is yours';
  return [...Map.groupBy(all, ({ was }) => was).values()].flatMap((some) =>
    isMixed(some)
      ? some.map((one) => ({ ...one, doubt: one.doubt === undefined ? doubt : `${doubt}. Also, ${one.doubt}` }))
      : some,
  );
}

/** The volume that the claim had when the disaster began is its last one. Only where none shows that, age tells. */
function doubtOf(
  one: Left,
  others: readonly Left[],
  copies: readonly UnaskedData[],
  impactAt: string | undefined,
): string | undefined {
  const isYoung = (left: Left): boolean => isMadeAfter(madeAtOf(left), impactAt);
  const wasInUse = ({ pv }: Left): boolean =>
    (pv?.phase === 'Bound' || pv?.phase === 'Released') &&
    !mayBeGivenUp(pv, impactAt) &&
    !isMadeAfter(pv.createdAt, impactAt);
  const old = others.filter((other) => !isYoung(other));
  if (isYoung(one) && !one.cloud && one.pv && isProvisioned(one.pv))
    return 'it was made after the incident start, and may be empty';
  if (isYoung(one) && old[0]) return `it was made after the incident start, and ${diskOf(old[0])} is from before`;
  const used = others.filter(wasInUse);
  if (!wasInUse(one) && used[0]) return `${diskOf(used[0])} was in use when the disaster began`;
  const isLater = (time: string): boolean => Date.parse(time) > Date.parse(madeAtOf(one));
  const later = (wasInUse(one) ? used : old).find((other) => isLater(madeAtOf(other)));
  if (later) return `${diskOf(later)} is a later volume of that claim`;
  const copy = wasInUse(one) ? undefined : copies.find(({ madeAt }) => isLater(madeAt));
  return copy ? `${copy.id} is of another disk of that claim, and may have later data` : idleText(one.pv, impactAt);
}

function diskOf({ pv, cloud }: Left): string {
  return cloud?.id ?? pv?.name ?? '';
}

function madeAtOf({ pv, cloud }: Left): string {
  return cloud?.createTime ?? pv?.createdAt ?? '';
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
  const taken = new Set(volumes.map(({ handle }) => ec2VolumeIdOf(handle)));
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

/** Of each disk the newest. The time of a snapshot does not say when its disk was last used. */
function lastSnapshots(snapshots: readonly CloudSnapshot[], asking: Asking): UnaskedData[] {
  const usable = snapshots
    .filter(({ state }) => state === 'completed')
    .toSorted((a, b) => a.startTime.localeCompare(b.startTime));
  return [...Map.groupBy(usable, (one) => unaskedName(claimIn(one), asking))].flatMap(([was, ofClaim]) => {
    const disks = [...Map.groupBy(ofClaim, ({ volumeId }) => volumeId).values()];
    const several = disks.length > 1 ? `snapshots of ${disks.length} disks of that claim are left` : undefined;
    return disks.flatMap((all): UnaskedData | [] => {
      const last = all.at(-1);
      if (was === undefined || !last) return [];
      const isYoung = isMadeAfter(all[0]?.startTime, asking.impactAt);
      const doubt = isYoung ? 'it was taken after the incident start, perhaps of a new, empty disk' : several;
      return {
        was,
        kind: 'snapshot',
        id: last.id,
        disk: last.volumeId,
        madeAt: last.startTime,
        cluster: clusterText(last),
        doubt,
      };
    });
  });
}
