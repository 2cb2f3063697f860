import { createObject } from '../../changes/index.ts';
import type { ExpectedClaim, UnaskedData } from '../../inventory/candidate.ts';
import { type Origins, originsOf } from '../../inventory/data-age.ts';
import { rivalsOfEarlierRecovery } from '../../inventory/earlier-recovery.ts';
import { textAt } from '../../inventory/fields.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { operatorOf, untriedText } from '../../inventory/operators/index.ts';
import { matchVolumes, type Match } from '../../inventory/match.ts';
import { pvFactsOf, type PvFacts } from '../../inventory/persistent-volume.ts';
import { replacementsIn } from '../../inventory/rivals.ts';
import { diskKeysOf } from '../../inventory/same-disk.ts';
import { classFactsOf, type ClassFacts } from '../../inventory/storage-class.ts';
import { survey, type Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf, isDisk } from '../../inventory/volume-handle.ts';
import { movedDisksIn, movedDiskText } from '../../inventory/work-disks.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import { type KubeObject, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { rehearsedText } from '../ebs/own-copies.ts';
import { mindOf, warnsOfBlocks } from '../minds.ts';
import { otherDisks } from '../next.ts';
import { autoModeText } from './auto-mode.ts';
import { blockedByTemplate, unclaimedIn, unclaimedText } from './unclaimed.ts';
import { blockedByNote } from './noted-otherwise.ts';
import { onEitherCluster } from '../scopes.ts';
import { dumpedMembers } from './dumped-members.ts';
import { otherDriverText, otherPolicyText, rebuiltAmong, releasedText, unseenText } from './dump-notes.ts';
import { askWhich, chosenAndGone, withoutGivenAway } from './dump-choices.ts';
import { blockedByChoice, blockedByClusterTag, blockedByProtector, disksBorrowedFor } from './others-disks.ts';
import { originalsOf } from './originals.ts';
import { usesOfDisks, withoutVolumes } from './disk-uses.ts';
import { blockedByFormat, mountsToMake } from './raw-disks.ts';
import { volumeForDisk } from './volume-for-disk.ts';
import {
  barestOf,
  earlierIn,
  type Indexed,
  indexed,
  keptOf,
  type Bare,
  dumpedIn,
  movedAwayIn,
  movedAwayText,
  volumeIn,
  staleDump,
} from './bare-disks.ts';
import { blockedByCrossing } from './crossed-volumes.ts';
import {
  blockedByLife,
  blockedByMachine,
  heldElsewhere,
  type HeldDisk,
  machinesOff,
  usedByLost,
} from './living-cluster.ts';
import { askAboutOtherCluster, copiedClaims, passedDisksText, taggedClaims } from './other-clusters.ts';
import { askAboutPassedDisk, passedLoss } from './passed-disks.ts';
import { askAboutPassedMember } from './passed-members.ts';
import { diskIn, evidenceOf, type Found } from './rebuild-table.ts';
import { earlierDataOf } from './earlier-names.ts';
import { askAboutLaterName } from './later-names.ts';
import { askAboutCopy } from './replaced-disks.ts';
import {
  claimsBeside,
  isWhole,
  SAYS_WHICH,
  saysWhich,
  type Wanted,
  wantedClaims,
  wantedInput,
} from './wanted-claims.ts';
import { takenTwice, usedAlready } from './shared-disks.ts';
import { askAboutSurplus, askForManifests, withoutSurplus } from './undescribed-disks.ts';
import { askAboutOtherName } from './pinned-names.ts';
import { unplacedText } from './unplaced-pods.ts';
import { blockedByUntagged, copiedTagsText, unclearText } from './shared-account.ts';

