import { z } from 'zod';
import { counted } from '../../model/counted.ts';
import type { ExpectedClaim, OwnVolume } from '../../inventory/candidate.ts';
import type { ClaimFacts } from '../../inventory/claim.ts';
import { evidenceOf, rowsOf } from '../../inventory/inventory.ts';
import { setsOfManifests } from '../../inventory/manifests.ts';
import { matchVolumes, type Match } from '../../inventory/match.ts';
import { survey, type Survey } from '../../inventory/survey.ts';
import { ownsClaim } from '../../inventory/workloads.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Change, Item } from '../../model/change.ts';
import { commandLine } from '../../model/quote.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { retainAllLine } from '../../model/retain-line.ts';
import { backOnOldVolumes, SAY_IMPACT } from '../next.ts';
import { onEitherCluster } from '../scopes.ts';
import { ownerScopes } from '../set-owners.ts';
import { claimsIn, expectedClaimsOf } from './expected-claims.ts';
import {
  addStop,
  newClaimEvidence,
  oldAndNew,
  heldBy,
  stoppedSets,
  obstaclesTo,
  workloadsOf,
  type Workloads,
} from './new-claims.ts';
import { refusedDeletions } from './refused-deletions.ts';
import { deleteNewClaim, deleteWaitingClaim } from './new-claim-changes.ts';
import { retainPv } from './retain-change.ts';
import { unblockLines } from './unblock.ts';
import { verdictOf, type Verdict } from './set-aside-verdict.ts';

const count = z.int().min(1).max(10_000);

const input = z
  .strictObject({
    namespace: z.string().min(1).describe('Where the claims live'),
    claims: z.array(z.string().min(1)).default([]).describe('Claims by name'),
    statefulSets: z
      .record(z.string(), z.record(z.string(), count))
      .default({})
      .describe('Claims of StatefulSets: set, volumeClaimTemplate, how many: {zookeeper: {data: 3}}'),
    manifests: z
      .string()
      .min(1)
      .optional()
      .describe('A file or directory: also all other claims that those StatefulSets have there, such as one for a log'),
  })
  .refine((given) => expectedClaimsOf(given, []).length > 0, 'it names no claim');

type Input = z.infer<typeof input>;

interface Seen {
  readonly expected: readonly ExpectedClaim[];
  readonly survey: Survey;
  readonly workloads: Workloads;
  readonly snapshots: readonly CloudSnapshot[];
}

/**
 * Makes room for a restore: claims that somebody made again too early, on new, empty volumes, while their old ones are lost.
 * Velero leaves a claim alone that is there, and restores no data for it. The new volumes are kept, the sets stay stopped
 * until kube/start. One doubt about one claim stops all of them.
 */
export const pvSetAside = defineAction<ReadWorld, Input, Seen>({
  name: 'pv/set-aside',
  summary:
    'Take new, empty claims out of the way of a restore, where the old volumes are lost; their new ones are kept',
  kind: 'converge',
  input,
  touches: ({ namespace }) => [
    ...onEitherCluster({ verbs: ['patch'], kinds: ['PersistentVolume'], worst: 'safe' }),
    ...onEitherCluster({
      verbs: ['delete'],
      kinds: ['PersistentVolumeClaim'],
      namespaces: [namespace],
      worst: 'destructive',
    }),
    ...onEitherCluster({ verbs: ['patch'], kinds: ['StatefulSet'], namespaces: [namespace], worst: 'disruptive' }),
    ...ownerScopes(namespace),
  ],
  manifests: ({ manifests }) => (manifests === undefined ? [] : [manifests]),
  observe,
  plan,
});

async function observe(given: Input, world: ReadWorld, situation: Situation): Promise<Seen> {
  const { endpoint, cluster } = situation;
  const { namespace } = given;
  const expected = await expectedBy(given, world, situation);
  const [seen, workloads] = await Promise.all([
    survey(world, { endpoint, cluster, namespace, claims: expected.map(({ name }) => name) }),
    workloadsOf(world, endpoint, namespace),
  ]);
  const aside = asideOf(judgedOf(expected, seen, situation));
  const ids = aside.flatMap(({ on }) => on?.cloud?.id ?? []);
  const leaving = aside.flatMap(({ live }) => (live.terminating ? [] : [live]));
  const refused = await refusedDeletions(leaving, world.kube(endpoint));
  const snapshots = ids.length === 0 ? [] : await world.cloud.snapshots({ from: ids });
  return { expected, survey: seen, workloads: { ...workloads, refused }, snapshots };
}

