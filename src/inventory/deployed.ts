import { alongsideFlags } from '../model/alongside.ts';
import { groupOf } from '../model/object-ref.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { listAt, textAt } from './fields.ts';

/** Who writes a volume's manifest to the cluster again, and the policy in it as far as the object tells. */
export interface WrittenBack {
  /** The usual name of it: `Application shop`. */
  readonly by: string;
  /** Absent: its manifest is not kept on the object. */
  readonly policy?: string;
}

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** The Application that an object is a part of. An annotation counts only on the object that it names: a claim copies those of its template. */
export function applicationOf({ apiVersion, kind, metadata }: KubeObject): string | undefined {
  const { annotations, name, namespace = '' } = metadata;
  const [application, ...rest] = annotations?.['argocd.argoproj.io/tracking-id']?.split(':') ?? [];
  // of an object without a namespace, Argo CD writes that of the Application's destination
  const named = namespace === '' ? rest.join(':').replace(/:[^/]*\//, ':/') : rest.join(':');
  return named === `${groupOf(apiVersion)}/${kind}:${namespace}/${name}` ? application : undefined;
}

/**
 * A volume whose manifest does not say Retain: the next sync or apply writes its policy back, whatever somebody has set since. kubectl and
 * Argo CD keep the manifest on the object; Flux, Helm and server-side apply do not. Without a policy the API takes Retain. `by` is its
 * deployer, for a caller who knows more than the marks tell.
 */
export function writtenBackOf(pv: KubeObject, by = deployerOf(pv)): WrittenBack | undefined {
  if (pv.metadata.annotations?.[LAST_APPLIED] === undefined) return by === undefined ? undefined : { by };
  const policy = textAt(lastAppliedOf(pv.metadata.annotations), 'spec', 'persistentVolumeReclaimPolicy') ?? 'Retain';
  return policy === 'Retain' ? undefined : { by: by ?? 'kubectl apply', policy };
}

/** For somebody who is about to take its claim from a volume; `by` as `writtenBackOf` names it. */
export function writtenBackWarning(by: string, volume: string): string {
  return `By its marks, "${by}" has deployed PersistentVolume ${volume}, and can set its policy back to Delete or Recycle. Then its data goes. First write persistentVolumeReclaimPolicy: Retain into its manifest, and apply that. If you find no manifest, check whether an operator has only copied these marks`;
}

/**
 * An operator that has put its label on a PersistentVolume writes to it, and may also set its policy. That of TiDB does so at each reconcile
 * (pingcap/tidb-operator: reclaim_policy_manager.go, pv_control.go).
 */
export function operatorOfVolume({ metadata }: KubeObject): string | undefined {
  const manager = metadata.labels?.['app.kubernetes.io/managed-by'];
  return manager?.includes('operator') ? manager : undefined;
}

/** Sentences without a last full stop. */
export function operatorWarning(operator: string, volumes: string): string {
  return `${operator} manages ${volumes}, and may set the policy back to Delete at any time. Check that its resource says Retain (TiDB: spec.pvReclaimPolicy), or stop the operator`;
}

/** Argo CD and Flux write back by themselves. Helm and kubectl wait for a person. */
export function actsByItself(deployer: string): boolean {
  return /^(?:(?:Application|Kustomization|HelmRelease) |Argo CD$)/.test(deployer);
}

/** Who has applied the object, by the marks that it leaves: `Application shop`. */
export function deployerOf(object: KubeObject): string | undefined {
  const { labels = {}, annotations = {} } = object.metadata;
  const application = applicationOf(object) ?? labelledApplicationOf(object);
  if (application !== undefined) return `Application ${application}`;
  for (const [group, kind] of [
    ['kustomize', 'Kustomization'],
    ['helm', 'HelmRelease'],
  ]) {
    const name = labels[`${group}.toolkit.fluxcd.io/name`];
    if (name !== undefined) return `${kind} ${labels[`${group}.toolkit.fluxcd.io/namespace`] ?? ''}/${name}`;
  }
  // it may track by any label (`application.instanceLabelKey`)
  if (isWrittenByArgoCd(object)) return 'Argo CD';
  const release = annotations['meta.helm.sh/release-name'];
  return release === undefined ? managerOf(object) : `Helm release ${release}`;
}

/** Before 3.0 Argo CD tracks by a label. Helm writes the default one too, and a claim copies the labels of its set: so Argo CD must have written the object. */
export function labelledApplicationOf(object: KubeObject): string | undefined {
  const { labels = {} } = object.metadata;
  const label = labels['argocd.argoproj.io/instance'] ?? labels['app.kubernetes.io/instance'];
  return isWrittenByArgoCd(object) ? label : undefined;
}

export function isWrittenByArgoCd({ metadata }: KubeObject): boolean {
  return listAt(metadata, 'managedFields').some((one) => textAt(one, 'manager') === 'argocd-controller');
}

/**
 * By the names under which they write, where they leave no other mark (terraform-provider-kubernetes: its user agent, and the default of
 * `field_manager`; pulumi-kubernetes#2271).
 */
const MANAGERS: readonly (readonly [prefix: string, program: string])[] = [
  ['HashiCorp', 'Terraform'],
  ['Terraform', 'Terraform'],
  ['pulumi-kubernetes', 'Pulumi'],
];

function managerOf({ metadata }: KubeObject): string | undefined {
  const names = listAt(metadata, 'managedFields').flatMap((one) => textAt(one, 'manager') ?? []);
  return MANAGERS.find(([prefix]) => names.some((name) => name.startsWith(prefix)))?.[1];
}

/** The manifest that kubectl or Argo CD has applied last. Undefined where the object does not keep it, or it is no JSON. */
export function lastAppliedOf(annotations: Readonly<Record<string, string>> = {}): unknown {
  try {
    return JSON.parse(annotations[LAST_APPLIED] ?? '');
  } catch {
    return undefined;
  }
}

/** How to stop Argo CD or Flux, as a sentence without its full stop. */
export function stopDeployerText(namespace: string): string {
  return `To stop it, run protect-data for namespace ${namespace} (beside a paused run: ${alongsideFlags()})`;
}
