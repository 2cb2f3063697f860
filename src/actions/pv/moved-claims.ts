import { patchObject } from '../../changes/index.ts';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { clusterNote } from '../../inventory/cluster-note.ts';
import { isThere } from '../../inventory/disks.ts';
import { isMadeAfter, isReleasedSince } from '../../inventory/lately.ts';
import { ownerOf } from '../../inventory/match.ts';
import { MOVED_FROM, type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { unlessNoCloud } from '../../inventory/unless-no-cloud.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { Change } from '../../model/change.ts';
import type { ReadWorld } from '../../ports/read-world.ts';

/** By the name of a claim: what it was called before, as `NAME` or `NAMESPACE/NAME`. */
export type From = Readonly<Record<string, string>>;

/** The same, each with its namespace. */
export function earlierNames(namespace: string, from: From = {}): Map<string, string> {
  return new Map(Object.entries(from).map(([name, was]) => [name, was.includes('/') ? was : `${namespace}/${was}`]));
}

/** To move a volume here takes it from the namespace of its earlier claim. */
export function withEarlierPlaces(
  planned: Planned,
  given: { readonly namespace: string; readonly from?: From | undefined },
): Planned {
  const reaches = [...earlierNames(given.namespace, given.from).values()].map((was) => was.split('/')[0] ?? '');
  return planned.effect === 'changes' && reaches.length > 0 ? { ...planned, reaches } : planned;
}

export interface Moved {
  readonly claims: ExpectedClaim[];
  /** Where an earlier name leads to no volume, or to a doubt. */
  readonly unclear?: Planned;
  /** Later data that the choice of a person passes by: sentences without a full stop. */
  readonly passed?: readonly string[];
}

/** Chooses for each claim the one volume of its earlier name, unless something else may have its data. A choice of a person wins. */
export async function withEarlierVolumes(
  claims: ExpectedClaim[],
  earlier: ReadonlyMap<string, string>,
  world: ReadWorld,
  { endpoint, impactAt }: Situation,
): Promise<Moved> {
  if (earlier.size === 0) return { claims };
  const known = new Set(claims.map(({ name }) => name));
  const stranger = [...earlier.keys()].find((name) => !known.has(name));
  if (stranger !== undefined) {
    const because = `"from" names ${stranger}, which is no claim of this step`;
    return {
      claims,
      unclear: {
        effect: 'blocked',
        because,
        next: ['correct the name in the runbook. Write from: {NEW-CLAIM: OLD-CLAIM}'],
        lasting: true,
      },
    };
  }
  const pvs = await world.kube(endpoint).facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const byClaim = Map.groupBy(pvs, ({ claim }) => `${claim?.namespace ?? ''}/${claim?.name ?? ''}`);
  const byOrigin = Map.groupBy(pvs, ({ movedFrom }) => movedFrom);
  const traces = await tracesOf([...earlier.values(), ...claims.map(labelOf)], world);
  const disks = new Map(pvs.map(({ name, handle }) => [name, ec2VolumeIdOf(handle)]));
  const used = new Set(disks.values());
  const doubts: Planned[] = [];
  const passed: string[] = [];
  const resolved = claims.map((claim) => {
    const from = earlier.get(claim.name);
    if (from === undefined) return claim;
    const ofName = traces.get(from) ?? [];
    const tagged = ofName.filter(({ id, disk }) => id === disk);
    // a person may choose among the disks of the earlier name
    if (claim.chosen !== undefined) {
      const chosen = tagged.find(({ id }) => id === (disks.get(claim.chosen ?? '') ?? claim.chosen));
      const [later] = chosen ? laterThan(chosen, ofName, impactAt) : [];
      if (later)
        passed.push(`${traceText(later)} also has the tags of ${from}, and may have later data than ${claim.chosen}`);
      return chosen ? { ...claim, from } : claim;
    }
    const own = byClaim.get(labelOf(claim)) ?? [];
    const moved = own.find(({ movedFrom }) => movedFrom === from);
    if (moved && moved.phase !== 'Released') return { ...claim, from, chosen: moved.name };
    // the claim was deleted again since the move, and may have had another volume in between
    const all = moved ? [moved] : (byClaim.get(from) ?? []);
    const rest = own.filter((pv) => pv !== moved);
    const [only, ...others] = all.filter((pv) => isOld(pv.createdAt, impactAt));
    const doubt =
      !only || others.length > 0
        ? `${only ? `${others.length + 1} PersistentVolumes are` : 'no PersistentVolume from before the incident start is'} for claim ${from}`
        : rivalOf(
            only,
            rest,
            [from, labelOf(claim)].flatMap((name) => traces.get(name) ?? []),
            impactAt,
          );
    if (only && doubt === undefined) return { ...claim, from, chosen: only.name };
    const because = `${labelOf(claim)} is to get the volume of ${from}, but ${doubt ?? ''}`;
    const bare = tagged.filter(({ id }) => !used.has(id));
    // an earlier `from:` may have given it to a wrong claim
    const taken = (byOrigin.get(from) ?? []).filter((pv) => !all.includes(pv));
    const copies = lastOfLostDisks(ofName, impactAt);
    doubts.push(askWhich(claim, because, { earlier: [...all, ...taken], own: rest, bare, copies }, impactAt));
    return claim;
  });
  const [unclear] = doubts;
  return { claims: resolved, ...(unclear && { unclear }), ...(passed.length > 0 && { passed }) };
}

function labelOf({ namespace, name }: ExpectedClaim): string {
  return `${namespace}/${name}`;
}

function isOld(time: string | undefined, impactAt: string | undefined): boolean {
  return !isMadeAfter(time, impactAt);
}

/** A disk or a snapshot whose tags name a claim. */
interface Trace {
  readonly id: string;
  /** The disk itself, or that of the snapshot. */
  readonly disk: string;
  readonly time: string;
  /** Those that its tags name. */
  readonly clusters: readonly string[];
  readonly tags: Readonly<Record<string, string>>;
}

/** By `namespace/name` of the claim. None without a cloud account. */
async function tracesOf(claims: readonly string[], { cloud }: ReadWorld): Promise<Map<string, Trace[]>> {
  const namespaces = [...new Set(claims.map((one) => one.split('/')[0] ?? ''))];
  const reads = namespaces.map(async (namespace) => {
    const filter = { madeFor: { namespace } };
    const [disks, snapshots] = await Promise.all([cloud.volumes(filter), cloud.snapshots(filter)]);
    return [
      ...disks.filter(isThere).map((one) => ({ of: ownerOf(one) ?? '', ...one, disk: one.id, time: one.createTime })),
      ...snapshots.map((one) => ({ of: ownerOf(one) ?? '', ...one, disk: one.volumeId, time: one.startTime })),
    ];
  });
  return Map.groupBy((await unlessNoCloud(Promise.all(reads), [])).flat(), ({ of }) => of);
}

/** The last snapshot of each disk that is gone, the newest first. One from after the incident start may be of an empty disk, and does not count. */
function lastOfLostDisks(traces: readonly Trace[], impactAt: string | undefined): Trace[] {
  const there = new Set(traces.map(({ id }) => id));
  const copies = traces
    .filter(({ disk, time }) => !there.has(disk) && isOld(time, impactAt))
    .toSorted((a, b) => b.time.localeCompare(a.time));
  return [...Map.groupBy(copies, ({ disk }) => disk).values()].flatMap(([newest]) => newest ?? []);
}

/** Other disks of the same claim and cluster, or their last snapshots, from after this disk was made. The newest first. */
function laterThan(disk: Trace, traces: readonly Trace[], impactAt: string | undefined): Trace[] {
  const isNear = ({ clusters }: Trace): boolean =>
    clusters.length === 0 || disk.clusters.length === 0 || clusters.some((one) => disk.clusters.includes(one));
  const disks = traces.filter((one) => one.id === one.disk && isOld(one.time, impactAt));
  return [...disks, ...lastOfLostDisks(traces, impactAt)]
    .filter((one) => one.time > disk.time && isNear(one))
    .toSorted((a, b) => b.time.localeCompare(a.time));
}

function traceText(one: Trace): string {
  return `${one.id}${clusterNote(one)} of ${one.time.slice(0, 16)}Z`;
}

/** A name is no choice of a person: whatever else may have the data, under either name, is a doubt (promise 5). */
function rivalOf(
  pv: PvFacts,
  own: readonly PvFacts[],
  traces: readonly Trace[],
  impactAt: string | undefined,
): string | undefined {
  const other = own.find(({ createdAt }) => isOld(createdAt, impactAt));
  if (other) return `it has had a volume of its own: ${other.name}`;
  if (
    impactAt !== undefined &&
    pv.phase !== 'Bound' &&
    !isReleasedSince(pv, { since: impactAt, now: Date.parse(impactAt) })
  )
    return `${pv.name} has not been in use since ${pv.phaseSince ?? ''}, long before the incident start`;
  const rival = traces.find(
    ({ id, disk, time }) =>
      disk !== ec2VolumeIdOf(pv.handle) && isOld(time, impactAt) && (id === disk || time > (pv.createdAt ?? '')),
  );
  return (
    rival &&
    `${rival.id}${clusterNote(rival)} has the tags of one of these claims too, and may have later data than ${pv.name}`
  );
}

interface Offers {
  /** Of the earlier name. */
  readonly earlier: readonly PvFacts[];
  /** Of the new name. */
  readonly own: readonly PvFacts[];
  /** Disks with the tags of the earlier name, and without a PersistentVolume. */
  readonly bare: readonly Trace[];
  /** Snapshots of disks of the earlier name that are gone. */
  readonly copies: readonly Trace[];
}

function askWhich(
  claim: ExpectedClaim,
  because: string,
  { earlier, own, bare, copies }: Offers,
  impactAt: string | undefined,
): Planned {
  const choose = `--choose ${labelOf(claim)}=`;
  const offer = ({ name, createdAt = '?' }: PvFacts, what: string): string =>
    `if ${name} (made ${createdAt}, ${what}) is right: ${choose}${name}`;
  const rebuild = 'add a step with pv/rebuild before this one, unless there is one. Then name the disk';
  return {
    effect: 'blocked',
    because,
    next: [
      'see all that survived: drctl volumes',
      ...earlier.map((pv) => offer(pv, 'of the earlier name')),
      ...bare.map(
        ({ id, time, clusters }) =>
          `${id} has the tags of the earlier name (made ${time.slice(0, 16)}Z${isOld(time, impactAt) ? '' : ', NEW, and perhaps empty'}; cluster ${clusters.join(' and ') || 'not known'}). If it is right, ${rebuild}: ${choose}${id}`,
      ),
      ...copies.map(
        (one) =>
          `${traceText(one)} is a snapshot of the earlier name, whose disk is gone. If it is right, make a disk of it, in a zone with a node: aws ec2 create-volume --snapshot-id ${one.id} --volume-type gp3 --availability-zone ZONE`,
      ),
      ...(copies.length > 0 ? [`for that disk, ${rebuild}: ${choose}VOLUME`] : []),
      ...(earlier.length + bare.length + copies.length === 0
        ? [`if you find its disk, ${rebuild}: ${choose}VOLUME`]
        : []),
      ...own.map((pv) => offer(pv, isOld(pv.createdAt, impactAt) ? 'of the new name' : 'NEW, and perhaps empty')),
    ],
  };
}

/** Once its claimRef names the new claim, only this note tells a later look that the volume is the one of the earlier name. */
export function noteMove({ from }: ExpectedClaim, pv: PvFacts, { endpoint }: Situation): Change[] {
  if (from === undefined || pv.movedFrom === from) return [];
  const noted = (value: string | null) => ({ annotations: { [MOVED_FROM]: value } });
  return [
    patchObject({
      object: { endpoint, apiVersion: 'v1', kind: 'PersistentVolume', name: pv.name, uid: pv.uid },
      type: 'merge',
      patch: { metadata: { uid: pv.uid, ...noted(from) } },
      before: { metadata: noted(pv.movedFrom ?? null) },
      after: { metadata: noted(from) },
      // an undo leaves the claim on the volume, so the note stays true
      final: true,
      risk: 'safe',
      because: `note that ${pv.name} was the volume of ${from}`,
    }),
  ];
}
