import type { KubeConfig, RequestContext } from '@kubernetes/client-node';
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { Agent, type Dispatcher } from 'undici';
import { type Digest, digestOf } from '../../model/digest.ts';
import { DrctlError, messageOf } from '../../model/errors.ts';
import type { ClusterAccess } from '../../model/target.ts';
import { parseYamlValue } from '../../model/yaml.ts';
import type { Clock } from '../../ports/clock.ts';
import { nearestWord } from '../../model/nearest.ts';
import { CannotSee } from '../trouble.ts';
import { logIn, loginProgramOf, type Login, type LoginProgram } from './login-program.ts';

export interface Authorized {
  readonly server: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly dispatcher: Dispatcher;
}

/** What the kubeconfig says of the cluster and the user behind the context. */
export interface KubePlace {
  readonly server: string;
  /** PEM, as the kubeconfig holds or names it. */
  readonly ca?: string;
  readonly execArgs: readonly string[];
}

/** Token files are rotated and certificates renewed: looked at as often as client-go does. */
const FRESH_FOR = 60_000;

/**
 * The way to one API server: address, TLS and credentials of a context named explicitly (the current one is never looked
 * at). client-node only authenticates (tokens, certificates, exec plugins); its own requests would open a connection each
 * time. After `stale()` the file is read anew at the next attempt: somebody has logged in again.
 */
export class KubeConnection {
  readonly #access: ClusterAccess;
  readonly #clock: Clock;
  #config: Promise<Loaded> | undefined;
  #authorized: { readonly at: number; readonly is: Promise<Authorized> } | undefined;
  #login: Login | undefined;
  #checked: KubePlace | undefined;
  /** By the TLS settings that each was made with. One that is no longer used stays until `close`: requests may still be on it. */
  readonly #dispatchers = new Map<Digest, Dispatcher>();

  constructor(access: ClusterAccess, clock: Clock) {
    this.#access = access;
    this.#clock = clock;
  }

  stale(): void {
    this.#login = undefined;
    this.#config = undefined;
    this.#authorized = undefined;
  }

