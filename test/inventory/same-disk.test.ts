import { expect, it } from 'vitest';
import { pvFactsOf } from '../../src/inventory/persistent-volume.ts';
import { withSharers } from '../../src/inventory/survey.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { make } from '../consequences/objects.ts';

const AZURE = '/subscriptions/s/resourceGroups/RG/providers/Microsoft.Compute/disks/d1';
const GOOGLE = { driver: 'pd.csi.storage.gke.io', volumeHandle: 'projects/p/zones/europe-west1-b/disks/d1' };

it.each<[JsonObject, JsonObject, string | undefined, boolean]>([
  [GOOGLE, { gcePersistentDisk: { pdName: 'd1' } }, 'europe-west1-b', true],
  [GOOGLE, { gcePersistentDisk: { pdName: 'd1' } }, undefined, true],
  [GOOGLE, { gcePersistentDisk: { pdName: 'd1' } }, 'europe-west1-c', false],
  [GOOGLE, { gcePersistentDisk: { pdName: 'd2' } }, undefined, false],
  [GOOGLE, { csi: { ...GOOGLE, volumeHandle: 'projects/p/zones/europe-west1-c/disks/d1' } }, undefined, false],
  [
    { driver: 'disk.csi.azure.com', volumeHandle: AZURE.toLowerCase() },
    { azureDisk: { diskURI: AZURE } },
    undefined,
    true,
  ],
  [{ driver: 'cinder.csi.openstack.org', volumeHandle: '11' }, { cinder: { volumeID: '11' } }, undefined, true],
  [{ driver: 'pxd.portworx.com', volumeHandle: '11' }, { cinder: { volumeID: '11' } }, undefined, false],
])('%j and %j in zone %s are on one disk: %s', (csi, spec, zone, isOne) => {
  const labels = zone === undefined ? {} : { 'topology.kubernetes.io/zone': zone };
  const both = [
    make('v1 PersistentVolume new', { spec: { csi } }),
    make('v1 PersistentVolume old', { spec, labels }),
  ].map(pvFactsOf);
  for (const one of both) expect(withSharers(both, [one])).toHaveLength(isOne ? 2 : 1);
});
