import { isDeepStrictEqual } from 'node:util';
import { appliedCommits, comparedCommits, hasOtherSource } from '../../inventory/commits.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { isJsonObject, type Json, type JsonObject } from '../../model/json.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isData, isKind, nameOf, type Thing } from '../thing.ts';
import { isElsewhere, PLACE } from './argocd-applications.ts';
import { asUncompared, isAtRest, isCompared, isSkipped, syncs } from './argocd-comparison.ts';
import { atNewDestination, throughNewApplications } from './argocd-elsewhere.ts';
import { claimsElsewhere, isKept, leftBehind, managedBy } from './argocd-resources.ts';
import { marks, trackedBy } from './argocd-tracking.ts';
import {
  beginsToRewrite,
  isFullyKnown,
  mayBeNamedBy,
  movedBy,
  switchedOnBy,
  templatesOf,
  trimmedBy,
  writtenBy,
} from './argocd-templates.ts';
import { afterDeletion } from './deleted-deployers.ts';
import { fluxDeployersIn } from './flux-resources.ts';
import { allBelow, dataElsewhere, dataInReach, doubtsAbout, SETTINGS } from './reach.ts';
import { prunedAfterRestore } from './pruned-restores.ts';
import { bringsDeployers, bringsHub, claimsBeside } from './restores.ts';
import { scaledBySync } from './scaled-by-sync.ts';
import { stallDoubts, stalledFor } from './stalled.ts';
import { groupsOf, startedBy, startsArgocd } from './started.ts';
import { goesWhenApplied } from './waiting-data.ts';
import { mayBeWaitedFor, waitingFor } from './waiting-deployers.ts';

const ARGO = 'argoproj.io';
const FLUX = 'toolkit.fluxcd.io';
const APPLICATIONS = new Set(['Application', 'ApplicationSet']);
const PROGRAMS = new Set(['Deployment', 'StatefulSet']);

/** The Flux Operator writes the first Kustomization, and its source, from a FluxInstance. */
const FLUX_OPERATOR = 'fluxcd.controlplane.io';

/**
 * Argo CD and Flux delete what, to them, should not be there. The other rules say exactly what, for the changes that people make most.
 * For every other change that is not known to be harmless, nobody can tell. Where the disks behind what they deployed have policy
 * Retain, nothing can be lost, and nobody is asked.
 */
export const deployers: ConsequenceRule = {
  name: 'deployers',
  controller: 'Argo CD and Flux',
  foresees: 'another source, setting, program or definition may let a deployer delete what it deployed',
  concerns: ({ object, after, before }) => {
    const group = groupOf(object.apiVersion ?? '');
    return (
      (group === ARGO && APPLICATIONS.has(object.kind)) ||
      (group === FLUX_OPERATOR && object.kind === 'FluxInstance') ||
      mayBeWaitedFor(group, object.kind) ||
      (object.kind === 'ConfigMap' && before !== null && (SETTINGS.test(object.name) || isPlugin(after))) ||
      (object.kind === 'CustomResourceDefinition' && before !== null) ||
      (PROGRAMS.has(object.kind) && before !== null && fieldOf(after, 'spec') !== undefined) ||
      (group === 'velero.io' && object.kind === 'Restore')
    );
  },
  react({ was, is: written, writesStatus }: ObjectEvent, view): Reaction[] {
    if (!written) return was ? afterDeletion(was, view) : [];
    // by its status Argo CD knows that it has synced this commit already (argo-cd docs: auto_sync, "Automated Sync Semantics")
    const forgets = was && writesStatus && isKind(was, ARGO, 'Application') && syncs(written);
    const is = forgets
      ? asUncompared({ ...written, object: { ...written.object, status: was.object['status'] ?? {} } })
      : written;
    const event = { ...(was && { was }), is };
    const waiting = waitingFor(event, view);
    const reach = [
      ...(forgets ? throughSync(is, view) : (reachOfStart(event, view) ?? reachOf(event, view))),
      ...waiting.flatMap((one) => throughSync(one, view)),
      ...(was && isKind(is, ARGO, 'ApplicationSet') && beginsToRewrite(was, is) ? reachOfSet(is, view) : []),
    ];
    // of its own volumes the rule of Applications knows more: whether Git has them as they are. That needs a comparison that still holds
    const isKnown = isKind(is, ARGO, 'Application') && !forgets && !(was && (isSkipped(was) || ignoresLess(was, is)));
    const own = new Set(
      (isKnown ? managedBy(is, view) : [])
        .filter(({ kind, thing }) => kind !== 'VolumeSnapshotContent' && !goesWhenApplied(thing))
        .map(({ thing }) => thing.object),
    );
    const data = reach.filter(
      (one) => (isData(one) || !view.find(one)) && !(own.has(one.object) && dataOf(one, view) === 'kept'),
    );
    const pruned = isKind(is, 'velero.io', 'Restore') && !was ? prunedAfterRestore(is, view) : [];
    const scaled = reach.length > 0 && isKind(is, ARGO, 'Application') ? scaledBySync(is, gitText(is), view) : [];
    const why = `${nameOf(is)} may let it be deleted${reasonText(is, waiting)}`;
    // of two doubts about one claim, the first one is shown
    const asked = scaled.filter((one) => one.data === 'unknown');
    return [
      ...asked,
      ...stallDoubts(data, is, view),
      ...doubtsAbout(data, why, view),
      ...pruned,
      ...scaled.filter((one) => !asked.includes(one)),
    ];
  },
};

