import { applicationTargetOf, sourcesText, type ApplicationTarget } from '../duplicates/application.ts';
import { PATCHED_NAME } from '../duplicates/application-sets.ts';
import { isPutAway } from '../duplicates/apart.ts';
import { belowAmong } from '../duplicates/below.ts';
import { withClustersOf } from '../duplicates/bootstraps.ts';
import { installedAmong } from '../duplicates/chart-folders.ts';
import { crossedRoots } from '../duplicates/crossed-roots.ts';
import { labelOf, ownerOf } from '../duplicates/deployments.ts';
import { handoversBetween, type Handover } from '../duplicates/handovers.ts';
import { hasPlainName, homeOf, type Surroundings } from '../duplicates/identity.ts';
import { foldersAround } from '../duplicates/layout.ts';
import { stayersAmong, type Stayer } from '../duplicates/left-behind.ts';
import type { Manifest } from '../duplicates/manifest.ts';
import { compareIdentities, identityKey, keyInCluster, mayBeSame, type Move } from '../duplicates/moves.ts';
import { newlyDeployed } from '../duplicates/newly-deployed.ts';
import {
  isInSource,
  isOfSet,
  prunableAmong,
  prunedOf,
  redirectionOf,
  takenFrom,
  type Pruned,
  type Redirection,
} from '../duplicates/prune.ts';
import { releasesIn, renamedReleases, uninstalled } from '../duplicates/releases.ts';
import { openSetsBetween } from '../duplicates/resource-sets.ts';
import { readElsewhere, revisedAmong } from '../duplicates/revisions.ts';
import { isManaged } from '../duplicates/managed.ts';
import { narrowedSets } from '../duplicates/sets.ts';
import { standingIn, type Standing } from '../duplicates/standing.ts';
import { unaccountedFor } from '../duplicates/unaccounted.ts';
import { changedAmong } from '../duplicates/unread.ts';
import { isOfDatabase } from '../inventory/custom-kinds.ts';
import {
  droppedByItself,
  droppedByOne,
  droppedBySet,
  syncedFirst,
  takenOverBySet,
  type Leaving,
} from './dropped-objects.ts';
import { remadeAmong } from './remade-objects.ts';
import { valuesOf, type Scan } from './scan-manifests.ts';
import { abandonedIn, brokenAmong, type Stuck, stuckIn, withoutUnreached } from './stuck-owners.ts';
import { withOwners } from './taken-along.ts';
import {
  armedAmong,
  fewerIn,
  filesLeft,
  goneDependencies,
  goneTemplates,
  inChangedFiles,
  leftBrokenFiles,
  lostByNamesakes,
  mendedIn,
  recomputedAmong,
} from './unjudged-changes.ts';

/** One Application that deploys elsewhere, or something else, than before. */
export interface RedirectedApplication extends Move {
  readonly redirection: Redirection;
  readonly was: ApplicationTarget;
  readonly is: ApplicationTarget;
  /** Its new folder is not there. */
  readonly isStuck?: boolean;
}

export interface HandedOver extends Handover, Pruned {
  /** The new owner cannot sync, so it does not take the object over in time. */
  readonly isToStuck: boolean;
}

