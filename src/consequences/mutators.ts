import { kubeWriteOf } from '../changes/index.ts';
import { kubeEndpointOf } from '../changes/kube-target.ts';
import { MUTATOR_KINDS } from '../inventory/controller-kinds.ts';
import { listAt } from '../inventory/fields.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { Change } from '../model/change.ts';
import { groupOf } from '../model/object-ref.ts';
import type { KubeObject, KubeReader, ReadWorld } from '../ports/read-world.ts';

interface Mutator {
  /** `MutatingWebhookConfiguration kyverno`. */
  readonly name: string;
  readonly rules: readonly unknown[];
}

/**
 * For each of these Changes, the mutating webhooks and policies whose rules name its kind, as one text. Undefined where there is none.
 * Selectors and conditions are left to the dry run. Throws CannotSee.
 */
export async function mutatorsOn(
  changes: readonly Change[],
  world: ReadWorld,
): Promise<(change: Change) => string | undefined> {
  const kinds = [...new Map(changes.map((change) => [keyOf(change), change]))];
  const found = new Map<string, string>();
  for (const [endpoint, ofEndpoint] of Map.groupBy(kinds, ([, change]) => kubeEndpointOf(change))) {
    const kube = world.kube(endpoint);
    const all = await mutatorsIn(kube);
    for (const [key, change] of all.length === 0 ? [] : ofEndpoint) {
      const { apiVersion = '', kind } = change.object;
      const resource = (await kube.resource(apiVersion, kind))?.resource ?? '';
      const request = { ...requestOf(change), group: groupOf(apiVersion), resource };
      const names = all.filter(({ rules }) => rules.some((rule) => matches(rule, request)));
      if (names.length > 0) found.set(key, names.map(({ name }) => name).join(', '));
    }
  }
  return (change) => found.get(keyOf(change));
}

function keyOf(change: Change): string {
  const { endpoint, apiVersion, kind } = change.object;
  return [endpoint, apiVersion, kind, ...Object.values(requestOf(change))].join(' ');
}

interface Request {
  readonly operation: 'CREATE' | 'UPDATE';
  readonly subresource: string | undefined;
}

function requestOf(change: Change): Request {
  const write = kubeWriteOf(change);
  return write?.verb === 'patch'
    ? { operation: 'UPDATE', subresource: write.subresource }
    : { operation: 'CREATE', subresource: undefined };
}

/** A kind that may not be listed counts as one that changes everything. */
async function mutatorsIn(kube: KubeReader): Promise<Mutator[]> {
  const lists = MUTATOR_KINDS.map(async ({ versions, kind }): Promise<readonly Mutator[]> => {
    const rules = [{ operations: ['*'], apiGroups: ['*'], resources: ['*/*'] }];
    const unseen = [{ name: `each ${kind}, which you may not list`, rules }];
    for (const version of versions)
      if (await kube.resource(version, kind)) return unlessForbidden(kube.facts(version, kind, {}, mutatorOf), unseen);
    return [];
  });
  return (await Promise.all(lists)).flat();
}

function mutatorOf(object: KubeObject): Mutator {
  const ofWebhooks = listAt(object, 'webhooks').flatMap((one) => listAt(one, 'rules'));
  const ofPolicy = listAt(object, 'spec', 'matchConstraints', 'resourceRules');
  return { name: `${object.kind} ${object.metadata.name}`, rules: [...ofWebhooks, ...ofPolicy] };
}

/** `*` names no subresource, and `pods/*` names pods too (kubernetes: admission/plugin/webhook/predicates/rules). */
function matches(rule: unknown, request: Request & { readonly group: string; readonly resource: string }): boolean {
  const names = (field: string, word: string): boolean => listAt(rule, field).some((one) => isOrAny(one, word));
  const namesResource = listAt(rule, 'resources').some((one) => {
    const [resource, subresource = ''] = String(one).split('/');
    return isOrAny(resource, request.resource) && isOrAny(subresource, request.subresource ?? '');
  });
  return names('operations', request.operation) && names('apiGroups', request.group) && namesResource;
}

function isOrAny(written: unknown, word: string): boolean {
  return written === '*' || written === word;
}
