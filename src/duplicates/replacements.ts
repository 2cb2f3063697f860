import { isJsonObject, type JsonObject } from '../model/json.ts';
import type { Renamed } from './kustomization.ts';
import type { Manifest } from './manifest.ts';
import { isTrue, mapOf, mapsAt, textOf } from './spelled.ts';
import { namesPlace, sourceOf, type Steering } from './steering.ts';

const NAME = /^metadata\.name(?:space)?$/;

/** Where a deployer sends its objects, as a replacement names the field. */
const NAMESPACES = ['spec.targetNamespace', 'spec.destination.namespace'];

/** Whether `withNamespaces` does all that this replacement does to the place of deployers. */
function isApplied(replacement: JsonObject): boolean {
  const source = mapOf(replacement['source']);
  const isName = NAME.test(textOf(source['fieldPath']) ?? 'metadata.name');
  return (
    isJsonObject(replacement['source']) &&
    isName &&
    source['options'] === undefined &&
    mapsAt(replacement, 'targets').every((target) =>
      fieldsOf(target).every((field) => !namesPlace(field) || (NAMESPACES.includes(field) && isPlain(target))),
    )
  );
}

/**
 * The objects after one replacement, as far as it copies a whole name into the namespace of a deployer: many repositories copy the name of a
 * Namespace into the `targetNamespace` of each Kustomization beside it (kustomize docs: replacements).
 */
export function withNamespaces(objects: Manifest[], replacement: JsonObject): Manifest[] {
  const value = valueOf(replacement['source'], objects);
  if (value === undefined) return objects;
  const targets = mapsAt(replacement, 'targets').filter(isPlain);
  return objects.map((one) => {
    const spec = one.deploys?.['spec'];
    if (!isJsonObject(spec)) return one;
    const { targetNamespace, destination } = spec;
    const writes = (field: string, old: unknown): boolean =>
      targets.some((target) => fieldsOf(target).includes(field) && isWritten(one, old, target));
    const changed = {
      ...(writes('spec.targetNamespace', targetNamespace) && { targetNamespace: value }),
      ...(isJsonObject(destination) &&
        writes('spec.destination.namespace', destination['namespace']) && {
          destination: { ...destination, namespace: value },
        }),
    };
    return Object.keys(changed).length === 0
      ? one
      : { ...one, deploys: { ...one.deploys, spec: { ...spec, ...changed } } };
  });
}

function fieldsOf({ fieldPaths }: JsonObject): string[] {
  return Array.isArray(fieldPaths) ? fieldPaths.flatMap((one) => textOf(one) ?? []) : [];
}

/** Undefined for all but a whole name or namespace. */
function valueOf(source: unknown, objects: readonly Manifest[]): string | undefined {
  if (!isJsonObject(source) || source['options'] !== undefined) return undefined;
  const from = objects.find((one) => isSelected(one, source));
  const field = textOf(source['fieldPath']) ?? 'metadata.name';
  if (field === 'metadata.name') return from?.name;
  return field === 'metadata.namespace' ? from?.namespace : undefined;
}

/** It selects by names alone, and writes the whole field. */
function isPlain({ select, options }: JsonObject): boolean {
  const { labelSelector, annotationSelector } = mapOf(select);
  return isJsonObject(select) && ![labelSelector, annotationSelector, mapOf(options)['delimiter']].some(Boolean);
}

function isWritten(one: Manifest, old: unknown, target: JsonObject): boolean {
  const hasField = old !== undefined || isTrue(mapOf(target['options'])['create']);
  return (
    hasField &&
    isSelected(one, mapOf(target['select'])) &&
    !mapsAt(target, 'reject').some((reject) => isSelected(one, reject))
  );
}

function isSelected(one: Manifest, selector: Readonly<Record<string, unknown>>): boolean {
  const fits = (field: 'group' | 'kind' | 'name' | 'namespace'): boolean =>
    (textOf(selector[field]) ?? one[field]) === one[field];
  const isWrittenName = one.written !== undefined && textOf(selector['name']) === one.written;
  return fits('group') && fits('kind') && fits('namespace') && (fits('name') || isWrittenName);
}

/** Objects whose names or namespaces this replacement takes from elsewhere in the build. */
export function renamedBy(replacement: JsonObject): Renamed[] {
  return mapsAt(replacement, 'targets').flatMap((target) => {
    const select = mapOf(target['select']);
    const [kind, name] = [textOf(select['kind']), textOf(select['name'])];
    const isNamed = fieldsOf(target).some((field) => NAME.test(field));
    return isNamed ? [{ ...(kind !== undefined && { kind }), ...(name !== undefined && { name }) }] : [];
  });
}

/** Undefined where it changes no name and no place, or where `withNamespaces` does that. */
export function steeringOf(replacement: JsonObject): Steering | undefined {
  const source = mapOf(replacement['source']);
  const found = { text: JSON.stringify(replacement), sources: [sourceOf(source, source['fieldPath'])] };
  const isPlace = mapsAt(replacement, 'targets').some((target) => fieldsOf(target).some(namesPlace));
  if (isPlace && !isApplied(replacement)) return { ...found, by: 'replacements' };
  // without a name the source is one of all objects of its kind, and each new one would count as a change
  return renamedBy(replacement).length > 0 && source['name'] !== undefined ? found : undefined;
}
