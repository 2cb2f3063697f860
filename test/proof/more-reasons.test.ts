import { expect, it } from 'vitest';
import { prove } from '../../src/proof/index.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { claim, look, SINCE, volume, WELL, wrongIn } from './shop.ts';

it.each([
  ['Prometheus', '{replicas: 2, storage: {}}', 1],
  ['ServiceMonitor', '{endpoints: []}', 0],
])('a %s without pods is missed if it asks for storage, whatever its group', async (kind, spec, count) => {
  const text = `{apiVersion: monitoring.coreos.com/v1, kind: ${kind}, metadata: {name: kafka, namespace: shop}, spec: ${spec}}`;
  const found = await look({ ...WELL, objects: [claim, volume], files: [{ path: '/m/a.yaml', text }] }, ['/m']);
  expect(wrongIn(found)).toHaveLength(count);
  expect(found.map((one) => one.text).join()).toContain('no pod uses it');
});

it.each([
  ['old/uploads', 0],
  ['old/logs', 1],
  [undefined, 1],
])('a claim that was to get the volume of old/uploads is on that of %s', async (was, count) => {
  const annotations = { ...volume.metadata.annotations, ...(was !== undefined && { 'drctl/moved-from': was }) };
  const objects = (WELL.objects ?? []).map((one) =>
    one === volume ? { ...one, metadata: { ...one.metadata, annotations } } : one,
  );
  const choices = { [`shop/${claim.metadata.name}`]: 'the volume of claim old/uploads' };
  const found = await prove(
    { places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [], since: SINCE, choices },
    stillWorld({ ...WELL, objects }),
  );
  expect(wrongIn(found)).toHaveLength(count);
});
