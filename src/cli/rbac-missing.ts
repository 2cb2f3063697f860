import pLimit from 'p-limit';
import { digestOf, shortDigest } from '../model/digest.ts';
import { isJsonObject, type Json } from '../model/json.ts';
import { listAt, textAt, textsAt } from '../inventory/fields.ts';
import type { KubeReader } from '../ports/read-world.ts';

const AT_ONCE = 8;

/** These roles and their bindings, with only the rights that the current user does not have. Throws CannotSee. */
export async function missingRoles(roles: readonly Json[], kube: Pick<KubeReader, 'access'>): Promise<Json[]> {
  const limit = pLimit(AT_ONCE);
  const left = await Promise.all(
    roles.map(async (role) => {
      const namespace = textAt(role, 'metadata', 'namespace');
      const rules = await Promise.all(
        listAt(role, 'rules').map((rule) => limit(() => missingIn(rule as Json, namespace, kube))),
      );
      return isJsonObject(role) ? { ...role, ...(role['rules'] !== undefined && { rules: rules.flat() }) } : role;
    }),
  );
  const empty = new Set(left.filter((role) => listAt(role, 'rules').length === 0 && textAt(role, 'kind') !== undefined && !isBinding(role)).map(keyOf)); // prettier-ignore
  const needed = left.filter((role) => !empty.has(keyOf(role)));
  const suffix = shortDigest(digestOf(needed));
  return needed.map((role) => withSuffix(role, suffix));
}

/** An apply replaces the rules of a role. Under the name of an earlier one, what is missing would take the place of what was granted. */
function withSuffix(role: Json, suffix: string): Json {
  if (!isJsonObject(role)) return role;
  const name = `${textAt(role, 'metadata', 'name') ?? ''}-${suffix}`;
  const { metadata, roleRef } = role;
  return {
    ...role,
    ...(isJsonObject(metadata) && { metadata: { ...metadata, name } }),
    ...(isJsonObject(roleRef) && { roleRef: { ...roleRef, name } }),
  };
}

async function missingIn(rule: Json, namespace: string | undefined, kube: Pick<KubeReader, 'access'>): Promise<Json[]> {
  const [group = ''] = textsAt(rule, 'apiGroups');
  const [named = ''] = textsAt(rule, 'resources');
  const [resource = '', subresource] = named.split('/');
  const [name] = textsAt(rule, 'resourceNames');
  const verbs: string[] = [];
  for (const verb of textsAt(rule, 'verbs')) {
    const { allowed } = await kube.access({
      verb,
      apiVersion: group === '' ? 'v1' : `${group}/v1`,
      kind: '',
      resource,
      ...(subresource !== undefined && { subresource }),
      ...(namespace !== undefined && { namespace }),
      ...(name !== undefined && { name }),
    });
    if (!allowed) verbs.push(verb);
  }
  return verbs.length === 0 || !isJsonObject(rule) ? [] : [{ ...rule, verbs }];
}

function isBinding(role: Json): boolean {
  return textAt(role, 'kind')?.endsWith('Binding') === true;
}

/** A role and its binding have one name, in one namespace. */
function keyOf(role: Json): string {
  const kind = textAt(role, 'kind')?.replace('Binding', '') ?? '';
  return `${kind} ${textAt(role, 'metadata', 'namespace') ?? ''}/${textAt(role, 'metadata', 'name') ?? ''}`;
}
