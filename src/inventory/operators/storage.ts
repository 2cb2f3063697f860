import { textAt, textsAt } from '../fields.ts';
import type { Storage } from './operator.ts';

/** By the `spec` of a claim, as operators embed it. All of them take ReadWriteOnce where it names no access mode. */
export function storageIn(spec: unknown, storageClass = textAt(spec, 'storageClassName')): Storage {
  const modes = textsAt(spec, 'accessModes');
  return {
    accessModes: modes.length > 0 ? modes : ['ReadWriteOnce'],
    ...(storageClass !== undefined && { storageClass }),
  };
}
