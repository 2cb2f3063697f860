import { expect, test } from 'vitest';
import { LAST_APPLIED } from '../../src/inventory/deployed.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, make, patching, scaling } from './objects.ts';

const claim = claimed('data-db-0', 'Delete');

function setWith(policy: string) {
  return make('apps/v1 StatefulSet shop/db', {
    annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/StatefulSet:shop/db' },
    spec: {
      replicas: 1,
      persistentVolumeClaimRetentionPolicy: { [policy]: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  });
}

test.each([
  ['cannot compare', { sync: 'Unknown' }, true],
  ['has an error', { conditions: [{ type: 'ComparisonError' }] }, true],
  ['cannot compare, and is frozen', { sync: 'Unknown', spec: { syncPolicy: {} } }, false],
  ['has it in its source', {}, false],
])('a set from a dump, whose Application %s', (_, like, isAsked) => {
  const shop = application({ resources: [listed('StatefulSet', 'db', { group: 'apps' })], ...like });
  const found = after([shop, ...claim], applying(setWith('whenDeleted'), true));
  expect(found.some((one) => one.includes('data-db-0'))).toBe(isAsked);
});

test.each([
  ['whenScaled', 'OutOfSync', true, true],
  ['whenScaled', 'OutOfSync', false, false],
  ['whenScaled', 'Synced', true, false],
  ['whenDeleted', 'OutOfSync', true, false],
])(
  'what a sync may wait for, beside a set with %s: Delete that is %s (auto-sync: %s)',
  (policy, status, isOn, isAsked) => {
    const shop = application({
      sync: 'OutOfSync',
      resources: [listed('StatefulSet', 'db', { group: 'apps', status })],
      spec: { syncPolicy: isOn ? { automated: { selfHeal: true } } : {} },
    });
    const found = after([shop, setWith(policy), ...claim], applying(make('v1 ConfigMap shop/settings'), true));
    expect(found.some((one) => one.includes('data-db-0'))).toBe(isAsked);
  },
);

test('a Backup that Argo CD prunes is in doubt, and not lost: its files stay', () => {
  const resources = [listed('Backup', 'nightly', { group: 'velero.io', requiresPruning: true })];
  const shop = application({ resources, spec: { syncPolicy: {} } });
  const found = after(
    [shop, make('velero.io/v1 Backup shop/nightly')],
    patching(shop, { spec: { syncPolicy: prune } }),
  );
  expect(found).toEqual([expect.stringContaining('unknown')]);
});

test.each([true, false])('a scale-down, where only the manifest says whenScaled: Delete (selfHeal: %s)', (selfHeal) => {
  const { metadata, ...rest } = setWith('whenDeleted');
  const annotations = { ...metadata.annotations, [LAST_APPLIED]: JSON.stringify(setWith('whenScaled')) };
  const set = { ...rest, metadata: { ...metadata, annotations } };
  const shop = application({ spec: { syncPolicy: { automated: { selfHeal } } } });
  expect(after([shop, set, ...claim], scaling(set, 1, 0)).some((one) => one.includes('data-db-0'))).toBe(selfHeal);
});

test.each([
  ['kubectl-patch', true],
  ['argocd-controller', false],
])('a scale-down, where %s has written whenScaled: Retain', (manager, isAsked) => {
  const { metadata, ...rest } = setWith('whenDeleted');
  const fieldsV1 = { 'f:spec': { 'f:persistentVolumeClaimRetentionPolicy': { 'f:whenScaled': {} } } };
  const set = { ...rest, metadata: { ...metadata, managedFields: [{ manager, fieldsV1 }] } };
  const shop = application({ spec: { syncPolicy: { automated: { selfHeal: true } } } });
  expect(after([shop, set, ...claim], scaling(set, 1, 0)).some((one) => one.includes('data-db-0'))).toBe(isAsked);
});
