import { clusterOfData } from '../../inventory/cluster-note.ts';
import type { Match } from '../../inventory/match.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { savedAmong } from '../../inventory/saved-volumes.ts';
import type { Situation } from '../../model/action.ts';
import type { Evidence } from '../../model/question.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { Bare } from './bare-disks.ts';

export interface Found {
  readonly match: Match;
  readonly bare: Bare;
  /** The PersistentVolume, or what nobody says of it. */
  readonly made: KubeObject | string;
}

/** What a person sees before pv/rebuild makes these PersistentVolumes. */
export function evidenceOf(found: readonly Found[], situation: Pick<Situation, 'saved'>): Evidence {
  const isSaved = savedAmong(situation);
  const sourceOf = (dump: KubeObject): string => (isSaved(pvFactsOf(dump)) ? 'what drctl saved' : 'the manifests');
  return {
    title: 'Disks without a PersistentVolume. Nothing tells when they were last used',
    columns: ['claim', 'volume', 'size', 'will use as', 'made', 'cluster', 'known by'],
    rows: found.map(({ match, made, bare: { disk, dump } }) => [
      match.claim.name,
      disk?.id ?? (dump && pvFactsOf(dump).handle) ?? '?',
      disk ? `${disk.sizeGiB}Gi` : ((dump && pvFactsOf(dump).capacity) ?? '?'),
      typeof made === 'string' ? '?' : usedAs(made),
      disk?.createTime.replace(/T(\d\d:\d\d).*/, ' $1Z') ?? '?',
      clusterOfData(disk) ?? 'not known',
      match.claim.chosen === undefined ? (dump ? sourceOf(dump) : 'its tags') : 'your choice',
    ]),
  };
}

/** A person may know that it was otherwise: a disk with no filesystem is formatted where one is asked for. */
function usedAs(manifest: KubeObject): string {
  const { volumeMode, fsType } = pvFactsOf(manifest);
  return volumeMode === 'Block' ? 'block device' : (fsType ?? 'filesystem');
}

export function diskIn({ bare }: Found): Found['bare']['disk'] {
  return bare.disk;
}
