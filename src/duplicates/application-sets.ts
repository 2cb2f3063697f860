import { CASCADING } from '../model/cascade.ts';
import { isJsonObject, type JsonObject } from '../model/json.ts';
import { applicationTargetOf, destinationText, sourcesText } from './application.ts';
import { plainOf } from './deploying.ts';
import { labelOf } from './deployments.ts';
import {
  argumentsIn,
  filledWith,
  generatedByAll,
  hasNoFunction,
  type Parameters,
  placesIn,
  type Searched,
} from './generators.ts';
import type { Manifest } from './manifest.ts';
import { MEMBER, withTraits } from './members.ts';
import { mergedWith } from './merge.ts';
import { parseText } from './parse.ts';
import { isTrue, mapOf, textOf } from './spelled.ts';

export interface MadeApplications {
  readonly applications: readonly Manifest[];
  /** Why not all of them, or not all of their names, are known. */
  readonly notSeen?: string;
}

/** The Applications that an ApplicationSet makes. They live in its namespace, whatever the template says. */
export function applicationsOf(set: Manifest, searched: Searched): MadeApplications {
  const spec = set.deploys?.['spec'];
  const template = isJsonObject(spec) ? spec['template'] : undefined;
  const generators = isJsonObject(spec) && Array.isArray(spec['generators']) ? spec['generators'] : [];
  if (!isJsonObject(template)) return { applications: [] };
  const patch = (isJsonObject(spec) ? textOf(spec['templatePatch']) : undefined) ?? '';
  const generated = generatedByAll(generators, searched);
  const applications = generated.flatMap(({ parameters, notSeen, template: own }) =>
    // a list that is not in the input may have a single member: a name without a parameter is then as it should be
    parameters.map((one) => ({
      ...madeOf(mergedWith(template, own, false) as JsonObject, patch, one),
      isOneOfMany: notSeen.length > 0,
      parameters: one,
    })),
  );
  const kinds = [...new Set(generated.flatMap((one) => one.notSeen))];
  const named = applications.map(({ value, isOneOfMany, computed, parameters }, index): Manifest => {
    const one = applicationOf(set, value, index, isOneOfMany);
    const member = memberOf(one, template, parameters);
    const open = [...(computed === undefined ? [] : [computed]), ...(hasNoFunction(one.name) ? [] : [one.name])];
    // without a name no other comparison finds it again
    const place = one.name === PATCHED_NAME ? placeOf(value) : '';
    return {
      ...one,
      name: one.name === PATCHED_NAME ? one.name : withTraits(withArguments(one.name, parameters), parameters),
      ...(member !== undefined && { member }),
      foundAt: placesIn(parameters),
      ...(open.length > 0 && { computedFrom: namedIn(`${open.join(' ')} ${patch}`, parameters) + place }),
    };
  });
  const open = applications
    .map(({ value, parameters }) => ({ name: nameIn(value), parameters }))
    .find(({ name }) => name.includes('{{'));
  const because =
    kinds.length > 0
      ? `drctl does not know the list of its generator (${kinds.join(', ')})`
      : 'its template computes them';
  if (open || kinds.length > 0) {
    const notSeen = `ApplicationSet ${set.name} makes Applications ${namesOf(open)}: ${because}`;
    return { applications: named, notSeen };
  }
  const computed = applications.find((one) => one.computed !== undefined)?.computed;
  return {
    applications: named,
    ...(computed !== undefined && {
      notSeen: `ApplicationSet ${set.name} computes ${computed}, and drctl runs no functions of templates`,
    }),
  };
}

function placeOf(application: JsonObject): string {
  const target = applicationTargetOf(application);
  return `${destinationText(target)} ${sourcesText(target)}`;
}

/** drctl runs no functions. But other arguments give another name, so the name says which: `{{.path.basename | lower}} (shop)`. */
function withArguments(name: string, parameters: Parameters): string {
  const values = argumentsIn(name, parameters);
  return values.length === 0 ? name : `${name} (${values.join(', ')})`;
}

/** See `Manifest.member`. */
function memberOf(one: Manifest, template: JsonObject, parameters: Parameters): string | undefined {
  const { server } = applicationTargetOf(one.deploys ?? {}).destination;
  return MEMBER in parameters && hasNoFunction(`${one.name} ${server}`)
    ? JSON.stringify([one.file, one.madeBy, mapOf(template['metadata'])['name'], parameters[MEMBER]])
    : undefined;
}

/** The parameters that a text names, as one text. */
function namedIn(text: string, parameters: Parameters): string {
  const words = new Set(text.split(/[^\w-]+/));
  const named = Object.keys(parameters).filter((key) => words.has(key.split('.')[0] ?? ''));
  return JSON.stringify(named.toSorted().map((key) => [key, parameters[key]]));
}

