import { isBoundByHand } from '../../inventory/bound-by-hand.ts';
import { type ExpectedClaim, isNamed } from '../../inventory/candidate.ts';
import { choicesIn } from '../../inventory/choices.ts';
import { emptyCopies } from '../../inventory/copies.ts';
import { type OwnedSnapshot, snapshotsOfAnyCluster } from '../../inventory/disks.ts';
import { dumpedClaimsIn, earlierClaimsIn } from '../../inventory/dumped-claims.ts';
import type { ClassFacts } from '../../inventory/storage-class.ts';
import { isRestoredByStep } from '../../inventory/file-restores.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { untriedText } from '../../inventory/operators/index.ts';
import { type Match, matchVolumes } from '../../inventory/match.ts';
import { isClone, isNewer, isRestored } from '../../inventory/new-volumes.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { withSaved } from '../../inventory/saved-volumes.ts';
import { claimIn } from '../../inventory/strays.ts';
import { survey, type Survey } from '../../inventory/survey.ts';
import { claimsByContent, csiObjects } from '../../inventory/volume-snapshots.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import { type KubeObject, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { warnsOfBlocks } from '../minds.ts';
import { SAY_IMPACT } from '../next.ts';
import { dumpedMembers, releasedLately } from '../pv/dumped-members.ts';
import { SAYS_WHICH, saysWhich, type Wanted, wantedClaims, wantedInput } from '../pv/wanted-claims.ts';
import {
  askAboutLate,
  askWhichSnapshot,
  type Choice,
  choiceFor,
  newestOfEach,
  perhapsMoved,
  snapshotTable,
} from './choose-snapshot.ts';
import { besideChosen, chosenTwice } from './chosen-snapshots.ts';
import { askAboutDead, hasOnlyDeadVolumes } from './dead-volumes.ts';
import { diskReads } from './disks.ts';
import { askAboutEarlierChoice } from './earlier-choice.ts';
import { unencryptedText } from './encryption.ts';
import { askWhichHolder, withoutGivenUp } from './holder-question.ts';
import { type Holders, holdersOf } from './holders.ts';
import { askAboutMoved, type MovedDisk, movedDisksOf, notedBindings } from './moved-snapshots.ts';
import { type Found, grownText, newDiskFor, onceOnly, waitForNew } from './new-disks.ts';
import { disksIn, oldDisksIn, undecided, withoutOldVolume } from './old-disks.ts';
import { isOwnCopy } from './own-copies.ts';
import { withoutReplaced } from './replaced-members.ts';
import {
  blockedByOrphans,
  blockedByUnread,
  type Orphan,
  orphanedSnapshots,
  type Short,
  shortAmong,
  untaggedSnapshots,
} from './untagged-snapshots.ts';
import {
  askAboutSource,
  observeOthers,
  type OthersSeen,
  passedOverTexts,
  restoredByOther,
} from './restored-by-others.ts';
import { newerText, rivalsOf } from './rival-snapshots.ts';
import { snapshotIndex } from './snapshot-index.ts';
import {
  archiveText,
  beforeDamageText,
  expiryText,
  lateText,
  membersText,
  olderText,
  sinceText,
  unsaidText,
} from './snapshot-notes.ts';
import { askAboutStrangers, blockedByUntagged } from './strangers-data.ts';
import { type Vanished, vanishedIn, vanishedText } from './vanished-snapshots.ts';
import { classesIn, guessText, placeFor, WORKLOAD_KINDS, workloadsIn } from './zones.ts';

interface Seen extends OthersSeen {
  readonly survey: Survey;
  readonly expected: readonly ExpectedClaim[];
  /** Of volumes of the namespace's claims. */
  readonly snapshots: readonly OwnedSnapshot[];
  /** Those that name another cluster, and may be of this one all the same. */
  readonly moved: readonly OwnedSnapshot[];
  readonly holders: readonly Holders[];
  /** Ids of disks that were made from a snapshot of what may be an empty disk. */
  readonly copies: ReadonlySet<string>;
  /** Of the namespace, and of no claim that anybody knows. */
  readonly orphans: readonly Orphan[];
  readonly short: Short | undefined;
  /** As `besideChosen` gives them. */
  readonly newer: readonly string[];
  readonly byHand: readonly MovedDisk[];
  /** As `notedBindings` gives them. */
  readonly bindings: readonly CloudSnapshot[];
  readonly vanished: readonly Vanished[];
  /** The manifests of the namespace, then its workloads. */
  readonly objects: readonly KubeObject[];
  readonly classes: readonly ClassFacts[];
  /** Claims that still need a disk, while the VolumeSnapshots of the cluster may not be listed. */
  readonly unsure: readonly string[];
}

