import { isJsonObject } from '../model/json.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, listAt, textAt } from './fields.ts';

export const SKIP_RECONCILE = 'argocd.argoproj.io/skip-reconcile';

/** What a person can change on an Application to hold it back. */
export interface Brakes {
  readonly automated?: unknown;
  readonly annotations: Readonly<Record<string, string>>;
}

/**
 * How somebody holds back an Application, if the controller of its ApplicationSet would end that: `its auto-sync is off`. The controller
 * writes the spec and the annotations of its template. A patch or a list of ignored fields may leave them, and RollingSync keeps auto-sync
 * off (argo-cd docs: applicationset/Controlling-Resource-Modification).
 */
export function brakeReleasedBy({ spec }: KubeObject, { automated, annotations }: Brakes): string | undefined {
  const wanted = fieldOf(spec, 'template', 'spec', 'syncPolicy', 'automated');
  const exceptions = JSON.stringify(['templatePatch', 'ignoreApplicationDifferences'].map((one) => fieldOf(spec, one)));
  const writesPolicy =
    isOn(wanted) && !exceptions.includes('syncPolicy') && textAt(spec, 'strategy', 'type') !== 'RollingSync';
  if (writesPolicy && !isOn(automated)) return 'its auto-sync is off';
  if (writesPolicy && fieldOf(wanted, 'prune') === true && fieldOf(automated, 'prune') !== true)
    return 'it does not prune now';
  const keepsSkip =
    exceptions.includes('skip-reconcile') ||
    listAt(spec, 'preservedFields', 'annotations').includes(SKIP_RECONCILE) ||
    fieldOf(spec, 'template', 'metadata', 'annotations', SKIP_RECONCILE) !== undefined;
  const isSkipped = /^(?:1|t|T|true|True|TRUE)$/.test(annotations[SKIP_RECONCILE] ?? '');
  return isSkipped && !keepsSkip ? 'it is paused by skip-reconcile' : undefined;
}

function isOn(automated: unknown): boolean {
  return isJsonObject(automated) && automated['enabled'] !== false;
}
