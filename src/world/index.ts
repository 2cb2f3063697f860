import { Agent } from 'undici';
import { DrctlError } from '../model/errors.ts';
import type { Endpoint } from '../model/object-ref.ts';
import { isProxyUrl } from '../model/proxy-url.ts';
import type { ClusterAccess, Identity, Target } from '../model/target.ts';
import type { Clock } from '../ports/clock.ts';
import type { Door } from '../ports/door.ts';
import type { CloudReader } from '../ports/disks.ts';
import type { KubeReader, ReadWorld } from '../ports/read-world.ts';
import type { Cloud, OpenCloud } from './cloud.ts';
import { headerText, openDoor } from './door.ts';
import { readFiles } from './files.ts';
import { Haste } from './haste.ts';
import { readHttp, readThrough } from './http.ts';
import { clusterIdentity, kubeCaller } from './kube/identity.ts';
import { openKube, type Kube } from './kube/open.ts';
import { Limiter } from './limiter.ts';
import { spareMemory } from './memory.ts';
import type { RetryOptions } from './retry.ts';
import { sealedFile, sealedReader, unsealing } from './sealed.ts';
import { ServerTimes } from './server-time.ts';
import { readTransport } from './transport.ts';
import { CannotSee } from './trouble.ts';
import { Vault } from './vault.ts';

export { systemClock } from './clock.ts';

export interface WorldOptions {
  readonly target: Pick<Target, 'name' | 'cluster' | 'argocd'>;
  /** The target's cloud account. Absent: it names none. */
  readonly cloud?: OpenCloud;
  readonly version: string;
  /** `run/step`, added to the user agent of reads; the door adds that of each write itself. */
  readonly userAgent?: string;
  readonly clock: Clock;
  /** Texts of manifests that a run has pinned, by absolute path. */
  readonly pinned?: ReadonlyMap<string, string>;
  readonly retry?: RetryOptions;
  readonly timeoutMs?: number;
}

export interface World {
  readonly world: ReadWorld;
  readonly door: Door;
  readonly close: () => Promise<void>;
}

/**
 * One target's outside: what planners look at, and the door. Nothing is read or resolved before the first question; after
 * that each endpoint stays the one that was resolved, whatever becomes of KUBECONFIG or of the current context.
 */
export function openWorld(options: WorldOptions): Promise<World> {
  const { target, clock } = options;
  spareMemory();
  const program = `drctl/${options.version}`;
  const userAgent = options.userAgent === undefined ? program : `${program} ${headerText(options.userAgent)}`;
  const dispatcher = new Agent();
  const haste = new Haste();
  // a cloud or a hub that hangs must not take the places of the requests that keep volumes
  const apart = () => readTransport(new Limiter());
  const transport = apart();
  const common = { userAgent, clock, haste, ...pick(options) };
  const times = new ServerTimes(clock);
  const cluster = openKube(target.cluster, times.heard('api', transport), common);
  // one cluster named twice is one connection
  const same = target.argocd && sameAccess(target.argocd, target.cluster);
  const argocd =
    target.argocd &&
    (same ? cluster : openKube(target.argocd, apart(), { ...common, place: 'the cluster of Argo CD' }));
  // Argo CD lives in the cluster that it deploys to, where the target does not say otherwise.
  const kubes = { cluster, argocd: argocd ?? cluster };
  const aws = options.cloud?.(times.heard('aws', apart()), common);
  const kube = (endpoint: 'cluster' | 'argocd'): Kube => kubes[endpoint];
  const cloud = (): Cloud => aws ?? notConfigured(target.name);
  const endpoints: Endpoint[] = [
    'cluster',
    ...(target.argocd ? ['argocd' as const] : []),
    ...(aws ? ['aws' as const] : []),
    'http',
    'host',
  ];
  const vault = new Vault();
  const readers = new Map<Kube, KubeReader>();
  const sealed = (one: Kube): KubeReader => {
    const reader = readers.get(one) ?? sealedReader(one.reader, vault);
    readers.set(one, reader);
    return reader;
  };
  const world: ReadWorld = {
    clock,
    hurry: (ms) => haste.hurry(ms),
    serverTime: () => times.read(),
    kube: (endpoint) => sealed(kube(endpoint)),
    cloud: aws?.reader ?? noCloud(target.name),
    http: (request) =>
      isProxyUrl(request.url)
        ? readThrough(request, (endpoint) => kube(endpoint).api)
        : readHttp(request, transport, dispatcher, userAgent),
    files: async (path) => (await readFiles(path, options.pinned)).map((file) => sealedFile(file, vault)),
    identity: (only) => {
      const ifAsked = <T>(endpoint: Endpoint, one: T) => (only?.includes(endpoint) === false ? undefined : one);
      const parts = { cluster, argocd: ifAsked('argocd', argocd), aws: ifAsked('aws', aws) };
      return identityOf(parts, only === undefined, target.argocd?.context);
    },
    caller: () => callerOf(cluster, aws),
  };
  return Promise.resolve({
    world,
    door: openDoor({
      kube: (endpoint) => unsealing(kube(endpoint), vault),
      cloud,
      place: {
        cluster: target.cluster,
        movedTo: () => cluster.api.connection.movedTo(),
        cloudEnv: (written) => aws?.commandEnv(written) ?? {},
      },
      dispatcher,
      clock,
      serverNow: () => times.read().now,
      userAgent: program,
      endpoints,
    }),
    async close() {
      await Promise.all([cluster.close(), argocd?.close(), aws?.close(), dispatcher.destroy()]);
    },
  });
}