/**
 * The volumes had policy Delete and are gone; snapshots of them are left. Each claim without any volume gets a new one, from the newest
 * snapshot of the old one.
 */
export const ebsRestore = defineAction<ReadWorld, Wanted, Seen>({
  name: 'ebs/restore',
  summary: 'Make volumes from snapshots, for claims that have no volume any more',
  kind: 'converge',
  input: wantedInput.refine(saysWhich, SAYS_WHICH),
  touches: ({ namespace }) => [
    { endpoint: 'aws', verbs: ['CreateVolume', 'CreateTags'], kinds: ['Volume', 'Snapshot'], worst: 'safe' },
    ...diskReads(namespace, WORKLOAD_KINDS),
  ],
  manifests: ({ manifests }) => (manifests === undefined ? [] : [manifests]),
  observe,
  plan: warnsOfBlocks(
    (given, seen, situation) =>
      chosenTwice(seen.expected, situation) ??
      blockedByUnread(given.namespace, seen.unsure, situation) ??
      plan(given, seen, situation),
  ),
});

async function observe(given: Wanted, world: ReadWorld, situation: Situation, only?: readonly string[]): Promise<Seen> {
  const { endpoint, cluster } = situation;
  const pvs = await world.kube(endpoint).facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const [seen, tagged] = await Promise.all([
    survey(world, { endpoint, cluster, namespace: given.namespace }),
    snapshotsOfAnyCluster(given.namespace, pvs, world, situation),
  ]);
  const snapshots = tagged.filter(({ owner }) => owner.is !== 'other');
  const copied = snapshots.flatMap(({ snapshot }) => claimIn(snapshot)?.name ?? []);
  const left = [...oldDisksIn(seen, situation).keys()];
  const { claims, objects } = await wantedClaims(given, world, situation, (databases, manifests) => {
    const dumped = [...claimsByContent(manifests).values()].filter((one) => one.namespace === given.namespace);
    const members = dumpedMembers(given.namespace, manifests, situation, targetTime(world));
    const names = [...copied, ...members, ...dumped.map(({ name }) => name)];
    const sources = { survey: seen, pvs, dumped: dumpedClaimsIn(manifests, given.namespace), snapshots };
    const claimOf = (name: string) => ({ namespace: given.namespace, name });
    const chosen = { ...given.choose, ...choicesIn(given.namespace, situation.choices) };
    return withoutReplaced(names, { databases, left, chosen, members }, (some) =>
      holdersOf(some.map(claimOf), sources, world.cloud, situation),
    );
  });
  const expected = only ? claims.filter(({ name }) => only.includes(name)) : claims;
  const here = objects.filter(({ metadata }) => (metadata.namespace ?? given.namespace) === given.namespace);
  const open = withoutOldVolume(expected, seen, situation);
  const live = seen.cloud ? await csiObjects(given.namespace, world.kube(endpoint)) : [];
  const released = releasedLately(
    given.namespace,
    [...objects, ...withSaved([], situation)],
    situation,
    targetTime(world),
  );
  const bindings =
    seen.cloud && open.length > 0 ? await notedBindings(world.cloud, seen.cloud.noted ?? [], situation) : [];
  const byHand = await movedDisksOf(open, bindings, pvs, world.cloud);
  const untagged = seen.cloud
    ? await untaggedSnapshots(
        given.namespace,
        open,
        { objects: [...objects, ...released, ...(live ?? [])], pvs, byHand },
        world,
      )
    : [];
  const tied = new Set(untagged.map(({ snapshot }) => snapshot.id));
  const all = [...snapshots.filter(({ snapshot }) => !tied.has(snapshot.id)), ...untagged];
  const dumped = dumpedClaimsIn([...objects, ...released], given.namespace);
  const traces = { survey: seen, pvs, dumped, earlier: earlierClaimsIn(objects), snapshots: all };
  const holders = await holdersOf(expected, traces, world.cloud, situation);
  const known = [...claims, ...dumped, ...seen.volumes.flatMap(({ claim }) => claim ?? [])];
  const members = [...left, ...known.flatMap(({ namespace, name }) => (namespace === given.namespace ? name : []))];
  const short = only ? undefined : shortAmong(given.namespace, members, here);
  const contents = seen.cloud && (open[0] ?? holders[0] ?? short) ? [...objects, ...(live ?? [])] : [];
  const orphans = await orphanedSnapshots(given.namespace, contents, [...tagged, ...all], world, situation);
  const moved = await perhapsMoved(tagged, world, situation);
  const unsure = live ? [] : undecided(expected, seen, situation);
  const copies = await emptyCopies(seen.cloud?.volumes ?? [], world.cloud, situation.impactAt);
  const kube = world.kube(endpoint);
  const [running, classes] =
    all.length + moved.length > 0
      ? await Promise.all([workloadsIn(given.namespace, kube), classesIn(objects, kube)])
      : [[], []];
  const others = await observeOthers(claims, { survey: seen, pvs }, world.cloud, situation);
  const newer = seen.cloud ? await besideChosen(claims, others, world.cloud) : [];
  const vanished = all[0] ? await vanishedIn(given.namespace, [...objects, ...(live ?? [])], world.cloud) : [];
  const found = {
    ...others,
    newer,
    vanished,
    byHand,
    bindings,
    snapshots: all,
    moved,
    holders,
    copies,
    orphans,
    short,
  };
  return { ...found, survey: seen, expected, objects: [...here, ...running], classes, unsure };
}

