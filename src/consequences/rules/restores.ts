import { textAt, textsAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { ARGO, pruningOf } from './argocd-applications.ts';
import { isRemote } from './argocd-resources.ts';
import { fluxDeployersIn } from './flux-resources.ts';

/** Velero takes each name that kubectl takes: singular, plural, short, with a group or without (velero: pkg/discovery, `ResourceFor`). */
const VOLUMES = /^(?:persistentvolume(?:claim)?|pvc?)s?$/i;
/** Resources that deploy nothing. Any other name may be that of a deployer. */
const PLAIN = /^(?:configmaps?|cm|secrets?|services?|svc|pods?|po|statefulsets?|sts|deployments?|deploy)(?:\.apps)?$/i;
const DEPLOYERS = /^(?:app(?:lication)?(?:set)?s?|kustomizations?|ks|helmreleases?|hr)(?:\.|$)/i;

function resourcesOf({ object }: Thing): readonly string[] {
  const names = textsAt(object, 'spec', 'includedResources');
  return names.length === 0 ? ['*'] : names;
}

function restoresInto({ object }: Thing, place = ''): boolean {
  const places = textsAt(object, 'spec', 'includedNamespaces');
  return places.length === 0 || places.includes('*') || places.includes(place);
}

/** The claims in its namespaces, unless it is of volumes alone: it brings workloads back as they were in the backup. */
export function claimsBeside(restore: Thing, view: ClusterView): Thing[] {
  if (resourcesOf(restore).every((one) => VOLUMES.test(one))) return [];
  return view
    .ofKind('', 'PersistentVolumeClaim')
    .filter(({ object }) => restoresInto(restore, object.metadata.namespace));
}

/** Whether it may bring a deployer back: it names such a resource, or it restores a namespace in which deployers usually live or have lived. */
export function bringsDeployers(restore: Thing, view: ClusterView): boolean {
  const names = resourcesOf(restore);
  if (names.some((one) => DEPLOYERS.test(one))) return true;
  if (names.every((one) => VOLUMES.test(one) || PLAIN.test(one))) return false;
  const homes = [
    'argocd',
    ...textsAt(restore.object, 'spec', 'includedNamespaces').filter((one) => /argo|flux|gitops/.test(one)),
    ...[...view.ofKind(ARGO, 'Application'), ...fluxDeployersIn(view)].map(({ object }) => object.metadata.namespace),
    ...view.all().flatMap(({ object }) => FLUX_HOMES.flatMap((label) => object.metadata.labels?.[label] ?? [])),
  ];
  return homes.some((place) => restoresInto(restore, place));
}

/** Whether it may bring a storage location back: those live in the namespace of Velero, as the Restore does. */
export function bringsLocations(restore: Thing): boolean {
  const isNamed = resourcesOf(restore).some((one) => /^(?:\*|bsl|backupstoragelocations?(?:\..*)?)$/i.test(one));
  return isNamed && restoresInto(restore, restore.object.metadata.namespace);
}

const FLUX_HOMES = ['kustomize.toolkit.fluxcd.io/namespace', 'helm.toolkit.fluxcd.io/namespace'];

/** Restored objects bear the marks that they had. Which ones the backup has is not known here. The backup keeps them, so nobody is asked. */
export function prunedAfterRestore(restore: Thing, view: ClusterView): Reaction[] {
  return view.ofKind(ARGO, 'Application').flatMap((application): Reaction[] => {
    const namespace = textAt(application.object, 'spec', 'destination', 'namespace');
    if (
      namespace === undefined ||
      isRemote(application) ||
      !pruningOf(application) ||
      !restoresInto(restore, namespace)
    )
      return [];
    const object = { apiVersion: 'v1', kind: 'objects', metadata: { namespace, name: '*' } };
    const through = `${nameOf(application)} prunes what the restore brings back, unless its source has it. Run protect-data first`;
    return [{ thing: { endpoint: restore.endpoint, object }, through, data: 'none', may: true }];
  });
}
