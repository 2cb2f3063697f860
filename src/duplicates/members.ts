import type { Json, JsonObject } from '../model/json.ts';
import { mapOf, mapsAt, textOf, textsOf } from './spelled.ts';

/** A parameter that no template can name. Sets of parameters with the same value are for the same member of a list that is not in the input. */
export const MEMBER = ' member';
/** Another one: what is known of that member, as texts such as `env=prod`. */
export const TRAITS = ' traits';

/** What a generator of clusters asks of their labels. */
export function traitsOf(generator: JsonObject): string[] {
  const selector = mapOf(mapOf(generator['clusters'])['selector']);
  return [
    ...Object.entries(mapOf(selector['matchLabels'])).map(([key, value]) => `${key}=${textOf(value) ?? ''}`),
    ...mapsAt(selector, 'matchExpressions').map(({ key, operator, values }) =>
      [textOf(key), textOf(operator), textsOf(values).join()].filter(Boolean).join(' '),
    ),
  ].toSorted();
}

/** `{{name}}-db` is another Application for each kind of cluster, so its name says which: `{{name}}-db (env=prod)`. */
export function withTraits(name: string, parameters: JsonObject): string {
  const traits = textsOf(parameters[TRAITS]);
  return name.includes('{{') && traits.length > 0 ? `${name} (${traits.join(', ')})` : name;
}

const PARAMETER = /\{\{-?\s*\.?([\w.-]+)\s*-?\}\}/g;

/**
 * The members that the paths of a git generator tell of: `clusters/{{name}}/*` finds `clusters/eu/db` only for a cluster with the name `eu`.
 * `find` gives the paths that fit a pattern. Empty where no pattern has a parameter, or nothing fits.
 */
export function membersIn(generator: Json, find: (pattern: string, kind: string) => readonly string[]): JsonObject[] {
  const git = mapOf(mapOf(generator)['git']);
  const found = ['directories', 'files'].flatMap((kind) =>
    mapsAt(git, kind).flatMap(({ path }) => {
      const pattern = (textOf(path) ?? '').replace(/^(?:\.?\/)+/, '');
      const names = [...pattern.matchAll(PARAMETER)].map(([, name = '']) => name);
      if (names.length === 0) return [];
      const shape = shapeOf(pattern);
      return find(pattern.replaceAll(PARAMETER, '*'), kind).flatMap((one) => {
        const values = shape.exec(one)?.slice(1);
        return values ? [Object.fromEntries(names.map((name, at) => [name, values[at] ?? '']))] : [];
      });
    }),
  );
  return [...new Map(found.map((one) => [JSON.stringify(one), one])).values()];
}

/** With a group for each parameter. */
function shapeOf(pattern: string): RegExp {
  const parts = pattern
    .replaceAll(PARAMETER, '\0')
    .split('\0')
    .map((part) =>
      part
        .replaceAll(/[.+^${}()|[\]\\]/g, String.raw`\$&`)
        .replaceAll('?', '.')
        .replaceAll(/\*+/g, '.*'),
    );
  return new RegExp(`^${parts.join('([^/]+)')}$`);
}
