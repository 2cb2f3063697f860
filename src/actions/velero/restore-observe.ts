import { snapshotsOfAnyCluster } from '../../inventory/disks.ts';
import { textAt } from '../../inventory/fields.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { straysIn, withOwners } from '../../inventory/strays.ts';
import type { Situation } from '../../model/action.ts';
import { type KubeObject, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { namespaceStateOf } from '../kube/apply-observe.ts';
import { type Better, betterData, onlyForeign } from './better-data.ts';
import { homesOf, type ScheduleHome } from './choose-backup.ts';
import { backupSnapshots, copiedDisks, type CopiedDisks, snapshotsLeft, type SnapshotsLeft } from './copied-disks.ts';
import { filesIn, type FilesSeen } from './files-seen.ts';
import { type LeavingClaim, leavingClaims } from './leaving-claims.ts';
import { unselectedText } from './unselected.ts';
import { withoutForeign } from './other-clusters.ts';
import { bringsPods, type Exposed, exposedBy } from './overwrites.ts';
import { type Input, selectedClaims } from './restore-input.ts';
import { restoreNameOf, wasCorrected } from './restore-object.ts';
import { claimlessSets, type RestoredClaim, restoredClaims } from './restored-claims.ts';
import { hollowAmong, type Survivor, survivorsOf } from './survivors.ts';
import {
  backupsIn,
  type BackupFacts,
  concerns,
  type LocationFacts,
  locationsIn,
  schedulesIn,
  VELERO_API,
} from './survey.ts';
import { busyText, serverDown } from './server-down.ts';

/** What a step of `velero/restore` looks at. */
export interface Seen {
  readonly backups: readonly BackupFacts[];
  /** Only where data is to be restored. */
  readonly copied?: FilesSeen & { disks: CopiedDisks; left: SnapshotsLeft };
  readonly locations: readonly LocationFacts[];
  readonly schedules: readonly ScheduleHome[];
  readonly restore?: KubeObject;
  /** The step has restored other objects before. */
  readonly isCorrected: boolean;
  /** Expected objects that are not there. Where data is to come back, also the claims of an expected StatefulSet that has none. */
  readonly missing: readonly string[];
  /** Some PersistentVolume is of a claim of the namespace. */
  readonly hasVolumes: boolean;
  /** Those that are there, and that no restore has made. */
  readonly others: readonly string[];
  /** Where their data is to come back. */
  readonly claims: readonly RestoredClaim[];
  /** Volumes of the namespace that survive, with their data. */
  readonly survivors: readonly Survivor[];
  /** PersistentVolumes of the namespace that stay, though their disks are gone. */
  readonly hollow: readonly PvFacts[];
  readonly leaving: readonly LeavingClaim[];
  readonly better: Better;
  readonly exposed: Exposed;
  readonly now: number;
  /** The warning that Velero does not run. */
  readonly down: string | undefined;
  /** The warning about another Restore. */
  readonly busy: string | undefined;
  readonly unselected: string | undefined;
  /** The namespace to restore. */
  readonly place: KubeObject | undefined;
}

export async function observe(given: Input, world: ReadWorld, situation: Situation): Promise<Seen> {
  const kube = world.kube(situation.endpoint);
  const namespace = given.veleroNamespace;
  const [backups, locations, schedules, restores, volumes, expected] = await Promise.all([
    backupsIn(kube, namespace),
    locationsIn(kube, namespace),
    schedulesIn(kube, namespace),
    kube.list(VELERO_API, 'Restore', { namespace }),
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    Promise.all(
      given.expect.map(async (one) => {
        const found = await kube.get({ ...one, namespace: given.namespace });
        return found?.metadata.deletionTimestamp === undefined ? found : undefined;
      }),
    ),
  ]);
  // after the Restores: one that has ended has made its namespace by then
  const place = await kube.get({ apiVersion: 'v1', kind: 'Namespace', name: given.namespace });
  const restore = restores.find(({ metadata }) => metadata.name === restoreNameOf(given, situation));
  const brings = given.volumes === 'restore-data';
  const own = backups.filter((one) => concerns(one, given.namespace));
  const wanted = { impactAt: situation.impactAt, named: situation.backup ?? given.backup };
  const taken = await backupSnapshots(brings ? own : [], wanted, world);
  const owned = brings ? await snapshotsOfAnyCluster(given.namespace, volumes, world, situation) : [];
  const copied = brings && {
    disks: await copiedDisks(given.namespace, backups, world, owned),
    ...(await filesIn(given.namespace, bringsPods(given), kube)),
    left: snapshotsLeft(taken),
  };
  const strays = brings ? await straysIn([given.namespace], volumes, world, situation) : [];
  const ofNamespace = withOwners(volumes, strays).filter(({ claim }) => claim?.namespace === given.namespace);
  const survivors = brings ? await survivorsOf(ofNamespace, world, situation) : [];
  const better = brings
    ? await betterData(given.namespace, { pvs: volumes, strays, backups, taken, owned }, world, situation)
    : await onlyForeign(given.namespace, { pvs: volumes, backups: own }, world, situation);
  const named = [situation.backup ?? given.backup, textAt(restore, 'spec', 'backupName')];
  const there = expected.filter((one) => one !== undefined);
  const claims = brings ? await restoredClaims(there, given.namespace, world, situation) : [];
  const absent = given.expect.flatMap(({ kind, name }, index) => (expected[index] ? [] : [`${kind} ${name}`]));
  return {
    place,
    backups: withoutForeign(backups, better.foreign, {
      namespace: given.namespace,
      impactAt: situation.impactAt,
      named,
    }),
    ...(copied && { copied }),
    locations,
    schedules: homesOf(
      schedules.filter((one) => concerns(one, given.namespace)),
      locations,
    ),
    ...(restore && { restore }),
    isCorrected: wasCorrected(restores, given, situation),
    missing: [...absent, ...(brings ? claimlessSets(there, claims) : [])],
    hasVolumes: ofNamespace.length > 0,
    others: expected.flatMap((one) =>
      one && one.kind !== 'PersistentVolumeClaim' && one.metadata.labels?.['velero.io/restore-name'] === undefined
        ? `${one.kind} ${one.metadata.name}`
        : [],
    ),
    survivors,
    hollow: brings ? await hollowAmong(ofNamespace, survivors, world) : [],
    leaving:
      brings && !namespaceStateOf(place).terminating
        ? await leavingClaims(given.namespace, selectedClaims(given), kube)
        : [],
    better,
    claims,
    exposed: await exposedBy(given, volumes, world, situation),
    now: targetTime(world),
    busy: busyText(restores),
    unselected: unselectedText(given.selector, expected),
    down: restore ? undefined : await serverDown(kube, namespace),
  };
}
