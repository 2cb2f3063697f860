import { deploysElsewhere, isKnownAs, statedDestinationOf } from '../../inventory/argocd-destination.ts';
import { marksOf } from '../../inventory/argocd-marks.ts';
import { applicationOf, labelledApplicationOf } from '../../inventory/deployed.ts';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import { SECOND } from '../../inventory/lately.ts';
import { firstStopOf, type HoldMark, holdMarksIn, isHoldKeyOf } from '../../model/hold-mark.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Thing } from '../thing.ts';

/** What tells where the Applications for other clusters than that of Argo CD deploy. Each set has values of `destinationOf`. */
interface Spokes {
  readonly all: ReadonlySet<string>;
  /** An object of the target has the mark of an Application for these. */
  readonly marked: ReadonlySet<string>;
  /** A freeze that still stands has taken these for the target's own. */
  readonly own: ReadonlySet<string>;
  /** When that freeze began, in ms since 1970. Infinity without a freeze. */
  readonly frozenAt: number;
}

/** By view, as the clusters were found: it is asked for each Application of a hub. */
const SPOKES = new WeakMap<ClusterView, Spokes>();

/** The name or the address of the cluster that an Application deploys to. */
export function destinationOf({ object: { spec } }: Thing): string {
  return textAt(spec, 'destination', 'name') ?? textAt(spec, 'destination', 'server') ?? '';
}

/** Whether its hub has several spokes, and no object of the target has the mark of an Application for that one. */
export function mayBeForOtherSpoke(application: Thing, view: ClusterView): boolean {
  const { all, marked } = spokesIn(application, view);
  const to = destinationOf(application);
  return all.size > 1 && all.has(to) && !marked.has(to);
}

/**
 * Whether its marks on this cluster may be left over, as after a failover: it may deploy to another cluster now.
 * Its address is not the target's, Argo CD runs here, the hub has several spokes, or a freeze knew this cluster by another name.
 */
export function mayHaveLeft(application: Thing, view: ClusterView): boolean {
  if (!deploysElsewhere(application.object)) return false;
  const { all, own } = spokesIn(application, view);
  const to = statedDestinationOf(application.object);
  if (isKnownAs(to, view.cluster) || own.has(destinationOf(application))) return false;
  const hasOtherAddress = to.server !== undefined && view.cluster !== undefined;
  return hasOtherAddress || application.endpoint === 'cluster' || all.size > 1 || own.size > 0;
}

/**
 * Whether somebody has synced it since this cluster's freeze began, and its destination is not the target's address. People give the name of a lost
 * cluster to its replacement, and then sync by hand. What a person told the freeze is then out of date.
 */
export function mayHaveNewCluster(application: Thing, view: ClusterView): boolean {
  const { object } = application;
  if (isKnownAs(statedDestinationOf(object), view.cluster)) return false;
  const last = fieldOf(object, 'status', 'operationState');
  // Automated syncs follow each unfreeze. Every other sync counts: a request need not name a user, and Argo CD shows only the last one
  if (fieldOf(last, 'operation', 'initiatedBy', 'automated') === true) return false;
  // Kubernetes cuts its times off to whole seconds
  return Date.parse(textAt(last, 'startedAt') ?? '') + SECOND > spokesIn(application, view).frozenAt;
}

/** `asked` may have left the view, since it is being deleted. */
function spokesIn(asked: Thing, view: ClusterView): Spokes {
  const known = SPOKES.get(view);
  if (known) return known;
  const applications = [asked, ...view.ofKind('argoproj.io', 'Application')];
  const all = applications.filter(({ object }) => deploysElsewhere(object));
  const marks = new Set(
    (all.length === 0 ? [] : view.all())
      // a restore copies the marks of another cluster
      .filter(({ endpoint, object }) => endpoint === 'cluster' && !object.metadata.labels?.['velero.io/restore-name'])
      .map(({ object }) => applicationOf(object) ?? labelledApplicationOf(object)),
  );
  const placesOf = (things: readonly Thing[]) => new Set(things.map(destinationOf));
  const holds = holdsOfCluster([...applications, ...view.ofKind('apps', 'Deployment')], view);
  const spokes = {
    all: placesOf(all),
    marked: placesOf(all.filter(({ object }) => marksOf(object).some((mark) => marks.has(mark)))),
    own: new Set(holds.flatMap(({ knownAs = [] }) => knownAs)),
    frozenAt: holds.reduce(
      (first, one) => Math.min(first, Date.parse(firstStopOf(one).at ?? '') || Infinity),
      Infinity,
    ),
  };
  SPOKES.set(view, spokes);
  return spokes;
}

/** The marks that this cluster has put on these objects. */
function holdsOfCluster(held: readonly Thing[], { cluster }: ClusterView): HoldMark[] {
  if (!cluster) return [];
  return held.flatMap(({ object }) =>
    Object.entries(holdMarksIn(object.metadata.annotations)).flatMap(([key, mark]) =>
      isHoldKeyOf(key, cluster.uid) ? mark : [],
    ),
  );
}
