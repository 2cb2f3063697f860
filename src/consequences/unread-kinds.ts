import type { Change, Consequence } from '../model/change.ts';
import type { ClusterView } from './cluster-view.ts';
import { dataOf } from './data.ts';
import type { Thing } from './thing.ts';

/** What never owns a snapshot, or has a rule of its own for its data. */
const NO_OWNERS = new Set(['Pod', 'PersistentVolumeClaim']);

/**
 * Any object of a namespace can own a VolumeSnapshot there. Where those may not be listed, a deletion cannot be cleared: neither that of the
 * Change itself, nor one that follows from it.
 */
export function doubtsAboutSnapshots(change: Change, found: readonly Consequence[], view: ClusterView): Consequence[] {
  const deleted = [
    ...(change.after === null ? [change.object] : []),
    ...found.flatMap(({ effect, object }) => (effect === 'deletes' ? object : [])),
  ];
  const doubts = deleted.flatMap(({ endpoint, kind, name, namespace: inside }): Consequence[] => {
    const namespace = kind === 'Namespace' ? name : inside;
    if (namespace === undefined || NO_OWNERS.has(kind) || !view.isUnread('VolumeSnapshot', namespace)) return [];
    const object = { endpoint, apiVersion: 'snapshot.storage.k8s.io/v1', kind: 'VolumeSnapshot', namespace, name: '*' };
    const through = `drctl cannot list the VolumeSnapshots of namespace ${namespace}, so it is not known whether one goes with ${kind} ${name}`;
    return [{ effect: 'deletes', object, through, data: 'unknown', may: true }];
  });
  return doubts.slice(0, 1);
}

/** Claims that would go with their disks if an Application that may not be read were waiting to prune them. */
export function claimsOfUnreadApplications(view: ClusterView): Thing[] {
  // a role may list them in the namespace of its team, and not in the usual one of Argo CD
  if (!view.isUnread('Application', 'argocd')) return [];
  const marked = new Set(
    view
      .ofKind('', 'Namespace')
      .filter(isDeployed)
      .map(({ object }) => object.metadata.name),
  );
  const ownersOf = ({ object }: Thing): Thing[] =>
    (object.metadata.ownerReferences ?? []).flatMap(({ uid }) => view.withUid(uid) ?? []);
  return view
    .ofKind('', 'PersistentVolumeClaim')
    .filter(
      (claim) => [claim, ...ownersOf(claim)].some(isDeployed) || marked.has(claim.object.metadata.namespace ?? ''),
    )
    .filter((claim) => dataOf(claim, view) === 'lost');
}

/** Argo CD 3 marks by the annotation, Argo CD 2 by one of the labels. */
function isDeployed({ object: { metadata } }: Thing): boolean {
  const { annotations = {}, labels = {} } = metadata;
  return (
    'argocd.argoproj.io/tracking-id' in annotations ||
    ['argocd.argoproj.io/instance', 'app.kubernetes.io/instance'].some((key) => key in labels)
  );
}
