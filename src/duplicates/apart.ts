import { basename, dirname } from 'node:path/posix';
import { alikeAmong, folderOf, TWINS } from './alike.ts';
import { isJsonObject } from '../model/json.ts';
import { applicationTargetOf, isFilledAlike, isOwnCluster, sameTarget, type ApplicationTarget } from './application.ts';
import { firstOwnerOf, ownersAmong, stepsAbove } from './chain.ts';
import { meetingInCharts, unownedText } from './installed-charts.ts';
import { labelOf } from './deployments.ts';
import type { Collision } from './find.ts';
import { isArgoObject } from './identity.ts';
import { takenRootsAmong } from './live-roots.ts';
import type { Manifest, Unrendered } from './manifest.ts';
import { oldBootstrapAmong } from './old-bootstrap.ts';
import { isManaged } from './managed.ts';
import { sourceOf } from './rivals.ts';
import { mayBeLeftOut } from './templates.ts';
import { unusedAmong } from './unused-overlays.ts';

/** Folders whose members are each for another cluster or environment. */
const PARENTS = /^(?:overlays|clusters|environments?|envs?|stages|rings|regions)$/;
const ENVIRONMENT =
  /^(?:dev|development|test|testing|qa|uat|ci|demo|stg|stag(?:e|ing)?|pre-?prod|prd|prod|production|live|main|local|sbox|sandbox)(?:$|[-_.\d])/;
/** Kept to be read or tried out, not to be applied. */
const PUT_AWAY =
  /(?:^|\/)(?:\.[^/.][^/]*|_?(?:archived?|disabled)|[^/]+\.(?:bak|old|disabled)|testdata|_*fixtures_*)\//;
const TO_READ =
  /(?:^|\/)(?:docs?|documentation|examples?(?:[-_][^/]+)?|samples?|experimental|hack|scratch|drafts?|wip|playground|local(?:-(?:dev|env|stack))?|tests)\//;

/** Up to a folder that is named as a version. */
const VERSION = /^(?:.*\/)?(?:[\w-]+-)?v?\d+\.\d+[^/]*(?=\/)/;

/** Only at the end of the name: `patch-manager.yaml` is the manifest of a program. */
const PATCH = /(?:^|[/._-])patch\.(?:ya?ml|json)$/;

/** Up to the folder of one cluster. */
const CLUSTER = /^(?:.*\/)?clusters\/[^/]+(?=\/)/;

export type WhyApart = (collision: Collision) => string | undefined;

/**
 * Tells why manifests of one identity may never meet in a cluster, as a sentence; undefined where nothing speaks for it. It is a
 * doubt only where nobody in the input deploys one of them: of the others it is known where they go.
 */
