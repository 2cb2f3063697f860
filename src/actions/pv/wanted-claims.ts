import { z } from 'zod';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { dumpedClaimsIn } from '../../inventory/dumped-claims.ts';
import { usesIn } from '../../inventory/dumped-uses.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { namesPrimary, operatorOf } from '../../inventory/operators/index.ts';
import { choicesIn } from '../../inventory/choices.ts';
import { readManifests } from '../../inventory/manifests.ts';
import { withSaved } from '../../inventory/saved-volumes.ts';
import { agreedIn } from '../../inventory/several-dumps.ts';
import { claimNamesIn, setFactsOf } from '../../inventory/workloads.ts';
import type { Situation } from '../../model/action.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { expectedClaimsOf, scaledByOthersIn } from './expected-claims.ts';
import { furtherMembers } from './further-members.ts';

const count = z.int().min(1).max(10_000);

/** The input fields that say which claims a step is about. */
export const wantedInput = z.strictObject({
  namespace: z.string().min(1).describe('Where the claims live'),
  claims: z.array(z.string().min(1)).min(1).optional().describe('Claims by name'),
  statefulSets: z
    .record(z.string(), z.record(z.string(), count))
    .optional()
    .describe('Claims of StatefulSets: set, volumeClaimTemplate, how many: {kafka: {data: 3}}'),
  manifests: z
    .string()
    .min(1)
    .optional()
    .describe(
      'A file or directory: its claims and its StatefulSets, whose requests, classes and labels are compared and kept',
    ),
  choose: z
    .record(z.string(), z.string())
    .optional()
    .describe('Where two volumes answer to one claim: the claim and the one that is right (EC2 id or PV name)'),
});

/** `except`: StatefulSets of the manifests whose claims are left out. */
export type Wanted = z.infer<typeof wantedInput> & { readonly except?: readonly string[] | undefined };

export const SAYS_WHICH = { message: 'say which claims: give claims, statefulSets or manifests' };

export function saysWhich({ claims, statefulSets, manifests }: Wanted): boolean {
  return (claims ?? statefulSets ?? manifests) !== undefined;
}

interface WantedClaims {
  readonly claims: ExpectedClaim[];
  readonly objects: readonly KubeObject[];
  /** Of the objects, those that an operator runs in this namespace. */
  readonly databases: readonly KubeObject[];
}

/** The claims, and the manifests that were read for them. `awaitedFor` names those for which there are volumes, and `alsoIn` further ones. */
export async function wantedClaims(
  given: Wanted,
  world: ReadWorld,
  situation: Situation,
  awaitedFor: (databases: readonly KubeObject[], objects: readonly KubeObject[]) => Promise<readonly string[]>,
  alsoIn: (objects: readonly KubeObject[]) => readonly string[] = () => [],
): Promise<WantedClaims> {
  const files = given.manifests === undefined ? [] : await readManifests(world, given.manifests, situation.baseDir);
  const objects = withSaved(agreedIn(files, given.namespace, situation.impactAt), situation);
  const databases = objects.filter(
    (one) => operatorOf(one) && (one.metadata.namespace ?? given.namespace) === given.namespace,
  );
  const awaited =
    databases.length > 0 || objects.some(scaledByOthersIn(objects)) ? await awaitedFor(databases, objects) : [];
  const named = [...(given.claims ?? []), ...alsoIn(objects)];
  const further = await furtherMembers(objects, given.namespace, world.kube(situation.endpoint), situation.impactAt);
  const uses = usesIn(
    withSaved(
      files.map(({ object }) => object),
      situation,
    ),
    given.namespace,
    situation.impactAt,
  );
  const sources = { ...sourcesOf(given, situation, databases), awaited, further, uses };
  const isLeft = leftToOthers(given, objects);
  const claims = expectedClaimsOf({ ...sources, claims: named }, objects).filter(({ name }) => !isLeft(name));
  const chosen = await chosenBeside({ claims, objects, databases }, given, world, situation);
  const beside = chosen.filter((name) => !isLeft(name));
  if (beside.length === 0) return { claims, objects, databases };
  const all = expectedClaimsOf({ ...sources, claims: [...named, ...beside] }, objects);
  const known = new Set(claims.map(({ name }) => name));
  return { claims: [...claims, ...all.filter(({ name }) => !known.has(name) && !isLeft(name))], objects, databases };
}

