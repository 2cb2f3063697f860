import { isDeepStrictEqual } from 'node:util';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import { deletesDeployed } from '../../model/cascade.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isHook, isKind, isSuspended, keyOf, nameOf, type Thing } from '../thing.ts';
import { doubtElsewhere, inventoryOf } from './flux-elsewhere.ts';
import { FLUX_FORCE, forcedForFlux } from './forced-by-mark.ts';
import { outsideAmong } from './outside-data.ts';
import {
  dependentsOf,
  deployedByFlux,
  deployersBelow,
  HELM,
  isFailing,
  isFluxDeployer,
  KUSTOMIZE,
  readersOf,
  SOURCE,
  usersOf,
  VALUES,
  tellsFlux,
} from './flux-resources.ts';
import { dataElsewhere, dataInReach, doubtsAbout } from './reach.ts';
import { mayStart, startedBy } from './started.ts';
import { followUnread, listedByFlux } from './unread-objects.ts';

const GROUPS = new Set([KUSTOMIZE, HELM, SOURCE]);

/**
 * A Flux Kustomization with `prune: true` deletes what its source no longer holds, and all of it when it goes, unless its
 * `deletionPolicy` says otherwise; a HelmRelease uninstalls when it goes, and its upgrade deletes what the chart no longer has
 * (fluxcd.io/flux/components: kustomizations, "Prune", "Deletion policy"; helmreleases). `suspend` stops both.
 */
export const flux: ConsequenceRule = {
  name: 'flux',
  controller: 'Flux kustomize-controller and helm-controller',
  foresees: 'a Kustomization or HelmRelease deletes what it deployed when it goes, or when its source is another one',
  concerns: (change) =>
    mayStart(change) ||
    GROUPS.has(groupOf(change.object.apiVersion ?? '')) ||
    VALUES.has(change.object.kind) ||
    ['labels', 'annotations'].some((place) => fieldOf(change.after, 'metadata', place, FLUX_FORCE) !== undefined),
  react(event, view) {
    const { was, is } = event;
    const started = startedIn(event, view);
    if (started.length > 0) return started.flatMap((one) => missedBy(one, view));
    const replaced = forcedForFlux(event, view);
    if (replaced.length > 0) return replaced;
    if (!was) return is ? afterMaking(is, view) : [];
    if (VALUES.has(was.object.kind))
      return is && isDeepStrictEqual(fieldOf(was.object, 'data'), fieldOf(is.object, 'data'))
        ? []
        : [...readersOf(was, view).flatMap((one) => rendered(one, one, view)), ...unreadReaders(was, view)];
    const group = groupOf(was.object.apiVersion);
    if (!GROUPS.has(group)) return [];
    if (group === SOURCE) return is ? afterSource(was, is, view) : [];
    if (!is) return deleted(was, view);
    const goesOn = isSuspended(was) && !isSuspended(is);
    if (goesOn && is.object.metadata.deletionTimestamp !== undefined) return deleted(is, view);
    if (isOther(was, is) || (!goesOn && !prunes(was) && prunes(is))) return rendered(was, is, view);
    if (isForced(was, is) || (!goesOn && !acts(was) && acts(is))) return pruned(was, is, view);
    if (!goesOn && !triesAgain(was, is)) return isReadySooner(was, is) ? afterReady(is, view) : [];
    return guessed(pruned(was, is, view));
  },
};

function afterSource(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  const ofUsers = (): Reaction[] => usersOf(was, view).flatMap((one) => pruned(one, one, view));
  if (isOther(was, is)) return usersOf(was, view).flatMap((one) => rendered(one, one, view));
  if (isResumed({ was, is })) return ofUsers();
  return triesAgain(was, is) ? guessed(ofUsers()) : [];
}

/** What has been committed meanwhile cannot be read here. */
function guessed(reactions: readonly Reaction[]): Reaction[] {
  return reactions.map((one) => ({ ...one, guess: true }));
}

/**
 * One that is not Ready has not applied what its source holds. A longer timeout may let it, and each new generation makes a HelmRelease forget that
 * it had given up (helm-controller: `MustResetFailures`).
 */
function triesAgain(was: Thing, is: Thing): boolean {
  return isFailing(was) && isReadySooner(was, is);
}

/** The Kustomizations and HelmReleases that may write because of an event. */
export function fluxWritersAfter(event: ObjectEvent, view: ClusterView): Thing[] {
  return [...startedIn(event, view), ...steeredBy(event, view)].filter((one) => !isSuspended(one));
}

/** The deployers of a controller that starts. */
function startedIn(event: ObjectEvent, view: ClusterView): Thing[] {
  return STARTED.flatMap(([program, group, kind]) =>
    startedBy(event).includes(program) ? view.ofKind(group, kind) : [],
  );
}

function steeredBy({ was, is }: ObjectEvent, view: ClusterView): readonly Thing[] {
  const thing = is ?? was;
  if (thing && VALUES.has(thing.object.kind))
    return was && is && isDeepStrictEqual(was.object['data'], is.object['data']) ? [] : readersOf(thing, view);
  if (!is || !GROUPS.has(groupOf(is.object.apiVersion)) || (was && !isReadySooner(was, is) && !isForced(was, is)))
    return [];
  return isFluxDeployer(is) ? [is] : usersOf(is, view);
}

