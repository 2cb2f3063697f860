import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Scope } from '../model/change.ts';
import { isJsonObject, type Json, type JsonObject } from '../model/json.ts';
import { parseYaml } from '../model/yaml.ts';
import { textAt } from '../inventory/fields.ts';
import { environmentOf } from '../engine/planning/environment.ts';
import { ifSeen } from '../inventory/unless-forbidden.ts';
import { loadRunbook, parametersFor } from '../operations/load-runbook.ts';
import type { Toolbox } from '../operations/toolbox.ts';
import { type KubeReader, MANIFEST_FILE } from '../ports/read-world.ts';
import { createSilentHost } from './hosts/ndjson.ts';
import { controllerKindsOn, findKinds } from './rbac-kinds.ts';
import { missingRoles } from './rbac-missing.ts';
import { notesOn } from './rbac-notes.ts';
import { rolesOf, type Needs } from './rbac-rules.ts';
import { stepsAhead } from './rbac-steps.ts';
import { givenParameters, parametersFile, targetOf, type ParameterFlags } from './session-flags.ts';
import { policyOf, wire } from './wire.ts';
import { yamlOf } from '../model/kubectl-yaml.ts';

export { rulesOf } from './rbac-rules.ts';

interface RbacFlags extends ParameterFlags {
  readonly config?: string | undefined;
  readonly state?: string | undefined;
  readonly json: boolean;
  readonly runbook: string;
  readonly user?: string | undefined;
  /** Whose API server is asked for kinds that nothing here knows. */
  readonly target?: string | undefined;
  /** Only the rights that the current user does not have. */
  readonly missing?: boolean;
  /** Roles also in the namespaces that the runbook makes again: to be applied anew once those were deleted. */
  readonly 'within-namespaces'?: boolean;
}

/** EC2 tells of concrete volumes only, so a plan asks it: `drctl plan` lists what is missing there. */
async function missingOn(
  rolesFor: (user: string | undefined) => readonly Json[],
  made: readonly string[],
  flags: RbacFlags,
  tools: Toolbox,
): Promise<Json[]> {
  const { world, close } = await tools.openWorld(targetOf(flags.target, tools), { userAgent: 'rbac' });
  try {
    const caller = (await ifSeen(world.caller()))?.kubernetes;
    const user = flags.user ?? caller;
    if (user !== caller)
      process.stderr.write(
        `warning: --missing checks YOUR rights, not those of ${user ?? ''}. That user must run it, or leave --missing out to get all rights.\n`,
      );
    if (user === undefined)
      process.stderr.write('warning: drctl cannot tell who you are. Name the user with --user.\n');
    const missing = await missingRoles(rolesFor(user), world.kube('cluster'));
    await warnOfGone(missing, made, world.kube('cluster'));
    return missing;
  } finally {
    await close();
  }
}

/** drctl prints no Namespace for these: a deployer may wait for it, and would then make empty claims. `made` are those that it does print. */
async function warnOfGone(roles: readonly Json[], made: readonly string[], kube: KubeReader): Promise<void> {
  const named = new Set(roles.flatMap((role) => textAt(role, 'metadata', 'namespace') ?? []));
  for (const name of [...named].filter((one) => !made.includes(one))) {
    const isGone = await ifSeen(
      kube
        .get({ apiVersion: 'v1', kind: 'Namespace', name })
        .then((found) => !found || found.metadata.deletionTimestamp !== undefined),
    );
    if (isGone === true)
      process.stderr.write(
        `warning: namespace ${name} does not exist or is being deleted, so its Role cannot be applied. Ask an administrator to run this runbook, or to grant the rules of that Role in a ClusterRole.\n`,
      );
  }
}

/** `unchecked` are steps of which some rights are left out. */
function printMissing(
  roles: readonly Json[],
  json: boolean,
  unchecked: readonly string[],
  notes: readonly string[],
): void {
  const but = unchecked.length === 0 ? '' : `. drctl did not check all rights of these steps: ${unchecked.join(', ')}`;
  const document = { roles, ...(notes.length > 0 && { notes }), ...(but !== '' && { unchecked }) };
  if (json) process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
  else if (roles.length === 0) process.stdout.write(`# You may do in Kubernetes all that this runbook needs${but}.\n`);
  else process.stdout.write(yamlWith(notes, roles));
}

