import { actsByItself, deployerOf } from './deployed.ts';
import { commandLine, plainName } from '../model/quote.ts';
import { OPERATORS } from './operators/index.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { statusConditionOf, listAt, numberAt, textAt } from './fields.ts';
import { definedOf } from './persistent-volume.ts';

/** A StatefulSet, as far as its claims are concerned. */
export interface SetFacts {
  readonly name: string;
  readonly uid: string;
  readonly replicas: number;
  /** Names of its volumeClaimTemplates. */
  readonly templates: readonly string[];
  /** Claims that its pod template mounts by name. */
  readonly mounts: readonly string[];
  /** `Delete`: scaling down deletes the claims of the members that go (fact 12). */
  readonly whenScaled?: string;
  readonly annotations: Readonly<Record<string, string>>;
  /** Argo CD or Flux, by its marks: `Application shop`. */
  readonly deployer?: string;
  /** Whose it is: an operator's resource, for example. */
  readonly owner?: SetOwner;
}

export interface SetOwner {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  /** Absent: only the labels of the set name it. */
  readonly uid?: string;
}

/** A pod that holds claims, or will. */
export interface PodFacts {
  readonly name: string;
  readonly createdAt?: string;
  /** Succeeded or Failed: it writes no more, but a deleted claim still waits for it (fact 42). */
  readonly ended: boolean;
  /** It is being deleted. */
  readonly leaving?: true;
  readonly isUnready?: true;
  /** The node that it was given, while it is still Pending. */
  readonly waitsOn?: string;
  /** Its node, while it is Running. */
  readonly runsOn?: string;
  readonly claims: readonly string[];
  /** Its controller: `StatefulSet kafka`. */
  readonly owner?: { readonly kind: string; readonly name: string; readonly uid: string };
}

function ownerOfSet({ metadata: { ownerReferences, labels = {} } }: KubeObject): SetOwner | undefined {
  const owner = ownerReferences?.find(({ controller }) => controller === true);
  if (owner) return { apiVersion: owner.apiVersion, ...ownerNamed(owner) };
  const [labelled] = OPERATORS.flatMap(({ versions: [apiVersion], kind, databaseOfSet }) => {
    const name = databaseOfSet?.(labels);
    return name === undefined ? [] : { apiVersion, kind, name };
  });
  return labelled;
}

/** The API server takes any text for the kind and the name of an owner. */
function ownerNamed({ kind, name, uid }: Readonly<Record<'kind' | 'name' | 'uid', string>>) {
  return { kind: plainName(kind), name: plainName(name), uid };
}

/** Whether the set belongs to this resource. One that is made again under the name is not the owner that a reference names. */
export function belongsTo({ owner }: SetFacts, { kind, name, uid }: Required<SetOwner>): boolean {
  return owner?.kind === kind && owner.name === name && (owner.uid ?? uid) === uid;
}

export function setFactsOf(set: KubeObject): SetFacts {
  const owner = ownerOfSet(set);
  const deployer = deployerOf(set);
  return {
    ...(deployer !== undefined && actsByItself(deployer) && { deployer }),
    name: set.metadata.name,
    uid: set.metadata.uid ?? '',
    replicas: numberAt(set, 'spec', 'replicas') ?? 1,
    templates: listAt(set, 'spec', 'volumeClaimTemplates').flatMap((one) => textAt(one, 'metadata', 'name') ?? []),
    mounts: claimsMountedBy(listAt(set, 'spec', 'template', 'spec', 'volumes')),
    annotations: set.metadata.annotations ?? {},
    ...(owner && { owner }),
    ...definedOf({ whenScaled: textAt(set, 'spec', 'persistentVolumeClaimRetentionPolicy', 'whenScaled') }),
  };
}

/** `<template>-<set>-<ordinal>`, whatever the replicas are now (fact 44); or a claim its pods mount by name. */
export function ownsClaim(set: Pick<SetFacts, 'name' | 'templates' | 'mounts'>, claim: string): boolean {
  if (set.mounts.includes(claim)) return true;
  return set.templates.some((template) => {
    const stem = `${template}-${set.name}-`;
    return claim.startsWith(stem) && /^\d+$/.test(claim.slice(stem.length));
  });
}