/** A new deployer takes over what has outlived an earlier one. A new ConfigMap or Secret changes the values of the deployers that name it. */
function afterMaking(made: Thing, view: ClusterView): Reaction[] {
  if (VALUES.has(made.object.kind))
    return [
      ...readersOf(made, view)
        .filter((one) => !isSuspended(one))
        .flatMap((one) => [...mayLose(one, `${nameOf(made)} gives it other values`, view), ...outside(one, one)]),
      ...unreadReaders(made, view),
    ];
  return isFluxDeployer(made) && !isSuspended(made) ? mayLose(made, 'it writes over what is there already', view) : [];
}

/** Deployers that may not be read can take values from it, and can write wherever Flux has left a mark. */
function unreadReaders(values: Thing, view: ClusterView): Reaction[] {
  const { namespace = '' } = values.object.metadata;
  if (!['Kustomization', 'HelmRelease'].some((kind) => view.isUnread(kind, namespace))) return [];
  const marked = view
    .all()
    .filter(({ object }) =>
      Object.keys(object.metadata.labels ?? {}).some((key) => key.includes('toolkit.fluxcd.io/')),
    );
  const why = `drctl cannot read the Kustomizations or HelmReleases of namespace ${namespace}: one may take values from ${nameOf(values)}`;
  return doubtsAbout(dataInReach(marked, view), why, view);
}

/**
 * Flux does not say beforehand what it will do. A commit that it has not fetched yet can replace a claim that has `prune: disabled`, or make
 * a set smaller (fact 74). So all data that a deployer can reach is in doubt, unless its volume is kept.
 * `why` is a sentence that says why the deployer acts.
 */
function mayLose(deployer: Thing, why: string, view: ClusterView): Reaction[] {
  return [...afterReady(deployer, view), ...inReachOf(deployer, why, view)];
}

/** It may deploy Applications of Argo CD for other clusters, and switch their sync on again. */
function inReachOf(deployer: Thing, why: string, view: ClusterView): Reaction[] {
  const data = [...dataInReach([deployer], view), ...dataElsewhere(deployer, view)];
  return [...doubtsAbout(data, `${nameOf(deployer)} may delete it: ${why}`, view), ...doubtElsewhere(deployer, why)];
}

/** Other deployers may wait until this one is Ready. Returns what they may then delete. */
function afterReady(deployer: Thing, view: ClusterView): Reaction[] {
  const why = `it waits for ${nameOf(deployer)} (dependsOn), and then applies what its source holds now`;
  return dependentsOf(deployer, view).flatMap((one) => inReachOf(one, why, view));
}

/** `wait` and `timeout` change nothing of what it deploys. But after any change it tries again, and may be Ready. */
function isReadySooner(was: Thing, is: Thing): boolean {
  return !isSuspended(is) && !isDeepStrictEqual(was.object['spec'], is.object['spec']);
}

/** What a program does that did not run for a while. */
function missedBy(one: Thing, view: ClusterView): Reaction[] {
  return one.object.metadata.deletionTimestamp === undefined ? pruned(one, one, view) : deleted(one, view);
}

const STARTED = [
  ['kustomize-controller', KUSTOMIZE, 'Kustomization'],
  ['helm-controller', HELM, 'HelmRelease'],
  // without it the others find nothing new
  ['source-controller', KUSTOMIZE, 'Kustomization'],
  ['source-controller', HELM, 'HelmRelease'],
] as const;

/** Fields that say when and how often, not what. With `force`, what cannot be changed is deleted and made anew. */
const HARMLESS = new Set([
  ...['interval', 'retryInterval', 'timeout', 'suspend', 'maxHistory', 'prune', 'wait'],
  'deletionPolicy',
]);

function isOther(was: Thing, is: Thing): boolean {
  const [before, after] = [was, is].map(({ object }) => (fieldOf(object, 'spec') ?? {}) as Record<string, unknown>);
  return [...new Set([...Object.keys(before ?? {}), ...Object.keys(after ?? {})])].some(
    (field) =>
      !HARMLESS.has(field) &&
      !(field === 'force' && after?.[field] !== true) &&
      JSON.stringify(before?.[field]) !== JSON.stringify(after?.[field]),
  );
}

/**
 * By these annotations a HelmRelease upgrades although nothing has changed, or tries again after it has given up. With another shard it gets
 * another controller, which applies all that waited.
 */
function isForced(was: Thing, is: Thing): boolean {
  const [from, to] = [was, is].map(({ object }) => object.metadata.labels?.['sharding.fluxcd.io/key']);
  if (from !== to) return true;
  return ['forceAt', 'resetAt'].some((word) => {
    const [before, after] = [was, is].map(({ object }) => object.metadata.annotations?.[`reconcile.fluxcd.io/${word}`]);
    return after !== undefined && after !== before;
  });
}

