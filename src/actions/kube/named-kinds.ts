import { AUTOSCALERS } from '../../inventory/autoscalers.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** By name: the resource of a database may have a pod template too. */
const STATELESS = new Set([
  ...['Deployment', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Pod', 'Job', 'CronJob'],
  ...['Rollout', 'DeploymentConfig', 'CloneSet', 'JobSet', 'LeaderWorkerSet', 'ScaledJob', 'Workflow', 'CronWorkflow'],
]);
const ENTRANCE = /^(?:Ingress|(?:HTTP|GRPC|TCP|TLS|UDP)?Route|IngressRoute(?:TCP|UDP)?|HTTPProxy)$/;

/** Words that stand for many kinds. */
const GROUPS = new Map<string, (object: KubeObject) => boolean>([
  ['CustomResource', hasDefinition],
  ['Stateless', ({ apiVersion, kind }) => STATELESS.has(kind) || groupOf(apiVersion) === 'serving.knative.dev'],
  ['Entrance', ({ kind }) => ENTRANCE.test(kind)],
  ['Autoscaler', ({ kind }) => AUTOSCALERS.includes(kind)],
]);

/** Whether one of the names means it: `Kind`, `Kind/name`, or the word for a group of kinds. */
export function isNamed(object: KubeObject, names: readonly string[]): boolean {
  const { kind, metadata } = object;
  return names.some((name) => [kind, `${kind}/${metadata.name}`].includes(name) || GROUPS.get(name)?.(object) === true);
}

/** Whether a CustomResourceDefinition makes its kind. Projects beside Kubernetes have groups that end with `x-k8s.io`. */
function hasDefinition({ apiVersion }: KubeObject): boolean {
  const group = groupOf(apiVersion);
  return group.includes('.') && !/(?:^|\.)k8s\.io$/.test(group);
}
