import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, make, patching } from './objects.ts';

const ASKS = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];
const UPLOADS = claimed('uploads', 'Delete');
const kustomization = (spec: JsonObject, status: JsonObject = {}) =>
  make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps', { spec, status });
const release = (spec: JsonObject) =>
  make('helm.toolkit.fluxcd.io/v2 HelmRelease flux-system/db', { spec: { targetNamespace: 'shop', ...spec } });

describe('one deployer reaches what another one below it reaches', () => {
  const started = (entry: JsonObject, below: ReturnType<typeof make>): string[] => {
    const resources = [{ namespace: 'flux-system', status: 'OutOfSync', ...entry }];
    const fleet = application({ spec: { destination: { namespace: 'flux-system' }, syncPolicy: {} }, resources, sync: 'OutOfSync' }); // prettier-ignore
    return after([fleet, below, ...UPLOADS], patching(fleet, { spec: { syncPolicy: prune } }));
  };

  test('Argo CD, by a HelmRelease, also a suspended one', () => {
    const entry = { group: 'helm.toolkit.fluxcd.io', version: 'v2', kind: 'HelmRelease', name: 'db' };
    for (const suspend of [true, false]) expect(started(entry, release({ suspend }))).toEqual(ASKS);
    expect(started(entry, release({ targetNamespace: 'wiki' }))).toEqual([]);
  });

  test('Argo CD, by the values or the source of a deployer of Flux', () => {
    const values = { kind: 'ConfigMap', name: 'values' };
    expect(started({ version: 'v1', ...values }, release({ valuesFrom: [values] }))).toEqual(ASKS);
    const sourceRef = { kind: 'GitRepository', name: 'git' };
    const reader = kustomization({ sourceRef, targetNamespace: 'shop' });
    expect(started({ group: 'source.toolkit.fluxcd.io', version: 'v1', ...sourceRef }, reader)).toEqual(ASKS);
  });

  test('Flux, by an Application', () => {
    const parent = kustomization({ suspend: true }, { inventory: { entries: [{ id: 'argocd_shop_argoproj.io_Application' }] } }); // prettier-ignore
    const objects = [parent, application({ resources: [] }), ...UPLOADS];
    expect(after(objects, patching(parent, { spec: { suspend: false } }))).toEqual(ASKS);
  });
});

describe('a deployer reaches the namespace that drctl gives it', () => {
  test('a Kustomization that is made, unless it is suspended', () => {
    expect(after(UPLOADS, applying(kustomization({ targetNamespace: 'shop' }), true))).toEqual(ASKS);
    expect(after(UPLOADS, applying(kustomization({ targetNamespace: 'shop', suspend: true }), true))).toEqual([]);
  });

  test.each([kustomization({ targetNamespace: 'tmp' }), release({ targetNamespace: 'tmp' })])('a $kind', (one) => {
    expect(after([one, ...UPLOADS], patching(one, { spec: { targetNamespace: 'shop' } }))).toEqual(ASKS);
  });

  const elsewhere = (spec: JsonObject = {}) =>
    application({
      spec: { destination: { namespace: 'tmp' }, syncPolicy: { automated: {} }, ...spec },
      resources: [listed('ConfigMap', 'settings', { namespace: 'tmp', status: 'Synced' })],
    });

  test.each<JsonObject>([{ destination: { namespace: 'shop' } }, { source: { kustomize: { namespace: 'shop' } } }])(
    'an Application, by %j',
    (spec) => {
      expect(after([elsewhere(), ...UPLOADS], patching(elsewhere(), { spec }))).toEqual(ASKS);
    },
  );

  test('no key of the values of a chart is harmless', () => {
    const app = elsewhere({ destination: { namespace: 'shop' } });
    const spec = { source: { helm: { valuesObject: { name: 'other' } } } };
    expect(after([app, ...UPLOADS], patching(app, { spec }))).toEqual(ASKS);
  });
});
