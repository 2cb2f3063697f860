import { expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { after, make, NOW, patching, scaling } from './objects.ts';

const HERE = 'https://kubernetes.default.svc';
const ELSEWHERE = 'https://us.example';
const ASKS = [expect.stringMatching(/\* of Application shop-us: .*unknown/)];

function programOf(name: string, image: string) {
  const template = { spec: { containers: [{ name, image }] } };
  return make(`apps/v1 Deployment tools/${name}`, { spec: { replicas: 0, template } });
}

const specOf = (server: string, syncPolicy: JsonObject = {}) => ({ destination: { server }, syncPolicy });

const ignoring = (name: string, field: string) => ({ ignoreApplicationDifferences: [{ name, jsonPointers: [field] }] });
const SKIP = 'argocd.argoproj.io/skip-reconcile';
const PRUNING = specOf(ELSEWHERE, { automated: { prune: true } });

test.each<[string, { spec: JsonObject; annotations?: Record<string, string> }, unknown[], JsonObject?]>([
  ['is off, on another cluster', { spec: specOf(ELSEWHERE) }, ASKS],
  ['has `enabled: false`', { spec: specOf(ELSEWHERE, { automated: { prune: true, enabled: false } }) }, ASKS],
  ['has lost its prune', { spec: specOf(ELSEWHERE, { automated: {} }) }, ASKS],
  ['is paused by an annotation', { spec: PRUNING, annotations: { [SKIP]: 'true' } }, ASKS],
  [
    'has a pause that stays',
    { spec: PRUNING, annotations: { [SKIP]: 'true' } },
    [],
    { preservedFields: { annotations: [SKIP] } },
  ],
  ['is off, and the set ignores that', { spec: specOf(ELSEWHERE) }, [], ignoring('shop-us', '/spec/syncPolicy')],
  [
    'is off, and the set ignores that of another',
    { spec: specOf(ELSEWHERE) },
    ASKS,
    ignoring('eu', '/spec/syncPolicy'),
  ],
  [
    'is off, and the set ignores its retries',
    { spec: specOf(ELSEWHERE) },
    ASKS,
    ignoring('shop-us', '/spec/syncPolicy/retry'),
  ],
  ['is on already', { spec: PRUNING }, []],
  ['deploys to this cluster', { spec: specOf(HERE) }, []],
])('the controller of ApplicationSets starts, and an Application %s', (_, like, expected, more = {}) => {
  const template = { metadata: { name: 'shop-us' }, spec: { ...like.spec, syncPolicy: PRUNING.syncPolicy } };
  const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/shop', {
    spec: { generators: [{ list: { elements: [{}] } }], template, ...more },
  });
  const child = make('argoproj.io/v1alpha1 Application argocd/shop-us', { ...like, owners: [set] });
  const plain = programOf('argocd-applicationset-controller', 'argoproj/argocd');
  const frozen = { ...plain, metadata: { ...plain.metadata, annotations: { 'drctl/freeze': '{}' } } };
  for (const controller of [plain, frozen]) {
    const found = after([set, child, controller], scaling(controller, 0, 1));
    expect(found.filter((one) => one.includes('* of Application shop-us:'))).toEqual(expected);
  }
});

test.each([
  ['is switched on', { spec: { syncPolicy: { automated: {} } } }, 'OutOfSync', ASKS],
  ['is asked to sync', { operation: { sync: {} } }, 'OutOfSync', ASKS],
  ['is switched on, and Git has the child off too', { spec: { syncPolicy: { automated: {} } } }, 'Synced', []],
])('the parent of a stopped Application of another cluster %s', (_, patch, status, expected) => {
  const resources = [{ group: 'argoproj.io', kind: 'Application', namespace: 'argocd', name: 'shop-us', status }];
  const root = make('argoproj.io/v1alpha1 Application argocd/root', {
    spec: specOf(HERE),
    status: { sync: { status }, resources },
  });
  const child = make('argoproj.io/v1alpha1 Application argocd/shop-us', { spec: specOf(ELSEWHERE) });
  expect(after([root, child], patching(root, patch)).filter((one) => one.includes('shop-us:'))).toEqual(expected);
});

