import { isActing } from '../../inventory/acting.ts';
import { fieldOf, listAt, textAt, textsAt } from '../../inventory/fields.ts';
import { destinationsOf } from '../../inventory/destinations.ts';
import { FLUX_DEPLOYERS } from '../../inventory/flux.ts';
import { ordinalsOf, setFactsOf } from '../../inventory/workloads.ts';
import type { Change } from '../../model/change.ts';
import { HOLD_NOTES } from '../../model/hold-mark.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ObjectEvent } from '../rule.ts';
import { isHook, isKind, isSuspended, keyOf, type Thing } from '../thing.ts';
import { forces, isInSource, namedIn } from './argocd-resources.ts';
import { inventoryOf } from './flux-elsewhere.ts';
import { deploysWith } from './flux-resources.ts';
import { makesGoneDeployer } from './gone-children.ts';
import { isHere } from './unread-objects.ts';
import { isCustom, isOfDatabase } from '../../inventory/custom-kinds.ts';
import { onlyStops } from '../only-stops.ts';
import { PLACE } from './argocd-applications.ts';
import { isSkipped } from './argocd-comparison.ts';
import { mayStart, startedBy } from './started.ts';
import { hasMemberWith, membersOf } from './stateful-set-claims.ts';

/** Claims, as `namespace/name`, that are made anew because of an event. */
export interface Made {
  readonly has: (claim: string) => boolean;
  /** It is these very claims; else whatever a deployer or an operator makes in a namespace. */
  readonly named: boolean;
  /** Names that are a part of the names of those claims: of a set, of the resource of an operator, of a release. */
  readonly stems?: readonly string[];
  /** It brings StatefulSets back, and nothing tells which. */
  readonly bringsSets?: boolean;
  /** A new deployer: nothing tells what it will make. */
  readonly bringsAny?: true;
}

const MAKERS = new Set([
  'PersistentVolumeClaim',
  'Restore',
  'Application',
  'ApplicationSet',
  'Kustomization',
  'HelmRelease',
]);

export function mayMakeClaims(change: Change): boolean {
  const { object, before, after } = change;
  return (
    MAKERS.has(object.kind) ||
    mayStart(change) ||
    (object.kind === 'Namespace' && before === null) ||
    (before === null && getsClaims(object.apiVersion ?? '', object.kind, after)) ||
    (object.kind === 'StatefulSet' &&
      (before === null ||
        ['replicas', 'ordinals'].some((one) =>
          [before, after].some((state) => fieldOf(state, 'spec', one) !== undefined),
        )))
  );
}

/** Namespaces in which these Changes may have claims made. */
export function placesOfClaims(changes: readonly Change[], objects: readonly KubeObject[]): string[] {
  const keyOf = (kind: string, { namespace = '', name }: { namespace?: string; name: string }): string =>
    `${kind} ${namespace}/${name}`;
  const byName = new Map(objects.map((one) => [keyOf(one.kind, one.metadata), one]));
  const places = changes
    .filter((one) => mayMakeClaims(one) && !startsNothing(one))
    .flatMap((change) => {
      const { object, after } = change;
      const { kind, name, namespace } = object;
      if (mayStart(change)) return objects.flatMap((one) => deployedTo(one.kind, one));
      if (kind === 'Namespace') return [name];
      const live = byName.get(keyOf(kind, object));
      const told = [live, after as unknown as KubeObject | null].flatMap((one) => (one ? deployedTo(kind, one) : []));
      return told.length > 0 || namespace === undefined ? told : [namespace];
    });
  return [...new Set(places)].toSorted();
}

/** A freeze is made of such Changes. It must not wait for the cloud, which is asked about those namespaces. */
function startsNothing(change: Change): boolean {
  const { before, after } = change;
  if (change.endsPause) return true;
  if (before === null || after === null || fieldOf(after, 'operation')) return false;
  if (JSON.stringify(fieldOf(before, 'metadata') ?? {}).includes('/skip-reconcile')) return false;
  const isScaledAway = !MAKERS.has(change.object.kind) && fieldOf(after, 'spec', 'replicas') === 0;
  return onlyStops(change) || fieldOf(after, 'spec') === undefined || isScaledAway;
}

function deployedTo(kind: string, object: KubeObject): readonly string[] {
  if (kind === 'Restore') return textsAt(object, 'spec', 'includedNamespaces').filter((one) => one !== '*');
  return destinationsOf({ ...object, kind });
}

