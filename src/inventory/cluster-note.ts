import { SOURCE_CLUSTER_TAG } from '../model/owner-tags.ts';
import type { CloudVolume } from '../ports/disks.ts';

type Tagged = Pick<CloudVolume, 'clusters' | 'tags'>;

const AND = ' and ';

/**
 * Whose data a disk or a snapshot has, by its tags. Staging often has claims of the same names. These names go into commands, so they have only
 * plain characters.
 */
export function clustersOfData({ clusters, tags }: Tagged): readonly string[] {
  const sources = tags[SOURCE_CLUSTER_TAG]?.split(AND).filter(Boolean) ?? [];
  return clusters.length > 0 ? clusters : sources.map((name) => name.replaceAll(/[^\w./:@-]/g, '_'));
}

/** The same as one text. Undefined where no tag tells. */
export function clusterOfData(one: Tagged | undefined): string | undefined {
  return (one && clustersOfData(one).join(AND)) || undefined;
}

/** The tag that keeps these names on a copy. */
export function sourceTagOf(one: Tagged): Record<string, string> {
  const cluster = clusterOfData(one);
  return cluster === undefined ? {} : { [SOURCE_CLUSTER_TAG]: cluster };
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
