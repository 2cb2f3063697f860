import { z } from 'zod';
import { claimFactsOf, type ClaimFacts } from '../../inventory/claim.ts';
import { numberAt } from '../../inventory/fields.ts';
import { setsOfManifests } from '../../inventory/manifests.ts';
import type { Pausable } from '../../inventory/operators/pausable.ts';
import { belongsTo, setFactsOf, type SetFacts } from '../../inventory/workloads.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { notedReplicas, REPLICAS_NOTE, startSet } from '../members.ts';
import { onEitherCluster } from '../scopes.ts';
import { ownerScopes, ownersOf, resumeOwner } from '../set-owners.ts';
import { showLine } from '../next.ts';
import { againstUndo } from './shared-deployers.ts';

const names = z.array(z.string().min(1));

const input = z
  .strictObject({
    namespace: z.string().min(1).describe('Where they live'),
    statefulSets: names.default([]).describe('StatefulSets that drctl may have stopped, by name'),
    deployments: names.default([]).describe('Deployments that kube/stop may have stopped, by name'),
    manifests: z
      .string()
      .min(1)
      .optional()
      .describe('A file or directory: also its StatefulSets in this namespace, if drctl has stopped them'),
    except: names.default([]).describe('StatefulSets of the manifests that other steps start, by name'),
  })
  .refine(({ statefulSets, deployments, manifests }) => statefulSets.length + deployments.length > 0 || manifests, {
    message: 'say which: give statefulSets, deployments or manifests',
  });

type Input = z.infer<typeof input>;

type Kind = 'StatefulSet' | 'Deployment';

interface Seen {
  readonly sets: readonly { readonly kind: Kind; readonly name: string; readonly live?: KubeObject }[];
  readonly claims: readonly ClaimFacts[];
  /** Of operators that go on with the last of their sets. */
  readonly owners: readonly Pausable[];
}

/**
 * Starts the sets that drctl stopped (pv/rebind, pv/set-aside, kube/stop), with the number of members that it noted on
 * them. It starts all of them or none, and only when every claim is Bound. A member without its claim would get a new,
 * empty volume (fact 4), and an empty member may be elected (fact 28). kube/wait looks whether the members become ready.
 */
export const kubeStart = defineAction<ReadWorld, Input, Seen>({
  name: 'kube/start',
  summary:
    'Start the StatefulSets and Deployments that were stopped, with as many members as were noted, when all their claims are Bound',
  kind: 'converge',
  input,
  touches({ namespace, statefulSets, deployments, manifests }) {
    const hasSets = statefulSets.length > 0 || manifests !== undefined;
    return onEitherCluster({
      verbs: ['patch'],
      kinds: [...(hasSets ? ['StatefulSet'] : []), ...(deployments.length > 0 ? ['Deployment'] : [])],
      namespaces: [namespace],
      ...(manifests === undefined && { atMost: new Set(statefulSets).size + new Set(deployments).size }),
      worst: 'disruptive',
    }).concat(hasSets ? ownerScopes(namespace) : []);
  },
  manifests: ({ manifests }) => (manifests === undefined ? [] : [manifests]),
  observe,
  plan,
  againstUndo,
});

/** Names of the StatefulSets of the manifests that drctl has stopped. */
async function stoppedAmong(
  { namespace, manifests, except }: Input,
  world: ReadWorld,
  situation: Situation,
): Promise<string[]> {
  if (manifests === undefined) return [];
  const meant = await setsOfManifests(world, manifests, namespace, situation.baseDir);
  const live = await world.kube(situation.endpoint).facts('apps/v1', 'StatefulSet', { namespace }, setFactsOf);
  return live.flatMap(({ name, annotations }) =>
    meant.has(name) && !except.includes(name) && REPLICAS_NOTE in annotations ? name : [],
  );
}

async function observe(given: Input, world: ReadWorld, situation: Situation): Promise<Seen> {
  const { namespace } = given;
  const kube = world.kube(situation.endpoint);
  const statefulSets = [...given.statefulSets, ...(await stoppedAmong(given, world, situation))];
  const wanted: readonly (readonly [Kind, string])[] = [
    ...[...new Set(statefulSets)].map((name) => ['StatefulSet', name] as const),
    ...[...new Set(given.deployments)].map((name) => ['Deployment', name] as const),
  ];
  const [claims, ...sets] = await Promise.all([
    kube.facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf),
    ...wanted.map(async ([kind, name]) => {
      const live = await kube.get({ apiVersion: 'apps/v1', kind, namespace, name });
      return { kind, name, ...(live && { live }) };
    }),
  ]);
  const found = sets.flatMap(({ kind, live }) => (live && kind === 'StatefulSet' ? setFactsOf(live) : []));
  const owners = await ownersOf(found, namespace, kube);
  const all = owners.length === 0 ? [] : await kube.facts('apps/v1', 'StatefulSet', { namespace }, setFactsOf);
  const others = all.filter((set) => notedReplicas(set) !== undefined && !found.some(({ name }) => name === set.name));
  return { sets, claims, owners: owners.filter((owner) => !others.some((set) => belongsTo(set, owner))) };
}

