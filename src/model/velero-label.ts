import { createHash } from 'node:crypto';

/** A name as Velero writes it into a label. It cuts one of more than 63 characters, and adds a hash (velero: pkg/label, `GetValidName`). */
export function veleroLabel(name: string): string {
  return name.length <= 63
    ? name
    : `${name.slice(0, 57)}${createHash('sha256').update(name).digest('hex').slice(0, 6)}`;
}
