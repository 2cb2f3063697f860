import { autoscaledIn } from '../../inventory/autoscalers.ts';
import { fieldOf, listAt, numberAt, textAt, textsAt } from '../../inventory/fields.ts';
import type { ExpectedClaim, Uses } from '../../inventory/candidate.ts';
import { LAST_APPLIED } from '../../inventory/deployed.ts';
import { volumesByClaim } from '../../inventory/dumped-claims.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { LEFT_OUT, siblingsOf } from '../../inventory/operators/members.ts';
import type { Operator } from '../../inventory/operators/operator.ts';
import { definedOf, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { bestLast } from '../../inventory/several-dumps.ts';
import { claimNamesIn, ordinalsOf } from '../../inventory/workloads.ts';
import { isJsonObject, type JsonObject } from '../../model/json.ts';
import { isOfOnePod } from '../../inventory/work-claims.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { classNameOf } from '../../inventory/class-name.ts';

export interface ClaimSources {
  readonly namespace: string;
  readonly claims?: readonly string[];
  /** Set to template to count: `{kafka: {data: 3}}` is data-kafka-0 to data-kafka-2. */
  readonly statefulSets?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly choose?: Readonly<Record<string, string>>;
  /** Names of claims for which volumes wait. */
  readonly awaited?: readonly string[];
  /** Claims of members that a StatefulSet has beyond those of its manifest. */
  readonly further?: readonly ExpectedClaim[];
  readonly uses?: Uses;
  readonly impactAt?: string;
}

/** Every claim that should be there again, by name; its own manifest wins over a claim template, and that over a bare name. */
export function expectedClaimsOf(sources: ClaimSources, manifests: readonly KubeObject[]): ExpectedClaim[] {
  const { namespace } = sources;
  const named = [...(sources.claims ?? []), ...ordinalNames(sources.statefulSets ?? {})];
  const claims = new Map<string, ExpectedClaim>(named.map((name) => [name, { namespace, name }]));
  // once more for claims alone: the last one of a name wins
  const own = bestLast(
    manifests.filter(({ kind }) => kind === 'PersistentVolumeClaim'),
    sources.impactAt,
  );
  const isScaled = scaledByOthersIn(manifests);
  for (const manifest of [...manifests, ...own])
    for (const claim of claimsIn(manifest, namespace, isScaled(manifest) ? sources.awaited : []))
      claims.set(claim.name, claim);
  for (const claim of sources.further ?? []) if (!claims.has(claim.name)) claims.set(claim.name, claim);
  for (const claim of claimsOfOperators(manifests, claims, sources)) claims.set(claim.name, claim);
  const dumped = volumesByClaim(manifests, namespace, sources.impactAt);
  const paired = new Set(volumesByClaim(manifests, namespace).values());
  const unpaired = manifests.flatMap(({ kind, metadata: { name }, spec }) =>
    kind === 'PersistentVolume' && fieldOf(spec, 'claimRef') === undefined && !paired.has(name) ? name : [],
  );
  const volumes = manifests.filter(({ kind }) => kind === 'PersistentVolume').map(pvFactsOf);
  const dumps = new Map(volumes.map((pv) => [pv.name, pv]));
  return [...claims.values()].map((claim) => ({
    ...claim,
    ...(dumps.size > 0 && { dumps }),
    ...(unpaired.length > 0 && { unpaired }),
    ...definedOf({
      uses: sources.uses,
      chosen: sources.choose?.[claim.name],
      dumpedOn: dumped.get(`${namespace}/${claim.name}`),
    }),
  }));
}

/** Tells the StatefulSets whose members an autoscaler counts: one of the manifests aims at the set, or its own leaves `replicas` out. */
export function scaledByOthersIn(manifests: readonly KubeObject[]): (manifest: KubeObject) => boolean {
  const isAutoscaled = autoscaledIn(manifests);
  return (one) => one.kind === 'StatefulSet' && (numberAt(one, 'spec', 'replicas') === undefined || isAutoscaled(one));
}

/** An operator makes the claims of its databases itself: volumes name them. Each gets what the operator looks for, unless it has it. */
function claimsOfOperators(
  manifests: readonly KubeObject[],
  known: ReadonlyMap<string, ExpectedClaim>,
  { namespace, awaited = [] }: ClaimSources,
): ExpectedClaim[] {
  const names = [...new Set([...known.keys(), ...awaited])].toSorted();
  const programs = manifests.filter(
    ({ kind, metadata }) =>
      ['Deployment', 'StatefulSet'].includes(kind) && (metadata.namespace ?? namespace) === namespace,
  );
  const mounted = new Set(claimNamesIn(programs));
  return manifests.flatMap((database) => {
    const operator = (database.metadata.namespace ?? namespace) === namespace ? operatorOf(database) : undefined;
    if (!operator) return [];
    // `postgres-15` of an older Deployment is no member of Cluster `postgres`: with its labels, the operator could delete it
    const lookalikes = [...known.values()].filter(({ name, labels = {} }) => {
      const marks = Object.keys(operator.marksOf(database, name)?.labels ?? {});
      return mounted.has(name) && marks.length > 0 && marks.every((key) => labels[key] === undefined);
    });
    const own = names.filter((name) => !lookalikes.some((one) => one.name === name));
    const members = withSiblings(own, database, operator, manifests).flatMap((name): ExpectedClaim[] => {
      const marks = operator.marksOf(database, name);
      if (!marks) return [];
      const claim = known.get(name) ?? { namespace, name };
      const labels = { ...marks.labels, ...(claim.labels ?? operator.usualLabelsOf?.(database.metadata.name)) };
      const annotations = { ...marks.annotations, ...claim.annotations };
      return [
        {
          ...claim,
          ...(Object.keys(labels).length > 0 && { labels }),
          ...(Object.keys(annotations).length > 0 && { annotations }),
        },
      ];
    });
    return [...members, ...lookalikes.map((one) => ({ ...one, labels: { ...one.labels, [LEFT_OUT]: 'true' } }))];
  });
}

/** A member that has one of its claims needs all of them: the volume of its log may be gone without a trace. */
function withSiblings(
  names: readonly string[],
  database: KubeObject,
  operator: Operator,
  beside: readonly KubeObject[],
): string[] {
  const own = names.filter((name) => operator.marksOf(database, name));
  const siblings = own.flatMap((name) => siblingsOf(database, name, beside));
  // a member without a volume would start empty, and nobody would have said so
  const members = own.length === 0 ? [] : (operator.allClaimsOf?.(database) ?? []);
  return [...new Set([...own, ...siblings, ...members])].toSorted();
}

function ordinalNames(sets: Readonly<Record<string, Readonly<Record<string, number>>>>): string[] {
  return Object.entries(sets).flatMap(([set, templates]) =>
    Object.entries(templates).flatMap(([template, count]) =>
      Array.from({ length: count }, (_, ordinal) => `${template}-${set}-${ordinal}`),
    ),
  );
}

/** The claims that a manifest is or will bring about, in this namespace; a manifest without a namespace counts as in it. A set also gets those of `awaited` that have its name. */
export function claimsIn(manifest: KubeObject, namespace: string, awaited: readonly string[] = []): ExpectedClaim[] {
  if ((manifest.metadata.namespace ?? namespace) !== namespace) return [];
  // Kubernetes starts no pod whose ephemeral claim somebody else has made
  if (manifest.kind === 'PersistentVolumeClaim' && manifest.apiVersion === 'v1' && !isOfOnePod(manifest))
    return [claimOf(manifest, { namespace, name: manifest.metadata.name })];
  if (manifest.kind === 'StatefulSet') return claimsOfSet(manifest, namespace, awaited);
  return [];
}

/** `<template>-<set>-<ordinal>`, labelled as the set's controller would (fact 44). */
function claimsOfSet(set: KubeObject, namespace: string, awaited: readonly string[]): ExpectedClaim[] {
  const replicas = numberAt(set, 'spec', 'replicas');
  const selector = stringsOf(fieldOf(set, 'spec', 'selector', 'matchLabels'));
  return listAt(set, 'spec', 'volumeClaimTemplates').flatMap((template) => {
    const name = textAt(template, 'metadata', 'name') ?? '';
    const labels = { ...stringsOf(fieldOf(template, 'metadata', 'labels')), ...selector };
    const stem = `${name}-${set.metadata.name}-`;
    // where an autoscaler says how many there are, the manifest does not: the volumes do
    const known = awaited.filter((one) => /^\d+$/.test(one.slice(stem.length)) && one.startsWith(stem));
    const members = ordinalsOf(set, replicas ?? 1).map((ordinal) => `${stem}${ordinal}`);
    return [...new Set([...members, ...known])].map((claim) => ({
      ...claimOf(template, { namespace, name: claim }),
      ...(Object.keys(labels).length > 0 && { labels }),
    }));
  });
}

function claimOf(template: unknown, base: { namespace: string; name: string }): ExpectedClaim {
  const accessModes = textsAt(template, 'spec', 'accessModes');
  const labels = stringsOf(fieldOf(template, 'metadata', 'labels'));
  const annotations = withoutBinding(stringsOf(fieldOf(template, 'metadata', 'annotations')));
  return {
    ...base,
    ...definedOf({
      storageClass: classNameOf(template),
      madeAt: textAt(template, 'metadata', 'creationTimestamp'),
      wasOn: textAt(template, 'spec', 'volumeName'),
      request: textAt(template, 'spec', 'resources', 'requests', 'storage'),
      volumeMode: textAt(template, 'spec', 'volumeMode'),
      accessModes: accessModes.length > 0 ? accessModes : undefined,
      origin: originIn(template),
      labels: Object.keys(labels).length > 0 ? labels : undefined,
      annotations: Object.keys(annotations).length > 0 ? annotations : undefined,
    }),
  };
}

const ORIGIN = ['selector', 'dataSource', 'dataSourceRef'];

function originIn(template: unknown): JsonObject | undefined {
  const spec = fieldOf(template, 'spec');
  if (!isJsonObject(spec)) return undefined;
  const found = Object.entries(spec).filter(([field]) => ORIGIN.includes(field));
  return found.length === 0 ? undefined : Object.fromEntries(found);
}

function stringsOf(value: unknown): Record<string, string> {
  if (typeof value !== 'object' || value === null) return {};
  return Object.fromEntries(
    Object.entries(value).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

/** What the binder and the provisioner write on a claim. On a new claim some of it ends in phase Lost (fact 11). */
export const BINDING_ANNOTATIONS = [
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
  'volume.kubernetes.io/selected-node',
] as const;

export function withoutBinding(annotations: Readonly<Record<string, string>>): Record<string, string> {
  // kubectl's own record of an apply holds the whole old object, binding and all
  const dropped: readonly string[] = [...BINDING_ANNOTATIONS, LAST_APPLIED];
  return Object.fromEntries(Object.entries(annotations).filter(([key]) => !dropped.includes(key)));
}
