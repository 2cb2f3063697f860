import { isJsonObject } from '../model/json.ts';
import { isKnownGroup, knownKind } from '../model/kube-kinds.ts';
import { textOf } from './spelled.ts';

export type Scope = 'cluster' | 'namespaced' | 'unknown';

/** Scopes that CustomResourceDefinitions of the input tell, by `Kind.group`. */
export type DefinedScopes = ReadonlyMap<string, Scope>;

/** Of the other groups in the table, what is not in it lives in a namespace. Of these nobody can tell. */
const NOT_WHOLE =
  /^(?:config\.openshift\.io|cilium\.io|(?:.+\.)?(?:crossplane\.io|projectcalico\.org|gatekeeper\.sh)|policy\.networking\.k8s\.io)$/;

/** `group` as `canonicalGroup` gives it. A definition in the input goes before the tables. */
export function scopeOf(group: string, kind: string, defined: DefinedScopes): Scope {
  const told = defined.get(`${kind}.${group}`);
  if (told !== undefined) return told;
  const known = knownKind(kind, group);
  if (known) return known.namespaced ? 'namespaced' : 'cluster';
  return isKnownGroup(group) && !NOT_WHOLE.test(group) ? 'namespaced' : 'unknown';
}

const DEFINITIONS: ReadonlySet<string> = new Set(['CustomResourceDefinition', 'CompositeResourceDefinition']);

/** What a definition says of its kind; undefined for anything else, or one that does not say. */
export function definedScope(value: unknown): readonly [key: string, scope: Scope] | undefined {
  if (!isJsonObject(value) || !DEFINITIONS.has(textOf(value['kind']) ?? '')) return undefined;
  const spec = value['spec'];
  const names = isJsonObject(spec) ? spec['names'] : undefined;
  if (!isJsonObject(spec) || !isJsonObject(names)) return undefined;
  const [group, kind, scope] = [textOf(spec['group']), textOf(names['kind']), textOf(spec['scope'])];
  if (group === undefined || kind === undefined) return undefined;
  // what Crossplane 1 composes has no namespace (crossplane docs: composite-resource-definitions)
  const isOfCrossplane1 = value['apiVersion'] === 'apiextensions.crossplane.io/v1' && scope === undefined;
  if (scope === 'Cluster' || scope === 'LegacyCluster' || isOfCrossplane1) return [`${kind}.${group}`, 'cluster'];
  return scope === 'Namespaced' ? [`${kind}.${group}`, 'namespaced'] : undefined;
}
