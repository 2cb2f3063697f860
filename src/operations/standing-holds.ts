import { askedSyncOf } from '../inventory/asked-sync.ts';
import { FROZEN, movedTo } from '../inventory/freeze-note.ts';
import { isInCluster, isKnownAs, statedDestinationOf } from '../inventory/argocd-destination.ts';
import { isActing, stopLine } from '../inventory/acting.ts';
import { numberAt, textsAt } from '../inventory/fields.ts';
import { FLUX_DEPLOYERS, servedOf } from '../inventory/flux.ts';
import { OPERATORS, operatorOf } from '../inventory/operators/index.ts';
import { type Pausable, pausableIn, pauseFields, valueBefore } from '../inventory/operators/pausable.ts';
import { isDrctlError, messageOf } from '../model/errors.ts';
import {
  clusterOfHoldKey,
  firstStopOf,
  HOLD_NOTES,
  type HoldMark,
  holdMarkOf,
  holdMarksIn,
  isHoldKeyOf,
  ONLY_HOLDER,
} from '../model/hold-mark.ts';
import { groupOf } from '../model/object-ref.ts';
import { inContext } from '../model/in-context.ts';
import { commandLine, quoted } from '../model/quote.ts';
import { ownClusterOf, type Target } from '../model/target.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { type TaggedDisks, taggedDisks } from './tagged-disks.ts';
import { type Home, homeFlags, homeOf } from './tool-homes.ts';
import type { Toolbox } from './toolbox.ts';

/** One object that drctl has stopped, and for whom: read from the marks on it, whatever became of the run. */
export interface StandingHold extends HoldMark {
  readonly object: string;
  /** Whether it is this target's: each lets go only what it holds itself. */
  readonly own: boolean;
  /** The id of the cluster that it was stopped for, where the target is pinned to another one. */
  readonly cluster?: string;
  /** Somebody, or what deploys it, has started it again. */
  readonly acts?: true;
  /** Of an Application that acts: the cluster to which somebody has pointed it since. */
  readonly movedTo?: string;
  /** Of an Application: the last sync that somebody has asked for since it was stopped. */
  readonly askedSync?: { readonly by: string; readonly at: string };
  /** What stops it again then, where it is a deployer. */
  readonly stop?: string;
  /** What lets it go, where it is the target's own. */
  readonly command?: string;
}

export interface StandingHolds {
  readonly target: string;
  readonly holds: readonly StandingHold[];
  /** What could not be looked at, in words: then there may be more. */
  readonly unseen: readonly string[];
  /** Absent where the cluster could not be reached. */
  readonly tagged?: TaggedDisks;
}

/** A person waits for `status`: a cluster that takes longer is said to be out of reach. */
const WITHIN = 5_000;

interface Place {
  /** The newest first. */
  readonly versions: readonly string[];
  readonly kind: string;
  readonly note: string;
  /** Where it usually lives, for whom may not look at all namespaces. */
  readonly namespace?: string;
}

const PLACES: readonly Place[] = [
  { versions: ['argoproj.io/v1alpha1'], kind: 'Application', note: HOLD_NOTES.freeze, namespace: 'argocd' },
  { versions: ['apps/v1'], kind: 'Deployment', note: HOLD_NOTES.freeze, namespace: 'argocd' },
  { versions: ['apps/v1'], kind: 'StatefulSet', note: HOLD_NOTES.freeze, namespace: 'argocd' },
  { versions: ['velero.io/v1'], kind: 'Schedule', note: HOLD_NOTES.field, namespace: 'velero' },
  { versions: ['velero.io/v1'], kind: 'BackupStorageLocation', note: HOLD_NOTES.field, namespace: 'velero' },
  ...FLUX_DEPLOYERS.map((one) => ({ ...one, note: HOLD_NOTES.field, namespace: 'flux-system' })),
  ...OPERATORS.flatMap(({ versions, kind, pause }) => (pause ? { versions, kind, note: HOLD_NOTES.field } : [])),
  { versions: ['apps/v1'], kind: 'StatefulSet', note: HOLD_NOTES.members },
  { versions: ['apps/v1'], kind: 'Deployment', note: HOLD_NOTES.members },
];

