import { expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { namespaceObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

function planned(kind: string, annotations: Record<string, string>, is: JsonObject, wanted: JsonObject) {
  const named = { apiVersion: 'example.com/v1', kind, metadata: { name: 'a', namespace: 'shop' } };
  const live = { ...named, metadata: { ...named.metadata, uid: 'u', annotations }, spec: is };
  const files = [{ path: '/runbooks/m/0.yaml', text: JSON.stringify({ ...named, spec: wanted }) }];
  return planIn(kubeApply, { path: 'm' }, { objects: [namespaceObject(), live], files });
}

it.each([
  ['Application', 'drctl/freeze', {}, { syncPolicy: { automated: {} } }],
  ['Deployment', 'drctl/freeze', { replicas: 0 }, { replicas: 1 }],
  ['Kustomization', 'drctl/held', { suspend: true }, { suspend: false }],
  ['Schedule', 'drctl/held', { paused: true }, { paused: false }],
  ['BackupStorageLocation', 'drctl/held', { accessMode: 'ReadOnly' }, { accessMode: 'ReadWrite' }],
])('a manifest does not switch on the %s that drctl has switched off', async (kind, note, is, wanted) => {
  expect(await planned(kind, { [note]: '{}' }, is, wanted)).toMatchObject({
    effect: 'satisfied',
    mind: expect.stringContaining(`switched it off: ${kind}/shop/a`) as string,
  });
  expect(await planned(kind, {}, is, wanted)).not.toMatchObject({ effect: 'satisfied' });
  expect(await planned(kind, { [note]: '{}' }, is, { other: 1 })).not.toMatchObject({ effect: 'satisfied' });
});
