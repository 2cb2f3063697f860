import { BACKUP_TAG } from '../../model/owner-tags.ts';
import type { OwnedSnapshot } from '../../inventory/disks.ts';
import { digestOf } from '../../model/digest.ts';
import type { Chosen } from './choose-backup.ts';
import { takenBy, withoutNamesakes } from './copied-disks.ts';
import { type BackupFacts, concerns } from './survey.ts';

/** By backup: the other cluster that the tags of its snapshots name. Clusters that share a bucket see each other's backups. */
export type ForeignBackups = ReadonlyMap<string, string>;

/** A backup that also has a snapshot of this cluster is not among them: a disk keeps its tags when it moves here. */
export function foreignAmong(backups: readonly BackupFacts[], owned: readonly OwnedSnapshot[]): ForeignBackups {
  const others = new Set(owned.flatMap(({ snapshot, owner }) => (owner.is === 'other' ? snapshot : [])));
  const all = owned.map(({ snapshot }) => snapshot);
  // a backup without snapshots may have the name of one that another cluster keeps elsewhere
  const taken = takenBy(
    backups.filter(({ copies }) => copies > 0),
    withoutNamesakes(all, owned),
  );
  return new Map(
    [...Map.groupBy(taken, ({ tags }) => tags[BACKUP_TAG] ?? '')].flatMap(([name, its]) =>
      its.every((one) => others.has(one)) ? [[name, its[0]?.clusters[0] ?? ''] as const] : [],
    ),
  );
}

interface Wanted {
  readonly namespace: string;
  readonly impactAt: string | undefined;
  /** Backups that a person has named, or that were restored already. */
  readonly named: readonly (string | undefined)[];
}

/** Without those of other clusters, where this one has its own of before the disaster. */
export function withoutForeign(
  backups: readonly BackupFacts[],
  foreign: ForeignBackups,
  { namespace, impactAt = '', named }: Wanted,
): readonly BackupFacts[] {
  const isOwn = (one: BackupFacts): boolean =>
    !foreign.has(one.name) &&
    one.phase === 'Completed' &&
    (one.copies > 0 || one.hasFiles) &&
    concerns(one, namespace) &&
    Date.parse(one.startedAt ?? '') < Date.parse(impactAt);
  return backups.some(isOwn) ? backups.filter(({ name }) => !foreign.has(name) || named.includes(name)) : backups;
}

export function foreignDoubts(backup: BackupFacts | undefined, foreign: ForeignBackups): Chosen['guards'] {
  const cluster = foreign.get(backup?.name ?? '');
  if (!backup || cluster === undefined) return [];
  return [
    {
      guard: { name: 'other-data', object: backup.name, evidence: digestOf({ cluster }), overridable: true },
      because: `backup ${backup.name} has the data of another cluster: the tags of its snapshots name ${cluster}`,
      next: [
        'see all backups: velero backup get',
        `if this cluster takes the place of that one: --lost-cluster ${cluster}`,
      ],
    },
  ];
}
