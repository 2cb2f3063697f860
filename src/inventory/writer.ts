import { stopDeployerText } from './deployed.ts';
import { fieldOf, listAt, textAt } from './fields.ts';
import type { Change } from '../model/change.ts';
import { isDrctlError } from '../model/errors.ts';
import { isJsonObject, type Json } from '../model/json.ts';
import { groupOf } from '../model/object-ref.ts';
import type { ReadWorld } from '../ports/read-world.ts';

/** The names under which Argo CD and Flux write. */
const DEPLOYERS: ReadonlySet<string> = new Set(['argocd-controller', 'kustomize-controller', 'helm-controller']);

/**
 * Names the program that has undone this Change. That is the manager of the changed field, or the owner of the object
 * (kubernetes.io/docs/reference/using-api/server-side-apply, "Field management"). A removed field has no manager: the text then says
 * "somebody", and names the last writer. Undefined where the object shows none of these.
 */
export async function otherWriterOf(
  { object, after }: Pick<Change, 'object' | 'after'>,
  world: Pick<ReadWorld, 'kube'>,
): Promise<string | undefined> {
  const { endpoint, apiVersion, kind, name, namespace } = object;
  if (apiVersion === undefined || (endpoint !== 'cluster' && endpoint !== 'argocd')) return undefined;
  const live = await world
    .kube(endpoint)
    .get({ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) })
    .catch((error: unknown) => {
      if (isDrctlError(error)) return undefined;
      throw error;
    });
  const writers = listAt(live, 'metadata', 'managedFields')
    // a controller reports on each change, and so always writes last
    .filter((one) => textAt(one, 'subresource') !== 'status')
    .map((one) => ({
      manager: textAt(one, 'manager') ?? '?',
      time: textAt(one, 'time') ?? '',
      hasField: hasChanged(fieldOf(one, 'fieldsV1'), after, live),
    }))
    .toSorted((a, b) => b.time.localeCompare(a.time));
  const own = writers.find(({ manager }) => manager.startsWith('drctl'));
  const others = writers.filter(({ manager }) => !manager.startsWith('drctl'));
  // a program that wrote before drctl has not undone what it did
  const last = others.find(({ hasField }) => hasField) ?? others.find(({ time }) => time >= (own?.time ?? ''));
  const owner = live?.metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner && !(last?.hasField && last.manager.startsWith('kubectl')))
    return `${owner.kind} ${owner.name}, to which it belongs: pause that, or its operator`;
  // Kubernetes writes the claimRef of each volume that it binds. That undoes nothing
  if (!last || (kind === 'PersistentVolume' && last.manager === 'kube-controller-manager')) return undefined;
  const isOfArgocd = ['Application', 'ApplicationSet'].includes(kind) || name.includes('applicationset-controller');
  const stop = (place: string): string => {
    if (isOfArgocd && last.manager.startsWith('argocd')) return STOP_ARGOCD;
    // the namespace of Velero has no data to protect
    return groupOf(apiVersion) === 'velero.io' ? BESIDE_BACKUPS : `${stopDeployerText(place)}. ${IF_STOPPING}`;
  };
  const advice = namespace !== undefined && DEPLOYERS.has(last.manager) ? stop(namespace) : '';
  const time = last.time === '' ? '' : ` (${last.time})`;
  return last.hasField
    ? `${last.manager}, which wrote that field${time}${advice && `. ${advice}`}`
    : `somebody. The last writer was ${last.manager}${time}${advice && `. If it was that one: ${advice}`}`;
}

/** Whether these `fieldsV1` list a field that differs from the Change. The API lists a field under the manager that set its value. */
function hasChanged(fields: unknown, wanted: Json | undefined, found: unknown): boolean {
  if (fields === undefined) return false;
  // the API server fills in defaults, so a list of objects seldom reads as it was written
  if (Array.isArray(wanted)) return false;
  if (!isJsonObject(wanted)) return wanted !== (found ?? null);
  return Object.entries(wanted).some(([key, one]) => hasChanged(fieldOf(fields, `f:${key}`), one, fieldOf(found, key)));
}

/** `protect-data` is this very freeze, so it cannot help. */
const STOP_ARGOCD =
  'Argo CD undoes its own freeze. Scale its application controller to 0 by hand, which stops all its Applications. Then resume, and start the controller again once this step is done';

/** Backups are paused at the same time as the deployer is stopped, so the deployer may act once more. */
const BESIDE_BACKUPS =
  'protect-data stops deployers and backups at the same time. If this run has stopped that deployer by now, let drctl write it again. Otherwise run protect-data for the namespace of your data';

/** A freeze may end just after the deployer has written. */
const IF_STOPPING = 'If this very run has stopped it meanwhile, that is not needed: let drctl write it again';