interface Seen {
  readonly survey: Survey;
  readonly expected: readonly ExpectedClaim[];
  readonly released: string | undefined;
  /** PersistentVolumes that the manifests have and the cluster has not. */
  readonly dumped: readonly KubeObject[];
  /** By the id of a disk: the claim of another namespace that the manifests give it to. */
  readonly movedAway: ReadonlyMap<string, string>;
  /** Milliseconds since the epoch. */
  readonly now: number;
  readonly classes: readonly ClassFacts[];
  /** Of the manifests, those that an operator runs. */
  readonly databases: readonly KubeObject[];
  readonly manifests: readonly KubeObject[];
  /** Names of all PersistentVolumes that are there. */
  readonly taken: readonly string[];
  /** Those on a disk that the manifests have a PersistentVolume for. */
  readonly over: readonly PvFacts[];
  /** Disks of the lost cluster that somebody uses. */
  readonly used: readonly HeldDisk[];
  /** Machines that hold disks, and are off. */
  readonly off: readonly string[];
  /** By the id of a disk: the copies that may have replaced it. */
  readonly replacements: ReadonlyMap<string, readonly string[]>;
  /** As `rivalsOfEarlierRecovery` gives them. */
  readonly earlierRivals: ReadonlyMap<string, CloudVolume>;
  /** Disks that Velero has restored for claims that no tag names. */
  readonly unowned: readonly CloudVolume[];
  /** Names of the claims that have a snapshot of their own. */
  readonly copied: readonly string[];
  /** The dumped volumes, by the name of their claim in this namespace. */
  readonly earlier: ReadonlyMap<string, KubeObject>;
  /** By the id of a copy: the PersistentVolume of its original. */
  readonly originals: ReadonlyMap<string, KubeObject>;
  /** As `usesOfDisks` gives them. */
  readonly uses: ReadonlyMap<string, string>;
  /** Only where all claims were looked at, and a person has chosen for one. */
  readonly origins?: Origins;
  /** Only then, too: what is left under earlier names. */
  readonly unasked: readonly UnaskedData[];
}

/**
 * The cluster is gone, or somebody has deleted the objects of volumes: their disks are there. Each gets a PersistentVolume again, kept and
 * reserved for its claim: a deployer or an operator may make that. What the manifests have of them wins; otherwise the disk's tags say whose it is.
 */
export const pvRebuild = defineAction<ReadWorld, Wanted, Seen>({
  name: 'pv/rebuild',
  summary: 'Make the PersistentVolumes of disks whose objects are gone',
  kind: 'converge',
  input: wantedInput.refine(saysWhich, SAYS_WHICH),
  touches: ({ namespace }) => [
    ...onEitherCluster({ verbs: ['create'], kinds: ['PersistentVolume'], worst: 'safe' }),
    ...onEitherCluster({ verbs: [], kinds: ['StorageClass', 'VolumeAttachment', 'Node'], worst: 'safe', atMost: 0 }),
    ...onEitherCluster({
      verbs: [],
      kinds: ['PersistentVolumeClaim'],
      namespaces: [namespace],
      worst: 'safe',
      atMost: 0,
    }),
  ],
  manifests: ({ manifests }) => (manifests === undefined ? [] : [manifests]),
  observe,
  plan: warnsOfBlocks(plan),
});

