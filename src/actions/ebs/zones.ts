import { ordinalOf } from '../../inventory/workloads.ts';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { claimsNamedIn, mayRunOn, podSpecOf, stemsOf, untolerated } from '../../inventory/future-pods.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { type ClassFacts, classFactsOf, classOf } from '../../inventory/storage-class.ts';
import type { NodeFacts } from '../../inventory/survey.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

export interface Placing {
  /** The manifests of the namespace, then the workloads that are there: an operator makes sets that no manifest has. */
  readonly objects: readonly KubeObject[];
  readonly nodes: readonly NodeFacts[];
  readonly classes: readonly ClassFacts[];
  /** By the name of a claim: the zone of the disk that it has. */
  readonly zones: ReadonlyMap<string, string>;
  /** The same, only for disks from before the incident. New ones must not move the others while a step makes them. */
  readonly oldZones: ReadonlyMap<string, string>;
  /** The claims that get a new disk in this step. */
  readonly renewed: ReadonlySet<string>;
  /** Of the namespace. One whose disk is gone, or is new and empty, still tells where the scheduler has put its pod. */
  readonly volumes: readonly Pick<PvFacts, 'claim' | 'zone' | 'createdAt'>[];
}

/** What is known of the pod that mounts a claim. */
interface Mounting {
  readonly isOwn: (claim: string) => boolean;
  /** Members of a set are spread by it. */
  readonly ordinal: number;
  readonly spec?: unknown;
}

export interface Place {
  /** Undefined: no node is Ready. */
  readonly zone: string | undefined;
  /** There are several zones, and nothing tells in which of them its pod may run. */
  readonly isGuess: boolean;
}

/** The workloads that `workloadsIn` lists. */
export const WORKLOAD_KINDS = ['StatefulSet', 'Deployment'];

/** Those that may mount a claim. Throws where they may not be listed: a disk in the wrong zone is of no use. */
export async function workloadsIn(namespace: string, kube: KubeReader): Promise<KubeObject[]> {
  const lists = WORKLOAD_KINDS.map((kind) => kube.list('apps/v1', kind, { namespace }));
  return (await Promise.all(lists)).flat();
}

/** Later than the time of each class that is there. */
const NOT_YET = '9999';

/** Those of the cluster, then those that the manifests will make. */
export async function classesIn(manifests: readonly KubeObject[], kube: KubeReader): Promise<ClassFacts[]> {
  const live = await kube.facts('storage.k8s.io/v1', 'StorageClass', {}, classFactsOf);
  const coming = manifests.filter(
    ({ kind, metadata }) => kind === 'StorageClass' && !live.some(({ name }) => name === metadata.name),
  );
  return [
    ...live,
    ...coming.map((one) => classFactsOf({ ...one, metadata: { ...one.metadata, creationTimestamp: NOT_YET } })),
  ];
}

/**
 * The zone for a new disk of a claim; a snapshot does not say where the old one was. A pod can use disks of one zone only (fact 16). So the
 * disk goes where the other disks of its pod are. Else it goes where that pod may run and its class allows, and there first where it ran last.
 */
export function placeFor({ name: claim, storageClass }: ExpectedClaim, placing: Placing): Place {
  const { objects, nodes, classes, zones, volumes } = placing;
  // a backup job may mount the claim of a database too
  const pods = objects.flatMap((one) => mountingOf(one, claim, objects) ?? []);
  const [pod] = pods;
  const isOwn = (name: string): boolean => name === claim || pods.some((one) => one.isOwn(name));
  const usable = nodes.filter(({ usable, zone }) => usable && zone !== undefined);
  // a disk in a zone without nodes is copied to leave that zone
  const isLeaving = (name: string, zone: string): boolean =>
    placing.renewed.has(name) && !usable.some((one) => one.zone === zone);
  const beside = [...zones].find(([name, zone]) => name !== claim && isOwn(name) && !isLeaving(name, zone))?.[1];
  if (beside !== undefined) return { zone: beside, isGuess: false };
  const selected = usable.filter((node) => pods.every(({ spec }) => mayRunOn(spec, node)));
  const tolerated = selected.filter(({ taints }) => pods.every(({ spec }) => untolerated(spec, taints) === undefined));
  const allowed = tolerated.length > 0 ? tolerated : selected;
  const ofPod = [...new Set((allowed.length > 0 ? allowed : usable).flatMap(({ zone }) => zone ?? []))].toSorted();
  const ofBoth = ofPod.filter((zone) => classOf(storageClass, classes)?.zones?.includes(zone));
  const all = ofBoth.length > 0 ? ofBoth : ofPod;
  const [last] = volumes
    .filter((pv) => pv.claim && isOwn(pv.claim.name) && all.includes(pv.zone ?? ''))
    .toSorted((a, b) => (b.createdAt ?? '').localeCompare(a.createdAt ?? ''));
  const ordinal = pod ? Math.max(...pods.map((one) => one.ordinal)) : ordinalOf(claim);
  const zone = last?.zone ?? emptiestOf(all, letteredSeat(claim, placing) ?? seatOf({ isOwn, ordinal }, placing));
  return { zone, isGuess: !pod && !last && all.length > 1 };
}

