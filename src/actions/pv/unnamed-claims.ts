import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { isOfDatabase as mayHaveVolumes } from '../../inventory/custom-kinds.ts';
import { isReleasedSince, recentSnapshots } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf, namesOfVolume } from '../../inventory/volume-handle.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { choicesIn } from '../../inventory/choices.ts';
import { isOfDatabase } from './wanted-claims.ts';

interface Named {
  /** All claims of the step. */
  readonly all: readonly ExpectedClaim[];
  readonly survey: Survey;
  readonly databases: readonly KubeObject[];
}

/** What a person has given up, and which old volumes of the namespace nothing uses: the data may be there, under an earlier name. */
export function givenUpText(matches: readonly Match[]): { readonly lost?: string } {
  const lost = matches.filter(({ own, problems }) => !own || problems.some(({ code }) => code === 'no-volume'));
  const [first] = lost;
  if (!first) return {};
  const more = lost.length === 1 ? '' : ` and ${counted(lost.length - 1, 'more claim')}`;
  const [other] = first.unasked;
  const left = other
    ? `. Nothing asks for ${other.name}, an old volume of claim ${other.claim?.name ?? ''}: look what is on it`
    : '';
  return {
    lost: `What claim ${first.claim.namespace}/${first.claim.name}${more} had is given up: no old volume was found for ${lost.length === 1 ? 'it' : 'them'}${left}`,
  };
}

/** A slip in a name would leave the choice to drctl. One that another step awaits has a volume here. */
export function unheardChoices(namespace: string, { all, databases, survey }: Named, { choices }: Situation): string[] {
  const known = new Set([
    ...all.map(({ name }) => name),
    ...databases.map(({ metadata }) => metadata.name),
    ...survey.volumes.flatMap(({ claim }) => (claim ? claim.name : [])),
  ]);
  return Object.keys(choicesIn(namespace, choices)).filter((name) => !known.has(name));
}

/** A choice for a claim that has a volume, and that this step does not have. Only another step could follow it. */
export function unfollowedText(namespace: string, { all, databases, survey }: Named, { choices }: Situation): string[] {
  const known = new Set([...all, ...databases.map(({ metadata }) => metadata)].map(({ name }) => name));
  const waiting = survey.volumes.filter(({ phase }) => phase !== 'Bound');
  return Object.entries(choicesIn(namespace, choices))
    .filter(([name, chosen]) => !known.has(name) && waiting.some((pv) => namesOfVolume(pv).includes(chosen)))
    .map(
      ([name]) =>
        `This step does not follow --choose ${namespace}/${name}: that is none of its claims. If no other step has it, abort this run, and run namespace-deleted with that choice`,
    );
}

/** The stop for those choices. */
export function wrongChoice(namespace: string, unheard: readonly string[], { all }: Named): Planned {
  const some = all.slice(0, 5).map(({ name }) => name);
  return {
    effect: 'blocked',
    because: `--choose names ${unheard.join(', ')}: no step awaits such a claim, and no PersistentVolume is for one`,
    next: [
      `take that back: ${unheard.map((claim) => `--choose ${namespace}/${claim}=`).join(' ')}`,
      ...(some.length === 0
        ? []
        : [
            `say one of these claims: ${some.join(', ')}${all.length > some.length ? ` and ${all.length - some.length} more` : ''}`,
          ]),
      'if the name is right, add a manifest of that claim, and resume with --accept-definition --because "…"',
    ],
  };
}

/** So many still make a command that a person can read. */
const CHOICES = 12;

/** A database's operator makes its claims by itself: no manifest names them, but their volumes do. */
export function waitingText(
  { volumes, strayed = [], cloud, claims }: Survey,
  databases: readonly KubeObject[],
): string {
  const tagged = new Map(cloud?.volumes.map((disk) => [disk.id, claimIn(disk)]));
  const waiting = [...volumes, ...strayed.filter(({ claim }) => !claim)].flatMap((pv) => {
    const { name, phase } = pv;
    const madeFor = tagged.get(ec2VolumeIdOf(pv.handle) ?? '');
    // somebody may have looked into the disk of a database through another claim, which its operator does not know
    const claim = madeFor && isOfDatabase(madeFor.name, databases) ? madeFor : (pv.claim ?? madeFor);
    return claim && phase !== 'Bound' ? [{ name, claim }] : [];
  });
  const names = [...new Set(waiting.map(({ claim }) => claim.name))];
  // a choice does not say how the disk was used
  const bare = [...new Set([...tagged.values()].flatMap((claim) => claim?.name ?? []))].toSorted();
  const bound = claims.flatMap(({ name, phase }) => (phase === 'Bound' ? name : []));
  const leaving = claims.flatMap(({ name, terminating }) => (terminating ? name : []));
  const going = leaving.length === 0 ? '' : `. Being deleted, and gone once no pod uses it: ${someOf(leaving)}`;
  if (names.length === 0 && databases.length === 0 && bound.length > 0 && bare.every((name) => bound.includes(name)))
    return `these claims are Bound, and no manifest has them: ${someOf(bound)}${going}. Save them among the manifests, and resume with --accept-definition and --because: kubectl -n ${claims[0]?.namespace ?? ''} get pvc -o yaml`;
  if (names.length === 0 && bare.some((name) => isOfDatabase(name, databases)))
    return `the tags of disks name ${someOf(bare)}, and drctl cannot tell which disks the database had last. Say it for each claim: --choose NAMESPACE/CLAIM=VOLUME`;
  if (names.length === 0 && bare.length > 0)
    return `the tags of disks name ${someOf(bare)}: ${ADD_MANIFESTS}. If the workload was renamed, give each claim its NEW name, and add --choose NAMESPACE/CLAIM=VOLUME for it`;
  if (names.length === 0)
    return 'add a manifest of each claim, or name a free volume for it: --choose NAMESPACE/CLAIM=VOLUME';
  const [database] = databases;
  if (database && !names.some((name) => isOfDatabase(name, databases)))
    return `volumes wait for ${someOf(names.toSorted())}, and ${database.kind} ${database.metadata.name} uses no claims of such names. If it had another name, give it that name back in the manifests. Or say which of its claims gets which volume, for all members, since one may lack the newest data: --choose NAMESPACE/CLAIM=VOLUME`;
  // of two volumes for one claim, a command that is copied must not choose one
  if (names.length < waiting.length || names.length > CHOICES)
    return `volumes wait for these. Add a manifest of each, or name them in the step: claims: [${names.toSorted().join(', ')}]`;
  const choices = waiting.map(({ name, claim }) => `--choose ${claim.namespace}/${claim.name}=${name}`);
  return `volumes wait for claims that no manifest has. If the workload was renamed, add a manifest of each new claim, and use the new names. A choice skips the checks of age, so look at them first. If each is right: ${choices.toSorted().join(' ')}`;
}