/** Never throws for a world that cannot be read: `status` is asked most when things are broken. */
export async function standingHolds(target: Target, tools: Pick<Toolbox, 'openWorld'>): Promise<StandingHolds> {
  const { name } = target;
  let late: NodeJS.Timeout | undefined;
  try {
    const { world, close } = await tools.openWorld(target, {});
    const tooLate = new Promise<never>((_, reject) => {
      late = setTimeout(() => reject(new Error(`no answer within ${WITHIN / 1_000} s`)), WITHIN);
    });
    try {
      const endpoints = target.argocd ? (['cluster', 'argocd'] as const) : (['cluster'] as const);
      const looks = endpoints.flatMap((endpoint) =>
        PLACES.map(async (place) => {
          const { holds, unseen } = named(await holdsAt(world.kube(endpoint), place, target), target[endpoint]);
          const isBesideHub = endpoint === 'cluster' && target.argocd !== undefined && place.note === HOLD_NOTES.freeze;
          return { holds: holds.map((one) => ({ ...one, isBesideHub })), unseen };
        }),
      );
      // a cloud that is slow must not hide what the cluster says
      const tags = Promise.race([taggedDisks(name, world), tooLate]).catch((error: unknown) => ({
        unseen: messageOf(error),
      }));
      const found = await Promise.race([Promise.all(looks), tooLate]);
      // two endpoints may be one cluster
      const holds = new Map(found.flatMap((one) => one.holds).map((one) => [`${one.uid} ${one.key}`, one]));
      return {
        target: name,
        holds: withHomes([...holds.values()], name),
        unseen: [...new Set(found.flatMap(({ unseen }) => unseen))],
        tagged: await tags,
      };
    } finally {
      await close();
    }
  } catch (error) {
    return { target: name, holds: [], unseen: [messageOf(error)] };
  } finally {
    clearTimeout(late);
  }
}

interface Found {
  readonly holds: readonly {
    readonly uid: string;
    readonly key: string;
    readonly hold: StandingHold;
    readonly home: Home | undefined;
    /** The Argo CD of the cluster itself has it, and the target names another one. */
    readonly isBesideHub?: boolean;
  }[];
  readonly unseen: readonly string[];
}

/** A command that starts something again says where its Argo CD and its Velero live. */
function withHomes(found: Found['holds'], target: string): StandingHold[] {
  const run = endProtection(target);
  const homes = found.flatMap(({ hold, home }) => (hold.own && home ? home : []));
  const all = [...new Map(homes.map((one) => [`${one.parameter} ${one.namespace}`, one])).values()];
  return found.map(({ hold, home, isBesideHub }) => {
    if (!hold.command?.startsWith(run)) return hold;
    const flags = `${homeFlags(home, all)}${hold.command.slice(run.length)}`;
    return { ...hold, command: isBesideHub ? `${endProtection('OTHER')}${flags} # ${WITHOUT_HUB}` : `${run}${flags}` };
  });
}

/** A target that names a hub starts only the Argo CD of the hub. */
const WITHOUT_HUB = 'this cluster has its own Argo CD. OTHER is a target for this cluster without --argocd-context';

function endProtection(target: string): string {
  return `drctl run end-protection --target ${target}`;
}

/** Its commands name the cluster that they are for. */
function named({ holds, unseen }: Found, access: Target['argocd']): Found {
  const inPlace = (command: string): string => (access ? inContext(command, access) : command);
  const places = holds.map(({ hold, ...one }) => ({
    ...one,
    hold: {
      ...hold,
      ...(hold.command !== undefined && { command: inPlace(hold.command) }),
      ...(hold.stop !== undefined && { stop: inPlace(hold.stop) }),
    },
  }));
  return { holds: places, unseen };
}

async function holdsAt(kube: KubeReader, place: Place, target: Target): Promise<Found> {
  const { versions, kind, note, namespace } = place;
  const look = (apiVersion: string, within: { namespace?: string }) =>
    kube.facts(apiVersion, kind, within, (object) => (isHeld(object, note) ? holdsOn(object, place, target) : []));
  try {
    const version = await servedOf(kind, versions, kube);
    if (version === undefined) return { holds: [], unseen: [] };
    const found = await look(version, {}).catch((error: unknown) => {
      if (namespace === undefined) throw error;
      return look(version, { namespace });
    });
    return { holds: found.flat(), unseen: [] };
  } catch (error) {
    if (!isDrctlError(error)) throw error;
    return { holds: [], unseen: [messageOf(error)] };
  }
}

