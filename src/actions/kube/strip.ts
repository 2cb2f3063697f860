import { LAST_APPLIED } from '../../inventory/deployed.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { isJsonObject, type Json, type JsonObject } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { BINDING_ANNOTATIONS } from '../pv/expected-claims.ts';

/** What the server writes, and an exported manifest still contains. With an owner's old uid it is deleted (fact 11). */
const SERVER_META = [
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'selfLink',
  'managedFields',
  'ownerReferences',
];
const ANYWHERE = [LAST_APPLIED, 'deployment.kubernetes.io/revision'];
const TOKEN_TYPE = 'kubernetes.io/service-account-token';

/** Kubernetes and its storage drivers set these finalizers where they need them. One from a dump may have nobody who takes it off again. */
const OF_STORAGE =
  /^(?:kubernetes\.io\/pvc?-protection$|external-attacher\/|external-provisioner\.volume\.kubernetes\.io\/|snapshot\.storage\.kubernetes\.io\/pvc-as-source-protection$)/;

/** The object as a person would have written it, without the fields that harm a new object (facts 11 and 27). */
export function strippedOf(object: KubeObject): KubeObject {
  const { status: _, metadata, ...rest } = object;
  const stripped = { ...rest, metadata: strippedMeta(object, metadata) } as KubeObject;
  const strip = BY_KIND[object.kind];
  return strip && !object.apiVersion.includes('/') ? strip(stripped, object) : stripped;
}

function strippedMeta(object: KubeObject, metadata: KubeObject['metadata']): KubeObject['metadata'] {
  const kept = Object.fromEntries(Object.entries(metadata).filter(([key]) => !SERVER_META.includes(key)));
  const annotations = without(metadata.annotations, annotationsToDrop(object));
  const finalizers = metadata.finalizers?.filter((finalizer) => !OF_STORAGE.test(finalizer));
  delete kept['annotations'];
  delete kept['finalizers'];
  return {
    ...kept,
    name: metadata.name,
    ...(annotations && { annotations }),
    ...(finalizers && finalizers.length > 0 && { finalizers }),
  };
}

function annotationsToDrop(object: KubeObject): readonly string[] {
  if (object.kind === 'PersistentVolumeClaim' || object.kind === 'PersistentVolume')
    return [...ANYWHERE, ...BINDING_ANNOTATIONS];
  return isTokenSecret(object) ? [...ANYWHERE, 'kubernetes.io/service-account.uid'] : ANYWHERE;
}

export function isTokenSecret(object: KubeObject): boolean {
  return object.kind === 'Secret' && object['type'] === TOKEN_TYPE;
}

const BY_KIND: Readonly<Record<string, (object: KubeObject, written: KubeObject) => KubeObject>> = {
  /** An address that the old cluster gave out may be taken by now. */
  Service: (object, written) => (isAddressChosen(written) ? object : specWithout(object, ['clusterIP', 'clusterIPs'])),
  /** A PV that is created with the uid of a deleted claim is Released at once (fact 3). */
  PersistentVolume: (object) => {
    const claimRef = fieldOf(object, 'spec', 'claimRef');
    if (!isJsonObject(claimRef)) return object;
    const { uid: _uid, resourceVersion: _version, ...kept } = claimRef;
    return { ...object, spec: { ...(object['spec'] as JsonObject), claimRef: kept } };
  },
  /** Kubernetes would keep the old token, which is no longer valid. Into an empty Secret it writes a new one (fact 27). */
  Secret: (object) => {
    if (!isTokenSecret(object)) return object;
    const data = without(object['data'] as JsonObject | undefined, ['token', 'ca.crt', 'namespace']);
    const { data: _, ...rest } = object;
    return { ...rest, ...(data && { data }) };
  },
};

/** Clients may know a Service by an address that a person chose. An export has a uid, or repeats the address in `clusterIPs`. */
function isAddressChosen(service: KubeObject): boolean {
  const address = textAt(service, 'spec', 'clusterIP');
  const { uid, resourceVersion, annotations = {} } = service.metadata;
  const isRepeated = address !== undefined && listAt(service, 'spec', 'clusterIPs').includes(address);
  const isExport = (uid ?? resourceVersion) !== undefined || isRepeated;
  return address === 'None' || !isExport || annotations[LAST_APPLIED]?.includes(`"clusterIP":"${address}"`) === true;
}

function specWithout(object: KubeObject, keys: readonly string[]): KubeObject {
  const spec = without(object['spec'] as JsonObject | undefined, keys);
  return { ...object, ...(spec && { spec }) };
}

/** undefined when nothing is left. */
function without<V extends Json>(
  record: Readonly<Record<string, V>> | undefined,
  keys: readonly string[],
): Record<string, V> | undefined {
  const kept = Object.entries(record ?? {}).filter(([key]) => !keys.includes(key));
  return kept.length > 0 ? Object.fromEntries(kept) : undefined;
}
