import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { application, listed } from './application.ts';
import { after, claimed, make, NOW, patching } from './objects.ts';

const LOST = ['PersistentVolumeClaim shop/uploads: lost'];
const MAY = ['PersistentVolumeClaim shop/uploads: lost, maybe'];

describe('an Argo CD Application that syncs', () => {
  const volume = (phase: string) =>
    make('v1 PersistentVolume pv-uploads', { spec: { persistentVolumeReclaimPolicy: 'Retain' }, status: { phase } });
  const managing = (status: string) =>
    application({
      spec: { syncPolicy: {} },
      resources: [{ version: 'v1', kind: 'PersistentVolume', name: 'pv-uploads', status }],
    });
  const automation = { spec: { syncPolicy: { automated: { selfHeal: true } } } };

  test('may give a kept volume its old policy back, where its source says otherwise than the cluster', () => {
    const app = managing('OutOfSync');
    for (const phase of ['Released', 'Bound'])
      expect(after([app, volume(phase)], patching(app, automation))).toEqual([
        'PersistentVolume pv-uploads: unknown, maybe',
      ]);
    const same = managing('Synced');
    expect(after([same, volume('Released')], patching(same, automation))).toEqual([]);
  });

  test('deletes and makes anew what it syncs by force, also where only the object says so', () => {
    const app = application({ spec: { syncPolicy: {} } });
    const sync = (fields: JsonObject) => patching(app, { operation: { sync: { revision: 'HEAD', ...fields } } });
    const annotations = { 'argocd.argoproj.io/sync-options': 'Replace=true,Force=true' };
    const plain = [app, ...claimed('uploads', 'Delete')];
    expect(after(plain, sync({ syncStrategy: { apply: { force: true } } }))).toEqual(MAY);
    expect(after([app, ...claimed('uploads', 'Delete', { annotations })], sync({}))).toEqual(MAY);
    expect(after(plain, sync({}))).toEqual(['PersistentVolumeClaim shop/uploads: unknown, maybe']);
    for (const hook of ['helm.sh/hook', 'argocd.argoproj.io/hook'])
      expect(after([app, ...claimed('uploads', 'Delete', { annotations: { [hook]: 'PreSync' } })], sync({}))).toEqual(
        MAY,
      );
  });

  test.each([
    ['argocd.argoproj.io/hook', 'PreSync'],
    ['helm.sh/hook', 'pre-install'],
    ['argocd.argoproj.io/sync-options', 'Replace=true,Force=true'],
  ])('makes a kept claim with %s: %s anew, on an empty volume', (key, value) => {
    const app = application({ spec: { syncPolicy: {} } });
    const doubts = (annotations: Record<string, string>) =>
      after(
        [app, ...claimed('uploads', 'Retain', { annotations })],
        patching(app, { operation: { sync: { revision: 'HEAD' } } }),
      ).filter((one) => one.startsWith('Application'));
    expect(doubts({ [key]: value })).toEqual(['Application argocd/shop: empties, maybe']);
    expect(doubts({})).toEqual([]);
  });

  test.each<[JsonObject, JsonObject]>([
    [{ syncOptions: ['Force=true'] }, {}],
    [{}, { syncOptions: ['Force=true'] }],
    [{}, { syncStrategy: { hook: { force: true } } }],
  ])('makes a kept claim anew where its policy %j or the request %j has Force', (syncPolicy, sync) => {
    const app = application({ spec: { syncPolicy } });
    const found = after(
      [app, ...claimed('uploads', 'Retain')],
      patching(app, { operation: { sync: { revision: 'HEAD', ...sync } } }),
    );
    expect(found).toContain('Application argocd/shop: empties, maybe');
  });

  test('knows what it would prune only by a young comparison, and after a freeze only by one that was asked for', () => {
    const automation = { spec: { syncPolicy: { automated: { prune: true } } } };
    const found = (minutesAgo: number, annotations: Record<string, string>) => {
      const plain = application({ spec: { syncPolicy: {} } });
      const status = {
        ...(plain['status'] as object),
        reconciledAt: new Date(NOW - minutesAgo * 60_000).toISOString(),
      };
      const app = { ...plain, metadata: { ...plain.metadata, annotations }, status };
      return after([app, ...claimed('uploads', 'Delete')], patching(app, automation));
    };
    expect(found(1, {})).toEqual([]);
    expect(found(30, {})).toEqual(MAY);
    expect(found(1, { 'drctl/freeze': '{}' })).toEqual(MAY);
    expect(found(8, { 'drctl/freeze': '{}', 'drctl/unfreeze': 'prod/thaw again' })).toEqual([]);
    expect(found(30, { 'drctl/freeze': '{}', 'drctl/unfreeze': 'prod/thaw again' })).toEqual(MAY);
  });

  test('prunes what its project did not allow, once that does', () => {
    const app = application({ sync: 'OutOfSync', resources: [listed('PersistentVolumeClaim', 'uploads', { requiresPruning: true })] }); // prettier-ignore
    const project = make('argoproj.io/v1alpha1 AppProject argocd/default', {
      spec: { namespaceResourceBlacklist: [{ group: '', kind: 'PersistentVolumeClaim' }] },
    });
    const world = [app, project, ...claimed('uploads', 'Delete')];
    expect(after(world, patching(project, { spec: { namespaceResourceBlacklist: [] } }))).toEqual(LOST);
    expect(after(world, patching(project, { spec: { description: 'shops' } }))).toEqual([]);
  });
});

