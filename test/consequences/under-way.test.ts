import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, deleting, make, patching } from './objects.ts';

const LOST = 'PersistentVolumeClaim shop/uploads: lost';
const UPLOADS = claimed('uploads', 'Delete');
const CASCADES = ['resources-finalizer.argocd.argoproj.io'];

function going(object: KubeObject): KubeObject {
  return { ...object, metadata: { ...object.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } };
}

function podOf(image: string, ready: string, controller = true): KubeObject {
  const pod = make('v1 Pod system/stuck-0', {
    spec: { containers: [{ image }] },
    status: { conditions: [{ type: 'Ready', status: ready }] },
  });
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'stuck', uid: 'set', controller }];
  return { ...pod, metadata: { ...pod.metadata, ownerReferences } };
}

describe('the pod of a controller is deleted', () => {
  const waiting = [going(application({ finalizers: CASCADES })), ...UPLOADS];
  const ARGOCD = 'quay.io/argoproj/argocd';

  test('the new pod of Argo CD goes on with a deletion', () => {
    const pod = podOf(ARGOCD, 'False');
    expect(after([pod, ...waiting], deleting(pod))).toContain(LOST);
  });

  test('the new pod of a driver may delete a Released volume', () => {
    const pod = podOf('csi-provisioner', 'False');
    const spec = { persistentVolumeReclaimPolicy: 'Delete' };
    const released = make('v1 PersistentVolume old', { spec, status: { phase: 'Released' } });
    expect(after([pod, released], deleting(pod))).toEqual(['PersistentVolume old: unknown, maybe']);
  });

  test('drctl asks where it was Ready, since its program may hang', () => {
    const pod = podOf(ARGOCD, 'True');
    expect(after([pod, ...waiting], deleting(pod))).toEqual(['PersistentVolumeClaim shop/uploads: unknown, maybe']);
  });

  test('nothing starts where it is not made again', () => {
    const pod = podOf(ARGOCD, 'False', false);
    expect(after([pod, ...waiting], deleting(pod))).toEqual([]);
  });
});

test('a claim that its pod owns and mounts by name is data', () => {
  const volumes = [{ name: 'home', persistentVolumeClaim: { claimName: 'nb-home' } }];
  const pod = make('v1 Pod shop/nb', { spec: { volumes } });
  const [claim, ...volume] = claimed('nb-home', 'Delete', { owners: [pod] }) as [KubeObject, KubeObject];
  for (const one of [pod, claim])
    expect(after([pod, claim, ...volume], deleting(one))).toContain('PersistentVolumeClaim shop/nb-home: lost');
});

describe('an owner that is being deleted', () => {
  const web = make('apps/v1 Deployment shop/web');
  const other = (finalizer: string) => going(make('v1 ConfigMap shop/other', { finalizers: [finalizer] }));

  test.each([
    ['example.com/x', [LOST]],
    ['orphan', []],
  ])('with finalizer %s, beside one that goes now', (finalizer, found) => {
    const owners = [web, other(finalizer)];
    expect(after([...owners, ...claimed('uploads', 'Delete', { owners })], deleting(web))).toEqual(found);
  });

  test('takes along a claim that is given to it', () => {
    const owner = other('example.com/x');
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'other', uid: owner.metadata.uid ?? '' }];
    expect(after([owner, ...UPLOADS], patching(UPLOADS[0] as KubeObject, { metadata: { ownerReferences } }))).toContain(
      LOST,
    );
  });
});

describe('an Application that is being deleted, and does not prune', () => {
  const like = { spec: { syncPolicy: {} }, resources: [listed('ConfigMap', 'x')] };
  const shop = going(application({ ...like, finalizers: CASCADES }));
  const mark = { 'argocd.argoproj.io/tracking-id': 'shop:/PersistentVolumeClaim:shop/uploads' };
  const marking = (annotations: JsonObject) => patching(UPLOADS[0] as KubeObject, { metadata: { annotations } });

  test('takes along a claim that gets its mark', () => {
    expect(after([shop, ...UPLOADS], marking(mark))).toContain(LOST);
    expect(after([going(application(like)), ...UPLOADS], marking(mark))).toEqual([]);
    const kept = { ...mark, 'argocd.argoproj.io/sync-options': 'Delete=false' };
    expect(after([shop, ...UPLOADS], marking(kept))).toEqual([]);
  });

  test('takes along a claim that loses Delete=false', () => {
    const options = 'argocd.argoproj.io/sync-options';
    const kept = claimed('uploads', 'Delete', { annotations: { ...mark, [options]: 'Delete=false' } });
    const change = patching(kept[0] as KubeObject, { metadata: { annotations: { [options]: null } } });
    expect(after([shop, ...kept], change)).toContain(LOST);
  });

  test('may take along a new claim from a dump', () => {
    const dumped = make('v1 PersistentVolumeClaim shop/uploads', { annotations: mark });
    expect(after([shop], applying(dumped, true))).toEqual(['PersistentVolumeClaim shop/uploads: unknown']);
  });
});

test.each([
  [{ status: 'OutOfSync' }, ['Backup velero/* of request old: unknown, maybe']],
  [{ status: 'Synced' }, []],
  [{ status: 'OutOfSync', requiresPruning: true }, []],
])('a sync of a request to delete a backup that is %j', (more, found) => {
  const request = listed('DeleteBackupRequest', 'old', { group: 'velero.io', namespace: 'velero', ...more });
  const shop = application({ spec: { syncPolicy: {} }, resources: [request] });
  for (const patch of [{ spec: { syncPolicy: prune } }, { operation: { sync: {} } }])
    expect(after([shop], patching(shop, patch)).filter((one) => one.startsWith('Backup'))).toEqual(found);
});

describe('a request to delete a backup is asked about', () => {
  const ASKED = 'Backup velero/* of request old: unknown, maybe';

  test('below a parent', () => {
    const request = listed('DeleteBackupRequest', 'old', {
      group: 'velero.io',
      namespace: 'velero',
      status: 'OutOfSync',
    });
    const child = application({ spec: { syncPolicy: {} }, resources: [request] });
    const resources = [
      listed('Application', 'shop', { group: 'argoproj.io', namespace: 'argocd', status: 'OutOfSync' }),
    ];
    const root = make('argoproj.io/v1alpha1 Application argocd/root', {
      status: { resources, sync: { status: 'OutOfSync' } },
    });
    expect(after([root, child], patching(root, { spec: { syncPolicy: prune } }))).toContain(ASKED);
  });

  test('in the inventory of a Kustomization', () => {
    const status = { inventory: { entries: [{ id: 'velero_old_velero.io_DeleteBackupRequest' }] } };
    const all = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/all', {
      spec: { suspend: true },
      status,
    });
    expect(after([all], patching(all, { spec: { suspend: false } }))).toContain(ASKED);
  });
});
