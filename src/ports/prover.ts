import type { Contexts } from '../model/in-context.ts';
import type { ObjectRef } from '../model/object-ref.ts';
import type { ExpectedObject, Finding, RecoveredPlace } from '../model/proof.ts';
import type { OwnCluster } from '../model/target.ts';
import type { VolumeBefore } from '../model/volume-before.ts';
import type { VolumesFlags } from '../model/volumes-command.ts';
import type { ReadWorld } from './read-world.ts';

/** A claim of which the plan said that a Change may delete it. */
export interface EndangeredClaim {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** What a run was to bring back. */
export interface Recovered {
  readonly places: readonly RecoveredPlace[];
  /** Files and directories whose manifests say how it was. */
  readonly manifests: readonly string[];
  /** RFC 3339: volumes made since then began empty, but for restored ones. */
  readonly since?: string;
  /** RFC 3339: when the run was opened. Where nobody said when the disaster began, what is missing is looked for by this. */
  readonly began?: string;
  /** Claims whose volume a person has chosen against what its tags say: `namespace/name`. */
  readonly chosen?: readonly string[];
  /** What `--choose` says: by `namespace/name` of a claim, a PersistentVolume, a disk or a snapshot. */
  readonly choices?: Readonly<Record<string, string>>;
  /** Claims of which nothing was left, and which a person has let begin empty: `namespace/name`. */
  readonly givenUp?: readonly string[];
  readonly target?: string;
  /** Other targets of which a person has said that they are this cluster, or are gone. */
  readonly sameTargets?: readonly string[];
  /** Ids of disks that were used raw, and of which a person has said that they have a filesystem by now. */
  readonly formatted?: readonly string[];
  /** Handles of volumes that were made since, written to, and set aside: they were to be kept. */
  readonly setAside?: readonly string[];
  /** By the name of a backup that the run has restored: when it ended, in RFC 3339. */
  readonly backupEnds?: Readonly<Record<string, string>>;
  /** Outside `places`, named by Changes that were sent. */
  readonly endangered?: readonly EndangeredClaim[];
  /** Objects that the run has created or unpaused, and has not deleted or paused since. */
  readonly brought?: readonly ObjectRef[];
  /** What steps name as their result on the target's cluster, and others make. */
  readonly expected?: readonly ExpectedObject[];
  /** Those of the target's cluster that held data from before the disaster. Absent: they could not be read then. */
  readonly before?: readonly VolumeBefore[];
  /** The run is not over, and workloads may still be missing. Only claims, disks and their copies are looked at. */
  readonly onlyData?: true;
  /** By its names, its disks are told from those of other clusters. */
  readonly cluster?: OwnCluster;
  /** Where the commands go that show what was found. */
  readonly contexts?: Contexts;
  readonly volumesFlags?: VolumesFlags;
}

/**
 * Looks at all of it at once, after the last Change. It shares no decision with the actions: what they believed is what is tried
 * here. Never throws for what cannot be read: that is a finding.
 */
export type Prover = (recovered: Recovered, world: ReadWorld) => Promise<readonly Finding[]>;