/** Undefined: none is. */
export function madeBy({ was, is }: ObjectEvent & { readonly is: Thing }, view: ClusterView): Made | undefined {
  const { kind, apiVersion, metadata } = is.object;
  const namespace = metadata.namespace ?? '';
  if (isKind(is, '', 'PersistentVolumeClaim'))
    return was || textAt(is.object, 'spec', 'volumeName') !== undefined
      ? undefined
      : { named: true, has: (claim) => claim === `${namespace}/${metadata.name}` };
  const started = startedBy({ ...(was && { was }), is });
  if (DEPLOYERS.test(started))
    return byDeployers([...view.ofKind('argoproj.io', 'Application'), ...fluxIn(view)].filter(goesOn));
  if (isKind(is, 'apps', 'StatefulSet')) return newClaims(is, was);
  if (groupOf(apiVersion) === 'velero.io' && kind === 'Restore') return was ? undefined : restoredClaims(is);
  if (isKind(is, '', 'Namespace'))
    return was
      ? undefined
      : byDeployers(view.ofKind('argoproj.io', 'Application').filter((one) => deploysInto(one, metadata.name)));
  if (isKind(is, 'argoproj.io', 'ApplicationSet')) return was ? undefined : byTemplate(is);
  if (isKind(is, 'argoproj.io', 'Application') || isFlux(is)) return byDeployer(is, was, view);
  const made = !was && getsClaims(apiVersion, kind, is.object) ? within([namespace], [metadata.name]) : undefined;
  return made && lacksClaims(is, view) ? { ...made, bringsSets: true } : made;
}

/** It has a template for claims, and no claim has its name. It may have been renamed, so any disk of a member may be its own. */
function lacksClaims({ object }: Thing, view: ClusterView): boolean {
  const { name, namespace } = object.metadata;
  const isIts = ({ object: { metadata } }: Thing): boolean =>
    metadata.namespace === namespace && `-${metadata.name}-`.includes(`-${name}-`);
  return hasTemplate(object) && !view.ofKind('', 'PersistentVolumeClaim').some(isIts);
}

function hasTemplate(manifest: unknown): boolean {
  return JSON.stringify(fieldOf(manifest, 'spec') ?? {}).includes('"volumeClaimTemplate');
}

function within(places: readonly string[], stems: readonly string[]): Made | undefined {
  const has = (claim: string): boolean => places.includes(claim.split('/')[0] ?? '');
  return places.length === 0 ? undefined : { named: false, has, stems };
}

function byDeployer(is: Thing, was: Thing | undefined, view: ClusterView): Made | undefined {
  const isNew = (reason: string): boolean =>
    !was || !reasonsToSync(was).includes(reason) || placeOf(was) !== placeOf(is);
  if (!reasonsToSync(is).some(isNew)) return undefined;
  // the actions that end a hold look at the whole cluster themselves
  const isHeld = Object.values(HOLD_NOTES).some((note) => was?.object.metadata.annotations?.[note] !== undefined);
  if (was && !isHeld && isHere(is) && makesGoneDeployer(is, view))
    return { named: false, has: () => true, stems: stemsOf(is) };
  return was ? byDeployers([is]) : { named: false, has: () => false, ...byDeployers([is]), bringsAny: true };
}

function byDeployers(deployers: readonly Thing[]): Made | undefined {
  const places = deployers.flatMap(({ object }) => deployedTo(object.kind, object));
  return within(places, deployers.flatMap(stemsOf));
}

/** What a deployer lists of claims and their makers. A HelmRelease lists nothing, and a chart names its objects after the release. */
function stemsOf(deployer: Thing): string[] {
  const { object } = deployer;
  const listed = [
    ...listAt(object, 'status', 'resources').map(namedIn),
    ...inventoryOf(deployer).map((one) => one.object),
  ];
  if (listed.length === 0) return [textAt(object, 'spec', 'releaseName') ?? object.metadata.name];
  return listed
    .filter(
      ({ apiVersion, kind }) =>
        ['StatefulSet', 'PersistentVolumeClaim'].includes(kind) || isOfDatabase(apiVersion, kind),
    )
    .map(({ metadata }) => metadata.name);
}

/** Also one of a group that has nothing to do with volumes otherwise, as a Prometheus with a template for claims. */
function getsClaims(apiVersion: string, kind: string, manifest: unknown): boolean {
  if (isOfDatabase(apiVersion, kind)) return true;
  return isCustom(apiVersion, kind) && hasTemplate(manifest);
}

/**
 * Who makes a claim anew that has gone because of an event: the set of its member, or a deployer that has the claim in its source.
 * If the event takes the member away, the deployer of the set brings it back.
 */
export function remakersOf(claim: Thing, { was, is }: ObjectEvent, view: ClusterView): Thing[] {
  const setsWithMember = (state: Thing | undefined): Thing[] =>
    view
      .ofKind('apps', 'StatefulSet')
      .map((set) => (state && keyOf(state) === keyOf(set) ? state : set))
      .filter((set) => hasMemberWith(claim, set));
  const sets = setsWithMember(is);
  const deployed = sets.length > 0 ? [claim] : [claim, ...setsWithMember(was)];
  const applications = view.ofKind('argoproj.io', 'Application').filter(goesOn);
  // the view still has the Application as it was before its sync is switched on, or asked for
  const isReplaced = isHook(claim) || (is !== undefined && forces(is, claim));
  const started = is && isReplaced && isKind(is, 'argoproj.io', 'Application') && goesOn(is) ? [is] : [];
  return [
    ...sets,
    ...started,
    ...applications.filter((one) => deployed.some((thing) => isInSource(one, thing, view))),
    ...fluxIn(view).filter((one) => goesOn(one) && deployed.some(deploysWith(one))),
  ];
}