export function apartIn(
  collisions: readonly Collision[],
  manifests: readonly Manifest[],
  charts: readonly Unrendered[],
): WhyApart {
  const deployed = manifests.reduce((count, { owner }) => count + (isManaged(owner) ? 1 : 0), 0);
  const isMostlyDeployed = 2 * deployed > manifests.length;
  const alikeIn = alikeAmong(collisions);
  const inCommon = new Map<string, number>();
  for (const collision of collisions) {
    const pair = pairOf(collision);
    if (pair !== undefined) inCommon.set(pair, (inCommon.get(pair) ?? 0) + 1);
  }
  const deployedBy = new Set(
    manifests.flatMap((one) =>
      one.kind === 'Kustomization' && one.name !== 'flux-system' ? [`${one.owner?.label}\0${labelOf(one)}`] : [],
    ),
  );
  const ownerOf = ownersAmong(manifests);
  const isTakenRoot = takenRootsAmong(manifests);
  const meetInChart = meetingInCharts(manifests, isKeptToRead);
  const whyUnused = unusedAmong(manifests);
  const whyOldBootstrap = oldBootstrapAmong(manifests);
  const alikeByName = alikeAmong(collisions.filter((one) => one.manifests.every(({ owner }) => !isManaged(owner))));
  const whyItself = (collision: Collision): string | undefined => {
    if (isArgoObject(collision) && /[A-Z_]/.test(collision.name) && collision.manifests.every(({ owner }) => !owner))
      return 'Kubernetes takes no such name: these may be templates';
    if (collision.name.includes('<') && collision.manifests.every(({ owner }) => !isManaged(owner)))
      return 'Kubernetes takes no such name: these may be templates';
    if (mayBeLeftOut(collision.manifests)) return 'a condition of the chart may leave one out';
    if (collision.manifests.every(({ isNamedByValues }) => isNamedByValues))
      return 'the chart makes Applications: its values may give them other names, and other clusters';
    if (meetInChart(collision.manifests)) return undefined;
    const loose = collision.manifests.filter(({ owner }) => !isManaged(owner));
    const managed = collision.manifests.filter(({ owner }) => isManaged(owner));
    // one more manifest that nobody deploys takes nothing away from two that are deployed
    if (loose.length === 0 || managed.length > 1) return replacedIn(managed, deployedBy);
    // the one that is deployed is there only if the other one is
    const firsts = new Set(loose.map((one) => firstOwnerOf(one, ownerOf)));
    if (managed.some((one) => firsts.has(firstOwnerOf(one, ownerOf)))) return undefined;
    const applied = collision.manifests.filter((one) => isManaged(one.owner) || !isPutAway(one));
    const away = loose.find(isPutAway);
    if (away && applied.length < 2) return `${dirname(away.file)} may hold what is not applied`;
    const beside = loose.find((one) => isBesideChart(one, charts));
    if (beside && applied.length < 3) return `Helm does not read ${beside.file}, and nothing here deploys it`;
    const patch = loose.find(({ file, owner }) => !owner && PATCH.test(file));
    if (patch && applied.length < 3 && !isArgoObject(collision))
      return `${patch.file} is named as a patch, and may not be applied by itself`;
    const unnamed = loose.find(({ owner }) => owner?.isLeftOut);
    if (unnamed) return leftOutText(unnamed);
    const unused = whyUnused(loose);
    if (unused !== undefined) return unused;
    const versions = new Set(loose.map(({ file }) => VERSION.exec(file)?.[0]));
    if (
      managed.length === 0 &&
      !versions.has(undefined) &&
      versions.size === new Set(loose.map(sourceOf)).size &&
      versions.size > 1
    )
      return `${[...versions].slice(0, 2).join(' and ')} may be versions of one thing, of which a cluster gets one`;
    const [one, other] = sidesOf({ ...collision, manifests: applied }) ?? [];
    if (one !== undefined) return `${one} and ${other} may be for two clusters: --root DIR for each keeps them apart`;
    const pair = pairOf(collision);
    if (pair !== undefined && (inCommon.get(pair) ?? 0) >= TWINS)
      return `${pair} have ${inCommon.get(pair)} names in common: they may be two versions of one thing`;
    const isLoose = loose.length === collision.manifests.length;
    const others = isArgoObject(collision) ? undefined : alikeIn(applied);
    const alike = isLoose ? (versionsIn(applied, alikeByName) ?? others) : undefined;
    if (alike !== undefined) return alike;
    const left = isLoose ? loose.find((manifest) => !isArgoObject(manifest)) : loose[0];
    return left && (isMostlyDeployed || !isLoose) && !isTakenRoot(collision.manifests)
      ? unownedText(left, charts)
      : undefined;
  };
  return (collision) =>
    whyItself(collision) ?? whyOldBootstrap(collision.manifests) ?? whyAbove(collision, ownerOf, alikeByName);
}

/** By the owners through which the manifests reach the cluster. */
function whyAbove(
  collision: Collision,
  ownerOf: ReturnType<typeof ownersAmong>,
  alikeIn: (manifests: readonly Manifest[]) => string | undefined,
): string | undefined {
  const firsts = collision.manifests.map((one) => firstOwnerOf(one, ownerOf));
  return (
    leftOutAbove(firsts) ??
    (isArgoObject(collision) ? undefined : keptToReadAbove(firsts)) ??
    whyOwners(collision, stepsAbove(collision.manifests, ownerOf), alikeIn) ??
    oneForEachCluster(firsts) ??
    overlaysOfEnvironments(firsts)
  );
}

/** Helm reads no manifest that lies beside `Chart.yaml`. A person applies it, once, and nobody prunes it. */
export function isBesideChart({ file, owner, unrendered }: Manifest, charts: readonly Unrendered[]): boolean {
  return !owner && !unrendered && charts.some(({ folder }) => folder === dirname(file));
}

function leftOutText(one: Manifest): string {
  return `No kustomization takes up ${folderOf(one)}, though others beside it are. It may be in no cluster`;
}

