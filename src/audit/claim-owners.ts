import type { ClusterView } from '../consequences/cluster-view.ts';
import type { Thing } from '../consequences/thing.ts';

/** All that claims belong to, up to the first owner: an operator's database, for example. */
export function ownersIn(view: ClusterView): Thing[] {
  const found = new Map<string, Thing>();
  const climb = ({ object }: Thing): void => {
    for (const { uid } of object.metadata.ownerReferences ?? []) {
      const owner = view.withUid(uid);
      if (!owner || found.has(uid)) continue;
      found.set(uid, owner);
      climb(owner);
    }
  };
  view.ofKind('', 'PersistentVolumeClaim').forEach(climb);
  return [...found.values()];
}
