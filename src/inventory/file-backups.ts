import { plainName } from '../model/quote.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { hasNoBytes, wasEmpty } from './copied-bytes.ts';
import { numberAt, textAt } from './fields.ts';
import { backupEndsIn } from './file-restores.ts';
import { LATELY, RECENT } from './lately.ts';
import { definedOf } from './persistent-volume.ts';

/** By the `veleroLabel` of a backup: the claims whose files it has, or whose snapshot a data mover has taken away. None, where it has found each volume empty. */
export type CopiedFiles = ReadonlyMap<string, ReadonlySet<string>>;

export const FILE_BACKUP_KINDS = [
  { versions: ['velero.io/v1'], kind: 'PodVolumeBackup' },
  { versions: ['velero.io/v2alpha1'], kind: 'DataUpload' },
] as const;

interface Among {
  readonly only?: (typeof FILE_BACKUP_KINDS)[number]['kind'];
  /** Leaves out a copy for which Velero reports no bytes. Such a copy may still have files. So set this only to choose a backup. */
  readonly withBytes?: boolean;
}

/** A Backup does not count its copies of files: pods ask for them by an annotation (velero docs: file-system-backup, opt-in). */
export async function copiedFiles(namespace: string, kube: KubeReader, among: Among = {}): Promise<CopiedFiles> {
  return claimsByBackup(await fileCopiesIn(namespace, kube, among));
}

/** The copy of one claim's files in one backup. */
export interface FileCopy {
  /** Its `veleroLabel`. */
  readonly backup: string;
  readonly claim: string;
  readonly isEmpty: boolean;
  /** Of the claim, where Velero has noted it. */
  readonly uid?: string;
  readonly bytes?: number;
}

export async function fileCopiesIn(
  namespace: string,
  kube: KubeReader,
  { only, withBytes }: Among,
): Promise<FileCopy[]> {
  const found = FILE_BACKUP_KINDS.filter(({ kind }) => kind === (only ?? kind)).map(
    async ({ versions: [apiVersion], kind }) =>
      (await kube.resource(apiVersion, kind)) === undefined
        ? []
        : kube.facts(apiVersion, kind, {}, (one) => partOf(one, namespace, withBytes ? hasNoBytes : wasEmpty)),
  );
  return (await Promise.all(found)).flat(2);
}

export function claimsByBackup(copies: readonly FileCopy[]): CopiedFiles {
  return new Map(
    [...Map.groupBy(copies, ({ backup }) => backup)].map(([backup, all]) => [
      backup,
      new Set(all.flatMap(({ claim, isEmpty }) => (isEmpty ? [] : claim))),
    ]),
  );
}

/** The backups of each claim's files in the last days before `began`, the oldest first. Times are in ms since 1970. */
export async function lastFileBackups(
  namespace: string,
  began: number,
  kube: KubeReader,
): Promise<{ readonly claim: string; readonly backup: string; readonly time: number }[]> {
  const files = await copiedFiles(namespace, kube);
  if (files.size === 0) return [];
  const ends = await backupEndsIn(kube);
  const before = [...files]
    .map(([backup, names]) => ({ backup, names, time: Date.parse(ends.get(backup) ?? '') }))
    .filter(({ time }) => time <= began && time > began - LATELY - RECENT)
    .toSorted((a, b) => a.time - b.time);
  // Velero names a backup after its Schedule and its time
  const scheduleOf = (backup: string): string => /^(.+)-\d+$/.exec(backup)?.[1] ?? '';
  const lastRun = new Map(before.map(({ backup, time }) => [scheduleOf(backup), time]));
  // the last run may have skipped a claim whose pod did not run
  const recent = before.filter(({ backup, time }) => time > (lastRun.get(scheduleOf(backup)) ?? 0) - RECENT);
  return recent.flatMap(({ backup, names, time }) => [...names].map((claim) => ({ claim, backup, time })));
}

function partOf(part: KubeObject, namespace: string, isEmpty: typeof wasEmpty): FileCopy[] {
  const { labels = {}, annotations = {} } = part.metadata;
  const claim = textAt(part, 'spec', 'sourcePVC') ?? annotations['velero.io/pvc-name'];
  const place = textAt(part, 'spec', 'sourceNamespace') ?? textAt(part, 'spec', 'pod', 'namespace');
  const isWhole = textAt(part, 'status', 'phase') === 'Completed';
  const known = definedOf({
    uid: labels['velero.io/pvc-uid'],
    bytes: numberAt(part, 'status', 'progress', 'totalBytes'),
  });
  return isWhole && place === namespace && claim !== undefined
    ? [{ backup: labels['velero.io/backup-name'] ?? '', claim: plainName(claim), isEmpty: isEmpty(part), ...known }]
    : [];
}
