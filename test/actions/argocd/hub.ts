import { argocdFreeze } from '../../../src/actions/argocd/freeze.ts';
import { argocdUnfreeze } from '../../../src/actions/argocd/unfreeze.ts';
import type { Override, Planned, Situation } from '../../../src/model/action.ts';
import type { Change } from '../../../src/model/change.ts';
import { withRunInMarks } from '../../../src/model/hold-mark.ts';
import { isJsonObject, type Json, type JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { planIn } from '../planning.ts';

const HERE = 'https://kubernetes.default.svc';
export const ALL = { all: true };
export const EAST = 'https://east.example:6443';
export const WEST = 'https://west.example:6443';
export const SETS = 'argocd-applicationset-controller';

export const guardsOf = (planned: Planned) => (planned.effect === 'blocked' ? (planned.guards ?? []) : []);
export const overriding = (planned: Planned, ...names: string[]): { overrides: Override[] } => ({
  overrides: guardsOf(planned)
    .map(({ name, object, evidence }) => ({ guard: `${name}:${object}`, evidence }))
    .filter(({ guard }) => names.includes(guard)),
});

interface Wishes {
  server?: string;
  name?: string;
  namespace?: string;
  set?: string;
  parent?: string;
  automated?: Json;
  status?: JsonObject;
  source?: JsonObject;
}

/** An Application that syncs by itself, and that Argo CD has compared. */
export function app(name: string, wishes: Wishes = {}): KubeObject {
  const { server, name: cluster, namespace = 'shop', set, parent, automated = { prune: true }, status = {} } = wishes;
  const destination = { ...(cluster === undefined ? { server: server ?? HERE } : { name: cluster }), namespace };
  return {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: {
      name,
      namespace: 'argocd',
      uid: `uid-of-${name}`,
      ...(set !== undefined && {
        ownerReferences: [{ apiVersion: 'argoproj.io/v1alpha1', kind: 'ApplicationSet', name: set, uid: set }],
      }),
      ...(parent !== undefined && { labels: { 'app.kubernetes.io/instance': parent } }),
    },
    spec: {
      source: wishes.source ?? { path: name },
      destination,
      ...(automated !== null && { syncPolicy: { automated } }),
    },
    status: { sync: { status: 'Synced' }, ...status },
  };
}

export function controller(name: string, kind: 'Deployment' | 'StatefulSet', replicas = 1): KubeObject {
  const metadata = { name, namespace: 'argocd', uid: `uid-of-${name}` };
  return { apiVersion: 'apps/v1', kind, metadata, spec: { replicas }, status: { replicas } };
}

/** Where a target stands: its own cluster, and the step that looks. */
export function of(target: string, more: Partial<Situation> = {}, hasArgocd = false): Partial<Situation> {
  const cluster = { uid: `${target}-0000-1111`, servers: [`https://${target}.example:6443`], hasArgocd };
  return { target, address: `${target}/freeze`, endpoint: 'argocd', cluster, ...more };
}

/** One Argo CD, as objects: what a step plans is written to them as the API server would, and Argo CD has looked at once. */
export class Hub {
  objects: KubeObject[];
  /** The time in the marks that are written from now on. */
  writesAt = '2026-12-17T18:00:00.000Z';
  #justDone: Change[] = [];

  constructor(...objects: KubeObject[]) {
    this.objects = [controller('argocd-application-controller', 'StatefulSet'), ...objects];
  }

  plan(action: 'freeze' | 'unfreeze', input: JsonObject, who: Partial<Situation>): Promise<Planned> {
    const situation = { justDone: () => this.#justDone, ...who };
    return planIn(action === 'freeze' ? argocdFreeze : argocdUnfreeze, input, { objects: this.objects }, situation);
  }

  /** Until nothing more may go; the answer is the last plan. */
  async carryOut(action: 'freeze' | 'unfreeze', input: JsonObject, who: Partial<Situation>): Promise<Planned> {
    this.#justDone = [];
    for (let round = 0; round < 30; round += 1) {
      const planned = await this.plan(action, input, who);
      const ready = planned.effect === 'changes' ? planned.items.flatMap((one) => one.changes.slice(0, one.ready)) : [];
      if (ready.length === 0) return planned;
      for (const change of ready) this.write(change, who.run);
    }
    throw new Error('it never ends');
  }

  write(change: Change, run = 'run-1'): void {
    const { object, body } = change;
    this.#justDone.push(change);
    this.objects = this.objects.map((one) => {
      if (one.kind !== object.kind || one.metadata.name !== object.name) return one;
      const patch = withRunInMarks(body['patch'] ?? null, { by: 'x', run, at: this.writesAt });
      const written = body['type'] === 'json' ? patched(one, patch) : merged(one as unknown as Json, patch);
      return merged(written, {
        metadata: { annotations: { 'argocd.argoproj.io/refresh': null } },
        ...(one.kind !== 'Application' && { status: { replicas: null } }),
      }) as unknown as KubeObject;
    });
  }

  /** The Applications that sync by themselves. */
  get acting(): string[] {
    return this.objects.flatMap((one) => {
      const { syncPolicy } = (one['spec'] ?? {}) as { syncPolicy?: { automated?: object } };
      return syncPolicy?.automated ? [one.metadata.name] : [];
    });
  }

  find(name: string): KubeObject {
    const found = this.objects.find(({ metadata }) => metadata.name === name);
    if (!found) throw new Error(`no ${name}`);
    return found;
  }
}

function merged(value: Json, patch: Json): Json {
  if (!isJsonObject(patch)) return patch;
  const result: Record<string, Json> = { ...(isJsonObject(value) && value) };
  for (const [key, one] of Object.entries(patch))
    if (one === null) delete result[key];
    else result[key] = merged(result[key] ?? null, one);
  return result;
}

/** `test`, `remove` and `replace` of annotations, which is all that is sent here. */
function patched(object: KubeObject, patch: Json): Json {
  const annotations: Record<string, string> = { ...object.metadata.annotations };
  for (const one of Array.isArray(patch) ? patch : []) {
    const { op, path, value } = one as { op: string; path: string; value?: Json };
    const key = path.replace('/metadata/annotations/', '').replaceAll('~1', '/');
    if (op === 'test' && path !== '/metadata/uid' && annotations[key] !== value) throw new Error(`${path} has changed`);
    if (op === 'remove') delete annotations[key];
    if (op === 'replace' && typeof value === 'string') annotations[key] = value;
  }
  return { ...object, metadata: { ...object.metadata, annotations } };
}
