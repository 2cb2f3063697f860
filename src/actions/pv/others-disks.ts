import type { ExpectedClaim, Problem, UnaskedData } from '../../inventory/candidate.ts';
import { isRestoredCopy } from '../../inventory/file-restores.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import { otherProtectorOf } from '../../inventory/noted-disks.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { ownerProblems } from '../../inventory/problems.ts';
import type { Survey } from '../../inventory/survey.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { onlyIfLost } from '../next.ts';
import { guardsOf } from './blocked-claims.ts';
import { withEarlierData } from './earlier-names.ts';
import { isOnOwnVolume } from './rebind-item.ts';
import { diskIn, type Found } from './rebuild-table.ts';

/**
 * A pasted id may be that of another application's disk. A claim that is Pending takes a new PersistentVolume at once, and a choice
 * cannot be taken back after that. So the guards `owner` and `outdated` of pv/rebind stand here too. One override is enough.
 */
export function blockedByChoice(
  found: readonly Found[],
  earlier: readonly UnaskedData[],
  situation: Situation,
): Planned | undefined {
  const judged = found.flatMap(({ match, bare: { disk, dump }, made }): Match | [] => {
    if (match.claim.chosen === undefined || typeof made === 'string') return [];
    const own = { pv: pvFactsOf(made), attachments: [], ...(disk && { cloud: disk }) };
    const byTags = disk ? ownerProblems(match.claim, own, disk.id) : [];
    const problems =
      byTags.length > 0 || disk?.madeFor.namespace !== undefined ? byTags : dumpProblems(match.claim, dump);
    return { ...match, own, problems };
  });
  const open = withEarlierData(judged, earlier).filter((one) =>
    guardsOf(one).some((guard) => !isOverridden(guard, situation)),
  );
  const [first, ...more] = open;
  if (!first) return undefined;
  const { namespace, name, chosen = '' } = first.claim;
  return {
    effect: 'blocked',
    because: `${first.problems[0]?.text ?? ''}${more.length > 0 ? ` (and ${more.length} more)` : ''}`,
    next: [
      ...(first.problems[0]?.next ?? []),
      ...(first.own?.cloud ? [`look: aws ec2 describe-volumes --volume-ids ${first.own.cloud.id}`] : []),
      `if ${chosen} is the wrong choice for ${name}, take it back: --choose ${namespace}/${name}=`,
    ],
    guards: open.flatMap(guardsOf),
  };
}

/** Where no tag names the owner of a disk, its dump may. As with tags, a claim of the same namespace may be an earlier name. */
function dumpProblems({ namespace, name }: ExpectedClaim, dump: KubeObject | undefined): Problem[] {
  const pv = dump && pvFactsOf(dump);
  if (!pv?.claim || pv.claim.namespace === namespace) return [];
  const text = `the manifests give ${pv.name} to claim ${pv.claim.namespace}/${pv.claim.name}, not to ${namespace}/${name}`;
  return [{ code: 'owner', text }];
}

/** The disks that claims are to get, and those under a PersistentVolume that somebody has made since the incident start. */
export function disksTaken(matches: readonly Match[], { impactAt }: Situation): (CloudVolume | undefined)[] {
  return matches.flatMap(({ own, live }) => {
    if (!own?.cloud) return [];
    if (!live || !isOnOwnVolume({ own, live })) return own.cloud;
    return isMadeAfter(own.pv.createdAt, impactAt) && !isRestoredCopy(live, own.cloud, impactAt) ? own.cloud : [];
  });
}

/**
 * Of the disks that claims are to get, those with a cluster tag that is not surely this cluster's. The phase of the PersistentVolume tells
 * nothing: one from a dump of the other cluster is Released at once.
 */
export function disksBorrowed(matches: readonly Match[], survey: Survey, situation: Situation): CloudVolume[] {
  const unchosen = matches.filter(({ claim, own }) => !isChosen(own?.cloud, claim));
  return withDoubtfulTag(disksTaken(unchosen, situation), survey);
}

/** The same for disks that are to get a PersistentVolume. A claim that is Pending takes that at once. */
export function disksBorrowedFor(found: readonly Found[], survey: Survey): CloudVolume[] {
  return withDoubtfulTag(found.filter((one) => !isChosen(diskIn(one), one.match.claim)).map(diskIn), survey);
}

/** The name of a PersistentVolume or of a claim does not say whose disk it is. */
function isChosen(disk: CloudVolume | undefined, { chosen }: ExpectedClaim): boolean {
  return chosen !== undefined && [disk?.id, disk?.snapshotId].includes(chosen);
}

function withDoubtfulTag(disks: readonly (CloudVolume | undefined)[], { cloud }: Survey): CloudVolume[] {
  const unclear = new Set(cloud?.unclear);
  return disks.flatMap((disk) => (disk && disk.clusters.length > 0 && unclear.has(disk.id) ? disk : []));
}

/** A PersistentVolume does not make the disk of another cluster ours: anybody can write one. `disks` have the tags of such clusters. */
export function blockedByClusterTag(disks: readonly CloudVolume[], situation: Situation): Planned | undefined {
  // `blockedByProtector` has asked the same of the others
  const unprotected = disks.filter((disk) => otherProtectorOf(disk, situation) === undefined);
  const open = [...Map.groupBy(unprotected, ({ clusters }) => clusters.join('+'))].flatMap(([cluster, all]) => {
    const means = `if ${cluster} is this cluster under another name, or has given it these disks`;
    const guard: Guard = {
      name: 'cluster-tag',
      object: cluster,
      evidence: digestOf(cluster),
      overridable: true,
      means,
    };
    return isOverridden(guard, situation) ? [] : { all, guard };
  });
  const [first, ...more] = open.flatMap(({ all }) => all);
  if (!first) return undefined;
  return {
    effect: 'blocked',
    because: `by its tags ${first.id} is of cluster ${first.clusters.join(' and ')}${more.length > 0 ? ` (and ${more.length} more)` : ''}. If that cluster lives, pods here would write over its data`,
    next: [...first.clusters.map(onlyIfLost), `look: aws ec2 describe-volumes --volume-ids ${first.id}`],
    guards: open.map(({ guard }) => guard),
  };
}

const USE = {
  harm: 'its pods would write over that data',
  next: 'if this cluster has a disk or a snapshot of its own, name that: --choose NAMESPACE/CLAIM=ID',
};

/** No claim gets a disk that another target protects. What a person says of that target holds for all its disks, and for all steps. */
export function blockedByProtector(
  disks: readonly (CloudVolume | undefined)[],
  situation: Situation,
  { harm = USE.harm, next = USE.next } = {},
): Planned | undefined {
  const byTarget = Map.groupBy(
    disks.filter((disk) => disk !== undefined),
    (disk) => otherProtectorOf(disk, situation),
  );
  const open = [...byTarget].flatMap(([target, held]) => {
    if (target === undefined) return [];
    const means = `if ${target} is this cluster under another name, or is gone`;
    const guard: Guard = { name: 'other-target', object: target, evidence: digestOf(target), overridable: true, means };
    return isOverridden(guard, situation) ? [] : { target, ids: held.map(({ id }) => id), guard };
  });
  if (open.length === 0) return undefined;
  const texts = open.map(
    ({ target, ids: [first = '', ...more] }) =>
      `target ${target} protects ${first}${more.length > 0 ? ` and ${more.length} more` : ''}`,
  );
  return {
    effect: 'blocked',
    because: `${texts.join('; ')}. This run is on target ${situation.target}, and ${harm}`,
    next: [next],
    guards: open.map(({ guard }) => guard),
  };
}