async function observe(given: Wanted, world: ReadWorld, situation: Situation, only?: readonly string[]): Promise<Seen> {
  const { endpoint, cluster } = situation;
  const kube = world.kube(endpoint);
  const scope = { endpoint, cluster, namespace: given.namespace };
  const pvs = await kube.facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const { claims, objects, databases } = await wantedClaims(
    given,
    world,
    situation,
    async (databases, objects) => {
      const seen = await survey(world, scope);
      const members = dumpedMembers(given.namespace, objects, situation, targetTime(world));
      const copied = await copiedClaims(given.namespace, seen, world, situation);
      return [...members, ...taggedClaims(seen, copied, { databases, objects })];
    },
    // a volume is reserved for its claim, whoever makes that
    (all) => (isWhole(given) ? claimsBeside(withoutGivenAway(all, situation), given.namespace) : []),
  );
  const dumped = dumpedIn(objects, pvs, situation);
  const dumps = dumped.map(pvFactsOf);
  const diskOf = diskKeysOf([...pvs, ...dumps]);
  const handles = new Set(dumps.map(diskOf));
  const named = [...handles, ...claims.map(({ chosen }) => chosen)];
  const disks = named.flatMap((one) => ec2VolumeIdOf(one) ?? []);
  const [seen, classes] = await Promise.all([
    survey(world, { ...scope, disks }),
    kube.facts('storage.k8s.io/v1', 'StorageClass', {}, classFactsOf),
  ]);
  // a dump still tells the filesystem after this step has made its PersistentVolume
  const old = objects.filter(
    ({ kind, metadata }) => kind === 'PersistentVolume' && !isMadeAfter(metadata.creationTimestamp, situation.impactAt),
  );
  const isChosen = !only && claims.some(({ chosen }) => chosen !== undefined);
  return {
    ...(isChosen && { origins: await originsOf(seen.cloud?.volumes ?? [], world.cloud, situation.impactAt) }),
    unasked: isChosen
      ? await earlierDataOf(given.namespace, { survey: seen, matches: matchVolumes(seen, claims) }, world, situation)
      : [],
    survey: seen,
    expected: only ? claims.filter(({ name }) => only.includes(name)) : claims,
    released: releasedText(given.namespace, objects, claims),
    dumped,
    movedAway: movedAwayIn(dumped, objects, given.namespace),
    now: targetTime(world),
    databases,
    manifests: objects,
    classes,
    taken: pvs.map(({ name }) => name),
    used: only ? [] : await usedByLost(world, situation, seen.nodes, dumps),
    earlier: earlierIn([...old, ...dumped], claims, given.namespace),
    originals: await originalsOf(seen.cloud?.volumes ?? [], { pvs, dumped }, world, situation),
    uses: await usesOfDisks(withoutVolumes(seen), { ...scope, manifests: objects }, kube, world.cloud),
    replacements: await replacementsIn(seen, { known: pvs, dumped: dumps }, world.cloud, situation.impactAt),
    earlierRivals: await rivalsOfEarlierRecovery(seen, world.cloud),
    copied: await copiedClaims(given.namespace, seen, world, situation),
    unowned:
      seen.cloud?.volumes[0] && !only ? await movedDisksIn(world.cloud, [...pvs, ...dumps], situation.impactAt) : [],
    off: await machinesOff(seen, world),
    over: pvs.filter((pv) => isDisk(pv) && handles.has(diskOf(pv))),
  };
}

