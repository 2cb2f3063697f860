import { basename, dirname, join } from 'node:path/posix';
import { matchesGlob } from '../model/glob.ts';
import { isJsonObject, type Json, type JsonObject } from '../model/json.ts';
import { MEMBER, membersIn, TRAITS, traitsOf } from './members.ts';
import { isTrue, mapOf, mapsAt, textOf, textsOf } from './spelled.ts';

/** What one Application of an ApplicationSet is made with. */
export type Parameters = JsonObject;

export interface Generated {
  readonly parameters: readonly Parameters[];
  /** The kinds of generators whose list is not in the input: clusters, pull requests. */
  readonly notSeen: readonly string[];
}

/** A file that a generator reads, by its path from the top of the repository, with the sets of parameters in it. */
export interface ParameterFile {
  readonly path: string;
  readonly sets: readonly Parameters[];
}

/** What generators find in the repository. */
export interface Searched {
  /** The folders that match a pattern, as paths from the top. */
  readonly folders: (pattern: string) => readonly string[];
  readonly files: readonly ParameterFile[];
}

const MOST_PARAMETERS = 10_000;

/** The generators of one set. Where one finds files in a repository, that is this repository: another one that finds none there is empty. */
export function generatedByAll(
  generators: readonly Json[],
  searched: Searched,
): (Generated & { readonly template: JsonObject })[] {
  const all = generators.map((one) => {
    const git = mapOf(mapOf(one)['git']);
    return {
      url: git['files'] && textOf(git['repoURL']),
      generated: { ...generatedBy(one, searched), template: templateOf(one) },
    };
  });
  const here = new Set(all.flatMap(({ url, generated }) => (url && generated.notSeen.length === 0 ? [url] : [])));
  return all.flatMap(({ url, generated }) => (url && here.has(url) && generated.notSeen.length > 0 ? [] : [generated]));
}

/** What a generator says in place of the template of its set. Empty fields say nothing (argo-cd docs, applicationset/Template). */
function templateOf(generator: Json): JsonObject {
  const withoutEmpty = (fields: JsonObject): JsonObject =>
    Object.fromEntries(
      Object.entries(fields).flatMap(([key, one]) =>
        one === '' || one === null ? [] : [[key, isJsonObject(one) ? withoutEmpty(one) : one]],
      ),
    );
  const own = Object.values(mapOf(generator)).map((one) => mapOf(one)['template']);
  return withoutEmpty(mapOf(own.find(isJsonObject)));
}

/**
 * The parameters of a generator (argo-cd `docs/operator-manual/applicationset/Generators.md`). One whose list is not in the
 * input gives a single set with no more than its own `values`: a name that needs nothing else is known all the same.
 */
function generatedBy(generator: Json, searched: Searched): Generated {
  if (!isJsonObject(generator)) return { parameters: [], notSeen: [] };
  const known = parametersOf(generator, searched);
  if (!known) {
    const kind = Object.keys(generator).find((key) => key !== 'selector' && key !== 'template') ?? 'unknown';
    return {
      parameters: [
        {
          ...ownValues(generator[kind]),
          ...unfoundPath(mapOf(generator['git'])),
          [MEMBER]: [generator],
          [TRAITS]: traitsOf(generator),
        },
      ],
      notSeen: [kind],
    };
  }
  const selector = generator['selector'];
  if (selector === undefined) return known;
  return { ...known, parameters: known.parameters.filter((one) => isSelected(one, selector)) };
}

/** A label selector over the parameters (argo-cd docs, "Post Selector all generators"). */
function isSelected(parameters: Parameters, selector: Json): boolean {
  const labels = isJsonObject(selector) && isJsonObject(selector['matchLabels']) ? selector['matchLabels'] : {};
  const equal = Object.entries(labels).map(([key, value]): JsonObject => ({ key, operator: 'In', values: [value] }));
  return [...equal, ...mapsAt(selector, 'matchExpressions')].every(({ key, operator, values }) => {
    const value = valueAt(parameters, textOf(key) ?? '');
    const isIn = value !== undefined && Array.isArray(values) && values.some((one) => textOf(one) === value);
    if (operator === 'In' || operator === 'NotIn') return isIn === (operator === 'In');
    return (value !== undefined) === (operator === 'Exists');
  });
}

