import { describe, expect, test } from 'vitest';
import { HOLD_NOTES } from '../../src/model/hold-mark.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { after, applying, make, patching, scaling } from './objects.ts';

describe('an object that lets somebody in', () => {
  const pod = (spec: object) => applying({ ...make('v1 Pod shop/tool'), spec }, true);
  test.each([
    ['mounts its node', pod({ volumes: [{ name: 'node', hostPath: { path: '/' } }] })],
    ['is privileged', pod({ containers: [{ name: 'a', securityContext: { privileged: true } }] })],
    ['may set the clock', pod({ containers: [{ securityContext: { capabilities: { add: ['CAP_SYS_TIME'] } } }] })],
    ['sees the processes of its node', pod({ hostPID: true })],
    ['is part of its Windows node', pod({ securityContext: { windowsOptions: { hostProcess: true } } })],
    [
      'may load kernel modules',
      pod({ initContainers: [{ securityContext: { capabilities: { add: ['SYS_MODULE'] } } }] }),
    ],
  ])('a Pod that %s', (_, change) => {
    expect(after([], change)).toEqual(['Pod shop/tool: exposes']);
  });

  test('not a database that locks its memory', () => {
    expect(after([], pod({ containers: [{ securityContext: { capabilities: { add: ['IPC_LOCK'] } } }] }))).toEqual([]);
  });

  test.each(['/.', '/./etc', '/var//lib/kubelet', '/var/lib/etcd/member'])('a local volume at %s', (path) => {
    const spec = { local: { path }, persistentVolumeReclaimPolicy: 'Retain' };
    expect(after([], applying({ ...make('v1 PersistentVolume node'), spec }, true))).toHaveLength(1);
  });

  test.each([
    ['kube-system', 1],
    ['shop', 0],
  ])('a role with all rights, bound in %s', (namespace, count) => {
    const rules = [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }];
    const role = { ...make('rbac.authorization.k8s.io/v1 ClusterRole all'), metadata: { name: 'all rights' }, rules };
    const binding = {
      ...make(`rbac.authorization.k8s.io/v1 RoleBinding ${namespace}/all`),
      roleRef: { kind: 'ClusterRole', name: 'all rights' },
    };
    expect(after([role], applying(binding, true))).toHaveLength(count);
  });

  test('a CronJob, a patch of a Deployment, and roles', () => {
    const open = { template: { spec: { hostNetwork: true } } };
    const job = { ...make('batch/v1 CronJob shop/job'), spec: { jobTemplate: { spec: open } } };
    expect(after([], applying(job, true))).toEqual(['CronJob shop/job: exposes']);
    expect(after([], patching(make('apps/v1 Deployment shop/web'), { spec: open }))).toEqual([
      'Deployment shop/web: exposes',
    ]);
    const binding = (kind: string, role: string, subject: string) => ({
      ...make(`rbac.authorization.k8s.io/v1 ${kind}`),
      roleRef: { name: role },
      subjects: [{ name: subject }],
    });
    const opened = (object: KubeObject) => after([], applying(object, true)).length;
    expect(opened(binding('ClusterRoleBinding all', 'view', 'system:authenticated'))).toBe(1);
    expect(opened(binding('ClusterRoleBinding all', 'view', 'system:authenticated:oauth'))).toBe(1);
    expect(opened(binding('RoleBinding shop/all', 'edit', 'system:serviceaccounts'))).toBe(1);
    expect(opened(binding('ClusterRoleBinding all', 'any', 'system:serviceaccounts:shop'))).toBe(1);
    expect(opened(binding('RoleBinding shop/all', 'admin', 'system:serviceaccounts:default'))).toBe(1);
    expect(opened(binding('RoleBinding shop/all', 'view', 'system:serviceaccounts:shop'))).toBe(0);
    expect(opened(binding('ClusterRoleBinding bot', 'cluster-admin', 'bot'))).toBe(1);
    expect(opened(binding('ClusterRoleBinding bot', 'view', 'bot'))).toBe(0);
    expect(opened(binding('ClusterRoleBinding d', 'system:discovery', 'system:authenticated'))).toBe(0);
    const rules = [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }];
    expect(opened({ ...make('rbac.authorization.k8s.io/v1 ClusterRole god'), rules })).toBe(1);
    const may = (verb: string) => [{ apiGroups: ['any'], resources: ['any'], verbs: ['get', verb] }];
    const roles = ['list', 'bind', 'escalate', 'impersonate'].map((verb) =>
      opened({ ...make('rbac.authorization.k8s.io/v1 ClusterRole role'), rules: may(verb) }),
    );
    expect(roles).toEqual([0, 1, 1, 1]);
    const all = (resource: string) => ({
      ...make('rbac.authorization.k8s.io/v1 ClusterRole role'),
      rules: [{ apiGroups: ['rbac.authorization.k8s.io', ''], resources: [resource], verbs: ['*'] }],
    });
    expect(['clusterroles', 'users', 'pods'].map((resource) => opened(all(resource)))).toEqual([2, 1, 0]);
    expect(opened(make('v1 ConfigMap kube-system/aws-auth'))).toBe(1);
    expect(opened(make('v1 ConfigMap shop/aws-auth'))).toBe(0);
  });

  test.each([
    [{ verbs: ['get', 'delete'] }, 1],
    [{ resources: ['configmaps', 'secrets'] }, 1],
    [{ resourceNames: ['a', 'b'] }, 1],
    [{ resourceNames: [] }, 1],
    [{ verbs: [] }, 0],
    [{}, 0],
  ])('a role that is there may be bound to everybody, so a new right opens it: %j', (change, count) => {
    const rule = { apiGroups: [''], resources: ['configmaps'], resourceNames: ['a'], verbs: ['get'] };
    const role = { ...make('rbac.authorization.k8s.io/v1 Role shop/reader'), rules: [{ ...rule, ...change }] };
    expect(after([], { ...applying(role), before: { rules: [rule] } })).toHaveLength(count);
  });

  test('what was open before, or only describes such fields, is nothing new', () => {
    const before = make('apps/v1 DaemonSet shop/agent', { spec: { template: { spec: { hostNetwork: true } } } });
    const change = {
      ...applying({ ...before, metadata: { ...before.metadata, labels: { a: 'b' } } }),
      before: { spec: before['spec'] as never },
    };
    expect(after([before], change)).toEqual([]);
    const definition = make('apiextensions.k8s.io/v1 CustomResourceDefinition pods.example.org', {
      spec: { versions: [{ schema: { properties: { hostPath: { type: 'object' } } } }] },
    });
    expect(after([], applying(definition, true))).toEqual([]);
  });
});