/** What becomes of a cluster when the later side is synced. */
export interface ManifestChanges {
  readonly moved: readonly Move[];
  readonly applications: readonly RedirectedApplication[];
  readonly pruned: readonly Pruned[];
  /** What goes from one owner to another, and nothing keeps until the other one has it. What holds data is among `pruned` too. */
  readonly handedOver: readonly HandedOver[];
  /** Owners whose new folder is not there: they delete nothing. */
  readonly stuck: readonly string[];
  /** What reads another branch, tag or commit than before. What that deletes is not judged. */
  readonly revised: readonly string[];
  /** Applications whose chart gets another release name. What that deletes is not judged either. */
  readonly renamedReleases: readonly string[];
  /** What holds data, is not where it was, and of which nothing else here tells. Somebody may delete it whom drctl does not follow. */
  readonly unaccounted: readonly Manifest[];
  /** Deployers that have left the repository and stay in the cluster, beside a new owner of their data. */
  readonly stayers: readonly Stayer[];
  /** Templates that are gone from a chart, and that made something with data: `charts/shop/templates/pvc.yaml (PersistentVolumeClaim)`. Dependencies too. */
  readonly templates: readonly string[];
  /** What drctl does not read, and is gone or deployed in another way (unread.ts). */
  readonly unread: readonly string[];
  /** Owners that can be built again, go on, or begin to prune or force. What left their folders before the earlier revision is not known here. */
  readonly mended: readonly string[];
  /** What holds data and whose file is gone or changed, below an owner that cannot sync. Its own owner may well go on. */
  readonly waiting: readonly Manifest[];
  /** Custom resources that get another owner. What their operator deletes with them is not known. */
  readonly operated: readonly Manifest[];
  /** Data that changes under `force`, where drctl cannot tell whether the cluster takes the change. */
  readonly forced: readonly Manifest[];
}

export async function compareScans(earlier: Scan, later: Scan, surroundings: Surroundings): Promise<ManifestChanges> {
  const standing = standingIn(
    withClustersOf(earlier.manifests, later.manifests),
    withClustersOf(later.manifests, earlier.manifests),
  );
  const sets = openSetsBetween(standing.before, standing.after);
  const crossed = crossedRoots(standing.before, later.manifests);
  const hidden = new Set([...sets.hidden, ...crossed.hidden, ...readElsewhere(standing.before, standing.after)]);
  const { recomputed, ...known } = certainOf(
    await judgedChanges(earlier, later, standing, surroundings),
    hidden,
    standing,
  );
  const told = [
    ...[...known.pruned, ...known.handedOver].map(({ manifest }) => manifest),
    ...known.stayers.map(({ deployer }) => deployer),
    ...known.waiting,
  ];
  const unaccounted = unaccountedFor(standing, told, known.stuck.has, surroundings);
  const named = new Set(
    [...told, ...[...known.applications, ...known.moved].map((one) => one.before)].map(
      ({ kind, name }) => `${kind} ${name}`,
    ),
  );
  const lost = lostByNamesakes(earlier, later).filter(({ kind, name }) => !named.has(`${kind} ${name}`));
  return {
    ...known,
    stuck: withoutUnreached(known.stuck.labels, earlier, later),
    unaccounted: [
      ...crossed.changed,
      ...lost,
      ...unaccounted,
      ...recomputed,
      ...sets.changed,
      ...narrowedSets(standing.before, standing.after),
    ],
  };
}

type Judged = Omit<ManifestChanges, 'unaccounted' | 'stuck'> & {
  readonly stuck: Stuck;
  readonly recomputed: readonly Manifest[];
};

/** What drctl can no longer compute may still be there: an object of a set with another template or of another source, or one whose new name has a variable. */
function certainOf(known: Judged, hidden: ReadonlySet<Manifest>, { before }: Standing): Judged {
  const renamed = known.moved.filter(({ after }) => isManaged(after.owner) && !hasPlainName(after));
  const open = new Set([...hidden, ...renamed.map((one) => one.before)]);
  const below = belowAmong(before);
  for (const one of open) for (const next of below(one)) open.add(next);
  // what prunes itself is listed as a copy that has an owner
  const placeOf = ({ file, ordinal }: Manifest): string => `${file}\0${ordinal}`;
  const places = new Set([...hidden].filter(({ deploysItself }) => deploysItself).map(placeOf));
  return {
    ...known,
    moved: known.moved.filter((one) => !open.has(one.before)),
    pruned: known.pruned.filter(({ manifest }) => !open.has(manifest) && !places.has(placeOf(manifest))),
  };
}

