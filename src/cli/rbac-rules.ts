import { digestOf, shortDigest } from '../model/digest.ts';
import type { Scope } from '../model/change.ts';
import type { Json } from '../model/json.ts';
import { knownKind, resourceOf, type KubeKind } from '../model/kube-kinds.ts';
import { groupOf } from '../model/object-ref.ts';
import { LEASE } from '../engine/cluster/lease.ts';
import { CONTROLLER_KINDS, MUTATOR_KINDS } from '../inventory/controller-kinds.ts';
import { FILE_BACKUP_KINDS } from '../inventory/file-backups.ts';
import { FILE_RESTORE_KINDS } from '../inventory/file-restores.ts';

/** Reads that every plan needs, whatever it writes: identity, and what the actions look at. */
const READS = ['get', 'list'];
const ALWAYS: Scope = {
  endpoint: 'cluster',
  verbs: [],
  kinds: ['Namespace', 'Node', 'PersistentVolume', 'VolumeAttachment', 'StorageClass'],
  worst: 'safe',
};
/** Looked at wherever a step works: who uses a claim, and what controllers do with it, decides whether a step may go on. */
const ALWAYS_WITHIN: Scope = { ...ALWAYS, kinds: ['PersistentVolumeClaim', 'Pod', 'StatefulSet'] };

/**
 * What drctl looks at to foresee what controllers do: all of a group whose objects the steps write, and the `served` kinds of other groups,
 * since a new definition or ConfigMap can let a sync of another namespace prune. Nothing follows from keeping a volume.
 */
function lookedAt(scopes: readonly Scope[], kinds: Kinds, served: readonly string[] = []): Scope {
  const groups = new Set(
    scopes.flatMap((scope) => scope.kinds.flatMap((kind) => knownAs(kind, kinds).map(({ group }) => group))),
  );
  const writes = scopes
    .filter(
      ({ endpoint, verbs }) => ['cluster', 'argocd'].includes(endpoint) && verbs.some((one) => !READS.includes(one)),
    )
    .some((scope) => scope.kinds.some((kind) => kind !== 'PersistentVolume'));
  const looked = CONTROLLER_KINDS.filter(
    ({ versions, kind }) => groups.has(groupOf(versions[0] ?? '')) || (writes && served.includes(kind)),
  );
  // the last look reads these, and so does a step that lets a deployer go on
  const copies = [...FILE_BACKUP_KINDS, ...FILE_RESTORE_KINDS].filter(({ kind }) => writes && served.includes(kind));
  const mutators = MUTATOR_KINDS.filter(({ kind }) => served.includes(kind));
  return { ...ALWAYS, kinds: [...looked, ...copies, ...mutators].map(({ kind }) => kind) };
}

/** By kind, from manifests, definitions and a cluster; a name may be one of several groups. It goes before what drctl knows itself. */
export type Kinds = ReadonlyMap<string, readonly KubeKind[]>;

function knownAs(kind: string, kinds: Kinds): readonly KubeKind[] {
  if (kind === '*') return [{ group: '*', resource: '*', namespaced: true }];
  const known = knownKind(kind);
  return kinds.get(kind) ?? (known ? [known] : []);
}

export type Rule = {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
};

/** What steps of these bounds may do in a cluster, as a role says it. A kind whose resource nobody knows has no rule. */
export function rulesOf(scopes: readonly Scope[], kinds: Kinds): Rule[] {
  return rulesFor([...scopes, lookedAt(scopes, kinds), ALWAYS, ALWAYS_WITHIN], kinds);
}

function rulesFor(scopes: readonly Scope[], kinds: Kinds): Rule[] {
  const rules = new Map<string, { readonly group: string; readonly resource: string; readonly verbs: Set<string> }>();
  const allow = (group: string, resource: string, verbs: readonly string[]): void => {
    const rule = rules.get(`${group}/${resource}`) ?? { group, resource, verbs: new Set() };
    for (const verb of verbs) rule.verbs.add(verb);
    rules.set(`${group}/${resource}`, rule);
  };
  for (const { endpoint, kinds: named, verbs, subresource } of scopes)
    for (const { group, resource, scales } of endpoint === 'cluster' || endpoint === 'argocd'
      ? named.flatMap((kind) => knownAs(kind, kinds))
      : []) {
      if (subresource !== undefined) allow(group, `${resource}/${subresource}`, verbs);
      else allow(group, resource, [...READS, ...verbs]);
      if (subresource === undefined && scales && verbs.includes('patch')) allow(group, `${resource}/scale`, ['patch']);
    }
  return [...rules.values()].map(({ group, resource, verbs }) => ({
    apiGroups: [group],
    resources: [resource],
    verbs: [...verbs],
  }));
}