/** `firsts` are where the way of each manifest begins. Two that are in use still meet. */
function leftOutAbove(firsts: readonly Manifest[]): string | undefined {
  const off = firsts.filter(({ deploys, owner }) => deploys && owner?.isLeftOut);
  return off[0] && firsts.length - off.length < 2 && new Set(firsts).size > 1 ? leftOutText(off[0]) : undefined;
}

/** The same for a way that begins in an archive or among examples, beside one that does not. */
function keptToReadAbove(firsts: readonly Manifest[]): string | undefined {
  const off = firsts.filter(({ deploys, owner, file }) => deploys && !isManaged(owner) && isKeptToRead(file));
  return off[0] && firsts.length - off.length === 1
    ? `${dirname(off[0].file)} may hold what is not applied`
    : undefined;
}

/** What an owner makes is in a cluster only if the owner is. `steps` lead from the direct owners up to the first ones. */
function whyOwners(
  collision: Collision,
  steps: readonly (readonly Manifest[])[],
  alikeIn: (manifests: readonly Manifest[]) => string | undefined,
): string | undefined {
  // two Applications of one name are the collision that deletes most: one Argo CD may read both
  const above = isArgoObject(collision)
    ? []
    : steps.filter((owners) => owners.every(({ kind, deploys }) => deploys && kind !== collision.kind));
  return [
    ...steps.map((owners) => versionsIn(owners, alikeIn)),
    ...above.map(oneDefinedTwice),
    ...above.slice(1).slice(-1).map(rootsOfEnvironments),
  ].find((why) => why !== undefined);
}

/**
 * Each manifest begins at an Application of its own that somebody applies by hand. These deploy to the cluster of their Argo CD, and
 * are in the folders of different clusters. Where they have one name, different environments are enough. A cluster gets one of them.
 */
function oneForEachCluster(firsts: readonly Manifest[]): string | undefined {
  const [first, second] = firsts;
  if (!first || !second || new Set(firsts).size < firsts.length) return undefined;
  if (!firsts.every((one) => targetOf(one) && one.kind === first.kind && !isManaged(one.owner) && !isElsewhere(one)))
    return undefined;
  const isOwn = (sides: readonly (string | undefined)[]): boolean =>
    !sides.includes(undefined) && new Set(sides).size === firsts.length;
  if (firsts.some(({ name }) => name !== first.name)) {
    const clusters = firsts.map(({ file }) => CLUSTER.exec(file)?.[0]);
    return isOwn(clusters)
      ? `They begin at ${first.kind}s in ${clusters.join(' and ')}, which nobody here deploys. Each cluster may have its own Argo CD`
      : undefined;
  }
  const targets = firsts.flatMap((one) => targetOf(one) ?? []);
  const isOnePlace = new Set(targets.map(({ destination }) => destination.namespace)).size === 1;
  const isParted = isOwn(firsts.map((one) => memberIn(folderOf(one))));
  if (!isParted && !(isOnePlace && isOwn(firsts.map(environmentOf)))) return undefined;
  const [one, other] = [first, second].map((each) => (first.file === second.file ? folderOf(each) : each.file));
  return `${one} and ${other} each begin with an ${first.kind} ${first.name} that nobody here deploys. A cluster may get only one of them`;
}

/** Each manifest begins at a set in the overlay of another environment, which nobody here deploys, and stays in the cluster of its Argo CD. */
function overlaysOfEnvironments(firsts: readonly Manifest[]): string | undefined {
  if (!firsts.every((one) => one.kind === 'ApplicationSet' && one.owner?.tool === 'kustomize' && !isElsewhere(one)))
    return undefined;
  const overlays = firsts.map((one) => memberIn(folderOf(one)) ?? '');
  const stages = new Set(
    overlays.map((one) =>
      basename(one)
        .split(/[-_]/)
        .find((word) => ENVIRONMENT.test(word)),
    ),
  );
  return stages.size === firsts.length && !stages.has(undefined)
    ? `They begin in ${overlays.join(' and ')}, which may be for different clusters: --root DIR for each keeps them apart`
    : undefined;
}

/** `clusters/eu` of `clusters/eu/argocd`. */
function memberIn(folder: string): string | undefined {
  const names = folder.split('/');
  const at = names.findLastIndex((name, index) => index < names.length - 1 && PARENTS.test(name));
  return at < 0 ? undefined : names.slice(0, at + 2).join('/');
}