test.each([
  ['gets its first pod', 0, {}, 1],
  ['gets a second pod', 1, {}, 0],
  ['was stopped by drctl, and starts again', 0, { [HOLD_NOTES.members]: '2' }, 0],
])('a privileged Deployment that %s', (_, replicas, annotations, found) => {
  const spec = { replicas, template: { spec: { hostPID: true } } };
  const tool = make('apps/v1 Deployment shop/tool', { annotations, spec });
  expect(after([tool], scaling(tool, replicas, 2))).toHaveLength(found);
});

describe('a new role, and a binding that was there before', () => {
  const role = (what: string, rules: object[] = [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'] }]) =>
    applying({ ...make(`rbac.authorization.k8s.io/v1 ${what}`), rules }, true);
  const binding = (what: string, kind: string, subject = 'system:authenticated'): KubeObject => ({
    ...make(`rbac.authorization.k8s.io/v1 ${what}`),
    roleRef: { kind, name: 'reader' },
    subjects: [{ kind: 'Group', name: subject }],
  });
  test.each([
    ['Role shop/reader', binding('RoleBinding shop/all', 'Role')],
    ['ClusterRole reader', binding('ClusterRoleBinding all', 'ClusterRole', 'system:anonymous')],
    ['ClusterRole reader', binding('RoleBinding wiki/all', 'ClusterRole')],
  ])('%s is open where the binding gives it to everybody', (what, old) => {
    expect(after([old], role(what))).toEqual([`${what}: exposes`]);
    expect(after([old], role(what, []))).toEqual([]);
  });
  test('a ClusterRole is open where it aggregates others, or is aggregated into one that everybody has', () => {
    const aggregationRule = { clusterRoleSelectors: [{ matchLabels: { part: 'reader' } }] };
    const reader = { ...make('rbac.authorization.k8s.io/v1 ClusterRole reader'), aggregationRule };
    const all = binding('ClusterRoleBinding all', 'ClusterRole');
    expect(after([all], applying(reader, true))).toEqual(['ClusterRole reader: exposes']);
    const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['delete'] }];
    const part = (labels = {}) =>
      applying({ ...make('rbac.authorization.k8s.io/v1 ClusterRole part', { labels }), rules }, true);
    expect(after([all, reader], part({ part: 'reader' }))).toEqual(['ClusterRole part: exposes']);
    expect(after([all, reader], part())).toEqual([]);
  });
  test.each([
    ['is for a team', binding('RoleBinding shop/team', 'Role', 'shop-team')],
    ['is in another namespace', binding('RoleBinding wiki/all', 'Role')],
    ['names a ClusterRole', binding('RoleBinding shop/all', 'ClusterRole')],
  ])('a Role is not open where the binding %s', (_, old) => {
    expect(after([old], role('Role shop/reader'))).toEqual([]);
  });
});