/** One that somebody has started by hand is held no more, whatever its note says. */
function isHeld(object: KubeObject, note: string): boolean {
  if (object.metadata.annotations?.[note] === undefined) return false;
  return note !== HOLD_NOTES.members || numberAt(object, 'spec', 'replicas') === 0;
}

function holdsOn(object: KubeObject, { note }: Place, target: Target): Found['holds'] {
  const { name, namespace, uid = '', annotations = {} } = object.metadata;
  const label = `${object.kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
  const marks = holdMarksIn(annotations);
  const known = Object.keys(marks).length > 0 ? marks : { '': holdMarkOf(annotations[note] ?? '') };
  const cluster = target.pinned?.cluster.kubeSystemUid;
  const acts = isActing(object);
  const [to, own] = [statedDestinationOf(object), ownClusterOf(target)];
  const isHere = isInCluster(to) ? own?.hasArgocd !== false : isKnownAs(to, own);
  const moved = acts && !isHere ? movedTo(annotations[FROZEN], to) : undefined;
  // to stop it would stop another cluster
  const stop = acts && moved === undefined ? stopLine(object) : undefined;
  const { askedSync } = askedSyncOf(object);
  return Object.entries(known).map(([key, mark]) => {
    const own =
      (cluster !== undefined && isHoldKeyOf(key, cluster)) ||
      key === ONLY_HOLDER ||
      (mark.by.startsWith(`${target.name}/`) && !isOfHub(key, target)) ||
      note === HOLD_NOTES.members;
    const other = cluster === undefined || isHoldKeyOf(key, cluster) ? undefined : clusterOfHoldKey(key);
    const hold = {
      object: label,
      ...mark,
      own,
      ...(other !== undefined && { cluster: other }),
      ...(acts && { acts }),
      ...(moved !== undefined && { movedTo: moved }),
      ...(askedSync && Date.parse(askedSync.at) > Date.parse(firstStopOf(mark).at ?? '') && { askedSync }),
      ...(stop !== undefined && { stop }),
      ...(own && { command: forEarlierCluster(commandFor(object, note, target.name, mark.for), other, target.name) }),
    };
    return { uid, key: `${note} ${key}`, hold, home: homeOf(object, note) };
  });
}

function commandFor(object: KubeObject, note: string, target: string, about?: string): string {
  const { name, namespace = '', annotations = {} } = object.metadata;
  const run = endProtection(target);
  if (note === HOLD_NOTES.members) {
    const members = `--replicas=${annotations[note] ?? ''}`;
    const words = ['kubectl', '-n', namespace, 'scale', `${object.kind.toLowerCase()}/${name}`, members];
    return `${commandLine(words)} # once "drctl volumes --target ${target}" shows each claim on the volume with its data`;
  }
  const owner = pausableIn(object);
  if (owner) return `${resumeLine(owner)} # once its StatefulSets run again`;
  if (about !== undefined) return `${run} --param ${quoted(`namespace=${about}`)}`;
  if (object.kind !== 'Schedule') return run;
  const [first = 'default'] = textsAt(object, 'spec', 'template', 'includedNamespaces');
  return `${run} --param ${quoted(`namespace=${first === '*' ? 'default' : first}`)}`;
}

/** The cluster that its Argo CD runs on is alive, so it is no earlier cluster of this target. Somebody calls it by the same name. */
function isOfHub(key: string, { pinned }: Target): boolean {
  return pinned?.argocd !== undefined && isHoldKeyOf(key, pinned.argocd.kubeSystemUid);
}

/** The target may have been pinned again since it set this mark. The cluster that it named then may live on, and still need the object stopped. */
function forEarlierCluster(command: string, id: string | undefined, target: string): string {
  return id !== undefined && command.startsWith(endProtection(target))
    ? `${command} --lost-cluster ${quoted(id)} # only if cluster ${quoted(id)} is gone for good: it was stopped for that one`
    : command;
}

/** Its operator goes on as before drctl paused it. */
function resumeLine(owner: Pausable): string {
  const { apiVersion, namespace, name } = owner;
  const resource = `${operatorOf(owner)?.resource ?? ''}.${groupOf(apiVersion)}`;
  const patch = JSON.stringify(pauseFields(owner, valueBefore(owner), null));
  return commandLine(['kubectl', '-n', namespace, 'patch', resource, name, '--type=merge', '-p', patch]);
}
