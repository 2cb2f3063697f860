import { textAt } from '../../inventory/fields.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { AuditRule } from '../rule.ts';
import { isMadeAgain, type Seen } from '../seen.ts';

export const TOKEN = 'kubernetes.io/service-account-token';
/** The API server writes the day of the last use on a token Secret (Kubernetes 1.27 and newer). */
const LAST_USED = 'kubernetes.io/legacy-token-last-used';
const LATELY = 30 * 86_400_000;

/**
 * A token Secret goes with its ServiceAccount, and since Kubernetes 1.24 nothing makes it again: the outage of 2025. No alarm where it
 * stands in Git, or where nobody uses it.
 */
export const tokens: AuditRule = {
  name: 'token',
  finds: 'tokens that nothing would make again',
  find: (seen) =>
    seen.view
      .ofKind('', 'Secret')
      .filter(({ object }) => object['type'] === TOKEN && !isMadeAgain(object, seen.view) && isUsed(object, seen))
      .map(({ object: { metadata } }) => {
        const { namespace = '', name, annotations = {} } = metadata;
        const account = annotations['kubernetes.io/service-account.name'] ?? '?';
        return {
          id: `token ${namespace}/${name}`,
          namespace,
          severity: 'warning',
          text: `Secret ${namespace}/${name} is a token that is in use. It goes with ServiceAccount ${account}, and when that is made again, the token is not.`,
          by: [],
          check: `kubectl get secret -n ${namespace} ${name} --show-labels`,
          fix: [
            `list who uses this token, outside the cluster too: after a loss each of them needs the new one, which has another value`,
            `in Git, so that there is a new one: a Secret ${name} of type ${TOKEN}, with the annotation kubernetes.io/service-account.name: ${account}`,
          ],
        };
      }),
};

function isUsed(secret: KubeObject, { view }: Seen): boolean {
  const { name, namespace, labels = {} } = secret.metadata;
  const last = Date.parse(labels[LAST_USED] ?? '');
  if (last > view.now - LATELY) return true;
  return ['Deployment', 'StatefulSet']
    .flatMap((kind) => view.ofKind('apps', kind))
    .some(({ object }) => object.metadata.namespace === namespace && names(object, name));
}

function names(workload: KubeObject, secret: string): boolean {
  const text = JSON.stringify(workload['spec'] ?? '');
  return text.includes(`"secretName":"${secret}"`) || text.includes(`"name":"${secret}"`);
}

export function isToken(object: KubeObject): boolean {
  return textAt(object, 'type') === TOKEN;
}
