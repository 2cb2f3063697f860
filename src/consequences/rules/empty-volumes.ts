import { classNameOf } from '../../inventory/class-name.ts';
import { isCustom } from '../../inventory/custom-kinds.ts';
import { mayDeployAnywhere } from '../../inventory/destinations.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { REBOUND } from '../../model/hold-mark.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { setFactsOf } from '../../inventory/workloads.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { DEPLOYERS, isRemote } from './argocd-resources.ts';
import { madeBy, mayMakeClaims, remakersOf } from './claim-makers.ts';
import { claimsOutside, hasMemberWith, membersOf, policyOf, setsWith } from './stateful-set-claims.ts';

/**
 * A claim that was deleted has left its volume behind. Whatever makes the claim anew gets a new, empty volume, on which the
 * application starts as if it had never had data (facts 4 and 21). `pv/rebind` gives the old one back.
 */
export const emptyVolumes: ConsequenceRule = {
  name: 'empty-volumes',
  controller: 'whoever makes a claim anew',
  foresees: 'an application starts on new, empty volumes while the old ones wait for their claims',
  concerns: mayMakeClaims,
  react({ was, is, follows, orphans }: ObjectEvent, view): Reaction[] {
    if (!is && was && isKind(was, 'apps', 'StatefulSet'))
      return setMadeAnew({ was, ...(orphans && { orphans }) }, view);
    if (!is) return was && follows ? madeAnew(was, follows, view) : [];
    const made = madeBy({ ...(was && { was }), is }, view);
    // on a new cluster, a new deployer may bring any namespace of the lost one
    const isAnywhere =
      made?.bringsAny === true && mayDeployAnywhere(is.object) && (view.cluster?.lost ?? []).length > 0;
    const waiting = made
      ? waitingVolumes(is, view).filter(({ claim, volume }) => made.has(claim) || (isAnywhere && isLoose(volume)))
      : [];
    // a disk without a PersistentVolume may be long forgotten: it counts only for what would make that very claim
    const [first, ...more] = waiting.filter(
      ({ volume, claim }) =>
        made?.named === true ||
        made?.bringsAny === true ||
        !isLoose(volume) ||
        (made?.bringsSets === true && /-\d+$/.test(claim)) ||
        made?.stems?.some((stem) => hasStem(claim, stem)),
    );
    if (first) {
      const others = more.length > 0 ? ` (and ${more.length} more)` : '';
      return [
        empty(
          is,
          `${nameOf(first.volume)}${others} was a volume of ${first.claim}, may have its data, and would not be used${remedyOf(is, first.volume)}`,
        ),
      ];
    }
    const [free] = made?.named ? freeVolumes(is, view) : [];
    if (free) {
      const { volume, claim } = free;
      return [
        empty(
          is,
          `${nameOf(volume)} has the data of ${claim}, is free, and Kubernetes may give it to this. Reserve it first: put that claim back (pv/rebind), or name it in the claimRef of the volume`,
        ),
      ];
    }
    const [idle] = made?.bringsSets === true && is.object.kind !== 'Restore' ? idleMembers(is, view) : [];
    if (idle)
      return [
        empty(
          is,
          `no claim has its name, and ${nameOf(idle)} came back without a StatefulSet. If this was renamed, give it its old name in the manifests`,
        ),
      ];
    const [other] = was ? [] : otherClaims(is, view);
    return other ? [empty(is, `it would not use ${nameOf(other)}, which bears its name and has data`)] : [];
  },
};

/** `shop/data-prometheus-owl-0` has the stem `owl`. */
function hasStem(claim: string, stem: string): boolean {
  return `-${claim.slice(claim.indexOf('/') + 1)}-`.includes(`-${stem}-`);
}