function nameIn(template: JsonObject): string {
  return textOf(mapOf(template['metadata'])['name']) ?? '{{';
}

function namesOf(open: { readonly name: string; readonly parameters: Parameters } | undefined): string {
  if (!open) return 'for a list';
  return open.name === PATCHED_NAME
    ? 'whose names are in its templatePatch'
    : `named ${withTraits(open.name, open.parameters)}`;
}

/** Stands for every name that a `templatePatch` computes: two Applications with it are not one. */
export const PATCHED_NAME = '{{ by its templatePatch }}';

/** What a `templatePatch` may say of the place of objects. */
const PLACING = /\b(?:sources?|destination):/;

/** Matches a `templatePatch` that sets the name of the Application. Apply it to the text before `spec`. */
const NAMING = /\bmetadata:[^]*^\s+name:/m;

/** `computed`: what says where objects come from or go to, and needs more than plain parameters (argo-cd docs, applicationset/Template). */
function madeOf(
  template: JsonObject,
  patch: string,
  parameters: Parameters,
): { readonly value: JsonObject; readonly computed?: string } {
  const text = filledWith(patch, parameters) as string;
  const isPlain = !text.includes('{{');
  const worst = isPlain ? undefined : worstIn(text);
  const filled = mergedWith(filledWith(template, parameters), worst ?? {}, false) as JsonObject;
  if (!isPlain && NAMING.test(text.split(/^\s*spec:/m)[0] ?? ''))
    return { value: mergedWith(filled, { metadata: { name: PATCHED_NAME } }, false) as JsonObject };
  if (!isPlain && PLACING.test(text))
    return { value: filled, computed: 'a source or destination in its templatePatch' };
  const change = isPlain && text !== '' ? parseText(text).documents[0]?.value : undefined;
  const value = isJsonObject(change) ? (mergedWith(filled, plainOf(change), false) as JsonObject) : filled;
  const { server, namespace } = applicationTargetOf(value).destination;
  const open = [namespace, server].find((one) => one.includes('{{'));
  if (open !== undefined) return { value, computed: `its destination ${open}` };
  return worst
    ? { value, computed: 'prune or a finalizer in its templatePatch (counted for each Application)' }
    : { value };
}

/** drctl evaluates no condition of a `templatePatch`. So what lets an Application delete counts, if it stands there at all. */
function worstIn(patch: string): JsonObject | undefined {
  const worst = {
    ...(patch.includes(CASCADING) && { metadata: { finalizers: [CASCADING] } }),
    ...(/\bprune:\s*["']?(?:true|\{\{)/.test(patch) && { spec: { syncPolicy: { automated: { prune: true } } } }),
  };
  return Object.keys(worst).length === 0 ? undefined : worst;
}

/** Else each Application whose template names no finalizer gets the one that deletes (argo-cd docs, applicationset/Application-Deletion). */
function keepsResources({ deploys }: Manifest): boolean {
  const spec = deploys?.['spec'];
  const policy = isJsonObject(spec) ? spec['syncPolicy'] : undefined;
  return isJsonObject(policy) && isTrue(policy['preserveResourcesOnDeletion']);
}

/** Whether the Applications of a set get the finalizer that deletes, whatever its generators find. */
export function makesCascading(set: Manifest): boolean {
  const spec = mapOf(set.deploys?.['spec']);
  const worst = worstIn(textOf(spec['templatePatch']) ?? '') ?? {};
  const template = mergedWith(spec['template'] ?? {}, worst, false) as JsonObject;
  return applicationTargetOf(applicationOf(set, template, 0, false).deploys ?? {}).cascades;
}

function applicationOf(set: Manifest, template: JsonObject, index: number, isOneOfMany: boolean): Manifest {
  // the patches of the set are in its template already
  const { deploys: _, written: _name, edits: _edits, ...place } = set;
  const metadata = isJsonObject(template['metadata']) ? template['metadata'] : {};
  const finalizers = metadata['finalizers'] ?? (keepsResources(set) ? [] : [CASCADING]);
  const made = {
    apiVersion: set.apiVersion,
    kind: 'Application',
    metadata: { ...metadata, finalizers },
    spec: template['spec'] ?? {},
  };
  return {
    ...place,
    kind: 'Application',
    name: nameIn(template),
    // apart from all that stand in the file
    ordinal: -1 - index - set.ordinal * 100_000,
    made,
    madeBy: labelOf(set),
    deploys: made,
    ...(isOneOfMany && { isOneOfMany: true }),
  };
}
