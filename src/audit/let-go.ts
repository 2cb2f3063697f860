import type { ClusterView } from '../consequences/cluster-view.ts';
import { inventoryOf } from '../consequences/rules/flux-elsewhere.ts';
import { KUSTOMIZE } from '../consequences/rules/flux-resources.ts';
import { keyOf, type Thing } from '../consequences/thing.ts';
import { isBroken } from './broken-deployers.ts';

/**
 * Objects that a Kustomization has let go, without the labels that it left on them. Flux deletes only what its inventory lists (Flux,
 * "Kustomization", "Inventory"). That of one which fails may be old.
 */
export function withoutOldLabels(view: ClusterView): Thing[] {
  const inventories = new Map(
    view
      .ofKind(KUSTOMIZE, 'Kustomization')
      .filter((one) => !isBroken(one))
      .map((one) => [
        `${one.object.metadata.namespace}/${one.object.metadata.name}`,
        new Set(inventoryOf(one).map(keyOf)),
      ]),
  );
  return view.all().flatMap((thing) => {
    const { metadata } = thing.object;
    const { [`${KUSTOMIZE}/namespace`]: namespace, [`${KUSTOMIZE}/name`]: name, ...labels } = metadata.labels ?? {};
    const listed = inventories.get(`${namespace}/${name}`);
    const isLetGo = listed !== undefined && listed.size > 0 && !listed.has(keyOf(thing));
    return isLetGo ? [{ ...thing, object: { ...thing.object, metadata: { ...metadata, labels } } }] : [];
  });
}
