import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import { createSnapshot } from '../../src/sandbox/ec2/snapshots.ts';
import type { Json, JsonObject, KubeObject } from '../../src/sandbox/types.ts';
import { partOf } from '../../src/actions/kube/compare.ts';
import { type Admin, adminOf, type Name, nameOf } from './admin.ts';
import { fieldOf, type Seen } from './seen.ts';

/** One request as plain data: what drctl is asked to do as a Change, and what anybody may send without it. */
export type Request = KubeRequest | { readonly verb: 'tag' | 'snapshot'; readonly id: string };

type KubeRequest =
  | {
      readonly verb: 'patch';
      readonly target: Name;
      readonly spelled: 'merge' | 'json' | 'strategic' | 'apply';
      /** As a merge patch: `null` removes. */
      readonly patch: JsonObject;
    }
  | { readonly verb: 'scale'; readonly target: Name; readonly from: number; readonly to: number }
  | { readonly verb: 'create'; readonly object: KubeObject }
  | {
      readonly verb: 'delete';
      readonly target: Name;
      readonly propagation?: 'Orphan' | 'Background' | 'Foreground';
    };

/** One of drctl's own: it never removes another's, so the undo of such a tag would be refused on purpose. */
export const TAGS = { 'drctl/note': 'seen' };

/** Sends it as it is. Throws what the API answers when it refuses. */
export async function sendRaw(request: Request, seen: Seen, sandbox: Sandbox): Promise<void> {
  if (!('id' in request)) return sendToCluster(request, seen, adminOf(sandbox));
  if (request.verb === 'tag') Object.assign(sandbox.cloud.volume(request.id).tags, TAGS);
  else createSnapshot(sandbox.cloud, { volumeId: request.id, tags: {} });
}

export async function sendToCluster(request: KubeRequest, seen: Seen, admin: Admin): Promise<void> {
  switch (request.verb) {
    case 'patch': {
      const { target, spelled, patch } = request;
      if (spelled === 'apply') await admin.apply(manifestOf(target, patch));
      else await admin.patch(target, spelled === 'json' ? operationsOf(seen.get(target), patch) : patch, spelled);
      return;
    }
    case 'scale':
      await admin.patch(request.target, { spec: { replicas: request.to } }, 'merge', 'scale');
      return;
    case 'create':
      await admin.create(request.object);
      return;
    case 'delete': {
      const uid = seen.get(request.target)?.metadata.uid;
      const { propagation } = request;
      return admin.delete(request.target, { ...(uid !== undefined && { uid }), ...(propagation && { propagationPolicy: propagation }) }); // prettier-ignore
    }
  }
}

/** What takes it back; undefined where nothing can. `before` is the world that it was sent to. */
export function reverseOf(request: Request, before: Seen): Request | undefined {
  switch (request.verb) {
    case 'patch': {
      const patch = partOf(before.get(request.target), request.patch) as JsonObject;
      return { ...request, spelled: 'merge', patch };
    }
    case 'scale':
      return { ...request, from: request.to, to: request.from };
    case 'create':
      return { verb: 'delete', target: nameOf(request.object) };
    default:
      return undefined;
  }
}

/** The fields of a merge patch as a manifest to apply: it cannot remove anything. */
export function manifestOf({ apiVersion, kind, name, namespace }: Name, patch: JsonObject): KubeObject {
  const { metadata, ...rest } = patch;
  const named = { name, ...(namespace !== undefined && { namespace }) };
  return { apiVersion, kind, ...rest, metadata: { ...(metadata as JsonObject | undefined), ...named } };
}

/** The same patch as JSON patch operations: parents that are not there are added whole. */
export function operationsOf(
  live: KubeObject | undefined,
  patch: JsonObject,
  path: readonly string[] = [],
): JsonObject[] {
  return Object.entries(patch).flatMap(([key, value]): JsonObject[] => {
    const here = [...path, key];
    const there = fieldOf(live, ...here);
    const pointer = here.map((part) => `/${part.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
    if (value === null) return there === undefined ? [] : [{ op: 'remove', path: pointer }];
    if (isMap(value) && isMap(there)) return operationsOf(live, value, here);
    return [{ op: 'add', path: pointer, value }];
  });
}

function isMap(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