/** `envs/prod` of `envs/prod/shop`, and `shop/prod` of `shop/prod/db`. */
export function environmentFolderOf(folder: string): string | undefined {
  const names = folder.split('/');
  const at = names.findLastIndex((name) => ENVIRONMENT.test(name));
  return memberIn(folder) ?? (at < 0 ? undefined : names.slice(0, at + 1).join('/'));
}

/** The environment that both the path of an Application's file and its source name: by its path, its revision or its files of values. */
function environmentOf(one: Manifest): string | undefined {
  const wordsOf = (path: string): string[] => path.split(/[^a-z\d]+/).filter((word) => ENVIRONMENT.test(word));
  const values = JSON.stringify(one.deploys ?? {}).match(/"valueFiles":\[[^\]]*/g) ?? [];
  const places = targetOf(one)?.sources.map(({ path, targetRevision }) => `${path}/${targetRevision}`) ?? [];
  const read = new Set([...places, ...values].flatMap(wordsOf));
  return wordsOf(one.file).findLast((word) => read.has(word));
}

/** A cluster has one of the definitions. That there are two is a finding of its own. */
function oneDefinedTwice(owners: readonly Manifest[]): string | undefined {
  const [label, ...others] = new Set(owners.map(labelOf));
  return others.length === 0 ? `They come from two definitions of ${label}. A cluster has one of them` : undefined;
}

/** Apps of apps that nobody deploys, one in the folder of each environment, each for the cluster of its own Argo CD. */
function rootsOfEnvironments(roots: readonly Manifest[]): string | undefined {
  if (!roots.every((one) => one.kind === 'Application' && !isManaged(one.owner) && !isElsewhere(one))) return undefined;
  const names = roots.flatMap(
    ({ file }) =>
      dirname(file)
        .split('/')
        .findLast((folder) => ENVIRONMENT.test(folder)) ?? [],
  );
  return new Set(names).size === roots.length
    ? `Each of ${names.join(', ')} has a root Application of its own, and may have its own Argo CD`
    : undefined;
}

/**
 * Applications and their sets that nobody deploys, in folders that are versions of one thing: a new cluster gets one of them. One
 * that names another cluster belongs to an Argo CD that has several, and may read all folders.
 */
function versionsIn(
  manifests: readonly Manifest[],
  alikeIn: (manifests: readonly Manifest[]) => string | undefined,
): string | undefined {
  const isOpen = manifests.every((one) => one.deploys && !isManaged(one.owner) && !isElsewhere(one));
  if (!isOpen) return undefined;
  const alike = alikeIn(manifests);
  if (alike !== undefined) return alike;
  const folders = new Set(manifests.map(folderOf));
  const [first, second] = folders;
  return folders.size === new Set(manifests.map(sourceOf)).size && deployTheSame(manifests)
    ? `${first} and ${second} deploy the same to the same place. They may be two versions of one thing`
    : undefined;
}

/** Each of two that begin the deployment of a cluster would do: a repository keeps the one that `flux bootstrap` wrote when another replaces it. */
function replacedIn(manifests: readonly Manifest[], deployedBy: ReadonlySet<string>): string | undefined {
  const [one, other] = new Set(manifests.map(({ owner }) => (owner?.begins === undefined ? '' : owner.label)));
  if (!one || !other) return undefined;
  // if one deploys the other and they read different folders, both are in the cluster
  const isPart = new Set(manifests.map(({ owner }) => owner?.begins)).size > 1;
  if (isPart && (deployedBy.has(`${one}\0${other}`) || deployedBy.has(`${other}\0${one}`))) return undefined;
  return `${one} and ${other} both begin the deployment of this cluster. One of them may have been replaced, and not be there any more`;
}

/**
 * The environments by which owners are named (`shop-dev`, `shop-prod`), where each has another one and none names a cluster: each may have an
 * Argo CD of its own.
 */
export function environmentsOf(manifests: readonly Manifest[]): readonly string[] {
  const owners = new Map(manifests.map(({ owner }) => [owner?.label ?? '', owner]));
  const [parent, ...others] = new Set([...owners.values()].map((one) => one?.parent));
  // what one owner deploys is in one cluster
  if (parent !== undefined && others.length === 0) return [];
  // and so is what Flux deploys from the folder of one cluster
  const [home, ...elsewhere] = new Set([...owners.values()].map((one) => (one?.tool === 'flux' ? one.home : '')));
  if (home && elsewhere.length === 0) return [];
  const names = [...owners].map(([label, owner]) =>
    isManaged(owner) && owner.server === ''
      ? label.split(/[^a-z\d]+/).find((word) => ENVIRONMENT.test(word))
      : undefined,
  );
  const known = new Set(names.filter((name) => name !== undefined));
  return known.size > 1 && known.size === names.length ? [...known] : [];
}