function plan({ namespace }: Wanted, all: Seen, situation: Situation): Planned {
  const seen = withoutGivenUp(all, situation);
  const { found, unclear, choices, lost, ofOthers, dead } = lookThrough(seen, situation);
  const isGone = (volumeId: string): boolean => !seen.survey.cloud?.volumes.some(({ id }) => id === volumeId);
  const doubted =
    askWhichHolder(seen.holders, seen.survey) ??
    askAboutMoved(seen.byHand, choices, oldDisksIn(seen.survey, situation), situation) ??
    askAboutStrangers(seen, [...new Set([...unclear, ...choices])], situation) ??
    blockedByOrphans(choices, seen, situation) ??
    askAboutLate(choices, isGone, situation) ??
    (unclear.length === 0 ? (ofOthers ?? askAboutDead(dead)) : undefined);
  if (doubted) return doubted;
  const count = found.length + unclear.length;
  if (count === 0)
    return (
      waitForNew(seen.survey.cloud?.volumes ?? [], situation) ?? {
        effect: 'satisfied',
        because: `no claim of ${namespace} is left that needs a disk and has a snapshot`,
        ...lost,
      }
    );
  if (situation.impactAt === undefined)
    return {
      effect: 'blocked',
      because: `${counted(count, 'claim')} of ${namespace} can be restored from snapshots; which are from before the disaster is not known`,
      next: [SAY_IMPACT],
      lasting: true,
    };
  if (unclear.length > 0) return askWhichSnapshot(unclear, situation);
  return blockedByUntagged(seen, choices, situation) ?? planDisks(namespace, found, seen, lost, situation);
}

