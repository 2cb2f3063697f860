import { isDeepStrictEqual } from 'node:util';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isHook, isKind, keyOf, nameOf, type Thing } from '../thing.ts';
import { doubtElsewhere, inventoryOf } from './flux-elsewhere.ts';
import { dataInReach, doubtsAbout, namespaceOf } from './reach.ts';
import { mayStart, startedBy } from './started.ts';

const KUSTOMIZE = 'kustomize.toolkit.fluxcd.io';
const HELM = 'helm.toolkit.fluxcd.io';
const SOURCE = 'source.toolkit.fluxcd.io';
const GROUPS = new Set([KUSTOMIZE, HELM, SOURCE]);
/** A HelmRelease may take its values from them, and a Kustomization what it fills in. */
const VALUES = new Set(['ConfigMap', 'Secret']);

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
    mayStart(change) || GROUPS.has(groupOf(change.object.apiVersion ?? '')) || VALUES.has(change.object.kind),
  react(event, view) {
    const { was, is } = event;
    const started = STARTED.filter(([program]) => startedBy(event).includes(program));
    if (started.length > 0)
      return started.flatMap(([, group, kind]) => view.ofKind(group, kind).flatMap((one) => missedBy(one, view)));
    if (!was) return is ? afterMaking(is, view) : [];
    if (VALUES.has(was.object.kind))
      return is && isDeepStrictEqual(fieldOf(was.object, 'data'), fieldOf(is.object, 'data'))
        ? []
        : readersOf(was, view).flatMap((one) => pruned(one, one, view));
    const group = groupOf(was.object.apiVersion);
    if (!GROUPS.has(group)) return [];
    if (group === SOURCE)
      return is && (isOther(was, is) || isResumed(event))
        ? usersOf(was, view).flatMap((one) => pruned(one, one, view))
        : [];
    if (!is) return deleted(was, view);
    const goesOn = isSuspended(was) && !isSuspended(is);
    if (goesOn && is.object.metadata.deletionTimestamp !== undefined) return deleted(is, view);
    if (isOther(was, is) || isForced(was, is) || (!goesOn && !acts(was) && acts(is))) return pruned(was, is, view);
    if (!goesOn) return [];
    // what has been committed meanwhile cannot be read here
    return pruned(was, is, view).map((one) => ({ ...one, guess: true as const }));
  },
};

/** A new HelmRelease upgrades a release that has outlived its object. A new ConfigMap or Secret changes the values of the deployers that name it. */
function afterMaking(made: Thing, view: ClusterView): Reaction[] {
  if (VALUES.has(made.object.kind))
    return readersOf(made, view)
      .filter((one) => !isSuspended(one))
      .flatMap((one) => mayLose(one, `${nameOf(made)} gives it other values`, view));
  return isKind(made, HELM, 'HelmRelease') && acts(made)
    ? mayLose(made, 'it may upgrade a release that is still there', view)
    : [];
}

/**
 * Flux does not say beforehand what it will do. A commit that it has not fetched yet can replace a claim that has `prune: disabled`, or make
 * a set smaller (fact 74). So all data that a deployer can reach is in doubt, unless its volume is kept.
 * `why` is a sentence that says why the deployer acts.
 */
function mayLose(deployer: Thing, why: string, view: ClusterView): Reaction[] {
  const deployed = deployedBy(deployer, view);
  const places = placesOf(deployer).map((name) => namespaceOf(deployer.endpoint, name));
  const written = `${nameOf(deployer)} writes this volume again, with the policy from Git. Check that Git says Retain: with Delete, the disk is no longer kept`;
  return [
    ...doubtsAbout(dataInReach([...deployed, ...places], view), `${nameOf(deployer)} may delete it: ${why}`, view),
    ...deployed
      .filter((one) => isKeptByPolicy(one, view))
      .map((thing): Reaction => ({ thing, through: written, data: 'unknown', may: true })),
    ...doubtElsewhere(deployer, why),
  ];
}

/** A volume whose disk would go with policy Delete. */
function isKeptByPolicy(one: Thing, view: ClusterView): boolean {
  if (!isKind(one, '', 'PersistentVolume') || dataOf(one, view) !== 'kept') return false;
  const spec = { ...(one.object['spec'] as object), persistentVolumeReclaimPolicy: 'Delete' };
  return dataOf({ ...one, object: { ...one.object, spec } }, view) === 'lost';
}

