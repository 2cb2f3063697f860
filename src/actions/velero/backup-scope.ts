import { fieldOf, textsAt } from '../../inventory/fields.ts';
import { isJsonObject } from '../../model/json.ts';
import { knownKind } from '../../model/kube-kinds.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** Which objects of its namespaces a backup takes in (velero docs: resource-filtering). */
export interface BackupScope {
  /** Resources; empty: all. */
  readonly included: readonly string[];
  readonly excluded: readonly string[];
  /** Only objects with certain labels. */
  readonly isSelected: boolean;
}

const INCLUDED = ['includedResources', 'includedNamespaceScopedResources'];
const EXCLUDED = ['excludedResources', 'excludedNamespaceScopedResources'];

export function backupScopeOf(backup: KubeObject): BackupScope {
  const named = (fields: readonly string[]): string[] => fields.flatMap((field) => [...textsAt(backup, 'spec', field)]);
  const selectors = ['labelSelector', 'orLabelSelectors'].map((field) => fieldOf(backup, 'spec', field));
  return {
    included: named(INCLUDED),
    excluded: named(EXCLUDED),
    isSelected: selectors.some((one) => (isJsonObject(one) || Array.isArray(one)) && Object.keys(one).length > 0),
  };
}

/** Velero takes a resource by any name that kubectl knows. */
const SHORT: Readonly<Record<string, string>> = {
  cm: 'ConfigMap',
  deploy: 'Deployment',
  ds: 'DaemonSet',
  pvc: 'PersistentVolumeClaim',
  sa: 'ServiceAccount',
  sts: 'StatefulSet',
  svc: 'Service',
};

/** Whether objects of this kind can be in it. */
export function holdsKind({ included, excluded }: BackupScope, kind: string): boolean {
  const word = kind.toLowerCase();
  const names = ['*', knownKind(kind)?.resource, ...[word, `${word}s`, `${word}es`, word.replace(/y$/, 'ies')]];
  const isIn = (list: readonly string[]): boolean =>
    list.map((one) => one.toLowerCase().split('.')[0] ?? '').some((one) => names.includes(one) || SHORT[one] === kind);
  return (included.length === 0 || isIn(included)) && !isIn(excluded);
}
