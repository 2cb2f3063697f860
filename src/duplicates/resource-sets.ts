import { isDeepStrictEqual } from 'node:util';
import { isJsonObject, type Json, type JsonObject } from '../model/json.ts';
import { isKeptToRead } from './apart.ts';
import { labelOf } from './deployments.ts';
import { homeOf, manifestOf } from './identity.ts';
import { listed } from './listed.ts';
import { isResourceSet } from './managed.ts';
import type { Manifest, Owner } from './manifest.ts';
import { marking } from './settings.ts';
import { mapOf, mapsAt, textOf } from './spelled.ts';

export interface MadeResources {
  readonly resources: readonly Manifest[];
  /** What is made of templates that cannot be filled in here. */
  readonly notSeen?: string;
}

/**
 * The objects that a ResourceSet of the Flux Operator makes: `resources`, once for each of its `inputs`. What stays the same for several inputs is one
 * object (Flux Operator, "ResourceSet").
 */
export function resourcesOf(set: Manifest): MadeResources {
  const spec = set.deploys?.['spec'];
  if (!isJsonObject(spec)) return { resources: [] };
  const written = Array.isArray(spec['resources']) ? spec['resources'].filter(isJsonObject) : [];
  const inputs = Array.isArray(spec['inputs']) ? spec['inputs'].filter(isJsonObject) : [];
  const filled = written.flatMap((one) => (inputs.length === 0 ? [one] : inputs.map((each) => filledWith(one, each))));
  const all = [...new Map(filled.map((one) => [JSON.stringify(one), one as JsonObject]))];
  const open = all.filter(([, one]) => isUnknown(one)).map(([, one]) => nameOf(one));
  const { file, root } = set;
  const common = mapOf(spec['commonMetadata']);
  const guards = (['annotations', 'labels'] as const).flatMap((field) => marking(field, common[field]));
  const resources = all.flatMap(([, value], index) => {
    const ordinal = -1 - index - set.ordinal * 100_000;
    const one = isUnknown(value) ? undefined : manifestOf({ value, line: set.line, ordinal }, { file, root });
    return one
      ? [guards.reduce<Manifest>((made, guard) => guard(made) ?? made, { ...one, made: value, madeBy: labelOf(set) })]
      : [];
  });
  const names = [...new Set(open), ...(spec['resourcesTemplate'] === undefined ? [] : ['resourcesTemplate'])];
  return {
    resources,
    ...(names.length > 0 && {
      notSeen: `${labelOf(set)} makes objects of templates that are not filled in: ${listed(names)}`,
    }),
  };
}

/** An expression is left in its kind or metadata, or anywhere in a deployer. Other expressions do not change which objects exist. */
function isUnknown(object: JsonObject): boolean {
  const { apiVersion = '', kind = '', metadata = null } = object;
  const mayDeploy = /fluxcd\.|argoproj\./.test(JSON.stringify(apiVersion));
  return JSON.stringify(mayDeploy ? object : [apiVersion, kind, metadata]).includes('<<');
}

/** ResourceSets of which drctl cannot compute all objects, before or after a change. */
export interface OpenSets {
  /** They may make less than before. As they were. */
  readonly changed: readonly Manifest[];
  /** What they made before, and may still make in a way that drctl cannot compute. */
  readonly hidden: ReadonlySet<Manifest>;
}

export function openSetsBetween(before: readonly Manifest[], after: readonly Manifest[]): OpenSets {
  const setsIn = (all: readonly Manifest[]): Manifest[] =>
    all.filter((one) => one.kind === 'ResourceSet' && one.deploys);
  const keyOf = (one: Manifest): string => `${one.root} ${homeOf(one)} ${labelOf(one)}`;
  const later = new Map(setsIn(after).map((one) => [keyOf(one), one]));
  const pairs = setsIn(before).map((was) => ({ was, is: later.get(keyOf(was)) }));
  const isSame = (was: Manifest, is: Manifest): boolean =>
    isDeepStrictEqual(templatesOf(was), templatesOf(is)) &&
    inputsOf(was).every((input) => inputsOf(is).some((other) => isDeepStrictEqual(input, other)));
  const closed = new Set(
    pairs.flatMap(({ was, is }) =>
      is && isOpen(is) && !isDeepStrictEqual(templatesOf(was), templatesOf(is)) ? labelOf(was) : [],
    ),
  );
  return {
    changed: pairs.filter(({ was, is }) => isOpen(was) && !(is && isSame(was, is))).map(({ was }) => was),
    hidden: new Set(before.filter(({ madeBy }) => closed.has(madeBy ?? ''))),
  };
}

function isOpen(set: Manifest): boolean {
  return resourcesOf(set).notSeen !== undefined || mapOf(set.deploys?.['spec'])['inputsFrom'] !== undefined;
}

function templatesOf(set: Manifest): unknown {
  const { resources, resourcesTemplate, inputsFrom } = mapOf(set.deploys?.['spec']);
  return [resources, resourcesTemplate, inputsFrom];
}

function inputsOf(set: Manifest): JsonObject[] {
  return mapsAt(set.deploys?.['spec'], 'inputs');
}

/** A ResourceSet deletes what it no longer makes, and everything when it is deleted itself. */
export function ownerOfMade(one: Manifest, around: Owner | undefined): Owner | undefined {
  // an example that nobody deploys owns nothing
  if (one.madeBy === undefined || !isResourceSet(one.madeBy) || (!around && isKeptToRead(one.file))) return around;
  const { server = '', home = homeOf(one), cluster, given } = around ?? {};
  return {
    label: one.madeBy,
    tool: 'flux',
    prunes: true,
    cascades: true,
    server,
    home,
    ...(cluster !== undefined && { cluster }),
    ...(given && { given }),
  };
}

function nameOf({ kind, metadata }: JsonObject): string {
  return [textOf(kind), isJsonObject(metadata) ? textOf(metadata['name']) : undefined].filter(Boolean).join(' ');
}

const INPUT = /<<-?\s*inputs\.([\w.]+)\s*-?>>/g;

function filledWith(value: Json, input: JsonObject): Json {
  if (typeof value === 'string')
    return value.replaceAll(INPUT, (whole, path: string) => {
      const found = path.split('.').reduce<Json>((at, key) => (isJsonObject(at) ? (at[key] ?? null) : null), input);
      return textOf(found) ?? whole;
    });
  if (Array.isArray(value)) return value.map((one: Json) => filledWith(one, input));
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, filledWith(one, input)]));
}
