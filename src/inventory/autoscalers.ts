import { isJsonObject } from '../model/json.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { numberAt, textAt } from './fields.ts';

/** The kinds that say how many pods a workload has. KEDA makes a HorizontalPodAutoscaler for each ScaledObject. */
export const AUTOSCALERS: readonly string[] = ['HorizontalPodAutoscaler', 'ScaledObject'];

/**
 * Tells whether an autoscaler among these manifests scales a workload. The `replicas` of its manifest are then only where it starts.
 * A manifest without a namespace counts as in any.
 */
export function autoscaledIn(manifests: readonly KubeObject[]): (workload: KubeObject) => boolean {
  const scalers = Map.groupBy(
    manifests.filter(({ kind }) => AUTOSCALERS.includes(kind)),
    (one) => keyOf(textAt(one, 'spec', 'scaleTargetRef', 'kind'), textAt(one, 'spec', 'scaleTargetRef', 'name')),
  );
  return ({ kind, metadata: { name, namespace } }) =>
    (scalers.get(keyOf(kind, name)) ?? []).some(
      ({ metadata }) => namespace === undefined || (metadata.namespace ?? namespace) === namespace,
    );
}

/** The manifest of an autoscaled workload, with at least as many pods as it runs now. */
export function withReplicasOf(live: KubeObject, manifest: KubeObject): KubeObject {
  const { spec } = manifest;
  const replicas = numberAt(live, 'spec', 'replicas') ?? 0;
  if (!isJsonObject(spec) || replicas <= (numberAt(spec, 'replicas') ?? Infinity)) return manifest;
  return { ...manifest, spec: { ...spec, replicas } };
}

/** KEDA takes a Deployment where no kind is named, and Kubernetes finds a kind in lower case too. */
function keyOf(kind = 'Deployment', name = ''): string {
  return `${kind.toLowerCase()}/${name}`;
}