function reasonText(written: Thing, [waiting]: readonly Thing[]): string {
  if (waiting) return `: ${nameOf(waiting)} may be waiting for that, and then syncs`;
  return isKind(written, 'velero.io', 'Restore')
    ? ': the backup may bring back a deployer, a driver or a workload that deletes it'
    : gitText(written);
}

/** drctl cannot read the source, but says where it has changed. It never says that nothing has: the same commit may give other objects. */
function gitText(one: Thing): string {
  if (!isCompared(one)) return '';
  const [compared, applied] = [comparedCommits(one.object), appliedCommits(one.object)];
  // of several sources, the first one that has changed
  const at = compared.findIndex((commit, index) => commit !== applied[index]);
  const [now, synced] = [compared[at], applied[at]];
  const source = hasOtherSource(one.object) ? '. Its spec.source has CHANGED since its last good sync' : '';
  return now === undefined || synced === undefined
    ? source
    : `${source}. Git has CHANGED since its last good sync: read the commits ${synced.slice(0, 7)}..${now.slice(0, 7)}`;
}

/** Undefined where no program of Argo CD starts. Of sets with lists alone, the rule of ApplicationSets knows what goes. */
function reachOfStart(event: ObjectEvent, view: ClusterView): readonly Thing[] | undefined {
  if (startsArgocd(event))
    return view
      .ofKind(ARGO, 'Application')
      .flatMap((one) => (syncs(one) ? [one, asUncompared(one)].flatMap((each) => throughSync(each, view)) : []));
  return startedBy(event).includes('argocd-applicationset-controller') ? reachOfSets(view) : undefined;
}

/** What the controller of ApplicationSets may delete when it starts. */
function reachOfSets(view: ClusterView): readonly Thing[] {
  return view.ofKind(ARGO, 'ApplicationSet').flatMap((set) => reachOfSet(set, view));
}

function reachOfSet(set: Thing, view: ClusterView): readonly Thing[] {
  const written = isFullyKnown(set)
    ? [
        ...[switchedOnBy, trimmedBy, movedBy, unsettledBy].flatMap((by) => by(set, view)),
        ...(lacksOne(set, view) ? leftBehind(view).map(({ thing }) => thing) : []),
      ]
    : [set, ...writtenBy(set, view)];
  return [...written.flatMap((one) => dataAnywhere(one, view)), ...throughNewApplications(set, view)];
}

/** The data in its reach, on this cluster and on others, and the data that only waits for what it may write. */
function dataAnywhere(top: Thing, view: ClusterView): Thing[] {
  return [...dataInReach([top], view), ...dataElsewhere(top, view), ...stalledFor([top], view)];
}

