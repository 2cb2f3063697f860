/** Velero cuts a longer name for a label, and ends it with six characters of a hash (velero: pkg/label, `GetValidName`). */
const IN_LABEL = 57;

export function isLabelOf(backup: string, label: string): boolean {
  return backup.length > 63 ? backup.slice(0, IN_LABEL) === label.slice(0, IN_LABEL) : backup === label;
}
