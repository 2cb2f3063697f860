import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, listAt, textAt, textsAt } from './fields.ts';
import { definedOf, ZONE_KEYS } from './persistent-volume.ts';

/** A StorageClass, as far as it says how its volumes are used. */
export interface ClassFacts {
  readonly name: string;
  readonly provisioner: string;
  /** Absent: the driver's own choice, which for EBS is ext4 (fact 48). */
  readonly fsType?: string;
  readonly mountOptions: readonly string[];
  /** It asks the EBS driver for encrypted disks. */
  readonly isEncrypted?: true;
  /** Claims that name no class get it. */
  readonly isDefault: boolean;
  /** RFC 3339. */
  readonly createdAt?: string;
  /** The only zones in which its disks are made (`allowedTopologies`). Absent: any. */
  readonly zones?: readonly string[];
}

const DEFAULT = 'storageclass.kubernetes.io/is-default-class';
/** As the provisioner reads them; the bare ones are older (external-provisioner, controller.go). */
const FS_TYPE = ['csi.storage.k8s.io/fstype', 'fstype'];

export function classFactsOf(object: KubeObject): ClassFacts {
  const parameters = Object.entries(fieldOf(object, 'parameters') ?? {});
  const fsType: unknown = parameters.find(([key]) => FS_TYPE.includes(key.toLowerCase()))?.[1];
  const terms = listAt(object, 'allowedTopologies').map((term) =>
    listAt(term, 'matchLabelExpressions')
      .filter((one) => ZONE_KEYS.includes(textAt(one, 'key') ?? ''))
      .flatMap((one) => textsAt(one, 'values')),
  );
  // one term that holds is enough, so a term without a zone allows all zones
  const isLimited = terms.length > 0 && terms.every((zones) => zones.length > 0);
  return {
    ...(isLimited && { zones: terms.flat() }),
    ...(parameters.some(([key, value]) => key.toLowerCase() === 'encrypted' && value === 'true') && {
      isEncrypted: true,
    }),
    name: object.metadata.name,
    provisioner: textAt(object, 'provisioner') ?? '',
    mountOptions: textsAt(object, 'mountOptions'),
    isDefault: object.metadata.annotations?.[DEFAULT] === 'true',
    ...definedOf({
      fsType: typeof fsType === 'string' && fsType !== '' ? fsType : undefined,
      createdAt: object.metadata.creationTimestamp,
    }),
  };
}

/**
 * The class that a claim names, or the default one where it names none. Of several defaults Kubernetes takes the newest, and then the first
 * by name (kubernetes pkg/volume/util/storageclass.go, `GetDefaultClass`).
 */
export function classOf(named: string | undefined, classes: readonly ClassFacts[]): ClassFacts | undefined {
  if (named !== undefined) return classes.find(({ name }) => name === named);
  return classes
    .filter(({ isDefault }) => isDefault)
    .toSorted((a, b) => (b.createdAt ?? '').localeCompare(a.createdAt ?? '') || (a.name < b.name ? -1 : 1))[0];
}