/** Nothing stands in the way any more. */
function planDisks(
  namespace: string,
  found: readonly Found[],
  seen: Seen,
  lost: { readonly lost?: string },
  situation: Situation,
): Planned {
  const { nodes, volumes } = seen.survey;
  const zonesOf = (counts: Parameters<typeof disksIn>[1]) =>
    [...disksIn(seen.survey, counts)].map(([name, { zone }]) => [name, zone] as const);
  const oldZones = new Map(zonesOf((disk) => !isMadeAfter(disk.createTime, situation.impactAt)));
  const zones = new Map([...oldZones, ...zonesOf((disk) => isRestored(disk, situation))]);
  const objects = seen.objects.filter(({ kind }) => !kind.startsWith('PersistentVolume'));
  const renewed = new Set(found.map(({ claim }) => claim.name));
  const placed = found.map((one) => ({
    ...one,
    ...placeFor(one.claim, { objects, classes: seen.classes, nodes, zones, oldZones, renewed, volumes }),
  }));
  const guessed = guessText(placed.flatMap(({ claim, isGuess }) => (isGuess ? claim.name : [])));
  if (!nodes.some(({ usable, zone }) => usable && zone !== undefined))
    return { effect: 'blocked', because: 'no node is Ready that could use the volumes', next: ['kubectl get nodes'] };
  const snapshots = found.map(({ snapshot }) => snapshot);
  const claims = found.map(({ claim }) => claim.name);
  const unsaid = [
    ...(snapshots.some(({ isCopied }) => isCopied) ? sinceText(snapshots, found[0]?.claim) : []),
    ...unsaidText(snapshots),
    ...guessed,
    ...grownText(found),
    ...unencryptedText(found, seen.classes),
    ...[untriedText(seen.objects) ?? []].flat(),
  ]
    .map((text) => `. ${text}`)
    .join('');
  const rows = found.map(({ claim, snapshot }) => [claim, snapshot] as const);
  const are = found.length === 1 ? 'The volume of 1 claim is' : `The volumes of ${found.length} claims are`;
  return {
    effect: 'changes',
    items: onceOnly(
      placed.map((one) => newDiskFor(one, one.zone ?? '', situation)),
      situation,
    ),
    because: `${counted(found.length, 'claim')} of ${namespace} ${found.length === 1 ? 'has' : 'have'} no volume, but a snapshot${unsaid}`,
    wrong: found.some(({ claim }) => claim.chosen)
      ? `${counted(found.length, 'claim')} will get data from a snapshot`
      : `${are} gone. Snapshots are left`,
    ifNo: `To take another snapshot: drctl resume --choose ${namespace}/CLAIM=SNAPSHOT`,
    // a small screen leaves out `because`, and never this
    mind: [
      ...seen.newer.concat(archiveText(claims, seen.objects)),
      ...lateText(snapshots, situation).concat(vanishedText(snapshots, seen.vanished)),
      ...olderText(snapshots, seen.snapshots),
      ...expiryText(snapshots),
      ...membersText(claims, seen.objects),
      'Volumes from snapshots are of type gp3, and have only the tags of their claim. Set another type, and the tags that your backups go by, in EC2',
    ].join('. '),
    ...lost,
    evidence: [snapshotTable('Snapshots from which volumes are made', rows)],
  };
}

