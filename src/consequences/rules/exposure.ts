import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { kubeWriteOf } from '../../changes/index.ts';
import { exactTextAt, fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { selects } from '../../inventory/label-selector.ts';
import { HOLD_NOTES } from '../../model/hold-mark.ts';
import { isJsonObject } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { BINDINGS, RBAC, reachesAll } from '../bindings.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { wideRightOf } from '../wide-rights.ts';
import { programsOf } from './started.ts';

const ROLE = /^(?:Cluster)?Role$/;

/**
 * A container that may do on its node what it likes, and a role for everybody, are an attack that waits
 * (kubernetes.io/docs/concepts/security/pod-security-standards, "Baseline"; rbac-good-practices).
 */
export const exposure: ConsequenceRule = {
  name: 'exposure',
  controller: 'a person who gets in',
  foresees:
    'a pod that may act on its node, a right that everybody or an administrator gets, and one that leads to all others',
  alone: true,
  concerns: (change) =>
    !change.object.kind.startsWith('PersistentVolume') && (kubeWriteOf(change)?.verb ?? 'delete') !== 'delete',
  react({ was, is }, view) {
    if (!is) return [];
    const before =
      was && !beginsToRun(was, is) && isDeepStrictEqual(programsOf(was), programsOf(is)) ? openingsOf(was) : [];
    const opened = openingsOf(is).filter((one) => !before.includes(one));
    const rights = [...(was ? moreRights(was, is) : boundBefore(is, view)), ...givenBy(was, is, view)];
    return (opened.length === 0 ? rights : opened).map((through) => ({ thing: is, effect: 'exposes', through }));
  },
};

/** It had no pod, and gets one. What drctl has stopped for a recovery ran before, and is nothing new. */
function beginsToRun({ object: was }: Thing, { object: is }: Thing): boolean {
  const isHeld = Object.values(HOLD_NOTES).some((note) => was.metadata.annotations?.[note] !== undefined);
  return !isHeld && fieldOf(was, 'spec', 'replicas') === 0 && fieldOf(is, 'spec', 'replicas') !== 0;
}

/** A role that is there may be bound already, also to everybody. Its bindings are not read. */
function moreRights(was: Thing, is: Thing): string[] {
  if (!ROLE.test(is.object.kind)) return [];
  const [before, after] = [was, is].map(({ object }) => listAt(object, 'aggregationRule', 'clusterRoleSelectors'));
  if (after?.some((one) => !before?.some((other) => isDeepStrictEqual(one, other))))
    return ['everybody who has this role gets the rights of further roles (aggregationRule)'];
  const had = new Set(rightsOf(was.object));
  const [first, ...more] = rightsOf(is.object).filter((one) => !had.has(one));
  if (first === undefined) return [];
  return [
    `everybody who has this role gets a new right: ${first}${more.length > 0 ? `, and ${more.length} more` : ''}`,
  ];
}

/** A binding may name a role that is not there. It gives its rights as soon as somebody makes that role. */
function boundBefore({ endpoint, object: role }: Thing, view: ClusterView): string[] {
  if (!ROLE.test(role.kind) || (rightsOf(role).length === 0 && role['aggregationRule'] === undefined)) return [];
  const roles = [
    role,
    ...view.ofKind(RBAC, 'ClusterRole').flatMap(({ object }) => (aggregates(object, role) ? object : [])),
  ];
  return BINDINGS.flatMap((kind) => view.ofKind(RBAC, kind))
    .filter((one) => one.endpoint === endpoint && roles.some((each) => binds(one.object, each)))
    .flatMap((one) =>
      [...bindingOpenings(one.object), ...wideOpenings(one.object, role)]
        .slice(0, 1)
        .map((text) => `by ${nameOf(one)}, which is there already, ${text}`),
    );
}

/** A role that leads to all rights may have any name. A binding gives it to each new subject. */
function givenBy(was: Thing | undefined, { object: binding }: Thing, view: ClusterView): string[] {
  const had = listAt(was?.object, 'subjects');
  const isKnown = (subject: unknown): boolean => had.some((one) => subjectOf(one) === subjectOf(subject));
  if (!reachesAll({ ...binding.metadata, kind: binding.kind }) || (was && listAt(binding, 'subjects').every(isKnown)))
    return [];
  return [...view.ofKind(RBAC, 'ClusterRole'), ...view.ofKind(RBAC, 'Role')]
    .filter(({ object }) => binds(binding, object))
    .flatMap((role) => {
      const own = roleOpenings(role.object);
      const texts = own.length > 0 ? own : wideOpenings(binding, role.object);
      return texts.map((text) => `it gives ${nameOf(role)}, and ${text}`);
    });
}

function subjectOf(subject: unknown): string {
  return ['kind', 'namespace', 'name'].map((field) => textAt(subject, field) ?? '').join('/');
}

function wideOpenings(binding: KubeObject, role: KubeObject): string[] {
  const right = reachesAll({ ...binding.metadata, kind: binding.kind }) ? wideRightOf(role) : undefined;
  const where = binding.kind === 'RoleBinding' ? 'kube-system' : 'the whole cluster';
  return right === undefined ? [] : [`its subjects ${right}, in ${where}`];
}

/** Kubernetes adds the rules of a ClusterRole to each one that selects its labels. */
function aggregates(into: KubeObject, { kind, metadata }: KubeObject): boolean {
  const selectors = listAt(into, 'aggregationRule', 'clusterRoleSelectors');
  return kind === 'ClusterRole' && selectors.some((one) => selects(one, metadata.labels ?? {}));
}

function binds(binding: KubeObject, { kind, metadata }: KubeObject): boolean {
  const isNamed =
    textAt(binding, 'roleRef', 'kind') === kind && exactTextAt(binding, 'roleRef', 'name') === metadata.name;
  return isNamed && (kind === 'ClusterRole' || binding.metadata.namespace === metadata.namespace);
}

/** As `delete secrets`, or `get configmaps settings` for a rule with names. */
function rightsOf(role: unknown): string[] {
  return listAt(role, 'rules').flatMap((rule) => {
    const texts = (field: string): string[] => listAt(rule, field).map(String);
    const kinds = texts('apiGroups').flatMap((group) =>
      texts('resources').map((one) => (group ? `${one}.${group}` : one)),
    );
    const names = texts('resourceNames');
    const objects = names.length > 0 ? kinds.flatMap((kind) => names.map((name) => `${kind} ${name}`)) : kinds;
    return texts('verbs').flatMap((verb) => [...objects, ...texts('nonResourceURLs')].map((one) => `${verb} ${one}`));
  });
}

function openingsOf({ object }: Thing): string[] {
  if (object.kind === 'ClusterRoleBinding' || object.kind === 'RoleBinding') return bindingOpenings(object);
  if (object.kind === 'ClusterRole' || object.kind === 'Role') return roleOpenings(object);
  if (object.kind === 'ConfigMap') return [...mappedOpenings(object), ...argocdOpenings(object)];
  // a definition describes such fields, it sets none
  if (object.kind === 'CustomResourceDefinition') return [];
  const found = new Set<string>();
  const folder = object.kind === 'PersistentVolume' ? textAt(object, 'spec', 'local', 'path') : undefined;
  if (folder !== undefined && [folder, posix.normalize(folder)].some((one) => OF_SYSTEM.test(one)))
    found.add(`it mounts ${folder} of its node`);
  search(object['spec'], found);
  return [...found];
}

/** A local volume is mostly a disk for data. These folders are the node's own. */
const OF_SYSTEM =
  /(?:^|\/)\.\.(?:\/|$)|^\/+(?:(?:var(?:\/lib)?|home)\/*)?$|^\/+(?:etc|root|proc|sys|boot|usr|bin|run|var\/run|var\/lib\/(?:kubelet|containerd|docker|etcd))(?:\/|$)/;

const POD_FIELDS: Readonly<Record<string, string>> = {
  hostPID: 'it sees every process of its node',
  hostIPC: 'it shares memory with every process of its node',
  hostNetwork: 'it uses the network of its node',
  privileged: 'it runs as root of its node (privileged)',
  hostProcess: 'it runs as a process of its Windows node (hostProcess)',
};
/** Those of the baseline of the Pod Security Standards, and four that databases ask for. Each other one may reach the node. */
const OWN_CAPABILITIES =
  /^(?:CAP_)?(?:AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT|IPC_LOCK|NET_RAW|SYS_NICE|SYS_RESOURCE)$/i;

/** Wherever a pod's spec stands in it: in a Pod, a Deployment, a CronJob or a custom resource. */
function search(value: unknown, found: Set<string>): void {
  if (Array.isArray(value)) {
    for (const one of value) search(one, found);
    return;
  }
  if (!isJsonObject(value)) return;
  for (const [key, field] of Object.entries(value)) {
    const text = POD_FIELDS[key];
    if (text !== undefined && field === true) found.add(text);
    if (key === 'hostPath' && isJsonObject(field)) found.add(`it mounts ${textAt(field, 'path') ?? '/'} of its node`);
    if (key === 'capabilities')
      for (const one of listAt(field, 'add'))
        if (typeof one === 'string' && !OWN_CAPABILITIES.test(one))
          found.add(`it may act on its node (capability ${one})`);
    search(field, found);
  }
}

/** Groups and users that stand for everybody, or for every pod of the cluster. OpenShift has all its users in the one with `oauth`. */
const EVERYBODY = /^system:(?:anonymous|unauthenticated|authenticated(?::oauth)?|serviceaccounts)$/;
/** The group of all ServiceAccounts of one namespace. */
const PODS_OF = /^system:serviceaccounts:(.+)$/;
/** What Kubernetes itself gives to everybody. */
const HARMLESS = new Set(['system:basic-user', 'system:discovery', 'system:public-info-viewer']);
const ADMINISTRATOR = new Set([
  'cluster-admin',
  'system:masters',
  'system:controller:clusterrole-aggregation-controller',
]);

function bindingOpenings(binding: unknown): string[] {
  const role = textAt(binding, 'roleRef', 'name') ?? '';
  if (HARMLESS.has(role) && textAt(binding, 'roleRef', 'kind') !== 'Role') return [];
  const subjects = listAt(binding, 'subjects').flatMap((one) => textAt(one, 'name') ?? []);
  const everybody = subjects.filter((one) => EVERYBODY.test(one));
  if (everybody.length > 0) return [`everybody gets the role ${role} (${everybody.join(', ')})`];
  const pods = subjects
    .flatMap((one) => PODS_OF.exec(one)?.[1] ?? [])
    .filter((one) => one !== textAt(binding, 'metadata', 'namespace'));
  if (pods.length > 0) return [`every pod of namespace ${pods.join(', ')} gets the role ${role} outside its namespace`];
  if (textAt(binding, 'kind') === 'ClusterRoleBinding' && ['admin', 'edit'].includes(role))
    return [`${subjects.join(', ')} may read Secrets and delete claims in every namespace (role ${role})`];
  if (/^system:(?:controller:|kube-|node$)/.test(role) && !ADMINISTRATOR.has(role))
    return [`${subjects.join(', ')} may do what a controller of Kubernetes does (role ${role})`];
  return ADMINISTRATOR.has(role) ? [`${subjects.join(', ')} may do everything (role ${role})`] : [];
}

function roleOpenings(role: unknown): string[] {
  const isWide = listAt(role, 'rules').some((rule) =>
    ['verbs', 'resources', 'apiGroups'].every((field) => listAt(rule, field).includes('*')),
  );
  if (isWide) return ['everybody who has this role may do everything'];
  const rules = listAt(role, 'rules');
  const verbs = new Set(rules.flatMap(verbsOf));
  const resources = new Set(rules.flatMap(resourcesOf));
  const labels = Object.keys(fieldOf(role, 'metadata', 'labels') ?? {});
  const isAdded = labels.some((key) => key.startsWith('rbac.authorization.k8s.io/aggregate-to-'));
  return [
    ...Object.entries(TO_MORE).flatMap(([verb, text]) =>
      verbs.has(verb) ? [`everybody who has this role ${text}`] : [],
    ),
    ...Object.entries(REACHING).flatMap(([name, text]) =>
      resources.has(name) ? [`everybody who has this role ${text}`] : [],
    ),
    ...(isAdded && resources.has('secrets') ? ['it gives a role that many have the right to Secrets'] : []),
  ];
}

/** `*` has the verbs that lead to other rights too, on the resources where they mean something. */
function verbsOf(rule: unknown): unknown[] {
  const verbs = listAt(rule, 'verbs');
  if (!verbs.includes('*')) return [...verbs];
  const has = (pattern: RegExp): boolean => listAt(rule, 'resources').some((one) => pattern.test(String(one)));
  const isRbac = listAt(rule, 'apiGroups').some((one) => one === '*' || one === RBAC);
  return [
    ...(isRbac && has(/^(?:(?:cluster)?roles|\*)$/) ? ['escalate', 'bind'] : []),
    ...(has(/^(?:users|groups)$/) ? ['impersonate'] : []),
  ];
}

/** `*` in the core group has the subresources too. */
function resourcesOf(rule: unknown): unknown[] {
  const resources = listAt(rule, 'resources');
  const isCore = listAt(rule, 'apiGroups').some((one) => one === '' || one === '*');
  return [...resources, ...(isCore && resources.includes('*') ? ['secrets', 'nodes/proxy'] : [])];
}

const REACHING: Readonly<Record<string, string>> = {
  'nodes/proxy': 'may run commands on each node (nodes/proxy)',
  'serviceaccounts/token': 'may act as each ServiceAccount (serviceaccounts/token)',
};

/** Verbs that lead to every other right (rbac-good-practices, "Privilege escalation risks"). */
const TO_MORE: Readonly<Record<string, string>> = {
  escalate: 'may give it any right (escalate)',
  bind: 'may give anybody any role (bind)',
  impersonate: 'may act as anybody (impersonate)',
};

/** What everybody may do in Argo CD (argo-cd docs: rbac). */
function argocdOpenings({ metadata, data }: Thing['object']): string[] {
  const rbac = metadata.name === 'argocd-rbac-cm' ? data : undefined;
  const role = textAt(rbac, 'policy.default') ?? '';
  const raised = [...JSON.stringify(rbac ?? '').matchAll(/g, *(role:[\w-]+), *role:admin/g)];
  const isOpen = ['users.anonymous.enabled', 'server.disable.auth'].some((key) => textAt(data, key) === 'true');
  return [
    ...(['', 'role:readonly', 'role:none'].includes(role) ? [] : [`each user of Argo CD gets ${role}`]),
    ...raised.map(([, one = '']) => `everybody with ${one} becomes an administrator of Argo CD`),
    ...(isOpen ? ['everybody may use Argo CD without a login'] : []),
  ];
}

/** Whom EKS lets in, and as what (docs.aws.amazon.com/eks: auth-configmap). */
function mappedOpenings({ metadata, data }: Thing['object']): string[] {
  if (metadata.namespace !== 'kube-system' || metadata.name !== 'aws-auth') return [];
  const isAdministrator = JSON.stringify(data ?? {}).includes('system:masters');
  return [`it says who of AWS gets in${isAdministrator ? ', some as administrators' : ''}`];
}
