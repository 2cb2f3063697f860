import type { KubeObject } from '../ports/read-world.ts';
import { textAt } from './fields.ts';

/** The name of the backup that a DeleteBackupRequest of Velero still waits to delete. Undefined for any other object. */
export function backupToDelete({ apiVersion, kind, spec, status }: KubeObject): string | undefined {
  const isRequest = kind === 'DeleteBackupRequest' && apiVersion.startsWith('velero.io/');
  return isRequest && textAt(status, 'phase') !== 'Processed' ? textAt(spec, 'backupName') : undefined;
}