/** Claims that have no volume from before the disaster, and what becomes of their data. */
function lookThrough(seen: Seen, situation: Situation) {
  const { impactAt } = situation;
  const when = { newClaims: 'replace' as const, ...(impactAt !== undefined && { impactAt }) };
  const matches = matchVolumes(seen.survey, seen.expected, when);
  const [ownOf, movedOf] = [snapshotIndex(seen.snapshots), snapshotIndex(seen.moved)];
  const about = (match: Match): Seen => ({ ...seen, snapshots: ownOf(match), moved: movedOf(match) });
  // a person may have chosen a snapshot; who chose a volume wants no new one
  const without = matches.filter(({ candidates, setAside, claim: { chosen } }) =>
    chosen === undefined
      ? candidates.length === setAside.length
      : chosen.startsWith('snap-') && !candidates.some((one) => isNamed(one, chosen, impactAt)),
  );
  // pv/rebuild gives a claim the disk that the manifests name
  const named = new Set(
    seen.holders.flatMap(({ claim, all }) => (all.some(({ by }) => by === 'manifests') ? claim.name : [])),
  );
  const choices = without
    .filter(({ claim }) => !named.has(claim.name))
    .map((match) => choiceFor(match.claim, [...ownOf(match), ...movedOf(match)], situation));
  const found = choices.flatMap(({ claim, only }): Found[] => (only ? [{ claim, snapshot: only }] : []));
  const dead = matches.filter(hasOnlyDeadVolumes).map((match) => choiceFor(match.claim, ownOf(match), situation));
  const unclear = [
    ...[...choices, ...dead].filter(({ several, pending }) => several ?? pending),
    ...matches.flatMap((match) => doubtOf(match, about(match), situation) ?? []),
  ];
  const made = matches.flatMap(({ candidates, claim: { chosen } }) =>
    candidates
      .filter((one) => chosen === undefined || isNamed(one, chosen, impactAt))
      .flatMap(({ cloud }) =>
        cloud && isOwnCopy(cloud, situation) && isRestored(cloud, situation) ? (cloud.snapshotId ?? []) : [],
      ),
  );
  const ids = new Set([...made, ...found.map(({ snapshot }) => snapshot.id)]);
  const used = [...seen.snapshots, ...seen.moved].map(({ snapshot }) => snapshot).filter(({ id }) => ids.has(id));
  const others = matches.flatMap((match) => restoredByOther(match, ownOf(match), seen, situation) ?? []);
  const restored = [...used.flatMap((one) => claimIn(one)?.name ?? []), ...others.map(({ claim }) => claim.name)];
  const [again] = matches.flatMap((match) => askAboutEarlierChoice(match, ownOf(match), situation) ?? []);
  const ofOthers = again ?? askAboutSource(others, situation);
  const sources = [...used, ...others.flatMap(({ snapshot }) => snapshot ?? [])];
  const isMade = ({ candidates }: Match): boolean => candidates.some(({ cloud }) => ids.has(cloud?.snapshotId ?? ''));
  const { volumes = [], elsewhere = [] } = seen.survey.cloud ?? {};
  const disks = new Set([...volumes, ...elsewhere].map(({ id }) => id));
  const newer = [...seen.newer, ...olderText(sources, seen.snapshots)];
  const texts = [
    ...sinceText(
      sources,
      (found[0] ?? others[0] ?? matches.find(isMade))?.claim,
      newer.length > 0 || sources.some(({ volumeId }) => disks.has(volumeId)),
    ),
    ...beforeDamageText(sources, seen.snapshots, situation),
    ...seen.newer,
    ...vanishedText(used, seen.vanished),
    ...archiveText(restored, seen.objects),
    ...passedOverTexts(others, situation),
    ...olderText(used, seen.snapshots),
    ...unsaidText(used),
    ...matches.flatMap((match) => newerText(match, about(match).snapshots, situation)),
  ];
  return { found, unclear, choices, ofOthers, dead, lost: texts.length === 0 ? {} : { lost: texts.join('. ') } };
}

/** The only volume that is left may be of an earlier life of the application, and a snapshot have the data of the last one. */
function doubtOf(
  { claim, candidates, setAside, live }: Match,
  { survey, snapshots, moved, copies }: Seen,
  situation: Situation,
): Choice | undefined {
  const old = candidates.filter((one) => !setAside.includes(one));
  // a disk that another claim has by now does not hide the doubt. One that is only reserved is still free: pv/rebind offers it
  const left = old.filter(({ under }) => old.length === 1 || !under?.claim || under.phase === 'Available');
  const [disk] = left;
  if (left.length !== 1 || !disk?.cloud || claim.chosen !== undefined) return undefined;
  // A restore of objects alone gives the claim an empty disk, as does a driver that ignores its data source. A backup from after the disaster may do so too.
  const mayBeEmpty =
    copies.has(disk.cloud.id) ||
    (live !== undefined &&
      (live.restoredBy ?? live.dataSource) !== undefined &&
      !isRestoredByStep(live) &&
      !isClone(disk) &&
      isNewer(disk, situation));
  const isUnclear = !disk.pv && survey.cloud?.unclear?.includes(disk.cloud.id) === true;
  const byTagsAlone = !disk.pv && !isRestored(disk.cloud, situation);
  const strangers = moved
    .map(({ snapshot }) => snapshot)
    .filter((one) => byTagsAlone && claimIn(one)?.name === claim.name);
  const several = [
    ...rivalsOf(disk, claim, snapshots, situation, { isUnclear, mayBeEmpty, isByHand: isBoundByHand(live, situation) }),
    ...newestOfEach(strangers),
  ];
  const taken = old.flatMap(({ cloud }) =>
    cloud && several.some(({ volumeId }) => volumeId === cloud.id) ? cloud : [],
  );
  return several.length === 0
    ? undefined
    : { claim, several, taken, disk: disk.cloud, ...(mayBeEmpty && { mayBeEmpty }) };
}
