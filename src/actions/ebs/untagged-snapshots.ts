import type { ExpectedClaim } from '../../inventory/candidate.ts';
import type { OwnedSnapshot } from '../../inventory/disks.ts';
import { dumpedClaimsIn } from '../../inventory/dumped-claims.ts';
import { textAt } from '../../inventory/fields.ts';
import type { Situation } from '../../model/action.ts';
import type { Scope } from '../../model/change.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject, KubeReader, ReadWorld } from '../../ports/read-world.ts';
import { onEitherCluster } from '../scopes.ts';

const API = 'snapshot.storage.k8s.io/v1';

export function untaggedReads(namespace: string): Scope[] {
  const read = { verbs: [], worst: 'safe', atMost: 0 } as const;
  return [
    ...onEitherCluster({ ...read, kinds: ['VolumeSnapshotContent'] }),
    ...onEitherCluster({ ...read, kinds: ['VolumeSnapshot'], namespaces: [namespace] }),
  ];
}

/**
 * Snapshots that something else than their tags ties to a claim, each as if it had these tags. A PersistentVolume of the manifests names the
 * disk, a VolumeSnapshot names the claim, or a person has chosen the snapshot. Nothing counts against a tag: ids are easily mixed up.
 * `claims` are those that may need one.
 */
export async function untaggedSnapshots(
  namespace: string,
  claims: readonly ExpectedClaim[],
  manifests: readonly KubeObject[],
  world: ReadWorld,
  { endpoint }: Situation,
): Promise<OwnedSnapshot[]> {
  const dumped = dumpedClaimsIn(manifests).filter((one) => one.namespace === namespace);
  const byDisk = new Map(dumped.flatMap(({ disk, name }) => (disk === undefined ? [] : [[disk, name] as const])));
  // a recovery whose disks are all there needs no right to read these
  const live = claims.length === 0 ? [] : await csiObjects(namespace, world.kube(endpoint));
  const byCsi = claimsOfContents(namespace, [...manifests, ...live]);
  const chosen = new Map(claims.flatMap(({ chosen, name }) => (chosen?.startsWith('snap-') ? [[chosen, name]] : [])));
  const ids = [...new Set([...byCsi.keys(), ...chosen.keys()])];
  const named = ids.length === 0 ? [] : await world.cloud.snapshots({ ids });
  // one snapshot tells which disk the claim had, and that disk may have later ones
  for (const { id, volumeId, isCopied } of named) {
    const name = byCsi.get(id);
    if (name !== undefined && !isCopied && !byDisk.has(volumeId)) byDisk.set(volumeId, name);
  }
  const found = [named, byDisk.size === 0 ? [] : await world.cloud.snapshots({ from: [...byDisk.keys()] })];
  const claimOf = ({ id, volumeId, madeFor }: CloudSnapshot): string | undefined =>
    madeFor.name === undefined ? (chosen.get(id) ?? byCsi.get(id) ?? byDisk.get(volumeId)) : undefined;
  return [...new Map(found.flat().map((one) => [one.id, one])).values()].flatMap((one): OwnedSnapshot[] => {
    const name = claimOf(one);
    return name === undefined ? [] : [{ snapshot: { ...one, madeFor: { namespace, name } }, owner: { is: 'target' } }];
  });
}

async function csiObjects(namespace: string, kube: KubeReader): Promise<KubeObject[]> {
  if ((await kube.resource(API, 'VolumeSnapshotContent')) === undefined) return [];
  const lists = [kube.list(API, 'VolumeSnapshot', { namespace }), kube.list(API, 'VolumeSnapshotContent')];
  return (await Promise.all(lists)).flat();
}

/**
 * By the id in EC2: the claim of which a VolumeSnapshot was taken. One that was made again under its name has another uid, and says nothing about
 * an older content (kubernetes.io/docs/concepts/storage/volume-snapshots).
 */
function claimsOfContents(namespace: string, objects: readonly KubeObject[]): Map<string, string> {
  const snapshots = Map.groupBy(
    objects.filter(
      ({ kind, metadata }) => kind === 'VolumeSnapshot' && (metadata.namespace ?? namespace) === namespace,
    ),
    ({ metadata }) => metadata.name,
  );
  return new Map(
    objects.flatMap((content) => {
      const ref = (field: string) => textAt(content, 'spec', 'volumeSnapshotRef', field);
      const id = textAt(content, 'status', 'snapshotHandle') ?? textAt(content, 'spec', 'source', 'snapshotHandle');
      if (content.kind !== 'VolumeSnapshotContent' || ref('namespace') !== namespace || !id?.startsWith('snap-'))
        return [];
      const own = snapshots
        .get(ref('name') ?? '')
        ?.find(({ metadata: { uid } }) => uid === undefined || uid === (ref('uid') ?? uid));
      const claim = textAt(own, 'spec', 'source', 'persistentVolumeClaimName');
      return claim === undefined ? [] : [[id, claim] as const];
    }),
  );
}
