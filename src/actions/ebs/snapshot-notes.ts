import { clusterNote } from '../../inventory/cluster-note.ts';
import { counted } from '../../model/counted.ts';
import type { OwnedSnapshot } from '../../inventory/disks.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import type { Situation } from '../../model/action.ts';
import { BACKUP_TAG } from '../../model/owner-tags.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { newestOfEach } from './choose-snapshot.ts';

/** After a deletion the newest snapshot is the best one. Where the incident has damaged data first, it is not. */
export function lateText(used: readonly CloudSnapshot[], { impactAt }: Situation): string[] {
  const [first, ...others] = used.filter(({ startTime, isCopied }) => !isCopied && isMadeAfter(startTime, impactAt));
  const which = others.length === 0 ? `${first?.id} was` : `${first?.id} and ${others.length} more were`;
  return first
    ? [
        `${which} taken after the incident start. If data was damaged by then, say no and name an older snapshot: --choose NAMESPACE/CLAIM=SNAPSHOT`,
      ]
    : [];
}

/** The same for the end of a run. `all` are the snapshots of the namespace. */
export function beforeDamageText(
  used: readonly CloudSnapshot[],
  all: readonly OwnedSnapshot[],
  { impactAt }: Pick<Situation, 'impactAt'>,
): string[] {
  const earlier = all
    .map(({ snapshot }) => snapshot)
    .filter(
      ({ state, isCopied, startTime }) => state === 'completed' && !isCopied && !isMadeAfter(startTime, impactAt),
    );
  const last = new Map(newestOfEach(earlier).map((one) => [one.volumeId, one.id]));
  const [first, ...more] = used.filter((one) => isMadeAfter(one.startTime, impactAt) && last.has(one.volumeId));
  const others = more.length === 0 ? '' : ` (and ${more.length} more like it)`;
  return first
    ? [
        `${first.id} was taken after the incident start. If data was damaged by then, ${last.get(first.volumeId) ?? ''} is the last one from before${others}`,
      ]
    : [];
}

/** A person may choose an older snapshot on purpose, or paste the wrong id. `all` are those of the namespace. */
export function olderText(used: readonly CloudSnapshot[], all: readonly OwnedSnapshot[]): string[] {
  const usable = all
    .map(({ snapshot }) => snapshot)
    .filter(({ state, isCopied }) => state === 'completed' && !isCopied);
  const newest = new Map(newestOfEach(usable).map((one) => [one.volumeId, one]));
  const [first, ...more] = used.flatMap(({ id, volumeId, startTime }) => {
    const other = newest.get(volumeId);
    const isNewer = other && Date.parse(other.startTime) > Date.parse(startTime);
    return isNewer ? `${other.id} is a newer snapshot of the same disk than ${id}` : [];
  });
  return first === undefined ? [] : [`${first}${more.length === 0 ? '' : ` (and ${more.length} more like it)`}`];
}

/** Staging may have claims of the same names, and often neither cluster's tags say whose they are. */
export function unsaidText(used: readonly CloudSnapshot[]): string[] {
  const unsaid = used.filter(({ clusters }) => clusters.length === 0);
  const [first] = unsaid;
  if (!first) return [];
  const more = unsaid.length === 1 ? '' : ` and ${unsaid.length - 1} more`;
  const note = clusterNote(first);
  const what = note === '' ? `the cluster of ${first.id}` : `the last user of ${first.id}${note}`;
  return [`No tag names ${what}${more}. If others use this account, make sure that none of them has such a claim`];
}

/** What is lost with these snapshots; `first` is a claim that gets one, whatever its tags say. Of a copy, EC2 tells only when it was copied. `mayBeLeft`: another disk or snapshot may still have it. */
export function sinceText(
  used: readonly CloudSnapshot[],
  first: { readonly namespace: string; readonly name: string } | undefined,
  mayBeLeft = false,
): string[] {
  const [oldest] = used.map(({ startTime }) => startTime).toSorted();
  if (oldest === undefined) return [];
  const named = first
    ? ` (${first.namespace}/${first.name}${used.length > 1 ? ` and ${used.length - 1} more` : ''})`
    : '';
  const what = `${counted(used.length, 'claim')}${named} after ${used.length === 1 ? 'its snapshot' : 'their snapshots'}`;
  const copy = used.find(({ isCopied }) => isCopied);
  const time = `${oldest.slice(0, 16)}Z`;
  const when = copy ? `no later than ${time}. ${copy.id} is a copy, and its data may be much older` : `at ${time}`;
  return [`What was written to ${what} is ${mayBeLeft ? 'not restored' : 'lost'}; the oldest was taken ${when}`];
}

function databasesOf(claims: readonly string[], objects: readonly KubeObject[]): KubeObject[] {
  return objects.filter((one) => operatorOf(one) && claims.some((claim) => operatorOf(one)?.marksOf(one, claim)));
}

/** `claims` get their data from snapshots. */
export function archiveText(claims: readonly string[], objects: readonly KubeObject[]): string[] {
  return databasesOf(claims, objects).flatMap((one) =>
    operatorOf(one)?.mayArchive?.(one)
      ? `${one.kind} ${one.metadata.name} may have NEWER data in its WAL archive, which drctl does not read. Restore from that, or keep a copy: the old database may write over it`
      : [],
  );
}

/** A plan cannot show that stop yet: it needs the volumes. `claims` get their data from snapshots. */
export function membersText(claims: readonly string[], objects: readonly KubeObject[]): string[] {
  const names = databasesOf(claims, objects).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
  return names.length === 0
    ? []
    : [`A later step may stop if older data can harm newer data of ${[...new Set(names)].join(' or ')}`];
}

/** A run may wait at a question for longer than the backup lives. */
export function expiryText(used: readonly CloudSnapshot[]): string[] {
  const [backup] = used.flatMap(({ tags }) => tags[BACKUP_TAG] ?? []);
  return backup === undefined
    ? []
    : [`Velero DELETES the snapshots of backup ${backup} when that expires. Run protect-data first, if nobody has`];
}