/** `values` of a generator are the same for each member of its list, whatever that has. */
function ownValues(of: Json | undefined): Parameters {
  const values = isJsonObject(of) ? of['values'] : undefined;
  return isJsonObject(values) ? { values } : {};
}

/** No file here fits its pattern. So its path stays that pattern: left open, it would stand for each folder of the repository. */
function unfoundPath(git: JsonObject): Parameters {
  const pattern = textOf(mapsAt(git, 'files')[0]?.['path']);
  if (pattern === undefined) return {};
  const [path, prefix] = [{ path: { path: dirname(pattern) } }, textOf(git['pathParamPrefix'])];
  return prefix ? { [prefix]: path } : path;
}

function parametersOf(generator: JsonObject, searched: Searched): Generated | undefined {
  const { list, git, matrix, merge } = generator;
  if (isJsonObject(list) && Array.isArray(list['elements']) && list['elementsYaml'] === undefined)
    return { parameters: list['elements'].filter(isJsonObject), notSeen: [] };
  if (isJsonObject(git) && Array.isArray(git['directories']))
    return { parameters: directoriesOf(git, git['directories'], searched), notSeen: [] };
  // without any file, the generator reads another repository
  const found = isJsonObject(git) && Array.isArray(git['files']) ? filesOf(git, git['files'], searched) : [];
  if (found.length > 0) return { parameters: found, notSeen: [] };
  if (isJsonObject(matrix) && Array.isArray(matrix['generators'])) return product(matrix['generators'], searched);
  if (isJsonObject(merge) && Array.isArray(merge['generators']) && Array.isArray(merge['mergeKeys']))
    return merged(merge['generators'], merge['mergeKeys'].map(String), searched);
  return undefined;
}

function directoriesOf(git: JsonObject, entries: readonly Json[], { folders }: Searched): Parameters[] {
  // Argo CD gives the pattern to Go's `path.Match` as it is: one that begins with `./` or `/`, or ends with `/`,
  // matches nothing, and `**` is `*` (argo-cd, `filterApps`)
  const matching = (pattern: string): readonly string[] =>
    /^\.?\/|\/$/.test(pattern) ? [] : folders(pattern.replaceAll(/\*{2,}/g, '*'));
  return chosenBy(entries, matching).map((path) => withPath(git, {}, path));
}

/** What each file says, and where it lies. */
function filesOf(git: JsonObject, entries: readonly Json[], { files }: Searched): Parameters[] {
  const byPath = new Map(files.map((file) => [file.path, file.sets]));
  const matching = (pattern: string): string[] => [...byPath.keys()].filter((path) => isRead(path, pattern));
  return chosenBy(entries, matching).flatMap((path) =>
    (byPath.get(path) ?? []).map((one) => withPath(git, one, dirname(path), basename(path))),
  );
}

/** Without those that an entry with `exclude` finds. */
function chosenBy(entries: readonly Json[], find: (pattern: string) => readonly string[]): string[] {
  const matching = (excluded: boolean): string[] =>
    entries
      .filter(isJsonObject)
      .filter((entry) => isTrue(entry['exclude']) === excluded)
      .flatMap((entry) => find(textOf(entry['path']) ?? ''));
  const left = new Set(matching(true));
  return [...new Set(matching(false))].filter((path) => !left.has(path));
}

/** Git's own patterns know no folders: `*` also stands for `/` (argo-cd docs, "Git File Generator Globbing"). */
export function isRead(path: string, pattern: string): boolean {
  const plain = pattern.replace(/^(?:\.?\/)+/, '').replaceAll('/', '\u0001');
  return matchesGlob(path.replaceAll('/', '\u0001'), plain.replaceAll(/\*{2,}/g, '*'));
}

