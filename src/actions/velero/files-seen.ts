import {
  claimsByBackup,
  type CopiedFiles,
  copiedFiles,
  type FileCopy,
  fileCopiesIn,
} from '../../inventory/file-backups.ts';
import type { KubeReader } from '../../ports/read-world.ts';

/** What the backups have of the files of one namespace. */
export interface FilesSeen {
  readonly parts: readonly FileCopy[];
  /** The same, without the copies that have no bytes. */
  readonly files: CopiedFiles;
  /** The copies that come back only with their pods. Empty where the restore brings the pods. */
  readonly ofPods: CopiedFiles;
}

export async function filesIn(namespace: string, bringsPods: boolean, kube: KubeReader): Promise<FilesSeen> {
  const parts = await fileCopiesIn(namespace, kube, { withBytes: true });
  const ofPods = bringsPods ? new Map() : await copiedFiles(namespace, kube, { only: 'PodVolumeBackup' });
  return { parts, files: claimsByBackup(parts), ofPods };
}