export function podFactsOf(pod: KubeObject): PodFacts {
  const controller = pod.metadata.ownerReferences?.find((one) => one.controller === true);
  const { name } = pod.metadata;
  const volumes = listAt(pod, 'spec', 'volumes');
  const ephemeral = volumes.flatMap((one) => (hasKey(one, 'ephemeral') ? `${name}-${textAt(one, 'name') ?? ''}` : []));
  const [phase = '', node] = [textAt(pod, 'status', 'phase'), textAt(pod, 'spec', 'nodeName')];
  return {
    name,
    ...definedOf({ createdAt: pod.metadata.creationTimestamp }),
    ended: ['Succeeded', 'Failed'].includes(phase),
    ...(pod.metadata.deletionTimestamp !== undefined && { leaving: true as const }),
    ...(phase === 'Pending' && definedOf({ waitsOn: node })),
    ...(phase === 'Running' && definedOf({ runsOn: node })),
    ...(isUnready(pod) && { isUnready: true as const }),
    claims: [...claimsMountedBy(volumes), ...ephemeral],
    ...(controller && { owner: ownerNamed(controller) }),
  };
}

function isUnready(pod: KubeObject): boolean {
  const ready = statusConditionOf(pod, 'Ready');
  return ready ? textAt(ready, 'status') !== 'True' : textAt(pod, 'status', 'phase') !== 'Running';
}

function claimsMountedBy(volumes: readonly unknown[]): string[] {
  return volumes.flatMap((one) => textAt(one, 'persistentVolumeClaim', 'claimName') ?? []);
}

function hasKey(value: unknown, key: string): boolean {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, key);
}

/** Its pods come back as long as their maker runs. A ReplicaSet has the name of its Deployment, and a hash. */
export function stopLine(namespace: string, { name: pod, owner, ended }: PodFacts): string {
  if (ended) return finishedLine(namespace, [pod]);
  const where = ['kubectl', '-n', namespace];
  if (owner === undefined) return `stop it: ${commandLine([...where, 'delete', 'pod', pod])}`;
  const maker =
    owner.kind === 'ReplicaSet'
      ? `deployment/${owner.name.replace(/-[^-]+$/, '')}`
      : `${owner.kind.toLowerCase()}/${owner.name}`;
  return ['ReplicaSet', 'Deployment', 'StatefulSet', 'ReplicationController'].includes(owner.kind)
    ? `stop it: ${commandLine([...where, 'scale', maker, '--replicas=0'])}`
    : `see what made it; stop that, or its operator, and then delete the pod: ${commandLine([...where, 'get', maker])}`;
}

/** Nothing has to be stopped for pods that have finished. Their logs go with them. */
export function finishedLine(namespace: string, pods: readonly string[]): string {
  return `a finished pod keeps its claim too. Save its log if you need it, then delete it: ${commandLine(['kubectl', '-n', namespace, 'delete', 'pod', ...pods])}`;
}

/** The numbers of the first `count` members of a set, from `spec.ordinals.start`. A set of OpenKruise skips its `reserveOrdinals`: `2`, or `"3-5"`. */
export function ordinalsOf(set: KubeObject, count: number): number[] {
  const reserved = listAt(set, 'spec', 'reserveOrdinals').map((one) => String(one).split('-').map(Number));
  const found: number[] = [];
  for (let next = numberAt(set, 'spec', 'ordinals', 'start') ?? 0; found.length < count; next += 1) {
    const range = reserved.find(([from = NaN, to = from]) => from <= next && next <= to && to < 2 ** 31);
    if (range) next = range[1] ?? next;
    else found.push(next);
  }
  return found;
}

/** The claims that the pods of these manifests name, wherever a kind keeps its pod template. */
export function claimNamesIn(manifests: readonly KubeObject[]): string[] {
  const specs = JSON.stringify(manifests.map((one) => one['spec']));
  return [...specs.matchAll(/"claimName":"([^"]+)"/g)].map(([, name = '']) => name);
}

/** The number at the end of the name of a member or of its claim. 0 where there is none. */
export function ordinalOf(name: string): number {
  return Number(/-(\d+)$/.exec(name)?.[1] ?? 0);
}
