import { HOUR, isMadeAfter, SECOND } from './lately.ts';
import type { Candidate, ExpectedClaim, NewClaims, OwnVolume, Problem } from './candidate.ts';
import type { CloudVolume } from '../ports/disks.ts';
import type { ClaimFacts } from './claim.ts';
import { BOUND_BY_CONTROLLER, type PvFacts } from './persistent-volume.ts';
import { isProvisioned } from './provisioned.ts';
import { csiDriverOf } from './volume-handle.ts';
import { isMadeForWorkClaim } from './work-disks.ts';

interface When {
  readonly impactAt?: string;
}

/**
 * Whether this is an empty volume, made after the incident start and from no snapshot for a claim that was created too early
 * (fact 4). Only EC2 knows when the volume was made. The PV object may be younger, because somebody created it again. A clone counts too, since
 * its original may be empty. See `isClone`.
 */
export function isNewer({ cloud }: Candidate, { impactAt }: When): boolean {
  if (!cloud || impactAt === undefined || cloud.snapshotId !== undefined) return false;
  return isMadeAfter(cloud.createTime, impactAt);
}

/** A clone may have any data. So drctl neither takes a new one nor gives it up, unless a person has chosen. */
export function isClone({ cloud }: Candidate): boolean {
  return cloud?.clonedFrom !== undefined;
}

/**
 * Where no cloud is asked, there is only the age of the PersistentVolume, which may have been made again over an old disk. So this counts only
 * where a person has said which other volume is right.
 */
export function isYounger({ pv, cloud }: Candidate, { impactAt }: When): boolean {
  return !cloud && isMadeAfter(pv?.createdAt, impactAt);
}

/**
 * Who gave the claim a volume that was reserved for no claim: Kubernetes, because they fit, or somebody who wrote its name into the claim.
 * Without an owner in the tags of its disk, the cluster does not say whose data is on it. Each of the two bears a mark where it did not name
 * the other (kubernetes: pkg/controller/volume/persistentvolume/pv_controller.go, bindVolumeToClaim and bindClaimToVolume).
 *
 * @returns Undefined where the volume was not free. Also where a backup has named it, or where it was made together with the claim.
 */
export function pickerOf(
  { annotations, restoredBy }: Pick<ClaimFacts, 'annotations' | 'restoredBy'>,
  { pv, cloud }: Pick<OwnVolume, 'pv'> & { readonly cloud: CloudVolume | undefined },
  impactAt: string | undefined,
): 'Kubernetes' | 'somebody' | undefined {
  if (pv.boundByController === undefined || (cloud?.madeFor.name !== undefined && !isMadeForWorkClaim(cloud)))
    return undefined;
  if (annotations[BOUND_BY_CONTROLLER] !== undefined) return 'Kubernetes';
  return restoredBy !== undefined || impactAt === undefined || isMadeAfter(pv.createdAt, impactAt)
    ? undefined
    : 'somebody';
}

/** Made after the incident start, from a snapshot: what a recovery brought back itself. It is in use, and its data is in that snapshot. */
export function isRestored({ snapshotId, createTime }: CloudVolume, { impactAt }: When): boolean {
  return snapshotId !== undefined && isMadeAfter(createTime, impactAt);
}

interface Question extends When {
  /** When the last volume of the namespace was released: the disaster, where nobody said when it began. */
  readonly releasedLast?: string;
  readonly claim: ExpectedClaim;
  readonly candidates: readonly Candidate[];
  readonly setAside: readonly Candidate[];
  readonly mode: NewClaims;
  readonly newer?: OwnVolume;
}

/** Why a live claim on another volume is not simply swapped, or not believed where it is. */
export function newClaimProblems(own: OwnVolume, live: ClaimFacts | undefined, question: Question): Problem[] {
  const early = releasedEarlier(own, question);
  const { pv, cloud } = own;
  const { claim, impactAt, newer } = question;
  const unseen = unseenProblem(own, live, question);
  const isNew = claim.chosen === undefined && isNewer(own, question);
  if (early.length > 0 || (!isNew && !unseen && (!live || live.terminating))) return early;
  const name = `${claim.namespace}/${claim.name}`;
  if (live?.volumeName !== undefined && !live.terminating && live.volumeName !== pv.name && !newer) {
    const text = isWaiting(live)
      ? `claim ${name} asks for ${live.volumeName}, not for its own ${pv.name}, and was never bound: nothing is on it`
      : `claim ${name} is on ${live.volumeName}, and should be on ${pv.name}: ${whyNotSwapped(live, question)}`;
    return [{ code: 'new-claim', text }];
  }
  const picked = pickedProblem(own, live, question) ?? unseen;
  if (picked) return [picked];
  const restore = live?.volumeName === pv.name ? live.restoredBy : undefined;
  const verdict = newVerdict(own, restore);
  if (isNew)
    return [
      {
        code: 'new-claim',
        text: `${pv.name} (${cloud?.id ?? '?'}) was made at ${cloud?.createTime ?? '?'}, after the incident start at ${impactAt ?? '?'}: ${verdict}, say so with --choose`,
      },
    ];
  return [];
}

function newVerdict({ cloud }: OwnVolume, restore: string | undefined): string {
  if (cloud?.clonedFrom !== undefined) return `it is a clone of ${cloud.clonedFrom}. If that had the data`;
  return restore === undefined
    ? 'not the volume with the data; if it is right after all'
    : `it has old data only if restore ${restore} of Velero has filled it. That restore may have failed half way, so look at the data. If it is whole`;
}