/** What a runbook's steps say of the rights that they need. */
export interface Needs {
  readonly scopes: readonly Scope[];
  readonly kinds: Kinds;
  /** Namespaces that the runbook itself makes again. */
  readonly remade: ReadonlySet<string>;
  /** Those of `CONTROLLER_KINDS`, of `MUTATOR_KINDS` and of Velero's file copies that the cluster has; all where no cluster was asked. */
  readonly served: readonly string[];
  readonly unknown: readonly string[];
}

/**
 * A Role in each namespace that the steps name; a ClusterRole for what belongs to none, for reads over all, and for the
 * namespaces that the runbook makes again (docs/decisions, "rights in a deleted namespace").
 */
export function rolesOf({ scopes, kinds, remade, served }: Needs, runbook: string, user: string): Json[] {
  const name = `drctl-${runbook}`;
  // what is printed for a second namespace must not write over the rights for the first
  const about = [...new Set(scopes.flatMap(({ namespaces = [] }) => namespaces))].toSorted();
  const suffix = about.length === 0 ? '' : `-${shortDigest(digestOf(about)).slice(0, 6)}`;
  const everywhere: Scope[] = [];
  const within = new Map<string, Scope[]>();
  for (const scope of scopes)
    for (const kind of scope.kinds) {
      const only = { ...scope, kinds: [kind] };
      const isNamespaced = knownAs(kind, kinds).some(({ namespaced }) => namespaced);
      const places = isNamespaced ? (scope.namespaces ?? []) : [];
      if (places.length === 0 || places.some((one) => remade.has(one))) everywhere.push(only);
      for (const place of places.filter((one) => !remade.has(one)))
        within.set(place, [...(within.get(place) ?? []), only]);
    }
  const again = remade.size === 0 ? [] : [ALWAYS_WITHIN];
  const looked = lookedAt(scopes, kinds, served);
  const rules = rulesFor([...everywhere, looked, ALWAYS, ...again], kinds).flatMap((rule) => byName(rule, scopes));
  return [
    ...bound(
      'ClusterRole',
      { name: `${name}${suffix}` },
      [...rules, ...(looked.kinds.includes('Application') ? [ARGOCD_SETTINGS] : [])],
      user,
    ),
    ...[...within].flatMap(([namespace, own]) =>
      bound('Role', { name: `${name}${suffix}`, namespace }, rulesFor([...own, ALWAYS_WITHIN], kinds), user),
    ),
    ...bound('Role', { name: 'drctl-lease', namespace: LEASE.namespace }, LEASE_RULES, user),
  ];
}

/** They say by which label or annotation Argo CD knows what it may prune. */
const ARGOCD_SETTINGS: Rule = {
  apiGroups: [''],
  resources: ['configmaps'],
  ...{ resourceNames: ['argocd-cm'] },
  verbs: ['get'],
};

/** A Namespace belongs to no namespace, so only its name can narrow the right to change it. */
function byName(rule: Rule, scopes: readonly Scope[]): Rule[] {
  const changing = scopes.filter(({ kinds, verbs }) => kinds.includes('Namespace') && verbs.includes('patch'));
  const resourceNames = [...new Set(changing.flatMap(({ namespaces = [] }) => namespaces))];
  const isNamed = resourceNames.length > 0 && changing.every(({ namespaces = [] }) => namespaces.length > 0);
  if (!isNamed || rule.resources[0] !== resourceOf('Namespace')) return [rule];
  return [
    { ...rule, verbs: rule.verbs.filter((verb) => verb !== 'patch') },
    { ...rule, ...{ resourceNames }, verbs: ['patch'] },
  ];
}

const LEASES = {
  apiGroups: [groupOf(LEASE.apiVersion)],
  resources: [resourceOf(LEASE.kind)],
};
/** The Lease that keeps two runs apart. `create` cannot be narrowed to a name: there is none yet when RBAC is asked. */
const LEASE_RULES: readonly Rule[] = [
  { ...LEASES, verbs: ['create'] },
  { ...LEASES, ...{ resourceNames: [LEASE.name] }, verbs: ['get', 'patch'] },
];

/** A role and its binding; without rules there is neither. */
function bound(
  kind: 'Role' | 'ClusterRole',
  named: { readonly name: string; readonly namespace?: string },
  rules: readonly Rule[],
  user: string,
): Json[] {
  if (rules.length === 0) return [];
  // what is printed for a second person must not write over the rights of the first
  const metadata = { ...named, name: `${named.name}-${shortDigest(digestOf(user))}` };
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const apiGroup = 'rbac.authorization.k8s.io';
  return [
    { apiVersion, kind, metadata, rules },
    {
      apiVersion,
      kind: `${kind}Binding`,
      metadata,
      roleRef: { apiGroup, kind, name: metadata.name },
      subjects: [{ apiGroup, kind: 'User', name: user }],
    },
  ];
}
