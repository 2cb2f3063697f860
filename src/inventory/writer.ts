import { stopDeployerText } from './deployed.ts';
import { listAt, textAt } from './fields.ts';
import { isDrctlError } from '../model/errors.ts';
import type { ObjectRef } from '../model/object-ref.ts';
import type { ReadWorld } from '../ports/read-world.ts';

/** The names under which Argo CD and Flux write. */
const DEPLOYERS: ReadonlySet<string> = new Set(['argocd-controller', 'kustomize-controller', 'helm-controller']);

/**
 * Who acts against drctl on an object, as far as it tells: the controller that it belongs to, or whoever wrote it last
 * (kubernetes.io/docs/reference/using-api/server-side-apply, "Field management"). Undefined where it does not.
 */
export async function otherWriterOf(object: ObjectRef, world: Pick<ReadWorld, 'kube'>): Promise<string | undefined> {
  const { endpoint, apiVersion, kind, name, namespace } = object;
  if (apiVersion === undefined || (endpoint !== 'cluster' && endpoint !== 'argocd')) return undefined;
  const live = await world
    .kube(endpoint)
    .get({ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) })
    .catch((error: unknown) => {
      if (isDrctlError(error)) return undefined;
      throw error;
    });
  const owner = live?.metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner) return `${owner.kind} ${owner.name}, to which it belongs: pause that, or its operator`;
  const writers = listAt(live, 'metadata', 'managedFields')
    // a controller reports on each change, and so always writes last
    .filter((one) => textAt(one, 'subresource') !== 'status')
    .map((one) => ({ manager: textAt(one, 'manager') ?? '?', time: textAt(one, 'time') ?? '' }))
    .toSorted((a, b) => b.time.localeCompare(a.time));
  const own = writers.find(({ manager }) => manager.startsWith('drctl'));
  // a program that wrote before drctl has not undone what it did
  const last = writers.find(({ manager, time }) => !manager.startsWith('drctl') && time >= (own?.time ?? ''));
  const isOfArgocd = ['Application', 'ApplicationSet'].includes(kind) || name.includes('applicationset-controller');
  const stop = (place: string): string =>
    isOfArgocd && last?.manager.startsWith('argocd') ? STOP_ARGOCD : `${stopDeployerText(place)}. ${IF_STOPPING}`;
  const advice = namespace !== undefined && DEPLOYERS.has(last?.manager ?? '') ? `. ${stop(namespace)}` : '';
  return last && `${last.manager}, which wrote it last (${last.time})${advice}`;
}

/** `protect-data` is this very freeze, so it cannot help. */
const STOP_ARGOCD =
  'Argo CD undoes its own freeze. Scale its application controller to 0 by hand, which stops all its Applications. Then resume, and start the controller again once this step is done';

/** Backups are paused at the same time as the deployer is stopped, so the deployer may act once more. */
const IF_STOPPING = 'If this very run has stopped it meanwhile, that is not needed: let drctl write it again';
