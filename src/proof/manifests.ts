import { autoscaledIn } from '../inventory/autoscalers.ts';
import type { Uses } from '../inventory/candidate.ts';
import { isCustom, isOfDatabase, ORDERS } from '../inventory/custom-kinds.ts';
import { destinationsOf, mayDeployAnywhere } from '../inventory/destinations.ts';
import { type DumpedClaim, dumpedClaimsIn, volumesByClaim } from '../inventory/dumped-claims.ts';
import { usesIn } from '../inventory/dumped-uses.ts';
import { fieldOf, numberAt, textAt } from '../inventory/fields.ts';
import { readManifests } from '../inventory/manifests.ts';
import { type Need, needsOf } from '../inventory/needs.ts';
import { namesPrimary, operatorOf } from '../inventory/operators/index.ts';
import { type PvFacts, pvFactsOf } from '../inventory/persistent-volume.ts';
import { withLastDumps } from '../inventory/several-dumps.ts';
import { claimNamesIn } from '../inventory/workloads.ts';
import { isDrctlError } from '../model/errors.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, ReadWorld } from '../ports/read-world.ts';
import { type Scratch, scratchOfWorkload } from './scratch.ts';
import { isWorkload, type Meant, meantBy } from './workloads.ts';

/** One for which an operator makes pods. */
export interface Resource extends Meant {
  /** It says so itself, also where it has no claim. */
  readonly wantsPods: boolean;
  /** It has a template for claims. Their names need not tell that they are its own. */
  readonly makesClaims: boolean;
  /** It is a database, also where none of its claims is there. */
  readonly keepsData: boolean;
}

export interface FromManifests {
  readonly meant: readonly Meant[];
  readonly databases: readonly Resource[];
  /** The databases whose operator drctl knows. */
  readonly operated: readonly KubeObject[];
  /** Whether a choice for `namespace/name` is about the primary of a database. A claim may have the same name. */
  readonly isOfPrimary: (key: string, choice: string) => boolean;
  /** StatefulSets at which no autoscaler aims. One without `replicas` starts with one member, however many it had. */
  readonly unscaled: readonly Meant[];
  /** Where their Applications, ApplicationSets and deployers of Flux deploy, beside the namespace that these are in. */
  readonly destinations: readonly { readonly namespace: string }[];
  /** They have an Application, an ApplicationSet or a Kustomization. What these deploy can name any namespace. */
  readonly hasDeployers: boolean;
  readonly services: readonly Meant[];
  /** Those that no controller makes again. */
  readonly pods: readonly Meant[];
  /** HelmReleases and Kustomizations of Flux. */
  readonly releases: readonly KubeObject[];
  /** Their PersistentVolumes, by name. */
  readonly volumes: ReadonlyMap<string, PvFacts>;
  /** The claims that these name. */
  readonly dumped: readonly DumpedClaim[];
  /** The PersistentVolume that they give each claim, by `namespace/name`. A claim without a namespace is in the given one. */
  readonly pairedIn: (namespace: string, impactAt: string | undefined) => ReadonlyMap<string, string>;
  readonly usesIn: (namespace: string, impactAt: string | undefined) => Uses;
  /** Claims of which they have a VolumeSnapshot. Without a namespace where the manifest names none. */
  readonly snapshotted: readonly { readonly namespace: string | undefined; readonly name: string }[];
  /** Some pod of them mounts a claim. */
  readonly mountClaims: boolean;
  /** Claims that their pods name, also those of jobs that do not run now. */
  readonly claimNames: ReadonlySet<string>;
  /** The generic ephemeral volumes of their workloads. A workload without a namespace is in the given one. */
  readonly scratchIn: (namespace: string) => Scratch[];
  /** What their CronJobs need. No pod shows that it is missing. One without a namespace is in the given one. */
  readonly laterNeedsIn: (namespace: string) => Need[];
  /** One for each path that cannot be read: what is missing then, nobody can tell. */
  readonly unread: readonly Finding[];
}