/** A member that gets only one of its claims back would start with an empty disk beside it. */
async function expectedBy(given: Input, world: ReadWorld, { baseDir }: Situation): Promise<ExpectedClaim[]> {
  const { namespace, manifests, statefulSets, claims } = given;
  const sets = manifests === undefined ? [] : await setsOfManifests(world, manifests, namespace, baseDir);
  const more = [...sets].flatMap(([name, set]) => (Object.hasOwn(statefulSets, name) ? claimsIn(set, namespace) : []));
  return expectedClaimsOf({ ...given, claims: [...claims, ...more.map(({ name }) => name)] }, []);
}

interface Judged {
  readonly match: Match;
  readonly verdict: Verdict;
}

interface Aside extends Judged {
  readonly live: ClaimFacts;
  readonly on?: OwnVolume;
}

const NO_IMPACT = 'what was made since the disaster cannot be told';

function judgedOf(expected: readonly ExpectedClaim[], seen: Survey, situation: Situation): Judged[] {
  const { impactAt } = situation;
  const when = { newClaims: 'replace' as const, ...(impactAt !== undefined && { impactAt }) };
  return matchVolumes(seen, expected, when).map((match) => {
    if (match.live && impactAt === undefined) return { match, verdict: { is: 'refused', because: NO_IMPACT } };
    return { match, verdict: verdictOf(match, seen, situation) };
  });
}

function asideOf(judged: readonly Judged[]): Aside[] {
  return judged.flatMap((one) => (one.verdict.is === 'new' ? [{ ...one, ...one.verdict }] : []));
}

function plan(given: Input, { expected, survey, workloads, snapshots }: Seen, situation: Situation): Planned {
  const judged = judgedOf(expected, survey, situation);
  const refusals = judged.flatMap((one) => refusalsOf(one, workloads));
  if (refusals.length > 0) return blocked(refusals, judged, nextOf(judged, workloads, situation));
  const aside = asideOf(judged);
  if (aside.length === 0) {
    const restored = judged.filter(({ verdict }) => verdict.is === 'restored').length;
    const names = judged.map(({ match }) => match.claim.name);
    return {
      effect: 'satisfied',
      because: `of ${judged.length} claims none is new: ${restored} restored, ${judged.length - restored} not there${stoppedSets(workloads, names)}`,
    };
  }
  const stops = stopsOf(aside, workloads, { endpoint: situation.endpoint, namespace: given.namespace });
  const rows = aside.map(({ match, live, on }) => ({ claim: match.claim, live, ...(on && { newer: on }) }));
  return {
    effect: 'changes',
    items: aside.map((one) => itemOf(one, stops.get(one.live.name) ?? [], workloads, situation)),
    because: `${aside.length} of ${judged.length} claims were made after the incident start, and their old volumes are lost`,
    wrong: `${counted(aside.length, 'claim')} ${aside.length === 1 ? 'is' : 'are'} on new volumes, and the old ones are gone`,
    evidence: [...oldAndNew(rows), ...newClaimEvidence(rows, workloads, snapshots), tableOf(judged)],
  };
}

/** A set stands, to be stopped, in the item of the first of its claims. */
function stopsOf(
  aside: readonly Aside[],
  { sets, owners }: Workloads,
  where: Pick<Situation, 'endpoint'> & { readonly namespace: string },
): ReadonlyMap<string, readonly Change[]> {
  const stops = new Map<string, Change[]>();
  for (const set of sets) {
    const first = aside.find(({ live }) => ownsClaim(set, live.name));
    if (!first || set.replicas === 0) continue;
    addStop(stops, first.live.name, set, owners, where);
  }
  return stops;
}

/** In order: the volume is kept, the members are stopped, and when nothing wants the claim any more it goes. */
function itemOf(aside: Aside, stops: readonly Change[], workloads: Workloads, situation: Situation): Item {
  const { live, on } = aside;
  const name = `${live.namespace}/${live.name}`;
  const keep =
    on && on.pv.policy !== 'Retain'
      ? [retainPv(on.pv, situation.endpoint, `keep the new volume of ${name}: somebody may have written to it`)]
      : [];
  const first = [...keep, ...stops];
  const deletion = on ? deleteNewClaim(live, on, situation) : deleteWaitingClaim(live, situation);
  const changes = live.terminating ? first : [...first, deletion];
  const of = `${name}, ${on ? `now on ${on.pv.name} (${on.cloud?.id ?? '?'})` : 'without a volume'}`;
  if (first.length > 0) return { key: live.name, changes, ready: first.length, because: of };
  const wait = waitFor(aside, heldBy(live, workloads));
  return wait === undefined
    ? { key: live.name, changes, ready: 1, because: of }
    : { key: live.name, changes, ready: 0, because: `${of}: ${wait}` };
}

