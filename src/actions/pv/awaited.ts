import { servedOf } from '../../inventory/flux.ts';
import { OPERATORS, operatorOf } from '../../inventory/operators/index.ts';
import { inUseAt } from '../../inventory/operators/in-use.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { namesOfVolume } from '../../inventory/volume-handle.ts';
import { sourcesBefore } from '../../inventory/volume-snapshots.ts';
import type { Situation } from '../../model/action.ts';
import { type KubeObject, type KubeReader, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { dumpedMembers } from './dumped-members.ts';

/** Names of the claims of a namespace for which there are volumes, or dumps. Of a database or a set, only those of its members at the incident start. */
export async function awaitedIn(
  namespace: string,
  { databases, objects }: Readonly<Record<'databases' | 'objects', readonly KubeObject[]>>,
  world: ReadWorld,
  situation: Situation,
): Promise<string[]> {
  const { impactAt, choices = {} } = situation;
  const kube = world.kube(situation.endpoint);
  const [volumes, owned] = await Promise.all([
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    databases.length === 0 ? [] : kube.facts('v1', 'PersistentVolumeClaim', { namespace }, ownedOf),
  ]);
  // the name of a primary may be that of its volume too
  const given = new Set(
    Object.entries(choices).flatMap(([key, volume]) =>
      databases.some(({ metadata }) => key === `${namespace}/${metadata.name}`) ? [] : volume,
    ),
  );
  const here = volumes
    .filter(({ claim }) => claim?.namespace === namespace)
    .filter(
      (pv) => `${namespace}/${pv.claim?.name ?? ''}` in choices || !namesOfVolume(pv).some((one) => given.has(one)),
    );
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
  // an autoscaler may have taken a member of a set away long ago
  const ofSets = here.filter(({ claim }) => !databases.some((one) => operatorOf(one)?.marksOf(one, claim?.name ?? '')));
  for (const own of Map.groupBy(ofSets, ({ claim }) => claim?.name.replace(/\d+$/, '')).values()) {
    const members = new Set(inUseAt(own, impactAt).map(({ claim }) => claim?.name));
    for (const { claim } of own)
      if (!members.has(claim?.name) && !(`${namespace}/${claim?.name ?? ''}` in choices)) passed.add(claim?.name);
  }
  // A member that only a snapshot or a dump tells of may have been the last leader. Where claims name the primary, `askPrimary` asks about it.
  const elected = databases.filter(
    (one) =>
      !operatorOf(one)?.adoption && !owned.some(({ owners }) => owners.includes(`${one.kind} ${one.metadata.name}`)),
  );
  const copied = [
    ...sourcesBefore(objects, namespace, impactAt).map(({ claim }) => claim),
    ...dumpedMembers(namespace, objects, situation, targetTime(world)),
  ].filter((claim) => elected.some((one) => operatorOf(one)?.marksOf(one, claim)));
  return [...here.flatMap(({ claim }) => claim?.name ?? []), ...copied].filter((name) => !passed.has(name));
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
