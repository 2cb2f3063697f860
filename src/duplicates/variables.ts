import { isJsonObject, type JsonObject } from '../model/json.ts';
import type { NotRead } from '../ports/manifest-files.ts';
import { dataOf, edited } from './contents.ts';
import { filledIn, filledWithin, labelOf, type Deployment } from './deployments.ts';
import { listed } from './listed.ts';
import { mayHoldData } from './made-anew.ts';
import type { Manifest, VariableSource } from './manifest.ts';
import { isManaged } from './managed.ts';

/** Keeps a name with a variable, and the content of data, as it is written, until the ConfigMaps are read. Owners are known by their names, so theirs stay. */
export function awaitedBy(
  one: Manifest,
  { variables = {}, variablesFrom: from = [] }: Deployment,
): Pick<Manifest, 'awaits'> {
  const { name, namespace, deploys } = one;
  return from.length > 0 && !deploys && (hasVariable(one) || mayHoldData(one))
    ? { awaits: { name, namespace, variables, from } }
    : {};
}

/** The ConfigMaps whose values a name may need. */
export function variableSourcesIn(manifests: readonly Manifest[]): Manifest[] {
  const names = new Set(manifests.flatMap(({ awaits }) => awaits?.from.map(({ name }) => name) ?? []));
  return manifests.filter(({ kind, name }) => kind === 'ConfigMap' && names.has(name));
}

/**
 * Fills names in from the ConfigMaps of their cluster. A later one wins over an earlier one (Flux, "Post build variable substitution").
 * `sources` has the content of each ConfigMap.
 */
export function withVariables(one: Manifest, sources: ReadonlyMap<Manifest, unknown>): Manifest {
  if (!one.awaits) return one;
  const { name, namespace, variables, from } = one.awaits;
  const given = from.flatMap((source) => Object.entries(valuesFrom(source, one, sources)));
  const all = { ...Object.fromEntries(given), ...variables };
  return { ...withFilled(one, all), name: filledIn(name, all), namespace: namespace && filledIn(namespace, all) };
}

/** With the variables in its content. */
export function withFilled(one: Manifest, variables: JsonObject): Manifest {
  return Object.keys(variables).length === 0
    ? one
    : edited(one, (content) => filledWithin(content as JsonObject, variables));
}

/** Nothing where the input has several that differ: nobody knows which one the cluster has. */
function valuesFrom(source: VariableSource, { owner }: Manifest, sources: ReadonlyMap<Manifest, unknown>): JsonObject {
  const found = [...sources]
    .filter(([one]) => one.name === source.name && one.namespace === source.namespace)
    .filter(([one]) => isManaged(one.owner) && one.owner.home === owner?.home && one.owner.cluster === owner.cluster)
    .map(([, content]) => dataOf(isJsonObject(content) ? content['data'] : undefined));
  const [first] = found;
  return isJsonObject(first) && new Set(found.map((one) => JSON.stringify(one))).size === 1 ? first : {};
}

/** One line for all that is deployed under a name which is not known here. */
export function variablesNotSeen(manifests: readonly Manifest[]): NotRead[] {
  const open = manifests.filter((one) => isManaged(one.owner) && hasVariable(one));
  const [first] = open;
  if (!first) return [];
  const names = listed([...new Set(open.map(labelOf))]);
  return [{ file: first.file, line: first.line, reason: `drctl does not know the value of a variable in: ${names}` }];
}

function hasVariable({ name, namespace = '' }: Manifest): boolean {
  return name.includes('${') || namespace.includes('${');
}
