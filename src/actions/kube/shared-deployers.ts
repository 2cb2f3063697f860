import pLimit from 'p-limit';
import { clusterLabelOf, statedDestinationOf } from '../../inventory/argocd-destination.ts';
import { fieldOf } from '../../inventory/fields.ts';
import { FLUX_DEPLOYERS } from '../../inventory/flux.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import type { Change } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { digestOf } from '../../model/digest.ts';
import { isJsonObject, type Json, type JsonObject, merged } from '../../model/json.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { judgeOf } from '../argocd/clusters.ts';
import { SKIP_RECONCILE } from '../../inventory/paused-applications.ts';
import { type SharedWrite, sharedWriteOf } from './shared-parts.ts';

type Asked = Extract<Planned, { effect: 'blocked' }>;

/** A write that may act on another cluster. One Argo CD or Flux may serve many clusters, and a name is easily mistaken. */
export interface Reach {
  readonly live: KubeObject;
  /** One sentence, without its full stop. */
  readonly fact: string;
  /** A yes counts as long as this stays the same. */
  readonly seen: Json;
}

/** Of a patch that changes what a deployer does. */
export function reachOfPatch(live: KubeObject, patch: JsonObject, situation: Situation): Reach | undefined {
  const { kind, apiVersion, metadata } = live;
  const kubeConfig = fieldOf(live, 'spec', 'kubeConfig') as Json | undefined;
  if (FLUX_DEPLOYERS.some((one) => one.kind === kind) && kubeConfig !== undefined && 'spec' in patch)
    return {
      live,
      seen: kubeConfig,
      fact: `${kind} ${metadata.name} has a kubeConfig, so it may deploy to another cluster`,
    };
  if (kind !== 'Application' || !apiVersion.startsWith('argoproj.io/') || !steers(patch)) return undefined;
  const [before, after] = [statedDestinationOf(live), statedDestinationOf(patch)];
  const places = (after.server ?? after.name) === undefined ? [before] : [after, before];
  const judged = places.map((one) => ({ to: one, whose: judgeOf([one], [], situation)(one) }));
  const { to, whose } = judged.find((one) => one.whose !== 'own') ?? {};
  if (!to) return undefined;
  const which = whose === 'other' ? 'another cluster' : 'which may be another cluster';
  const fact = `Application ${metadata.name} ${clusterLabelOf(to) === clusterLabelOf(before) ? 'deploys' : 'is to deploy'} to "${clusterLabelOf(to)}", ${which}`;
  return { live, fact, seen: places.map((one) => ({ ...one })) };
}

function steers(patch: JsonObject): boolean {
  const paths = [['spec'], ['operation'], ['metadata', 'finalizers'], ['metadata', 'annotations', SKIP_RECONCILE]];
  return paths.some((path) => fieldOf(patch, ...path) !== undefined);
}

/** Of a write to a shared part of Argo CD or Flux, with the count of what that does for other clusters. */
export function reachOfShared(write: SharedWrite | undefined, situation: Situation): Reach | undefined {
  if (!write) return undefined;
  const { live, act, noun, served } = write;
  const whose = judgeOf(served, [], situation);
  const others = served.filter((to) => whose(to) !== 'own');
  const clusters = [...new Set(others.map(clusterLabelOf))].toSorted();
  if (others.length === 0) return undefined;
  const whom = others.every((to) => whose(to) === 'other')
    ? counted(clusters.length, 'other cluster')
    : `${counted(clusters.length, 'cluster')} that drctl does not know as this one`;
  return { live, seen: clusters, fact: `this ${act}. It also serves ${counted(others.length, noun)} of ${whom}` };
}

/** One question about all of these that nobody has agreed to yet. */
export function askAbout(reaches: readonly (Reach | undefined)[], situation: Situation): Asked | undefined {
  const open = reaches.filter((one) => one !== undefined).filter((one) => !isOverridden(guardOf(one), situation));
  const [first, ...more] = open;
  if (!first) return undefined;
  const asked = { effect: 'blocked', next: [], guards: open.map(guardOf) } as const;
  if (more.length === 0) return { ...asked, because: `${first.fact}. Change it all the same?` };
  return {
    ...asked,
    because: `${counted(open.length, 'object')} that this step changes may act on other clusters. The first one: ${first.fact}. Change them all the same?`,
    evidence: [{ title: 'What may act on another cluster', columns: ['object'], rows: open.map(({ fact }) => [fact]) }],
  };
}

function guardOf({ live, seen }: Reach): Guard {
  return { name: 'other-cluster', object: live.metadata.name, evidence: digestOf(seen), overridable: true, asks: true };
}

/** The same facts for the Changes of an undo. */
export async function againstUndo(undo: readonly Change[], world: ReadWorld, situation: Situation): Promise<string[]> {
  const found = await pLimit(8).map(undo, async ({ object, after }) => {
    const { endpoint, apiVersion, kind, name, namespace } = object;
    if (apiVersion === undefined || (endpoint !== 'cluster' && endpoint !== 'argocd')) return undefined;
    const kube = world.kube(endpoint);
    const live = await kube.get({ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) });
    if (!live) return undefined;
    // an object that is deleted loses all that it says
    const patch = isJsonObject(after) ? after : { spec: null, data: null };
    const written = merged(live as unknown as Json, patch) as unknown as KubeObject;
    return reachOfPatch(live, patch, situation) ?? reachOfShared(await sharedWriteOf(live, written, kube), situation);
  });
  const [first, ...more] = found.flatMap((one) => one?.fact ?? []);
  return first === undefined ? [] : [`${first}${more.length > 0 ? ` (and ${more.length} more)` : ''}`];
}
