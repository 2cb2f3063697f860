import { isCascadeFinalizer } from '../../model/cascade.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { isKept } from './argocd-resources.ts';
import { isTrackedFor } from './argocd-tracking.ts';

export function cascades({ object }: Thing): boolean {
  return (object.metadata.finalizers ?? []).some(isCascadeFinalizer);
}

/** An Application that is being deleted deletes all that bears its mark, until nothing is left: also what gets the mark meanwhile, or loses `Delete=false`. */
export function takenAlong({ was }: ObjectEvent, is: Thing, view: ClusterView): Reaction[] {
  const goes = (application: Thing, thing: Thing): boolean =>
    isTrackedFor(application, thing, view) && !isKept(thing, 'Delete');
  return view
    .terminating()
    .filter((one) => isKind(one, 'argoproj.io', 'Application') && cascades(one))
    .filter((one) => goes(one, is) && !(was && goes(one, was)) && is.object.kind !== 'CustomResourceDefinition')
    .map((one) => ({
      thing: is,
      through: `it bears the mark of ${nameOf(one)}, which is being deleted and takes it along: protect-data first`,
      // which volume a new claim gets is not known yet
      ...(!was && isKind(is, '', 'PersistentVolumeClaim') && { data: 'unknown' }),
    }));
}
