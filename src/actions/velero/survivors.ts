import { isMadeAfter } from '../../inventory/lately.ts';
import { isNewer, isRestored } from '../../inventory/new-volumes.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Planned, Situation } from '../../model/action.ts';
import { retainLine, saveLine } from '../../model/retain-line.ts';
import { counted } from '../../model/counted.ts';
import type { Evidence } from '../../model/question.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { addStepLine, backOnOldVolumes, setAsideLine } from '../next.ts';
import type { BackupFacts } from './survey.ts';
import { backupNameOf, isLabelOf } from '../../inventory/backup-label.ts';
import { unlessNoCloud } from '../../inventory/unless-no-cloud.ts';

export interface Survivor extends PvFacts {
  /** EC2 says that its disk was made from a snapshot since the incident start. Velero also makes PersistentVolumes again over old disks. */
  readonly isCopy: boolean;
}

type Dated = Pick<BackupFacts, 'name' | 'startedAt'>;

type Told = Pick<Situation, 'impactAt' | 'backup' | 'run' | 'target'>;

/**
 * Those that may hold data which is better than a backup's. EC2 says of each volume whether it is there (an object may be
 * all that is left of one, under policy Delete) and when it was made: what was made after the incident start, from nothing, and is
 * no claim's any more, was set aside. Where EC2 cannot be asked, and of volumes that are not EC2's, all count.
 */
export async function survivorsOf(
  volumes: readonly PvFacts[],
  world: ReadWorld,
  { impactAt }: Pick<Situation, 'impactAt'>,
): Promise<Survivor[]> {
  const known = await knownVolumes(volumes, world);
  const all = volumes.map((pv) => {
    const disk = known?.get(ec2VolumeIdOf(pv.handle) ?? '');
    return { ...pv, isCopy: disk !== undefined && isRestored(disk, impactAt === undefined ? {} : { impactAt }) };
  });
  return all.filter((pv) => {
    const id = ec2VolumeIdOf(pv.handle);
    if (known === undefined || id === undefined) return true;
    const cloud = known.get(id);
    if (isGone(cloud)) return false;
    const newer = isNewer({ pv, cloud, attachments: [] }, impactAt === undefined ? {} : { impactAt });
    // Velero leaves alone a claim that is there, and restores no data for it: first it is set aside
    return !newer || pv.phase === 'Bound';
  });
}

/**
 * Undefined where none of these volumes keeps the backup from being restored. A failed restore can leave volumes.
 * They are copies of its backup, and have no newer data.
 */
export function refusalBeside(
  survivors: readonly Survivor[],
  {
    backup,
    backups,
    evidence,
  }: {
    readonly backup: Dated | undefined;
    readonly backups: readonly Dated[];
    readonly evidence: Evidence;
  },
  when: Told,
): Planned | undefined {
  // a Released copy may have been written to: only a person who names another backup gives that up
  const isGivenUp = (from: string): boolean => when.backup !== undefined && !isLabelOf(when.backup, from);
  const copies = survivors.filter(
    ({ restoredFrom, createdAt, phase, isCopy }) =>
      restoredFrom !== undefined &&
      isCopy &&
      isMadeAfter(createdAt, when.impactAt) &&
      (phase !== 'Released' || isGivenUp(restoredFrom)),
  );
  const others = survivors.filter((one) => !copies.includes(one));
  if (others.length > 0) return survived(others, evidence, when, newerBackupLines(others, backup, backups));
  const unused = copies.filter(({ phase }) => phase !== 'Bound');
  if (unused.length > 0) return leftOver(unused, evidence);
  const mixed = copies.filter(({ restoredFrom = '' }) => backup && !isLabelOf(backup.name, restoredFrom));
  const other = backupNameOf(mixed[0]?.restoredFrom, backups);
  if (other === undefined) return undefined;
  const claims = mixed.flatMap(({ claim }) => claim?.name ?? []).join(' ');
  return {
    effect: 'blocked',
    because: `some claims have the data of backup ${other} already, and Velero writes no second backup over that`,
    next: [
      `to take that one for all: --backup ${other}`,
      `to take ${backup?.name ?? ''} for all, give up what was written since, and delete these claims: kubectl -n ${mixed[0]?.claim?.namespace ?? ''} delete pvc ${claims}`,
    ],
    evidence: [evidence],
  };
}

