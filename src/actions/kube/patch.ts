import { z } from 'zod';
import { compile } from '../../expr/compile.ts';
import { isMissingKey } from '../../expr/expression-error.ts';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import { isJsonObject, type Json, type JsonObject, merged } from '../../model/json.ts';
import { labelOf } from '../../model/object-ref.ts';
import type { KubeObject, KubeReader, ReadWorld } from '../../ports/read-world.ts';
import { patchObject } from '../../changes/index.ts';
import { orRefusal } from '../refusal.ts';
import { onEitherCluster } from '../scopes.ts';
import { partOf, sameForServer } from './compare.ts';
import { heldElsewhere } from './held-elsewhere.ts';
import { kubeNameOf, objectShape, refOf } from './object-ref.ts';
import { againstUndo, askAbout, reachOfPatch, reachOfShared } from './shared-deployers.ts';
import { type SharedWrite, sharedWriteOf } from './shared-parts.ts';
import { showKindOf } from '../next.ts';
import { refusalOfRelease } from './held-here.ts';

const json: z.ZodType<Json> = z.json();

const input = z.strictObject({
  ...objectShape,
  patch: z
    .record(z.string(), json)
    .refine((patch) => Object.keys(patch).length > 0, { message: 'an empty patch changes nothing' })
    .describe('A merge patch (RFC 7386): what is written is set, null removes, a list is replaced whole'),
  expect: z.string().min(1).optional().describe('CEL over self: where it is true, the patch is not needed'),
});

type Input = z.infer<typeof input>;

interface Seen {
  readonly live?: KubeObject;
  /** As the API server would store it. */
  readonly written?: KubeObject;
  /** The API server says that the patch would change nothing: it leaves out an empty list, for example. */
  readonly isSame?: boolean;
  /** The API server says that it would not take the patch. */
  readonly refused?: string;
  readonly shared?: SharedWrite | undefined;
}

/** Forbidden, and invalid. A webhook that knows no dry run answers 400, and may well let the patch through. */
const REFUSALS: ReadonlySet<number> = new Set([403, 422]);

/** One guarded merge patch. What protects data is not for it: those patches are refused here, whatever the runbook says. */
export const kubePatch = defineAction<ReadWorld, Input, Seen>({
  name: 'kube/patch',
  summary: 'Set or remove fields of one object',
  kind: 'converge',
  input,
  touches: ({ kind, namespace }) =>
    onEitherCluster({
      verbs: ['patch'],
      kinds: [kind],
      worst: 'disruptive',
      atMost: 1,
      ...(namespace !== undefined && { namespaces: [namespace] }),
    }),
  observe: async (given, world, { endpoint }) => {
    const kube = world.kube(endpoint);
    const live = await kube.get(kubeNameOf(given));
    if (!live) return {};
    const tried = await tryPatch(given, live, kube);
    return { live, ...tried, shared: await sharedWriteOf(live, tried.written ?? patchedOf(live, given), kube) };
  },
  plan,
  againstUndo,
});

/** What a dry run says. Nothing where none is needed, or none is answered. */
async function tryPatch(given: Input, live: KubeObject, kube: KubeReader): Promise<Seen> {
  const isRefused = forbiddenIn(given) !== undefined || live.metadata.namespace !== given.namespace;
  if (given.expect !== undefined || isApplied(live, given.patch) || isRefused) return {};
  const tried = await kube.dryRun({ verb: 'patch', target: kubeNameOf(given), type: 'merge', patch: given.patch });
  if (!('object' in tried)) return REFUSALS.has(tried.status) ? { refused: `(${tried.status}): ${tried.refused}` } : {};
  // a kind without the subresource, such as an Application, takes a patch of its status
  const takesStatus = 'status' in given.patch && isApplied(tried.object['status'], given.patch['status']);
  const hasStatus = !takesStatus || isApplied(live['status'], given.patch['status']);
  return { written: tried.object, isSame: hasStatus && sameForServer(live, tried.object) };
}