/** Namespaces in which a deployer writes. */
function placesOf({ object }: Thing): string[] {
  if (fieldOf(object, 'spec', 'kubeConfig') !== undefined) return [];
  return [
    textAt(object, 'spec', 'targetNamespace') ?? object.metadata.namespace,
    ...listAt(object, 'status', 'inventory', 'entries').map((one) => textAt(one, 'id')?.split('_')[0]),
  ].filter((one) => one !== undefined);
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

/** By these annotations a HelmRelease upgrades although nothing has changed, or tries again after it has given up. */
function isForced(was: Thing, is: Thing): boolean {
  return ['forceAt', 'resetAt'].some((word) => {
    const [before, after] = [was, is].map(({ object }) => object.metadata.annotations?.[`reconcile.fluxcd.io/${word}`]);
    return after !== undefined && after !== before;
  });
}

/** A source that was suspended has not fetched what changed since. */
function isResumed({ was, is }: ObjectEvent): boolean {
  return was !== undefined && is !== undefined && isSuspended(was) && !isSuspended(is);
}

function isSuspended({ object }: Thing): boolean {
  return fieldOf(object, 'spec', 'suspend') === true;
}

function prunes(thing: Thing): boolean {
  return acts(thing) && (isKind(thing, HELM, 'HelmRelease') || fieldOf(thing.object, 'spec', 'prune') === true);
}

/** Deletes what its source no longer holds, or, with `force`, what it cannot change. */
function acts(thing: Thing): boolean {
  const may = ['prune', 'force'].some((field) => fieldOf(thing.object, 'spec', field) === true);
  return !isSuspended(thing) && (isKind(thing, HELM, 'HelmRelease') || may);
}

/** drctl refuses the change where `prune` or `force` can delete data. It asks about all other data that the deployer reaches. */
function pruned(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  if (isSuspended(is)) return [];
  const what = prunes(is)
    ? 'deletes what it deployed that its source no longer holds'
    : 'deletes and makes anew what it cannot change (force)';
  const own = acts(is) ? notKept(was, view) : [];
  return [
    ...mayLose(was, 'nobody can tell what its source holds now', view),
    ...hooksOf(is, view),
    ...own.map((thing) => ({ thing, through: `${nameOf(is)} ${what}`, may: true as const })),
    ...throughChildren(is, view),
  ];
}

/**
 * A Kustomization also writes the Kustomizations, HelmReleases, sources and values that it deploys, and these then delete by themselves. That needs no
 * pruning of its own. A child that is suspended counts too: it is often resumed in the same step.
 */
function throughChildren(parent: Thing, view: ClusterView): Reaction[] {
  const found = new Map([[keyOf(parent), parent]]);
  // a Map also gives what is added while it is read
  for (const one of found.values()) {
    // the view has no values, and not every kind of source: only the inventory names them
    const written = [...deployedBy(one, view), ...inventoryOf(one).filter((entry) => !isDeployer(entry))];
    for (const child of written.flatMap((made) => deployersBehind(made, view))) found.set(keyOf(child), child);
  }
  return [...found.values()]
    .slice(1)
    .flatMap((child) => mayLose(child, `${nameOf(parent)} may give it another source or other values`, view));
}

function isDeployer(thing: Thing): boolean {
  return isKind(thing, KUSTOMIZE, 'Kustomization') || isKind(thing, HELM, 'HelmRelease');
}

/** The deployer that an object is, or those that read it. */
function deployersBehind(thing: Thing, view: ClusterView): Thing[] {
  if (isDeployer(thing)) return [thing];
  if (VALUES.has(thing.object.kind)) return readersOf(thing, view);
  return groupOf(thing.object.apiVersion) === SOURCE ? usersOf(thing, view) : [];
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

function deleted(was: Thing, view: ClusterView): Reaction[] {
  const policy = textAt(was.object, 'spec', 'deletionPolicy') ?? 'MirrorPrune';
  if (policy === 'MirrorPrune' ? !prunes(was) : policy === 'Orphan' || isSuspended(was)) return [];
  const what = 'deletes what it deployed when it is deleted';
  return [
    ...notKept(was, view).map((thing) => ({ thing, through: `${nameOf(was)} ${what}` })),
    ...doubtElsewhere(was, what),
    ...keptByHelm(was, view),
  ];
}

/** An uninstall goes by the manifest that Helm has stored, and not by the object: a mark that somebody has added by hand keeps nothing (fact 74). */
function keptByHelm(release: Thing, view: ClusterView): Reaction[] {
  if (!isKind(release, HELM, 'HelmRelease')) return [];
  const through = `${nameOf(release)} deletes it, unless its chart itself has helm.sh/resource-policy: keep`;
  const going = new Set(notKept(release, view));
  return deployedBy(release, view).flatMap((thing) =>
    going.has(thing) ? [] : { thing, through, guess: true as const },
  );
}

/** What it deployed and is not marked to be left alone. */
function notKept(thing: Thing, view: ClusterView): Thing[] {
  return deployedBy(thing, view).filter(({ object }) => {
    const { annotations = {}, labels = {} } = object.metadata;
    if (isKind(thing, HELM, 'HelmRelease')) return annotations['helm.sh/resource-policy'] !== 'keep';
    const words = [`${KUSTOMIZE}/prune`, `${KUSTOMIZE}/reconcile`];
    return !words.some((word) => annotations[word] === 'disabled' || labels[word] === 'disabled');
  });
}

function deployedBy(thing: Thing, view: ClusterView): Thing[] {
  return view.all().filter(deploysWith(thing));
}

/** By the labels that Flux writes, its inventory (`namespace_name_group_kind`), and Helm's own annotations. */
export function deploysWith(thing: Thing): (one: Thing) => boolean {
  const { name, namespace = '' } = thing.object.metadata;
  const entries = new Set(
    listAt(thing.object, 'status', 'inventory', 'entries').flatMap((one) => textAt(one, 'id') ?? []),
  );
  const target = textAt(thing.object, 'spec', 'targetNamespace');
  // fluxcd.io/flux/components/helm/helmreleases, "Release name"
  const release = textAt(thing.object, 'spec', 'releaseName') ?? (target === undefined ? name : `${target}-${name}`);
  return ({ endpoint, object }) => {
    if (endpoint !== thing.endpoint) return false;
    const { labels = {}, annotations = {}, namespace: place = '' } = object.metadata;
    if (isKind(thing, HELM, 'HelmRelease'))
      return (
        (labels[`${HELM}/name`] === name && (labels[`${HELM}/namespace`] ?? namespace) === namespace) ||
        (annotations['meta.helm.sh/release-name'] === release &&
          (annotations['meta.helm.sh/release-namespace'] ?? place) === (target ?? namespace))
      );
    return (
      (labels[`${KUSTOMIZE}/name`] === name && labels[`${KUSTOMIZE}/namespace`] === namespace) ||
      entries.has(`${place}_${object.metadata.name}_${groupOf(object.apiVersion)}_${object.kind}`)
    );
  };
}

/** Those that take values from this ConfigMap or Secret: it must be in their own namespace. */
function readersOf({ endpoint, object: { kind, metadata } }: Thing, view: ClusterView): Thing[] {
  return [...view.ofKind(KUSTOMIZE, 'Kustomization'), ...view.ofKind(HELM, 'HelmRelease')].filter((one) => {
    const from = [
      ...listAt(one.object, 'spec', 'valuesFrom'),
      ...listAt(one.object, 'spec', 'postBuild', 'substituteFrom'),
    ];
    const isNear = one.endpoint === endpoint && one.object.metadata.namespace === metadata.namespace;
    return isNear && from.some((named) => textAt(named, 'kind') === kind && textAt(named, 'name') === metadata.name);
  });
}

/** Also over a HelmChart, which is a source that reads another one. */
function usersOf(source: Thing, view: ClusterView): Thing[] {
  const charts = isKind(source, SOURCE, 'HelmChart') ? [] : readingFrom(source, view.ofKind(SOURCE, 'HelmChart'));
  const deployers = [...view.ofKind(KUSTOMIZE, 'Kustomization'), ...view.ofKind(HELM, 'HelmRelease')];
  return [source, ...charts].flatMap((one) => readingFrom(one, deployers));
}

function readingFrom(source: Thing, users: readonly Thing[]): Thing[] {
  const { name, namespace } = source.object.metadata;
  return users.filter(({ endpoint, object }) => {
    const named =
      fieldOf(object, 'spec', 'sourceRef') ??
      fieldOf(object, 'spec', 'chart', 'spec', 'sourceRef') ??
      fieldOf(object, 'spec', 'chartRef');
    return (
      endpoint === source.endpoint &&
      textAt(named, 'kind') === source.object.kind &&
      textAt(named, 'name') === name &&
      (textAt(named, 'namespace') ?? object.metadata.namespace) === namespace
    );
  });
}