/**
 * The Applications that the controller will change or sync. It writes each field of the template, and with a `strategy` it starts syncs itself
 * (argo-cd docs: applicationset/Progressive-Syncs). `movedBy` compares their source and destination.
 */
function unsettledBy(set: Thing, view: ClusterView): readonly Thing[] {
  const owned = writtenBy(set, view);
  const isRolling = (textAt(set.object, 'spec', 'strategy', 'type') ?? 'AllAtOnce') !== 'AllAtOnce';
  if (isRolling || set.object.metadata.deletionTimestamp !== undefined) return owned;
  const templates = templatesOf(set);
  return owned.filter(({ object }) => {
    const template = templates?.get(object.metadata.name);
    // without auto-sync in the template, it only takes that away
    const withSync = fieldOf(template, 'spec', 'syncPolicy', 'automated') !== undefined;
    return template === undefined || !isDeepStrictEqual(settingsOf(template, withSync), settingsOf(object, withSync));
  });
}

/** All settings of an Application but its source, destination and project. The controller also removes annotations that the template lacks. */
function settingsOf(application: unknown, withSync: boolean): unknown {
  const spec = fieldOf(application, 'spec');
  if (!isJsonObject(spec)) return [];
  const { automated = null, ...policy } = isJsonObject(spec['syncPolicy']) ? spec['syncPolicy'] : {};
  const rest = Object.fromEntries(Object.entries(spec).filter(([key]) => !PLACE.includes(key)));
  return [
    saidIn({ ...rest, syncPolicy: { ...policy, ...(withSync && { automated }) } }),
    listAt(spec, 'ignoreDifferences'),
    argoAnnotationsOf(application),
  ];
}

function lacksOne(set: Thing, view: ClusterView): boolean {
  const there = new Set(view.ofKind(ARGO, 'Application').map(({ object }) => object.metadata.name));
  return [...(templatesOf(set)?.keys() ?? [])].some((name) => !there.has(name));
}

function isOfDeployer(name: string): boolean {
  return name.endsWith(`.${ARGO}`) || name.endsWith(FLUX);
}

/** What the deployer may delete after this. */
function reachOf({ was, is }: ObjectEvent & { readonly is: Thing }, view: ClusterView): readonly Thing[] {
  if (was && ignoresLess(was, is)) return throughIgnored(is, view);
  if (was && isDeepStrictEqual(tellingOf(was), tellingOf(is))) return [];
  const { kind, metadata } = is.object;
  if (isKind(is, ARGO, 'Application'))
    return syncs(is) && !(was && !isElsewhere(was, is) && isAtRest(was, is, view))
      ? [...throughSync(is, view), ...atNewDestination(was, is)]
      : [];
  if (isKind(is, ARGO, 'ApplicationSet')) return throughSet(was, is, view);
  if (kind === 'Restore') return throughRestore(is, view);
  if (isKind(is, FLUX_OPERATOR, 'FluxInstance'))
    return [
      ...dataInReach([...fluxDeployersIn(view), ...view.all().filter(hasFluxLabel)], view),
      ...stalledFor(fluxDeployersIn(view), view),
    ];
  // of those that Flux deploys with, not all may be readable
  if (groupOf(is.object.apiVersion) === `source.${FLUX}`) return was ? [] : view.all().filter(hasFluxLabel);
  if (kind === 'CustomResourceDefinition' && !isOfDeployer(metadata.name)) return markedBy(metadata.name, view);
  if (PROGRAMS.has(kind))
    // one that is made has no Application yet that it would treat otherwise
    return was && groupsOf(fieldOf(is.object, 'spec', 'template')).some(isOfDeployerGroup) ? deployedData(view) : [];
  const isSetting =
    SETTINGS.test(metadata.name) ||
    (kind === 'ConfigMap' && was !== undefined && [was, is].some((one) => isPlugin(one.object)));
  return isOfDeployer(metadata.name) || isSetting ? deployedData(view) : [];
}

/** A ConfigMap with a plugin that renders the manifests of Argo CD (argo-cd docs: config-management-plugins). */
function isPlugin(object: unknown): boolean {
  return /"plugin\.yaml":|ConfigManagementPlugin/.test(JSON.stringify(fieldOf(object, 'data') ?? ''));
}

