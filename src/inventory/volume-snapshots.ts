import { isForbidden, type KubeObject, type KubeReader } from '../ports/read-world.ts';
import { textAt } from './fields.ts';

export const CONTENT = { apiVersion: 'snapshot.storage.k8s.io/v1', kind: 'VolumeSnapshotContent' };

/** The VolumeSnapshots of a namespace, or of all, and all contents. Undefined where they may not be listed. */
export async function csiObjects(namespace: string | undefined, kube: KubeReader): Promise<KubeObject[] | undefined> {
  const { apiVersion, kind } = CONTENT;
  if ((await kube.resource(apiVersion, kind)) === undefined) return [];
  const lists = [
    kube.list(apiVersion, 'VolumeSnapshot', namespace === undefined ? {} : { namespace }),
    kube.list(apiVersion, kind),
  ];
  try {
    return (await Promise.all(lists)).flat();
  } catch (error) {
    if (isForbidden(error)) return undefined;
    throw error;
  }
}

/** By the id in EC2: the contents that VolumeSnapshots of this namespace had. They outlive the namespace under policy Retain. */
export function contentsOf(namespace: string, objects: readonly KubeObject[]): Map<string, KubeObject> {
  return new Map(
    objects.flatMap((content) => {
      const id = textAt(content, 'status', 'snapshotHandle') ?? textAt(content, 'spec', 'source', 'snapshotHandle');
      const isIts = content.kind === 'VolumeSnapshotContent' && refOf(content, 'namespace') === namespace;
      return isIts && id?.startsWith('snap-') ? [[id, content] as const] : [];
    }),
  );
}

function refOf(content: KubeObject, field: string): string | undefined {
  return textAt(content, 'spec', 'volumeSnapshotRef', field);
}

/**
 * By the id in EC2: the claim of which a VolumeSnapshot was taken. One that was made again under its name has another uid, and says nothing about
 * an older content (kubernetes.io/docs/concepts/storage/volume-snapshots).
 */
export function claimsOfContents(namespace: string, objects: readonly KubeObject[]): Map<string, string> {
  const snapshots = Map.groupBy(
    objects.filter(
      ({ kind, metadata }) => kind === 'VolumeSnapshot' && (metadata.namespace ?? namespace) === namespace,
    ),
    ({ metadata }) => metadata.name,
  );
  return new Map(
    [...contentsOf(namespace, objects)].flatMap(([id, content]) => {
      const own = snapshots
        .get(refOf(content, 'name') ?? '')
        ?.find(({ metadata: { uid } }) => uid === undefined || uid === (refOf(content, 'uid') ?? uid));
      const claim = textAt(own, 'spec', 'source', 'persistentVolumeClaimName');
      return claim === undefined ? [] : [[id, claim] as const];
    }),
  );
}

/** The same of every namespace that has a VolumeSnapshot among the objects. */
export function claimsByContent(objects: readonly KubeObject[]): Map<string, { namespace: string; name: string }> {
  const places = Map.groupBy(objects, (one) => one.metadata.namespace ?? refOf(one, 'namespace') ?? '');
  return new Map(
    [...places].flatMap(([namespace, own]) =>
      [...claimsOfContents(namespace, own)].map(([id, name]) => [id, { namespace, name }] as const),
    ),
  );
}
