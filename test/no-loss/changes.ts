import { partOf } from '../../src/actions/kube/compare.ts';
import {
  applyObject,
  createObject,
  deleteObject,
  patchObject,
  scaleObject,
  snapshotVolume,
  tagResource,
} from '../../src/changes/index.ts';
import { CHANGE_TAG } from '../../src/model/owner-tags.ts';
import type { Change } from '../../src/model/change.ts';
import { type JsonObject, merged } from '../../src/model/json.ts';
import type { ObjectRef } from '../../src/model/object-ref.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import type { Name } from './admin.ts';
import { manifestOf, operationsOf, type Request, TAGS } from './requests.ts';
import { fieldOf, type Seen } from './seen.ts';

/** The request as an action would plan it. Throws what the builders refuse. */
export function changeOf(request: Request, seen: Seen): Change {
  switch (request.verb) {
    case 'patch':
      return request.spelled === 'apply' ? appliedOf(request, seen) : patchedOf(request, seen);
    case 'scale':
      return scaleObject({ object: refOf(request.target, seen), from: request.from, to: request.to });
    case 'create':
      return createObject({ endpoint: 'cluster', manifest: request.object as unknown as KubeObject });
    case 'delete': {
      const { target, propagation } = request;
      const proof = target.kind === 'PersistentVolumeClaim' ? proofOf(target, seen) : undefined;
      return deleteObject({
        object: refOf(target, seen),
        ...(propagation && { propagation }),
        ...(proof && { proof }),
      });
    }
    case 'tag':
      return tagResource({
        resource: { kind: 'Volume', id: request.id },
        set: TAGS,
        before: Object.fromEntries(Object.keys(TAGS).map((key) => [key, null])),
      });
    case 'snapshot':
      return snapshotVolume({ volumeId: request.id, description: 'law', tags: { [CHANGE_TAG]: 'law' } });
  }
}

type Patch = Extract<Request, { verb: 'patch' }>;

function patchedOf({ target, spelled, patch }: Patch, seen: Seen): Change {
  const live = seen.get(target);
  const object = refOf(target, seen);
  const test = { op: 'test', path: '/metadata/uid', value: object.uid };
  const named = { ...patch, metadata: { ...(patch['metadata'] as JsonObject | undefined), uid: object.uid } };
  // A whole map replaces what somebody may have put there since, a protection too. So an action tests that there is none.
  const isNewMap = (key: string): boolean => ['annotations', 'labels'].includes(key) && !fieldOf(live, 'metadata', key);
  const absent = spelled === 'json' ? Object.keys(patch['metadata'] ?? {}).filter(isNewMap) : [];
  const tests = absent.map((key) => ({ op: 'test', path: `/metadata/${key}`, value: null }));
  return patchObject({
    object,
    type: spelled === 'apply' ? 'merge' : spelled,
    patch: spelled === 'json' ? [test, ...tests, ...operationsOf(live, patch)] : named,
    before: absent.reduce((found, key) => merged(found, { metadata: { [key]: null } }), partOf(live, patch)),
    after: patch,
    risk: 'disruptive',
  });
}

function appliedOf({ target, patch }: Patch, seen: Seen): Change {
  return applyObject({
    endpoint: 'cluster',
    manifest: manifestOf(target, patch) as unknown as KubeObject,
    force: true,
    before: partOf(seen.get(target), patch),
    after: patch,
    uid: refOf(target, seen).uid,
    risk: 'disruptive',
  });
}

function refOf(target: Name, seen: Seen): ObjectRef & { readonly uid: string } {
  return { endpoint: 'cluster', ...target, uid: seen.get(target)?.metadata.uid ?? '' };
}

/** As an action would have read it: a claim whose volume does not say Retain has no proof. */
function proofOf(claim: Name, seen: Seen): Parameters<typeof deleteObject>[0]['proof'] {
  const volume = fieldOf(seen.get(claim), 'spec', 'volumeName');
  if (typeof volume !== 'string') return { unbound: true };
  const found = seen.get({ kind: 'PersistentVolume', name: volume });
  if (fieldOf(found, 'spec', 'persistentVolumeReclaimPolicy') !== 'Retain') return undefined;
  return { volume, uid: found?.metadata.uid ?? '', policy: 'Retain' };
}