function plan(given: Wanted, seen: Seen, situation: Situation): Planned {
  const when = {
    newClaims: 'replace' as const,
    ...(situation.impactAt !== undefined && { impactAt: situation.impactAt }),
  };
  const taken = new Set(seen.taken);
  const sources = indexed(seen);
  const options = matchVolumes(seen.survey, seen.expected, when).map((match) => ({
    match,
    ...barestOf(match, sources, situation),
  }));
  const open = askAboutOptions(options, seen, situation);
  if (open) return open;
  const all = options.flatMap(({ match, only }) =>
    only ? [{ match, bare: only, made: manifestOf(match, only, seen, taken) }] : [],
  );
  const { found, leftOut } = withoutSurplus(all, seen, situation);
  const unsure = askAboutFound(found, given, sources, situation);
  if (unsure) return unsure;
  const held = found.flatMap(({ bare: { disk } }) => (disk ? heldElsewhere(disk, seen.survey.nodes) : []));
  if (held.length > 0) return blockedByMachine(held, seen.off, seen.survey);
  const disks = options.map(({ match, only }) => ({ claim: match.claim, disk: (only?.disk ?? match.own?.cloud)?.id }));
  const passed = options.flatMap(({ match, only }) => (only ? [] : match));
  const doubt = askAboutCopy(disks, seen.replacements) ?? askAboutPassedMember(given, passed, seen, situation);
  if (doubt) return doubt;
  const moved = movedAwayText(
    options.map(({ match }) => match),
    seen.movedAway,
  );
  const inUse = [...found.map(({ bare }) => volumeIn(bare)), ...seen.over.map(({ handle }) => handle)];
  const left = isWhole(given) ? unclaimedIn(seen, inUse) : [];
  const asked = blockedByTemplate(left, seen.manifests, given.namespace, situation);
  if (asked) return asked;
  const { mind: unclaimed } = mindOf(unclaimedText(left, given.namespace), seen.released);
  const policy = otherPolicyText(rebuiltAmong(seen.manifests, seen.survey.volumes));
  const loss = passedLoss(options, seen.survey, situation);
  const notes = { ...loss, ...mindOf(passedDisksText(seen, situation), moved, unclaimed, policy, leftOut) };
  // also where somebody else has made the PersistentVolumes and the claims
  const alive = options.length > 0 ? blockedByLife(seen.used, situation) : undefined;
  if (alive) return alive;
  if (found.length === 0)
    return { effect: 'satisfied', because: `no disk of ${given.namespace} waits for a PersistentVolume`, ...notes };
  // a claim that is Pending takes its volume at once, before pv/rebind has looked
  const stop =
    blockedByCrossing(given.namespace, options.map(pairingOf), seen, situation) ??
    blockedByNote(found, seen.survey, situation) ??
    blockedByChoice(found, seen.unasked, situation) ??
    blockedByProtector(found.map(diskIn), situation) ??
    blockedByClusterTag(disksBorrowedFor(found, seen.survey), situation) ??
    blockedByUntagged(found, seen.survey, situation) ??
    blockedByFormat(mountsToMake(found), seen.uses, situation);
  if (stop) return stop;
  const unsaid = found.flatMap(({ made }) => (typeof made === 'string' ? made : []));
  const evidence = [evidenceOf(found, situation)];
  if (unsaid.length > 0) return askAboutSurplus(found, seen) ?? askForManifests(unsaid, given, evidence);
  const items = found.flatMap(({ match, made }) => (typeof made === 'string' ? [] : [itemOf(match, made, situation)]));
  return {
    effect: 'changes',
    items,
    because: `${counted(items.length, 'disk')} of ${given.namespace} ${items.length === 1 ? 'has' : 'have'} no PersistentVolume`,
    wrong: lostText(found, seen.survey),
    ifNo: otherDisks(given.namespace),
    ...loss,
    ...mindOf(
      movedDiskText(seen.unowned, undumped(found.filter(({ match }) => match.claim.chosen === undefined))),
      rehearsedText(undumped(found), situation),
      passedDisksText(seen, situation),
      untriedText(seen.databases),
      moved,
      unclaimed,
      unseenText(found),
      otherPolicyText(found.map(({ bare }) => bare.dump)),
      otherDriverText(found, seen.classes),
      autoModeText(found, situation),
      unplacedText(given.namespace, placesOf(options, found), seen.manifests, seen.survey.nodes),
      copiedTagsText(undumped(found)),
      unclearText(found, seen.survey, situation),
    ),
    evidence,
  };
}

/** Where it is not clear for which disk, or from which dump, a PersistentVolume is to be made. */
function askAboutOptions(
  options: readonly ({ readonly match: Match } & ReturnType<typeof barestOf>)[],
  seen: Seen,
  situation: Situation,
): Planned | undefined {
  const unclear = options.flatMap(({ match, several }) => (several ? { match, several } : []));
  if (unclear.length > 0) return askWhich(unclear, seen.dumped, situation);
  return (
    chosenAndGone(seen.expected, seen.dumped, seen.survey) ??
    options.flatMap(({ match, only }) => (only && staleDump(match, only, situation, seen.now)) ?? [])[0]
  );
}