/** Where all that survives was restored from older backups, it lacks what `backup` has. */
function newerBackupLines(survivors: readonly Survivor[], backup: Dated | undefined, all: readonly Dated[]): string[] {
  const older = all.filter(({ startedAt = '' }) => Date.parse(startedAt) < Date.parse(backup?.startedAt ?? ''));
  const sources = survivors.flatMap(({ isCopy, phase, restoredFrom = '' }) =>
    isCopy && phase === 'Released' ? (older.find(({ name }) => isLabelOf(name, restoredFrom)) ?? []) : [],
  );
  const [first] = sources;
  if (!backup || !first || sources.length < survivors.length) return [];
  return [
    `that is a copy from backup ${first.name}, begun ${first.startedAt ?? '?'}. To take the newer one, begun ${backup.startedAt ?? '?'}, without what was written to the copy: --backup ${backup.name}`,
  ];
}

/** Velero waits for such a PersistentVolume to go, by default for ten minutes (velero: pkg/restore, `shouldRestore`). */
function leftOver(unused: readonly PvFacts[], evidence: Evidence): Planned {
  const names = unused.map(({ name }) => name).join(' ');
  const retain = retainLine(...unused.map(({ name }) => name));
  return {
    effect: 'blocked',
    because: `an earlier restore has left ${counted(unused.length, 'PersistentVolume')} without a claim, made from backup ${unused[0]?.restoredFrom ?? ''}. Velero cannot restore a claim while its PersistentVolume is left`,
    next: [`keep the disks, remove the objects, and resume: ${retain} && kubectl delete pv ${names}`],
    evidence: [evidence],
  };
}

/** Blocked where old volumes go with `what`, a namespace or claim that is being deleted. To wait for that would lose what no backup has. */
export function dyingWith(what: string, survivors: readonly PvFacts[]): Planned | undefined {
  const names = survivors.flatMap(({ name, policy }) => (policy === 'Retain' ? [] : name));
  if (names.length === 0) return undefined;
  return {
    effect: 'blocked',
    because: `${what} is being deleted, and takes along ${counted(names.length, 'volume')} that may have newer data than any backup`,
    next: [`keep the disks NOW, before anybody removes a finalizer: ${retainLine(...names)}`],
    needsNoWarning: true,
  };
}

/** Of the volumes that are no survivors, those whose disk is gone and whose object may stay: it is kept, or a finalizer may hold it. */
export async function hollowAmong(
  volumes: readonly PvFacts[],
  survivors: readonly PvFacts[],
  world: ReadWorld,
): Promise<PvFacts[]> {
  const surviving = new Set(survivors.map(({ name }) => name));
  const staying = volumes.filter(
    ({ name, phase, policy, terminating }) =>
      !surviving.has(name) && phase !== 'Bound' && (policy === 'Retain' || terminating),
  );
  const known = await knownVolumes(staying, world);
  return staying.filter(({ handle }) => known !== undefined && isGone(known.get(ec2VolumeIdOf(handle) ?? '')));
}

/**
 * Velero makes no disk from a snapshot while the PersistentVolume of the old disk is there (velero: pkg/restore, `shouldRestore`).
 * `copied`: the disks of which the backup has snapshots, by claim. Undefined where none of these is in the way.
 */
export function withoutDisks(
  hollow: readonly PvFacts[],
  copied: ReadonlyMap<string, string> | undefined,
  evidence: Evidence,
): Planned | undefined {
  const ids = new Set(copied?.values());
  const left = hollow.filter(({ handle }) => ids.has(ec2VolumeIdOf(handle) ?? ''));
  if (left.length === 0) return undefined;
  const namesOf = (isLeaving: boolean): string =>
    left.flatMap(({ name, terminating }) => (terminating === isLeaving ? name : [])).join(' ');
  const [leaving, staying] = [namesOf(true), namesOf(false)];
  return {
    effect: 'blocked',
    because: `EC2 no longer has the disk of ${counted(left.length, 'PersistentVolume')}. Velero cannot restore a claim while its PersistentVolume is left`,
    next: [
      ...(staying === '' ? [] : [`remove what is left, and resume: kubectl delete pv ${staying}`]),
      ...(leaving === ''
        ? []
        : [
            `${leaving} is being deleted. Resume once it is gone. If it stays, see which finalizer holds it: kubectl describe pv ${leaving}`,
          ]),
    ],
    evidence: [evidence],
  };
}