function yamlWith(notes: readonly string[], roles: readonly Json[]): string {
  return `${notes.map((note) => `${indent(note)}\n`).join('')}${roles.map((role) => yamlOf(role)).join('---\n')}`;
}

/** The least rights that a runbook needs, from what its actions may touch: Kubernetes roles, and an IAM policy. */
export async function rbac(flags: RbacFlags): Promise<void> {
  const tools = wire({ config: flags.config, state: flags.state, host: createSilentHost(), interactive: false });
  const found = await needsOf(flags, tools);
  const needs = flags['within-namespaces'] === true ? { ...found, remade: new Set<string>() } : found;
  for (const kind of needs.unknown)
    process.stderr.write(
      `warning: no rule for ${kind}: nothing here says what its resource is called; name a cluster that serves it with --target, or put its CustomResourceDefinition beside the manifests\n`,
    );
  warnOfHub(flags, tools);
  const name = loadRunbook(flags.runbook, tools).runbook.name;
  const anew = [...found.remade].filter((one) => !needs.remade.has(one));
  const namespaces = anew.map((one) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: one } }));
  for (const one of found.restored.filter((name) => !found.remade.has(name)))
    process.stderr.write(
      `warning: the roles in namespace ${one} are deleted with it, and a restore needs them. An administrator must then make that namespace, and apply these roles again\n`,
    );
  const rolesFor = (user = 'operator') => rolesOf(needs, name, user);
  const roles = rolesFor(flags.user);
  if (flags.missing === true) {
    const missing = await missingOn(rolesFor, anew, flags, tools);
    const homes = namespaces.filter(({ metadata }) =>
      missing.some((role) => textAt(role, 'metadata', 'namespace') === metadata.name),
    );
    return printMissing([...homes, ...missing], flags.json, found.unchecked, notesOn(missing, needs));
  }
  const document = {
    roles: [...namespaces, ...roles],
    notes: notesOn(roles, needs),
    policy: await policyOf(needs.scopes),
  };
  if (flags.json) process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
  else
    process.stdout.write(
      `${yamlWith(document.notes, document.roles)}# IAM policy:\n${indent(JSON.stringify(document.policy, null, 2))}\n`,
    );
}

/** The roles are one document, and `--missing` asks one cluster. */
function warnOfHub({ target, missing }: RbacFlags, tools: Toolbox): void {
  const hub = target === undefined ? undefined : targetOf(target, tools).argocd;
  if (!hub) return;
  const unasked = missing === true ? ' That cluster was not asked; drctl plan says what is missing there.' : '';
  process.stderr.write(
    `warning: Argo CD runs on another cluster, context ${hub.context}. The rules for argoproj.io and for the namespace of Argo CD belong there. That cluster also needs each rule of the ClusterRole that only reads. drctl uses these to see what a sync could delete there. Keep the right to list Applications on this cluster too.${unasked}\n`,
  );
}

interface Found extends Needs {
  /** Steps of which some rights are left out. */
  readonly unchecked: readonly string[];
  /** Namespaces that come from a backup. */
  readonly restored: readonly string[];
}

