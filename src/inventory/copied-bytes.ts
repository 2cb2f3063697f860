import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, numberAt, textAt } from './fields.ts';

/** Whether Velero reports no data for this backup or restore of one volume's files. It completes the copy of an empty folder like any other (fact 86). */
export function hasNoBytes(part: KubeObject): boolean {
  const progress = fieldOf(part, 'status', 'progress');
  const isZero = progress !== undefined && ['totalBytes', 'bytesDone'].every((field) => !numberAt(progress, field));
  return isZero || wasEmpty(part);
}

/** Only Velero up to 1.13 says so. */
export function wasEmpty(part: KubeObject): boolean {
  return /volume was empty/i.test(textAt(part, 'status', 'message') ?? '');
}
