import type { ClaimFacts } from '../inventory/claim.ts';
import { textAt } from '../inventory/fields.ts';
import { recentAmong } from '../inventory/lately.ts';
import { claimsOfContents, contentsOf, csiObjects } from '../inventory/volume-snapshots.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import type { FromManifests } from './manifests.ts';

interface Place {
  readonly namespace: string;
  readonly claims: readonly Pick<ClaimFacts, 'name'>[];
  /** Ids of the disks that are in the cluster, or of which a copy is. */
  readonly known: ReadonlySet<string | undefined>;
  /** RFC 3339: when the disaster began, or the run. */
  readonly since: string | undefined;
}

/** Data of which only VolumeSnapshots tell. Of those in the cluster only the ones of the last days count. */
export async function snapshotFindings(place: Place, said: FromManifests, kube: KubeReader): Promise<Finding[]> {
  const { namespace, since } = place;
  const all = since === undefined ? [] : await csiObjects(namespace, kube);
  if (!all) return [...withoutClaim(place, said, []), unread(namespace)];
  const living = new Set<string | undefined>(place.claims.map(({ name }) => name));
  const recent = new Set(
    recentAmong(all, Date.parse(since ?? ''), ({ metadata, spec }) => {
      const claim = textAt(spec, 'source', 'persistentVolumeClaimName');
      return {
        time: Date.parse(metadata.creationTimestamp ?? ''),
        of: claim ?? textAt(spec, 'source', 'volumeHandle') ?? metadata.name,
        isLiving: living.has(claim),
      };
    }),
  );
  const isLate = (one: KubeObject): boolean => recent.has(one);
  return [...withoutClaim(place, said, all.filter(isLate)), ...orphans(place, all, isLate)];
}

function unread(namespace: string): Finding {
  return {
    state: 'unseen',
    text: `You may not list VolumeSnapshots and their contents. One of them may be all that is left of a claim of ${namespace}: ask somebody who may`,
    look: `kubectl get volumesnapshots,volumesnapshotcontents -n ${namespace}`,
  };
}

function withoutClaim(
  { namespace, claims }: Place,
  { snapshotted }: FromManifests,
  objects: readonly KubeObject[],
): Finding[] {
  const written = snapshotted.flatMap((one) => ((one.namespace ?? namespace) === namespace ? one.name : []));
  const taken = objects
    // VolSync restores into a claim of its own, takes a snapshot of that, and may delete it
    .filter(({ metadata }) => !metadata.ownerReferences?.some(({ kind }) => kind === 'ReplicationDestination'))
    .flatMap(({ spec }) => textAt(spec, 'source', 'persistentVolumeClaimName') ?? []);
  const names = new Set([...written, ...taken]);
  for (const { name } of claims) names.delete(name);
  return [...names].map((name) => ({
    state: 'unseen',
    text: `Claim ${namespace}/${name} is not there. The ${written.includes(name) ? 'manifests have' : 'cluster has'} a VolumeSnapshot of it: if it was in use, add its manifest`,
  }));
}

/** Contents whose VolumeSnapshots went with the namespace, and of whose disk nothing is in the cluster. */
function orphans(
  { namespace, known }: Place,
  objects: readonly KubeObject[],
  isLate: (one: KubeObject) => boolean,
): Finding[] {
  const named = claimsOfContents(namespace, objects);
  const left = [...contentsOf(namespace, objects)].flatMap(([id, content]) => {
    const disk = textAt(content, 'spec', 'source', 'volumeHandle');
    return disk !== undefined && isLate(content) && !named.has(id) && !known.has(disk) ? [[disk, id] as const] : [];
  });
  return [...new Map(left)].map(([disk, id]) => ({
    state: 'unseen',
    text: `A VolumeSnapshot of ${namespace} has left snapshot ${id} of disk ${disk}, and no claim has that data. If a claim needs it: --choose ${namespace}/CLAIM=${id}`,
    look: `aws ec2 describe-snapshots --snapshot-ids ${id}`,
  }));
}
