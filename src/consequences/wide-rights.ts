import { listAt } from '../inventory/fields.ts';
import { resourceOf } from '../model/kube-kinds.ts';

interface Right {
  readonly verbs: readonly string[];
  /** By their API group. */
  readonly resources: Readonly<Record<string, readonly string[]>>;
  readonly text: string;
  /** A rule with `resourceNames` is enough. */
  readonly byName?: true;
}

const WRITES = ['create', 'update', 'patch'];

/** kubernetes.io/docs/concepts/security/rbac-good-practices, "Privilege escalation risks". */
const RIGHTS: readonly Right[] = [
  { verbs: ['get', 'list', 'watch'], resources: { '': ['secrets'] }, text: 'may read each Secret' },
  {
    verbs: WRITES,
    resources: {
      '': ['pods', 'pods/ephemeralcontainers', resourceOf('ReplicationController')],
      apps: ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet'].map(resourceOf),
      batch: ['jobs', 'cronjobs'],
    },
    text: 'may start a pod with any ServiceAccount',
  },
  {
    verbs: ['create', 'get'],
    resources: { '': ['pods/exec', 'pods/attach'] },
    text: 'may run commands in each pod',
  },
  {
    verbs: ['create'],
    resources: { '': [resourceOf('PersistentVolume')] },
    text: 'may make a volume of any folder of a node',
  },
  {
    verbs: WRITES,
    resources: { 'admissionregistration.k8s.io': [resourceOf('MutatingWebhookConfiguration')] },
    text: 'may have a webhook rewrite each object',
    byName: true,
  },
  {
    verbs: ['update', 'patch'],
    resources: { 'certificates.k8s.io': ['certificatesigningrequests/approval'] },
    text: 'may approve certificates',
  },
];

/** The first right of this role that is usual inside one namespace, and leads to all others where it holds for the whole cluster. */
export function wideRightOf(role: unknown): string | undefined {
  return RIGHTS.find((right) => listAt(role, 'rules').some((rule) => gives(rule, right)))?.text;
}

function gives(rule: unknown, { verbs, resources, byName }: Right): boolean {
  const has = (field: string, wanted: readonly string[]): boolean =>
    listAt(rule, field).some((one) => one === '*' || wanted.some((word) => word === one));
  if (!byName && listAt(rule, 'resourceNames').length > 0) return false;
  return (
    has('verbs', verbs) &&
    Object.entries(resources).some(([group, names]) => has('apiGroups', [group]) && has('resources', names))
  );
}
