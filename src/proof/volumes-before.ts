import { isMadeAfter, isReleasedSince, SECOND } from '../inventory/lately.ts';
import { definedOf, type PvFacts, pvFactsOf } from '../inventory/persistent-volume.ts';
import { ifSeen } from '../inventory/unless-forbidden.ts';
import { isDrctlError } from '../model/errors.ts';
import type { Finding } from '../model/proof.ts';
import type { VolumeBefore } from '../model/volume-before.ts';
import { CANNOT_SEE, inHurry, type KubeReader, type ReadWorld, targetTime } from '../ports/read-world.ts';
import { diskOf } from './ground.ts';
import { type Workload, workloadOf } from './workloads.ts';

/**
 * The volumes that are in use, or were until the disaster. A run writes them down, because one that is deleted later may leave no trace.
 * With `sets` it also notes the members of these StatefulSets. `since` is the incident start, RFC 3339. Undefined where they cannot be read: protection does not wait for this list.
 */
export async function volumesBefore(
  world: ReadWorld,
  since: string | undefined,
  sets?: { readonly namespace?: string },
): Promise<VolumeBefore[] | undefined> {
  const when = { now: targetTime(world), ...(since !== undefined && { since }) };
  try {
    const members = sets && (await inHurry(world, () => membersByClaim(world.kube('cluster'), sets)));
    const found = await world.kube('cluster').facts('v1', 'PersistentVolume', {}, (object) => {
      const pv = pvFactsOf(object);
      const { name, handle, claim, phase, createdAt, phaseSince } = pv;
      const wasUsed = phase === 'Bound' || (!isMadeAfter(createdAt, since) && isReleasedSince(pv, when));
      const times = { phase, ...definedOf({ createdAt, phaseSince }) };
      const more = definedOf({
        member: claim && members?.get(`${claim.namespace}/${claim.name}`),
        goneUid: phase === 'Released' ? claim?.uid : undefined,
      });
      return claim && wasUsed
        ? [{ name, handle, namespace: claim.namespace, claim: claim.name, policy: pv.policy, times, ...more }]
        : [];
    });
    return found.flat();
  } catch (error) {
    if (isDrctlError(error, CANNOT_SEE)) return undefined;
    throw error;
  }
}

/** By `namespace/claim`: the pod that a StatefulSet wants on it. None where the sets cannot be read. */
async function membersByClaim(kube: KubeReader, among: { readonly namespace?: string }): Promise<Map<string, string>> {
  const listed = kube.facts('apps/v1', 'StatefulSet', among, (set) => {
    const { name, members = [], claims = [] } = workloadOf(set);
    const where = set.metadata.namespace ?? '';
    return members.flatMap((pod) =>
      claims.map((start) => [`${where}/${start}${pod.slice(name.length + 1)}`, pod] as const),
    );
  });
  return new Map((await ifSeen(listed))?.flat());
}

/**
 * StatefulSets that run with fewer members than when the run began. Somebody has stopped such a set for the recovery, and a manifest with a lower number has
 * started it again. `before` are those of this namespace.
 */
export function shrunkFindings(before: readonly VolumeBefore[], workloads: readonly Workload[]): Finding[] {
  const had = Map.groupBy(new Set(before.flatMap(({ member }) => member ?? [])), (pod) => pod.replace(/-\d+$/, ''));
  return workloads.flatMap(({ label, name, members = [], stopped }): Finding[] => {
    const [wanted, earlier = []] = [new Set(members), had.get(name)];
    const left = earlier.filter((pod) => !wanted.has(pod)).toSorted();
    // other findings tell of a set that is stopped
    if (left.length === 0 || wanted.size === 0 || (stopped ?? 0) > wanted.size) return [];
    const [namespace = ''] = label.split(' ')[1]?.split('/') ?? [];
    const scale = `kubectl scale -n ${namespace} statefulset/${name} --replicas=${wanted.size + lastOf(left) - lastOf(members)}`;
    const text = `${label} had more members when this run began, and now runs without the data of ${left.slice(0, 3).join(', ')}${left.length > 3 ? ' and others' : ''}. If it needs them, correct its manifest, and run: ${scale}`;
    return [{ state: 'unseen', text }];
  });
}

