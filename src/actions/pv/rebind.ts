import { counted } from '../../model/counted.ts';
import { choicesIn } from '../../inventory/choices.ts';
import { type Origins, originsOf } from '../../inventory/data-age.ts';
import { evidenceOf, rowsOf } from '../../inventory/inventory.ts';
import { snapshotsOfAnyCluster } from '../../inventory/disks.ts';
import { matchVolumes, type Match } from '../../inventory/match.ts';
import { survey, type Survey } from '../../inventory/survey.ts';
import { defineAction, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import { type KubeObject, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { mindOf, warnsOfBlocks } from '../minds.ts';
import { onEitherCluster, proofReads } from '../scopes.ts';
import { ownerScopes } from '../set-owners.ts';
import type { ExpectedClaim, Problem, UnaskedData } from '../../inventory/candidate.ts';
import { operatorOf, untriedText } from '../../inventory/operators/index.ts';
import { emptyMembersText, lostBackupsText, madeEarlyText } from '../../inventory/operators/members.ts';
import { awaitedIn, runningIn } from './awaited.ts';
import { isIdle, laterProblems } from './earlier-lives.ts';
import { isRestored } from '../../inventory/new-volumes.ts';
import { usesOfDisks } from './disk-uses.ts';
import { blockedByClusterTag, blockedByProtector, disksBorrowed, disksTaken } from './others-disks.ts';
import { blockedByFormat, mountsAmong } from './raw-disks.ts';
import { blockedByCrossing } from './crossed-volumes.ts';
import { doubtsAbout } from './doubtful-disks.ts';
import {
  newClaimEvidence,
  NO_WORKLOADS,
  oldAndNew,
  stoppedSets,
  swapOf,
  usageProblems,
  withUsers,
  workloadsOf,
  type Members,
  type Workloads,
} from './new-claims.ts';
import { OF_CLAIM } from '../../inventory/persistent-volume.ts';
import { earlierNames, type Moved, withEarlierVolumes, withEarlierPlaces } from './moved-claims.ts';
import { blockedByEmptyDatabase } from './empty-databases.ts';
import { type Adopted, adoptedOf, lastCopies, withRoles } from './primaries.ts';
import {
  askPrimary,
  changedPrimaries,
  otherPrimary,
  primaryEvidence,
  primaryText,
  tooLate,
} from './primary-questions.ts';
import { type AgeVerdict, mixedAges } from './mixed-ages.ts';
import { withOldMembers } from './renamed-members.ts';
import { refusedDeletions } from './refused-deletions.ts';
import {
  givenUpText,
  unfollowedText,
  unheardChoices,
  unlabelledText,
  unnamedText,
  wrongChoice,
} from './unnamed-claims.ts';
import { blocked, blockedByGivenUp, guardsOf } from './blocked-claims.ts';
import { dumpedMembers } from './dumped-members.ts';
import { earlierDataOf, withEarlierData } from './earlier-names.ts';
import { earlierUsers } from './earlier-users.ts';
import { pinnedText } from './pinned-names.ts';
import { type RebindInput as Input, rebindInput as input } from './rebind-input.ts';
import { isOnOwnVolume, rebindItem, type NamespaceFacts } from './rebind-item.ts';
import { boundText, deployedText, stillRunningText, whyRebind, youngText } from './rebind-texts.ts';
import { unplacedText } from './unplaced-pods.ts';
import { isWhole, leftToOthers, wantedClaims } from './wanted-claims.ts';
import { withoutClaims } from './without-claims.ts';

interface Seen extends Omit<Moved, 'claims'> {
  readonly survey: Survey;
  readonly expected: readonly ExpectedClaim[];
  /** Of `expected` in `survey`. For 10,000 claims they take some 20 MB, so they are made once. */
  readonly matches: readonly Match[];
  readonly earlier: readonly UnaskedData[];
  readonly namespace?: NamespaceFacts;
  /** All claims of the step, in order, also when only some were looked at. */
  readonly all: readonly ExpectedClaim[];
  /** The manifests have objects of the namespace: they were not read from a wrong directory. */
  readonly isDescribed: boolean;
  /** Of the manifests, those that an operator runs. */
  readonly databases: readonly KubeObject[];
  readonly manifests: readonly KubeObject[];
  /** Names of the claims that dumps tell of, where an operator is told its primary. */
  readonly dumped: readonly string[];
  /** Names of the databases that are there. */
  readonly running: readonly string[];
  readonly workloads: Workloads;
  /** By the name of a claim. Absent where only some claims were looked at. */
  readonly writers?: ReadonlyMap<string, readonly Problem[]>;
  readonly snapshots: readonly CloudSnapshot[];
  /** Of volumes of the namespace's claims, where one of these was in no use before the disaster. */
  readonly copies: readonly CloudSnapshot[];
  /** The same of other clusters. */
  readonly copiesElsewhere: readonly CloudSnapshot[];
  /** Absent where only some claims were looked at. */
  readonly origins?: Origins;
  /** As `usesOfDisks` gives it. Empty where only some claims were looked at. */
  readonly uses: ReadonlyMap<string, string>;
}

/**
 * Gives each claim its own old volume back, in the order that binds at once (facts 34, 35 and 36): first the PV loses the uid of
 * the deleted claim and becomes Available, then the claim is created with its `volumeName`. One doubt about one volume stops
 * all of them.
 */
export const pvRebind = defineAction<ReadWorld, Input, Seen>({
  name: 'pv/rebind',
  summary: 'Bind each claim to its own surviving volume again',
  kind: 'converge',
  input,
  establishes: 'rebind',
  touches: ({ namespace, newClaims }) => [
    ...onEitherCluster({ verbs: ['patch'], kinds: ['PersistentVolume'], worst: 'safe' }),
    ...onEitherCluster({
      verbs: ['create', 'patch', ...(newClaims === 'replace' ? ['delete'] : [])],
      kinds: ['PersistentVolumeClaim'],
      namespaces: [namespace],
      worst: newClaims === 'replace' ? 'destructive' : 'safe',
    }),
    ...(newClaims === 'replace'
      ? [
          ...onEitherCluster({
            verbs: ['patch'],
            kinds: ['StatefulSet'],
            namespaces: [namespace],
            worst: 'disruptive',
          }),
          ...ownerScopes(namespace),
        ]
      : []),
    // databases of CloudNativePG
    ...onEitherCluster({ verbs: [], kinds: ['Cluster'], namespaces: [namespace], worst: 'safe', atMost: 0 }),
    ...proofReads(namespace),
  ],
  recovers: ({ namespace }) => namespace,
  chooses({ namespace, choose = {}, from }) {
    const moved = [...earlierNames(namespace, from)].map(([claim, was]) => [claim, `${OF_CLAIM}${was}`] as const);
    return Object.fromEntries(
      [...moved, ...Object.entries(choose)].map(([claim, volume]) => [`${namespace}/${claim}`, volume]),
    );
  },
  manifests: ({ manifests }) => (manifests === undefined ? [] : [manifests]),
  observe,
  plan: warnsOfBlocks((given, seen, situation) => withEarlierPlaces(plan(given, seen, situation), given)),
});

async function observe(given: Input, world: ReadWorld, situation: Situation, only?: readonly string[]): Promise<Seen> {
  const { endpoint, cluster } = situation;
  const { claims, databases, objects } = await wantedClaims(given, world, situation, (databases, objects) =>
    awaitedIn(given.namespace, { databases, objects }, world, situation),
  );
  const { claims: all, ...moved } = await withEarlierVolumes(
    claims,
    earlierNames(given.namespace, given.from),
    world,
    situation,
  );
  const expected = only ? all.filter(({ name }) => only.includes(name)) : all;
  const [seen, namespace, workloads] = await Promise.all([
    survey(world, {
      endpoint,
      cluster,
      namespace: given.namespace,
      chosen: all.flatMap(({ chosen, wasOn }) => chosen ?? wasOn ?? []),
      ...(only && { claims: only }),
    }),
    world.kube(endpoint).get({ apiVersion: 'v1', kind: 'Namespace', name: given.namespace }),
    given.newClaims === 'replace' ? workloadsOf(world, endpoint, given.namespace) : NO_WORKLOADS,
  ]);
  const matches = matchVolumes(seen, expected, whenOf(given, situation));
  const swapped = matches.filter(({ newer }) => newer);
  const isAdopted = adoptedOf({ all, matches, databases, chosen: {} }).length > 0;
  const used = matches.map(({ own }) => own?.cloud);
  const leaving = only ? [] : swapped.flatMap(({ live }) => live ?? []);
  const refused = await refusedDeletions(leaving, world.kube(endpoint));
  const ids = swapped.flatMap(({ own, newer }) => [own, newer].flatMap((one) => one?.cloud?.id ?? []));
  const mounted = mountsAmong(only ? [] : matches, situation).map(({ disk }) => disk);
  const around = { ...given, manifests: objects, pvs: seen.volumes };
  const needsCopies =
    all.length === 0 ||
    isAdopted ||
    (!only && matches.some(({ own, claim }) => own?.cloud && (claim.chosen ?? isRestored(own.cloud, situation)))) ||
    matches.some((match) => isIdle(match, situation) || match.candidates.length === 0 || hasLostDisk(match));
  const copies = needsCopies
    ? await snapshotsOfAnyCluster(given.namespace, seen.volumes, world, situation, objects)
    : [];
  return {
    survey: seen,
    uses: await usesOfDisks(mounted, around, world.kube(endpoint), world.cloud),
    expected,
    matches,
    earlier: only ? [] : await earlierDataOf(given.namespace, { survey: seen, matches }, world, situation),
    ...moved,
    isDescribed: objects.some((object) => namespaceOf(object) === given.namespace),
    all,
    databases,
    manifests: objects,
    dumped: isAdopted ? dumpedMembers(given.namespace, objects, situation, targetTime(world)) : [],
    running: isAdopted ? await runningIn(given.namespace, world.kube(endpoint)) : [],
    workloads: { ...workloads, refused },
    snapshots: ids.length === 0 ? [] : await world.cloud.snapshots({ from: ids }),
    copies: copies.flatMap(({ owner, snapshot }) => (owner.is === 'other' ? [] : snapshot)),
    copiesElsewhere: copies.flatMap(({ owner, snapshot }) => (owner.is === 'other' ? snapshot : [])),
    ...(!only && { origins: await originsOf(used, world.cloud, situation.impactAt) }),
    ...(!only && { writers: await earlierUsers(given.namespace, matches, world.kube(endpoint)) }),
    ...(namespace && { namespace: namespaceFactsOf(namespace) }),
  };
}

function hasLostDisk({ problems }: Match): boolean {
  return problems.some(({ code }) => code === 'volume-gone');
}

function whenOf({ newClaims }: Input, { impactAt }: Situation) {
  return { newClaims, ...(impactAt !== undefined && { impactAt }) };
}

function namespaceFactsOf(namespace: KubeObject): NamespaceFacts {
  return { terminating: namespace.metadata.deletionTimestamp !== undefined };
}

function plan(given: Input, seen: Seen, situation: Situation): Planned {
  const { survey, expected, namespace } = seen;
  if (expected.length > 0 && seen.unclear) return seen.unclear;
  const unheard = unheardChoices(given.namespace, seen, situation);
  if (unheard.length > 0) return wrongChoice(given.namespace, unheard, seen);
  if (expected.length === 0) return withoutClaims(given, seen, situation);
  // what runs in a Terminating namespace goes with it
  const leaves = namespace?.terminating === true;
  const workloads = leaves ? NO_WORKLOADS : seen.workloads;
  const matched = leaves ? matchVolumes(leaving(survey), expected, whenOf(given, situation)) : seen.matches;
  const all = withOldMembers(withEarlierData(matched, seen.earlier), seen.databases).map((match) => {
    const problems = [
      ...(seen.writers?.get(match.claim.name) ?? []),
      ...match.problems,
      ...usageProblems(match, workloads),
      ...laterProblems(match, seen.copies, situation),
    ];
    return problems.length === 0 ? match : { ...match, problems };
  });
  const adopted = adoptedOf({
    all: seen.all.filter(({ name }) => !isGivenUp(name, given, situation)),
    databases: seen.databases,
    matches: all,
    chosen: { ...given.choose, ...choicesIn(given.namespace, situation.choices) },
    impactAt: situation.impactAt,
    dumped: seen.dumped,
    copied: lastCopies(given.namespace, seen, situation.impactAt),
  });
  const late = tooLate(given.namespace, all, adopted, leaves ? [] : seen.running);
  if (late) return late;
  const contested = all.filter((match) => guardsOf(match).some((guard) => !isOverridden(guard, situation)));
  // before the advice for two volumes on one disk, which deletes one: that may be all that tells of its use
  const format = blockedByFormat(mountsAmong(all, situation), seen.uses, situation);
  if (contested.length > 0) return format ?? blocked(withUsers(contested, workloads), seen, situation, all);
  const ages = mixedAges(given.namespace, { ...seen, matches: all, adopted }, situation);
  const unclear =
    blockedByProtector(disksTaken(all, situation), situation) ??
    blockedByClusterTag(disksBorrowed(all, survey, situation), situation) ??
    format ??
    blockedByGivenUp(all) ??
    (isWhole(given) ? blockedByEmptyDatabase(given.namespace, seen, situation) : undefined) ??
    blockedByCrossing(given.namespace, all, seen, situation) ??
    askPrimary(given.namespace, all, adopted, seen, situation) ??
    ages.blocked ??
    otherPrimary(given.namespace, all, adopted, seen.running);
  return unclear ?? planClaims(given, { ...seen, workloads }, { all, adopted, ages }, situation);
}

interface Judged {
  readonly all: readonly Match[];
  readonly adopted: readonly Adopted[];
  readonly ages: AgeVerdict;
}

/** Nothing stands in the way any more. */
function planClaims(given: Input, seen: Seen, { all, adopted, ages }: Judged, situation: Situation): Planned {
  const { workloads } = seen;
  // a person has given up those that have no volume
  const matches = withRoles(all, adopted).filter(({ own }) => own);
  const without = new Set(all.flatMap(({ claim, own }) => (own ? [] : claim.name)));
  const left = seen.all.flatMap(({ name }) => (without.has(name) ? [] : name));
  const items = itemsOf(matches, { ...seen, order: left }, situation, given.members);
  const unnamed = isWhole(given)
    ? unnamedText(given.namespace, seen, situation, leftToOthers(given, seen.manifests))
    : undefined;
  const emptyIn = (one: KubeObject) => emptyMembersText(one, left, seen.manifests) ?? [];
  const backups = isWhole(given) ? seen.databases.flatMap((one) => lostBackupsText(one, left) ?? []) : [];
  const missed = [...(seen.passed ?? []), ...backups];
  const lost = [
    givenUpText(all).lost ?? [],
    changedPrimaries(all.filter(isOnOwnVolume), adopted, situation),
    ages.warnings,
    missed,
    // kube/apply does not start a PostgreSQL with empty members
    seen.databases.filter((one) => !operatorOf(one)?.turnOf).flatMap(emptyIn),
  ].flat();
  const gone = lost.length > 0 && { lost: lost.join('. ') };
  const news = unfollowedText(given.namespace, seen, situation);
  if (matches.length === 0)
    return { effect: 'satisfied', because: `a person has given up ${counted(all.length, 'claim')}`, ...gone };
  if (items.length === 0)
    return {
      effect: 'satisfied',
      because: `${boundText(matches.length)}${youngText(matches, situation)}${stoppedSets(
        workloads,
        seen.all.map(({ name }) => name),
      )}`,
      ...mindOf(pinnedText(matches), unnamed, untriedText(seen.databases)),
      ...(news.length > 0 && { news }),
      ...gone,
    };
  const renewed = matches.flatMap((match) => (match.newer ? match.claim.name : []));
  const disks = new Map(
    matches.map(({ claim, own }) => [claim.name, { zone: own?.cloud?.zone ?? own?.pv.zone, driver: own?.pv.driver }]),
  );
  const minds = [
    ...ages.warnings,
    ...missed,
    ...doubtsAbout(matches, seen.copies, situation),
    primaryText(given.namespace, adopted, seen.running),
    ...seen.databases.flatMap(emptyIn),
    ...seen.databases.map((one) => madeEarlyText(one, renewed)),
    deployedText(workloads.sets, items, situation),
    stillRunningText(workloads.pods),
    unplacedText(given.namespace, disks, seen.manifests, seen.survey.nodes),
    unlabelledText(matches, seen.manifests),
    untriedText(seen.databases),
    pinnedText(matches),
    unnamed,
  ].filter((one) => one !== undefined);
  return {
    effect: 'changes',
    items,
    ...whyRebind(given.namespace, matches, items.length, situation),
    ...gone,
    ...(minds.length > 0 && { mind: minds.join('. ') }),
    evidence: [
      ...oldAndNew(
        matches.filter((match) => !isOnOwnVolume(match)),
        situation,
      ),
      ...newClaimEvidence(matches, workloads, seen.snapshots),
      ...primaryEvidence(adopted),
      evidenceOf('Claims and their volumes', matches.flatMap(rowsOf)),
    ],
  };
}

function namespaceOf({ kind, metadata }: KubeObject): string | undefined {
  return kind === 'Namespace' ? metadata.name : metadata.namespace;
}

/** Of all claims of the step, also of those that are not looked at this time. */
function isGivenUp(name: string, { namespace }: Input, { overrides = [] }: Situation): boolean {
  return overrides.some(({ guard }) => guard === `no-volume:${namespace}/${name}`);
}

function itemsOf(
  matches: readonly Match[],
  seen: Seen & { readonly order: readonly string[] },
  situation: Situation,
  members: Members,
): Item[] {
  const swap = swapOf(matches, seen.order, seen.workloads, { endpoint: situation.endpoint, members });
  const allOnOwn = matches.length === seen.order.length && matches.every(isOnOwnVolume);
  return matches.flatMap((match) => {
    const { name } = match.claim;
    const around = {
      namespace: seen.namespace,
      nodes: seen.survey.nodes,
      stops: swap.stops.get(name) ?? [],
      starts: swap.starts.get(name) ?? [],
      heldBy: swap.heldBy(name),
      allOnOwn,
      situation,
    };
    const item = rebindItem(match, around);
    const waitsForOthers = item?.ready === 0 && isOnOwnVolume(match);
    return waitsForOthers ? { ...item, after: seen.order.filter((other) => other !== name) } : (item ?? []);
  });
}

/** In a Terminating namespace every claim will be deleted, also one that has no deletionTimestamp yet (fact 67). */
function leaving(survey: Survey): Survey {
  return { ...survey, claims: survey.claims.map((claim) => ({ ...claim, terminating: true })) };
}