  async authorize(): Promise<Authorized> {
    const now = this.#clock.monotonic();
    if (this.#authorized === undefined || now - this.#authorized.at > FRESH_FOR)
      this.#authorized = { at: now, is: this.#apply() };
    try {
      return await this.#authorized.is;
    } catch (error) {
      this.stale();
      throw error;
    }
  }

  /** The check of the cluster calls this. `movedTo` compares with the last answer. */
  async place(): Promise<KubePlace> {
    this.#checked = await placeOf(await this.#load());
    return this.#checked;
  }

  /** The server to which the file leads now, where its address or its CA is not that of the last `place`. A file that cannot be read leads nowhere. */
  async movedTo(): Promise<string | undefined> {
    const [ours, now] = await Promise.all([
      Promise.resolve(this.#checked ?? this.place()).catch(() => undefined),
      loadContext(this.#access)
        .then(placeOf)
        .catch(() => undefined),
    ]);
    return now === undefined || (now.server === ours?.server && now.ca === ours.ca) ? undefined : now.server;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#dispatchers.values()].map((one) => one.destroy()));
  }

  #load(): Promise<Loaded> {
    this.#config ??= loadContext(this.#access);
    return this.#config;
  }

  async #apply(): Promise<Authorized> {
    const { config, tokenFile, program } = await this.#load();
    const { RequestContext: Context, HttpMethod } = await import('./client-sdk.ts');
    const { server = '', skipTLSVerify = false } = config.getCurrentCluster() ?? {};
    const context = new Context(server, HttpMethod.GET);
    // As kubectl: no credentials go over plain HTTP. Behind `kubectl proxy` none are needed.
    if (server.startsWith('http:') && !skipTLSVerify)
      return { server, headers: {}, dispatcher: this.#keep(digestOf(server), context) };
    try {
      if (program) await this.#logIn(config, program);
      // before client-node reads the files: one that is renewed in between then counts as new at the next look
      const tls = await tlsOf(config);
      await config.applySecurityAuthentication(context);
      if (tokenFile !== undefined)
        context.setHeaderParam('Authorization', `Bearer ${(await readFile(tokenFile, 'utf8')).trim()}`);
      return { server, headers: context.getHeaders(), dispatcher: this.#keep(tls, context) };
    } catch (error) {
      // client-node fails to renew an OIDC token. kubectl does it, and writes the new one into the kubeconfig
      const isOidc = (config.getCurrentUser()?.authProvider as { name?: string } | undefined)?.name === 'oidc';
      throw noCredentials(
        this.#access,
        error,
        isOidc ? '. To renew its token, run "kubectl get namespaces" with that context' : '',
      );
    }
  }

  /** Runs the program only when its last credentials have run out. */
  async #logIn(config: KubeConfig, program: LoginProgram): Promise<void> {
    if (!this.#login || (this.#login.until ?? Infinity) <= this.#clock.now()) this.#login = await logIn(program);
    const name = config.getCurrentUser()?.name;
    const { user } = this.#login;
    config.users = config.users.map((one) => (one.name === name ? { ...one, ...user } : one));
  }

  /** client-node makes a new one each time. That would open up to 64 new connections every minute. */
  #keep(tls: Digest, context: RequestContext): Dispatcher {
    const dispatcher = this.#dispatchers.get(tls) ?? context.getDispatcher() ?? new Agent();
    this.#dispatchers.set(tls, dispatcher);
    return dispatcher;
  }
}

/** A digest of the address, the CA, the certificate and the key. */
async function tlsOf(config: KubeConfig): Promise<Digest> {
  const [cluster, user] = [config.getCurrentCluster(), config.getCurrentUser()];
  const files = [cluster?.caFile, user?.certFile, user?.keyFile].map(async (file) =>
    file ? readFile(file, 'utf8') : '',
  );
  return digestOf([{ ...cluster }, user?.certData ?? '', user?.keyData ?? '', await Promise.all(files)]);
}

interface Loaded {
  readonly config: KubeConfig;
  /** Instead of client-node's own, which waits for ever and does not tell the program what it is asked for. */
  readonly program?: LoginProgram;
  /** client-node leaves out this field of a user, and would ask as nobody. */
  readonly tokenFile?: string;
}

async function placeOf({ config, program }: Loaded): Promise<KubePlace> {
  const cluster = config.getCurrentCluster();
  const ca =
    cluster?.caData === undefined
      ? cluster?.caFile && (await readFile(cluster.caFile, 'utf8'))
      : Buffer.from(cluster.caData, 'base64').toString('utf8');
  return { server: cluster?.server ?? '', ...(ca && { ca }), execArgs: program?.args ?? [] };
}

async function loadContext({ kubeconfig, context }: ClusterAccess): Promise<Loaded> {
  const { KubeConfig: Config } = await import('./client-sdk.ts');
  const config = new Config();
  try {
    config.loadFromFile(kubeconfig);
  } catch (error) {
    throw new DrctlError(
      'KubeconfigUnreadable',
      'user',
      `kubeconfig ${kubeconfig} cannot be read: ${messageOf(error)}`,
      {
        nextSteps: ['check the path that the target names'],
        cause: error,
      },
    );
  }
  const names = config.getContexts().map(({ name }) => name);
  if (!names.includes(context)) throw unknownContext(kubeconfig, context, names);
  config.setCurrentContext(context);
  if (!config.getCurrentCluster())
    throw new DrctlError(
      'KubeconfigUnreadable',
      'user',
      `context "${context}" of ${kubeconfig} names no cluster of that file`,
    );
  const tokenFile = tokenFileOf(kubeconfig, await readFile(kubeconfig, 'utf8'), config.getCurrentUser()?.name);
  const program = loginProgramOf(config.getCurrentUser());
  if (program)
    config.users = config.users.map((one) => (one === config.getCurrentUser() ? { ...one, exec: undefined } : one));
  return {
    config,
    ...(program && { program }),
    ...(tokenFile !== undefined && { tokenFile: resolve(dirname(kubeconfig), tokenFile) }),
  };
}

function tokenFileOf(file: string, text: string, user: string | undefined): string | undefined {
  const { users } = parseYamlValue({ file, text, code: 'KubeconfigUnreadable' }) as {
    users?: { name?: string; user?: { tokenFile?: string } }[];
  };
  return users?.find(({ name }) => name === user)?.user?.tokenFile;
}

function unknownContext(kubeconfig: string, context: string, names: readonly string[]): DrctlError {
  const near = nearestWord(context, names);
  return new DrctlError('UnknownContext', 'user', `${kubeconfig} has no context "${context}"`, {
    nextSteps: [near === undefined ? `it has: ${names.join(', ') || 'none'}` : `did you mean "${near}"?`],
  });
}

/** An exec plugin that fails is a login that has run out (`aws sso login`, `gcloud auth login`): the run waits for it. */
function noCredentials({ kubeconfig, context }: ClusterAccess, error: unknown, advice = ''): CannotSee {
  return new CannotSee(`the API server of context "${context}"`, {
    trouble: 'unauthorized',
    effect: 'not-performed',
    again: false,
    reason: `the credentials in ${kubeconfig} cannot be used: ${messageOf(error).trim()}${advice}`,
    cause: error,
  });
}