/** A source that was suspended has not fetched what changed since. */
function isResumed({ was, is }: ObjectEvent): boolean {
  return was !== undefined && is !== undefined && isSuspended(was) && !isSuspended(is);
}

function prunes(thing: Thing): boolean {
  return acts(thing) && (isKind(thing, HELM, 'HelmRelease') || fieldOf(thing.object, 'spec', 'prune') === true);
}

/** Deletes what its source no longer holds, or, with `force`, what it cannot change. */
function acts(thing: Thing): boolean {
  const may = ['prune', 'force'].some((field) => fieldOf(thing.object, 'spec', field) === true);
  return !isSuspended(thing) && (isKind(thing, HELM, 'HelmRelease') || may);
}

const PRUNES = 'deletes what it deployed that its source no longer holds';

/** drctl refuses the change where `prune` or `force` can delete data. It asks about all other data that the deployer reaches. */
function pruned(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  if (isSuspended(is)) return [];
  const what = prunes(is) ? PRUNES : 'deletes and makes anew what it cannot change (force)';
  const own = acts(is) ? notKept(was, view) : [];
  return [
    // it leaves the old place, and writes in the new one
    ...[...new Set([was, is])].flatMap((one) => mayLose(one, 'nobody can tell what its source holds now', view)),
    ...hooksOf(is, view),
    ...own.map((thing) => ({ thing, through: `${nameOf(is)} ${what}`, may: true as const })),
    ...allBelow(is, view).flatMap((child) =>
      mayLose(child, `${nameOf(is)} may give it another source or other values`, view),
    ),
  ];
}

/**
 * The same where the change itself makes it render something else: by its own fields, by those of its source, or by its values. Then all
 * that it lists may go, also what stands for data outside the cluster.
 */
function rendered(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  if (isSuspended(is)) return [];
  return [
    ...pruned(was, is, view),
    ...outside(was, is),
    ...(prunes(is) ? followUnread(listedByFlux(was), { by: is, how: 'Prune' }, view) : []),
    ...allBelow(is, view).flatMap((child) => outside(child, child)),
  ];
}

function outside(was: Thing, is: Thing): Reaction[] {
  return prunes(is) ? outsideAmong(inventoryOf(was), `${nameOf(is)} ${PRUNES}`) : [];
}

/**
 * A Kustomization also writes the Kustomizations, HelmReleases, sources and values that it deploys, and these then delete by themselves. That needs no
 * pruning of its own. A child that is suspended counts too: it is often resumed in the same step.
 */
function allBelow(parent: Thing, view: ClusterView): Thing[] {
  const found = new Map([[keyOf(parent), parent]]);
  // a Map also gives what is added while it is read
  for (const one of found.values()) for (const child of deployersBelow(one, view)) found.set(keyOf(child), child);
  return [...found.values()].slice(1);
}

/** Hooks have no mark of their release. */
function hooksOf(is: Thing, view: ClusterView): Reaction[] {
  if (!isKind(is, HELM, 'HelmRelease')) return [];
  const place = textAt(is.object, 'spec', 'targetNamespace') ?? is.object.metadata.namespace;
  const through = `it is a hook, which Helm deletes and makes anew at each upgrade of ${nameOf(is)}`;
  return view
    .all()
    .filter((one) => one.endpoint === is.endpoint && one.object.metadata.namespace === place && isHook(one))
    .map((thing) => ({ thing, through, may: true as const }));
}

/** Whether it deletes what it deployed when it is deleted. */
export function takesAlong(deployer: Thing): boolean {
  return !isSuspended(deployer) && deletesDeployed(prunes(deployer), textAt(deployer.object, 'spec', 'deletionPolicy'));
}

function deleted(was: Thing, view: ClusterView): Reaction[] {
  if (!takesAlong(was)) return [];
  const what = 'deletes what it deployed when it is deleted';
  return [
    ...notKept(was, view).map((thing) => ({ thing, through: `${nameOf(was)} ${what}` })),
    ...doubtElsewhere(was, what),
    ...outsideAmong(inventoryOf(was), `${nameOf(was)} ${what}`),
    ...keptByHelm(was, view),
  ];
}

/** An uninstall goes by the manifest that Helm has stored, and not by the object: a mark that somebody has added by hand keeps nothing (fact 74). */
function keptByHelm(release: Thing, view: ClusterView): Reaction[] {
  if (!isKind(release, HELM, 'HelmRelease')) return [];
  const through = `${nameOf(release)} deletes it, unless its chart itself has helm.sh/resource-policy: keep`;
  const going = new Set(notKept(release, view));
  return deployedByFlux(release, view).flatMap((thing) =>
    going.has(thing) ? [] : { thing, through, guess: true as const },
  );
}

/** What it deployed and is not marked to be left alone. */
export function notKept(thing: Thing, view: ClusterView): Thing[] {
  return deployedByFlux(thing, view).filter((one) =>
    isKind(thing, HELM, 'HelmRelease')
      ? one.object.metadata.annotations?.['helm.sh/resource-policy'] !== 'keep'
      : !['prune', 'reconcile'].some((word) => tellsFlux(one, word, 'disabled')),
  );
}