function plan({ namespace }: Input, { sets, claims, owners }: Seen, { endpoint }: Situation): Planned {
  const byName = new Map(claims.map((claim) => [claim.name, claim]));
  const problems = sets.flatMap(({ kind, name, live }) =>
    problemsOf(live, byName).map((text) => [`${kind} ${namespace}/${name}`, text]),
  );
  const [first] = problems;
  if (first) {
    const more = problems.length > 1 ? ` (and ${problems.length - 1} more)` : '';
    return {
      effect: 'blocked',
      because: `${first.join(' ')}${more}; none is started`,
      next: [showLine('statefulsets,deployments,pvc', undefined, namespace)],
      evidence: [{ title: 'What keeps them from being started', columns: ['object', 'finding'], rows: problems }],
    };
  }
  const items = sets.flatMap(({ kind, live }): Item[] => {
    const set = live && setFactsOf(live);
    const noted = set && notedReplicas(set);
    if (set === undefined || noted === undefined) return [];
    const ground = kind === 'StatefulSet' ? 'its claims are Bound' : 'it is its turn';
    const because = `${ground}: start it again with ${noted} members, as before it was stopped`;
    const change = startSet(set, { endpoint, namespace, kind }, because);
    return [{ key: kind === 'StatefulSet' ? set.name : `${kind} ${set.name}`, changes: [change], ready: 1, because }];
  });
  // only then does an operator go on: it would start its sets while others are still stopped
  const resumed = owners.filter(({ note }) => note !== null);
  items.push(
    ...resumed.map((owner): Item => {
      const because = 'its operator was paused while its members were stopped';
      const after = items.map(({ key }) => key);
      return { key: `${owner.kind} ${owner.name}`, changes: resumeOwner(owner, endpoint), ready: 1, because, after };
    }),
  );
  const mind = stoppedByHandText(namespace, sets);
  const off = mind !== undefined && { mind, lasting: 'name' as const };
  if (items.length === 0)
    return {
      effect: 'satisfied',
      ...off,
      because: `none of ${sets.map(({ name }) => name).join(', ') || 'the StatefulSets of the manifests'} is stopped by drctl`,
    };
  return {
    effect: 'changes',
    items,
    ...off,
    because: `${items.map(({ key }) => key).join(', ')} ${items.length === 1 ? 'is' : 'are'} stopped`,
  };
}

/** People stop writers by hand as first aid. drctl does not know how many pods they had. `quorum/check` gives the same warning for a StatefulSet. */
function stoppedByHandText(namespace: string, sets: Seen['sets']): string | undefined {
  const off = sets.find(({ kind, live }) => {
    const facts = kind === 'Deployment' && live && setFactsOf(live);
    return facts && facts.replicas === 0 && notedReplicas(facts) === undefined;
  });
  return (
    off &&
    `Deployment ${off.name} has 0 replicas, and drctl has not stopped it, so drctl does not start it. At its turn, start it yourself: kubectl -n ${namespace} scale deployment/${off.name} --replicas=COUNT`
  );
}

/** What is said of a set that is not there, or that cannot be started yet; nothing of one that drctl has not stopped. */
function problemsOf(live: KubeObject | undefined, claims: ReadonlyMap<string, ClaimFacts>): string[] {
  if (!live) return ['is not there: what is to be started must exist'];
  if (live.metadata.deletionTimestamp !== undefined) return ['is being deleted'];
  const set = setFactsOf(live);
  const note = set.annotations[REPLICAS_NOTE];
  if (note === undefined) return [];
  if (notedReplicas(set) === undefined)
    return [
      `has "${note}" noted on it (${REPLICAS_NOTE}), which is no number of members: start it by hand, take the note off`,
    ];
  return claimsOf(set, numberAt(live, 'spec', 'ordinals', 'start') ?? 0).flatMap((claim) => {
    const problem = claimProblem(claims.get(claim));
    return problem === undefined ? [] : [`waits for its claim ${claim}: ${problem}`];
  });
}

/** `<template>-<set>-<ordinal>` of every member that there will be (fact 44), and what the pods mount by name. */
function claimsOf(set: SetFacts, start: number): string[] {
  const members = Math.max(notedReplicas(set) ?? 0, set.replicas);
  const ofMembers = set.templates.flatMap((template) =>
    Array.from({ length: members }, (_, index) => `${template}-${set.name}-${start + index}`),
  );
  return [...ofMembers, ...set.mounts];
}

function claimProblem(claim: ClaimFacts | undefined): string | undefined {
  if (!claim) return 'it is not there, a new, empty volume would be made for it';
  if (claim.terminating) return 'it is being deleted';
  return claim.phase === 'Bound' ? undefined : `it is ${claim.phase}, not Bound`;
}
