import { isJsonObject, type JsonObject } from '../model/json.ts';
import type { NotRead } from '../ports/manifest-files.ts';
import { dataOf, edited } from './contents.ts';
import { deploymentsOf, filledWithin, labelOf, type Deployment } from './deployments.ts';
import { isSetByKustomize } from './head.ts';
import { listed } from './listed.ts';
import type { Manifest, Owner, VariableSource } from './manifest.ts';
import { isManaged } from './managed.ts';

/** The ConfigMaps from which a Kustomization among these takes variables. */
export function variableSourcesIn(manifests: readonly Manifest[]): Manifest[] {
  const names = new Set(
    manifests.flatMap(deploymentsOf).flatMap(({ variablesFrom = [] }) => variablesFrom.map(({ name }) => name)),
  );
  return manifests.filter(({ kind, name }) => kind === 'ConfigMap' && names.has(name));
}

/**
 * A deployment with the variables of the ConfigMaps in its cluster. A later one wins over an earlier one, and its own over all (Flux, "Post
 * build variable substitution"). `sources` has the content of each ConfigMap.
 */
export function withVariables(
  deployment: Deployment,
  owner: Owner,
  sources: ReadonlyMap<Manifest, unknown>,
): Deployment {
  const given = (deployment.variablesFrom ?? []).flatMap((source) =>
    Object.entries(valuesFrom(source, owner, sources)),
  );
  return given.length === 0
    ? deployment
    : { ...deployment, variables: { ...Object.fromEntries(given), ...deployment.variables } };
}

/** With the variables in its content. */
export function withFilled(one: Manifest, variables: JsonObject): Manifest {
  return Object.keys(variables).length === 0
    ? one
    : edited(one, (content) => filledWithin(content as JsonObject, variables));
}

/** Nothing where the input has several that differ: nobody knows which one the cluster has. */
function valuesFrom(source: VariableSource, owner: Owner, sources: ReadonlyMap<Manifest, unknown>): JsonObject {
  const found = [...sources]
    .filter(([one]) => one.name === source.name && one.namespace === source.namespace)
    .filter(([one]) => isManaged(one.owner) && one.owner.home === owner.home && one.owner.cluster === owner.cluster)
    .map(([, content]) => dataOf(isJsonObject(content) ? content['data'] : undefined));
  const [first] = found;
  return isJsonObject(first) && new Set(found.map((one) => JSON.stringify(one))).size === 1 ? first : {};
}

/** One line for all that is deployed under a name which is not known here. */
export function variablesNotSeen(manifests: readonly Manifest[]): NotRead[] {
  const said = (open: readonly Manifest[], lead: string): NotRead[] =>
    open
      .slice(0, 1)
      .map(({ file, line }) => ({ file, line, reason: `${lead}: ${listed([...new Set(open.map(labelOf))])}` }));
  const unfilled = manifests.filter((one) => isManaged(one.owner) && hasVariable(one));
  return [
    ...said(
      unfilled.filter((one) => !hasFunction(one)),
      'drctl does not know the value of a variable in',
    ),
    ...said(
      unfilled.filter(hasFunction),
      'drctl does not apply the string functions of Flux, so these are not compared',
    ),
    ...said(
      manifests.filter(isSetByKustomize),
      'kustomize takes a name or namespace from a field that drctl does not read, so these are not compared',
    ),
  ];
}

function hasVariable({ name, namespace = '' }: Manifest): boolean {
  return /\$[{(]/.test(`${name} ${namespace}`);
}

/** `${APP,,}` or `${APP/./-}`: more than a name and a default. */
function hasFunction({ name, namespace = '' }: Manifest): boolean {
  return /\$\{\w+(?:[,^%#/]|:\d)/.test(`${name} ${namespace}`);
}
