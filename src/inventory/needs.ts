import pLimit from 'p-limit';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { fieldOf, listAt, textAt } from './fields.ts';
import { unlessForbidden } from './unless-forbidden.ts';

/** An object of the core API group without which something else does not work. */
export interface Need {
  readonly kind: 'Secret' | 'ConfigMap' | 'Service' | 'ServiceAccount';
  readonly namespace: string;
  readonly name: string;
  /** Who names it: `Deployment web`. */
  readonly by: string;
  /** What happens without it. Absent: its pods wait. */
  readonly without?: string;
}

/** Fields of a volume, an `envFrom` and a `valueFrom` that name one (Kubernetes API reference, PodSpec). */
const FIELDS = [
  ['Secret', ['secret', 'secretRef', 'secretKeyRef']],
  ['ConfigMap', ['configMap', 'configMapRef', 'configMapKeyRef']],
] as const;

/** Kubernetes puts it into every namespace. */
const ROOT_CA = 'kube-root-ca.crt';

/** The Secrets and ConfigMaps without which the pods of a workload do not start. Empty for an object without a pod template. */
export function needsOf(workload: KubeObject, namespace: string): Need[] {
  const pod = podSpecOf(workload);
  const containers = [...listAt(pod, 'initContainers'), ...listAt(pod, 'containers')];
  const places = [
    ...listAt(pod, 'volumes').flatMap((one) => [one, ...listAt(one, 'projected', 'sources')]),
    ...containers.flatMap((one) => listAt(one, 'envFrom')),
    ...containers.flatMap((one) => listAt(one, 'env')).map((one) => fieldOf(one, 'valueFrom')),
  ];
  const by = `${workload.kind} ${workload.metadata.name}`;
  return FIELDS.flatMap(([kind, fields]) =>
    places
      .flatMap((place) => fields.map((field) => fieldOf(place, field)))
      .filter((one) => fieldOf(one, 'optional') !== true)
      .flatMap((one) => textAt(one, 'secretName') ?? textAt(one, 'name') ?? [])
      .filter((name) => name !== ROOT_CA)
      .map((name) => ({ kind, namespace, name, by })),
  );
}

/** A suspended CronJob makes no pod. */
function podSpecOf({ kind, spec }: KubeObject): unknown {
  if (kind !== 'CronJob') return fieldOf(spec, 'template', 'spec');
  return fieldOf(spec, 'suspend') === true ? undefined : fieldOf(spec, 'jobTemplate', 'spec', 'template', 'spec');
}

/** The API server refuses a pod whose ServiceAccount is missing. Kubernetes makes `default` itself. */
export function accountOf(workload: KubeObject, namespace: string): Need[] {
  const name = textAt(podSpecOf(workload), 'serviceAccountName') || 'default';
  const by = `${workload.kind} ${workload.metadata.name}`;
  return name === 'default' ? [] : [{ kind: 'ServiceAccount', namespace, name, by }];
}

/** Those that the cluster does not have, and those that may not be read; each once. */
export async function missingAmong(
  needs: readonly Need[],
  kube: KubeReader,
): Promise<{ missing: Need[]; unread: Need[] }> {
  const once = [...new Map(needs.map((one) => [`${one.kind} ${one.namespace}/${one.name}`, one])).values()];
  const isThere = await pLimit(8).map(once, ({ kind, namespace, name }) =>
    unlessForbidden<boolean | undefined>(
      kube.get({ apiVersion: 'v1', kind, namespace, name }).then(Boolean),
      undefined,
    ),
  );
  return {
    missing: once.filter((_, at) => isThere[at] === false),
    unread: once.filter((_, at) => isThere[at] === undefined),
  };
}
