import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import { isKind, type Thing } from '../thing.ts';
import { inventoryOf } from './flux-elsewhere.ts';

export const KUSTOMIZE = 'kustomize.toolkit.fluxcd.io';
export const HELM = 'helm.toolkit.fluxcd.io';
export const SOURCE = 'source.toolkit.fluxcd.io';
/** A HelmRelease may take its values from them, and a Kustomization what it fills in. */
export const VALUES = new Set(['ConfigMap', 'Secret']);

export function deployedByFlux(thing: Thing, view: ClusterView): Thing[] {
  return view.all().filter(deploysWith(thing));
}

/** By the labels that Flux writes, its inventory (`namespace_name_group_kind`), and Helm's own annotations. */
export function deploysWith(thing: Thing): (one: Thing) => boolean {
  const { name, namespace = '' } = thing.object.metadata;
  const entries = new Set(
    listAt(thing.object, 'status', 'inventory', 'entries').flatMap((one) => textAt(one, 'id') ?? []),
  );
  const target = textAt(thing.object, 'spec', 'targetNamespace');
  // fluxcd.io/flux/components/helm/helmreleases, "Release name"
  const release = textAt(thing.object, 'spec', 'releaseName') ?? (target === undefined ? name : `${target}-${name}`);
  return ({ endpoint, object }) => {
    if (endpoint !== thing.endpoint) return false;
    const { labels = {}, annotations = {}, namespace: place = '' } = object.metadata;
    if (isKind(thing, HELM, 'HelmRelease'))
      return (
        (labels[`${HELM}/name`] === name && (labels[`${HELM}/namespace`] ?? namespace) === namespace) ||
        (annotations['meta.helm.sh/release-name'] === release &&
          (annotations['meta.helm.sh/release-namespace'] ?? place) === (target ?? namespace))
      );
    return (
      (labels[`${KUSTOMIZE}/name`] === name && labels[`${KUSTOMIZE}/namespace`] === namespace) ||
      entries.has(`${place}_${object.metadata.name}_${groupOf(object.apiVersion)}_${object.kind}`)
    );
  };
}

/** Those that take values from this ConfigMap or Secret: it must be in their own namespace. */
export function readersOf({ endpoint, object: { kind, metadata } }: Thing, view: ClusterView): Thing[] {
  return [...view.ofKind(KUSTOMIZE, 'Kustomization'), ...view.ofKind(HELM, 'HelmRelease')].filter((one) => {
    const from = [
      ...listAt(one.object, 'spec', 'valuesFrom'),
      ...listAt(one.object, 'spec', 'postBuild', 'substituteFrom'),
    ];
    const isNear = one.endpoint === endpoint && one.object.metadata.namespace === metadata.namespace;
    return isNear && from.some((named) => textAt(named, 'kind') === kind && textAt(named, 'name') === metadata.name);
  });
}

/** Also over a HelmChart, which is a source that reads another one. */
export function usersOf(source: Thing, view: ClusterView): Thing[] {
  const charts = isKind(source, SOURCE, 'HelmChart') ? [] : readingFrom(source, view.ofKind(SOURCE, 'HelmChart'));
  const deployers = [...view.ofKind(KUSTOMIZE, 'Kustomization'), ...view.ofKind(HELM, 'HelmRelease')];
  return [source, ...charts].flatMap((one) => readingFrom(one, deployers));
}

function readingFrom(source: Thing, users: readonly Thing[]): Thing[] {
  const { name, namespace } = source.object.metadata;
  return users.filter(({ endpoint, object }) => {
    const named =
      fieldOf(object, 'spec', 'sourceRef') ??
      fieldOf(object, 'spec', 'chart', 'spec', 'sourceRef') ??
      fieldOf(object, 'spec', 'chartRef');
    return (
      endpoint === source.endpoint &&
      textAt(named, 'kind') === source.object.kind &&
      textAt(named, 'name') === name &&
      (textAt(named, 'namespace') ?? object.metadata.namespace) === namespace
    );
  });
}

export function isFluxDeployer(thing: Thing): boolean {
  return isKind(thing, KUSTOMIZE, 'Kustomization') || isKind(thing, HELM, 'HelmRelease');
}

/** The deployer that an object is, or those that read it. */
export function deployersBehind(thing: Thing, view: ClusterView): Thing[] {
  if (isFluxDeployer(thing)) return [thing];
  if (VALUES.has(thing.object.kind)) return readersOf(thing, view);
  return groupOf(thing.object.apiVersion) === SOURCE ? usersOf(thing, view) : [];
}

/** The Kustomizations and HelmReleases that this one writes, or whose sources and values it writes. */
export function deployersBelow(parent: Thing, view: ClusterView): Thing[] {
  // the view has no values, and not every kind of source: only the inventory names them
  const written = [...deployedByFlux(parent, view), ...inventoryOf(parent).filter((one) => !isFluxDeployer(one))];
  return written.flatMap((one) => deployersBehind(one, view));
}

/** Namespaces of this cluster in which a deployer writes. */
export function namespacesOfFlux({ object }: Thing): string[] {
  if (fieldOf(object, 'spec', 'kubeConfig') !== undefined) return [];
  return [
    textAt(object, 'spec', 'targetNamespace') ?? object.metadata.namespace,
    ...listAt(object, 'status', 'inventory', 'entries').map((one) => textAt(one, 'id')?.split('_')[0]),
  ].filter((one) => one !== undefined);
}
