import { describe, expect, test } from 'vitest';
import type { Change } from '../../src/model/change.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application } from './application.ts';
import { after, applying, claimed, deleting, make, patching, scaling } from './objects.ts';

type Policy = 'Delete' | 'Retain';

function going(object: KubeObject, annotations = {}): KubeObject {
  return { ...object, metadata: { ...object.metadata, annotations, deletionTimestamp: '2026-12-17T11:00:00Z' } };
}

const volumeIn = (phase: string) => (policy: Policy) => [
  make('v1 PersistentVolume old', { spec: { persistentVolumeReclaimPolicy: policy }, status: { phase } }),
];
const SKIP = 'argocd.argoproj.io/skip-reconcile';
const shop = going(application({ spec: { syncPolicy: {} }, finalizers: ['resources-finalizer.argocd.argoproj.io'] }), {
  [SKIP]: 'true',
});
const database = going(make('db.example.com/v1 Database shop/orders'));
const kustomization = going(
  make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/shop', {
    spec: { prune: true },
    status: { inventory: { entries: [{ id: 'shop_uploads__PersistentVolumeClaim' }] } },
  }),
);

const WAITING: Record<string, (policy: Policy) => KubeObject[]> = {
  'a Released volume': volumeIn('Released'),
  'a Failed volume': volumeIn('Failed'),
  'a deleted database': (policy) => [database, ...claimed('uploads', policy, { owners: [database] })],
  'a deleted Application': (policy) => [shop, ...claimed('uploads', policy)],
  'a deleted Kustomization': (policy) => [kustomization, ...claimed('uploads', policy)],
};

const program = make('apps/v1 Deployment system/program', {
  spec: { replicas: 2, template: { spec: { containers: [{ image: 'program:1' }] } } },
  status: { readyReplicas: 2 },
});
const account = make('v1 ServiceAccount system/program');
const node = make('v1 Node one', { spec: { unschedulable: true } });
const barrier = make('networking.k8s.io/v1 NetworkPolicy system/deny');
const settings = make('v1 ConfigMap system/settings');

function podWithClaim(image: string): KubeObject {
  const spec = { containers: [{ image }], volumes: [{ persistentVolumeClaim: { claimName: 'own' } }] };
  const pod = make(`v1 Pod system/${image}`, { spec });
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: image, uid: image, controller: true }];
  return { ...pod, metadata: { ...pod.metadata, ownerReferences } };
}

const [provisioner, postgres] = [podWithClaim('nfs-provisioner'), podWithClaim('postgres')];
const AROUND = [program, account, node, barrier, settings, provisioner, postgres];

const MENDS: Record<string, Change> = {
  'a login': applying(make('v1 Secret system/login'), true),
  'a login from a vault': applying(make('external-secrets.io/v1 ExternalSecret system/login'), true),
  'a right': applying(make('rbac.authorization.k8s.io/v1 RoleBinding system/program'), true),
  'a role in the cloud': patching(account, { metadata: { annotations: { 'eks.amazonaws.com/role-arn': 'x' } } }),
  'a project': applying(make('argoproj.io/v1alpha1 AppProject argocd/default'), true),
  'a setting': patching(settings, { data: { region: 'right' } }),
  'a restart': patching(program, { spec: { template: { metadata: { annotations: { restartedAt: 'now' } } } } }),
  'one more pod': scaling(program, 2, 3),
  'a new pod of a provisioner with a claim': deleting(provisioner),
  'a node that is opened': patching(node, { spec: { unschedulable: null } }),
  'a network that is opened': deleting(barrier),
  'an attachment that is deleted': deleting(make('storage.k8s.io/v1 VolumeAttachment csi-1')),
  'the lease of a dead leader': deleting(make('coordination.k8s.io/v1 Lease system/leader')),
};

const HARMLESS: Record<string, Change> = {
  'fewer pods': scaling(program, 2, 1),
  'a program that is deleted': deleting(program),
  'a new namespace': applying(make('v1 Namespace new'), true),
  'a mark of drctl': patching(account, { metadata: { annotations: { 'drctl/note': 'x' } } }),
  'a label': patching(settings, { metadata: { labels: { team: 'x' } } }),
  'a new pod of an application': deleting(postgres),
};

const isAsked = (objects: readonly KubeObject[], change: Change): boolean =>
  after([...AROUND, ...objects], change).some((one) => /^PersistentVolume.*: unknown/.test(one));

describe.each(Object.entries(WAITING))('while %s waits for its program', (_, world) => {
  test.each(Object.entries(MENDS))('drctl asks about %s, unless the disk is kept', (_name, change) => {
    expect(isAsked(world('Delete'), change)).toBe(true);
    expect(isAsked(world('Retain'), change)).toBe(false);
  });

  test.each(Object.entries(HARMLESS))('drctl does not ask about %s', (_name, change) => {
    expect(isAsked(world('Delete'), change)).toBe(false);
  });
});

test.each([
  [{ spec: { project: 'other' } }, true],
  [{ metadata: { annotations: { [SKIP]: null } } }, true],
  [{ spec: { syncPolicy: null }, operation: null, metadata: { finalizers: [] } }, false],
])('the patch %j of an Application in deletion is asked about: %s', (patch, asked) => {
  expect(isAsked([shop, ...claimed('uploads', 'Delete')], patching(shop, patch))).toBe(asked);
});
