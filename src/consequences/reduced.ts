import { deployerOf } from '../inventory/deployed.ts';
import { fieldOf, textAt } from '../inventory/fields.ts';
import { MIGRATED } from '../inventory/same-disk.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { FOLDERS } from './thing.ts';

const KEPT_FIELDS = [
  'persistentVolumeReclaimPolicy',
  'volumeName',
  'claimRef',
  'storageClassName',
  'volumeMode',
  'awsElasticBlockStore',
  ...MIGRATED,
];

/** Of ten thousand volumes only what the rules read is kept. */
export function reducedOf(object: KubeObject): KubeObject {
  if (object.kind !== 'PersistentVolume' && object.kind !== 'PersistentVolumeClaim') return object;
  const { name, namespace, uid, labels, annotations, ownerReferences, deletionTimestamp, creationTimestamp } =
    object.metadata;
  const spec = KEPT_FIELDS.flatMap((field) => {
    const value = fieldOf(object, 'spec', field);
    return value === undefined ? [] : [[field, value] as const];
  });
  const csi = ['driver', 'volumeHandle'].flatMap((field) => {
    const value = textAt(object, 'spec', 'csi', field);
    return value === undefined ? [] : [[field, value] as const];
  });
  const folder = FOLDERS.filter((source) => fieldOf(object, 'spec', source) !== undefined);
  // the writers may be all that tells of a deployer
  const managedFields = deployerOf(object) === undefined ? undefined : fieldOf(object, 'metadata', 'managedFields');
  const phase = textAt(object, 'status', 'phase');
  return {
    apiVersion: object.apiVersion,
    kind: object.kind,
    metadata: {
      name,
      ...(namespace !== undefined && { namespace }),
      ...(uid !== undefined && { uid }),
      ...(labels && { labels }),
      ...(annotations && { annotations }),
      ...(ownerReferences && { ownerReferences }),
      ...(managedFields !== undefined && { managedFields }),
      ...(deletionTimestamp !== undefined && { deletionTimestamp, finalizers: object.metadata.finalizers ?? [] }),
      ...(creationTimestamp !== undefined && { creationTimestamp }),
    },
    spec: {
      ...Object.fromEntries([...spec, ...folder.map((source) => [source, {}] as const)]),
      ...(csi.length > 0 && { csi: Object.fromEntries(csi) }),
    },
    ...(phase !== undefined && { status: { phase } }),
  };
}
