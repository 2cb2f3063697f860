import { notedIn } from '../../src/clouds/aws/tags.ts';
import { DrctlError } from '../../src/model/errors.ts';
import type { CloudFilter, CloudSnapshot, CloudVolume, Noted } from '../../src/ports/disks.ts';
import type { KubeListOptions, KubeObject, KubeReader, ReadWorld, SourceFile } from '../../src/ports/read-world.ts';
import { CannotSee, failureOfStatus } from '../../src/world/trouble.ts';

/** As EC2 tells of them. What their tags say is read out of them as the real reader does it. */
export type Ec2Volume = Omit<CloudVolume, 'madeFor' | 'clusters'>;
export type Ec2Snapshot = Omit<CloudSnapshot, 'madeFor' | 'clusters'>;

export interface Still {
  objects?: readonly KubeObject[];
  volumes?: readonly Ec2Volume[];
  snapshots?: readonly Ec2Snapshot[];
  /** The state of each machine, by its id. */
  machines?: Readonly<Record<string, string>>;
  /** The clusters that the tags of each machine name. */
  machinesOf?: readonly string[];
  files?: readonly SourceFile[];
  /** The target names no AWS endpoint. */
  noCloud?: boolean;
  now?: string;
  /** Kinds that the API does not serve. */
  unserved?: readonly string[];
  /** Kinds that may not be listed. */
  forbidden?: readonly string[];
  dryRun?: KubeReader['dryRun'];
  http?: ReadWorld['http'];
}

const CLUSTER_SCOPED = [
  'ClusterRole',
  'Namespace',
  'PersistentVolume',
  'Node',
  'VolumeAttachment',
  'CustomResourceDefinition',
  'StorageClass',
  'MutatingWebhookConfiguration',
];

/** A world that stands still: the ReadWorld port over plain data, for tables of cases. What a table does not use, it refuses. */
export function stillWorld(still: Still): ReadWorld {
  const refuse = (what: string) => (): never => {
    throw new Error(`a still world has no ${what}`);
  };
  const now = Date.parse(still.now ?? '2026-11-20T12:00:00Z');
  const kube = kubeOf(still);
  return {
    kube: () => kube,
    cloud: still.noCloud ? noCloud() : cloudOf(still),
    http: still.http ?? refuse('http'),
    files: (path) => Promise.resolve((still.files ?? []).filter((file) => file.path.startsWith(path))),
    identity: refuse('identity'),
    caller: refuse('caller'),
    clock: { now: () => now, monotonic: () => now, sleep: refuse('sleep') },
  };
}

function kubeOf(still: Still): KubeReader {
  const objects = still.objects ?? [];
  const listed = (kind: string, options: KubeListOptions): Promise<KubeObject[]> =>
    still.forbidden?.includes(kind)
      ? Promise.reject(new CannotSee(kind, failureOfStatus(403, 'not for you (403)')))
      : Promise.resolve(chosen(kind, options));
  const chosen = (kind: string, { namespace, labelSelector }: KubeListOptions): KubeObject[] =>
    objects.filter(
      (one) =>
        one.kind === kind &&
        (namespace === undefined || one.metadata.namespace === namespace) &&
        matches(one, labelSelector),
    );
  return {
    get: async ({ kind, name, namespace }) =>
      (await listed(kind, {})).find(({ metadata }) => metadata.name === name && metadata.namespace === namespace),
    list: (_apiVersion, kind, options = {}) => listed(kind, options),
    facts: async (_apiVersion, kind, options, factsOf) => (await listed(kind, options)).map(factsOf),
    resource: (apiVersion, kind) =>
      Promise.resolve(
        still.unserved?.includes(kind)
          ? undefined
          : {
              apiVersion,
              kind,
              resource: `${kind.toLowerCase()}s`,
              namespaced: !CLUSTER_SCOPED.includes(kind),
              verbs: [],
            },
      ),
    access: () => Promise.resolve({ allowed: true, reason: '' }),
    dryRun:
      still.dryRun ??
      ((write) => {
        if (write.verb === 'delete')
          return Promise.resolve({ object: { apiVersion: 'v1', kind: 'Status', metadata: { name: '' } } });
        if (write.verb !== 'create' && write.verb !== 'apply')
          return Promise.resolve({ refused: 'not tried here', status: 501 });
        return Promise.resolve({ object: write.object });
      }),
  };
}

function matches(object: KubeObject, selector: string | undefined): boolean {
  if (selector === undefined) return true;
  const [key, value] = selector.split('=');
  return object.metadata.labels?.[key ?? ''] === value;
}

function cloudOf({ volumes = [], snapshots = [], machines = {}, machinesOf = [] }: Still): ReadWorld['cloud'] {
  const disks = volumes.map((one) => ({ ...one, ...notedIn(one.tags) }));
  const copies = snapshots.map((one) => ({ ...one, ...notedIn(one.tags) }));
  return {
    volumes: (filter) => Promise.resolve(asked(disks, (one) => one.snapshotId, filter)),
    snapshots: (filter) => Promise.resolve(asked(copies, (one) => one.volumeId, filter)),
    instances: (ids) =>
      Promise.resolve(
        Object.entries(machines).flatMap(([id, state]) =>
          ids.includes(id) ? [{ id, state, zone: '', clusters: machinesOf }] : [],
        ),
      ),
    permitted: () => Promise.resolve({ allowed: true, reason: '' }),
  };
}

function asked<T extends Noted & { readonly id: string }>(
  all: readonly T[],
  sourceOf: (one: T) => string | undefined,
  filter: CloudFilter,
): T[] {
  const [ids, from] = [filter.ids, filter.from].map((list) => list && new Set(list));
  return all.filter(
    (one) => (ids?.has(one.id) ?? true) && (from?.has(sourceOf(one) ?? '') ?? true) && hasTags(one, filter),
  );
}

function hasTags(
  { madeFor, tags }: Noted,
  { madeFor: claims, madeAs, tags: wanted = {}, tagged }: CloudFilter,
): boolean {
  if (madeAs && !madeAs.includes(madeFor.pv ?? '')) return false;
  const isTheirs =
    claims === undefined ||
    (claims === 'any'
      ? madeFor.namespace !== undefined
      : madeFor.namespace === claims.namespace && (claims.names?.includes(madeFor.name ?? '') ?? true));
  return (
    isTheirs &&
    (tagged === undefined || tagged in tags) &&
    Object.entries(wanted).every(([key, values]) => values.includes(tags[key] ?? ''))
  );
}

function noCloud(): ReadWorld['cloud'] {
  const refuse = (): Promise<never> =>
    Promise.reject(new DrctlError('NotConfigured', 'user', 'the target names no AWS endpoint'));
  return { volumes: refuse, snapshots: refuse, instances: refuse, permitted: refuse };
}
