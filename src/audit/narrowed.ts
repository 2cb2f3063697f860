import type { ClusterView } from '../consequences/cluster-view.ts';
import type { Audited } from '../model/audit.ts';
import { DrctlError } from '../model/errors.ts';
import { nearestWord } from '../model/nearest.ts';

/**
 * What an audit says of some namespaces. The whole cluster is judged all the same: what deletes or copies the data of a namespace lives
 * mostly in another one. A finding that names no namespace may concern these, and stays.
 *
 * @throws `NoSuchNamespace`: a misspelt name must not pass as "nothing was found".
 */
export function narrowed(found: Audited, view: ClusterView, namespaces: readonly string[]): Audited {
  const there = view.ofKind('', 'Namespace').map(({ object }) => object.metadata.name);
  const missing = namespaces.find((name) => !there.includes(name));
  if (missing !== undefined) {
    const near = nearestWord(missing, there);
    throw new DrctlError('NoSuchNamespace', 'user', `this cluster has no namespace ${missing}`, {
      nextSteps: [...(near === undefined ? [] : [`did you mean --namespace ${near}?`]), 'leave --namespace out to see all of them'], // prettier-ignore
    });
  }
  const isAsked = (name: string | undefined): boolean => name === undefined || namespaces.includes(name);
  const claims = view.ofKind('', 'PersistentVolumeClaim').filter(({ object }) => isAsked(object.metadata.namespace));
  return {
    ...found,
    weaknesses: found.weaknesses.filter(({ namespace }) => isAsked(namespace)),
    young: found.young.filter((claim) => isAsked(claim.split('/')[0])),
    looked: { namespaces: namespaces.length, claims: claims.length },
    only: {
      namespaces,
      elsewhere: found.weaknesses.flatMap(({ id, severity, namespace }) =>
        isAsked(namespace) ? [] : { id, severity },
      ),
    },
  };
}
