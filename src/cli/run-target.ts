import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { compareIdentity, newServers } from '../engine/cluster/identity.ts';
import { DrctlError, messageOf } from '../model/errors.ts';
import { commandLine } from '../model/quote.ts';
import { stricterOf, type Target, type TargetClass } from '../model/target.ts';
import { createSilentHost } from './hosts/ndjson.ts';
import { exitCode } from './report-error.ts';
import { pinsOf } from './pins.ts';
import { requireBecause } from './session-flags.ts';
import { identityOf, wire } from './wire.ts';

interface Flags {
  readonly config?: string | undefined;
  readonly state?: string | undefined;
  readonly json: boolean;
}

interface AddFlags extends Flags {
  readonly class: TargetClass;
  readonly kubeconfig: string;
  readonly context: string;
  readonly 'argocd-kubeconfig'?: string | undefined;
  readonly 'argocd-context'?: string | undefined;
  readonly region?: string | undefined;
  readonly profile?: string | undefined;
  readonly 'aws-endpoint'?: string | undefined;
  readonly login?: string | undefined;
  readonly namespace?: readonly string[] | undefined;
  readonly 'no-pin': boolean;
}

function toolsFor(flags: Flags): ReturnType<typeof wire> {
  return wire({ config: flags.config, state: flags.state, host: createSilentHost(), interactive: false });
}

function out(flags: Flags, document: unknown, text: string): void {
  process.stdout.write(flags.json ? `${JSON.stringify(document, null, 2)}\n` : `${text}\n`);
}

export function listTargets(flags: Flags): void {
  const { targets } = toolsFor(flags);
  const all = targets.list();
  const lines = all.map(
    (one) =>
      `${one.name}  ${one.class}  ${one.cluster.context}  ${one.pinned ? `pinned ${one.pinned.pinnedAt}` : 'not pinned: cannot be written to'}`,
  );
  out(
    flags,
    all,
    lines.length > 0
      ? lines.join('\n')
      : 'There are no targets yet. To add one, or to try drctl without one:\ndrctl target add --help\ndrctl sandbox start',
  );
}

export async function addTarget(name: string, flags: AddFlags): Promise<void> {
  const tools = toolsFor(flags);
  const [target, known] = [targetFrom(name, flags), tools.targets.list().find((one) => one.name === name)];
  if (known && !onlyAddsCloud(target, known))
    throw new DrctlError('TargetExists', 'user', `there is a target "${name}" already`, {
      nextSteps: [
        ...(known.aws ? [] : [`to give it a region: ${addRegionCommand(known)}`]),
        `to change it, edit ${tools.targets.file}. Then: drctl target pin ${name}`,
      ],
    });
  const whole = { ...known, ...target };
  const pinned = flags['no-pin'] ? whole : { ...whole, pinned: await pinsFor(whole) };
  warnOfTwin(pinned, tools.targets.list());
  tools.targets.save(pinned);
  out(
    flags,
    pinned,
    `${name} written to ${tools.targets.file}${flags['no-pin'] ? ', not pinned' : `, pinned to kube-system ${pinned.pinned?.cluster.kubeSystemUid ?? ''}`}`,
  );
}

/** A target without a cloud account may get one. All else that the flags say must be as it is. */
function onlyAddsCloud({ aws, ...others }: Target, known: Target): boolean {
  return aws !== undefined && known.aws === undefined && isDeepStrictEqual({ ...known, ...others }, known);
}

function addRegionCommand({ name, cluster, class: is }: Target): string {
  const flags = ['--class', is, '--kubeconfig', cluster.kubeconfig, '--context', cluster.context];
  return commandLine(['drctl', 'target', 'add', name, ...flags, '--region', 'REGION']);
}

/** What is pinned already must still answer: only `target pin` takes another cluster, with a reason. */
async function pinsFor(target: Target): Promise<NonNullable<Target['pinned']>> {
  const identity = await identityOf(target);
  const { aws } = identity;
  if (!target.pinned) return pinsOf(identity, new Date());
  const pinned = { ...(aws && { aws }), ...target.pinned };
  const differences = compareIdentity({ ...target, pinned }, identity);
  if (differences.length === 0) return pinned;
  throw new DrctlError(
    'TargetExists',
    'user',
    `target "${target.name}" is pinned to something else: ${differences.join('; ')}`,
    {
      nextSteps: [`drctl target check ${target.name}`],
    },
  );
}