async function judgedChanges(
  earlier: Scan,
  later: Scan,
  standing: Standing,
  surroundings: Surroundings,
): Promise<Judged> {
  const before = { ...earlier, manifests: standing.before };
  const after = { ...later, manifests: standing.after };
  const [isDeployed, isInstalled] = [prunableAmong(before.manifests), installedAmong(before.manifests)];
  const isPrunable = (one: Manifest): boolean =>
    isDeployed(one) || (one.unrendered !== undefined && hasPlainName(one) && isInstalled(one.unrendered.folder));
  const found = compareIdentities(before.manifests, after.manifests, surroundings);
  const moved = found.moved.filter((one) => isPrunable(one.before));
  const unused = archivedAmong(found.removed, before.manifests, isPrunable);
  const broken = brokenAmong(found.removed, earlier, later);
  const isAbandoned = await abandonedIn(earlier, later);
  const added = newlyDeployed(found.removed, standing, surroundings);
  const removed = found.removed.filter(
    (one) => isPrunable(one) && ![unused, broken, added].some((set) => set.has(one)),
  );
  const applications = redirected(found.kept, surroundings);
  const leaving = [
    ...leavingObjects(applications, before, after, surroundings),
    ...droppedByOne(before, after, surroundings, isPrunable),
    ...droppedBySet(before, after),
    ...takenOverBySet(before, after, surroundings),
    ...droppedByItself(earlier, later),
    ...(await syncedFirst(before, after)),
  ];
  const gone = [...moved.map((one) => one.before), ...removed];
  const handovers = handoversBetween(before.manifests, after.manifests, surroundings, isPrunable);
  const values = await valuesOf([...gone, ...[...leaving, ...handovers].map(({ manifest }) => manifest)], before);
  const stuck = await stuckIn(earlier, later, broken);
  const handedOver = handovers
    .filter(({ from }) => !stuck.has(from))
    .map((one) => handedOverOf(one, values.get(one.manifest), stuck));
  const remade = await remadeAmong(found.kept, before, after);
  const files = await filesLeft(gone, later);
  const orChart = fewerIn(chartsIn(later), chartsIn(earlier)).length > 0 ? ', unless a new chart makes it' : '';
  const whyGone = (one: Manifest): string =>
    `${standing.isLeftBehind(one) ? LEFT_BEHIND : files.has(one.file) ? NOT_DEPLOYED : GONE}${isOfChartIn(later, one) ? OR_OWN_CHART : orChart}`;
  const told = new Set([...gone, ...handedOver.map(({ manifest }) => manifest)]);
  const isStuck = (one: Manifest): boolean => stuck.has(one.owner) || isAbandoned(one);
  return {
    moved: moved.filter(({ before: one }) => !isStuck(one)),
    applications: applications.map((one) => ({ ...one, isStuck: stuck.labels.includes(labelOf(one.after)) })),
    stuck,
    revised: revisedAmong(found.kept),
    renamedReleases: renamedReleases(found.kept),
    stayers: stayersAmong(before.manifests, after.manifests, found.kept, isPrunable),
    templates: [...(await goneTemplates(earlier, later)), ...(await goneDependencies(earlier, later))],
    mended: [...mendedIn(earlier, later), ...armedAmong(found.kept)],
    operated: handedOver.filter(isOperated).map(({ manifest }) => manifest),
    forced: remade.doubted.filter((one) => !isStuck(one)),
    waiting: await waitingAmong(gone.filter(isStuck), broken, earlier, later),
    recomputed: recomputedAmong(found.kept),
    unread: [...new Set([...fewerIn(earlier.fetched, later.fetched), ...changedAmong(earlier.unread, later.unread)])],
    handedOver: handedOver.filter(({ guard }) => guard === undefined),
    pruned: await withOwners(
      before,
      [
        // an object without data is made again as it was
        ...handedOver.filter(({ takes }) => takes !== undefined),
        ...moved.map((one) => prunedOf(one.before, values.get(one.before), mayBeSame(one) ? PERHAPS_MOVED : MOVED)),
        ...removed.map((one) => prunedOf(one, values.get(one), found.elsewhere.has(one) ? ELSEWHERE : whyGone(one))),
        ...uninstalled(found.kept.filter((one) => isManaged(one.before.owner))),
        ...remade.pruned,
        ...leaving
          .filter(({ manifest }) => !told.has(manifest) && hasPlainName(manifest))
          .map((one) =>
            prunedOf(one.manifest, values.get(one.manifest), `${one.because}${orChart}`, one.isOwnerDeleted),
          ),
      ].filter(({ manifest }) => !isStuck(manifest)),
      new Set([...handovers, ...leaving].map(({ manifest }) => manifest)),
    ),
  };
}

