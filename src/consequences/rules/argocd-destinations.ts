import { deploysElsewhere } from '../../inventory/argocd-destination.ts';
import { marksOf } from '../../inventory/argocd-marks.ts';
import { applicationOf, labelledApplicationOf } from '../../inventory/deployed.ts';
import { textAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Thing } from '../thing.ts';

/** By view, as the clusters were found: it is asked for each Application of a hub. */
const IN_DOUBT = new WeakMap<ClusterView, ReadonlySet<string>>();

/** The name or the address of the cluster that an Application deploys to. */
export function destinationOf({ object: { spec } }: Thing): string {
  return textAt(spec, 'destination', 'name') ?? textAt(spec, 'destination', 'server') ?? '';
}

/** Whether its hub has several spokes, and no object of the target has the mark of an Application for that one. */
export function mayBeForOtherSpoke(application: Thing, view: ClusterView): boolean {
  const doubtful = IN_DOUBT.get(view) ?? doubtfulSpokes(application, view);
  IN_DOUBT.set(view, doubtful);
  return doubtful.has(destinationOf(application));
}

/** `asked` may have left the view, since it is being deleted. */
function doubtfulSpokes(asked: Thing, view: ClusterView): Set<string> {
  const all = [asked, ...view.ofKind('argoproj.io', 'Application')].filter(({ object }) => deploysElsewhere(object));
  const spokes = new Set(all.map(destinationOf));
  if (spokes.size < 2) return new Set();
  const marks = new Set(
    view
      .all()
      // a restore copies the marks of another cluster
      .filter(({ endpoint, object }) => endpoint === 'cluster' && !object.metadata.labels?.['velero.io/restore-name'])
      .map(({ object }) => applicationOf(object) ?? labelledApplicationOf(object)),
  );
  for (const one of all) if (marksOf(one.object).some((mark) => marks.has(mark))) spokes.delete(destinationOf(one));
  return spokes;
}
