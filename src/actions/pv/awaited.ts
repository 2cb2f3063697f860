import { servedOf } from '../../inventory/flux.ts';
import { isReleasedSince } from '../../inventory/lately.ts';
import { OPERATORS, operatorOf } from '../../inventory/operators/index.ts';
import { inUseAt } from '../../inventory/operators/in-use.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { savedAmong } from '../../inventory/saved-volumes.ts';
import { sourcesBefore } from '../../inventory/volume-snapshots.ts';
import type { Situation } from '../../model/action.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

/** Names of the claims of a namespace for which there are volumes, or dumped snapshots. Of a database only those that are of its members. */
export async function awaitedIn(
  namespace: string,
  { databases, objects }: Readonly<Record<'databases' | 'objects', readonly KubeObject[]>>,
  kube: KubeReader,
  { impactAt }: Pick<Situation, 'impactAt'>,
): Promise<string[]> {
  const [volumes, owned] = await Promise.all([
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    databases.length === 0 ? [] : kube.facts('v1', 'PersistentVolumeClaim', { namespace }, ownedOf),
  ]);
  const here = volumes.filter(({ claim }) => claim?.namespace === namespace);
  const passed = new Set(
    databases.flatMap((database) => {
      const own = here.filter(({ claim }) => operatorOf(database)?.marksOf(database, claim?.name ?? '') !== undefined);
      const live = owned.filter(({ owners }) => owners.includes(`${database.kind} ${database.metadata.name}`));
      // an operator that has its claims replaces members itself: without a disaster, the others are of members that it had before
      const isRun = impactAt === undefined && live.length > 0;
      const members = isRun
        ? own.filter(({ claim }) => live.some(({ name }) => name === claim?.name))
        : inUseAt(own, impactAt);
      return own.filter((one) => !members.includes(one)).map(({ claim }) => claim?.name);
    }),
  );
  // A member that only a snapshot tells of may have been the last leader. Where claims name the primary, `askPrimary` asks about it.
  const elected = databases.filter(
    (one) =>
      !operatorOf(one)?.adoption && !owned.some(({ owners }) => owners.includes(`${one.kind} ${one.metadata.name}`)),
  );
  const copied = sourcesBefore(objects, namespace, impactAt)
    .map(({ claim }) => claim)
    .filter((claim) => elected.some((one) => operatorOf(one)?.marksOf(one, claim)));
  return [...here.flatMap(({ claim }) => claim?.name ?? []), ...copied].filter((name) => !passed.has(name));
}

/**
 * Names of the claims that dumped or saved volumes have lost in this disaster. A dump without times, beside a member that is Bound, shows a
 * member that was replaced. `now` is in ms since 1970.
 */
export function releasedIn(
  namespace: string,
  { databases, objects }: Readonly<Record<'databases' | 'objects', readonly KubeObject[]>>,
  situation: Pick<Situation, 'impactAt' | 'saved'>,
  now: number,
): string[] {
  const here = objects
    .flatMap((one) => (one.kind === 'PersistentVolume' ? pvFactsOf(one) : []))
    .filter(({ claim }) => claim?.namespace === namespace);
  const databaseOf = ({ claim }: PvFacts) => databases.find((one) => operatorOf(one)?.marksOf(one, claim?.name ?? ''));
  const living = new Set(here.filter(({ phase }) => phase === 'Bound').map(databaseOf));
  const isSaved = savedAmong(situation);
  const when = { now, ...(situation.impactAt !== undefined && { since: situation.impactAt }) };
  return here
    .filter((pv) => pv.phase !== 'Bound' && isReleasedSince(pv, when))
    .filter((pv) => pv.phaseSince !== undefined || isSaved(pv) || !living.has(databaseOf(pv)))
    .flatMap(({ claim }) => claim?.name ?? []);
}

/** Names of databases that are there, of operators that take over claims only while their resource is new. */
export async function runningIn(namespace: string, kube: KubeReader): Promise<string[]> {
  const found = OPERATORS.map(async ({ kind, versions, adoption }) => {
    const version = adoption && (await servedOf(kind, versions, kube));
    if (version === undefined) return [];
    const all = await kube.list(version, kind, { namespace });
    return all.flatMap(({ metadata }) => (metadata.deletionTimestamp === undefined ? metadata.name : []));
  });
  return (await Promise.all(found)).flat();
}

function ownedOf({ metadata }: KubeObject): { readonly name: string; readonly owners: readonly string[] } {
  const owners = (metadata.ownerReferences ?? []).map(({ kind, name }) => `${kind} ${name}`);
  return { name: metadata.name, owners };
}
