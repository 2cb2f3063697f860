import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import { isKind, isSuspended, keyOf, type Thing } from '../thing.ts';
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

/** Those that take values, or their cluster, from this ConfigMap or Secret: it must be in their own namespace. */
export function readersOf({ endpoint, object: { kind, metadata } }: Thing, view: ClusterView): Thing[] {
  return fluxDeployersIn(view).filter((one) => {
    const from = [
      ...listAt(one.object, 'spec', 'valuesFrom'),
      ...listAt(one.object, 'spec', 'postBuild', 'substituteFrom'),
      { kind: 'ConfigMap', name: textAt(one.object, 'spec', 'kubeConfig', 'configMapRef', 'name') },
      { kind: 'Secret', name: textAt(one.object, 'spec', 'kubeConfig', 'secretRef', 'name') },
    ];
    const isNear = one.endpoint === endpoint && one.object.metadata.namespace === metadata.namespace;
    return isNear && from.some((named) => textAt(named, 'kind') === kind && textAt(named, 'name') === metadata.name);
  });
}

/** The deployers that read a source, also through other sources: a HelmChart reads a repository, and a GitRepository may include others. */
export function usersOf(source: Thing, view: ClusterView): Thing[] {
  const between = [...view.ofKind(SOURCE, 'HelmChart'), ...view.ofKind(SOURCE, 'GitRepository')];
  const sources = new Map([[keyOf(source), source]]);
  // a Map also gives what is added while it is read
  for (const one of sources.values())
    for (const next of between.filter((other) => reads(other, one))) sources.set(keyOf(next), next);
  return fluxDeployersIn(view).filter((deployer) => [...sources.values()].some((one) => reads(deployer, one)));
}

export function fluxDeployersIn(view: ClusterView): Thing[] {
  return [...view.ofKind(KUSTOMIZE, 'Kustomization'), ...view.ofKind(HELM, 'HelmRelease')];
}

function reads({ endpoint, object }: Thing, source: Thing): boolean {
  const { name, namespace } = source.object.metadata;
  const included = listAt(object, 'spec', 'include').map((one) => ({
    kind: 'GitRepository',
    name: textAt(one, 'repository', 'name'),
  }));
  const named = [['sourceRef'], ['chart', 'spec', 'sourceRef'], ['chartRef']].map((path) =>
    fieldOf(object, 'spec', ...path),
  );
  return (
    endpoint === source.endpoint &&
    [...named, ...included].some(
      (one) =>
        // another program makes it, of any sources
        textAt(one, 'kind') === 'ExternalArtifact' ||
        (textAt(one, 'kind') === source.object.kind &&
          textAt(one, 'name') === name &&
          (textAt(one, 'namespace') ?? object.metadata.namespace) === namespace),
    )
  );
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

/**
 * The deployers that are switched on, and wait until this one is Ready. They then apply and prune all that was committed meanwhile
 * (fluxcd.io/flux/components: kustomizations and helmreleases, "Dependencies").
 */
export function dependentsOf({ endpoint, object }: Thing, view: ClusterView): Thing[] {
  const { name, namespace } = object.metadata;
  return view
    .ofKind(groupOf(object.apiVersion), object.kind)
    .filter(
      (one) =>
        one.endpoint === endpoint &&
        isFailing(one) &&
        !isSuspended(one) &&
        listAt(one.object, 'spec', 'dependsOn').some(
          (named) =>
            textAt(named, 'name') === name &&
            (textAt(named, 'namespace') ?? one.object.metadata.namespace) === namespace,
        ),
    );
}

/** Namespaces of this cluster in which a deployer writes. */
export function namespacesOfFlux({ object }: Thing): string[] {
  if (fieldOf(object, 'spec', 'kubeConfig') !== undefined) return [];
  return [
    textAt(object, 'spec', 'targetNamespace') ?? object.metadata.namespace,
    ...listAt(object, 'status', 'inventory', 'entries').map((one) => textAt(one, 'id')?.split('_')[0]),
  ].filter((one) => one !== undefined);
}

/** Whether a source or deployer of Flux says that it is not Ready. */
export function isFailing({ object }: Thing): boolean {
  return listAt(object, 'status', 'conditions').some(
    (one) => textAt(one, 'type') === 'Ready' && textAt(one, 'status') !== 'True',
  );
}

/** Whether a label or annotation tells a Kustomization one of these values, which are in lower case. Flux ignores the case. */
export function tellsFlux({ object: { metadata } }: Thing, word: string, ...values: readonly string[]): boolean {
  return [metadata.labels, metadata.annotations].some((marks) =>
    values.includes(marks?.[`${KUSTOMIZE}/${word}`]?.toLowerCase() ?? ''),
  );
}
