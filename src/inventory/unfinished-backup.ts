/**
 * Whether Velero still writes a backup in this phase. It gives up such a backup once its location is read-only
 * (velero: `backup_operations_controller.go`).
 */
export function isUnfinishedBackup(phase: string | undefined): boolean {
  return /^(?:InProgress|WaitingForPluginOperations)/.test(phase ?? '');
}
