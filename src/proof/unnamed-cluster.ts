import type { ClaimFacts } from '../inventory/claim.ts';
import { HOUR, LATELY } from '../inventory/lately.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { claimIn, type Stray, straysIn } from '../inventory/strays.ts';
import type { Finding, RecoveredPlace } from '../model/proof.ts';
import type { Recovered } from '../ports/prover.ts';
import type { ReadWorld } from '../ports/read-world.ts';
import { diskOf, type Ground, type Indexed } from './ground.ts';

/** The old disks of a namespace that no claim has: those of this cluster, and those of others while nobody has said which cluster was lost. */
export async function leftBehind(
  { endpoint, namespace }: RecoveredPlace,
  volumes: readonly PvFacts[],
  { cluster, since }: Recovered,
  world: ReadWorld,
): Promise<{ readonly strays: Stray[]; readonly unnamed: Ground['unnamed'] }> {
  const all = await straysIn([namespace], volumes, world, {
    endpoint,
    ...(cluster?.lost ? { cluster } : { withOthers: true }),
    ...(since !== undefined && { impactAt: since }),
  });
  const theirs = all.flatMap(({ disk, isOther }) => (isOther ? disk : []));
  return { strays: all.filter(({ isOther }) => !isOther), unnamed: Map.groupBy(theirs, (one) => claimIn(one)?.name) };
}

/**
 * The disk of a claim is young, and another cluster has left an older one with the tags of the same claim. If that cluster is the lost one, the
 * data is there. The young disk began empty, or is a copy of that very disk. A good finding then becomes a doubt. Any other finding gets one more sentence.
 */
export function withUnnamed(found: Finding, claim: ClaimFacts, at: Indexed): Finding {
  const name = `${claim.namespace}/${claim.name}`;
  const pv = at.unnamed.has(claim.name) ? at.pvs.get(claim.volumeName ?? '') : undefined;
  const disk = pv && at.disks?.get(diskOf(pv));
  if (!disk) return found;
  // the incident start is often the time at which somebody noticed
  const began = at.since === undefined ? at.now - LATELY : Date.parse(at.since) - HOUR;
  if (at.chosen.has(name) || at.givenUp.has(name) || Date.parse(disk.createTime) < began) return found;
  const isBlank = (disk.snapshotId ?? disk.clonedFrom ?? claim.restoredBy) === undefined;
  const old = at.unnamed
    .get(claim.name)
    ?.find(({ id, createTime }) =>
      isBlank ? Date.parse(createTime) < Date.parse(disk.createTime) : id === at.sources.get(disk.id)?.disk,
    );
  if (!old) return found;
  const [cluster = 'NAME'] = old.clusters;
  const what = isBlank ? `which began empty at ${disk.createTime.slice(0, 16)}Z` : 'a copy from a snapshot';
  const other = `The older disk ${old.id} was made for that claim in cluster ${old.clusters.join(' and ')}. Only if ${cluster} is the cluster that was lost: --lost-cluster ${cluster}`;
  if (found.state !== 'ok') return { ...found, text: `${found.text}. ${other}` };
  const text = `Claim ${name} is on ${disk.id}, ${what}. ${other}. If ${disk.id} is right: --choose ${name}=${disk.id}`;
  return { state: 'unseen', text, look: `aws ec2 describe-volumes --volume-ids ${old.id} ${disk.id}` };
}
