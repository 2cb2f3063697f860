import { isDeepStrictEqual } from 'node:util';
import { isOfDatabase } from '../../inventory/custom-kinds.ts';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import { restoreSourcesIn } from '../../inventory/operators/crunchy.ts';
import { isJsonObject } from '../../model/json.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Thing } from '../thing.ts';

/** Percona's `PerconaXtraDBClusterRestore`, the `Restore` of K8up or MariaDB, Stash's `RestoreSession`. */
const RESTORES = /Restore(?:Job|Session|Action)?$/;

/**
 * Whether a custom resource now orders its operator to write over data, or to drop it, on a disk that stays. An order that was carried out long
 * ago often stays in Git. Made again, it has no status, and its operator carries it out once more.
 */
export function mayWriteOver(was: Thing | undefined, is: Thing): boolean {
  const [before, after] = [was, is].map((one) => fieldOf(one?.object, 'spec'));
  if (RESTORES.test(is.object.kind)) return !was || !isDeepStrictEqual(before, after);
  const orders = ordersIn(before);
  return ordersIn(after).some((one) => !orders.includes(one));
}

/**
 * Crunchy restores in place by `restore.enabled`, and from a `dataSource`. VolSync writes into its `destinationPVC`. CloudNativePG drops a
 * database, a role or a schema that says `ensure: absent`.
 */
function ordersIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(ordersIn);
  if (!isJsonObject(value)) return [];
  const restore = fieldOf(value, 'restore', 'enabled') === true ? [JSON.stringify(value['restore'])] : [];
  const dropped = value['ensure'] === 'absent' ? [`absent ${JSON.stringify(value['name'] ?? '')}`] : [];
  const into = textAt(value, 'destinationPVC') ?? [];
  return [
    ...restore,
    ...restoreSourcesIn(value),
    ...dropped,
    ...[into].flat(),
    ...Object.values(value).flatMap(ordersIn),
  ];
}

/**
 * Volumes that are reserved for a claim which is not there, and which the operator of this resource may make: the claim has the name of the
 * resource in its own, or the spec names it. KubeVirt's importer clears the claim of a new DataVolume (containerized-data-importer#2359).
 */
export function reservedFor({ endpoint, object }: Thing, view: ClusterView): Thing[] {
  const { name, namespace } = object.metadata;
  if (namespace === undefined || !isOfDatabase(object.apiVersion, object.kind)) return [];
  const spec = JSON.stringify(object['spec'] ?? '');
  return view.ofKind('', 'PersistentVolume').filter((volume) => {
    const [place, claim = '', uid] = ['namespace', 'name', 'uid'].map((field) =>
      textAt(volume.object, 'spec', 'claimRef', field),
    );
    if (volume.endpoint !== endpoint || place !== namespace || uid !== undefined) return false;
    const isItsOwn = `-${claim}-`.includes(`-${name}-`) || spec.includes(JSON.stringify(claim));
    const named = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { namespace, name: claim } };
    return isItsOwn && view.find({ endpoint, object: named }) === undefined;
  });
}

/** KubeVirt's importer fills each claim with one of these, until it has noted its success there (containerized-data-importer, pkg/controller/import-controller.go). */
const FILLS = [
  'cdi.kubevirt.io/storage.import.endpoint',
  'cdi.kubevirt.io/storage.import.source',
  'k8s.io/CloneRequest',
];

/** The annotation by which a new claim asks a program to fill it, although it names a volume that is there. */
export function fillOrderOf(claim: unknown): string | undefined {
  const noteOf = (key: string) => textAt(claim, 'metadata', 'annotations', key);
  const isOpen =
    textAt(claim, 'spec', 'volumeName') !== undefined && noteOf('cdi.kubevirt.io/storage.pod.phase') !== 'Succeeded';
  return isOpen ? FILLS.find((key) => noteOf(key) !== undefined) : undefined;
}
