import { isJsonObject, type JsonObject } from '../model/json.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { operatorOfVolume, writtenBackOf, type WrittenBack } from './deployed.ts';
import { exactTextAt, fieldOf, listAt, textAt, textsAt } from './fields.ts';
import { bytesOf } from './quantity.ts';
import { IN_TREE_EBS, inTreeSourceOf, isEbs, normaliseHandle } from './volume-handle.ts';
import { classNameOf } from './class-name.ts';

/** A PersistentVolume, as far as recovery looks at it. Nothing here is guessed: what the object does not say is absent. */
export interface PvFacts {
  readonly name: string;
  readonly uid: string;
  readonly phase: string;
  /** Since when, as the API says it: of a Released one, when its claim ended. */
  readonly phaseSince?: string;
  /** Why it is Failed, as its status says. */
  readonly failure?: string;
  readonly policy: string;
  readonly driver?: string;
  /** Normalised, so that two objects over one volume compare equal. */
  readonly handle?: string;
  /** `server=nas share=/a`: where its CSI driver looks for the data, if its attributes say that. */
  readonly address?: string;
  /** The selector of a claim goes by them. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly zone?: string;
  /** Where it does not say its zone as today's schedulers read it: its node affinity as it stands, null where it has none. */
  readonly unsaidZone?: { readonly affinity: JsonObject | null };
  /** The one node that has it, of a local disk. */
  readonly node?: string;
  /** What it asks of a node: one of these terms, as they stand on it. Absent for an EBS volume that asks only for its `zone`. */
  readonly nodeTerms?: readonly unknown[];
  readonly fsType?: string;
  /** From 1. Absent: the whole disk. */
  readonly partition?: number;
  readonly volumeMode?: string;
  /** `""`: no class. */
  readonly storageClass: string;
  readonly attributesClass?: string;
  readonly capacity?: string;
  readonly capacityBytes?: number;
  readonly accessModes: readonly string[];
  readonly claim?: ClaimRefFacts;
  readonly createdAt?: string;
  readonly terminating: boolean;
  readonly finalizers: readonly string[];
  /** Of a claim that drctl deletes and makes again on this volume. */
  readonly claimMarks?: ClaimMarks;
  /** The claim, with its namespace, from which `from` of `pv/rebind` has taken it. */
  readonly movedFrom?: string;
  /** The backup out of which Velero has made it, as its label says. */
  readonly restoredFrom?: string;
  /** What the annotation of that name says, where it is there. */
  readonly boundByController?: string;
  /** Its manifest does not say Retain, or nobody can tell, and somebody applies it again. */
  readonly writtenBack?: WrittenBack;
  /** Its `claimRef` is gone, or names a claim that is on another disk now: `withOwners` has taken its `claim` from the tags of its disk. */
  readonly isFreed?: true;
  /** An operator that writes to it, and may set its policy. */
  readonly operator?: string;
}

