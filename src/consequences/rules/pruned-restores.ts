import { textAt } from '../../inventory/fields.ts';
import { isCascadePending } from '../../inventory/leaving-deployers.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { ARGO, pruningOf } from './argocd-applications.ts';
import { isRemote } from './argocd-resources.ts';
import { restoresInto } from './restores.ts';

/** Restored objects bear the marks that they had. Which ones the backup has is not known here. The backup keeps them, so nobody is asked. */
export function prunedAfterRestore(restore: Thing, view: ClusterView): Reaction[] {
  return view.ofKind(ARGO, 'Application').flatMap((application): Reaction[] => {
    const namespace = textAt(application.object, 'spec', 'destination', 'namespace');
    const isLeaving = isCascadePending(application.object);
    if (
      namespace === undefined ||
      isRemote(application) ||
      !(isLeaving || pruningOf(application)) ||
      !restoresInto(restore, namespace)
    )
      return [];
    const object = { apiVersion: 'v1', kind: 'objects', metadata: { namespace, name: '*' } };
    const does = isLeaving
      ? 'is being deleted, and deletes what the restore brings back'
      : 'prunes what the restore brings back, unless its source has it';
    const through = `${nameOf(application)} ${does}. Run protect-data first`;
    return [{ thing: { endpoint: restore.endpoint, object }, through, data: 'none', may: true }];
  });
}
