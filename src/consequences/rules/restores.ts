import { textsAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Thing } from '../thing.ts';
import { trackedBy } from './argocd-tracking.ts';
import { fluxDeployersIn } from './flux-resources.ts';

/** Velero takes each name that kubectl takes: singular, plural, short, with a group or without (velero: pkg/discovery, `ResourceFor`). */
const VOLUMES = /^(?:persistentvolume(?:claim)?|pvc?)s?$/i;
const DEPLOYERS = /^(?:app(?:lication)?(?:set)?s?|kustomizations?|ks|helmreleases?|hr)(?:\.|$)/i;

function resourcesOf({ object }: Thing): readonly string[] {
  const names = textsAt(object, 'spec', 'includedResources');
  return names.length === 0 ? ['*'] : names;
}

/** It brings nothing back but claims and volumes. */
export function isOfVolumes(restore: Thing): boolean {
  return resourcesOf(restore).every((one) => VOLUMES.test(one));
}

export function restoresInto({ object }: Thing, place = ''): boolean {
  const places = textsAt(object, 'spec', 'includedNamespaces');
  return places.length === 0 || places.includes('*') || places.includes(place);
}

/** The claims in its namespaces, unless it is of volumes alone: it brings workloads back as they were in the backup. */
export function claimsBeside(restore: Thing, view: ClusterView): Thing[] {
  if (isOfVolumes(restore)) return [];
  return view
    .ofKind('', 'PersistentVolumeClaim')
    .filter(({ object }) => restoresInto(restore, object.metadata.namespace));
}

/**
 * Whether it may bring a deployer back, or what one waits for: its controller, a Secret, a setting. It names such a resource, or it restores a
 * namespace in which deployers usually live, or have lived by their marks.
 */
export function bringsDeployers(restore: Thing, view: ClusterView): boolean {
  if (bringsHub(restore, view)) return true;
  if (isOfVolumes(restore)) return false;
  const homes = [
    ...fluxDeployersIn(view).map(({ object }) => object.metadata.namespace),
    ...view.all().flatMap(homesOf),
  ];
  return homes.some((place) => restoresInto(restore, place));
}

/** Whether it is a restore of deployers, and not of an application with its own HelmRelease. Those may deploy to other clusters. */
export function bringsHub(restore: Thing, view: ClusterView): boolean {
  if (resourcesOf(restore).some((one) => DEPLOYERS.test(one))) return true;
  const homes = [
    'argocd',
    ...textsAt(restore.object, 'spec', 'includedNamespaces').filter((one) => /argo|flux|gitops/.test(one)),
    ...view.ofKind('argoproj.io', 'Application').map(({ object }) => object.metadata.namespace),
  ];
  return !isOfVolumes(restore) && homes.some((place) => restoresInto(restore, place));
}

/** Whether it may bring a storage location back: those live in the namespace of Velero, as the Restore does. */
export function bringsLocations(restore: Thing): boolean {
  const isNamed = resourcesOf(restore).some((one) => /^(?:\*|bsl|backupstoragelocations?(?:\..*)?)$/i.test(one));
  return isNamed && restoresInto(restore, restore.object.metadata.namespace);
}

const FLUX_HOMES = ['kustomize.toolkit.fluxcd.io/namespace', 'helm.toolkit.fluxcd.io/namespace'];

/** The namespaces of its deployers. An Application outside of that of Argo CD marks its objects with `namespace_name`. */
function homesOf(thing: Thing): string[] {
  const { labels = {} } = thing.object.metadata;
  const application = trackedBy(thing) ?? labels['app.kubernetes.io/instance'] ?? '';
  return [...FLUX_HOMES.flatMap((label) => labels[label] ?? []), ...application.split('_').slice(0, -1)];
}