function sameAccess(a: ClusterAccess, b: ClusterAccess): boolean {
  return a.kubeconfig === b.kubeconfig && a.context === b.context;
}

/** A world is put together before anybody knows whether it will be asked about AWS. */
function noCloud(target: string): CloudReader {
  const refuse = async (): Promise<never> => notConfigured(target);
  return { volumes: refuse, snapshots: refuse, instances: refuse, permitted: refuse };
}

function pick({ retry, timeoutMs }: WorldOptions) {
  return { ...(retry && { retry }), ...(timeoutMs !== undefined && { timeoutMs }) };
}

async function identityOf(
  {
    cluster,
    argocd,
    aws,
  }: { readonly cluster: Kube; readonly argocd: Kube | undefined; readonly aws: Cloud | undefined },
  withNodes: boolean,
  hub = '',
): Promise<Identity> {
  const cloud = aws && (await aws.identity());
  const own = await clusterIdentity(cluster.api, cloud?.account, withNodes);
  const ofHub = (error: unknown): never => {
    if (!(error instanceof CannotSee)) throw error;
    throw new CannotSee(`the cluster of Argo CD (context ${hub})`, error.failure, 'argocd');
  };
  const argo = argocd && (await clusterIdentity(argocd.api, cloud?.account, withNodes).catch(ofHub));
  return {
    cluster: own,
    ...(argo && { argocd: argo }),
    ...(cloud && { aws: { account: cloud.account, region: cloud.region } }),
  };
}

/** What can be known: a caller who is not told is not an error, an API that does not answer is. */
async function callerOf(cluster: Kube, aws: Cloud | undefined): Promise<{ kubernetes?: string; aws?: string }> {
  const [kubernetes, arn] = await Promise.all([
    kubeCaller(cluster.api),
    aws
      ?.identity()
      .then(({ arn }) => arn)
      .catch(untold),
  ]);
  return { ...(kubernetes !== undefined && { kubernetes }), ...(arn !== undefined && { aws: arn }) };
}

function untold(error: unknown): undefined {
  if (error instanceof CannotSee && error.trouble === 'forbidden') return undefined;
  throw error;
}

function notConfigured(target: string): never {
  throw new DrctlError('NotConfigured', 'user', `target ${target} has no AWS region, so drctl cannot reach EC2`, {
    nextSteps: [
      `give it a region: repeat its "drctl target add ${target}" with --region REGION. Without disks in AWS, skip the step, or give --param ebs=false if the runbook has that parameter`,
      'if none of its disks is in AWS, leave the step out: --skip STEP --because "…"',
    ],
  });
}