async function needsOf(flags: RbacFlags, tools: Toolbox): Promise<Found> {
  const loaded = loadRunbook(flags.runbook, tools);
  const { runbook } = loaded;
  const parameters = parametersFor(runbook, givenParameters(flags), parametersFile(flags));
  const env = environmentOf(parameters, { name: 'rbac', class: 'sandbox' }, undefined);
  const baseDir = tools.shipped.has(flags.runbook) ? process.cwd() : loaded.baseDir;
  const served = await controllerKindsOn(flags.target, tools);
  const scopes: Scope[] = [];
  const objects: Json[] = [];
  const granting: string[] = [];
  const { inputs, checks, unplanned } = stepsAhead(runbook, env, tools.actions);
  for (const { id, action, input } of inputs) {
    const manifests = objectsIn((action.manifests?.(input) ?? []).map((path) => resolve(baseDir, path)));
    objects.push(input, ...manifests);
    const touched = action
      .touches(input)
      .filter((scope) => isNeeded(scope, served))
      .flatMap((scope) => narrowed(scope, manifests));
    if (touched.some(isWide))
      process.stderr.write(
        `warning: step ${id}: its manifests cannot be read here, so its rule is over every kind; narrow it by hand\n`,
      );
    if (action.touches(input).some(isWide) && manifests.some(isGrant)) granting.push(id);
    scopes.push(...touched);
  }
  scopes.push(...checks.scopes);
  objects.push(...checks.kinds);
  for (const id of unplanned)
    process.stderr.write(
      `warning: step ${id}: its input is not known here, so its rights are left out; add them by hand\n`,
    );
  if (granting.length > 0)
    process.stderr.write(
      'warning: the manifests have roles or bindings. To make them, you need each right that they grant, or the verbs escalate and bind. Those rights are left out here: add them, or let an administrator apply these objects\n',
    );
  const remade = objects.filter(isNamespace).flatMap((one) => textAt(one, 'metadata', 'name') ?? []);
  return {
    scopes,
    served,
    unchecked: [...unplanned, ...granting],
    remade: new Set(remade),
    restored: [
      ...new Set(inputs.flatMap(({ action, input }) => (action.readsBackup && action.recovers?.(input)) ?? [])),
    ],
    ...(await findKinds(objects, flags.target, tools)),
  };
}

/** Every recovery keeps CSI snapshots, and many clusters have none. Argo CD is another matter: it may run on another cluster. */
function isNeeded({ kinds }: Scope, served: readonly string[]): boolean {
  return kinds.length === 0 || kinds.some((kind) => kind !== 'VolumeSnapshotContent' || served.includes(kind));
}

/** All objects in manifests that can be read here, the members of a list each by itself. */
function objectsIn(paths: readonly string[]): JsonObject[] {
  return paths
    .filter((one) => existsSync(one))
    .flatMap(manifestFiles)
    .flatMap((file) => parseYaml({ file, text: readFileSync(file, 'utf8') }))
    .flatMap(({ value }) => (isJsonObject(value) && Array.isArray(value['items']) ? value['items'] : [value]))
    .filter((value): value is JsonObject => isJsonObject(value) && typeof value['kind'] === 'string');
}

function manifestFiles(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => MANIFEST_FILE.test(name))
    .map((name) => join(path, name));
}

/**
 * An action that applies whatever it is given may touch only what its manifests hold, and each only where it stands. A rule
 * over every kind would let its holder read all Secrets: it stands only where nothing narrower can be told.
 */
function narrowed(scope: Scope, manifests: readonly JsonObject[]): Scope[] {
  if (!isWide(scope) || manifests.length === 0) return [scope];
  return manifests.map((object) => {
    const namespaces = isNamespace(object)
      ? [textAt(object, 'metadata', 'name') ?? '']
      : (scope.namespaces ?? [textAt(object, 'metadata', 'namespace') ?? 'default']);
    return { ...scope, kinds: [textAt(object, 'kind') ?? ''], namespaces };
  });
}

function isWide(scope: Scope): boolean {
  return scope.kinds.includes('*');
}

/** kubernetes.io, "Using RBAC Authorization": "Privilege escalation prevention and bootstrapping". */
function isGrant(value: Json): boolean {
  return textAt(value, 'apiVersion')?.startsWith('rbac.authorization.k8s.io/') === true;
}

function isNamespace(value: Json): boolean {
  return textAt(value, 'kind') === 'Namespace' && textAt(value, 'apiVersion') === 'v1';
}

function indent(text: string): string {
  return text
    .split('\n')
    .map((line) => `# ${line}`)
    .join('\n');
}
