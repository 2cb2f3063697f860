import { veleroLabel } from '../model/velero-label.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { isLabelOf } from './backup-label.ts';
import type { ClaimFacts } from './claim.ts';
import { hasNoBytes } from './copied-bytes.ts';
import { textAt } from './fields.ts';
import { isMadeAfter, SECOND } from './lately.ts';

/** Files that a restore of Velero has put into a volume, or is putting there (velero.io/docs, "File System Backup"). */
export interface FileRestore {
  readonly restore: string;
  readonly phase: string;
  /** RFC 3339; absent where nobody wrote it down. */
  readonly endedAt?: string;
  /** Of its claim: a uid, or `namespace/name`; absent where nothing tells it. */
  readonly claim?: string;
  /** Velero reports no bytes for it. That is a doubt: its last report can be lost (fact 86). */
  readonly hasNoBytes?: true;
}

/** Names of the Restores that `velero/restore` makes begin with it. */
export const OWN_RESTORE = 'drctl-';

/** Then a step has chosen the backup, and says how old it is. Of any other restore nobody has looked at that. */
export function isRestoredByStep({ restoredBy }: Pick<ClaimFacts, 'restoredBy'>): boolean {
  return restoredBy?.startsWith(OWN_RESTORE) === true;
}

/**
 * A step has had Velero make this disk for the claim, after `since`. Velero gives a copy the tags of its original, so these may name
 * another target.
 */
export function isRestoredCopy(
  claim: Pick<ClaimFacts, 'restoredBy'>,
  disk: { readonly snapshotId?: string; readonly createTime: string },
  since: string | undefined,
): boolean {
  return isRestoredByStep(claim) && disk.snapshotId !== undefined && isMadeAfter(disk.createTime, since);
}

const VELERO = 'velero.io/v1';
export const FILE_RESTORE_KINDS = [
  { versions: [VELERO], kind: 'PodVolumeRestore' },
  { versions: ['velero.io/v2alpha1'], kind: 'DataDownload' },
] as const;

export async function fileRestoresIn(kube: KubeReader): Promise<readonly FileRestore[]> {
  const found = FILE_RESTORE_KINDS.map(async ({ versions: [apiVersion], kind }) =>
    (await kube.resource(apiVersion, kind)) === undefined ? [] : kube.facts(apiVersion, kind, {}, factsOf),
  );
  return (await Promise.all(found)).flat();
}

function factsOf(object: KubeObject): FileRestore {
  const { labels = {} } = object.metadata;
  const [namespace, name] = ['namespace', 'pvc'].map((field) => textAt(object, 'spec', 'targetVolume', field));
  const claim = labels['velero.io/pvc-uid'] ?? (namespace === undefined || name === undefined ? memberClaimOf(object) : `${namespace}/${name}`); // prettier-ignore
  const endedAt = textAt(object, 'status', 'completionTimestamp');
  return {
    restore: labels['velero.io/restore-name'] ?? '',
    ...(endedAt !== undefined && { endedAt }),
    phase: textAt(object, 'status', 'phase') ?? 'New',
    ...(claim !== undefined && { claim }),
    ...(hasNoBytes(object) && { hasNoBytes: true }),
  };
}

/**
 * Velero writes no uid where the volume of the pod is no claim, as an emptyDir (velero: pkg/podvolume/restorer.go). So such a restore counts
 * only for the claim that a StatefulSet would give this pod under this name.
 */
function memberClaimOf(object: KubeObject): string | undefined {
  const [namespace, pod] = ['namespace', 'name'].map((field) => textAt(object, 'spec', 'pod', field));
  const volume = textAt(object, 'spec', 'volume');
  return namespace === undefined || pod === undefined || volume === undefined
    ? undefined
    : `${namespace}/${volume}-${pod}`;
}

/** When a backup ended, by the name of a Restore or by the backup label of what it has made: until then it took in what was there. Undefined where nothing tells it. */
export type BackupTimes = (restore: string | undefined, label: string | undefined) => string | undefined;

