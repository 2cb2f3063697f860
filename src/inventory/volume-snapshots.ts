import type { CloudReader, CloudSnapshot } from '../ports/disks.ts';
import { isForbidden, type KubeObject, type KubeReader } from '../ports/read-world.ts';
import { textAt } from './fields.ts';
import { isMadeAfter } from './lately.ts';
import { normaliseHandle } from './volume-handle.ts';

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
 * Finds the claim of which a content was taken. A VolumeSnapshot that was made again under its name has another uid, and says nothing about an
 * older content (kubernetes.io/docs/concepts/storage/volume-snapshots). `fallback` is the namespace of one whose manifest has none.
 */
function claimFinder(objects: readonly KubeObject[], fallback: string): (content: KubeObject) => string | undefined {
  const snapshots = Map.groupBy(
    objects.filter(({ kind }) => kind === 'VolumeSnapshot'),
    ({ metadata: { namespace = fallback, name } }) => `${namespace}/${name}`,
  );
  return (content) => {
    const own = snapshots
      .get(`${refOf(content, 'namespace') ?? ''}/${refOf(content, 'name') ?? ''}`)
      ?.find(({ metadata: { uid } }) => uid === undefined || uid === (refOf(content, 'uid') ?? uid));
    return textAt(own, 'spec', 'source', 'persistentVolumeClaimName');
  };
}

/** A snapshot shows on which volume a claim was. */
interface SnapshotSource {
  readonly namespace: string;
  readonly claim: string;
  /** As `normaliseHandle` writes it. */
  readonly handle: string;
  /** RFC 3339. Undefined where the manifest has no times. */
  readonly time: string | undefined;
}

/** Of all drivers and namespaces. `fallback` is the namespace of a VolumeSnapshot whose manifest has none. */
export function snapshotSourcesIn(objects: readonly KubeObject[], fallback: string): SnapshotSource[] {
  const claimOf = claimFinder(objects, fallback);
  return objects
    .filter(({ kind }) => kind === CONTENT.kind)
    .flatMap((content) => {
      const [namespace = '', claim] = [refOf(content, 'namespace'), claimOf(content)];
      const handle = textAt(content, 'spec', 'source', 'volumeHandle');
      const [driver = '', time] = [textAt(content, 'spec', 'driver'), content.metadata.creationTimestamp];
      return claim && handle ? { namespace, claim, handle: normaliseHandle(driver, handle), time } : [];
    });
}

/** Those of one namespace that may be from before the incident start. */
export function sourcesBefore(
  objects: readonly KubeObject[],
  namespace: string,
  impactAt: string | undefined,
): SnapshotSource[] {
  return snapshotSourcesIn(objects, namespace).filter(
    (one) => one.namespace === namespace && !isMadeAfter(one.time, impactAt),
  );
}

/** By the id in EC2: the claim of which a VolumeSnapshot was taken. */
export function claimsOfContents(namespace: string, objects: readonly KubeObject[]): Map<string, string> {
  const claimOf = claimFinder(objects, namespace);
  return new Map(
    [...contentsOf(namespace, objects)].flatMap(([id, content]) => {
      const claim = claimOf(content);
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

/** The snapshots in the cloud that contents of this namespace name. They may have no tags. None where contents may not be listed. */
export async function snapshotsOfContents(
  namespace: string,
  kube: KubeReader,
  cloud: CloudReader,
): Promise<readonly CloudSnapshot[]> {
  const ids = [...contentsOf(namespace, (await csiObjects(namespace, kube)) ?? []).keys()];
  return ids.length === 0 ? [] : cloud.snapshots({ ids });
}