/** The last number in the name of a claim: `data-db-2`, `db-2-wal`. */
const MEMBER = /(?<=-)\d+(?=\D*$)/;

/** The number of a member, and by their numbers the zones of those other members that have old disks. */
interface Seat {
  readonly ordinal: number;
  readonly others: ReadonlyMap<number, string>;
}

function seatOf({ isOwn, ordinal }: Mounting, { oldZones }: Placing): Seat {
  const others = [...oldZones]
    .filter(([name]) => !isOwn(name) && isOwn(name.replace(MEMBER, String(ordinal))))
    .map(([name, zone]) => [Number(MEMBER.exec(name)?.[0]), zone] as const);
  return { ordinal, others: new Map(others) };
}

/** Crunchy gives a member four random characters. So the members of one instance set are numbered in the order of these. */
const LETTERED = /^(.+)-(\w{4})-(?:pgdata|pgwal|[a-z0-9]+-tablespace)$/;

function letteredSeat(claim: string, { zones, oldZones, renewed }: Placing): Seat | undefined {
  const [, set, own] = LETTERED.exec(claim) ?? [];
  if (own === undefined) return undefined;
  const memberOf = (name: string): string[] => {
    const [, other, member] = LETTERED.exec(name) ?? [];
    return other === set && member !== undefined ? [member] : [];
  };
  const members = [...new Set([claim, ...renewed, ...zones.keys()].flatMap(memberOf))].toSorted();
  const others = [...oldZones].flatMap(([name, zone]) =>
    memberOf(name).flatMap((member) => (member === own ? [] : [[members.indexOf(member), zone] as const])),
  );
  return { ordinal: members.indexOf(own), others: new Map(others) };
}

/** Members often may not share a zone (`podAntiAffinity`). So those without a disk take turns on the zones that have the fewest of the others. */
function emptiestOf(zones: readonly string[], { ordinal, others }: Seat): string | undefined {
  const counts = zones.map((zone) => [...others.values()].filter((one) => one === zone).length);
  const emptiest = zones.filter((_, at) => counts[at] === Math.min(...counts));
  const turn = ordinal - [...others.keys()].filter((one) => one < ordinal).length;
  return emptiest[turn % emptiest.length];
}

/** For the plan: a person may know what drctl does not. */
export function guessText(claims: readonly string[]): string[] {
  const [first] = claims;
  const more = claims.length > 1 ? ` and ${claims.length - 1} more` : '';
  return first === undefined
    ? []
    : [
        `Nothing tells in which zone the pod of ${first}${more} may run, so drctl has picked one. If it needs a certain zone, say no, make the volume there yourself, and name it: --choose NAMESPACE/CLAIM=VOLUME`,
      ];
}

function mountingOf(object: KubeObject, claim: string, objects: readonly KubeObject[]): Mounting | undefined {
  const operator = operatorOf(object);
  if (operator?.marksOf(object, claim)) {
    const memberOf = (name: string) => operator.marksOf(object, name) && operator.podOf(object, name);
    const spec = operator.placementOf(object, claim, objects);
    return { isOwn: (other) => memberOf(other) === memberOf(claim), ordinal: ordinalOf(memberOf(claim) ?? ''), spec };
  }
  const spec = podSpecOf(object);
  const named = claimsNamedIn(spec);
  // a claim that the template names is the first member's, if it is anybody's
  const ordinal = named.includes(claim) ? 0 : ordinalOf(claim);
  const made = stemsOf(object).map((stem) => `${stem}${ordinal}`);
  const own = new Set([...named, ...made]);
  return own.has(claim) ? { isOwn: (other) => own.has(other), ordinal, spec } : undefined;
}