export interface ClaimMarks {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The annotation of a volume that holds them, as JSON. */
export const CLAIM_MARKS = 'drctl/claim-marks';

export const MOVED_FROM = 'drctl/moved-from';

/** Stands before the earlier name of a claim, where that is given in the place of a volume. */
export const OF_CLAIM = 'the volume of claim ';

export interface ClaimRefFacts {
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
}

export const BOUND_BY_CONTROLLER = 'pv.kubernetes.io/bound-by-controller';
/** EBS writes the first since driver v1.33, the second before that; the last is the in-tree plug-in's (fact 47). */
export const ZONE_KEY = 'topology.kubernetes.io/zone';
const HOST_KEY = 'kubernetes.io/hostname';
/** Cloud controllers wrote it on nodes for years, and some still do. */
export const OLD_ZONE_KEY = 'failure-domain.beta.kubernetes.io/zone';
export const ZONE_KEYS = [ZONE_KEY, 'topology.ebs.csi.aws.com/zone', OLD_ZONE_KEY];

export function pvFactsOf(pv: KubeObject): PvFacts {
  const capacity = textAt(pv, 'spec', 'capacity', 'storage');
  const source = { ...layoutOf(pv), ...sourceOf(pv) };
  const nodeTerms = listAt(pv, 'spec', 'nodeAffinity', 'required', 'nodeSelectorTerms');
  const optional = {
    ...source,
    address: addressOf(pv),
    labels: pv.metadata.labels,
    movedFrom: pv.metadata.annotations?.[MOVED_FROM],
    restoredFrom: pv.metadata.labels?.['velero.io/backup-name'],
    unsaidZone: isEbs(source.driver ?? '') ? unsaidZoneIn(pv) : undefined,
    zone: zoneOf(pv),
    node: affinityOf(pv, [HOST_KEY]),
    nodeTerms: nodeTerms.length === 0 || (isEbs(source.driver ?? '') && isOneZone(nodeTerms)) ? undefined : nodeTerms,
    volumeMode: textAt(pv, 'spec', 'volumeMode'),
    attributesClass: textAt(pv, 'spec', 'volumeAttributesClassName'),
    capacity,
    capacityBytes: capacity === undefined ? undefined : bytesOf(capacity),
    claim: claimRefOf(pv),
    createdAt: pv.metadata.creationTimestamp,
    failure: textAt(pv, 'status', 'message'),
    phaseSince: textAt(pv, 'status', 'lastPhaseTransitionTime'),
    claimMarks: claimMarksOf(pv.metadata.annotations?.[CLAIM_MARKS]),
    boundByController: pv.metadata.annotations?.[BOUND_BY_CONTROLLER],
    writtenBack: writtenBackOf(pv),
    operator: operatorOfVolume(pv),
  };
  return {
    name: pv.metadata.name,
    uid: pv.metadata.uid ?? '',
    phase: textAt(pv, 'status', 'phase') ?? 'Pending',
    policy: textAt(pv, 'spec', 'persistentVolumeReclaimPolicy') ?? 'Retain',
    storageClass: classNameOf(pv) ?? '',
    accessModes: textsAt(pv, 'spec', 'accessModes'),
    terminating: pv.metadata.deletionTimestamp !== undefined,
    finalizers: pv.metadata.finalizers ?? [],
    ...definedOf(optional),
  };
}

/** Drivers of NFS, SMB, iSCSI, Ceph and object stores find a volume by such attributes. Its handle may be any name. */
const ADDRESS =
  /^(?:server|share|shareName|source|subDir|(?:root)?path|(?:target)?portal|iqn|lun|clusterID|pool|imageName|fsName|bucket(?:Name)?|containerName|folderName|storageAccount|prefix|ip|volume)$/i;

function addressOf(pv: KubeObject): string | undefined {
  const attributes = fieldOf(pv, 'spec', 'csi', 'volumeAttributes');
  const keys = Object.keys(attributes ?? {}).filter((key) => ADDRESS.test(key));
  return (
    keys
      .toSorted()
      .map((key) => `${key}=${exactTextAt(attributes, key) ?? ''}`)
      .join(' ') || undefined
  );
}

/** Drops the members that are undefined, so that facts survive JSON unchanged. */
export function definedOf<T extends object>(value: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  // it runs for each volume at each look, so it makes no lists
  const defined: Partial<T> = {};
  for (const key in value) if (value[key] !== undefined) defined[key] = value[key];
  return defined as { [K in keyof T]?: Exclude<T[K], undefined> };
}

function sourceOf(pv: KubeObject): { driver?: string; handle?: string; fsType?: string } {
  const driver = textAt(pv, 'spec', 'csi', 'driver');
  const handle = textAt(pv, 'spec', 'csi', 'volumeHandle');
  if (driver !== undefined && handle !== undefined) {
    const fsType = fileSystemOf(driver, textAt(pv, 'spec', 'csi', 'fsType'));
    return { driver, handle: normaliseHandle(driver, handle), ...(fsType !== undefined && { fsType }) };
  }
  const inTree = textAt(pv, 'spec', 'awsElasticBlockStore', 'volumeID');
  if (inTree === undefined) return inTreeSourceOf(pv['spec'], machineOf(pv)) ?? {};
  const fsType = fileSystemOf(IN_TREE_EBS, textAt(pv, 'spec', 'awsElasticBlockStore', 'fsType'));
  return {
    driver: IN_TREE_EBS,
    handle: normaliseHandle(IN_TREE_EBS, inTree),
    ...(fsType !== undefined && { fsType }),
  };
}

/** In-tree sources all have these fields under the same names. The CSI drivers of EBS and GCE read `partition` from the attributes. */
function layoutOf({ spec }: KubeObject): Pick<PvFacts, 'fsType' | 'partition'> {
  const sources: unknown[] = Object.values(spec ?? {});
  const find = (...path: string[]) => sources.map((one) => fieldOf(one, ...path)).find(Boolean);
  const [fsType, partition] = [find('fsType'), Number(find('partition') ?? find('volumeAttributes', 'partition'))];
  return { ...(typeof fsType === 'string' && { fsType }), ...(partition > 0 && { partition }) };
}

/** An EBS volume without fsType is ext4 on the node (fact 48). */
function fileSystemOf(driver: string, fsType: string | undefined): string | undefined {
  return fsType ?? (isEbs(driver) ? 'ext4' : undefined);
}

function isOneZone([term, ...others]: readonly unknown[]): boolean {
  const [asked, ...more] = listAt(term, 'matchExpressions');
  const isZone = ZONE_KEYS.includes(textAt(asked, 'key') ?? '') && textAt(asked, 'operator') === 'In';
  return isZone && listAt(asked, 'values').length === 1 && others.length + more.length === 0;
}

/** The one value that its node affinity asks for, under any of these labels. */
function affinityOf(pv: KubeObject, keys: readonly string[]): string | undefined {
  for (const term of listAt(pv, 'spec', 'nodeAffinity', 'required', 'nodeSelectorTerms')) {
    for (const expression of listAt(term, 'matchExpressions')) {
      const values = textsAt(expression, 'values');
      if (keys.includes(textAt(expression, 'key') ?? '') && values.length === 1) return values[0];
    }
  }
  return undefined;
}

/** A provisioner may pin a local volume by a label of its own, such as `openebs.io/nodeid`. */
function machineOf(pv: KubeObject): string | undefined {
  const all = listAt(pv, 'spec', 'nodeAffinity', 'required', 'nodeSelectorTerms', 0, 'matchExpressions');
  const keys = all.flatMap((one) => textAt(one, 'key') ?? []).filter((key) => !key.includes('kubernetes.io/'));
  return (
    affinityOf(pv, [HOST_KEY]) ??
    (keys
      .toSorted()
      .flatMap((key) => affinityOf(pv, [key]) ?? [])
      .join(',') ||
      undefined)
  );
}

function zoneOf(pv: KubeObject): string | undefined {
  const said = affinityOf(pv, ZONE_KEYS);
  if (said !== undefined) return said;
  const inTree = textAt(pv, 'spec', 'awsElasticBlockStore', 'volumeID');
  const zone = inTree === undefined ? undefined : /^aws:\/\/([^/]+)\//.exec(inTree)?.[1];
  return zone ?? pv.metadata.labels?.['topology.kubernetes.io/zone'];
}

/** Somebody may have changed it by hand: what cannot be read is no mark. */
function claimMarksOf(text: string | undefined): ClaimMarks | undefined {
  if (text === undefined) return undefined;
  try {
    const marks: unknown = JSON.parse(text);
    return typeof marks === 'object' && marks !== null ? marks : undefined;
  } catch {
    return undefined;
  }
}

function unsaidZoneIn(pv: KubeObject): PvFacts['unsaidZone'] {
  // the scheduler also goes by labels of the volume, which the in-tree plug-in wrote (its plug-in VolumeZone)
  const { labels = {} } = pv.metadata;
  const isLabelled = labels[ZONE_KEY] !== undefined || labels[OLD_ZONE_KEY] !== undefined;
  const affinity = fieldOf(pv, 'spec', 'nodeAffinity');
  if (!isJsonObject(affinity)) return isLabelled ? undefined : { affinity: null };
  return JSON.stringify(affinity).includes(`"${OLD_ZONE_KEY}"`) ? { affinity } : undefined;
}

function claimRefOf(pv: KubeObject): ClaimRefFacts | undefined {
  const namespace = textAt(fieldOf(pv, 'spec', 'claimRef'), 'namespace');
  const name = textAt(pv, 'spec', 'claimRef', 'name');
  if (namespace === undefined || name === undefined) return undefined;
  const uid = textAt(pv, 'spec', 'claimRef', 'uid');
  const resourceVersion = textAt(pv, 'spec', 'claimRef', 'resourceVersion');
  return {
    namespace,
    name,
    ...(uid !== undefined && { uid }),
    ...(resourceVersion !== undefined && { resourceVersion }),
  };
}
