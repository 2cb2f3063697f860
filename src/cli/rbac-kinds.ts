import { isJsonObject, type Json } from '../model/json.ts';
import { knownKind, type KubeKind } from '../model/kube-kinds.ts';
import { groupOf } from '../model/object-ref.ts';
import type { Target } from '../model/target.ts';
import { CONTROLLER_KINDS, MUTATOR_KINDS } from '../inventory/controller-kinds.ts';
import { textAt } from '../inventory/fields.ts';
import { FILE_BACKUP_KINDS } from '../inventory/file-backups.ts';
import { FILE_RESTORE_KINDS } from '../inventory/file-restores.ts';
import type { Toolbox } from '../operations/toolbox.ts';

interface Found {
  readonly kinds: ReadonlyMap<string, readonly KubeKind[]>;
  /** Named with their group; nobody here knows what their resources are called. */
  readonly unknown: readonly string[];
}

/**
 * The kinds that inputs and manifests name with their group: from the table, from definitions among the manifests, and at last
 * from a cluster, the named one or the only one that is configured.
 */
export async function findKinds(
  objects: readonly Json[],
  target: string | undefined,
  tools: Pick<Toolbox, 'targets' | 'openWorld'>,
): Promise<Found> {
  const defined = new Map(objects.flatMap(definitionIn));
  const named = new Map(objects.flatMap(kindsNamedIn).map((one) => [`${groupOf(one.apiVersion)}/${one.kind}`, one]));
  const kinds = new Map<string, KubeKind[]>();
  const open: [key: string, one: Named][] = [];
  for (const [key, one] of named) {
    const known = defined.get(key) ?? knownKind(one.kind, groupOf(one.apiVersion));
    if (known) kinds.set(one.kind, [...(kinds.get(one.kind) ?? []), known]);
    else open.push([key, one]);
  }
  const served =
    (await servedKinds(
      open.map(([, one]) => one),
      target,
      tools,
    )) ?? [];
  for (const [index, [, { kind }]] of open.entries())
    if (served[index]) kinds.set(kind, [...(kinds.get(kind) ?? []), served[index]]);
  return { kinds, unknown: open.filter((_, index) => served[index] === undefined).map(([key]) => key) };
}

/** The kinds of deployers, backups, snapshots and mutating admission that this cluster has; all of them where no cluster has answered. */
export async function controllerKindsOn(
  target: string | undefined,
  tools: Pick<Toolbox, 'targets' | 'openWorld'>,
): Promise<string[]> {
  const asked = [...CONTROLLER_KINDS, ...MUTATOR_KINDS, ...FILE_BACKUP_KINDS, ...FILE_RESTORE_KINDS].flatMap(
    ({ versions, kind }) => versions.map((apiVersion) => ({ apiVersion, kind })),
  );
  const served = await servedKinds(asked, target, tools);
  return asked.flatMap(({ kind }, index) => (served === undefined || served[index] ? kind : []));
}

/** Undefined where no cluster has answered. */
async function servedKinds(
  open: readonly Named[],
  target: string | undefined,
  tools: Pick<Toolbox, 'targets' | 'openWorld'>,
): Promise<readonly (KubeKind | undefined)[] | undefined> {
  if (open.length === 0) return [];
  const all = tools.targets.list();
  const asked = target === undefined ? (all.length === 1 ? all[0] : undefined) : tools.targets.find(target);
  if (!asked) return undefined;
  return askedOf(asked, open, tools).catch((error: unknown) => {
    // Nobody named it: a cluster that does not answer only leaves the kind unknown.
    if (target === undefined) return undefined;
    throw error;
  });
}

async function askedOf(
  target: Target,
  open: readonly Named[],
  tools: Pick<Toolbox, 'openWorld'>,
): Promise<(KubeKind | undefined)[]> {
  const { world, close } = await tools.openWorld(target, {});
  try {
    return await Promise.all(
      open.map(async ({ apiVersion, kind }) => {
        const found = await world.kube('cluster').resource(apiVersion, kind);
        return found && { group: groupOf(apiVersion), resource: found.resource, namespaced: found.namespaced };
      }),
    );
  } finally {
    await close();
  }
}

interface Named {
  readonly apiVersion: string;
  readonly kind: string;
}

/** Wherever an input or a manifest names an object, at its top or within. */
function kindsNamedIn(value: Json): Named[] {
  if (Array.isArray(value)) return (value as readonly Json[]).flatMap(kindsNamedIn);
  if (!isJsonObject(value)) return [];
  const { apiVersion, kind } = value;
  const own = typeof apiVersion === 'string' && typeof kind === 'string' ? [{ apiVersion, kind }] : [];
  // What a manifest holds below is its own matter: a template, a reference to somebody else's object.
  return own.length > 0 && 'metadata' in value ? own : [...own, ...Object.values(value).flatMap(kindsNamedIn)];
}

function definitionIn(value: Json): [key: string, kind: KubeKind][] {
  if (textAt(value, 'kind') !== 'CustomResourceDefinition') return [];
  const [group, kind, resource] = [
    textAt(value, 'spec', 'group'),
    textAt(value, 'spec', 'names', 'kind'),
    textAt(value, 'spec', 'names', 'plural'),
  ];
  if (group === undefined || kind === undefined || resource === undefined) return [];
  return [[`${group}/${kind}`, { group, resource, namespaced: textAt(value, 'spec', 'scope') !== 'Cluster' }]];
}
