import type { JsonObject } from '../model/json.ts';
import type { CloudVolume } from '../ports/disks.ts';
import { isMadeAfter } from './lately.ts';
import type { PvFacts } from './persistent-volume.ts';
import type { AttachmentFacts } from './survey.ts';
import { namesOfVolume } from './volume-handle.ts';

/** A dump shows that a claim was on a PersistentVolume. */
export interface Use {
  /** `namespace/name`. */
  readonly claim: string;
  readonly volume: string;
  /** Undefined where only the claim was dumped. */
  readonly handle: string | undefined;
  /** Only a snapshot tells of it. No dump has its PersistentVolume, so `volume` is its handle. */
  readonly isBare?: true;
  /** In ms since 1970. The claim may have stayed there for longer. Infinity where the manifest has no times: it may be the latest. */
  readonly at: number;
}

/** All that the manifests show of the time before the incident start. */
export type Uses = Readonly<
  Record<'byClaim' | 'byVolume' | 'byHandle', ReadonlyMap<string | undefined, readonly Use[]>>
> & {
  /** By handle: `Block`, or the type of its filesystem, where a dump says it. */
  readonly formats: ReadonlyMap<string | undefined, string | undefined>;
};

/** A claim that should be there again, with what its manifest asks for, as far as there is one. */
export interface ExpectedClaim {
  readonly namespace: string;
  readonly name: string;
  /** Absent: the manifest names none, or there is no manifest. */
  readonly storageClass?: string;
  readonly request?: string;
  readonly volumeMode?: string;
  readonly accessModes?: readonly string[];
  /** The selector and the data source of its manifest. No apply can add them later. */
  readonly origin?: JsonObject;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  /** The PersistentVolume that a dump of the claim names: it was on that. */
  readonly wasOn?: string;
  /** The PersistentVolume that the manifests give the claim. Not from a dump of after the incident start. */
  readonly dumpedOn?: string;
  /** RFC 3339: when it was made, where its manifest is a dump. */
  readonly madeAt?: string;
  readonly uses?: Uses;
  /** All PersistentVolumes of the manifests, by their names. */
  readonly dumps?: ReadonlyMap<string, PvFacts>;
  /** PersistentVolumes of the manifests that name no claim, and that no claim names. */
  readonly unpaired?: readonly string[];
  /** Where two volumes answer to the claim: the one that a person chose, as EC2 id, handle or PV name. */
  readonly chosen?: string;
  /** Its earlier name, with the namespace, by which that volume was chosen. */
  readonly from?: string;
}

/**
 * How sure it is that a volume is a claim's own. Only `certain` and `chosen` are ever acted upon; a `new` one is kept. `gone`: EC2
 * does not have its disk any more. `unseen`: no cloud was asked about it.
 */
export type Certainty = 'certain' | 'chosen' | 'contested' | 'none' | 'new' | 'gone' | 'unseen';

/** One volume that answers to a claim: by a PV's claimRef, or by the tags that EC2 keeps of the claim it was made for. */
export interface Candidate {
  readonly pv?: PvFacts;
  readonly cloud?: CloudVolume;
  /** Where another claim's PersistentVolume is on it, or several: the first. */
  readonly under?: PvFacts;
  readonly attachments: readonly AttachmentFacts[];
}

/**
 * Whether a person means this one: by EC2 id, by handle or name of its PersistentVolume, or by the snapshot that it was made from. A copy is no
 * longer that snapshot if another claim has it, or if it is from before the incident start: somebody may have written to it.
 */
export function isNamed(
  { pv, cloud, under }: Pick<Candidate, 'pv' | 'cloud' | 'under'>,
  chosen: string | undefined,
  impactAt?: string,
): boolean {
  const isUsed = under?.claim !== undefined || (impactAt !== undefined && !isMadeAfter(cloud?.createTime, impactAt));
  const names = [...(pv ? namesOfVolume(pv) : []), cloud?.id, isUsed ? undefined : cloud?.snapshotId];
  return chosen !== undefined && names.includes(chosen);
}

export type OwnVolume = Candidate & { readonly pv: PvFacts };

/** What to do about claims that somebody made again before the volumes were pointed back: stop and ask, or swap them. */
export type NewClaims = 'ask' | 'replace';

/** One reason not to give a volume to a claim. `code` is stable: an override names it. */
export interface Problem {
  readonly code: ProblemCode;
  readonly text: string;
  /** What to type about this one, where more is known than its kind tells. */
  readonly next?: readonly string[];
  /** Of `dead-node` and `gone-node`: the one that holds the volume there. */
  readonly attachment?: AttachmentFacts;
}

export type ProblemCode =
  | 'no-volume'
  | 'two-volumes'
  | 'held'
  | 'two-claims'
  | 'no-pv'
  | 'shared-handle'
  | 'terminating'
  | 'failed'
  | 'volume-gone'
  | 'cannot-see-volume'
  | 'owner'
  | 'outdated'
  | 'size'
  | 'zone'
  | 'no-node'
  | 'volume-mode'
  | 'access-modes'
  | 'class'
  | 'attached-elsewhere'
  | 'dead-node'
  | 'gone-node'
  | 'node-folder'
  | 'new-claim'
  | 'in-use'
  | 'refused';

/** A volume, a disk or a snapshot of a claim that nothing asks for. A claim may have had that name before. */
export interface UnaskedData {
  /** The name of that claim. */
  readonly was: string;
  readonly kind: 'volume' | 'disk' | 'snapshot';
  /** What `--choose` takes. */
  readonly id: string;
  /** The EC2 volume, or the PersistentVolume where there is none. It stays when a step makes or moves the PersistentVolume. */
  readonly disk: string;
  /** Of its PersistentVolume. */
  readonly handle?: string | undefined;
  /** RFC 3339. */
  readonly madeAt: string;
  readonly cluster?: string | undefined;
  /** That claim is still Bound to it. */
  readonly isHeld?: boolean;
  /** Why it may not have the last data of that claim, as one phrase. */
  readonly doubt?: string | undefined;
}
