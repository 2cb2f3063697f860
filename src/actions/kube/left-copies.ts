import { isThere, snapshotsOfNamespace } from '../../inventory/disks.ts';
import { dumpedClaimsIn } from '../../inventory/dumped-claims.ts';
import { isNewer } from '../../inventory/new-volumes.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { withSaved } from '../../inventory/saved-volumes.ts';
import { claimIn, type Stray, taggedDisks } from '../../inventory/strays.ts';
import { sourcesBefore } from '../../inventory/volume-snapshots.ts';
import type { Situation } from '../../model/action.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';

/** Data of a claim that the cluster does not know: a disk without a PersistentVolume, a snapshot, or a volume of the manifests. */
export interface LeftCopy {
  readonly namespace: string;
  readonly name: string;
  /** `vol-…`, `snap-…`, the name of a PersistentVolume, or the words `a VolumeSnapshot`. */
  readonly id: string;
}

interface Known {
  readonly pvs: readonly PvFacts[];
  readonly strays: readonly Stray[];
  /** Without the PersistentVolumes that the step makes itself. */
  readonly manifests: readonly KubeObject[];
}

/**
 * One for each claim of these namespaces: its dumped volume, its disk, or else its newest whole snapshot. The namespace of the run is left out. There, earlier steps
 * look at disks and snapshots, and a person may have given a claim up.
 */
export async function leftCopies(
  namespaces: readonly string[],
  { pvs, strays, manifests }: Known,
  world: ReadWorld,
  situation: Situation,
): Promise<LeftCopy[]> {
  const others = namespaces.filter((one) => one !== situation.about);
  const found = await Promise.all(others.map((one) => snapshotsOfNamespace(one, pvs, world, situation, manifests)));
  const snapshots = found
    .flat()
    .flatMap(({ snapshot }) => (snapshot.state === 'completed' ? snapshot : []))
    .toSorted((a, b) => a.startTime.localeCompare(b.startTime))
    .flatMap((snapshot) => {
      const claim = claimIn(snapshot);
      return claim ? { ...claim, id: snapshot.id } : [];
    });
  // the machines of a lost cluster may still run, so a disk that is in use counts too
  const tagged = (await taggedDisks(others, pvs, world, situation)).flatMap(({ volume: cloud, pv, owner }) =>
    pv || owner.is === 'other' || !isThere(cloud) || isNewer({ cloud, attachments: [] }, situation) ? [] : cloud,
  );
  const disks = [...tagged, ...strays.flatMap(({ pv, disk }) => (pv ? [] : disk))].flatMap((disk) => {
    const claim = claimIn(disk);
    return claim ? { ...claim, id: disk.id } : [];
  });
  const objects = withSaved(manifests, situation);
  // a dump from after the deletion shows the volume as Released
  const released = objects
    .flatMap((one) => (one.kind === 'PersistentVolume' ? pvFactsOf(one) : []))
    .flatMap(({ claim, name, phase }) => (claim && phase !== 'Bound' ? { ...claim, id: name } : []));
  const dumped = dumpedClaimsIn(objects).map(({ namespace, name, volume }) => ({
    namespace,
    name,
    id: volume,
  }));
  const ofDrivers = others
    .flatMap((one) => sourcesBefore(manifests, one, situation.impactAt))
    .map(({ namespace, claim }) => ({ namespace, name: claim, id: 'a VolumeSnapshot' }));
  const all = [...ofDrivers, ...snapshots, ...released, ...disks, ...dumped].filter(({ namespace }) =>
    others.includes(namespace),
  );
  // of two entries with one key, a Map keeps the later one
  return [...new Map(all.map((one) => [`${one.namespace}/${one.name}`, one])).values()];
}
