import { isDrctlError } from '../model/errors.ts';
import { CANNOT_SEE, isForbidden } from '../ports/read-world.ts';

/** For a read that only adds a warning: a person without the right to it gets `otherwise`. Every other failure is thrown. */
export async function unlessForbidden<T>(read: Promise<T>, otherwise: T): Promise<T> {
  try {
    return await read;
  } catch (error) {
    if (isForbidden(error)) return otherwise;
    throw error;
  }
}

/** For a read that must stop no protection. Undefined where it fails, for whatever reason of the target. */
export async function ifSeen<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (isDrctlError(error, CANNOT_SEE) || isDrctlError(error, 'NotConfigured')) return undefined;
    throw error;
  }
}
