import type { Change } from '../model/change.ts';
import { isHoldNote } from '../model/hold-mark.ts';
import { isJsonObject, type JsonObject } from '../model/json.ts';
import { labelOf } from '../model/object-ref.ts';
import type { SendError } from '../ports/door.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { fieldDiff, showsFields, valueAt } from './fields.ts';

const CAUSE = 'A mutating webhook or policy may be the cause';

/**
 * Status 200 does not say that a patch was stored (fact 87), so the answer is read. Returns a `warning` where drctl's marks are missing in it.
 * Throws a SendError where it shows the old fields.
 */
export function judgeAnswer({ object, before, after }: Change, answer: KubeObject): JsonObject {
  // the answer of a subresource is another object
  if (answer.kind !== object.kind) return {};
  if (!showsFields(after, answer, true) && showsFields(before, answer, true)) {
    const reason = `the API server took the patch, and did not store it (${fieldDiff(before, after)[0] ?? ''}). ${CAUSE}`;
    const error: SendError = Object.assign(new Error(reason), {
      sendFailure: 'not-performed',
      trouble: 'invalid',
      reason,
    } as const);
    throw error;
  }
  const notes = valueAt(after, 'metadata', 'annotations');
  const isLost = ([key, value]: readonly [string, unknown]): boolean =>
    isHoldNote(key) && value !== null && answer.metadata.annotations?.[key] === undefined;
  if (!isJsonObject(notes) || !Object.entries(notes).some(isLost)) return {};
  return {
    warning: `the API server did not store drctl's mark on ${labelOf(object)}. So end-protection cannot switch it on again: you must do that yourself. ${CAUSE}`,
  };
}
