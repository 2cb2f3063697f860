import { isDeepStrictEqual } from 'node:util';
import { isCustom, KNOWN } from '../../inventory/custom-kinds.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import type { Change } from '../../model/change.ts';
import { isJsonObject } from '../../model/json.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import { isData, nameOf, type Thing } from '../thing.ts';
import { lostLabels } from './safeguards.ts';
import { groupsOf, RUNNERS, templateOf } from './started.ts';
import { membersOf } from './stateful-set-claims.ts';

/** Claims that a change puts into the hands of a program, and why: a sentence about the names of these claims. */
export interface Operated {
  readonly claims: readonly Thing[];
  readonly why: (names: string) => string;
}

const SETTINGS = new Set(['ConfigMap', 'Secret']);

/** Whether `operatedAfter` may say anything of it. */
export function mayReachOperator({ object: { kind }, before, after }: Change): boolean {
  if (before === null || kind.startsWith('PersistentVolume')) return false;
  const labels = Object.keys(fieldOf(after, 'metadata', 'labels') ?? {});
  if (labels.some((key) => !OWN_MARK.test(key))) return true;
  return (
    (RUNNERS.has(kind) || SETTINGS.has(kind)) &&
    ['spec', 'data', 'binaryData'].some((field) => fieldOf(after, field) !== undefined)
  );
}

const OWN_MARK = /^(?:[a-z]+\.)?drctl\//;

/**
 * A program that keeps claims acts on more than its custom resource: on the objects that it has made, on those that it has made a claim
 * for, and by its own version and settings. Only claims whose disks would go with them count. `volumesOf` finds those of a custom resource.
 */
export function operatedAfter(
  { was, is }: { readonly was: Thing; readonly is?: Thing },
  view: ClusterView,
  volumesOf: (resource: Thing) => readonly Thing[],
): Operated[] {
  if (isData(was)) return is ? relabelled(was, is, view) : [];
  const [isOther, isRelabelled] = [hasOtherContent(was, is), !isDeepStrictEqual(labelsOf(was), labelsOf(is ?? was))];
  if (is && !isOther && !isRelabelled) return [];
  const unkept = (claims: readonly Thing[]): Thing[] =>
    claims.filter((one) => one.endpoint === was.endpoint && dataOf(one, view) === 'lost');
  const claims = view.ofKind('', 'PersistentVolumeClaim');
  const name = nameOf(was);
  const inside = is && was.object.kind === 'Namespace' && mayBeDeselected(was, is) ? claimsIn(was, claims) : [];
  // the rules of Argo CD and Velero judge their programs, whichever operator has installed them
  const isOfDeployer = groupsOf(templateOf(was.object.kind, was.object)).length > 0;
  return [
    {
      claims: unkept([...claims.filter((one) => isMadeFor(was, one)), ...withProgram(inside, view)]),
      why: (names) => `a program may have made ${names} for ${name} as it is now, and may delete it after this`,
    },
    ...(isOther && !isOfDeployer ? customOwnersOf(was) : []).map((owner): Operated => ({
      claims: unkept(volumesOf(owner)),
      why: (names) => `${name} belongs to ${nameOf(owner)}. What its operator then does to ${names} is not known here`,
    })),
    {
      claims: is && isOtherOperator(was, is) ? withProgram(unkept(claims), view) : [],
      why: (names) =>
        `${name} may be the operator of ${names}, or its settings. What that does afterwards is not known here`,
    },
  ];
}

/** A label on the claim itself may be what keeps it: `clickhouse.altinity.com/reclaimPolicy`. */
function relabelled(was: Thing, is: Thing, view: ClusterView): Operated[] {
  const [domain] = programsIn(Object.fromEntries(lostLabels(was, is).map((key) => [key, ''])));
  if (domain === undefined || dataOf(was, view) !== 'lost') return [];
  return [{ claims: [was], why: (names) => `a label of ${names} is for ${domain}, and may be what keeps it` }];
}

/** More members of the same kind take nothing away. */
function hasOtherContent(was: Thing, is: Thing | undefined): boolean {
  if (!is) return false;
  const [before, after] = [was, is].map(({ object: { spec, data, binaryData } }) => [
    { ...(isJsonObject(spec) && spec), replicas: null },
    data,
    binaryData,
  ]);
  return membersOf(is) < membersOf(was) || !isDeepStrictEqual(before, after);
}

function labelsOf({ object }: Thing): Record<string, string> {
  return Object.fromEntries(Object.entries(object.metadata.labels ?? {}).filter(([key]) => !OWN_MARK.test(key)));
}

