import { fieldOf, listAt, numberAt, textAt } from '../../inventory/fields.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';
import { FLUX_DEPLOYERS, fluxNamespacesOf, servedOf } from '../../inventory/flux.ts';
import { operatorOver } from '../applied-again.ts';
import { RESOURCE_SET } from '../elsewhere.ts';
import type { IfAllowed } from '../stop-first.ts';

const KUSTOMIZE = 'kustomize.toolkit.fluxcd.io';
const HELM = 'helm.toolkit.fluxcd.io';

/** A Kustomization or a HelmRelease, by what decides whether it acts. */
export interface FluxFacts {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly annotations: Readonly<Record<string, string>>;
  /** As `operatorOver` gives it. */
  readonly operator?: string | undefined;
  /** What has deployed it, as `fluxMarkOf` gives it. */
  readonly mark?: string | undefined;
  /** `spec.suspend` as it reads; null where it is not there. */
  readonly suspend: boolean | null;
  /** It applies or deletes something at this moment. */
  readonly isBusy: boolean;
  /** It is being deleted, and Flux is not done with that. An uninstall shows in no condition. */
  readonly isLeaving: boolean;
  /** It is busy, and no Deployment of its controller is in the cluster. */
  readonly lacksController?: boolean;
  /** Where it deploys to, as far as it says. */
  readonly namespaces: readonly string[];
  /** It deploys by a kubeconfig of its own: mostly to another cluster. */
  readonly isRemote: boolean;
  /** Deployers of Flux and of Argo CD that it deploys itself, as `KIND NAMESPACE/NAME`. */
  readonly below: readonly string[];
  /** All that it has deployed, in the same form. */
  readonly deployed: readonly string[];
}

/** All that there are, those above first; undefined where Flux is not installed. */
export async function surveyFlux(
  kube: KubeReader,
  ifAllowed: IfAllowed = (read) => read,
): Promise<readonly FluxFacts[] | undefined> {
  const found = await Promise.all(
    FLUX_DEPLOYERS.map(async ({ kind, versions }) => {
      const version = await servedOf(kind, versions, kube);
      return version === undefined ? undefined : ifAllowed(kube.list(version, kind));
    }),
  );
  if (found.every((objects) => objects === undefined)) return undefined;
  return parentsFirst(found.flatMap((objects) => objects ?? []).map(factsOf));
}

function factsOf(object: KubeObject): FluxFacts {
  const { name, namespace = '', uid = '', annotations = {}, deletionTimestamp, finalizers = [] } = object.metadata;
  const isLeaving = deletionTimestamp !== undefined && finalizers.includes('finalizers.fluxcd.io');
  const suspend = fieldOf(object, 'spec', 'suspend');
  // NAMESPACE_NAME_GROUP_KIND
  const ids = listAt(object, 'status', 'inventory', 'entries').map((one) => textAt(one, 'id') ?? '');
  return {
    apiVersion: object.apiVersion,
    kind: object.kind,
    namespace,
    name,
    uid,
    annotations,
    operator: operatorOver(object) ?? resourceSetOf(object),
    mark: fluxMarkOf(object),
    suspend: typeof suspend === 'boolean' ? suspend : null,
    isBusy: isLeaving || (listAt(object, 'status', 'conditions').some(isProgress) && !isSeenSuspended(object)),
    isLeaving,
    namespaces: fluxNamespacesOf(object),
    isRemote: fieldOf(object, 'spec', 'kubeConfig') !== undefined,
    below: ids.flatMap(deployerIn),
    deployed: ids.map((id) => id.replace(/^([^_]*)_(.*)_[^_]*_([^_]*)$/, '$3 $1/$2')),
  };
}

/**
 * One that failed and waits for its next try says `ProgressingWithRetry`: while it is suspended it does not try. The health checks of a
 * Kustomization come after all that it applies and prunes, and they may take an hour (fact 74).
 */
function isProgress(condition: unknown): boolean {
  return (
    textAt(condition, 'type') === 'Reconciling' &&
    textAt(condition, 'status') === 'True' &&
    textAt(condition, 'reason') === 'Progressing' &&
    textAt(condition, 'message')?.startsWith('Running health checks') !== true
  );
}

/** A HelmRelease that waits for its chart, its values or another release says `Progressing` for ever (fact 74). */
function isSeenSuspended(object: KubeObject): boolean {
  const seen = numberAt(object, 'status', 'observedGeneration');
  return fieldOf(object, 'spec', 'suspend') === true && seen !== undefined && seen === object.metadata.generation;
}