/** What the manifests of a run say should be there. */
export async function meantIn(paths: readonly string[], world: ReadWorld): Promise<FromManifests> {
  const unread: Finding[] = [];
  const read = paths.map((path) =>
    readManifests(world, path, '/').catch((error: unknown) => {
      if (!isDrctlError(error)) throw error;
      unread.push({ state: 'unseen', text: `Whether all workloads are there cannot be told: ${error.message}` });
      return [];
    }),
  );
  const all = (await Promise.all(read)).flat().map(({ object }) => object);
  const objects = withLastDumps(all);
  const specs = JSON.stringify(objects.map((one) => one['spec']));
  const operated = objects.filter((one) => operatorOf(one));
  const isAutoscaled = autoscaledIn(objects);
  const objectsIn = (namespace: string) =>
    objects.filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace);
  return {
    unread,
    meant: objects.filter(isWorkload).map(meantBy),
    databases: objects
      .filter((one) => isOfDatabase(one.apiVersion, one.kind) || asksForStorage(one) || isBareSet(one))
      .map((one) => ({
        ...meantBy(one),
        wantsPods: wantsPods(one),
        keepsData: keepsData(one),
        makesClaims: makesClaims(one),
      })),
    operated,
    hasDeployers: objects.some(mayDeployAnywhere),
    destinations: objects.flatMap(destinationsBeside),
    unscaled: objects.filter((one) => isWorkload(one) && one.kind === 'StatefulSet' && !isAutoscaled(one)).map(meantBy),
    isOfPrimary: (key, choice) => namesPrimary(key.slice(key.indexOf('/') + 1), choice, operated),
    services: objects.filter(({ apiVersion, kind }) => apiVersion === 'v1' && kind === 'Service').map(meantBy),
    pods: objects.filter(({ kind, metadata }) => kind === 'Pod' && metadata.ownerReferences === undefined).map(meantBy),
    releases: objects.filter(({ apiVersion }) => /^(?:helm|kustomize)\.toolkit\.fluxcd\.io\//.test(apiVersion)),
    volumes: new Map(
      objects.filter(({ kind }) => kind === 'PersistentVolume').map((one) => [one.metadata.name, pvFactsOf(one)]),
    ),
    dumped: dumpedClaimsIn(all),
    usesIn: (namespace, impactAt) => usesIn(all, namespace, impactAt),
    pairedIn: (namespace, impactAt) => volumesByClaim(all, namespace, impactAt),
    snapshotted: objects.flatMap(({ kind, metadata: { namespace }, spec }) => {
      const name = textAt(spec, 'source', 'persistentVolumeClaimName');
      return kind === 'VolumeSnapshot' && name !== undefined ? [{ namespace, name }] : [];
    }),
    mountClaims: /"(?:claimName|volumeClaimTemplates)"/.test(specs),
    claimNames: new Set(claimNamesIn(objects)),
    scratchIn: (namespace) => objectsIn(namespace).flatMap(scratchOfWorkload),
    laterNeedsIn: (namespace) =>
      objectsIn(namespace).flatMap((one) => (one.kind === 'CronJob' ? needsOf(one, namespace) : [])),
  };
}

/** None on another cluster. An app of apps deploys into the namespace of Argo CD, which has no data of an application. */
function destinationsBeside(deployer: KubeObject): { namespace: string }[] {
  const destination = fieldOf(fieldOf(deployer, 'spec', 'template') ?? deployer, 'spec', 'destination');
  const cluster = textAt(destination, 'server') ?? textAt(destination, 'name') ?? 'in-cluster';
  if (!/^in-cluster$|kubernetes\.default\.svc|\{\{/.test(cluster) || fieldOf(deployer, 'spec', 'kubeConfig')) return [];
  const home = deployer.kind.startsWith('Application') ? deployer.metadata.namespace : undefined;
  return destinationsOf(deployer).flatMap((namespace) => (namespace === home ? [] : { namespace }));
}

/** A group that is known as harmless may have such a kind all the same: a Prometheus, a Loki, a Tempo. */
function asksForStorage({ apiVersion, kind, spec }: KubeObject): boolean {
  const asks = STORAGE_FIELDS.some((field) => fieldOf(spec, field) !== undefined);
  return asks && isCustom(apiVersion, kind) && !ORDERS.test(kind);
}

const STORAGE_FIELDS = ['storage', 'persistence', 'volumeClaimTemplate', 'volumeClaimTemplates'];

/** One that a Deployment owns is judged with that. */
function isBareSet({ kind, metadata }: KubeObject): boolean {
  return ['ReplicaSet', 'ReplicationController'].includes(kind) && metadata.ownerReferences === undefined;
}

/** As a Rollout of Argo, or a CloneSet of OpenKruise. */
function wantsPods(object: KubeObject): boolean {
  const pods = fieldOf(object, 'spec', 'template', 'spec', 'containers') ?? fieldOf(object, 'spec', 'workloadRef');
  return pods !== undefined && (numberAt(object, 'spec', 'replicas') ?? 0) > 0;
}

/** A workflow has such a template too, and pods only while it runs. */
function makesClaims({ kind, spec }: KubeObject): boolean {
  return !/Workflow|Template|Pipeline/.test(kind) && JSON.stringify(spec ?? {}).includes('"volumeClaimTemplate');
}

const COUNTS = ['replicas', 'instances', 'members', 'size', 'clusterSize'];
const STORAGE = /"(?:storage|persistence|volumeClaimTemplates?|\w*[vV]olumeClaimSpec)":/;

/** Of an operator that drctl knows, or one that asks for members. A topic has replicas too, but neither storage nor members. */
function keepsData(object: KubeObject): boolean {
  if (operatorOf(object)) return true;
  const counts = COUNTS.filter((field) => (numberAt(object, 'spec', field) ?? 0) > 0);
  const hasMembers = counts.includes('members') || counts.includes('instances');
  return hasMembers || (counts.length > 0 && STORAGE.test(JSON.stringify(object['spec'])));
}
