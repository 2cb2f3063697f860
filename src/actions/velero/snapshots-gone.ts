import { BACKUP_TAG } from '../../model/owner-tags.ts';
import { counted } from '../../model/counted.ts';
import { commandLine } from '../../model/quote.ts';
import { type CopiedDisks, type SnapshotsLeft } from './copied-disks.ts';
import type { BackupFacts } from './survey.ts';

interface Copies {
  readonly volumes?: 'never' | 'restore-data';
  readonly disks?: CopiedDisks;
  readonly left?: SnapshotsLeft;
  readonly claims?: readonly string[];
}

interface Gone {
  /** The counts that an override is given for. */
  readonly found: readonly number[];
  readonly because: string;
  readonly next: readonly string[];
}

/** A backup still counts its snapshots after somebody has deleted them. The cloud says which are there. Empty where none is missed. */
export function snapshotsGone(backup: BackupFacts, earlier: readonly BackupFacts[], copies: Copies): Gone[] {
  if (copies.volumes !== 'restore-data') return [];
  const gone = fewerThanEarlier(backup, earlier, copies) ?? fewerThanTaken(backup, earlier, copies);
  return gone ? [gone] : [];
}

function fewerThanEarlier(backup: BackupFacts, earlier: readonly BackupFacts[], { disks }: Copies): Gone | undefined {
  const left = ({ name }: BackupFacts): number => disks?.get(name)?.size ?? 0;
  const whole = earlier.find(
    (one) => one.schedule === backup.schedule && one.copies === backup.copies && left(one) > left(backup),
  );
  if (!whole) return undefined;
  return {
    found: [left(backup), left(whole)],
    because: `EC2 has snapshots of ${left(backup)} claims for backup ${backup.name}, and of ${left(whole)} for ${whole.name}: somebody may have deleted some`,
    next: [`take the other one: --backup ${whole.name}`],
  };
}

/** Nothing tells of which namespace a deleted snapshot was. So it matters, unless each claim that must come back has its own. */
function fewerThanTaken(
  { name, snapshots = 0 }: BackupFacts,
  earlier: readonly BackupFacts[],
  { disks, left, claims = [] }: Copies,
): Gone | undefined {
  const there = left?.get(name) ?? snapshots;
  const hasAll = claims.length > 0 && claims.every((claim) => disks?.get(name)?.has(claim));
  if (there >= snapshots || hasAll) return undefined;
  const whole = earlier.find((one) => (left?.get(one.name) ?? -1) >= (one.snapshots ?? 0));
  const filter = `Name=tag:${BACKUP_TAG},Values=${name}`;
  return {
    found: [there, snapshots],
    because: `backup ${name} has taken ${counted(snapshots, 'snapshot')}, and EC2 has ${there} of them in this region: somebody may have deleted the others, or they lie elsewhere`,
    next: [
      ...(whole ? [`take one that has all of its own: --backup ${whole.name}`] : []),
      `see which are left: ${commandLine(['aws', 'ec2', 'describe-snapshots', '--filters', filter])}`,
    ],
  };
}

/** A warning, also where each expected claim has its snapshot: the backup may have claims that the step does not expect. */
export function missingSnapshotsText(
  { name, snapshots = 0 }: BackupFacts,
  { volumes, left }: Copies,
): string | undefined {
  const there = left?.get(name) ?? snapshots;
  if (volumes !== 'restore-data' || there >= snapshots) return undefined;
  return `EC2 has only ${there} of the ${counted(snapshots, 'snapshot')} of this backup. A claim whose snapshot is gone does not get its data back`;
}