function waitFor({ live, on }: Aside, held: string | undefined): string | undefined {
  if (!live.terminating) return held ?? (on && live.volumeName === undefined ? 'waits for it to name it' : undefined);
  const leaving = `waits for it to be gone; it is held by ${live.finalizers.join(', ') || 'nothing'}`;
  return held === undefined ? leaving : `${leaving}; ${held}`;
}

function refusalsOf({ match, verdict }: Judged, workloads: Workloads): string[][] {
  const { namespace, name } = match.claim;
  if (verdict.is === 'refused') return [[`${namespace}/${name}`, verdict.because]];
  if (verdict.is !== 'new' || verdict.live.terminating) return [];
  return obstaclesTo(match.claim, workloads).map(({ text }) => [`${namespace}/${name}`, text]);
}

function blocked(refusals: readonly string[][], judged: readonly Judged[], next: readonly string[]): Planned {
  const [first = []] = refusals;
  const more = refusals.length > 1 ? ` (and ${refusals.length - 1} more)` : '';
  return {
    effect: 'blocked',
    because: `${first.join(': ')}${more}`,
    next,
    // no step takes an old volume away, so the plan says it before anything is stopped
    ...((hasSurvivor(judged) || judged.some(isOnOldVolume)) && { lasting: true }),
    guards: judged.flatMap(({ verdict }) => (verdict.is === 'refused' && verdict.guard ? [verdict.guard] : [])),
    evidence: [{ title: 'What speaks against it', columns: ['claim', 'finding'], rows: refusals }, tableOf(judged)],
  };
}

function hasSurvivor(judged: readonly Judged[]): boolean {
  return judged.some(({ verdict }) => verdict.is === 'refused' && verdict.survives);
}

function isOnOldVolume({ verdict }: Judged): boolean {
  return verdict.is === 'refused' && verdict.isOld === true;
}

function survivorLines(namespace: string, situation: Situation): string[] {
  return [
    `see what each disk is: drctl volumes --namespace ${namespace}`,
    ...backOnOldVolumes(namespace, situation),
    'in a runbook of your own, pv/rebind with "newClaims: replace" does that',
  ];
}

function nextOf(judged: readonly Judged[], workloads: Workloads, situation: Situation): readonly string[] {
  if (judged.some(({ verdict }) => verdict.is === 'refused' && verdict.because === NO_IMPACT)) return [SAY_IMPACT];
  const namespace = judged[0]?.match.claim.namespace ?? '';
  if (hasSurvivor(judged)) return survivorLines(namespace, situation);
  if (judged.some(isOnOldVolume))
    return [
      `see what each disk is: drctl volumes --namespace ${namespace}`,
      'if the disaster began before that volume was made, start again with an earlier --incident-start',
      judged.every(isOnOldVolume)
        ? 'if these claims have the data, no backup is needed. Use the runbook namespace-deleted, which brings back only what is missing'
        : 'only some of these claims are on old volumes. A backup restores no data into those: decide for each member whether its claims fit together',
    ];
  // a disk that was restored can vanish: EC2 deletes one that it may not decrypt
  const gone = judged.find(({ match }) => match.live && match.problems[0]?.code === 'volume-gone');
  const lines = gone
    ? unblockLines(gone.match, [], situation)
    : [
        ...stuckLines(judged),
        ...asideOf(judged).flatMap(({ match }) =>
          obstaclesTo(match.claim, workloads).flatMap(({ next }) => next ?? []),
        ),
      ];
  if (lines.length === 0) return [`see what each disk is: drctl volumes --namespace ${namespace}`];
  // this step has not read the other claims, and what is stopped may be all that keeps one of them
  const keep = `first keep all disks of ${namespace}, or they can be deleted too: ${retainAllLine(namespace)}`;
  return [keep, ...new Set(lines)];
}

/** A claim that names a Released volume stays Pending for ever. A restore without snapshots makes such claims. */
function stuckLines(judged: readonly Judged[]): string[] {
  const stuck = judged.flatMap(({ match: { live, candidates }, verdict }) =>
    verdict.is === 'refused' &&
    live?.phase === 'Pending' &&
    candidates.some(({ pv }) => pv?.name === live.volumeName && pv?.phase === 'Released')
      ? live
      : [],
  );
  const [first] = stuck;
  if (!first) return [];
  const by = first.restoredBy === undefined ? '' : ` Restore ${first.restoredBy} has made them.`;
  const remove = commandLine(['kubectl', '-n', first.namespace, 'delete', 'pvc', ...stuck.map(({ name }) => name)]);
  return [`these claims were never bound, and have no data.${by} Delete them, and resume: ${remove}`];
}

function tableOf(judged: readonly Judged[]) {
  return evidenceOf(
    'Claims and their volumes',
    judged.flatMap(({ match }) => rowsOf(match)),
  );
}
