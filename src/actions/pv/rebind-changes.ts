import type { ClaimFacts } from '../../inventory/claim.ts';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import {
  BOUND_BY_CONTROLLER,
  type ClaimMarks,
  OLD_ZONE_KEY,
  type PvFacts,
  ZONE_KEY,
} from '../../inventory/persistent-volume.ts';
import { bytesOf } from '../../inventory/quantity.ts';
import type { Situation } from '../../model/action.ts';
import type { Change } from '../../model/change.ts';
import { REBOUND } from '../../model/hold-mark.ts';
import type { Json } from '../../model/json.ts';
import type { ObjectRef } from '../../model/object-ref.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { createObject, patchObject } from '../../changes/index.ts';
import { BINDING_ANNOTATIONS } from './expected-claims.ts';

// What is the same for every volume is made once: a plan of 10,000 volumes is kept for the whole run (docs/bench.md).
const IS_RELEASED = { op: 'test', path: '/status/phase', value: 'Released' };
const REMOVE_UID = { op: 'remove', path: '/spec/claimRef/uid' };
const REMOVE_VERSION = { op: 'remove', path: '/spec/claimRef/resourceVersion' };
const USUAL_MARK = markWith('yes');

/**
 * Removes the uid of the deleted claim from the PV, and reserves it for `to` by namespace and name, so that no other claim gets the PV
 * (fact 6). The patch tests uid and phase, because on a Bound PV it would make the live claim Lost (fact 37).
 */
export function releasePv(pv: PvFacts, to: Pick<ExpectedClaim, 'namespace' | 'name'>, situation: Situation): Change {
  if (!pv.claim) return reservePv(pv, to, situation);
  const { endpoint } = situation;
  const { uid, resourceVersion, namespace, name } = pv.claim;
  const mark = markOf(pv);
  // All tests stand first and say all that `before` says: the server is the guard, and nothing need be read again.
  const patch: Json[] = [
    { op: 'test', path: '/metadata/uid', value: pv.uid },
    { op: 'test', path: '/spec/claimRef/namespace', value: namespace },
    { op: 'test', path: '/spec/claimRef/name', value: name },
  ];
  patch.push(...mark.tests);
  if (uid !== undefined) {
    patch.push({ op: 'test', path: '/spec/claimRef/uid', value: uid });
    patch.push(pv.phase === 'Failed' ? { ...IS_RELEASED, value: 'Failed' } : IS_RELEASED, REMOVE_UID);
  }
  if (resourceVersion !== undefined) patch.push(REMOVE_VERSION);
  patch.push(...mark.removals);
  if (to.namespace !== namespace) patch.push({ op: 'replace', path: '/spec/claimRef/namespace', value: to.namespace });
  if (to.name !== name) patch.push({ op: 'replace', path: '/spec/claimRef/name', value: to.name });
  const fields = (of: typeof to, claimUid: string | null) => ({
    spec: { claimRef: { namespace: of.namespace, name: of.name, uid: claimUid } },
  });
  return patchObject({
    object: { endpoint, apiVersion: 'v1', kind: 'PersistentVolume', name: pv.name, uid: pv.uid },
    type: 'json',
    patch,
    before: { ...mark.before, ...fields({ namespace, name }, uid ?? null) },
    after: { ...mark.after, ...fields(to, null) },
    risk: 'safe',
    because: `free ${pv.name} from the dead claim, reserved for ${to.namespace}/${to.name}`,
  });
}

/**
 * The mark by which Kubernetes says that it chose the PV for a claim itself. It goes with the old claim: left behind, it would say so of
 * the new one.
 */
function markOf({ boundByController }: PvFacts): typeof USUAL_MARK {
  return boundByController === 'yes' ? USUAL_MARK : markWith(boundByController);
}

function markWith(boundByController: string | undefined): {
  readonly tests: readonly Json[];
  readonly removals: readonly Json[];
  readonly before?: { readonly metadata: Json };
  readonly after?: { readonly metadata: Json };
} {
  if (boundByController === undefined) return { tests: [], removals: [] };
  const path = `/metadata/annotations/${BOUND_BY_CONTROLLER.replaceAll('/', '~1')}`;
  return {
    tests: [{ op: 'test', path, value: boundByController }],
    removals: [{ op: 'remove', path }],
    before: { metadata: { annotations: { [BOUND_BY_CONTROLLER]: boundByController } } },
    after: { metadata: { annotations: { [BOUND_BY_CONTROLLER]: null } } },
  };
}

const TODAYS_LABELS: Readonly<Record<string, string>> = {
  [OLD_ZONE_KEY]: ZONE_KEY,
  'failure-domain.beta.kubernetes.io/region': 'topology.kubernetes.io/region',
};

/** The API takes a node affinity where there was none, and today's labels in the place of the old ones; nothing else (fact 76). */
export function sayZone(pv: PvFacts, zone: string, { endpoint }: Situation): Change {
  const before = pv.unsaidZone?.affinity ?? null;
  const expression = { key: ZONE_KEY, operator: 'In', values: [zone] };
  const after: Json = before
    ? (JSON.parse(JSON.stringify(before), (key, value: Json) =>
        key === 'key' && typeof value === 'string' ? (TODAYS_LABELS[value] ?? value) : value,
      ) as Json)
    : { required: { nodeSelectorTerms: [{ matchExpressions: [expression] }] } };
  return patchObject({
    object: { endpoint, apiVersion: 'v1', kind: 'PersistentVolume', name: pv.name, uid: pv.uid },
    type: 'json',
    patch: [
      { op: 'test', path: '/metadata/uid', value: pv.uid },
      { op: 'test', path: '/spec/nodeAffinity', value: before },
      { op: before ? 'replace' : 'add', path: '/spec/nodeAffinity', value: after },
    ],
    before: { spec: { nodeAffinity: before } },
    after: { spec: { nodeAffinity: after } },
    risk: 'safe',
    because: `its disk is in ${zone}, and schedulers cannot read that on it`,
  });
}

