import { isDeepStrictEqual } from 'node:util';
import { jsonPatchWrites, mergeWrites, type FieldWrite } from '../changes/field-writes.ts';
import { detachedBy, kubeWriteOf } from '../changes/index.ts';
import type { Change } from '../model/change.ts';
import { isJsonObject, type Json } from '../model/json.ts';
import { groupOf } from '../model/object-ref.ts';
import type { KubeMeta, KubeObject } from '../ports/read-world.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ObjectEvent } from './rule.ts';
import type { Thing } from './thing.ts';

/**
 * What a Change does to its object, by the bytes that would be sent. Undefined for one that neither writes a Kubernetes object nor
 * detaches a disk: what a command or a person does is not known here.
 */
export function eventOf(change: Change, view: ClusterView): ObjectEvent | undefined {
  const detached = detachedBy(change);
  if (detached !== undefined) return { detached };
  const named = namedBy(change, view);
  const write = named && kubeWriteOf(change);
  if (!named || !write) return undefined;
  const was = view.find(named) ?? named;
  switch (write.verb) {
    case 'create':
      return { is: { ...named, object: write.object } };
    case 'apply': {
      if (change.before === null) return { is: { ...named, object: write.object } };
      const applied = view.applied.get(change);
      // an apply also takes away what its manifest no longer names: the dry run of the plan has written that into `after`
      const writes = [write.object as unknown as Json, change.after].flatMap((one) => mergeWrites(one) ?? []);
      return {
        was,
        is: applied ? { ...was, object: applied } : written(was, writes),
      };
    }
    case 'patch':
      return patched(was, write.type === 'json' ? jsonPatchWrites(write.patch) : mergeWrites(write.patch));
    case 'delete':
      return { was, orphans: write.propagation === 'Orphan' };
  }
}

/** The object as its Change names it, with the written fields as they were: enough where the view does not have it. */
function namedBy({ object, before }: Change, view: ClusterView): Thing | undefined {
  const { apiVersion, kind, name, namespace, uid } = object;
  const endpoint = view.homeOf(object.endpoint);
  if (endpoint === undefined || apiVersion === undefined) return undefined;
  const fields = isJsonObject(before) ? before : {};
  const metadata: KubeMeta = {
    ...(isJsonObject(fields['metadata']) ? fields['metadata'] : {}),
    name,
    ...(namespace !== undefined && { namespace }),
    ...(uid !== undefined && { uid }),
  };
  return { endpoint, object: { ...fields, apiVersion, kind, metadata } };
}

/** The kinds of Kubernetes have their status in a subresource, so the server leaves it out of a patch. Others may take it. */
function patched(was: Thing, writes: readonly FieldWrite[] = []): ObjectEvent {
  const status = writes.filter(({ path }) => path[0] === 'status');
  if (!groupOf(was.object.apiVersion).includes('.'))
    return {
      was,
      is: written(
        was,
        writes.filter((one) => !status.includes(one)),
      ),
    };
  // this is how a sync is ended, and nothing else follows from it
  const isEnd = ({ path, after }: FieldWrite): boolean =>
    after === 'merged' ||
    (path.join('.') === 'status.operationState.phase' && isDeepStrictEqual(after, { value: 'Terminating' }));
  return { was, is: written(was, writes), ...(!status.every(isEnd) && { writesStatus: true }) };
}

function written(was: Thing, writes: readonly FieldWrite[] | undefined): Thing {
  return { ...was, object: afterWrites(was.object, writes) };
}

/** A copy of the object with these fields written. */
export function afterWrites(was: KubeObject, writes: readonly FieldWrite[] | undefined): KubeObject {
  // what cannot be told is refused before anybody asks for its consequences (changes/allowed.ts)
  const object = { ...was } as unknown as Tree;
  for (const write of writes ?? []) put(object, write);
  return object as unknown as KubeObject;
}

type Tree = { [key: string]: Tree | Json };

/** Copies what lies on the path, and shares the rest with the object as it was: volumes come by the thousand. */
function put(root: Tree, { path, after }: FieldWrite): void {
  if (path.length === 0) return;
  let at: Tree = root;
  // merged with an empty object, a field that was not there is one
  for (const key of after === 'merged' ? path : path.slice(0, -1)) {
    const next = at[key];
    if (Array.isArray(next)) at[key] = [...(next as Json[])];
    else at[key] = typeof next === 'object' ? { ...(next as Tree | null) } : {};
    at = at[key] as Tree;
  }
  if (after === 'merged') return;
  const last = path.at(-1) ?? '';
  if (after === 'gone') Reflect.deleteProperty(at, last);
  else if (Array.isArray(at) && last === '-') at.push(after === 'unknown' ? null : after.value);
  else at[last] = after === 'unknown' ? UNKNOWN : structuredClone(after.value);
}

/** A value that a patch copies from elsewhere: equal to nothing that was there. */
const UNKNOWN = 'drctl: not known';