/** Data that is gone, and whose owner seems unable to sync. */
async function waitingAmong(
  gone: readonly Manifest[],
  broken: ReadonlySet<Manifest>,
  earlier: Scan,
  later: Scan,
): Promise<Manifest[]> {
  const isData = (one: Manifest): boolean => takenFrom(one) !== undefined || one.installs !== undefined;
  return [
    ...(await inChangedFiles(gone.filter(isData), earlier, later)),
    ...(await leftBrokenFiles([...broken].filter(isData), earlier, later)),
  ];
}

/** An owner in an archive was in no cluster, and neither was what only it deployed. */
function archivedAmong(
  removed: readonly Manifest[],
  all: readonly Manifest[],
  isPrunable: (one: Manifest) => boolean,
): Set<Manifest> {
  const below = belowAmong(all);
  const unused = new Set(removed.filter((one) => !isPrunable(one) && isPutAway(one)));
  for (const one of unused) for (const next of below(one)) unused.add(next);
  return unused;
}

function handedOverOf(one: Handover, value: unknown, stuck: Stuck): HandedOver {
  const { manifest, from, to, isOwnerDeleted } = one;
  const isToStuck = stuck.has(to);
  const because = `it goes to ${to.label}, ${isToStuck ? 'which cannot sync' : `and ${from.label} can delete it first`}`;
  return { ...one, ...prunedOf(manifest, value, because, isOwnerDeleted), isToStuck };
}

function isOperated({ manifest: { apiVersion, kind }, takes, guard }: Pruned): boolean {
  return takes === undefined && guard === undefined && isOfDatabase(apiVersion, kind);
}

function isOfChartIn({ unrendered }: Scan, one: Manifest): boolean {
  return one.unrendered !== undefined && unrendered.some(({ folder }) => folder === one.unrendered?.folder);
}

/** What they make is not known here. */
function chartsIn({ unrendered, manifests, fetched }: Scan): string[] {
  const releases = releasesIn(manifests).map((one) => JSON.stringify(one.made));
  return [...unrendered.map(({ folder }) => folder), ...releases, ...fetched];
}

const NOT_DEPLOYED = 'nothing deploys it any more';
const ELSEWHERE = 'it goes to another cluster, and its data does not go with it';
const OR_OWN_CHART = ', unless its chart makes it in another way';
const MOVED = 'it is known by another identity now';
const PERHAPS_MOVED = `${MOVED}, if its kind has a namespace`;
const GONE = 'its manifest is gone';
const LEFT_BEHIND = 'nothing deploys its manifest any more';

function redirected(kept: readonly Move[], surroundings: Surroundings): RedirectedApplication[] {
  const both = kept.filter(
    // of one in a template that is not rendered, only the name is known
    ({ before, after: one }) =>
      one.group === 'argoproj.io' &&
      one.kind === 'Application' &&
      one.name !== PATCHED_NAME &&
      before.deploys &&
      one.deploys,
  );
  return [...Map.groupBy(both, (one) => identityKey(one.after, surroundings)).values()].flatMap((moves) => {
    const targets = (side: 'before' | 'after'): Defined[] =>
      eachOnce(moves.map((one) => one[side])).map((one) => ({
        one,
        target: applicationTargetOf(one.deploys ?? {}),
      }));
    return changedDefinitions(targets('before'), targets('after'));
  });
}