/** Only snapshots are left of claims that no manifest has. The operator that made these claims would start on empty disks. */
export function blockedByCopies(
  namespace: string,
  snapshots: readonly CloudSnapshot[],
  databases: readonly KubeObject[],
  situation: Situation,
): Planned | undefined {
  const recent = recentSnapshots(snapshots, Date.parse(situation.impactAt ?? ''));
  const names = [...new Set(recent.flatMap((one) => claimIn(one)?.name ?? []))].toSorted();
  const means = 'If none of these claims is needed';
  const guard: Guard = { name: 'copies', object: namespace, evidence: digestOf(names), overridable: true, means };
  if (names.length === 0 || isOverridden(guard, situation)) return undefined;
  return {
    effect: 'blocked',
    because: `no manifest has a claim of ${namespace}, and snapshots are left of ${someOf(names)}. What makes these claims would start empty`,
    next: [ADD_MANIFESTS],
    guards: [guard],
    // an earlier ebs/restore knows the claims of these operators, and makes their disks
    ...(!names.every((name) => isOfDatabase(name, databases)) && { lasting: true }),
  };
}

const ADD_MANIFESTS =
  'add a manifest of each claim, with its accessModes and storageClassName. A raw disk also needs volumeMode: Block, or it is formatted. Then resume with --accept-definition --because "…"';

function someOf(names: readonly string[]): string {
  return `${names.slice(0, CHOICES).join(', ')}${names.length > CHOICES ? ' and more' : ''}`;
}

/** Claims that a program had made, or members that Git no longer has: their volumes wait, and the step leaves them where they are. */
export function unnamedText(
  namespace: string,
  { all, survey }: Pick<Named, 'all' | 'survey'>,
  { impactAt }: Situation,
  isLeft: (claim: string) => boolean,
): string | undefined {
  if (impactAt === undefined) return undefined;
  const known = new Set([...all, ...survey.claims].map(({ name }) => name));
  const chosen = new Set(all.flatMap((one) => one.chosen ?? []));
  const disks = survey.cloud && new Set(survey.cloud.volumes.map(({ id }) => id));
  const left = survey.volumes.flatMap((pv) => {
    const { name, claim, phase } = pv;
    const id = ec2VolumeIdOf(pv.handle);
    if (chosen.has(name) || chosen.has(id ?? pv.handle ?? '')) return [];
    const isGone = id !== undefined && disks?.has(id) === false;
    const waits =
      !isGone && phase === 'Released' && isReleasedSince(pv, { since: impactAt, now: Date.parse(impactAt) });
    return waits && claim?.namespace === namespace && !known.has(claim.name) && !isLeft(claim.name)
      ? [{ name, claim: `${namespace}/${claim.name}` }]
      : [];
  });
  if (left.length === 0) return undefined;
  const more = left.length > 3 ? ` and ${left.length - 3} more` : '';
  const names = left.slice(0, 3).map(({ claim }) => claim);
  const lead = `no manifest names ${names.join(', ')}${more}, whose ${left.length === 1 ? 'volume waits' : 'volumes wait'}`;
  const choices = left.map(({ claim, name }) => `--choose ${claim}=${name}`);
  // of two volumes for one claim, a command that is copied must not choose one
  const isClear = new Set(left.map(({ claim }) => claim)).size === left.length;
  if (left.length > 1 && left.length <= CHOICES && isClear)
    return `${lead}: to bring them back, run this with ${choices.join(' ')}`;
  const better = left.length > 1 ? 'add a manifest of each claim. Or, ' : '';
  return `${lead}: ${better}to bring one back, run this with ${choices[0] ?? ''}`;
}

/** An operator often finds its claims by their labels. Only a manifest of the claim, or a rule for that operator, tells them. */
export function unlabelledText(matches: readonly Match[], manifests: readonly KubeObject[]): string | undefined {
  const unknown = manifests.filter((one) => mayHaveVolumes(one.apiVersion, one.kind) && !operatorOf(one));
  const [text] = matches.flatMap(({ claim, live }) => {
    if (live || claim.chosen === undefined || Object.keys(claim.labels ?? {}).length > 0) return [];
    const owner = unknown.find(({ metadata }) => `-${claim.name}-`.includes(`-${metadata.name}-`));
    return owner
      ? `Claim ${claim.name} gets no labels, and drctl does not know the operator of ${owner.kind} ${owner.metadata.name}. If that operator finds its claims by labels, it starts EMPTY. To prevent that, first add a manifest of each claim, with its labels`
      : [];
  });
  return text;
}
