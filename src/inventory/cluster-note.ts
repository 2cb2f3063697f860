import { SOURCE_CLUSTER_TAG } from '../model/owner-tags.ts';
import type { CloudVolume } from '../ports/disks.ts';

type Tagged = Pick<CloudVolume, 'clusters' | 'tags'>;

/** Which cluster's data a disk or a snapshot has, by its tags. Staging often has claims of the same names. Undefined where no tag tells. */
export function clusterOfData(one: Tagged | undefined): string | undefined {
  return one?.clusters.join(' and ') || one?.tags[SOURCE_CLUSTER_TAG];
}

/** The same as a phrase. */
export function clusterText(one: Tagged | undefined): string | undefined {
  const cluster = clusterOfData(one);
  return cluster && `${one?.clusters.length === 0 ? 'copied from' : 'tagged for'} cluster ${cluster}`;
}

/** The same in brackets, to follow its id. Empty where no tag tells. */
export function clusterNote(one: Tagged | undefined): string {
  const text = clusterText(one);
  return text === undefined ? '' : ` (${text})`;
}
