import { isDeepStrictEqual } from 'node:util';
import { type Change, isHole, type Risk } from '../model/change.ts';
import { isLastToLetGo, stillHeldBy } from '../model/hold-mark.ts';
import { isJsonObject, type Json } from '../model/json.ts';
import { labelOf, type ObjectRef } from '../model/object-ref.ts';
import { commandLine } from '../model/quote.ts';
import type { ChangeKind, Probe } from '../ports/change-kind.ts';
import type { KubeWrite } from '../ports/read-world.ts';
import { allowed } from './allowed.ts';
import { BODIES, bodyOf } from './bodies.ts';
import { fieldDiff, hasHole, leavesOf, showsFields, valueAt } from './fields.ts';
import {
  guardSame,
  keptOf,
  kubeEndpointOf,
  kubeNameOf,
  kubePermission,
  kubectlTarget,
  readLive,
  stop,
} from './kube-target.ts';
import { judgeAnswer } from './stored.ts';
import { fieldTraces } from './switches.ts';

const body = BODIES['kube/patch'];

export interface PatchSpec {
  readonly object: ObjectRef;
  readonly type: 'json' | 'merge' | 'strategic';
  /** Guards are in it: JSON-patch `test`s on uid and phase, or `metadata.uid` in a merge patch. */
  readonly patch: Json;
  readonly subresource?: 'status' | 'scale';
  /** It has no way back by itself. */
  readonly final?: true;
  /** The written fields only; null where a field is not there. */
  readonly before: Json;
  readonly after: Json;
  readonly risk: Risk;
  readonly because?: string;
}

export function patchObject({ type, patch, subresource, final, ...rest }: PatchSpec): Change {
  return allowed({
    kind: 'kube/patch',
    ...rest,
    body: { type, patch, ...(subresource !== undefined && { subresource }), ...(final && { final }) },
  });
}

export const kubePatch: ChangeKind = {
  kind: 'kube/patch',
  summary: 'Change fields of a Kubernetes object',
  body,
  repeat: 'repeatable',
  describe: (change) => `${labelOf(change.object)}: ${fieldDiff(change.before, change.after).join(', ') || 'patch'}`,
  command(change) {
    const { type, patch, subresource } = bodyOf('kube/patch', change);
    const words = ['kubectl', 'patch', ...kubectlTarget(change), '--type', type, '--patch', JSON.stringify(patch)];
    // Flux removes the fields that kubectl has written under its own name
    words.push('--field-manager', 'drctl');
    return commandLine([...words, ...(subresource === undefined ? [] : ['--subresource', subresource])]);
  },
  permission: (change) => [kubePermission(change, 'patch', bodyOf('kube/patch', change).subresource)],
  async guard(change, world) {
    const live = await readLive(change, world);
    const others = stillHeldBy(change, live?.metadata.annotations ?? {});
    if (others.length > 0)
      return stop(`${labelOf(change.object)} stays stopped: ${others.join(', ')} still needs that`);
    const verdict = guardSame(change, live);
    // No patch can test that a mark is absent, and another run may add its mark after this read.
    const version = isLastToLetGo(change) ? live?.metadata.resourceVersion : undefined;
    return verdict.go && version !== undefined ? { go: true, version } : verdict;
  },
  guardedByServer: testsItself,
  write,
  async perform(change, outlet, version) {
    const answer = await outlet.kube(kubeEndpointOf(change), write(change, version));
    return { ...keptOf(answer), ...judgeAnswer(change, answer) };
  },
  async probe(change, world): Promise<Probe> {
    const live = await readLive(change, world);
    const { uid } = change.object;
    if (!live || (uid !== undefined && live.metadata.uid !== uid)) return 'cannot-tell';
    if (showsFields(change.after, live, true)) return 'done';
    return showsFields(change.before, live, true) ? 'absent' : 'cannot-tell';
  },
  leaves: fieldTraces,
  reverse: reverseOf,
  async writtenSince(change, world) {
    const [field] = addedTo(change.before, change.after, await readLive(change, world));
    return field === undefined ? undefined : `the undo would also remove ${field}, which this step did not write`;
  },
};

/** The fields that others have added to a map which this Change has made. Its undo removes that whole map. */
function addedTo(before: Json | undefined, after: Json | undefined, live: unknown, path = ''): string[] {
  if (!isJsonObject(after) || isHole(after) || !isJsonObject(live)) return [];
  const isMade = before === null;
  return Object.entries(live).flatMap(([key, value]) => {
    if (!Object.hasOwn(after, key)) return isMade ? `${path}${key}` : [];
    return addedTo(isMade ? null : valueAt(before, key), after[key], value, `${path}${key}.`);
  });
}

/** With a `resourceVersion`, the API answers 409 where somebody has written the object since. */
function write(change: Change, resourceVersion?: string): KubeWrite {
  const { type, patch: planned, subresource } = bodyOf('kube/patch', change);
  const patch = resourceVersion === undefined ? planned : withMetadata(planned, { resourceVersion });
  return { verb: 'patch', target: kubeNameOf(change), type, patch, ...(subresource !== undefined && { subresource }) };
}

/** A JSON patch whose leading tests name the uid and every field of `before`; a field that must be absent cannot be tested. */
function testsItself(change: Change): boolean {
  const { type, patch } = bodyOf('kube/patch', change);
  const { uid } = change.object;
  if (type !== 'json' || !Array.isArray(patch) || uid === undefined || hasHole(change.body)) return false;
  const tested = new Map<Json | undefined, Json | undefined>();
  for (const operation of patch) {
    // what a test says after a write, it says of what was written
    if (!isJsonObject(operation) || operation['op'] !== 'test') break;
    tested.set(operation['path'], operation['value']);
  }
  const says = ([path, value]: readonly [string, Json]): boolean =>
    value !== null && tested.has(path) && isDeepStrictEqual(tested.get(path), value);
  return says(['/metadata/uid', uid]) && leavesOf(change.before).every(says);
}

/** Back to what it was, by the fields that were written; what is protected (a volume kept) has no way back. */
function reverseOf(change: Change): Change | undefined {
  const { subresource, final } = bodyOf('kube/patch', change);
  const { uid } = change.object;
  if (final) return undefined;
  if (change.before === null || typeof change.before !== 'object') return undefined;
  try {
    return patchObject({
      object: change.object,
      type: 'merge',
      patch: uid === undefined ? change.before : withMetadata(change.before, { uid }),
      ...(subresource !== undefined && { subresource }),
      before: change.after,
      after: change.before,
      risk: change.risk,
      because: 'undone',
    });
  } catch {
    return undefined;
  }
}

/** The API refuses a patch that names another uid or version: the guard of a patch without tests. */
function withMetadata(patch: Json, fields: Readonly<Record<string, string>>): Json {
  if (Array.isArray(patch)) {
    const tests = Object.entries(fields).map(([key, value]) => ({ op: 'test', path: `/metadata/${key}`, value }));
    return [...tests, ...(patch as Json[])];
  }
  const given = patch as { readonly metadata?: Readonly<Record<string, Json>> };
  return { ...given, metadata: { ...given.metadata, ...fields } };
}