/** Whether its folder says that it is kept, and not applied. */
export function isPutAway({ file, deploys }: Manifest): boolean {
  return deploys ? isArchived(file) : isKeptToRead(file);
}

export function isArchived(file: string): boolean {
  return PUT_AWAY.test(file);
}

/** In a folder that is called an archive. Any other one that begins with a dot may be in use, as `.argocd/` is. */
export function isRetired(file: string): boolean {
  return /(?:^|\/)(?:[._]?(?:archived?|disabled)|[^/]+\.(?:bak|old|disabled))\//.test(file);
}

export function isOfEnvironment(file: string): boolean {
  return file.split('/').some((name) => PARENTS.test(name) || ENVIRONMENT.test(name));
}

/** In an archive, or among examples and tests. */
export function isKeptToRead(file: string): boolean {
  return isArchived(file) || TO_READ.test(file);
}

/** Two kustomizations that nobody in the input deploys. */
function pairOf({ manifests }: Collision): string | undefined {
  const labels = new Set(manifests.map(({ owner }) => (owner?.tool === 'kustomize' ? owner.label : '')));
  return labels.size === 2 && !labels.has('') ? [...labels].toSorted().join(' and ') : undefined;
}

/** The folders at which manifests part, where these are environments or clusters. */
function sidesOf(collision: Collision): readonly [string, string] | undefined {
  const { manifests } = collision;
  const isArgo = isArgoObject(collision);
  if (isArgo && manifests.some(isElsewhere)) return undefined;
  // one Argo CD often reads the folders of several teams, and of several environments
  const isPatched = new Set(manifests.map(sourceOf)).size === 1 || (isArgo && deployTheSame(manifests));
  const areBuilt = manifests.every(({ owner }) => owner?.tool === 'kustomize');
  const [first = [], ...others] = manifests.map((one) => folderOf(one).split('/'));
  for (const folders of others) {
    const beside = areBuilt ? (belowIn(first, folders) ?? belowIn(folders, first)) : undefined;
    if (beside) return beside;
    const at = folders.findIndex((folder, index) => folder !== first[index]);
    const [one, other] = [first[at], folders[at]];
    if (one === undefined || other === undefined) continue;
    const isParted =
      PARENTS.test(folders[at - 1] ?? '') ||
      (!isArgo && PARENTS.test(folders[at - 2] ?? '')) ||
      ((!isArgo || isPatched) && ENVIRONMENT.test(one) && ENVIRONMENT.test(other));
    if (isParted) return [first.slice(0, at + 1).join('/'), folders.slice(0, at + 1).join('/')];
  }
  return undefined;
}

/** `shop` and `shop/overlays/eu`: the first may be for another cluster, and not only the base of the second. */
function belowIn(outer: readonly string[], inner: readonly string[]): readonly [string, string] | undefined {
  const depth = outer.length;
  const isBelow = inner.length > depth + 1 && outer.every((folder, at) => inner[at] === folder);
  if (!isBelow || !PARENTS.test(inner[depth] ?? '')) return undefined;
  return [outer.join('/'), inner.slice(0, depth + 2).join('/')];
}

/** Definitions of one Application, or of one set, that put one folder into one place: for one Argo CD there would be no reason to write two. */
function deployTheSame([first, ...others]: readonly Manifest[]): boolean {
  const target = first && targetOf(first);
  return (
    target !== undefined &&
    others.every((one) => {
      const other = first && labelOf(one) === labelOf(first) && targetOf(one);
      return other && sameTarget(target, other) && isFilledAlike(target, first?.deploys, one.deploys);
    })
  );
}

function targetOf({ kind, deploys }: Manifest): ApplicationTarget | undefined {
  const spec = deploys?.['spec'];
  const template = kind === 'ApplicationSet' && isJsonObject(spec) ? spec['template'] : deploys;
  const isKnown = kind === 'Application' || kind === 'ApplicationSet';
  return isKnown && isJsonObject(template) ? applicationTargetOf(template) : undefined;
}

/** An Application for another cluster than that of its Argo CD: then one Argo CD has several, and may read all folders. */
function isElsewhere(one: Manifest): boolean {
  return !isOwnCluster(targetOf(one)?.destination.server ?? '');
}
