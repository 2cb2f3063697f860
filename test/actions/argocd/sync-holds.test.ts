import { expect, it } from 'vitest';
import { argocdSync } from '../../../src/actions/argocd/sync.ts';
import { HOLD_NOTES, holdKeyOf, holdTextOf } from '../../../src/model/hold-mark.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { planIn } from '../planning.ts';
import { app, guardsOf } from './hub.ts';

const noted = (object: KubeObject, annotations: Record<string, string>): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, annotations },
});
const SETTINGS = { kind: 'ConfigMap', name: 'settings' };

async function guards(objects: KubeObject[], more: JsonObject = {}): Promise<string[]> {
  const planned = await planIn(argocdSync, { application: 'platform', ...more }, { objects });
  return planned.effect === 'changes' ? [] : guardsOf(planned).map(({ name }) => name);
}

it.each([
  ['apps', 'v1', 'Deployment', HOLD_NOTES.freeze],
  ['argoproj.io', 'v1alpha1', 'Application', HOLD_NOTES.freeze],
  ['velero.io', 'v1', 'BackupStorageLocation', HOLD_NOTES.field],
  ['kustomize.toolkit.fluxcd.io', 'v1', 'Kustomization', HOLD_NOTES.field],
])(
  'argocd/sync stops before it starts an object that drctl has stopped: %s %s %s',
  async (group, version, kind, note) => {
    const object = { apiVersion: `${group}/${version}`, kind, metadata: { name: 'it', namespace: 'tools' } };
    const resources = [{ group, version, kind, ...object.metadata }, SETTINGS].map((one) => ({
      ...one,
      // a difference that Argo CD ignores is written all the same
      status: one.kind === 'Deployment' ? 'Synced' : 'OutOfSync',
    }));
    const platform = app('platform', { automated: null, status: { sync: { status: 'OutOfSync' }, resources } });
    const held = noted(object, { [note]: '{}' });
    expect(await guards([platform, held])).toEqual(['held']);
    expect(await guards([platform, held], { resources: [SETTINGS] })).toEqual([]);
    expect(await guards([platform, object])).toEqual([]);
  },
);

it.each([
  ['west/freeze', ['held-elsewhere']],
  ['prod-eu/freeze', []],
])('argocd/sync of an Application that %s has stopped', async (by, expected) => {
  const resources = [{ ...SETTINGS, status: 'OutOfSync' }];
  const platform = app('platform', { automated: null, status: { sync: { status: 'OutOfSync' }, resources } });
  expect(await guards([noted(platform, { [holdKeyOf('other-cluster')]: holdTextOf({ by }) })])).toEqual(expected);
});