function backupOf(days: number) {
  const expiration = new Date(NOW + days * 86_400_000).toISOString();
  const like = { spec: { includedNamespaces: ['blog'] }, status: { phase: 'Completed', expiration } };
  return make('velero.io/v1 Backup velero/last', like);
}

const LAST = [expect.stringMatching(/Backup velero\/last: .*unknown/)];

test.each([
  [1, 'ReadWrite', LAST],
  [20, 'ReadWrite', []],
  [1, 'ReadOnly', []],
])(
  'Velero starts, and the last backup of a deleted namespace has %i days left in a %s storage',
  (days, accessMode, expected) => {
    const location = make('velero.io/v1 BackupStorageLocation velero/default', { spec: { accessMode } });
    const velero = programOf('velero', 'velero/velero');
    expect(after([location, backupOf(days), velero], scaling(velero, 0, 1))).toEqual(expected);
  },
);

test.each([
  ['Unavailable', LAST],
  ['Available', []],
])('a storage that is %s gets another way to its bucket', (phase, expected) => {
  const location = make('velero.io/v1 BackupStorageLocation velero/default', { spec: {}, status: { phase } });
  const change = patching(location, { spec: { config: { insecureSkipTLSVerify: 'true' } } });
  expect(after([location, backupOf(1)], change)).toEqual(expected);
});

test('a sync of a parent that drctl has frozen asks too', () => {
  const resources = [{ kind: 'Application', namespace: 'argocd', name: 'shop-us', status: 'OutOfSync' }];
  const like = { spec: specOf(HERE), status: { resources }, annotations: { 'drctl/freeze': '{}' } };
  const root = make('argoproj.io/v1alpha1 Application argocd/root', like);
  const child = make('argoproj.io/v1alpha1 Application argocd/shop-us', { spec: specOf(ELSEWHERE) });
  const found = after([root, child], patching(root, { operation: { sync: {} } }));
  expect(found.filter((one) => one.includes('shop-us:'))).toEqual(ASKS);
});

test.each([
  [
    'deploys to another cluster',
    ELSEWHERE,
    'Deployment',
    'OutOfSync',
    ['Application shop-x (deploys to https://us.example)'],
  ],
  ['has a database in the cloud', HERE, 'Instance', 'OutOfSync', ['Instance orders']],
  ['has only a program here', HERE, 'Deployment', 'OutOfSync', []],
  ['deploys to another cluster, and the set is as in Git', ELSEWHERE, 'Deployment', 'Synced', []],
])('a parent that is unfrozen writes a set whose Application %s', (_, server, kind, status, expected) => {
  const root = make('argoproj.io/v1alpha1 Application argocd/root', {
    annotations: { 'drctl/freeze': '{}' },
    spec: specOf(HERE),
    status: {
      resources: [{ group: 'argoproj.io', kind: 'ApplicationSet', namespace: 'argocd', name: 'shop', status }],
    },
  });
  const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/shop', { spec: {} });
  const group = kind === 'Instance' ? 'rds.aws.upbound.io' : 'apps';
  const child = make('argoproj.io/v1alpha1 Application argocd/shop-x', {
    owners: [set],
    finalizers: ['resources-finalizer.argocd.argoproj.io'],
    spec: specOf(server, { automated: {} }),
    status: { resources: [{ group, version: 'v1', kind, name: 'orders' }] },
  });
  const on = { metadata: { annotations: { 'drctl/freeze': null } }, spec: { syncPolicy: { automated: {} } } };
  const found = after([root, set, child], patching(root, on)).filter((one) => /shop-x \(|orders/.test(one));
  expect(found).toEqual(expected.map((one) => `${one}: unknown, maybe`));
});