/** Unless the manifests say that it was on this very volume. */
function pickedProblem(
  { pv, cloud }: OwnVolume,
  live: ClaimFacts | undefined,
  { claim, impactAt }: Question,
): Problem | undefined {
  const said = claim.dumpedOn;
  if (claim.chosen !== undefined || said === pv.name) return undefined;
  const isNew = live && !live.terminating && isMadeAfter(live.createdAt, impactAt);
  // a claim that still waits has been given nothing: the volume names the earlier claim of its name
  const isGiven = live?.volumeName === pv.name || live?.uid === pv.claim?.uid;
  const picker = isNew && isGiven && pickerOf(live, { pv, cloud }, impactAt);
  if (!picker) return undefined;
  const name = `${claim.namespace}/${claim.name}`;
  const text = `claim ${name} was made after the incident start, and ${picker} gave it ${pv.name}, a volume that was free`;
  if (said === undefined)
    return {
      code: 'new-claim',
      text: `${text}: nothing says whose data is on it`,
      next: [`look into it. If it is right: --choose ${name}=${pv.name}`, `if another one is: --choose ${name}=VOLUME`],
    };
  return {
    code: 'new-claim',
    text: `${text}: the manifests say ${said}`,
    next: [
      `to put it on ${said}: --choose ${name}=${said}`,
      `if ${pv.name} is right after all: --choose ${name}=${pv.name}`,
    ],
  };
}

/** No cloud tells whether a new volume is empty. So a person is asked before users write to it, and may give up what the claim had. */
function unseenProblem(own: OwnVolume, live: ClaimFacts | undefined, question: Question): Problem | undefined {
  const { namespace, name, chosen, dumps, unpaired = [] } = question.claim;
  const isFilled = live?.uid === own.pv.claim?.uid && (live?.restoredBy ?? live?.dataSource) !== undefined;
  if (!isYounger(own, question) || !isProvisioned(own.pv) || isFilled || chosen !== undefined) return undefined;
  const { name: pv, handle } = own.pv;
  const dump = dumps?.get(pv);
  if (dump?.createdAt !== undefined && dump.handle === handle && !isMadeAfter(dump.createdAt, question.impactAt))
    return {
      code: 'no-volume',
      text: `somebody has made ${pv} of claim ${namespace}/${name} again since the incident start. The manifests have that volume from ${dump.createdAt}, on the same storage`,
    };
  const other =
    unpaired[0] === undefined
      ? 'drctl has found no older volume for a claim of that name'
      : `The manifests have ${unpaired[0]}, which is for no claim`;
  return {
    code: 'no-volume',
    text: `${own.pv.name} was made for claim ${namespace}/${name} after the incident start, and may be empty. ${other}`,
  };
}

/** Made with the name of a volume that it never got. */
export function isWaiting({ phase, volumeName }: ClaimFacts): boolean {
  return phase === 'Pending' && volumeName !== undefined;
}

/**
 * A volume that was in use until the disaster was released by it, not before. One that was released earlier may be left from an earlier
 * deletion. If the time of the incident start is wrong, the newer volume may be the one with the data.
 */
function releasedEarlier({ pv }: OwnVolume, { claim, setAside, impactAt, releasedLast }: Question): Problem[] {
  const end = impactAt ?? releasedLast;
  if (end === undefined || pv.phase === 'Bound' || claim.chosen !== undefined) return [];
  // where nothing else answers to the claim, the time that a person gave may well be a little late
  const isAlone = setAside.length === 0 && (claim.dumpedOn ?? pv.name) === pv.name;
  const tolerance = isAlone || impactAt === undefined ? HOUR : SECOND;
  if (pv.phaseSince === undefined || Date.parse(pv.phaseSince) + tolerance >= Date.parse(end)) return [];
  if (impactAt === undefined) {
    const early = `${pv.name} is ${pv.phase} since ${pv.phaseSince}, and others of its namespace only since ${end}: an earlier deletion may have left it. Say when the disaster began (--incident-start), or name it with --choose`;
    return [{ code: 'new-claim', text: early }];
  }
  const text = `${pv.name} is ${pv.phase} since ${pv.phaseSince}, before the incident start at ${impactAt}: it was not in use when the disaster began. If it began earlier, begin a new run with that --incident-start; if it is right, name it with --choose`;
  return [{ code: 'new-claim', text }];
}

function whyNotSwapped(live: ClaimFacts, question: Question): string {
  const { candidates, setAside, mode, impactAt } = question;
  if (mode === 'ask')
    return 'a new claim; "newClaims: replace" in the step, and a budget for it, give it its own volume back';
  if (impactAt === undefined)
    return 'say when the disaster began (--incident-start): only then is it known which of them came too late';
  const on = [...candidates, ...setAside].find(({ pv }) => pv?.name === live.volumeName);
  if (!on) return `no PersistentVolume of that name is bound to it, so nothing proves what would be given up`;
  if (!on.cloud) return `no cloud shows the disk of ${live.volumeName ?? ''}`;
  if (on.cloud.snapshotId !== undefined)
    return `${on.cloud.id} was made from snapshot ${on.cloud.snapshotId}: somebody restored it, it is not empty`;
  const made = `${on.cloud.id} was made at ${on.cloud.createTime}`;
  if (isNewer(on, question)) return `${made}, but its PersistentVolume is bound to another claim than this one`;
  return question.claim.chosen !== undefined
    ? `${made}, before the incident start at ${impactAt}: it may hold the old data, so drctl does not delete its claim`
    : `${made}, before the incident start at ${impactAt}: it may hold the old data. If the incident began earlier, abort this run, and run again with that --incident-start`;
}

/** Only a CSI driver reads the `dataSource` of a claim. Any other provisioner makes an empty volume (kubernetes#96225). */
export function isFromSource(
  { dataSource }: Pick<ClaimFacts, 'dataSource'>,
  { driver }: Pick<PvFacts, 'driver'>,
): boolean {
  return dataSource !== undefined && csiDriverOf(driver) !== undefined;
}
