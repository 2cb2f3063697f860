import { MOVED_TAGS, NAMED_BY_KEY, NAMED_BY_VALUE, OWNER_TAGS } from '../../model/owner-tags.ts';
import type { CloudFilter, Noted } from '../../ports/disks.ts';

/**
 * What the EBS drivers have noted on a volume, each version in its own way. Anybody who may tag can write what he likes: names come from here to
 * screens and into commands that people paste. So what can be no name of a Kubernetes object names none, and clusters have plain names.
 */
export function notedIn(written: Noted['tags']): Noted {
  const tags = Object.fromEntries(Object.entries(written).map((pair) => pair.map(onOneLine)));
  const isMoved = Object.values(MOVED_TAGS).every((key) => nameIn(tags[key]) !== undefined);
  const keys = isMoved ? MOVED_TAGS : OWNER_TAGS;
  const namespace = nameIn(tags[keys.namespace]);
  const name = nameIn(tags[keys.name]);
  const pv = nameIn(tags[OWNER_TAGS.pv] ?? tags[MADE_AS]);
  return {
    madeFor: {
      ...(namespace !== undefined && { namespace }),
      ...(name !== undefined && { name }),
      ...(pv !== undefined && { pv }),
    },
    clusters: clustersIn(tags),
    tags,
  };
}

function onOneLine(text: string): string {
  return text.replaceAll(/[\p{Cc}\u2028\u2029]/gu, ' ');
}

/** kubernetes.io/docs/concepts/overview/working-with-objects/names */
function nameIn(text: string | undefined): string | undefined {
  return text !== undefined && /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/.test(text) ? text : undefined;
}

/** The CSI driver always writes the name of the PersistentVolume here, and the claim only where it was told to (fact 45). */
export const MADE_AS = 'CSIVolumeName';

function clustersIn(tags: Noted['tags']): string[] {
  const byKey = Object.keys(tags).flatMap((key) =>
    key.startsWith(NAMED_BY_KEY) ? key.slice(NAMED_BY_KEY.length) : [],
  );
  const names = [...byKey, ...NAMED_BY_VALUE.map((key) => tags[key] ?? '')];
  return [
    ...new Set(names.filter((name) => name !== '').map((name) => name.replaceAll(/[^\w./:@-]/g, '_'))),
  ].toSorted();
}

type Asked = NonNullable<CloudFilter['madeFor']>;

/** An EC2 filter: its name and its values. */
export type TagFilter = readonly [string, readonly string[]];

/** Searches that together find what is noted for these claims, and what has moved away from them: `isMadeFor` tells which. */
export function madeForSearches(madeFor: Asked): TagFilter[][] {
  if (madeFor === 'any') return [[['tag-key', [OWNER_TAGS.namespace, MOVED_TAGS.namespace]]]];
  const { namespace, names } = madeFor;
  return [OWNER_TAGS, MOVED_TAGS].map((keys) => [
    [`tag:${keys.namespace}`, [namespace]],
    ...(names ? [[`tag:${keys.name}`, names] as const] : []),
  ]);
}

export function isMadeFor(asked: Asked): (one: Noted) => boolean {
  if (asked === 'any') return () => true;
  const names = asked.names && new Set(asked.names);
  return ({ madeFor: { namespace, name = '' } }) => namespace === asked.namespace && (names?.has(name) ?? true);
}