function lastOf(pods: readonly string[]): number {
  return pods.reduce((last, pod) => Math.max(last, Number(pod.split('-').at(-1))), 0);
}

/** Those of a namespace, judged by the incident start that holds now. */
export function beforeIn(namespace: string, all: readonly VolumeBefore[], since: string | undefined): VolumeBefore[] {
  return all.flatMap((one) => {
    const { phase, createdAt, phaseSince = '' } = one.times ?? {};
    if (one.namespace !== namespace || isMadeAfter(createdAt, since)) return [];
    if (phase === 'Bound') return isMadeAfter(phaseSince, since) ? { ...one, isBoundSince: true } : one;
    return Date.parse(phaseSince) + SECOND < Date.parse(since ?? '') ? { ...one, leftAt: phaseSince } : one;
  });
}

interface Now {
  readonly namespace: string;
  readonly claims: readonly { readonly name: string }[];
  /** All of the cluster. */
  readonly volumes: readonly PvFacts[];
}

/** `before` are those of this namespace. Where the claim or the volume is there, `claimFindings` judges it. `givenUp` has `namespace/claim`. */
export function vanishedFindings(
  before: readonly VolumeBefore[],
  { namespace, claims, volumes }: Now,
  givenUp: readonly string[],
): Finding[] {
  const judged = new Set([...claims.map(({ name }) => `${namespace}/${name}`), ...givenUp]);
  const left = new Set(volumes.map(({ name, handle }) => handle ?? name));
  return before
    .filter((one) => !judged.has(`${namespace}/${one.claim}`))
    .filter(({ name, handle }) => !left.has(handle ?? name))
    .map(({ name, handle, claim }) => ({
      state: 'bad',
      text: `Claim ${namespace}/${claim} is not back, and its PersistentVolume ${name} was deleted after this run began${handle === undefined ? '' : `. Its disk was ${handle}`}`,
      look: `kubectl get events -A --field-selector involvedObject.name=${name}`,
    }));
}

/** Disks that a claim got by mistake after the incident start, and that another one has now. `all` are as the run wrote them down. */
export function crossedFindings(
  all: readonly VolumeBefore[],
  { namespace, volumes }: Now,
  since: string | undefined,
): Finding[] {
  const late = all.filter(
    ({ times }) => times?.phase === 'Bound' && isMadeAfter(times.phaseSince ?? times.createdAt, since),
  );
  if (late.length === 0) return [];
  const bound = Map.groupBy(
    volumes.filter(({ phase }) => phase === 'Bound'),
    diskOf,
  );
  const [first, ...more] = late.flatMap((one) => {
    // several claims may share a file system
    const users = (bound.get(diskOf(one)) ?? []).flatMap(({ claim }) => claim ?? []);
    const user = users.find((claim) => claim.namespace === namespace)?.name;
    if (user === undefined || users.some((claim) => claim.namespace === one.namespace && claim.name === one.claim))
      return [];
    return `When this run began, claim ${one.namespace}/${one.claim} was on ${diskOf(one)}, which ${user} has now`;
  });
  if (first === undefined) return [];
  const others = more.length > 0 ? ` (and ${more.length} more like it)` : '';
  const text = `${first}${others}. Its pods may have changed that data`;
  return [{ state: 'ok', text, exchanged: text }];
}

/** Until when a claim is known to have had these volumes. */
export function untilText(volumes: readonly VolumeBefore[] = []): string {
  if (volumes.some(({ isBoundSince }) => isBoundSince)) return 'when this run began';
  const times = volumes.flatMap(({ leftAt }) => leftAt ?? []).toSorted();
  const last = times.length === volumes.length ? times.at(-1) : undefined;
  return last === undefined ? 'until the disaster' : `until ${last.slice(0, 16)}Z, before the incident start`;
}