describe('a sync that is ended', () => {
  const waitingFor = (kind: string, name: string, hookPhase = 'Running', more: JsonObject = {}) => {
    const resources = [listed(kind, name, { hookType: 'PreSync', hookPhase, ...more })];
    return {
      ...application({ resources: [] }),
      status: { operationState: { phase: 'Running', syncResult: { resources } } },
    };
  };
  const ending = { status: { operationState: { phase: 'Terminating' } } };
  const TASKS = 'Job * of Application shop: none, maybe';

  test('deletes the hooks that still run, with what they own', () => {
    const set = make('apps/v1 StatefulSet shop/db');
    const app = waitingFor('StatefulSet', 'db', 'Running', { group: 'apps' });
    expect(after([app, set, ...claimed('uploads', 'Delete', { owners: [set] })], patching(app, ending))).toEqual([
      TASKS,
      ...MAY,
      'StatefulSet shop/db: none, maybe',
    ]);
    const job = waitingFor('Job', 'migrate', 'Running', { group: 'batch' });
    expect(after([job], patching(job, ending))).toEqual([TASKS]);
    const owner = make('batch/v1 Job shop/migrate');
    expect(after([job, owner, ...claimed('uploads', 'Delete', { owners: [owner] })], patching(job, ending))).toContain(
      MAY[0],
    );
  });

  test.each(['Job', 'Pod'])('may end a claim that is being deleted, which the pod of a %s uses', (kind) => {
    const app = waitingFor(kind, 'migrate');
    const leaving = (policy: 'Delete' | 'Retain') =>
      claimed('uploads', policy).map((one) =>
        one.kind === 'PersistentVolume'
          ? one
          : { ...one, metadata: { ...one.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } },
      );
    expect(after([app, ...leaving('Delete')], patching(app, ending))).toEqual([
      TASKS,
      'PersistentVolumeClaim shop/uploads: unknown, maybe',
    ]);
    expect(after([app, ...leaving('Retain')], patching(app, ending))).toEqual([TASKS]);
  });

  test('leaves those that have ended', () => {
    const app = waitingFor('PersistentVolumeClaim', 'uploads', 'Succeeded');
    expect(after([app, ...claimed('uploads', 'Delete')], patching(app, ending))).toEqual([TASKS]);
  });
});