function remedyOf(maker: Thing, volume: Thing): string {
  if (isKind(maker, '', 'Namespace')) return ', as Argo CD deploys into it by itself: protect-data first';
  if (isLoose(volume) && (DEPLOYERS.has(maker.object.kind) || maker.object.kind === 'Restore'))
    return ': recover that claim first, as namespace-deleted and cluster-lost do';
  const isUnnamed = isLoose(volume) && isCustom(maker.object.apiVersion, maker.object.kind);
  const [namespace, name] = ['namespace', 'name'].map((field) => textAt(volume.object, 'spec', 'claimRef', field));
  if (isUnnamed)
    return `: add a manifest of that claim, for pv/rebuild and pv/rebind. If the operator asks for another name now, use that one, with --choose ${namespace ?? ''}/NEW-CLAIM=${volume.object.metadata.name}`;
  const choice =
    name === undefined
      ? ''
      : `, which takes it with --choose ${namespace ?? ''}/${name}=${volume.object.metadata.name}, unless drctl volumes shows it as new`;
  const back = `put the claim back on that volume first (pv/rebind${choice})`;
  const { apiVersion, kind, metadata } = maker.object;
  if (!isCustom(apiVersion, kind) || DEPLOYERS.has(kind) || kind === 'Restore' || hasStem(name ?? '', metadata.name))
    return `: ${back}`;
  // an operator names its claims after its resource, so the old name would be of no use to it
  return `. If this ${kind} was renamed, add a manifest of the claim that it asks for now, and --choose ${namespace ?? ''}/NEW-CLAIM=${volume.object.metadata.name}. Otherwise ${back}`;
}

/** A claim that goes with something else, whose disk is kept. Who deletes the claim itself knows that it is gone. */
function madeAnew(claim: Thing, because: ObjectEvent, view: ClusterView): Reaction[] {
  if (!isKind(claim, '', 'PersistentVolumeClaim') || dataOf(claim, view) !== 'kept') return [];
  const through = `${nameOf(claim)} goes, and this makes it anew with a new, empty volume. Its old one is kept: pv/rebind gives it back`;
  return remakersOf(claim, because, view).map((maker) => empty(maker, through));
}

/** A claim goes with its set, and a deployer makes the set anew. */
function setMadeAnew({ was, orphans }: ObjectEvent & { readonly was: Thing }, view: ClusterView): Reaction[] {
  if (orphans === true) return [];
  // a claim that somebody has deleted stays only as long as its pod does
  const goes = (claim: Thing): boolean =>
    policyOf(was, 'whenDeleted') === 'Delete' ||
    (claim.object.metadata.deletionTimestamp !== undefined && hasMemberWith(claim, was));
  const [claim, ...more] = claimsOutside(was, 0, view).filter((one) => goes(one) && dataOf(one, view) === 'kept');
  if (!claim) return [];
  const claims = `${nameOf(claim)}${more.length === 0 ? '' : ` and ${more.length} more`}`;
  const through = `${nameOf(was)} takes ${claims} along, and this makes the set anew on new, empty volumes. The old ones are kept: pv/rebind gives them back`;
  return remakersOf(was, {}, view).map((maker) => empty(maker, through));
}

function empty(thing: Thing, through: string): Reaction {
  return { thing, effect: 'empties', through, data: 'unknown' };
}

/** The uid in this view of the claim of a volume that names none: anybody may get it. */
export const FREE = 'free';

/** What stands in the view for a disk whose PersistentVolume is gone. */
export const LOOSE_DISK = { apiVersion: 'ec2/v1', kind: 'Volume', status: { phase: 'Released' } } as const;

function isLoose({ object }: Thing): boolean {
  return object.kind === LOOSE_DISK.kind && object.apiVersion === LOOSE_DISK.apiVersion;
}