/** Where a disk that was found may be the wrong one. */
function askAboutFound(
  found: readonly Found[],
  given: Wanted,
  seen: Seen & Indexed,
  situation: Situation,
): Planned | undefined {
  return (
    takenTwice(found) ??
    usedAlready(found, seen.over) ??
    askAboutOtherCluster(found, given, seen, situation) ??
    askAboutPassedDisk(found, seen, situation) ??
    askAboutOtherName(found, seen.taken) ??
    (isWhole(given) ? askAboutLaterName(found, seen, situation) : undefined)
  );
}

/** By the name of each claim: where its disk is, and which driver its new PersistentVolume names. */
function placesOf(options: readonly { readonly match: Match; readonly only?: Bare }[], found: readonly Found[]) {
  const drivers = new Map(found.map(({ match, made }) => [match, textAt(made, 'spec', 'csi', 'driver')]));
  return new Map(
    options.map(({ match, only }) => {
      const zone = (only?.disk ?? match.own?.cloud)?.zone;
      return [match.claim.name, { zone, driver: drivers.get(match) }] as const;
    }),
  );
}

function undumped(found: readonly Found[]): CloudVolume[] {
  return found.flatMap(({ bare }) => (bare.dump ? [] : (bare.disk ?? [])));
}

function pairingOf({ match, only }: { readonly match: Match; readonly only?: Bare }) {
  return only ? { claim: match.claim, own: { cloud: only.disk, pv: only.dump && pvFactsOf(only.dump) } } : match;
}

function lostText(found: readonly Found[], { cloud }: Survey): string {
  const isOne = found.length === 1;
  const lost = `${counted(found.length, 'claim')} of ${found[0]?.match.claim.namespace ?? ''} ${isOne ? 'has lost its PersistentVolume' : 'have lost their PersistentVolumes'}`;
  if (found.some(({ bare: { disk } }) => !disk))
    return `${lost}. The manifests say on which ${isOne ? 'volume it was' : 'volumes they were'}`;
  if (
    found.every(({ match }) => match.claim.chosen === undefined) &&
    found.some(({ bare: { disk, dump } }) => !dump && disk?.clusters.length === 0 && cloud?.unclear?.includes(disk.id))
  )
    return `${lost}. ${isOne ? 'A tag of a disk names this claim' : 'Tags of disks name these claims'}, but not the cluster`;
  return `${lost}. ${isOne ? 'Its disk is' : 'Their disks are'} still there`;
}

function manifestOf(
  { claim, live }: Match,
  { disk, dump }: Bare,
  { classes, databases, manifests, dumped, earlier, originals, uses }: Seen,
  taken: ReadonlySet<string>,
) {
  if (dump) return keptOf(dump, claim);
  if (!disk) return 'which disk it is';
  // one that never had a volume says only what somebody has written since
  const { accessModes, volumeMode, storageClass } = live?.phase === 'Pending' ? {} : (live ?? {});
  const described = {
    ...databases
      .map((one) => operatorOf(one)?.storageOf?.(one, claim.name, manifests))
      .find((one) => one !== undefined),
    ...claim,
    ...(!claim.accessModes && accessModes && { accessModes }),
    ...(claim.volumeMode === undefined && volumeMode !== undefined && { volumeMode }),
    ...(claim.storageClass === undefined && storageClass !== undefined && { storageClass }),
  };
  const was = claim.chosen === undefined ? undefined : dumped.find((one) => pvFactsOf(one).handle === disk.id);
  const known = was ?? originals.get(disk.id) ?? earlier.get(claim.name);
  const use = uses.get(disk.id);
  return volumeForDisk(disk, described, classes, { taken, asked: live?.volumeName }, { earlier: known, use });
}

function itemOf({ claim }: Match, manifest: KubeObject, { endpoint }: Situation): Item {
  const of = `${claim.namespace}/${claim.name}`;
  const { handle = '?' } = pvFactsOf(manifest);
  const because = `${handle}, reserved for claim ${of}`;
  return { key: claim.name, changes: [createObject({ endpoint, manifest, because })], ready: 1, because };
}
