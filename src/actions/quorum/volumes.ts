import type { ClaimFacts } from '../../inventory/claim.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { type Guard, isOverridden, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { Evidence } from '../../model/question.ts';
import type { CloudVolume } from '../../ports/disks.ts';

/** What stands behind one member's claim, and whether it may be started on it. */
export interface MemberVolume {
  readonly claim: string;
  readonly volume?: string;
  readonly made?: string;
  readonly from?: string;
  /** Absent: it is its own volume, or was restored from a snapshot. */
  readonly problem?: string;
  /** The problem is one that may end by itself. */
  readonly waits?: true;
  /** A person may know that the volume has the data. */
  readonly guard?: Guard;
}

export interface Facts {
  readonly claims: readonly ClaimFacts[];
  readonly volumes: readonly PvFacts[];
  readonly cloud: readonly CloudVolume[] | undefined;
  /** Ids of those that are copies of empty ones. */
  readonly copies: ReadonlySet<string>;
}

/**
 * Each member must have a volume from before the incident start, or one that was restored from a snapshot, because an empty
 * member can make the others lose their data (fact 28). EC2's own record says when and from what a volume was made.
 */
export function memberVolume(name: string, facts: Facts, situation: Situation): MemberVolume {
  const { impactAt = '' } = situation;
  const claim = facts.claims.find((one) => one.name === name);
  if (!claim || claim.terminating) return { claim: name, problem: `claim ${name} is not there`, waits: true };
  if (claim.phase === 'Pending' && claim.dataSource !== undefined) {
    const problem = `claim ${name} is Pending. It is to be made from ${claim.dataSource}. If its class says WaitForFirstConsumer, that happens only for a pod: start the set before this check, or skip it`;
    return { claim: name, problem, waits: true };
  }
  if (claim.phase !== 'Bound' || claim.volumeName === undefined)
    return { claim: name, problem: `claim ${name} is ${claim.phase}`, waits: true };
  const pv = facts.volumes.find((one) => one.name === claim.volumeName);
  if (!pv || pv.claim?.uid !== claim.uid)
    return { claim: name, problem: `${claim.volumeName} is not bound to claim ${name} both ways`, waits: true };
  const id = ec2VolumeIdOf(pv.handle);
  const cloud = facts.cloud?.find((one) => one.id === id);
  if (!cloud) return { claim: name, volume: pv.name, problem: `EC2 does not show ${id ?? pv.handle ?? pv.name}` };
  const seen = {
    claim: name,
    volume: cloud.id,
    made: cloud.createTime,
    ...(cloud.snapshotId !== undefined && { from: cloud.snapshotId }),
  };
  const isCopy = cloud.snapshotId !== undefined;
  const isFull = isCopy && !facts.copies.has(cloud.id);
  if (isFull || Date.parse(cloud.createTime) <= Date.parse(impactAt)) return seen;
  const { namespace, restoredBy } = claim;
  const evidence = digestOf({ volume: cloud.id });
  const guard: Guard = { name: 'empty', object: `${namespace}/${name}`, evidence, overridable: true };
  if (isOverridden(guard, situation)) return seen;
  if (cloud.clonedFrom !== undefined)
    return { ...seen, guard, problem: `${name} is on ${cloud.id}, a new clone of ${cloud.clonedFrom}: look into it` };
  const verdict =
    restoredBy === undefined
      ? 'it is empty, unless somebody has put the data in'
      : `whether Restore ${restoredBy} of Velero has put the data in, EC2 cannot tell: look`;
  const made = `made at ${cloud.createTime}, after the incident start, and from ${isCopy ? 'a snapshot taken since of no older volume that is there' : 'no snapshot'}`;
  return { ...seen, guard, problem: `${name} is on ${cloud.id}, ${made}: ${verdict}` };
}

/** Two members on copies of one snapshot are one member twice: its identity is on both. */
export function withoutTwins(volumes: readonly MemberVolume[]): MemberVolume[] {
  return volumes.map((one, index) => {
    const twin = volumes.slice(0, index).find(({ from }) => from !== undefined && from === one.from);
    if (!twin || one.problem !== undefined) return one;
    return {
      ...one,
      problem: `${one.claim} and ${twin.claim} were both made from ${twin.from ?? ''}: one of them has the other's data`,
    };
  });
}

export function volumesEvidence(volumes: readonly MemberVolume[], impactAt: string): Evidence {
  return {
    title: `What the members are on; the incident start was at ${impactAt}`,
    columns: ['claim', 'volume', 'made', 'from snapshot', ''],
    rows: volumes.map(({ claim, volume, made, from, problem }) => [
      claim,
      volume ?? '-',
      made ?? '?',
      from ?? '-',
      problem === undefined ? 'its own' : 'NOT its own',
    ]),
  };
}
