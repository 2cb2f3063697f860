import type { Change } from '../model/change.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';

export const RBAC = 'rbac.authorization.k8s.io';
export const BINDINGS = ['RoleBinding', 'ClusterRoleBinding'];

/**
 * The bindings that may name a role which these Changes make, and the roles that may aggregate it or that a written binding names, as far as the
 * caller may list them. Only its own namespace can bind a Role.
 */
export async function bindingsOfNewRoles(changes: readonly Change[], kube: KubeReader): Promise<KubeObject[]> {
  const written = changes.filter(({ object, after }) => after !== null && object.apiVersion === `${RBAC}/v1`);
  const made = written.flatMap(({ object, before }) => (before === null ? object : []));
  const wide = written.flatMap(({ object }) => (reachesAll(object) ? object : []));
  const namespaces = new Set(made.flatMap(({ kind, namespace }) => (kind === 'Role' ? (namespace ?? []) : [])));
  const lists = [
    ...[...namespaces].map((namespace) => kube.list(`${RBAC}/v1`, 'RoleBinding', { namespace })),
    ...(made.some(({ kind }) => kind === 'ClusterRole') ? BINDINGS.map((kind) => kube.list(`${RBAC}/v1`, kind)) : []),
    ...(wide.length > 0 || made.some(({ kind }) => kind === 'ClusterRole')
      ? [kube.list(`${RBAC}/v1`, 'ClusterRole')]
      : []),
    ...(wide.some(({ kind }) => kind === 'RoleBinding')
      ? [kube.list(`${RBAC}/v1`, 'Role', { namespace: 'kube-system' })]
      : []),
  ];
  return (await Promise.all(lists.map((list) => unlessForbidden(list, [])))).flat();
}

/** Whether a binding gives its role over the whole cluster. In kube-system, a role reaches the accounts of Kubernetes' own controllers. */
export function reachesAll({ kind, namespace }: { readonly kind: string; readonly namespace?: string }): boolean {
  return kind === 'ClusterRoleBinding' || (kind === 'RoleBinding' && namespace === 'kube-system');
}