/** Tells the claims of the StatefulSets that the step leaves out, whatever their ordinals. */
export function leftToOthers(
  { namespace, except = [] }: Wanted,
  manifests: readonly KubeObject[],
): (claim: string) => boolean {
  const stemOf = (claim: string): string => claim.replace(/-\d+$/, '-');
  const stems = manifests
    .filter(({ kind, metadata }) => kind === 'StatefulSet' && except.includes(metadata.name))
    .filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace)
    .map(setFactsOf)
    .flatMap(({ name, templates }) => templates.map((template) => `${template}-${name}-`));
  return (claim) => stems.includes(stemOf(claim));
}

/** A program may make claims that no manifest has, one for each user for example: a person brings one back by choosing its volume. */
async function chosenBeside(
  { claims, objects, databases }: WantedClaims,
  { namespace, ...given }: Wanted,
  world: ReadWorld,
  { choices, endpoint }: Situation,
): Promise<string[]> {
  // a choice for a database names its primary, and makes no claim
  const known = new Set([...claims, ...databases.map(({ metadata }) => metadata)].map(({ name }) => name));
  const others = Object.entries(choicesIn(namespace, choices)).filter(([name]) => !known.has(name));
  if (others.length === 0 || !isWhole(given)) return [];
  const pvs = await world.kube(endpoint).facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const waiting = new Set(pvs.flatMap(({ claim }) => (claim?.namespace === namespace ? claim.name : [])));
  const written = objects.filter(({ kind }) => kind === 'PersistentVolume').map(pvFactsOf);
  // they have no claimRef: only the choice says whose they are
  const free = new Set([...pvs, ...written].flatMap(({ claim, name, handle }) => (claim ? [] : [name, handle])));
  return others.flatMap(([name, chosen]) =>
    waiting.has(name) || free.has(chosen) || isOfDatabase(name, databases) ? name : [],
  );
}

/** Names of claims that may have no manifest of their own: a dumped PersistentVolume was bound to them, or a pod mounts them. */
export function claimsBeside(manifests: readonly KubeObject[], namespace: string): string[] {
  const dumped = dumpedClaimsIn(manifests).flatMap((one) => (one.namespace === namespace ? one.name : []));
  const own = manifests.filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace);
  return [...new Set([...dumped, ...claimNamesIn(own)])];
}

/** Whether the operator of one of these would give a claim this name. */
export function isOfDatabase(claim: string, databases: readonly KubeObject[]): boolean {
  return databases.some((one) => operatorOf(one)?.marksOf(one, claim) !== undefined);
}

/** Whether the step is about all claims of the namespace, and not about some of them. */
export function isWhole({
  claims,
  statefulSets,
  manifests,
}: Pick<Wanted, 'claims' | 'statefulSets' | 'manifests'>): boolean {
  return manifests !== undefined && claims === undefined && statefulSets === undefined;
}

/** What a person said on the command line wins over what the runbook says. */
function sourcesOf(
  { namespace, statefulSets, choose }: Wanted,
  { choices, impactAt }: Situation,
  databases: readonly KubeObject[],
) {
  const all = Object.entries({ ...choose, ...choicesIn(namespace, choices) });
  const chosen = Object.fromEntries(all.filter(([name, value]) => !namesPrimary(name, value, databases)));
  return {
    namespace,
    ...(statefulSets && { statefulSets }),
    ...(impactAt !== undefined && { impactAt }),
    ...(Object.keys(chosen).length > 0 && { choose: chosen }),
  };
}