/** Which deployers a backup has, and where they write, is not known here. */
function throughRestore(restore: Thing, view: ClusterView): readonly Thing[] {
  if (!bringsDeployers(restore, view)) return claimsBeside(restore, view);
  const isOfHub = isKind(restore, 'velero.io', 'Restore') && bringsHub(restore, view);
  return [
    ...deployedData(view),
    ...view.ofKind('', 'PersistentVolumeClaim'),
    ...(isOfHub ? [claimsElsewhere(restore)] : []),
  ];
}

/** An Application, or the template of a set, no longer ignores a difference: for example the number of members. */
function ignoresLess(was: Thing, is: Thing): boolean {
  const [before = [], after = []] = [was, is].map(({ object }) => [
    ...listAt(object, 'spec', 'ignoreDifferences'),
    ...listAt(object, 'spec', 'template', 'spec', 'ignoreDifferences'),
  ]);
  return before.some((one) => !after.some((other) => isDeepStrictEqual(one, other)));
}

/** "Synced" was said without these differences. */
function throughIgnored(deployer: Thing, view: ClusterView): readonly Thing[] {
  if (!isKind(deployer, ARGO, 'Application'))
    return [
      ...throughSet(undefined, deployer, view),
      ...view.ownedBy(deployer.object.metadata.uid).flatMap((one) => dataAnywhere(one, view)),
    ];
  return syncs(deployer) ? throughSync(deployer, view) : [];
}

/** A sync writes all objects of its source, and runs its hooks. What they say, drctl cannot read: so all data in its reach is in doubt. */
function throughSync(application: Thing, view: ClusterView): readonly Thing[] {
  const bySets = allBelow([application], view).some((one) => maySetControllerStart(one, view)) ? reachOfSets(view) : [];
  return [...dataAnywhere(application, view), ...throughNewApplications(application, view), ...bySets];
}

/** A sync may write the replicas of the controller of ApplicationSets back. That controller may have any name: it lies beside its sets, or beside its settings. */
function maySetControllerStart({ object }: Thing, view: ClusterView): boolean {
  const ignores = listAt(object, 'spec', 'ignoreDifferences').length > 0;
  const resources = listAt(object, 'status', 'resources');
  const installsArgocd = resources.some((one) => SETTINGS.test(textAt(one, 'name') ?? ''));
  const mayBeController = (one: unknown): boolean =>
    installsArgocd ||
    /app(?:lication)?-?set/.test(textAt(one, 'name') ?? '') ||
    view.ofKind(ARGO, 'ApplicationSet').some((set) => set.object.metadata.namespace === textAt(one, 'namespace'));
  return resources.some(
    (one) =>
      textAt(one, 'kind') === 'Deployment' && (ignores || textAt(one, 'status') !== 'Synced') && mayBeController(one),
  );
}

/** Those that it has made, where it writes them otherwise; and those of others that bear a name which it gives now. */
function throughSet(was: Thing | undefined, is: Thing, view: ClusterView): readonly Thing[] {
  const owned = new Set(view.ownedBy(is.object.metadata.uid).map(({ object }) => object));
  const others = mayBeNamedBy(is, view).filter(({ object }) => !owned.has(object));
  const isSame = was !== undefined && isDeepStrictEqual(withoutGenerators(was), withoutGenerators(is));
  const written = isSame || was === undefined ? [] : view.ownedBy(is.object.metadata.uid);
  return [...[...others, ...written].flatMap((one) => dataAnywhere(one, view)), ...throughNewApplications(is, view)];
}

function withoutGenerators(set: Thing): unknown {
  return saidIn({ ...(fieldOf(set.object, 'spec') as JsonObject), generators: null });
}

/** An older definition drops fields that it does not know, such as one that protects from deletion. */
function markedBy(definition: string, view: ClusterView): readonly Thing[] {
  const group = definition.slice(definition.indexOf('.') + 1);
  return view
    .ofKind('', 'PersistentVolumeClaim')
    .filter(({ object }) => Object.keys(object.metadata.labels ?? {}).some((label) => label.startsWith(`${group}/`)));
}

