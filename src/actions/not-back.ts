import type { ClaimFacts } from '../inventory/claim.ts';
import { servedOf } from '../inventory/flux.ts';
import { RECENT } from '../inventory/lately.ts';
import { OPERATORS } from '../inventory/operators/index.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { SetFacts } from '../inventory/workloads.ts';
import type { KubeReader, ReadWorld } from '../ports/read-world.ts';
import type { Place } from './left-data.ts';

/** The volume is not named: it may be a new one, and a person could take it for the right one. */
export function notBack(claim: string): string {
  return `claim ${claim} is not recovered yet`;
}

/** Claims that look Bound, and have lost their volume or are about to. A pod keeps a deleted claim until a sync replaces that pod. */
export async function leaving(namespace: string, claims: readonly ClaimFacts[], world: ReadWorld): Promise<string[]> {
  const read = world.kube('cluster').get({ apiVersion: 'v1', kind: 'Namespace', name: namespace });
  if ((await unlessForbidden(read, undefined))?.metadata.deletionTimestamp !== undefined)
    return [`namespace ${namespace} is being deleted`];
  return claims.flatMap(({ name, phase, terminating }) => {
    if (terminating) return `claim ${namespace}/${name} is being deleted`;
    return phase === 'Lost' ? notBack(`${namespace}/${name}`) : [];
  });
}

/**
 * What a deployer would make or start without a claim to go back to. This needs no trace of the data: it also holds where the only copy is in a
 * backup that drctl cannot read. `deployed` are labels, as `StatefulSet shop/db`.
 */
export async function wouldBeginEmpty(
  deployed: readonly string[],
  { namespace, began, claims }: Pick<Place, 'namespace' | 'began'> & { readonly claims: readonly ClaimFacts[] },
  sets: readonly SetFacts[],
  kube: KubeReader,
): Promise<string[]> {
  // one that was made again, and waits for its first pod, gets an empty volume then
  const isThere = ({ phase, createdAt = '' }: ClaimFacts): boolean =>
    phase !== 'Pending' || Date.parse(createdAt) < began - RECENT;
  const names = new Set(claims.flatMap((one) => (isThere(one) ? one.name : [])));
  const hasClaim = setsWithClaims(names, sets);
  const found = [...new Set(deployed)].map(async (label) => {
    const [kind = '', place, name = ''] = label.split(/[ /]/);
    if (place !== namespace) return [];
    if (kind === 'PersistentVolumeClaim') return names.has(name) ? [] : notBack(`${namespace}/${name}`);
    const isEmpty =
      kind === 'StatefulSet' ? !hasClaim(name) : await isGoneDatabase({ kind, name, namespace }, names, kube);
    // nobody knows the templates of a set that is gone
    const unless = kind === 'StatefulSet' && !sets.some((set) => set.name === name) ? ', if it keeps any' : '';
    return isEmpty ? `${label} has no claim, and would start without data${unless}` : [];
  });
  return (await Promise.all(found)).flat();
}

/** Tells by its name whether a set has a claim, or needs none. Of one that is gone, the templates are not known: `data-db-0` may be its claim. */
function setsWithClaims(claims: ReadonlySet<string>, sets: readonly SetFacts[]): (name: string) => boolean {
  const stems = new Set([...claims].flatMap((claim) => /^(.+)-\d+$/.exec(claim)?.[1] ?? []));
  const live = new Map(sets.map(({ name, templates }) => [name, templates.map((template) => `${template}-${name}`)]));
  const taken = new Set([...live.values()].flat());
  const free = [...stems].filter((stem) => !taken.has(stem));
  return (name) => live.get(name)?.every((stem) => stems.has(stem)) ?? free.some((stem) => stem.endsWith(`-${name}`));
}

/** While its resource is there, the operator makes claims whatever a deployer does. */
async function isGoneDatabase(
  { kind, ...metadata }: { readonly kind: string; readonly name: string; readonly namespace: string },
  claims: ReadonlySet<string>,
  kube: KubeReader,
): Promise<boolean> {
  const operator = OPERATORS.find((one) => one.kind === kind);
  const apiVersion = operator && (await servedOf(kind, operator.versions, kube));
  if (!operator || apiVersion === undefined) return false;
  if (await unlessForbidden(kube.get({ apiVersion, kind, ...metadata }), undefined)) return false;
  return ![...claims].some((claim) => operator.marksOf({ apiVersion, kind, metadata }, claim));
}