/** Their controllers do all at once that they have missed. */
const DEPLOYERS = /argocd|kustomize-controller|helm-controller/;

function fluxIn(view: ClusterView): Thing[] {
  return FLUX_DEPLOYERS.flatMap(({ kind, versions }) => view.ofKind(groupOf(versions[0]), kind));
}

/** Where the Applications that it makes deploy to: as its template says, or as the values of its generators do. */
function byTemplate({ object }: Thing): Made | undefined {
  const spec = fieldOf(object, 'spec', 'template', 'spec');
  if ((fieldOf(spec, 'syncPolicy', 'automated') ?? null) === null) return undefined;
  const place = textAt(spec, 'destination', 'namespace') ?? '';
  const values = JSON.stringify(listAt(object, 'spec', 'generators'));
  const isMeant = (namespace = ''): boolean =>
    place.includes('{{') ? values.includes(`"${namespace}"`) : place === namespace;
  return { named: false, bringsAny: true, has: (claim) => isMeant(claim.split('/')[0]) };
}

function isFlux({ object: { apiVersion, kind } }: Thing): boolean {
  return /^(?:kustomize|helm)\.toolkit\.fluxcd\.io$/.test(groupOf(apiVersion)) && ['Kustomization', 'HelmRelease'].includes(kind); // prettier-ignore
}

/** It deploys by itself, or was asked to. */
function goesOn(one: Thing): boolean {
  if (isFlux(one)) return !isSuspended(one);
  return isAutomated(one) || fieldOf(one.object, 'operation', 'sync') !== undefined;
}

const FLUX_PLACE = ['sourceRef', 'path', 'targetNamespace', 'chart', 'chartRef', 'releaseName', 'values'];

/** What an Application, a Kustomization or a HelmRelease deploys, and where. */
function placeOf({ object }: Thing): string {
  return JSON.stringify([...PLACE, ...FLUX_PLACE].map((field) => fieldOf(object, 'spec', field)));
}

/** Each new reason may make it deploy what is missing. Without `selfHeal`, Argo CD syncs each commit only once. */
function reasonsToSync(one: Thing): string[] {
  if (isFlux(one)) return goesOn(one) ? ['automated'] : [];
  if (isSkipped(one)) return [];
  const { object } = one;
  const automated = isActing(object);
  const heals = automated && fieldOf(object, 'spec', 'syncPolicy', 'automated', 'selfHeal') === true;
  const asked = fieldOf(object, 'operation', 'sync') !== undefined;
  // Argo CD before 3.1 does not know `enabled: false`
  const declared = isAutomated(one);
  return Object.entries({ declared, automated, heals, asked }).flatMap(([reason, holds]) => (holds ? reason : []));
}

function isAutomated({ object }: Thing): boolean {
  return (fieldOf(object, 'spec', 'syncPolicy', 'automated') ?? null) !== null;
}

/** By itself: it begins once the namespace is there. */
function deploysInto(application: Thing, namespace: string): boolean {
  return isAutomated(application) && textAt(application.object, 'spec', 'destination', 'namespace') === namespace;
}

/** Those of the members that it gets. */
function newClaims(set: Thing, was: Thing | undefined): Made | undefined {
  const { name, templates } = setFactsOf(set.object);
  const had = new Set(was ? ordinalsOf(was.object, membersOf(was)) : []);
  const added = ordinalsOf(set.object, membersOf(set)).filter((one) => !had.has(one));
  const { namespace = '' } = set.object.metadata;
  const made = new Set(added.flatMap((ordinal) => templates.map((one) => `${namespace}/${one}-${name}-${ordinal}`)));
  return added.length === 0 ? undefined : { named: true, has: (claim) => made.has(claim) };
}

/** A restore that brings volumes back is about them; any other brings claims, or what makes them. */
function restoredClaims({ object }: Thing): Made | undefined {
  const kinds = listAt(object, 'spec', 'includedResources').map(String);
  if (fieldOf(object, 'spec', 'restorePVs') === true || kinds.some((kind) => /^persistentvolumes?$/i.test(kind)))
    return undefined;
  const places = listAt(object, 'spec', 'includedNamespaces').map(String);
  const isMeant = (place = ''): boolean => places.length === 0 || places.includes('*') || places.includes(place);
  // other groups have StatefulSets too: each may bring claims, and leaving out one of them does not leave out the plain ones
  const isSet = (kind: string): boolean => /^(?:\*|sts|statefulsets?)(?:\.|$)/i.test(kind);
  const isPlainSet = (kind: string): boolean => /^(?:\*|sts|statefulsets?)(?:\.apps)?$/i.test(kind);
  const bringsSets =
    (kinds.length === 0 || kinds.some(isSet)) && !textsAt(object, 'spec', 'excludedResources').some(isPlainSet);
  return { named: false, bringsSets, has: (claim) => isMeant(claim.split('/')[0]) };
}
