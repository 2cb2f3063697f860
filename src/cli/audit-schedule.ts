import { READS } from '../audit/reads.ts';
import { CONTROLLER_KINDS, DATA_KINDS } from '../inventory/controller-kinds.ts';
import { OPERATORS } from '../inventory/operators/index.ts';
import { type ClusterPlace, inContext } from '../model/in-context.ts';
import { knownKind } from '../model/kube-kinds.ts';
import { groupOf } from '../model/object-ref.ts';
import { yamlOf } from '../model/kubectl-yaml.ts';

const NAME = 'drctl-audit';
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const RBAC = 'rbac.authorization.k8s.io';

/**
 * A CronJob that runs the audit in the cluster itself, the least rights for it, and an alert for when it fails. As YAML: a person reads
 * it and applies it. `place`: the cluster that it is for, where that is known: the alert names it.
 */
export function scheduleOf(when: string, image: string, namespace: string, place?: ClusterPlace): string {
  const metadata = { name: NAME, namespace };
  const config = {
    config: yamlOf(kubeconfig(namespace)),
    accepted: '# one id a line, as --json has them, with "danger" before that of a danger\n',
  };
  const documents = [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: `${RBAC}/v1`, kind: 'ClusterRole', metadata: { name: NAME }, rules: rules() },
    {
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: NAME },
      roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: NAME },
      subjects: [{ kind: 'ServiceAccount', name: NAME, namespace }],
    },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: config },
    {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata,
      spec: { schedule: when, concurrencyPolicy: 'Forbid', jobTemplate: { spec: job(image) } },
    },
    {
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'PrometheusRule',
      metadata,
      spec: { groups: [alerts(namespace, place)] },
    },
  ];
  return documents.map((one) => yamlOf(one)).join('---\n');
}

/** Only to read, and no Secret: what that would tell besides is named in the output. */
function rules(): unknown[] {
  const kinds = [...DATA_KINDS, ...CONTROLLER_KINDS, ...READS.filter(({ kind }) => kind !== 'Secret')].map(
    ({ versions, kind }) => knownKind(kind, groupOf(versions[0] ?? '')),
  );
  // a database owns its claims: who can delete it can delete them
  const databases = OPERATORS.map(({ versions, resource }) => ({ group: groupOf(versions[0]), resource }));
  // so can who deletes the definition of its kind, and a Job may own a claim too
  kinds.push(knownKind('CustomResourceDefinition'), knownKind('Job'));
  return [...Map.groupBy([...kinds.filter((one) => one !== undefined), ...databases], ({ group }) => group)].map(
    ([group, found]) => ({
      apiGroups: [group],
      resources: [...new Set(found.map(({ resource }) => resource))],
      verbs: ['get', 'list'],
    }),
  );
}

/** As a pod reaches its own API server (kubernetes.io/docs/tasks/run-application/access-api-from-pod). */
function kubeconfig(namespace: string): unknown {
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      {
        name: 'here',
        cluster: { server: 'https://kubernetes.default.svc', 'certificate-authority': `${ACCOUNT}/ca.crt` },
      },
    ],
    users: [{ name: NAME, user: { tokenFile: `${ACCOUNT}/token` } }],
    contexts: [{ name: 'here', context: { cluster: 'here', user: NAME, namespace } }],
  };
}

function job(image: string): unknown {
  const args = ['audit', '--kubeconfig', '/config/config', '--context', 'here', '--accept', '/config/accepted'];
  const container = {
    name: 'audit',
    image,
    args,
    // not as a flag: drctl would repeat that in the commands which it prints for people
    env: [{ name: 'DRCTL_STATE', value: '/tmp/drctl' }],
    volumeMounts: [{ name: 'config', mountPath: '/config' }],
    resources: { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '1Gi' } },
    securityContext: {
      allowPrivilegeEscalation: false,
      runAsNonRoot: true,
      runAsUser: 1000,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
  const spec = {
    serviceAccountName: NAME,
    restartPolicy: 'Never',
    containers: [container],
    volumes: [{ name: 'config', configMap: { name: NAME } }],
  };
  // a pod that cannot start, for want of its image for example, would wait for ever and raise no alert
  return { backoffLimit: 0, activeDeadlineSeconds: 1_800, template: { spec } };
}

/**
 * The Job fails when there is a danger: kube-state-metrics says so. Kubernetes keeps the last failed Job, so the alert goes by the newest one
 * that has ended. An audit that never runs is no good news either.
 */
function alerts(namespace: string, place: ClusterPlace | undefined): unknown {
  const show = `kubectl logs -n ${namespace} job/{{ $labels.job_name }}`;
  const of = `namespace="${namespace}"`;
  const jobs = `{${of},job_name=~"${NAME}-.*"}`;
  const [failed, succeeded] = [`kube_job_status_failed${jobs} > 0`, `kube_job_status_succeeded${jobs} > 0`];
  const newest = `topk(1, kube_job_status_start_time${jobs} and on (job_name) (${failed} or ${succeeded}))`;
  return {
    name: NAME,
    rules: [
      {
        alert: 'DrctlAuditFoundDanger',
        expr: `max by (namespace, job_name) (${failed} and on (job_name) ${newest})`,
        labels: { severity: 'warning' },
        annotations: {
          summary: `drctl audit found data in danger, or could not look: ${place ? inContext(show, place) : show}`,
        },
      },
      {
        alert: 'DrctlAuditDidNotRun',
        expr: `time() - kube_cronjob_next_schedule_time{${of},cronjob="${NAME}"} > 3600`,
        labels: { severity: 'warning' },
        annotations: { summary: 'drctl audit was due an hour ago, and has not begun' },
      },
    ],
  };
}