test.each<[string, KubeObject]>([
  [
    'a role for each user of Argo CD',
    { ...make('v1 ConfigMap argocd/argocd-rbac-cm'), data: { 'policy.default': 'role:admin' } },
  ],
  [
    'an Argo CD without a login',
    { ...make('v1 ConfigMap argocd/argocd-cm'), data: { 'users.anonymous.enabled': 'true' } },
  ],
  [
    'the role of a controller of Kubernetes',
    {
      ...make('rbac.authorization.k8s.io/v1 ClusterRoleBinding tidy'),
      roleRef: { name: 'system:controller:generic-garbage-collector' },
      subjects: [{ name: 'system:serviceaccounts:ci' }],
    },
  ],
])('%s lets somebody in', (_, object) => {
  expect(after([], applying(object, true)).join()).toContain('exposes');
});

test('one way into Argo CD does not hide a worse one', () => {
  const rbac = { ...make('v1 ConfigMap argocd/argocd-rbac-cm'), data: { 'policy.default': 'role:org-dev' } };
  const raise = patching(rbac, { data: { 'policy.csv': 'g, role:org-dev, role:admin' } });
  expect(after([rbac], raise).join()).toContain('exposes');
});

test('a role that takes in the rights of further roles is open', () => {
  const role = make('rbac.authorization.k8s.io/v1 ClusterRole everyone');
  const aggregationRule = { clusterRoleSelectors: [{ matchLabels: { a: 'b' } }] };
  expect(after([role], patching(role, { aggregationRule }))).toEqual(['ClusterRole everyone: exposes']);
  const same = { ...role, aggregationRule };
  expect(after([same], patching(same, { metadata: { labels: { c: 'd' } } }))).toEqual([]);
});

test.each([
  ['other:1', ['DaemonSet shop/agent: exposes']],
  ['agent:2', []],
])('a privileged pod gets the image %s: another program is open anew, another version is not', (image, expected) => {
  const specOf = (one: string) => ({
    template: { spec: { containers: [{ image: one, securityContext: { privileged: true } }] } },
  });
  const agent = make('apps/v1 DaemonSet shop/agent', { spec: specOf('agent:1') });
  expect(after([agent], patching(agent, { spec: specOf(image) }))).toEqual(expected);
});

