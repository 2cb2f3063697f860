import { z } from 'zod';
import { counted } from '../../model/counted.ts';
import { groupOf } from '../../model/object-ref.ts';
import { commandLine } from '../../model/quote.ts';
import { alongsideFlags } from '../../model/alongside.ts';
import { defineAction, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { deployersElsewhere, markReads, notHere, strangersLeft } from '../elsewhere.ts';
import { stakeIn } from '../holding.ts';
import { mindOf } from '../minds.ts';
import {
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
import { type IfAllowed, stopFirst, withUnseen } from '../stop-first.ts';
import { tooEarlyFor, unfinishedIn, waitingAnywhere, waitingAtStake } from '../unfinished.ts';
import { blockedByFrozen, type Frozen, frozenBelow, withoutUnfreeze } from './frozen-below.ts';
import {
  type FluxFacts,
  fluxControllerOf,
  fluxMarkOf,
  labelOf,
  controllerStates,
  surveyFlux,
  withAllBelow,
} from './survey.ts';

const input = z.strictObject({
  state: z
    .enum(['suspended', 'as-before'])
    .describe('suspended: Flux applies and deletes nothing; as-before: what drctl suspended goes on, nothing else'),
});

type Input = z.infer<typeof input>;

interface Seen {
  /** Those that deploy to this cluster; absent: Flux is not installed. */
  readonly deployers?: readonly FluxFacts[];
  /** They deploy by a kubeconfig of their own, and nothing here was deployed by them. */
  readonly remote: readonly string[];
  /** What deploys here, by marks on what it deployed, and is not known to this Flux. */
  readonly elsewhere: readonly string[];
  /** Why it is too early to resume Flux. */
  readonly waiting: readonly string[];
  readonly frozen?: readonly Frozen[];
  readonly only?: readonly string[];
  readonly unseen?: string;
}

/**
 * Suspends every Kustomization and HelmRelease that deploys to the cluster, those above first: one that deploys others may write
 * their old settings back. `suspend` does not end what Flux has begun (fact 74), so that is waited for. What each was is noted on
 * the object. None goes on while volumes wait for their claims (fact 21).
 */
export const fluxReconciliation = defineAction<ReadWorld, Input, Seen>({
  name: 'flux/reconciliation',
  summary: 'Suspend all that Flux deploys to the cluster, or let what drctl suspended go on',
  kind: 'converge',
  input,
  establishes: 'suspension',
  mayProtect: ({ state }) => state === 'suspended',
  undoneBy: ({ state }) => ({
    uses: 'flux/reconciliation',
    with: { state: state === 'as-before' ? 'suspended' : 'as-before' },
  }),
  touches: () => [
    { endpoint: 'cluster', verbs: ['patch'], kinds: ['Kustomization', 'HelmRelease'], worst: 'safe' },
    markReads(),
    {
      endpoint: 'cluster',
      verbs: [],
      kinds: ['PersistentVolume', 'Deployment', 'Job', 'Pod'],
      atMost: 0,
      worst: 'safe',
    },
  ],
  observe: async (given, world, situation, only) => {
    const again = only && { only };
    if (given.state === 'as-before') return { ...(await observeHeld(world, situation)), ...again };
    return stopFirst(
      async (ifAllowed) => ({ ...(await observeActive(world, situation, ifAllowed, only !== undefined)), ...again }),
      (seen) => plan(given, seen, situation),
    );
  },
  plan: (given, seen, situation) => withUnseen(plan(given, seen, situation), seen.unseen),
});

async function observeHeld(world: ReadWorld, situation: Situation): Promise<Seen> {
  const all = await surveyFlux(world.kube('cluster'));
  const waiting = await waitingFor(all ?? [], world, situation);
  const resumed = all?.filter((one) => isHeld(heldOf(one), situation)) ?? [];
  const frozen = await frozenBelow(withAllBelow(resumed, all ?? []), world.kube('cluster'), situation);
  return { remote: [], elsewhere: [], waiting, frozen, ...(all && { deployers: all }) };
}

async function observeActive(world: ReadWorld, run: Situation, ifAllowed: IfAllowed, isAgain: boolean): Promise<Seen> {
  const all = await surveyFlux(world.kube('cluster'), ifAllowed);
  const mustAsk = !isAgain || all?.some(({ isRemote }) => isRemote);
  const markOf = all ? fluxMarkOf : (one: KubeObject) => fluxMarkOf(one) ?? fluxControllerOf(one);
  const marks = mustAsk ? await ifAllowed(deployersElsewhere(world, markOf, { run })) : [];
  const known = new Set(all?.map(labelOf));
  // A kubeconfig may lead to this very cluster: what was deployed here says so. A test of a backup brings the marks of another cluster here.
  const ownMarkOf = (one: KubeObject) =>
    one.metadata.labels?.['velero.io/restore-name'] ? undefined : fluxMarkOf(one);
  const isMarked = all?.some((one) => one.isRemote && marks.includes(labelOf(one)));
  const own = isMarked ? await ifAllowed(deployersElsewhere(world, ownMarkOf, { run })) : [];
  const isHere = (one: FluxFacts): boolean => !one.isRemote || own.includes(labelOf(one));
  const states = new Map(
    all?.some(({ isBusy }) => isBusy) ? await ifAllowed(controllerStates(world.kube('cluster'))) : [],
  );
  const now = all?.map((one) => {
    const state = states.get(one.kind);
    return { ...one, isBusy: one.isBusy && state !== 'stopped', lacksController: one.isBusy && state === 'missing' };
  });
  const ofDeployers = (all ?? []).flatMap(({ mark }) => mark ?? []);
  return {
    ...(now && { deployers: now.filter(isHere) }),
    remote: (all ?? []).filter((one) => !isHere(one)).map(labelOf),
    elsewhere: [...new Set([...marks, ...ofDeployers])].filter((name) => !known.has(name)),
    waiting: [],
  };
}

/**
 * A suspended Flux does not say what it would apply, and its inventory lacks what it has pruned. A manifest or a chart can name any namespace, whatever
 * `targetNamespace` says. So claims of the whole cluster count. One that goes on also resumes those below it that a person has suspended with kubectl (fact 74).
 */
async function waitingFor(all: readonly FluxFacts[], world: ReadWorld, situation: Situation): Promise<string[]> {
  const ours = all.filter((one) => holdersOfHeld(heldOf(one), situation)?.ours);
  if (ours.length === 0) return [];
  const deployed = withAllBelow(ours, all).flatMap((one) => (one.isRemote ? [] : one.deployed));
  const asking = { ...situation, ...stakeIn(ours, situation), deployed };
  const held = ours.filter((one) => isHeld(heldOf(one), situation));
  // the run that resumes Flux later does not check the namespace of this one
  if (held.length === 0) return waitingAtStake(world, asking);
  const named = [...new Set(withAllBelow(held, all).flatMap(({ namespaces }) => namespaces))].toSorted();
  const [anywhere, there] = await Promise.all([waitingAnywhere(world, asking), unfinishedIn(world, named, asking)]);
  return [...new Set([...anywhere, ...Object.values(there).flat()])];
}

function plan({ state }: Input, seen: Seen, situation: Situation): Planned {
  const { deployers, elsewhere, remote, waiting, only } = seen;
  if (!deployers)
    return state === 'suspended'
      ? notHere('Flux 2', elsewhere, situation)
      : { effect: 'satisfied', because: 'Flux 2 is not installed on this cluster' };
  const early = tooEarlyFor('Flux', waiting);
  if (early && !isOverridden(early.guard, situation))
    return { effect: 'blocked', because: early.because, next: early.next, guards: [early.guard] };
  const above = blockedByFrozen(seen.frozen ?? [], situation);
  if (above) return above;
  const items =
    state === 'suspended'
      ? deployers.flatMap((one) => suspend(one, situation))
      : deployers.toReversed().flatMap((one) => releaseItems(heldOf(one), situation));
  const wanted = only ? items.filter(({ key }) => only.includes(key)) : items;
  if (wanted.length > 0) {
    const found =
      state === 'as-before'
        ? { ...releaseWords(deployers.map(heldOf), situation), ...withoutUnfreeze(seen.frozen ?? []) }
        : mindOf(...deployers.map(leavingText), remoteBelow(deployers, remote));
    return { effect: 'changes', items: wanted, ...found };
  }
  const others =
    remote.length === 0 ? '' : `; left alone, with a kubeconfig of their own: ${remote.slice(0, 3).join(', ')}`;
  const because =
    state === 'suspended'
      ? `are suspended${others}`
      : `have no mark of this protection${leftHeld(deployers.map(heldOf), situation)}`;
  const held = deployers.map(heldOf);
  const left =
    state === 'suspended'
      ? mindOf(
          ...deployers.map(leavingText),
          strangersLeft(elsewhere).mind,
          remoteBelow(deployers, remote),
          remoteLeft(remote),
          heldAgain(held),
        )
      : mindOf(stillOff(held, situation).mind, takenBack(deployers));
  return {
    effect: 'satisfied',
    because: `all ${deployers.length} Kustomizations and HelmReleases ${because}`,
    ...left,
  };
}

/** The marks that tell where a kubeconfig leads are gone with a deleted namespace, and drctl reads no Secret for it. */
function remoteLeft(remote: readonly string[]): string | undefined {
  const [first] = remote;
  if (first === undefined) return undefined;
  const [kind = '', namespace = '', name = ''] = first.split(/[ /]/);
  const more = remote.length > 1 ? ` and ${remote.length - 1} more` : '';
  return `Flux goes on for ${first}${more}: drctl does not know where a kubeconfig leads. If it leads to this cluster: flux suspend ${kind.toLowerCase()} ${name} -n ${namespace}`;
}

/** The root of a hub also writes the Kustomizations of other clusters. */
function remoteBelow(suspended: readonly FluxFacts[], remote: readonly string[]): string | undefined {
  const written = new Set(suspended.flatMap(({ below }) => below));
  const count = remote.filter((one) => written.has(one)).length;
  return count === 0
    ? undefined
    : `A Kustomization that drctl suspends also writes ${counted(count, 'deployer')} with a kubeconfig. These get no new path, version or values from Git meanwhile. Tell their owners`;
}

const BUSY = 'waits for Flux to end what it has begun';

function suspend(one: FluxFacts, situation: Situation): Item[] {
  const items = holdItems(heldOf(one), true, 'Flux neither applies nor deletes anything for it', situation);
  if (items.length > 0 || !one.isBusy) return items;
  return [{ key: labelOf(one), changes: [], ready: 0, because: leavingText(one) ?? `${BUSY} for ${labelOf(one)}` }];
}

/** Only a kept volume outlives an uninstall that has begun. */
function leavingText(one: FluxFacts): string | undefined {
  if (!one.isLeaving) return undefined;
  const where = one.namespaces.length === 0 ? 'its namespaces' : `namespace ${one.namespaces.join(', ')}`;
  if (!one.isBusy)
    return `${labelOf(one)} is being deleted, and waits for its controller. Before you start that, run keep-volumes for ${where}`;
  const keep = `Unless this run has kept the disks, run keep-volumes for ${where} now, with ${alongsideFlags()}`;
  return one.lacksController
    ? `${labelOf(one)} is being deleted, and no controller for it is in this cluster. If you install Flux again, it DELETES all objects of this ${one.kind}. ${keep}. If Flux is gone, end that deletion: ${finalizerLine(one)}`
    : `${labelOf(one)} is being deleted, and drctl cannot stop what Flux has begun. ${keep}`;
}

/** Without its finalizer the object goes, and what it has deployed stays. */
function finalizerLine({ apiVersion, kind, namespace, name }: FluxFacts): string {
  const resource = `${kind.toLowerCase()}s.${groupOf(apiVersion)}`;
  const patch = '{"metadata":{"finalizers":null}}';
  return commandLine(['kubectl', 'patch', resource, name, '-n', namespace, '--type=merge', '-p', patch]);
}

/** Flux drops what kubectl has written into an object that it deploys (fact 74). */
function takenBack(all: readonly FluxFacts[]): string | undefined {
  const off = new Set(all.filter(({ suspend }) => suspend === true).map(labelOf));
  const parent = all.find(({ suspend, below }) => suspend !== true && below.some((name) => off.has(name)));
  const child = parent?.below.find((name) => off.has(name));
  return parent && `${labelOf(parent)} deploys ${child ?? ''}, and resumes it if it was suspended with kubectl`;
}

function heldOf(one: FluxFacts): Held {
  const { apiVersion, kind, namespace, name, uid, annotations, operator } = one;
  const label = `${namespace}/${name}`;
  return { apiVersion, kind, label, name, namespace, uid, annotations, operator, field: 'suspend', now: one.suspend };
}