/** An old volume is better than any backup: nothing that was written since is missing. A new one only stands in the way. `first`: advice that goes before the usual. */
export function survived(
  survivors: readonly Survivor[],
  evidence: Evidence,
  when: Told,
  first: readonly string[] = [],
): Planned {
  const { impactAt, backup } = when;
  const old = survivors.filter(({ phase, createdAt }) => phase !== 'Bound' || !isMadeAfter(createdAt, impactAt));
  const names = (old.length > 0 ? old : survivors).map(({ name, claim }) => `${name} of ${claim?.name ?? '?'}`);
  const which = names.slice(0, 3).join(', ');
  const said =
    old.length > 0
      ? {
          because: `${which} survive${names.length === 1 ? 's' : ''}`,
          next: [
            ...first,
            ...rebindLines(old, when),
            ...backToLines(backup, old),
            'for claims whose volume is gone: give this step a selector that takes only those',
            'for single members of a StatefulSet on EBS: abort this run, and start the runbook namespace-deleted, which restores them from snapshots',
          ],
        }
      : {
          because: `${which} ${names.length === 1 ? 'was' : 'were'} made after the incident start, and Velero restores no data into a claim that is there`,
          next: [
            'see whether it has the old data: drctl volumes',
            `if it is new, ${setAsideLine(
              survivors[0]?.claim?.namespace ?? '',
              survivors.flatMap(({ claim }) => claim?.name ?? []),
            )}`,
          ],
        };
  return { effect: 'blocked', ...said, evidence: [evidence], ...(old.length === 0 && { needsNoWarning: true }) };
}

const ONLY_OBJECTS =
  'if each claim is on its old volume, restore only the other objects: give this step `volumes: never`, and resume with --accept-definition --because "…"';

/** First the claims get their old volumes. Once they have them, the step can do without volumes. */
function rebindLines(old: readonly Survivor[], when: Told): string[] {
  const claims = old.flatMap(({ phase, claim }) => (phase === 'Bound' ? [] : (claim ?? [])));
  const [first] = claims;
  if (!first) return [ONLY_OBJECTS];
  // restored since the incident start, and lost again: such a claim has several volumes, and one plain step cannot tell them apart
  if (old.some(({ isCopy }) => isCopy)) return backOnOldVolumes(first.namespace, when);
  const names = new Set(claims.flatMap(({ namespace, name }) => (namespace === first.namespace ? name : [])));
  const input = `namespace: ${first.namespace}, claims: [${[...names].join(', ')}]`;
  return [
    `point the claims back at them (pv/rebind): no backup has what was written since. To do that, ${addStepLine('pv/rebind', input, 'asks')}`,
  ];
}

/** The data on an old volume may be damaged. Only a person who has named a backup is told how to leave it. */
function backToLines(backup: string | undefined, old: readonly PvFacts[]): string[] {
  const names = old.flatMap(({ name, phase }) => (phase === 'Bound' ? [] : name));
  if (backup === undefined || names.length === 0) return [];
  return [
    `to go back to backup ${backup} all the same, keep the disks, save their objects, and remove these. drctl may then stop once more at the disks, and you override that: ${saveLine(...names)} && kubectl delete pv ${names.join(' ')}`,
  ];
}

const GONE: ReadonlySet<string> = new Set(['deleting', 'deleted']);

export function isGone(disk: CloudVolume | undefined): disk is undefined {
  return !disk || GONE.has(disk.state);
}

/** The EBS volumes under them, by id; undefined where there are none, or the target names no AWS endpoint. */
export async function knownVolumes(
  volumes: readonly PvFacts[],
  { cloud }: ReadWorld,
): Promise<ReadonlyMap<string, CloudVolume> | undefined> {
  const ids = [...new Set(volumes.flatMap(({ handle }) => ec2VolumeIdOf(handle) ?? []))];
  if (ids.length === 0) return undefined;
  const disks = await unlessNoCloud(cloud.volumes({ ids }), undefined);
  return disks && new Map(disks.map((disk) => [disk.id, disk]));
}
