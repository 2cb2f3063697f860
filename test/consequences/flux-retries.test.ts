import { expect, it } from 'vitest';
import { after, claimed, make, patching } from './objects.ts';

const ASKED = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];
const ready = (status: string) => ({ conditions: [{ type: 'Ready', status }] });
const markedBy = (group: string) => ({ [`${group}/name`]: 'shop', [`${group}/namespace`]: 'shop' });
const spec = { prune: true, sourceRef: { kind: 'GitRepository', name: 'main' } };

it.each([
  ['helm.toolkit.fluxcd.io', 'v2 HelmRelease'],
  ['kustomize.toolkit.fluxcd.io', 'v1 Kustomization'],
])('asks before a deployer of %s that is not Ready tries again', (group, kind) => {
  const claims = (policy: 'Delete' | 'Retain') => claimed('uploads', policy, { labels: markedBy(group) });
  const [failing, well] = ['False', 'True'].map((one) =>
    make(`${group}/${kind} shop/shop`, { spec, status: ready(one) }),
  );
  if (!failing || !well) throw new Error('no deployer');
  for (const patch of [{ spec: { timeout: '15m' } }, { spec: { interval: '1m' } }]) {
    expect(after([failing, ...claims('Delete')], patching(failing, patch))).toEqual(ASKED);
    expect(after([well, ...claims('Delete')], patching(well, patch))).toEqual([]);
  }
  expect(after([failing, ...claims('Delete')], patching(failing, { spec: { suspend: true } }))).toEqual([]);
});

it.each([
  ['False', ASKED],
  ['True', []],
])('a longer timeout for a source whose Ready is %s', (status, found) => {
  const source = make('source.toolkit.fluxcd.io/v1 GitRepository shop/main', { spec: {}, status: ready(status) });
  const user = make('kustomize.toolkit.fluxcd.io/v1 Kustomization shop/shop', { spec });
  const claims = claimed('uploads', 'Delete', { labels: markedBy('kustomize.toolkit.fluxcd.io') });
  expect(after([source, user, ...claims], patching(source, { spec: { timeout: '5m' } }))).toEqual(found);
});
