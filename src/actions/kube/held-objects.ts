import { fieldOf } from '../../inventory/fields.ts';
import { HOLD_NOTES } from '../../model/hold-mark.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** The fields of `spec` by which drctl switches Argo CD, its ApplicationSet controller, Flux and Velero off. */
const SWITCHES = [['syncPolicy', 'automated'], ['replicas'], ['suspend'], ['paused'], ['accessMode']];

/** Whether a manifest would end a hold of drctl. Only the step for that may: it looks first at what would follow. */
export function wouldSwitchOn(manifest: KubeObject, live: KubeObject): boolean {
  const { annotations = {} } = live.metadata;
  if (annotations[HOLD_NOTES.freeze] === undefined && annotations[HOLD_NOTES.field] === undefined) return false;
  return SWITCHES.some((path) => {
    const wanted = fieldOf(manifest, 'spec', ...path);
    return wanted !== undefined && wanted !== fieldOf(live, 'spec', ...path);
  });
}