/** It loses a label that a program may select it by, or gets one that is for a program. */
function mayBeDeselected(was: Thing, is: Thing): boolean {
  const [before, after] = [labelsOf(was), labelsOf(is)];
  const added = Object.fromEntries(Object.entries(after).filter(([key]) => !(key in before)));
  return Object.keys(before).some((key) => before[key] !== after[key]) || programsIn(added).length > 0;
}

function claimsIn(namespace: Thing, claims: readonly Thing[]): Thing[] {
  return claims.filter(({ object }) => object.metadata.namespace === namespace.object.metadata.name);
}

/** Kyverno writes the uid of the object that has set its rule off on what it generates (kyverno.io/docs/policy-types/cluster-policy/generate). */
function isMadeFor({ object: { metadata } }: Thing, claim: Thing): boolean {
  return metadata.uid !== undefined && Object.values(claim.object.metadata.labels ?? {}).includes(metadata.uid);
}

/** As the reference names them: drctl does not read the owner of a set that leaves its claims behind. */
function customOwnersOf({ endpoint, object }: Thing): Thing[] {
  const { namespace, ownerReferences = [] } = object.metadata;
  return ownerReferences
    .filter(({ apiVersion, kind }) => isCustom(apiVersion, kind))
    .map(({ apiVersion, kind, name, uid }) => ({
      endpoint,
      object: { apiVersion, kind, metadata: { name, uid, ...(namespace !== undefined && { namespace }) } },
    }));
}

/** Labels of Kubernetes, of drctl, and of the deployers that other rules judge. */
const KNOWN_DOMAIN = /(?:^|\.)(?:kubernetes\.io|argoproj\.io|helm\.sh|drctl)$/;

/** Tells whether a custom resource owns a claim or its set. The sets are looked at once, for thousands of claims. */
export function customOwnedIn(view: ClusterView): (claim: Thing) => boolean {
  const stems = new Set(
    view
      .ofKind('apps', 'StatefulSet')
      .filter((set) => customOwnersOf(set).length > 0)
      .flatMap(({ object }) =>
        listAt(object, 'spec', 'volumeClaimTemplates').map(
          (one) =>
            `${object.metadata.namespace ?? ''}/${textAt(one, 'metadata', 'name') ?? ''}-${object.metadata.name}`,
        ),
      ),
  );
  return (claim) => {
    const { namespace = '', name } = claim.object.metadata;
    return customOwnersOf(claim).length > 0 || stems.has(`${namespace}/${name.replace(/-\d+$/, '')}`);
  };
}

/** The claims whose owner or label shows a program that no rule knows. Zalando's operator says only `spilo`. */
function withProgram(claims: readonly Thing[], view: ClusterView): Thing[] {
  if (claims.length === 0) return [];
  const isOwned = customOwnedIn(view);
  return claims.filter((claim) => {
    const { labels = {} } = claim.object.metadata;
    return (
      isOwned(claim) ||
      programsIn(labels).length > 0 ||
      Object.values(labels).some((value) => /operator|^spilo$/.test(value))
    );
  });
}

/** The prefixes of those labels that are for a program which no rule knows. */
export function programsIn(labels: Readonly<Record<string, string>> = {}): string[] {
  return Object.keys(labels).flatMap((key) => {
    const [domain = '', name] = key.split('/');
    return name === undefined || KNOWN.test(domain) || KNOWN_DOMAIN.test(domain) ? [] : domain;
  });
}

/** By the usual names; Kubebuilder calls each one `controller-manager`. */
const OPERATOR = /operator|controller-manager|cloudnative-pg|kyverno/;

/** An operator gets another image, option or setting. Strimzi 0.30 deleted the StatefulSets of 0.29, and Argo CD pruned their claims (argo-cd#10974). */
function isOtherOperator(was: Thing, is: Thing): boolean {
  const { kind, metadata } = was.object;
  if (SETTINGS.has(kind)) return OPERATOR.test(metadata.name) && hasOtherContent(was, is);
  const [before = [], after = []] = [was, is].map(({ object }) =>
    listAt(templateOf(kind, object), 'spec', 'containers').map((one) => PROGRAM.map((field) => fieldOf(one, field))),
  );
  const images = [...before, ...after].map(([image]) => String(image));
  return RUNNERS.has(kind) && !isDeepStrictEqual(before, after) && OPERATOR.test([metadata.name, ...images].join(' '));
}

const PROGRAM = ['image', 'command', 'args', 'env', 'envFrom'];
