import { expect, it } from 'vitest';
import { strippedOf } from '../../../src/actions/kube/strip.ts';
import { LAST_APPLIED } from '../../../src/inventory/deployed.ts';

const clusterIP = '10.96.0.78';
const applied = (spec: object) => ({ uid: 'old', annotations: { [LAST_APPLIED]: JSON.stringify({ spec }) } });

it.each([
  ['a person wrote', {}, { clusterIP }, true],
  ['a person wrote for two families', {}, { clusterIPs: [clusterIP, 'fd00::7'] }, true],
  ['an export has', applied({}), { clusterIP }, false],
  ['an export has, and a person had applied', applied({ clusterIP }), { clusterIP, clusterIPs: [clusterIP] }, true],
])('the address of a Service that %s', (_, metadata, spec, stays) => {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'db', ...metadata },
    spec: { ...spec, ports: [] },
  };
  expect(JSON.stringify(strippedOf(service)).includes(clusterIP)).toBe(stays);
});

it.each([
  ['PersistentVolume', 'external-attacher/ebs-csi-aws-com'],
  ['PersistentVolume', 'external-provisioner.volume.kubernetes.io/finalizer'],
  ['PersistentVolumeClaim', 'snapshot.storage.kubernetes.io/pvc-as-source-protection'],
])('a dumped %s loses %s, and keeps the finalizer of a person', (kind, finalizer) => {
  const metadata = { name: 'data', finalizers: [finalizer, 'example.com/keep'] };
  expect(strippedOf({ apiVersion: 'v1', kind, metadata }).metadata.finalizers).toEqual(['example.com/keep']);
});