/** A ResourceSet owns nothing that it applies: only a label tells of it. */
function resourceSetOf({ metadata: { labels = {} } }: KubeObject): string | undefined {
  return labels[RESOURCE_SET] === undefined ? undefined : `ResourceSet ${labels[RESOURCE_SET]}`;
}

/** An entry of an inventory is `NAMESPACE_NAME_GROUP_KIND`. */
function deployerIn(id: string): string[] {
  const [namespace = '', name = '', group, kind = ''] = id.split('_');
  const isOfArgo = group === 'argoproj.io' && ['Application', 'ApplicationSet'].includes(kind);
  return isOfArgo || FLUX_DEPLOYERS.some((one) => one.kind === kind) ? [`${kind} ${namespace}/${name}`] : [];
}

export function labelOf({ kind, namespace, name }: Pick<FluxFacts, 'kind' | 'namespace' | 'name'>): string {
  return `${kind} ${namespace}/${name}`;
}

/** These, and all that they deploy over any number of levels. */
export function withAllBelow(tops: readonly FluxFacts[], all: readonly FluxFacts[]): FluxFacts[] {
  const found = new Set(tops);
  // a Set gives what is added while it is read
  for (const { below } of found) for (const one of all) if (below.includes(labelOf(one))) found.add(one);
  return [...found];
}

function parentsFirst(all: readonly FluxFacts[]): FluxFacts[] {
  const depthOf = (one: FluxFacts, seen: readonly string[]): number => {
    const label = labelOf(one);
    if (seen.includes(label)) return 0;
    const above = all.filter(({ below }) => below.includes(label));
    return above.length === 0 ? 0 : 1 + Math.max(...above.map((parent) => depthOf(parent, [...seen, label])));
  };
  return all
    .map((one) => ({ one, depth: depthOf(one, []), label: labelOf(one) }))
    .toSorted((a, b) => a.depth - b.depth || (a.label < b.label ? -1 : 1))
    .map(({ one }) => one);
}

/** The controllers of Flux: without their definitions they may still act on what they have read before. */
export function fluxControllerOf({ kind, metadata: { name, namespace = '' } }: KubeObject): string | undefined {
  const isOne = kind === 'Deployment' && ['kustomize-controller', 'helm-controller'].includes(name);
  return isOne ? `${namespace}/${name}, which runs here without its definitions` : undefined;
}

const CONTROLLERS: Readonly<Record<string, string>> = {
  Kustomization: 'kustomize-controller',
  HelmRelease: 'helm-controller',
};

/** `stopped`: it has no pod, and will not end what it had begun. `missing`: it has no Deployment, so it is gone or runs outside of the cluster. */
export type ControllerState = 'runs' | 'stopped' | 'missing';

/** For each kind of deployer. */
export async function controllerStates(kube: KubeReader): Promise<(readonly [kind: string, ControllerState])[]> {
  const found = await kube.facts('apps/v1', 'Deployment', {}, ({ metadata: { name }, ...rest }) => ({
    name,
    // only Kubernetes from 1.33 on may count the pods that are ending
    isStopped:
      numberAt(rest, 'spec', 'replicas') === 0 &&
      !['replicas', 'terminatingReplicas'].some((field) => numberAt(rest, 'status', field)),
  }));
  return Object.entries(CONTROLLERS).map(([kind, controller]) => {
    // a shard has the name of its controller, and a suffix
    const own = found.filter(({ name }) => name.includes(controller));
    if (own.length === 0) return [kind, 'missing'];
    return [kind, own.every(({ isStopped }) => isStopped) ? 'stopped' : 'runs'];
  });
}

/** Who deployed an object, by the labels that Flux writes. The Helm operator of Flux 1 writes an annotation. */
export function fluxMarkOf({ metadata: { labels = {}, annotations = {} } }: KubeObject): string | undefined {
  const named = (group: string) => {
    const name = labels[`${group}/name`];
    return name === undefined ? undefined : `${labels[`${group}/namespace`] ?? ''}/${name}`;
  };
  const [kustomization, release] = [named(KUSTOMIZE), named(HELM)];
  if (labels['fluxcd.io/sync-gc-mark'] !== undefined) return 'fluxd (Flux 1)';
  if (kustomization !== undefined) return `Kustomization ${kustomization}`;
  if (release !== undefined) return `HelmRelease ${release}`;
  const isOfOperator = ['helm.fluxcd.io', 'flux.weave.works'].some((group) => `${group}/antecedent` in annotations);
  return isOfOperator ? 'helm-operator (Flux 1)' : undefined;
}