/** Whether a pattern of these generators, or of those within them, fits a folder or file. */
export function isFoundBy(generators: readonly JsonObject[], path: string): boolean {
  return generators.some(({ git, matrix, merge }) => {
    const patternsOf = (field: string): string[] =>
      mapsAt(git, field).flatMap((one) =>
        isTrue(one['exclude']) ? [] : (textOf(one['path']) ?? '').replaceAll(/\{\{.*?\}\}/g, '*'),
      );
    return (
      patternsOf('directories').some((pattern) => matchesGlob(path, pattern.replaceAll(/\*{2,}/g, '*'))) ||
      patternsOf('files').some((pattern) => isRead(path, pattern)) ||
      isFoundBy(mapsAt(matrix ?? merge, 'generators'), path)
    );
  });
}

/** The folders and files that git generators have found for these parameters, also under a `pathParamPrefix`. */
export function placesIn(parameters: Parameters): string[] {
  return [parameters, ...Object.values(parameters)].flatMap((one) => {
    const { path, filename, segments } = mapOf(mapOf(one)['path']);
    return segments === undefined ? [] : join(textOf(path) ?? '', textOf(filename) ?? '');
  });
}

/** The parameters with those of the path, under the name that the generator gives it, and its own `values`, which may need both. */
function withPath(git: JsonObject, own: Parameters, folder: string, file?: string): Parameters {
  const prefix = textOf(git['pathParamPrefix']) ?? '';
  const of = pathParameters(folder, file);
  const all = { ...own, ...(prefix === '' ? of : { [prefix]: of }) };
  return isJsonObject(git['values']) ? { ...all, values: filledWith(git['values'], all) } : all;
}

/** Both spellings: `{{path.basename}}`, and `{{.path.basename}}` of Go templates. */
function pathParameters(path: string, filename?: string): Parameters {
  const segments = path.split('/');
  const ofFile = filename === undefined ? {} : { filename, filenameNormalized: normalized(filename) };
  return {
    path: { path, basename: basename(path), basenameNormalized: normalized(basename(path)), segments, ...ofFile },
    ...Object.fromEntries(segments.map((segment, index) => [`path[${index}]`, segment])),
  };
}

function normalized(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z\d.-]/g, '-');
}

/** Each of the first with each of the second, which may be made with values of the first. */
function product(generators: readonly Json[], searched: Searched): Generated {
  const [first = null, second = null] = generators;
  const outer = generatedBy(first, searched);
  const notSeen = new Set(outer.notSeen);
  const parameters: Parameters[] = [];
  for (const one of outer.parameters.flatMap((each) => toldBy(second, each, searched))) {
    const filled = filledWith(second, one);
    const inner = generatedBy(filled, searched);
    for (const kind of inner.notSeen) notSeen.add(kind);
    // what a pattern with a function finds may be for any member
    const isOfAny =
      MEMBER in one && JSON.stringify(filled, (key, value: Json) => (key === 'values' ? '' : value)).includes('{{');
    for (const other of inner.parameters.slice(0, MOST_PARAMETERS - parameters.length)) {
      const member = [one[MEMBER] ?? [], isOfAny ? other : (other[MEMBER] ?? [])].flat();
      const values = { ...mapOf(one['values']), ...mapOf(other['values']) };
      parameters.push({
        ...one,
        ...other,
        ...(Object.keys(values).length > 0 && { values }),
        ...(member.length > 0 && { [MEMBER]: member, [TRAITS]: [one[TRAITS] ?? [], other[TRAITS] ?? []].flat() }),
      });
    }
  }
  return { parameters, notSeen: [...notSeen] };
}

