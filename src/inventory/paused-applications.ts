import { isJsonObject } from '../model/json.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, listAt, textAt } from './fields.ts';

export const SKIP_RECONCILE = 'argocd.argoproj.io/skip-reconcile';

/** The name of an Application, and the fields by which a person can pause it. */
export interface SyncSettings {
  readonly objectName: string;
  readonly automated?: unknown;
  readonly annotations: Readonly<Record<string, string>>;
}

/**
 * Says how somebody has paused an Application, if the controller of its ApplicationSet would end that: `its auto-sync is off`. The controller
 * writes the spec and the annotations of its template, apart from the fields that it is told to ignore. RollingSync keeps auto-sync off
 * (argo-cd docs: applicationset/Controlling-Resource-Modification).
 */
export function pauseEndedBy(
  { spec }: KubeObject,
  { objectName, automated, annotations }: SyncSettings,
): string | undefined {
  const wanted = fieldOf(spec, 'template', 'spec', 'syncPolicy', 'automated');
  const ignored = JSON.stringify(
    listAt(spec, 'ignoreApplicationDifferences').filter((one) => (textAt(one, 'name') ?? objectName) === objectName),
  );
  const writesPolicy =
    isAutoSyncOn(wanted) &&
    !/syncPolicy(?:[./]automated)?"/.test(ignored) &&
    textAt(spec, 'strategy', 'type') !== 'RollingSync';
  if (writesPolicy && !isAutoSyncOn(automated)) return 'its auto-sync is off';
  if (writesPolicy && fieldOf(wanted, 'prune') === true && fieldOf(automated, 'prune') !== true)
    return 'it does not prune now';
  const keepsSkip =
    ignored.includes('skip-reconcile') ||
    listAt(spec, 'preservedFields', 'annotations').includes(SKIP_RECONCILE) ||
    fieldOf(spec, 'template', 'metadata', 'annotations', SKIP_RECONCILE) !== undefined;
  return skipsReconcile(annotations) && !keepsSkip ? 'it is paused by skip-reconcile' : undefined;
}

/** By `spec.syncPolicy.automated`. Argo CD reads `enabled` since 3.1. */
export function isAutoSyncOn(automated: unknown): boolean {
  return isJsonObject(automated) && automated['enabled'] !== false;
}

/** Argo CD reads the value with Go's `ParseBool`. */
export function skipsReconcile(annotations: Readonly<Record<string, string>> = {}): boolean {
  return /^(?:1|t|T|true|True|TRUE)$/.test(annotations[SKIP_RECONCILE] ?? '');
}
