import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const CLUSTER = '{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: postgres}, spec: {instances: 1}}';
const claim = (name: string, labels = '{}') =>
  `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: ${name}, labels: ${labels}}}`;
const mounting = (name: string) =>
  `{apiVersion: apps/v1, kind: Deployment, metadata: {name: old}, spec: {template: {spec: {volumes: [{persistentVolumeClaim: {claimName: ${name}}}]}}}}`;

function plan(manifests: readonly string[], names: readonly string[]) {
  const pvs = names.map((name) => pvObject({ name: `pv-${name}`, handle: `vol-${name}`, claim: `shop/${name}` }));
  const still = {
    objects: [namespaceObject(), nodeObject(), ...pvs],
    volumes: names.map((name) => ec2VolumeFor(`vol-${name}`, name)),
    files: [{ path: '/runbooks/m/all.yaml', text: manifests.join('\n---\n') }],
  };
  return planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still);
}

async function labelsIn(planned: ReturnType<typeof plan>) {
  const made = changesIn(await planned).filter(({ object }) => object.kind === 'PersistentVolumeClaim');
  return Object.fromEntries(
    made.map(({ object, after }) => [object.name, (after as unknown as KubeObject).metadata.labels]),
  );
}

const OLD = [CLUSTER, claim('postgres-15'), mounting('postgres-15')];

it('gives the claim of a Deployment no labels of the database whose name it seems to have', async () => {
  const labels = await labelsIn(plan(OLD, ['postgres-1', 'postgres-15']));
  expect(labels['postgres-15']).toEqual({ 'drctl/left-out': 'true' });
  expect(labels['postgres-1']).toMatchObject({ 'cnpg.io/cluster': 'postgres' });
});

it('does not take that claim for the data of the database', async () => {
  expect(blockedBecause(await plan(OLD, ['postgres-15']))).toContain('has found no volume of Cluster shop/postgres');
});

it('keeps a member whose manifest has a label of the operator, also if a Deployment mounts it', async () => {
  const manifests = [CLUSTER, claim('postgres-1', '{cnpg.io/cluster: postgres}'), mounting('postgres-1')];
  expect((await labelsIn(plan(manifests, ['postgres-1'])))['postgres-1']).toMatchObject({
    'cnpg.io/pvcRole': 'PG_DATA',
  });
});
