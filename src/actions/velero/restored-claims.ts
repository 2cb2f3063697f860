import { backupLabelOf } from '../../inventory/backup-label.ts';
import { type ClaimFacts, claimFactsOf } from '../../inventory/claim.ts';
import { type FileRestore, fileRestoresIn, isFilled } from '../../inventory/file-restores.ts';
import { isFromSource } from '../../inventory/new-volumes.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf, namesOfVolume } from '../../inventory/volume-handle.ts';
import { ownsClaim, setFactsOf } from '../../inventory/workloads.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject, KubeReader, ReadWorld } from '../../ports/read-world.ts';
import { isGone, knownVolumes } from './survivors.ts';

/** What became of a claim whose data was to come back. */
export interface RestoredClaim {
  readonly name: string;
  /**
   * `restored`: its volume came out of a backup, or is the one that it had. `waiting`: it has no volume. `empty`: its volume was made anew.
   * `gone`: its volume has no disk any more, or one that has failed. `older`: it was there before the disaster.
   */
  readonly state: 'restored' | 'waiting' | 'empty' | 'gone' | 'older';
  /** The backup out of which Velero has made it, as its label says: at most 63 characters. */
  readonly backup?: string | undefined;
  /** It names a PersistentVolume that is not there. A restore that fails at a volume still makes its claim, which waits for ever. */
  readonly namesNothing?: boolean;
  /** Of its volume: the name of the PersistentVolume, its handle, and the snapshot that it was made from. */
  readonly on?: readonly string[];
}

const RESTORE = 'velero.io/restore-name';

/** The claims among the expected objects, and those of expected StatefulSets. One that is not there is missed by name. */
export async function restoredClaims(
  expected: readonly KubeObject[],
  namespace: string,
  world: ReadWorld,
  { endpoint, impactAt }: Pick<Situation, 'endpoint' | 'impactAt'>,
): Promise<RestoredClaim[]> {
  const kube = world.kube(endpoint);
  const named = new Set(expected.flatMap((one) => (one.kind === 'PersistentVolumeClaim' ? [one.metadata.name] : [])));
  const sets = expected.filter(({ kind }) => kind === 'StatefulSet').map(setFactsOf);
  if (named.size + sets.length === 0) return [];
  const all = await kube.facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf);
  const claims = all.filter(({ name }) => named.has(name) || sets.some((set) => ownsClaim(set, name)));
  const [volumes, files] = await Promise.all([volumesOf(claims, kube), fileRestoresIn(kube)]);
  const disks = await knownVolumes([...volumes.values()].map(({ pv }) => pv), world); // prettier-ignore
  return claims.map((claim) => ({
    name: claim.name,
    backup: backupLabelOf(claim, volumes.get(claim.volumeName ?? '')?.pv, impactAt),
    namesNothing: claim.volumeName !== undefined && !volumes.has(claim.volumeName),
    on: namesOf(volumes.get(claim.volumeName ?? '')?.pv, disks),
    state: stateOf(claim, volumes.get(claim.volumeName ?? ''), { disks, files, impactAt }),
  }));
}

/** For each expected StatefulSet that has a template for claims, and none of these claims: what is missing, in words. */
export function claimlessSets(expected: readonly KubeObject[], claims: readonly RestoredClaim[]): string[] {
  return expected
    .filter(({ kind }) => kind === 'StatefulSet')
    .map(setFactsOf)
    .filter((set) => set.templates.length > 0 && !claims.some(({ name }) => ownsClaim({ ...set, mounts: [] }, name)))
    .map(({ name }) => `a claim of StatefulSet ${name}`);
}

function namesOf(pv: PvFacts | undefined, disks: Known['disks']): string[] {
  const snapshot = disks?.get(pv?.handle ?? '')?.snapshotId;
  return [...(pv ? namesOfVolume(pv) : []), ...(snapshot === undefined ? [] : [snapshot])];
}

interface Volume {
  readonly pv: PvFacts;
  /** Velero has made it. */
  readonly isMade: boolean;
}

async function volumesOf(claims: readonly ClaimFacts[], kube: KubeReader): Promise<Map<string, Volume>> {
  const wanted = new Set(claims.map(({ volumeName }) => volumeName));
  const all = await kube.facts('v1', 'PersistentVolume', {}, (one): Volume | undefined =>
    wanted.has(one.metadata.name)
      ? { pv: pvFactsOf(one), isMade: one.metadata.labels?.[RESTORE] !== undefined }
      : undefined,
  );
  return new Map(all.flatMap((one) => (one ? [[one.pv.name, one]] : [])));
}

interface Known {
  /** undefined: nobody can be asked about disks. */
  readonly disks: ReadonlyMap<string, CloudVolume> | undefined;
  readonly files: readonly FileRestore[];
  readonly impactAt: string | undefined;
}

function stateOf(claim: ClaimFacts, volume: Volume | undefined, known: Known): RestoredClaim['state'] {
  const { disks, files, impactAt = '' } = known;
  const isOld = (at = ''): boolean => Date.parse(at) < Date.parse(impactAt);
  // whatever it was made from long ago
  if (isOld(claim.createdAt)) return 'older';
  const id = ec2VolumeIdOf(volume?.pv.handle);
  const disk = id === undefined ? undefined : disks?.get(id);
  if (disks && id !== undefined && (isGone(disk) || disk.state === 'error')) return 'gone';
  if (disk?.state === 'creating') return 'waiting';
  // a snapshot fills the volume once it is made, which may wait for a pod
  if (volume ? isFromSource(claim, volume.pv) : claim.dataSource !== undefined) return 'restored';
  if (!volume || claim.phase !== 'Bound') return 'waiting';
  const { pv, isMade } = volume;
  if (isMade || isOld(disk?.createTime ?? pv.createdAt)) return 'restored';
  return claim.restoredBy !== undefined && isFilled(claim, files, pv.createdAt ?? '') ? 'restored' : 'empty';
}
