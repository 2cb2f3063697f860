import { DrctlError } from '../../model/errors.ts';
import type { KubeName, KubeResource, KubeWrite } from '../../ports/read-world.ts';
import type { KubeCall } from './api.ts';
import { collectionPath, objectPath } from './paths.ts';

export const FIELD_MANAGER = 'drctl';

/** What a write is about. */
export function targetOf(write: KubeWrite): KubeName {
  if (write.verb === 'patch' || write.verb === 'delete') return write.target;
  const { apiVersion, kind, metadata } = write.object;
  return {
    apiVersion,
    kind,
    name: metadata.name,
    ...(metadata.namespace !== undefined && { namespace: metadata.namespace }),
  };
}

/** The request that performs a write, or with `dryRun` tries it. The door and the dry run send the very same. */
export function callOf(write: KubeWrite, resource: KubeResource, dryRun: boolean): KubeCall {
  const { kind, name, namespace } = targetOf(write);
  // the server would write the object all the same, and drctl has judged another one
  if (!resource.namespaced && namespace !== undefined)
    throw new DrctlError('NamespaceGiven', 'user', `${kind} ${name} lives in no namespace, and ${namespace} is given`);
  const path = (subresource?: string): string => objectPath(resource, name, namespace, subresource);
  const what = `${write.verb} ${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
  // without Strict the server drops unknown fields and only warns (fact 72)
  const query = { fieldManager: FIELD_MANAGER, fieldValidation: 'Strict', ...(dryRun && { dryRun: 'All' }) };
  switch (write.verb) {
    case 'create':
      path(); // a namespaced kind without a namespace is refused before anything is asked
      return { what, method: 'POST', path: collectionPath(resource, namespace), query, body: write.object };
    case 'apply':
      return {
        what,
        method: 'PATCH',
        path: path(),
        query: { ...query, ...(write.force && { force: 'true' }) },
        body: write.object,
        contentType: 'application/apply-patch+yaml',
      };
    case 'patch':
      return {
        what,
        method: 'PATCH',
        path: path(write.subresource),
        query,
        body: write.patch,
        contentType: PATCH_TYPES[write.type],
      };
    case 'delete':
      return {
        what,
        method: 'DELETE',
        path: path(),
        body: deleteOptions(write, dryRun),
        query: dryRun ? { dryRun: 'All' } : {},
      };
  }
}

const PATCH_TYPES = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
} as const;

/** The API server reads no parameter of a DELETE that has a body (kubernetes: apiserver/pkg/endpoints/handlers/delete.go): a trial must say so here. */
function deleteOptions(
  { preconditions, propagation }: Extract<KubeWrite, { verb: 'delete' }>,
  dryRun: boolean,
): object {
  return {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    preconditions,
    ...(dryRun && { dryRun: ['All'] }),
    ...(propagation !== undefined && { propagationPolicy: propagation }),
  };
}