/** In place of one member of a list that is not in the input: each member that the paths of the next generator tell of. */
function toldBy(next: Json, one: Parameters, { folders, files }: Searched): Parameters[] {
  const find = (pattern: string, kind: string): readonly string[] =>
    kind === 'files' ? files.map(({ path }) => path).filter((path) => isRead(path, pattern)) : folders(pattern);
  const members = MEMBER in one ? membersIn(filledWith(next, one), find) : [];
  if (members.length === 0) return [one];
  return members.map((known) => {
    const traits = Object.entries(known).map(
      ([key, value]) => `${key.split('.').at(-1) ?? key}=${textOf(value) ?? ''}`,
    );
    return {
      ...one,
      ...known,
      [MEMBER]: [one[MEMBER] ?? [], known].flat(),
      [TRAITS]: [one[TRAITS] ?? [], traits].flat(),
    };
  });
}

/** The first gives the sets, the others change those that agree in the keys. */
function merged(generators: readonly Json[], keys: readonly string[], searched: Searched): Generated {
  const [base, ...others] = generators.map((one) => generatedBy(one, searched));
  const keyOf = (one: Parameters): string => JSON.stringify(keys.map((key) => valueAt(one, key) ?? null));
  // of several with one key the first counts
  const changes = others.map((other) => new Map(other.parameters.toReversed().map((one) => [keyOf(one), one])));
  // of a list that is not in the input, the members are known that the others name
  const named = base?.notSeen.length ? others.flatMap((other) => other.parameters) : [];
  const members = [
    ...new Map(named.map((one) => [keyOf(one), { ...base?.parameters[0], ...one, [MEMBER]: [keyOf(one)] }])).values(),
  ];
  const parameters = [...(base?.parameters ?? []), ...members.filter((one) => keyOf(one) !== keyOf({}))].map((one) =>
    changes.reduce((sum, change) => ({ ...sum, ...change.get(keyOf(one)) }), one),
  );
  return { parameters, notSeen: [base, ...others].flatMap((one) => one?.notSeen ?? []) };
}

const EXPRESSION = /\{\{-?\s*(?:index\s+\.?([\w.]+)\s+"?([\w-]+)"?|\.?([\w.[\]-]+))\s*-?\}\}/g;

/** Whether a text needs nothing but plain parameters. */
export function hasNoFunction(text: string): boolean {
  return !text.replaceAll(EXPRESSION, '').includes('{{');
}

/** A template with the parameters in it; an expression that is not a plain parameter stays as it is. */
export function filledWith(template: Json, parameters: Parameters): Json {
  if (typeof template === 'string')
    return template.replaceAll(EXPRESSION, (whole, of?: string, index?: string, name?: string) => {
      return valueAt(parameters, name ?? `${of}.${index}`) ?? whole;
    });
  if (Array.isArray(template)) return template.map((one) => filledWith(one, parameters));
  if (!isJsonObject(template)) return template;
  return Object.fromEntries(Object.entries(template).map(([key, value]) => [key, filledWith(value, parameters)]));
}

/** The known values of the parameters that the functions in a text are given. A list stands as its members. */
export function argumentsIn(text: string, parameters: Parameters): string[] {
  const calls = text.replaceAll(EXPRESSION, '').match(/\{\{.*?\}\}/g) ?? [];
  const names = calls.flatMap((call) =>
    [...call.matchAll(/(?<![\w"])\.([a-zA-Z_][\w.]*)/g)].map(([, name = '']) => name),
  );
  const known = names.flatMap(
    (name) =>
      valueAt(parameters, name) ?? textsOf(name.split('.').reduce<unknown>((at, key) => mapOf(at)[key], parameters)),
  );
  return [...new Set(known)];
}

/** `values.zone` is a key with a dot, or a key in a map. `path` alone is the path itself. */
function valueAt(parameters: Parameters, name: string): string | undefined {
  if (Object.hasOwn(parameters, name) && !isJsonObject(parameters[name])) return textOf(parameters[name]);
  let at: unknown = parameters;
  for (const key of name.split('.')) {
    if (typeof at !== 'object' || at === null || !Object.hasOwn(at, key)) return undefined;
    at = (at as Readonly<Record<string, unknown>>)[key];
  }
  return /(?:^|\.)path$/.test(name) && isJsonObject(at) ? textOf(at['path']) : textOf(at);
}
