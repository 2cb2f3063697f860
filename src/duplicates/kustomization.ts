import { basename, dirname, join, normalize } from 'node:path/posix';
import { isJsonObject, type JsonObject } from '../model/json.ts';
import { NOT_KNOWN } from './contents.ts';
import { plainOf } from './deploying.ts';
import { withFieldNames } from './field-names.ts';
import { marksOf } from './identity.ts';
import type { Manifest, Patch } from './manifest.ts';
import type { Naming } from './naming.ts';
import { parseText } from './parse.ts';
import { isTemplate } from './read.ts';
import { markingOf, settingsOf } from './settings.ts';
import { isTrue, mapOf, mapsAt, textOf } from './spelled.ts';
import { sourcesOfVars, type Steering, type ValueSource } from './steering.ts';

/** A patch as a kustomization names it: in a file, or as a text. */
export interface PatchSource {
  readonly path?: string;
  readonly text?: string;
  readonly target?: JsonObject;
  readonly options?: JsonObject;
  /** Of `patchesJson6902`: kustomize applies it after names and labels. */
  readonly isLate?: true;
}

/** What a `kustomization.yaml` says of names. Paths are joined with its folder and normalized, as files are shown. */
export interface Kustomization {
  readonly file: string;
  readonly folder: string;
  /** Changes what its user has gathered, and is no root by itself. */
  readonly isComponent: boolean;
  readonly resources: readonly string[];
  /** Files, and folders beside it, that stand in one of its lists behind a `#`. */
  readonly commentedOut: readonly string[];
  readonly components: readonly string[];
  readonly naming: Naming;
  readonly patchSources: readonly PatchSource[];
  /** Those that change which objects there are, or what is deployed; set by whoever reads the patch files. */
  readonly patches: readonly Patch[];
  /** Its labels and annotations. */
  readonly marking: readonly Patch[];
  /** What comes after those: late patches, and the other fields that change the content of objects. */
  readonly settings: readonly Patch[];
  /** Files or texts under `transformers`, and what they do to names after all else; set like `patches`. */
  readonly transformerSources: readonly PatchSource[];
  readonly transformers: readonly Patch[];
  /** One with a `path` is replaced by those of that file when it is read. */
  readonly replacements: readonly JsonObject[];
  /** Files under `configurations`, and the sources of `vars`. */
  readonly configurations: { readonly files: readonly string[]; readonly vars: readonly ValueSource[] };
  /** Set like `patches`. */
  readonly steering: readonly Steering[];
  /** Each entry of `configMapGenerator`, with the files that it reads. */
  readonly generators: readonly { readonly name: string; readonly text: string; readonly files: readonly string[] }[];
  /** Files that are no objects by themselves: patches, settings, the content of generated objects. */
  readonly parts: ReadonlySet<string>;
  /** ConfigMaps and Secrets whose name has no hash of their content. */
  readonly generated: readonly Generated[];
  /** Objects that it makes, those with a hash included. */
  readonly makes: number;
  /** Files and folders that it names and that are not there: kustomize refuses to build it. Set after a look at the folders. */
  readonly missing: readonly string[];
  /** Why kustomize refuses the file itself. `empty`: it has no field but `apiVersion` and `kind` (kustomize 5, `CheckEmpty`). */
  readonly flaw?: 'unreadable' | 'empty';
  /** What it takes from elsewhere, or makes by other tools. */
  readonly notSeen: readonly string[];
  /** The same that makes objects, each by a name that stays when its version changes. */
  readonly fetches: readonly string[];
}

type Generated = Pick<
  Manifest,
  'apiVersion' | 'group' | 'kind' | 'namespace' | 'name' | 'line' | 'ordinal' | 'edits' | 'marks'
> & {
  readonly made: JsonObject;
};

const KUSTOMIZATION = /^(?:kustomization\.ya?ml|Kustomization)$/;

export function isKustomizationFile(file: string): boolean {
  return KUSTOMIZATION.test(basename(file));
}

/**
 * The kustomization that a file describes; undefined where it describes none, as Flux's `Kustomization`, which is an object of
 * the cluster and often has that file name. Never throws.
 */