function isOfDeployerGroup(group: string): boolean {
  return group === ARGO || group.endsWith(FLUX);
}

/** Everything that bears the mark of a deployer, and the data that goes with it. */
function deployedData(view: ClusterView): Thing[] {
  const applications = view.ofKind(ARGO, 'Application');
  const listed = new Set(dataInReach([...applications, ...fluxDeployersIn(view)], view).map(({ object }) => object));
  const found = view.all().filter((one) => {
    const isMarked = trackedBy(one) !== undefined || applications.some((application) => marks(application, one, view));
    return listed.has(one.object) || (isMarked && !isKept(one, 'Prune')) || hasFluxLabel(one);
  });
  // the deployer of a StatefulSet may be gone, and the claims of that set bear no mark
  const holders = found.filter((one) => !isData(one) && view.ownedBy(one.object.metadata.uid).length > 0);
  const elsewhere = applications.filter(syncs).flatMap((one) => dataElsewhere(one, view));
  return [...found, ...dataInReach(holders, view), ...elsewhere];
}

function hasFluxLabel({ object }: Thing): boolean {
  return Object.keys(object.metadata.labels ?? {}).some((label) => label.includes(FLUX));
}

/** Fields by which an Application, a set or its template deletes nothing more than before, but for what `ignoresLess` finds. */
const HARMLESS = new Set([
  ...['info', 'revisionHistoryLimit', 'ignoreDifferences', 'retry', 'applicationsSync', 'labels'],
  ...['name', 'namespace', 'uid', 'resourceVersion', 'generation', 'managedFields', 'creationTimestamp'],
]);

/** Settings of Argo CD for people and logs. Each other one may change what it renders or compares, such as `helm.enable`. */
const HARMLESS_SETTING =
  /^(?:url|additionalUrls|passwordPattern|(?:accounts|admin|dex|dexserver|exec|extension|ga|help|notificationscontroller|oidc|otlp|server|statusbadge|ui|users)\..*)$|\.log\.(?:level|format)$/;

/** The rule `argocd-settings` says exactly what follows from these. */
const TRACKING = /^application\.(?:resourceTrackingMethod|instanceLabelKey)$/;

/** What decides over deletions, without what is known to be harmless. */
function tellingOf({ object }: Thing): unknown {
  const { kind } = object;
  if (kind === 'ConfigMap')
    return Object.entries(fieldOf(object, 'data') ?? {})
      .filter(([key]) => !HARMLESS_SETTING.test(key) && !TRACKING.test(key))
      .toSorted(byKey);
  if (PROGRAMS.has(kind)) return fieldOf(object, 'spec', 'template', 'spec');
  // `automated: {}` says a lot, although it is empty
  const automated = fieldOf(object, 'spec', 'syncPolicy', 'automated');
  const acts = isJsonObject(automated) && automated['enabled'] !== false;
  return [
    argoAnnotationsOf(object),
    saidIn(fieldOf(object, 'spec') as Json),
    fieldOf(object, 'operation') ?? null,
    acts,
  ];
}

function argoAnnotationsOf(object: unknown): unknown {
  return Object.entries(fieldOf(object, 'metadata', 'annotations') ?? {})
    .filter(([key]) => key.startsWith('argocd.argoproj.io/') && !key.endsWith('/refresh'))
    .toSorted(byKey);
}

/** Without harmless fields, and without what is empty. */
function saidIn(value: Json | undefined): Json | undefined {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value;
  if (!isJsonObject(value)) return value ?? undefined;
  const entries = Object.entries(value).flatMap(([key, one]): [string, Json][] => {
    // what it deploys and where counts as it is written: values of a chart may have any key
    if (PLACE.includes(key) || key === 'managedNamespaceMetadata') return [[key, one]];
    // that deployed objects are kept takes no data along
    const said = HARMLESS.has(key) || (key === 'preserveResourcesOnDeletion' && one === true) ? undefined : saidIn(one);
    return said === undefined ? [] : [[key, said]];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function byKey([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number {
  return one < other ? -1 : 1;
}