/** Volumes whose claim is not there, with that claim. One that is to be bound again by name has no uid in its claimRef. */
function waitingVolumes(maker: Thing, view: ClusterView): { readonly volume: Thing; readonly claim: string }[] {
  // an Application of a hub may deploy to the cluster of the target
  const endpoint = maker.endpoint === 'argocd' && isRemote(maker) ? 'cluster' : maker.endpoint;
  const bound = view.ofKind('', 'PersistentVolume');
  const handles = new Map(bound.map(({ object }) => [object.metadata.name, pvFactsOf(object).handle]));
  const used = new Set(handles.values());
  const loose = view.ofKind('ec2', 'Volume').filter(({ object }) => !used.has(object.metadata.name));
  const volumes = [...bound, ...loose];
  const madeAt = new Map(volumes.map(({ object }) => [object.metadata.name, object.metadata.creationTimestamp ?? '']));
  // a claim that was made again is on a volume that is younger than the one it had; one that was restored has its data
  const there = new Map(
    view.ofKind('', 'PersistentVolumeClaim').map(({ object }) => {
      const { namespace = '', name, labels = {}, annotations = {}, creationTimestamp = '' } = object.metadata;
      const on = textAt(object, 'spec', 'volumeName') ?? '';
      const since = madeAt.get(on) ?? '';
      // a new volume is made for a claim that is there: one that is older was there for it
      // pv/rebind may use a PersistentVolume that was made just now, for an old disk. A manifest may have copied its mark:
      // then a provisioner has made the volume, and named it after the claim, with a prefix of its own choice
      const isRebound = annotations[REBOUND] !== undefined && !on.endsWith(`-${object.metadata.uid ?? ''}`);
      const isHome = labels['velero.io/restore-name'] !== undefined || isRebound || since < creationTimestamp;
      return [`${namespace}/${name}`, { since: isHome ? '' : since, handle: handles.get(on) }];
    }),
  );
  return volumes.flatMap((volume) => {
    const ref = fieldOf(volume.object, 'spec', 'claimRef');
    const claim = `${textAt(ref, 'namespace') ?? ''}/${textAt(ref, 'name') ?? ''}`;
    const { name } = volume.object.metadata;
    const { since, handle } = there.get(claim) ?? {};
    // two objects may stand for one disk, and the claim have the other
    const isHere = handle !== undefined && handle === handles.get(name);
    const isReplaced = since === undefined || (!isHere && since !== '' && since > (madeAt.get(name) ?? since));
    const waits = volume.endpoint === endpoint && textAt(ref, 'uid') !== undefined && isReplaced;
    return waits && textAt(volume.object, 'status', 'phase') !== 'Bound' ? [{ volume, claim }] : [];
  });
}

/** Of the class that a claim asks for, or a template of a set. */
function freeVolumes(one: Thing, view: ClusterView): { readonly volume: Thing; readonly claim: string }[] {
  const templates = [one.object, ...listAt(one.object, 'spec', 'volumeClaimTemplates')];
  const classes = templates.slice(isKind(one, 'apps', 'StatefulSet') ? 1 : 0).map(classNameOf);
  return waitingVolumes(one, view).filter(({ volume }) => {
    const isFree = textAt(volume.object, 'spec', 'claimRef', 'uid') === FREE;
    const own = classNameOf(volume.object) ?? '';
    return isFree && classes.some((asked) => asked === undefined || asked === own);
  });
}

/** Claims of members that drctl has put back, and that no set has. They may be those of this resource under its earlier name. */
function idleMembers({ endpoint, object }: Thing, view: ClusterView): Thing[] {
  return view.ofKind('', 'PersistentVolumeClaim').filter((claim) => {
    const { name, namespace, annotations = {}, labels = {} } = claim.object.metadata;
    // these operators make pods without a set
    if (Object.keys(labels).some((key) => /^(?:cnpg|strimzi)\.io\//.test(key))) return false;
    const isBeside = namespace === object.metadata.namespace && claim.endpoint === endpoint;
    return isBeside && REBOUND in annotations && /-\d+$/.test(name) && setsWith(claim, view).length === 0;
  });
}

/** Claims called after a set that is made, by a template that it has no more: charts rename them. */
function otherClaims(set: Thing, view: ClusterView): Thing[] {
  if (!isKind(set, 'apps', 'StatefulSet') || membersOf(set) === 0) return [];
  const { name, namespace } = set.object.metadata;
  const templates = setFactsOf(set.object).templates;
  if (templates.length === 0) return [];
  return view.ofKind('', 'PersistentVolumeClaim').filter((claim) => {
    const { metadata } = claim.object;
    const member = /^(.+)-\d+$/.exec(metadata.name)?.[1] ?? '';
    const template = member.endsWith(`-${name}`) ? member.slice(0, -name.length - 1) : '';
    if (template === '' || metadata.namespace !== namespace || claim.endpoint !== set.endpoint) return false;
    return !templates.includes(template) && setsWith(claim, view).length === 0;
  });
}
