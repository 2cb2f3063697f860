import { operatedAgain } from '../applied-again.ts';
import { z } from 'zod';
import { isUnfinishedBackup } from '../../inventory/unfinished-backup.ts';
import { ifSeen } from '../../inventory/unless-forbidden.ts';
import { defineAction, type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { mindOf } from '../minds.ts';
import { onEitherCluster } from '../scopes.ts';
import {
  actedOn,
  type Held,
  heldAgain,
  holdersOfHeld,
  holdItems,
  isHeld,
  leftHeld,
  releaseItems,
  releaseWords,
  stillOff,
} from '../held-field.ts';
import { stakeIn } from '../holding.ts';
import { UNREAD } from '../left-data.ts';
import { beganOf, forEachIncident, isOfData, tooEarlyFor, waitingAtStake, waitingForCopies } from '../unfinished.ts';
import { lostDisks } from './lost-disks.ts';
import { otherToolsText } from './other-tools.ts';
import { serverDown } from './server-down.ts';
import {
  type BackupFacts,
  backupsIn,
  isInstalled,
  type LocationFacts,
  locationsIn,
  NOT_INSTALLED,
  VELERO_API,
  WHERE_VELERO,
} from './survey.ts';

const input = z.strictObject({
  names: z.array(z.string().min(1)).min(1).optional().describe('BackupStorageLocations by name; absent: all of them'),
  state: z
    .enum(['read-only', 'as-before'])
    .describe('read-only: no backup there expires, is deleted or made; as-before: what drctl changed is put back'),
  veleroNamespace: z.string().min(1).default('velero').describe('Where Velero itself lives'),
});

type Input = z.infer<typeof input>;

interface Seen {
  readonly locations: readonly LocationFacts[];
  /** Backups that Velero still writes. Empty unless a location is about to become read-only. */
  readonly unfinished: readonly BackupFacts[];
  /** The warning that Velero does not run. Only where backups are to go on. */
  readonly down: string | undefined;
  /** The warning of backup tools beside Velero. Only where backups are to be kept. */
  readonly tools: string | undefined;
  /** What is not recovered in the namespaces for which the storage is read-only. Empty unless the step takes their marks away. */
  readonly waiting: readonly string[];
  /** The same, where the last data is only in a snapshot or a backup. These block the step. */
  readonly inCopies: readonly string[];
  /** Disks of other namespaces of which only a backup is left. */
  readonly elsewhere: readonly string[];
  readonly only?: readonly string[];
}

/** Read-only, so that no backup expires while it is needed; and writable again, so that new ones are made (fact 25). */
export const veleroLocation = defineAction<ReadWorld, Input, Seen | undefined>({
  name: 'velero/location',
  summary: 'Make backup storage read-only while backups are needed, or put it back as it was',
  kind: 'converge',
  input,
  establishes: 'backups-kept',
  mayProtect: ({ state }) => state === 'read-only',
  undoneBy: (given) => ({
    uses: 'velero/location',
    with: { ...given, state: given['state'] === 'as-before' ? 'read-only' : 'as-before' },
  }),
  touches: ({ veleroNamespace, state }) => [
    ...(state === 'as-before'
      ? onEitherCluster({
          verbs: [],
          kinds: ['StatefulSet', 'Deployment', 'PersistentVolumeClaim'],
          atMost: 0,
          worst: 'safe',
        })
      : []),
    ...onEitherCluster({
      verbs: ['patch'],
      kinds: ['BackupStorageLocation'],
      namespaces: [veleroNamespace],
      worst: 'safe',
    }),
    ...onEitherCluster({
      verbs: [],
      kinds: ['Backup', 'Deployment'],
      namespaces: [veleroNamespace],
      atMost: 0,
      worst: 'safe',
    }),
  ],
  observe: async ({ veleroNamespace, state }, world, situation, only) => {
    const kube = world.kube(situation.endpoint);
    if (!(await isInstalled(kube))) return undefined;
    const locations = await locationsIn(kube, veleroNamespace);
    const closes = state === 'read-only' && locations.some(({ accessMode }) => accessMode !== 'ReadOnly');
    const backups = closes ? await backupsIn(kube, veleroNamespace) : [];
    const down = state === 'as-before' ? await serverDown(kube, veleroNamespace) : undefined;
    return {
      locations,
      down,
      tools: state === 'read-only' && !only ? await otherToolsText(kube) : undefined,
      ...(await waitingFor(state === 'as-before' && !only ? locations : [], veleroNamespace, world, situation)),
      unfinished: backups.filter(({ phase }) => isUnfinishedBackup(phase)),
      ...(only && { only }),
    };
  },
  plan: (given, seen, situation) => (seen ? plan(given, seen, situation) : withoutVelero(given)),
});

/** Each run checks its own namespace, also while another one keeps the storage closed: the run that opens it later knows nothing of this one. */
async function waitingFor(
  locations: readonly LocationFacts[],
  veleroNamespace: string,
  world: ReadWorld,
  situation: Situation,
) {
  const ours = locations.filter((one) => holdersOfHeld(heldOf(one), situation)?.ours);
  if (ours.length === 0) return { waiting: [], inCopies: [], elsewhere: [] };
  const asking = { ...situation, ...stakeIn(ours, situation) };
  const lookAtDisks = async () => {
    const backups = await backupsIn(world.kube(situation.endpoint), veleroNamespace);
    const found = await Promise.all(
      forEachIncident(asking).map((one) => lostDisks(one.atStake, backups, beganOf(world, one), world)),
    );
    const all = (whose: 'ours' | 'others') => [...new Set(found.flatMap((one) => one[whose]))];
    return { ours: all('ours'), others: all('others') };
  };
  const [waiting = [], claims, disks] = await Promise.all([
    ifSeen(waitingAtStake(world, asking)),
    ifSeen(waitingForCopies(world, asking)),
    ifSeen(lookAtDisks()),
  ]);
  const unread = `${UNREAD} the claims, disks or snapshots of ${asking.atStake.join(', ')}`;
  const inCopies = claims && disks ? [...claims, ...disks.ours] : [unread];
  return { waiting: waiting.filter(isOfData), inCopies, elsewhere: disks?.others ?? [] };
}

/** One for each backup that a location would end by becoming read-only. Such a backup may be the only copy of a disk that is gone. */
function guardsOf(location: LocationFacts, unfinished: readonly BackupFacts[], situation: Situation): Guard[] {
  return unfinished
    .filter((one) => one.location === location.name && location.accessMode !== 'ReadOnly')
    .map(({ name, startedAt = '' }): Guard => ({
      name: 'unfinished-backup',
      object: name,
      evidence: digestOf([name, startedAt]),
      overridable: true,
      means: 'to give that backup up',
    }))
    .filter((guard) => !isOverridden(guard, situation));
}

function withoutVelero({ state }: Input): Planned {
  const mind = 'Velero is not installed here. drctl does not stop other backup tools: their old backups may expire';
  return state === 'read-only' ? { ...NOT_INSTALLED, mind } : NOT_INSTALLED;
}

function plan(
  given: Input,
  { locations, unfinished, down, tools, waiting, inCopies, elsewhere, only }: Seen,
  situation: Situation,
): Planned {
  const chosen = locations.filter(({ name }) => given.names?.includes(name) ?? true);
  const missing = (given.names ?? []).filter((name) => !locations.some((one) => one.name === name));
  if (only === undefined && (chosen.length === 0 || missing.length > 0))
    return {
      effect: 'blocked',
      because: `no BackupStorageLocation ${missing.join(', ') || 'at all'} in namespace ${given.veleroNamespace}`,
      next: [WHERE_VELERO],
    };
  const early = tooEarlyFor('Velero', inCopies);
  if (early && !isOverridden(early.guard, situation)) {
    const because = `${early.because}. Once the storage is writable, its old backups can expire`;
    return { effect: 'blocked', because, next: early.next, guards: [early.guard] };
  }
  const moved = given.state === 'as-before' ? blockedByBucket(chosen.map(heldOf), situation) : undefined;
  if (moved) return moved;
  const items =
    given.state === 'read-only'
      ? chosen
          .filter((one) => guardsOf(one, unfinished, situation).length === 0)
          .flatMap((one) =>
            holdItems(
              heldOf(one),
              'ReadOnly',
              'this Velero deletes no backup in it, and makes no new one there, of any namespace. Other clusters can still delete there',
              situation,
            ),
          )
      : chosen.flatMap((one) => releaseItems(heldOf(one), situation));
  const guards = chosen.flatMap((one) => guardsOf(one, unfinished, situation));
  const writing = `Velero still writes backup ${guards.map(({ object }) => object).join(', ')}`;
  const wanted = only ? items.filter(({ key }) => only.includes(key)) : items;
  if (wanted.length > 0) {
    const found =
      given.state === 'as-before'
        ? withWaiting(chosen.map(heldOf), { waiting, elsewhere }, situation)
        : mindOf(
            guards.length > 0 ? `${writing}. The run stops before it makes that storage read-only` : undefined,
            operatedAgain(chosen.map(heldOf)),
          );
    return { effect: 'changes', items: wanted, ...found };
  }
  if (guards.length > 0)
    return {
      effect: 'blocked',
      because: `${writing}. If its storage becomes read-only now, that backup may fail, and its volumes cannot be restored`,
      next: [
        `wait until it has ended, and resume. One that began days ago hangs, and older backups can expire meanwhile: kubectl get backups.velero.io -n ${given.veleroNamespace}`,
      ],
      guards,
    };
  const because =
    given.state === 'read-only'
      ? 'are read-only'
      : `have no mark of this protection${leftHeld(chosen.map(heldOf), situation)}`;
  const held = chosen.map(heldOf);
  const left =
    given.state === 'read-only' ? mindOf(heldAgain(held), tools) : mindOf(stillOff(held, situation).mind, down);
  return { effect: 'satisfied', because: `${chosen.length} storage locations ${because}`, ...left };
}

/** People point a location at the bucket of another cluster to restore from it. If it is writable there, this Velero deletes the expired backups of that cluster. */
function blockedByBucket(held: readonly Held[], situation: Situation): Planned | undefined {
  const moved = held.flatMap((one) => {
    const [before, now] = [isHeld(one, situation) ? actedOn(one) : undefined, one.actsOn ?? 'none'];
    const guard: Guard = {
      name: 'other-bucket',
      object: one.name,
      evidence: digestOf([one.uid, now]),
      overridable: true,
      means: 'to let this Velero write and delete there',
    };
    return before === undefined || isOverridden(guard, situation) ? [] : { ...one, before, now, guard };
  });
  const [first] = moved;
  if (!first) return undefined;
  const texts = moved.map(
    ({ name, before, now }) =>
      `storage location ${name} points at bucket ${now}. It pointed at ${before} when drctl made it read-only`,
  );
  return {
    effect: 'blocked',
    because: `${texts.join('; ')}. Once it is writable, this Velero deletes each expired backup there, also those of other clusters`,
    next: [
      `point it at the earlier bucket again, and resume: kubectl edit backupstoragelocations.velero.io ${first.name} -n ${first.namespace}`,
    ],
    guards: moved.map(({ guard }) => guard),
  };
}

function withWaiting(
  held: readonly Held[],
  { waiting, elsewhere }: Pick<Seen, 'waiting' | 'elsewhere'>,
  situation: Situation,
) {
  const words = releaseWords(held, situation);
  const opens = held.some((one) => isHeld(one, situation));
  const when = opens ? 'Old backups' : 'Once the other protection ends, old backups';
  const text = firstOf(`${when} can expire again, and the recovery may still need one`, waiting);
  const others = firstOf(
    'The last copy of a disk of another namespace can expire. If somebody needs it, run protect-data there first',
    opens ? elsewhere : [],
  );
  const doubt = opens ? (text ?? others) : undefined;
  return { ...words, ...mindOf(text, others, words.mind), ...(doubt && { ifAtOnce: doubt }) };
}

function firstOf(lead: string, [first, ...more]: readonly string[]): string | undefined {
  return first && `${lead}: ${first}${more.length > 0 ? ` (and ${more.length} more)` : ''}`;
}

function heldOf({ name, namespace, uid, accessMode, bucket, annotations, operator }: LocationFacts): Held {
  return {
    apiVersion: VELERO_API,
    kind: 'BackupStorageLocation',
    name,
    namespace,
    uid,
    field: 'accessMode',
    now: accessMode,
    actsOn: bucket,
    annotations,
    operator,
  };
}