/** One file may be reached in many ways. Of several Applications of one name, a set makes only the first (fact 77). */
function eachOnce(all: readonly Manifest[]): Manifest[] {
  const keyOf = (one: Manifest): string =>
    JSON.stringify([one.file, one.line, isOfSet(one) ? [one.madeBy, one.owner?.label] : one.deploys]);
  return [...Map.groupBy(all, keyOf).values()].flatMap((same) => same.slice(0, 1));
}

interface Defined {
  readonly one: Manifest;
  readonly target: ApplicationTarget;
}

/** One name may have several definitions. Those that stand on both sides are no change, whichever of them Argo CD keeps. */
function changedDefinitions(before: readonly Defined[], after: readonly Defined[]): RedirectedApplication[] {
  const without = (some: readonly Defined[], others: readonly Defined[]): readonly Defined[] =>
    some.filter(({ target }) => others.every((other) => redirectionOf(target, other.target) !== undefined));
  const [gone, added] = [without(before, after), without(after, before)];
  if (gone.length + added.length === 0) return [];
  const olds = gone.length > 0 ? gone : nearestTo(added, before).slice(0, 1);
  const news = added.length > 0 ? added : nearestTo(gone, after);
  // which of several old definitions takes its place is not known; what it deployed is listed as gone
  if (added.length === 0 && news.length > 1) return [];
  const successorsOf = ({ one }: Defined): readonly Defined[] => {
    const inPlace = news.filter((now) => now.one.file === one.file);
    return olds.length > 1 && inPlace.length > 0 ? inPlace : news;
  };
  return olds.flatMap((old) =>
    successorsOf(old).flatMap((now) => {
      const redirection = redirectionOf(old.target, now.target);
      return redirection ? [{ before: old.one, after: now.one, redirection, was: old.target, is: now.target }] : [];
    }),
  );
}

/** The definitions whose folders have most in common with that of the changed one: others may be of other environments. */
function nearestTo([changed]: readonly Defined[], all: readonly Defined[]): readonly Defined[] {
  const folders = foldersAround(changed?.one.file ?? '.');
  const shared = ({ one }: Defined): number =>
    foldersAround(one.file).filter((folder) => folders.includes(folder)).length;
  const most = Math.max(...all.map(shared));
  return all.filter((one) => shared(one) === most);
}

/** What an Application had from its old source and not from its new one: tracked under its name, and no longer wanted. */
function leavingObjects(
  applications: readonly RedirectedApplication[],
  before: Scan,
  after: Scan,
  surroundings: Surroundings,
): Leaving[] {
  // one Application has one cluster, whatever its folder is called
  const keyOf = (one: Manifest): string => keyInCluster(one, surroundings);
  return applications.flatMap(({ was, is, before: old, after: { name }, redirection }) => {
    const because = redirection.path
      ? `Application ${name} no longer reads ${sourcesText(was)}`
      : `Application ${name} has another destination`;
    const stays = new Set(after.manifests.filter((one) => isInSource(one.file, is)).map(keyOf));
    const unowned = before.manifests.filter(
      (one) => redirection.path && !isManaged(one.owner) && isInSource(one.file, was) && !stays.has(keyOf(one)),
    );
    // the old definition stands beside the new one, and so its objects still seem to have their owner
    const { label, cluster } = ownerOf(old);
    const isRedefined = after.manifests.some(
      (one) =>
        (one.cluster ?? one.owner?.cluster) === cluster &&
        one.kind === 'Application' &&
        one.name === name &&
        !redirectionOf(applicationTargetOf(one.deploys ?? {}), was),
    );
    const ownIn = ({ manifests }: Scan): Manifest[] =>
      manifests.filter(
        (one) => one.owner?.label === label && one.owner.cluster === cluster && homeOf(one) === homeOf(old),
      );
    const [earlier, later] = [before, after].map((scan) => Map.groupBy(isRedefined ? ownIn(scan) : [], keyOf));
    // what the new definition has as well is there once more
    const dropped = [...(earlier ?? [])].flatMap(([key, all]) =>
      (later?.get(key)?.length ?? 0) > all.length ? [] : all,
    );
    return [...unowned, ...dropped].map((manifest) => ({ manifest, because }));
  });
}