export function kustomizationOf(file: string, text: string): Kustomization | undefined {
  const { value, flaw } = fieldsIn(text) ?? {};
  if (!value) return undefined;
  const apiVersion = textOf(value['apiVersion']);
  if (apiVersion !== undefined && !apiVersion.startsWith('kustomize.config.k8s.io/')) return undefined;
  const folder = dirname(normalize(file));
  const inFolder = (path: string): string => withoutSlash(normalize(join(folder, path)));
  // `bases` became `resources` (kustomize FixKustomizationPostUnmarshalling)
  const [remote, resources] = parted([...textsOf(value['resources']), ...textsOf(value['bases'])]);
  const [remoteComponents, components] = parted(textsOf(value['components']));
  const allPatches = patchSourcesOf(value, (path) => (REMOTE.test(path) ? path : inFolder(path)));
  const [remotePatches] = parted(allPatches.flatMap(({ path }) => path ?? []));
  const patchSources = allPatches.filter(({ path = '' }) => !remotePatches.includes(path));
  const generated = GENERATORS.flatMap((field) => generatedBy(value, field, text));
  return {
    file: normalize(file),
    folder,
    isComponent: textOf(value['kind']) === 'Component',
    resources: resources.map(inFolder),
    commentedOut: [...text.matchAll(/^[ \t]*#[ \t#]*- +["']?([\w./-]+\.ya?ml\b|\.\.\/[\w./-]+)/gm)].map(
      ([, path = '']) => inFolder(path),
    ),
    components: components.map(inFolder),
    naming: {
      namePrefix: textOf(value['namePrefix']) ?? '',
      nameSuffix: textOf(value['nameSuffix']) ?? '',
      namespace: textOf(value['namespace']) ?? '',
    },
    patchSources,
    patches: [],
    marking: markingOf(value),
    settings: settingsOf(value),
    transformerSources: listOf(value['transformers']).flatMap((entry) => sourceOf(textOf(entry), inFolder)),
    transformers: [],
    replacements: mapsAt(value, 'replacements'),
    configurations: { files: textsOf(value['configurations']).map(inFolder), vars: sourcesOfVars(value) },
    steering: [],
    generators: mapsAt(value, 'configMapGenerator').map((entry) => ({
      name: textOf(entry['name']) ?? '',
      text: JSON.stringify(plainOf(entry)),
      files: partsOf({ configMapGenerator: [entry] }).map(inFolder),
    })),
    parts: new Set([...patchSources.flatMap(({ path }) => path ?? []), ...partsOf(value).map(inFolder)]),
    generated,
    missing: [],
    ...(flaw && { flaw }),
    makes: GENERATORS.reduce((sum, field) => sum + listOf(value[field]).length, 0),
    fetches: [
      ...[...remote, ...remoteComponents].map(withoutVersion),
      ...chartsOf(value),
      ...textsOf(value['generators']).map((path) => `generator ${basename(path)}`),
    ],
    notSeen: [
      ...[...remote, ...remoteComponents, ...remotePatches].map((url) => `${url} is not in the input`),
      ...OTHER_TOOLS.filter((field) => listOf(value[field]).length > 0).map(
        (field) => `drctl does not run its ${field}`,
      ),
    ],
  };
}

/** A file that says nothing, or cannot be read, still makes its folder a kustomization: nobody reads the other files instead. */
function fieldsIn(text: string): (Pick<Kustomization, 'flaw'> & { readonly value: JsonObject }) | undefined {
  const { documents, unreadable } = parseText(text);
  const [problem] = unreadable;
  if (problem && documents.length === 0)
    return isTemplate(text, problem.line) ? undefined : { value: {}, flaw: 'unreadable' };
  const value = withFieldNames(documents[0]?.value) ?? {};
  if (!isJsonObject(value)) return undefined;
  const isEmpty = Object.entries(value).every(
    ([field, one]) => one === null || one === '' || field === 'apiVersion' || field === 'kind',
  );
  return { value, ...(isEmpty && { flaw: 'empty' }) };
}

function withoutVersion(url: string): string {
  return url.replace(/\?.*$/, '').replaceAll(/v?\d+(?:\.\d+)+(?:-rc\.?\d+)?|\b[\da-f]{40}\b/g, 'VERSION');
}

function chartsOf(value: JsonObject): string[] {
  return listOf(value['helmCharts'])
    .filter(isJsonObject)
    .map(({ name, releaseName, namespace }) => {
      const release = [textOf(namespace) ?? [], textOf(releaseName) ?? textOf(name) ?? ''].flat().join('/');
      return `release ${release} of chart ${textOf(name) ?? ''}`;
    });
}

const OTHER_TOOLS = ['helmCharts', 'helmChartInflationGenerator', 'generators'];
const SETTINGS = ['configurations', 'replacements', 'crds', 'generators', 'transformers', 'validators'];
const GENERATORS = ['configMapGenerator', 'secretGenerator'] as const;

/** As kustomize tells a repository from a path (api/internal/git/repospec.go). */
const REMOTE = /^[a-z][a-z\d+.-]*:\/\/|^git::|^[\w.-]+@[^/]+:|^(?:github\.com|gitlab\.com|bitbucket\.org)[/:]|\?ref=/i;

function parted(paths: readonly string[]): [remote: string[], local: string[]] {
  return [paths.filter((path) => REMOTE.test(path)), paths.filter((path) => !REMOTE.test(path))];
}

function withoutSlash(path: string): string {
  return path.length > 1 && path.endsWith('/') ? path.slice(0, -1) : path;
}

function listOf(field: unknown): readonly unknown[] {
  return Array.isArray(field) ? field : [];
}

/** Paths of a list; an object that stands in the list itself has line breaks and is no path. */
function textsOf(field: unknown): string[] {
  return listOf(field).flatMap((entry) => {
    const path = textOf(entry) ?? (isJsonObject(entry) ? textOf(entry['path']) : undefined);
    return path === undefined || path === '' || path.includes('\n') ? [] : [path];
  });
}

/** A list of files may hold texts instead. */
function sourceOf(entry: string | undefined, inFolder: (path: string) => string): PatchSource[] {
  if (entry === undefined || entry === '') return [];
  return [entry.includes('\n') ? { text: entry } : { path: inFolder(entry) }];
}

export function patchSourcesOf(value: JsonObject, inFolder: (path: string) => string): PatchSource[] {
  const merges = listOf(value['patchesStrategicMerge']).flatMap((entry) => sourceOf(textOf(entry), inFolder));
  const sourcesIn = (field: string): PatchSource[] =>
    mapsAt(value, field).map((entry) => {
      const [path, text, target, options] = [
        textOf(entry['path']),
        textOf(entry['patch']),
        entry.target,
        entry.options,
      ];
      return {
        ...(path !== undefined && { path: inFolder(path) }),
        ...(text !== undefined && { text }),
        ...(isJsonObject(target) && { target: plainOf(target) as JsonObject }),
        ...(isJsonObject(options) && { options }),
        ...(field === 'patchesJson6902' && { isLate: true }),
      };
    });
  return [...merges, ...sourcesIn('patches'), ...sourcesIn('patchesJson6902')];
}

/** `files: [key=path]` and `envs` are the content of what is generated. */
function partsOf(value: JsonObject): string[] {
  const contents = GENERATORS.flatMap((field) => listOf(value[field])).flatMap((entry) =>
    isJsonObject(entry) ? [...textsOf(entry['files']), ...textsOf(entry['envs']), textOf(entry['env']) ?? ''] : [],
  );
  const values = listOf(value['helmCharts']).flatMap((entry) =>
    isJsonObject(entry) ? [textOf(entry['valuesFile']) ?? '', ...textsOf(entry['additionalValuesFiles'])] : [],
  );
  return [
    ...SETTINGS.flatMap((field) => textsOf(value[field])),
    ...contents.map((path) => path.slice(path.indexOf('=') + 1)),
    ...values,
  ].filter((path) => path !== '');
}

/** A hash of the content ends the name, unless it is switched off: then two can meet (kustomize `generatorOptions`). */
function generatedBy(value: JsonObject, field: (typeof GENERATORS)[number], text: string): Generated[] {
  const common = value['generatorOptions'];
  return listOf(value[field]).flatMap((entry, index) => {
    if (!isJsonObject(entry)) return [];
    const name = textOf(entry['name']) ?? '';
    const hasHash = ![common, entry['options']].some(
      (one) => isJsonObject(one) && isTrue(one['disableNameSuffixHash']),
    );
    const isNew = !['merge', 'replace'].includes(textOf(entry['behavior']) ?? '');
    if (name === '' || hasHash || !isNew) return [];
    const kind = field === 'configMapGenerator' ? 'ConfigMap' : 'Secret';
    const markedWith = (marks: string): JsonObject => ({
      ...mapOf(mapOf(common)[marks]),
      ...mapOf(mapOf(entry['options'])[marks]),
    });
    return [
      {
        apiVersion: 'v1',
        group: '',
        kind,
        namespace: textOf(entry['namespace']) || undefined,
        name,
        line: lineOf(text, name, field),
        ordinal: -1 - index - (kind === 'Secret' ? 100_000 : 0),
        ...marksOf({ labels: markedWith('labels'), annotations: markedWith('annotations') }),
        made: { apiVersion: 'v1', kind, metadata: { name }, ...contentOf(entry, kind) },
        // what the files hold is not read
        ...([entry['files'], entry['envs'], entry['env']].some(Boolean) && { edits: [NOT_KNOWN] }),
      },
    ];
  });
}

/** As kustomize writes them: without quotes around a value (kustomize api/kv). */
function contentOf(entry: JsonObject, kind: string): JsonObject {
  const texts = listOf(entry['literals']).flatMap((one) => textOf(one) ?? []);
  const pairs = texts.map((text) => {
    const at = text.indexOf('=');
    const value = text.slice(at + 1).replaceAll(/^["']+|["']+$/g, '');
    return [text.slice(0, at), kind === 'Secret' ? Buffer.from(value).toString('base64') : value];
  });
  const type = textOf(entry['type']) ?? 'Opaque';
  return {
    ...(pairs.length > 0 && { data: Object.fromEntries(pairs) as JsonObject }),
    ...(kind === 'Secret' && { type }),
  };
}

function lineOf(text: string, name: string, field: string): number {
  const at = text.indexOf(name, Math.max(0, text.indexOf(field)));
  return at < 0 ? 1 : text.slice(0, at).split('\n').length;
}