test.each([
  ['/', true],
  ['/etc/kubernetes', true],
  ['/mnt/../etc', true],
  ['/var/lib/kubelet', true],
  ['/mnt/disks/ssd1', false],
  ['/var/lib/postgres', false],
])('a local volume at %s is open: %s', (path, isOpen) => {
  const volume = make('v1 PersistentVolume pv', { spec: { local: { path } } });
  expect(after([], applying(volume, true)).includes('PersistentVolume pv: exposes')).toBe(isOpen);
});

test.each([
  ['*', ['ClusterRoleBinding b: exposes']],
  ['get', []],
])('a binding gives a role of any name that may %s everything', (verb, expected) => {
  const rules = [{ apiGroups: [verb === '*' ? '*' : 'apps'], resources: ['*'], verbs: [verb] }];
  const role = { ...make('rbac.authorization.k8s.io/v1 ClusterRole own'), rules };
  const roleRef = { kind: 'ClusterRole', name: 'own' };
  const binding = { ...make('rbac.authorization.k8s.io/v1 ClusterRoleBinding b'), roleRef };
  expect(after([role], applying(binding, true))).toEqual(expected);
});

describe('a right that is usual in one namespace', () => {
  const RBAC = 'rbac.authorization.k8s.io/v1';
  const app = { kind: 'ServiceAccount', namespace: 'shop', name: 'app' };
  const roleOf = (rule: object, name = 'ClusterRole own') => ({ ...make(`${RBAC} ${name}`), rules: [rule] });
  const bindingOf = (name: string, kind = 'ClusterRole') => ({
    ...make(`${RBAC} ${name}`),
    roleRef: { kind, name: 'own' },
    subjects: [app],
  });
  const secrets = { apiGroups: [''], resources: ['secrets'], verbs: ['list'] };

  test.each([
    [secrets, 1],
    [{ apiGroups: ['apps', 'batch'], resources: ['*'], verbs: ['*'] }, 1],
    [{ apiGroups: ['batch'], resources: ['cronjobs'], verbs: ['patch'] }, 1],
    [{ apiGroups: [''], resources: ['pods/exec'], verbs: ['create'] }, 1],
    [{ apiGroups: [''], resources: ['persistentvolumes'], verbs: ['create'] }, 1],
    [{ apiGroups: ['*'], resources: ['mutatingwebhookconfigurations'], verbs: ['patch'], resourceNames: ['a'] }, 1],
    [{ ...secrets, resourceNames: ['tls'] }, 0],
    [{ apiGroups: [''], resources: ['pods', 'nodes', 'endpoints'], verbs: ['get', 'list', 'watch'] }, 0],
    [{ apiGroups: ['example.com'], resources: ['secrets', 'jobs'], verbs: ['*'] }, 0],
  ])('%j is open for the whole cluster: %i, whichever object is made last', (rule, count) => {
    const [role, binding] = [roleOf(rule), bindingOf('ClusterRoleBinding b')];
    expect(after([role], applying(binding, true))).toHaveLength(count);
    expect(after([binding], applying(role, true))).toHaveLength(count);
    expect(after([role], applying(bindingOf('RoleBinding shop/b'), true))).toEqual([]);
  });

  test('is open in kube-system, also by a Role', () => {
    const binding = bindingOf('RoleBinding kube-system/b', 'Role');
    expect(after([roleOf(secrets, 'Role kube-system/own')], applying(binding, true))).toHaveLength(1);
  });

  test('is open to a new subject of an old binding, and not for a label on that', () => {
    const binding = bindingOf('ClusterRoleBinding b');
    const world = [roleOf(secrets), binding];
    const subjects = [app, { ...app, name: 'default' }];
    expect(after(world, patching(binding, { subjects }))).toEqual(['ClusterRoleBinding b: exposes']);
    expect(after(world, patching(binding, { metadata: { labels: { a: 'b' } } }))).toEqual([]);
  });
});
