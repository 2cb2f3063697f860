import { isMadeAfter } from '../../inventory/lately.ts';
import { isProvisioned } from '../../inventory/provisioned.ts';
import { pvFactsOf, type PvFacts } from '../../inventory/persistent-volume.ts';
import { inUseAt } from '../../inventory/operators/in-use.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { straysIn, withOwners } from '../../inventory/strays.ts';
import { type Guard, isOverridden, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { claimsIn } from '../pv/expected-claims.ts';
import { type LeftCopy, leftCopies } from './left-copies.ts';
import { type Begun, isOfNewMember } from './new-pools.ts';

/** A claim that is not there although a volume waits for it: its set or database would get a new, empty one. */
export interface EmptyClaim {
  readonly claim: string;
  readonly volume: string;
  readonly set: string;
  /** A provisioner made the volume after the incident start. */
  readonly isNew: boolean;
  /** Its PersistentVolume was made after the incident start, and other members of its database are on their old volumes. */
  readonly isSpare?: boolean;
  /** Somebody has taken its `claimRef` off: only the tags of its disk name the claim. */
  readonly isFree: boolean;
  /** No PersistentVolume of the cluster names the claim: `volume` is the id of a `LeftCopy`. */
  readonly isOutside?: true;
}

/** Of StatefulSets and databases that begin now: neither a set's controller nor an operator looks at volumes (fact 4). `manifests` lack the volumes that the step makes. */
export async function emptyClaims(
  begun: readonly Begun[],
  manifests: readonly KubeObject[],
  world: ReadWorld,
  situation: Situation,
): Promise<EmptyClaim[]> {
  const kube = world.kube(situation.endpoint);
  const makers = begun.filter(({ object }) => operatorOf(object) || claimsOf(object).length > 0);
  if (makers.length === 0) return [];
  const spaces = [...new Set(makers.map(({ object }) => object.metadata.namespace ?? ''))];
  const [pvs, ...living] = await Promise.all([
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    ...spaces.map((namespace) => kube.list('v1', 'PersistentVolumeClaim', { namespace })),
  ]);
  const there = new Set(living.flat().map(({ metadata }) => `${metadata.namespace ?? ''}/${metadata.name}`));
  const strays = await straysIn(spaces, pvs, world, situation);
  const volumes = withOwners(pvs, strays);
  const copies = await leftCopies(spaces, { pvs, strays, manifests }, world, situation);
  const free = new Set(pvs.flatMap(({ claim, name }) => (claim ? [] : name)));
  const found = makers.flatMap((maker): EmptyClaim[] => {
    const { key, object } = maker;
    const starts = (name = ''): boolean => isOfNewMember(maker, name);
    const isDatabase = operatorOf(object) !== undefined;
    const own = isDatabase
      ? ofDatabase(object, volumes, situation).filter(({ claim }) => starts(claim?.name))
      : ofSet(object, volumes);
    const isNew = (pv: PvFacts): boolean => isProvisioned(pv) && isMadeAfter(pv.createdAt, situation.impactAt);
    // a database with claims on old volumes does not miss the members of a second life that began empty
    const hasOld = isDatabase && own.some((pv) => there.has(labelOf(pv)) && pv.phase === 'Bound' && !isNew(pv));
    const waiting = own
      .filter((pv) => !there.has(labelOf(pv)) && !(hasOld && isNew(pv)))
      .map((pv) => ({
        claim: labelOf(pv),
        volume: pv.name,
        set: key,
        isNew: isNew(pv),
        isFree: free.has(pv.name),
        isSpare: hasOld && isMadeAfter(pv.createdAt, situation.impactAt),
      }));
    // an operator replaces members, and snapshots of the earlier ones stay
    const outside = (isDatabase && own.length > 0 ? [] : copiesOf(object, copies))
      .filter(({ name }) => starts(name))
      .map(({ namespace, name, id }) => ({ claim: `${namespace}/${name}`, volume: id }))
      .filter(({ claim }) => !there.has(claim) && !waiting.some((one) => one.claim === claim));
    return [
      ...waiting,
      ...outside.map((one) => ({ ...one, set: key, isNew: false, isFree: false, isOutside: true as const })),
    ];
  });
  return found.filter((one) => {
    const guard = emptyGuard(one);
    return !guard || !isOverridden(guard, situation);
  });
}

/** A person who has given a claim up may leave the volume that it got after the disaster, or what only the cloud or a dump has of it. */
export function emptyGuard({ claim, volume, isNew, isOutside, isSpare }: EmptyClaim): Guard | undefined {
  const guard = { object: claim, evidence: digestOf({ volume }), overridable: true };
  if (isOutside) return { ...guard, name: 'begin-empty', means: 'If it is to begin empty' };
  if (isNew)
    return { ...guard, name: 'new-volume', means: 'If it is to begin empty, and that new volume is not needed' };
  return isSpare ? { ...guard, name: 'member', means: 'If the database is to start without that member' } : undefined;
}

/** A warning for the plan. Earlier steps bring back only the claims of the namespaces that they name. */
export function forgottenText(claims: readonly EmptyClaim[], { named = [] }: Situation): string | undefined {
  const others = new Set(
    claims.map(({ claim }) => claim.slice(0, claim.indexOf('/'))).filter((one) => !named.includes(one)),
  );
  if (named.length === 0 || others.size === 0) return undefined;
  return `The run may stop: the manifests also have workloads of ${[...others].toSorted().join(', ')}, whose old data no step brings back. Add that namespace to the run, or take its manifests out`;
}

function copiesOf(object: KubeObject, copies: readonly LeftCopy[]): LeftCopy[] {
  const [operator, names] = [operatorOf(object), new Set(claimsOf(object))];
  return copies.filter(
    ({ namespace, name }) =>
      namespace === object.metadata.namespace && (names.has(name) || operator?.marksOf(object, name) !== undefined),
  );
}

function labelOf({ claim }: PvFacts): string {
  return `${claim?.namespace ?? ''}/${claim?.name ?? ''}`;
}

function claimsOf(object: KubeObject): string[] {
  const namespace = object.metadata.namespace ?? '';
  return object.kind === 'StatefulSet' ? claimsIn(object, namespace).map(({ name }) => name) : [];
}

function ofSet(set: KubeObject, volumes: readonly PvFacts[]): PvFacts[] {
  const { namespace } = set.metadata;
  // of two volumes the older one is named
  const newestFirst = volumes.toSorted((a, b) => (b.createdAt ?? '').localeCompare(a.createdAt ?? ''));
  const last = new Map(
    newestFirst.map((one) => [one.claim?.namespace === namespace ? one.claim?.name : undefined, one]),
  );
  return claimsOf(set).flatMap((name) => last.get(name) ?? []);
}

function ofDatabase(object: KubeObject, volumes: readonly PvFacts[], { impactAt }: Situation): readonly PvFacts[] {
  const { namespace } = object.metadata;
  const operator = operatorOf(object);
  const isOwn = ({ claim }: PvFacts): boolean =>
    claim?.namespace === namespace && operator?.marksOf(object, claim?.name ?? '') !== undefined;
  return inUseAt(volumes.filter(isOwn), impactAt);
}