/** One that is for no claim: any claim that fits could get it. */
function reservePv(
  pv: PvFacts,
  { namespace, name }: Pick<ExpectedClaim, 'namespace' | 'name'>,
  { endpoint }: Situation,
) {
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name };
  const mark = markOf(pv);
  return patchObject({
    object: { endpoint, apiVersion: 'v1', kind: 'PersistentVolume', name: pv.name, uid: pv.uid },
    type: 'json',
    patch: [
      { op: 'test', path: '/metadata/uid', value: pv.uid },
      { op: 'test', path: '/spec/claimRef', value: null },
      ...mark.tests,
      { op: 'add', path: '/spec/claimRef', value: claimRef },
      ...mark.removals,
    ],
    before: { ...mark.before, spec: { claimRef: null } },
    after: { ...mark.after, spec: { claimRef } },
    risk: 'safe',
    because: `reserve ${pv.name}, which is for no claim, for ${namespace}/${name}`,
  });
}

/**
 * Kubernetes gave it to its claim because it was free. A person has said that it is right: from then on nothing tells it from one that was
 * reserved.
 */
export function confirmPv(pv: PvFacts, { endpoint }: Situation): Change {
  const { before = {}, after = {} } = markOf(pv);
  return patchObject({
    object: { endpoint, apiVersion: 'v1', kind: 'PersistentVolume', name: pv.name, uid: pv.uid },
    type: 'merge',
    patch: { metadata: { uid: pv.uid, annotations: { [BOUND_BY_CONTROLLER]: null } } },
    before,
    after,
    risk: 'safe',
    because: `a person chose ${pv.name} for its claim`,
  });
}

/** The claim as it was, `marks` and all, with its volume in `volumeName`: for such a claim no empty volume is provisioned (fact 38). */
export function makeClaim(
  claim: ExpectedClaim,
  pv: PvFacts,
  marks: ClaimMarks,
  { endpoint, address }: Situation,
): Change {
  const { namespace, name } = claim;
  const manifest: KubeObject = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name,
      namespace,
      ...((claim.labels ?? marks.labels) && { labels: { ...marks.labels, ...claim.labels } }),
      annotations: { ...marks.annotations, ...claim.annotations, [REBOUND]: address },
    },
    spec: {
      ...claim.origin,
      accessModes: pv.accessModes,
      resources: { requests: { storage: requestOf(claim, pv) } },
      storageClassName: pv.storageClass,
      volumeMode: pv.volumeMode,
      volumeName: pv.name,
      ...(pv.attributesClass !== undefined && { volumeAttributesClassName: pv.attributesClass }),
    },
  };
  return createObject({ endpoint, manifest, because: `the claim again, on its own volume ${pv.name}` });
}

/** What the manifest asks for, but never more than the volume has: the API does not compare them here (fact 39). */
function requestOf(claim: ExpectedClaim, pv: PvFacts): string {
  const asked = claim.request === undefined ? undefined : bytesOf(claim.request);
  const fits = asked !== undefined && pv.capacityBytes !== undefined && asked <= pv.capacityBytes;
  return (fits ? claim.request : undefined) ?? pv.capacity ?? '0';
}

/** A claim without `volumeName` may be given one, once. From then on no volume is provisioned for it (fact 38). */
export function adoptClaim(live: ClaimFacts, pv: PvFacts, { endpoint }: Situation): Change {
  return patchObject({
    object: claimRef(endpoint, live.namespace, live.name, live.uid),
    type: 'json',
    patch: [
      { op: 'test', path: '/metadata/uid', value: live.uid },
      { op: 'add', path: '/spec/volumeName', value: pv.name },
    ],
    before: { spec: { volumeName: null } },
    after: { spec: { volumeName: pv.name } },
    risk: 'safe',
    because: 'a waiting claim of that name: name its volume, so that no empty one is made for it',
  });
}

/**
 * Any change of the claim makes the binder look at it at once, and not up to 15 s later (fact 36). This one also removes the
 * annotations of an exported manifest that made the claim Lost (fact 11).
 */
export function nudgeClaim(live: ClaimFacts, pv: PvFacts, { endpoint, address }: Situation): Change {
  const poison = BINDING_ANNOTATIONS.filter((key) => live.annotations[key] !== undefined && BREAKS_BINDING.has(key));
  const annotations: Record<string, Json> = { [REBOUND]: address };
  for (const key of poison) annotations[key] = null;
  return patchObject({
    object: claimRef(endpoint, live.namespace, live.name, live.uid),
    type: 'merge',
    patch: { metadata: { uid: live.uid, annotations } },
    before: {
      metadata: {
        annotations: Object.fromEntries(Object.keys(annotations).map((key) => [key, live.annotations[key] ?? null])),
      },
    },
    after: { metadata: { annotations } },
    risk: 'safe',
    because: `let the binder look at the waiting claim again, for ${pv.name}`,
  });
}

const BREAKS_BINDING: ReadonlySet<string> = new Set([BINDING_ANNOTATIONS[0], BINDING_ANNOTATIONS[1]]);

export function isNudged(live: ClaimFacts, { address }: Situation): boolean {
  return live.annotations[REBOUND] === address;
}

export function claimRef(
  endpoint: 'cluster' | 'argocd',
  namespace: string,
  name: string,
  uid: string,
): ObjectRef & { readonly uid: string } {
  return {
    endpoint,
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    namespace,
    name,
    uid,
  };
}