/** On a Restore of `velero/restore`: when its backup ended. The journal keeps it after Velero has deleted both. */
export const BACKUP_ENDED = 'drctl/backup-ended';

/** The name of the backup of such a Restore, and when it ended. Of any other object: nothing. */
export function backupNotedOn(restore: unknown): (readonly [backup: string, endedAt: string])[] {
  const [name, endedAt] = [
    textAt(restore, 'spec', 'backupName'),
    textAt(restore, 'metadata', 'annotations', BACKUP_ENDED),
  ];
  return name === undefined || endedAt === undefined ? [] : [[name, endedAt]];
}

/**
 * The Restore names its backup. People delete a Restore to try again: then the label of the claim does. `noted` says by name when backups
 * ended that may have expired since.
 */
export async function backupTimesIn(
  kube: KubeReader,
  noted: Readonly<Record<string, string>> = {},
): Promise<BackupTimes> {
  const [restores, live] = await Promise.all([
    factsIn(
      kube,
      'Restore',
      (one) => [veleroLabel(one.metadata.name), textAt(one, 'spec', 'backupName') ?? ''] as const,
    ),
    backupEndsIn(kube),
  ]);
  const used = new Map(restores);
  const ended = new Map([...Object.entries(noted).map(([name, at]) => [veleroLabel(name), at] as const), ...live]);
  return (restore, label) => {
    const named = used.get(restore ?? '');
    // a step gives its second try the name of the first, and the label may then be that of the first
    const isNamed = named !== undefined && (label === undefined || isLabelOf(named, label));
    return ended.get(veleroLabel((isNamed ? named : label) ?? ''));
  };
}

/** By the `veleroLabel` of a backup: when it ended. */
export async function backupEndsIn(kube: KubeReader): Promise<ReadonlyMap<string, string | undefined>> {
  return new Map(await factsIn(kube, 'Backup', (one) => [veleroLabel(one.metadata.name), endOf(one)] as const));
}

async function factsIn<T>(kube: KubeReader, kind: string, of: (object: KubeObject) => T): Promise<readonly T[]> {
  return (await kube.resource(VELERO, kind)) === undefined ? [] : kube.facts(VELERO, kind, {}, of);
}

function endOf(backup: KubeObject): string | undefined {
  return textAt(backup, 'status', 'completionTimestamp') ?? textAt(backup, 'status', 'startTimestamp');
}

type Claim = Pick<ClaimFacts, 'namespace' | 'name' | 'uid' | 'restoredBy'>;

/** Whether its files came back: one restore may have filled one claim, and failed at another. */
export function isFilled(claim: Claim, restores: readonly FileRestore[], madeAt: string): boolean {
  const known = restoresInto(claim, restores, madeAt);
  return known.length > 0 && known.every(({ phase }) => phase === 'Completed');
}

/** Whether Velero has restored its files, and reports no bytes for them. */
export function gotNoBytes(claim: Claim, restores: readonly FileRestore[], madeAt: string): boolean {
  const known = restoresInto(claim, restores, madeAt);
  return known.length > 0 && known.every((one) => one.hasNoBytes);
}

/** One that ended before the disk was made has filled another disk: a claim that is applied again from a dump still bears its label. */
function restoresInto(
  { namespace, name, uid, restoredBy }: Claim,
  restores: readonly FileRestore[],
  madeAt: string,
): FileRestore[] {
  const isSince = ({ endedAt }: FileRestore): boolean =>
    endedAt === undefined || Date.parse(endedAt) + SECOND > Date.parse(madeAt);
  const ofRun = restores.filter((one) => one.restore === restoredBy && isSince(one));
  const own = ofRun.filter(({ claim }) => claim === uid || claim === `${namespace}/${name}`);
  return own.length > 0 ? own : ofRun.filter(({ claim }) => claim === undefined);
}