function plan(given: Input, { live, written, isSame, refused, shared }: Seen, situation: Situation): Planned {
  const { endpoint } = situation;
  const label = labelOf(refOf(given, endpoint, undefined));
  const next = [showKindOf(given)];
  const forbidden = forbiddenIn(given);
  if (forbidden !== undefined)
    return { effect: 'blocked', because: `${label}: ${forbidden}`, next: ['leave that out of the patch'] };
  if (!live) return { effect: 'blocked', because: `${label} does not exist`, next };
  if (live.metadata.namespace !== given.namespace)
    return {
      effect: 'blocked',
      because: `${given.kind} ${given.name} lives in no namespace`,
      next: ['leave "namespace" out of the step'],
    };
  if (live.metadata.deletionTimestamp !== undefined)
    return { effect: 'blocked', because: `${label} is being deleted`, next };
  if (isSame && 'status' in given.patch && !isApplied(live['status'], given.patch['status']))
    return {
      effect: 'blocked',
      because: `${label}: the API server ignores a patch of its status`,
      next: ['leave that out of the patch'],
    };
  if (given.expect === undefined ? isSame || isApplied(live, given.patch) : isTrue(given.expect, live))
    return { effect: 'satisfied', because: `${label} is as it should be` };
  const patched = written ?? patchedOf(live, given);
  const held =
    heldElsewhere(live, patched, situation) ??
    refusalOfRelease(live, patched) ??
    askAbout([reachOfPatch(live, given.patch, situation), reachOfShared(shared, situation)], situation);
  if (held) return held;
  const change = orRefusal(() =>
    patchObject({
      object: refOf(given, endpoint, live.metadata.uid),
      type: 'merge',
      patch: withUid(given.patch, live.metadata.uid),
      before: partOf(live, given.patch),
      after: given.patch,
      risk: 'disruptive',
      because: given.expect ?? 'differs',
    }),
  );
  if ('refusal' in change) return { effect: 'blocked', because: change.refusal, next: ['leave that out of the patch'] };
  if (refused !== undefined)
    return { effect: 'blocked', because: `the API refuses ${label} ${refused}`, next, foreseen: [change.made] };
  const items = [{ key: label, changes: [change.made], ready: 1, because: `${label} differs` }];
  // a PersistentVolume or a VolumeSnapshotContent has no namespace, but it belongs to one
  const reaches = ['claimRef', 'volumeSnapshotRef'].flatMap((ref) => textAt(live, 'spec', ref, 'namespace') ?? []);
  return { effect: 'changes', items, ...(given.namespace === undefined && reaches.length > 0 && { reaches }) };
}

/** There is no dry run with `expect`, and a webhook may answer none. */
function patchedOf(live: KubeObject, { patch }: Input): KubeObject {
  return merged(live as unknown as Json, patch) as unknown as KubeObject;
}

/** The API refuses a merge patch that names another uid: an object made again under the name is not patched (fact 31). */
function withUid(patch: JsonObject, uid: string | undefined): JsonObject {
  const metadata = isJsonObject(patch['metadata']) ? patch['metadata'] : {};
  return uid === undefined ? patch : { ...patch, metadata: { ...metadata, uid } };
}

/** Whether the merge patch would change nothing: null means absent. */
function isApplied(live: unknown, patch: unknown): boolean {
  if (patch === null) return live === undefined;
  if (isJsonObject(patch))
    return (
      (isJsonObject(live) || onlyRemoves(patch)) &&
      Object.entries(patch).every(([key, value]) => isApplied(isJsonObject(live) ? live[key] : undefined, value))
    );
  return JSON.stringify(live) === JSON.stringify(patch);
}

/** An empty map is a value: `automated: {}` switches the sync of Argo CD on. */
function onlyRemoves(patch: JsonObject): boolean {
  return Object.keys(patch).length > 0 && Object.values(patch).every((value) => value === null);
}

function isTrue(expect: string, live: KubeObject): boolean {
  const expression = compile(expect, { parameters: {}, steps: [], self: true });
  try {
    return expression.evaluate({ self: live as unknown as Json }) === true;
  } catch (error) {
    if (isMissingKey(error)) return false;
    throw error;
  }
}

/** What a patch must not write although no data is lost at once (facts 6, 11 and 14). The Change itself keeps promise 4. */
function forbiddenIn({ kind, patch }: Input): string | undefined {
  if (kind === 'PersistentVolume' && fieldOf(patch, 'spec', 'claimRef') !== undefined)
    return 'a claimRef is changed by pv/rebind only, which guards it by uid and phase';
  if (fieldOf(patch, 'metadata', 'finalizers') !== undefined) return 'finalizers are never taken off or set by a patch';
  if (fieldOf(patch, 'metadata', 'ownerReferences') !== undefined)
    return 'an owner decides over deletion: ownerReferences are never patched';
  const notes = fieldOf(patch, 'metadata', 'annotations');
  if (notes === null || Object.keys(notes ?? {}).some((key) => /^(?:holder\.)?drctl\//.test(key)))
    return 'this could change the notes by which drctl knows what it has stopped. To start that again, run end-protection';
  if (kind === 'Secret') return 'what a Secret holds would be shown in the plan';
  return undefined;
}
