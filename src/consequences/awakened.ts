import { fieldOf, hasCondition, textAt } from '../inventory/fields.ts';
import type { Change } from '../model/change.ts';
import type { JsonObject } from '../model/json.ts';
import { isDrctlError } from '../model/errors.ts';
import { CANNOT_SEE, type KubeObject, type ReadWorld } from '../ports/read-world.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ObjectEvent } from './rule.ts';
import { AWAITED, groupsOf, isIdle, keepsData } from './rules/started.ts';
import { hasMemberWith, membersOf } from './rules/stateful-set-claims.ts';
import { isKind, type Thing } from './thing.ts';

const WORKLOADS = ['Deployment', 'StatefulSet'] as const;

/**
 * Programs that deploy or keep backups, should run, and have no pod: in the namespaces where these Changes make something that a
 * pod may wait for. Without the right to look there are none.
 */
export async function idlePrograms(changes: readonly Change[], world: ReadWorld): Promise<readonly Thing[]> {
  const made = changes.filter(({ object, before }) => before === null && AWAITED.has(object.kind));
  const places = new Set(made.flatMap(({ object }) => (object.namespace === undefined ? [] : [`${object.endpoint} ${object.namespace}`]))); // prettier-ignore
  const found = [...places].flatMap((place) => {
    const [endpoint = '', namespace = ''] = place.split(' ');
    const at = endpoint === 'argocd' ? 'argocd' : 'cluster';
    return WORKLOADS.map(async (kind): Promise<Thing[]> => {
      const objects = await world.kube(at).facts('apps/v1', kind, { namespace }, idleProgram).catch(unlessUnseen);
      return objects.flatMap((object) => (object ? [{ endpoint: at, object }] : []));
    });
  });
  return (await Promise.all(found)).flat();
}

function idleProgram(object: KubeObject): KubeObject | undefined {
  const thing: Thing = { endpoint: 'cluster', object };
  const isProgram = groupsOf(fieldOf(object, 'spec', 'template')).length > 0;
  return isProgram && membersOf(thing) > 0 && isIdle(thing) ? object : undefined;
}

function unlessUnseen(error: unknown): readonly undefined[] {
  if (!isDrctlError(error, CANNOT_SEE)) throw error;
  return [];
}

/** Programs that begin to run because of an event, as if somebody had scaled them up: what they wait for is there, or their pod is replaced. */
export function awakenedBy({ was, is }: ObjectEvent, view: ClusterView): ObjectEvent[] {
  if (was && !is && isReplaced(was) && !keepsData(was)) return [{ was: stopped(was), is: was, isGuess: isReady(was) }];
  if (was || !is || !AWAITED.has(is.object.kind)) return [];
  return WORKLOADS.flatMap((kind) => view.ofKind('apps', kind))
    .filter((one) => one.endpoint === is.endpoint && one.object.metadata.namespace === is.object.metadata.namespace)
    .filter((one) => idleProgram(one.object) !== undefined && waitsFor(one, is))
    .map((one) => ({ was: stopped(one), is: one }));
}

/** Its owner makes a new one, which may run. */
function isReplaced(pod: Thing): boolean {
  const isOwned = pod.object.metadata.ownerReferences?.some(({ controller }) => controller === true) === true;
  return isKind(pod, '', 'Pod') && isOwned && textAt(pod.object, 'status', 'phase') !== 'Succeeded';
}

/** Its program may hang all the same: that is why people delete such a pod. */
function isReady({ object }: Thing): boolean {
  return hasCondition(object, 'Ready');
}

function waitsFor(program: Thing, made: Thing): boolean {
  const { name } = made.object.metadata;
  const template = fieldOf(program.object, 'spec', 'template');
  if (isKind(made, '', 'ServiceAccount')) return (textAt(template, 'spec', 'serviceAccountName') ?? 'default') === name;
  return hasMemberWith(made, program) || JSON.stringify(template).includes(`:"${name}"`);
}

function stopped({ endpoint, object }: Thing): Thing {
  return { endpoint, object: { ...object, spec: { ...(object['spec'] as JsonObject), replicas: 0 } } };
}