/** A wrong `--context` is enough to call production "staging". */
function warnOfTwin(target: Target, others: readonly Target[]): void {
  const uid = target.pinned?.cluster.kubeSystemUid;
  const twin = others.find(
    (one) =>
      uid !== undefined &&
      one.pinned?.cluster.kubeSystemUid === uid &&
      stricterOf(target.class, one.class) !== target.class,
  );
  if (twin)
    process.stderr.write(
      `WARNING  This is the same cluster as ${twin.name}, which is ${twin.class}. As ${target.class}, --yes answers questions on it. Check --context.\n`,
    );
}

function targetFrom(name: string, flags: AddFlags): Target {
  const argocd = flags['argocd-context'];
  return {
    name,
    class: flags.class,
    cluster: { kubeconfig: resolve(flags.kubeconfig), context: flags.context },
    ...(argocd !== undefined && {
      argocd: { kubeconfig: resolve(flags['argocd-kubeconfig'] ?? flags.kubeconfig), context: argocd },
    }),
    ...(flags.region !== undefined && {
      aws: {
        region: flags.region,
        ...(flags.profile !== undefined && { profile: flags.profile }),
        ...(flags['aws-endpoint'] !== undefined && { endpoint: flags['aws-endpoint'] }),
      },
    }),
    ...(flags.login !== undefined && { login: flags.login }),
    ...(flags.namespace && { namespaces: flags.namespace }),
  };
}

export async function checkTarget(name: string, flags: Flags): Promise<void> {
  const tools = toolsFor(flags);
  const target = tools.targets.find(name);
  const { world, close } = await tools.openWorld(target, {});
  try {
    const identity = await world.identity();
    const caller = await world.caller();
    const differences = compareIdentity(target, identity);
    const servers = newServers(target, identity);
    if (differences.length > 0) process.exitCode = exitCode('refused');
    const lines = [
      `${name} (${target.class})`,
      `  kube-system  ${identity.cluster.kubeSystemUid}`,
      `  server       ${identity.cluster.server}`,
      `  account      ${identity.aws ? `${identity.aws.account}, ${identity.aws.region}` : 'no AWS endpoint'}`,
      `  you          ${caller.kubernetes ?? 'unknown to the API'}${caller.aws === undefined ? '' : `, ${caller.aws}`}`,
      ...(differences.length > 0 ? differences.map((one) => `  DIFFERS      ${one}`) : ['  it is the pinned one']),
      ...servers.map((server) => `  new access path: ${server} (a run asks about it)`),
    ];
    out(flags, { target: name, identity, caller, differences, newServers: servers }, lines.join('\n'));
  } catch (error) {
    throw new DrctlError('TargetUnreachable', 'target', `${name}: ${messageOf(error)}`, {
      cause: error,
      nextSteps: target.login === undefined ? [] : [target.login],
    });
  } finally {
    await close();
  }
}

export async function pinTarget(name: string, flags: Flags & { readonly because?: string | undefined }): Promise<void> {
  const tools = toolsFor(flags);
  const target = tools.targets.find(name);
  const identity = await identityOf(target);
  const differences = target.pinned ? compareIdentity(target, identity) : [];
  if (differences.length > 0) {
    process.stderr.write(`${differences.join('\n')}\n`);
    requireBecause('pinning another identity', flags.because);
  }
  const pins = pinsOf(identity, new Date());
  const servers = [...new Set([...(differences.length === 0 ? (target.pinned?.servers ?? []) : []), ...pins.servers])];
  tools.targets.save({ ...target, pinned: { ...pins, servers } });
  out(
    flags,
    { target: name, pinned: { ...pins, servers } },
    `${name} pinned to kube-system ${identity.cluster.kubeSystemUid}`,
  );
}
