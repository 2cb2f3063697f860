import { isCustom } from '../../inventory/custom-kinds.ts';
import type { ClusterView } from '../cluster-view.ts';
import { isData, isKind, type Thing } from '../thing.ts';
import { cascades } from './argocd-applications.ts';
import { isKept, isRemote, managedBy } from './argocd-resources.ts';
import { volumesOf } from './operators.ts';
import { claimsOutside } from './stateful-set-claims.ts';

/** All data that can go when an Application or an ApplicationSet gets a source that nobody here has read, at any depth. */
export function dataBelow(top: Thing, view: ClusterView): Thing[] {
  return [...allBelow(top, view)].filter(isData);
}

/** The same on other clusters, where only the status of an Application tells of it. What is Synced exists. */
export function dataElsewhere(top: Thing, view: ClusterView): Thing[] {
  return [...allBelow(top, view)]
    .filter((one) => isKind(one, 'argoproj.io', 'Application') && isRemote(one))
    .flatMap((one) => managedBy(one, view).flatMap(({ thing, seen, isSynced }) => (!seen && isSynced ? [thing] : [])));
}

function allBelow(top: Thing, view: ClusterView): ReadonlySet<Thing> {
  const found = new Set([top]);
  // a Set also gives what is added while it is read
  for (const one of found) for (const next of takenAlong(one, view)) found.add(next);
  return found;
}

function takenAlong(one: Thing, view: ClusterView): readonly Thing[] {
  const { apiVersion, kind, metadata } = one.object;
  if (isKind(one, 'argoproj.io', 'Application'))
    return managedBy(one, view).flatMap(({ thing, seen }) => (seen && !isSpared(thing, one) ? [thing] : []));
  if (isKind(one, '', 'Namespace'))
    return view
      .all()
      .filter(({ endpoint, object }) => endpoint === one.endpoint && object.metadata.namespace === metadata.name);
  return [
    ...view.ownedBy(metadata.uid),
    // one sync can make a set smaller and let it delete claims, whatever its policy is now
    ...(isKind(one, 'apps', 'StatefulSet') ? claimsOutside(one, 0, view) : []),
    ...(isCustom(apiVersion, kind) ? volumesOf(one, view) : []),
  ];
}

/** `Prune=false` does not keep an object whose Application is deleted with its finalizer. */
function isSpared(thing: Thing, application: Thing): boolean {
  return isKept(thing, 'Prune') && (isKept(thing, 'Delete') || !cascades(application));
}
