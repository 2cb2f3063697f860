import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { isJsonObject } from '../model/json.ts';
import { listItemsOf } from '../model/list-items.ts';
import { DrctlError } from '../model/errors.ts';
import { commandLine } from '../model/quote.ts';
import { parseYaml } from '../model/yaml.ts';
import { type KubeObject, MANIFEST_FILE, type ReadWorld, type SourceFile } from '../ports/read-world.ts';
import { operatorOf } from './operators/index.ts';

/** An object of a manifest file, and where it stands. */
export interface Manifest {
  readonly object: KubeObject;
  readonly file: string;
  /** Which document of the file, from 0. */
  readonly document: number;
}

/** The code of a file that is there, and holds no manifests. */
export const UNREADABLE = 'ManifestUnreadable';

/** Relative paths start at the runbook's directory. Throws `NoManifests` when the path holds none: never "nothing to do". */
export async function readManifests(world: ReadWorld, path: string, baseDir: string): Promise<Manifest[]> {
  const files = await world.files(isAbsolute(path) ? path : join(baseDir, path));
  const manifests = files
    .filter((file) => MANIFEST_FILE.test(file.path))
    .flatMap((file) => parsedOnce({ ...file, path: relative(baseDir, file.path) }));
  if (manifests.length === 0)
    throw new DrctlError('NoManifests', 'user', `${path} holds no manifest (.yaml, .yml or .json)`, {
      nextSteps: ['check "path": it is taken from the directory of the runbook file'],
    });
  return manifests;
}

/** By path. Each step reads its manifests for each of its plans, and a dump of thousands of volumes takes seconds to parse. */
const PARSED = new Map<string, { readonly text: string; readonly manifests: readonly Manifest[] }>();

function parsedOnce(file: SourceFile): readonly Manifest[] {
  const known = PARSED.get(file.path);
  if (known?.text === file.text) return known.manifests;
  const manifests = manifestsOf(file);
  PARSED.set(file.path, { text: file.text, manifests });
  return manifests;
}

/** All documents of one file; a `List` stands for its items. Throws `ManifestUnreadable` with the place. */
export function manifestsOf(file: SourceFile): Manifest[] {
  const manifests: Manifest[] = [];
  const documents = parseYaml({ file: file.path, text: file.text, code: UNREADABLE });
  for (const [index, { value }] of documents.entries()) {
    if (value === null || value === undefined) continue;
    for (const object of listItemsOf(value) ?? [value])
      manifests.push({ object: checked(object, file, index), file: file.path, document: index });
  }
  return manifests;
}

function checked(value: unknown, file: SourceFile, index: number): KubeObject {
  const metadata = isJsonObject(value) ? value['metadata'] : undefined;
  const complete =
    isJsonObject(value) &&
    typeof value['apiVersion'] === 'string' &&
    typeof value['kind'] === 'string' &&
    isJsonObject(metadata) &&
    typeof metadata['name'] === 'string';
  if (isForKustomize(value, file))
    throw new DrctlError(
      UNREADABLE,
      'user',
      `${file.path} is for kustomize, which changes names and namespaces: what it renders is what runs`,
      {
        nextSteps: [renderLine(['kubectl', 'kustomize'], file)],
      },
    );
  if (/^Chart\.ya?ml$/.test(basename(file.path)))
    throw new DrctlError(UNREADABLE, 'user', `${file.path} is of a Helm chart, which has to be rendered first`, {
      nextSteps: [renderLine(['helm', 'template'], file)],
    });
  if (complete) return withPossibleSize(withoutStrayNamespace(value as unknown as KubeObject), file);
  throw new DrctlError(
    UNREADABLE,
    'user',
    `${file.path}: document ${index + 1} has no apiVersion, kind or metadata.name`,
    {
      nextSteps: ['every document needs all three; generateName cannot be recovered under the same name'],
    },
  );
}

/** The kinds without a namespace that steps take from manifests without asking the API server. */
const OF_CLUSTER = new Set(['PersistentVolume', 'StorageClass', 'VolumeSnapshotContent', 'Namespace']);

/** Kustomize and people write a namespace on objects that have none. kubectl ignores it. */
function withoutStrayNamespace(object: KubeObject): KubeObject {
  const { namespace, ...metadata } = object.metadata;
  return namespace !== undefined && OF_CLUSTER.has(object.kind) ? { ...object, metadata } : object;
}

function renderLine(program: readonly string[], { path }: SourceFile): string {
  const folder = dirname(path);
  const file = `rendered-${basename(resolve(folder))}.yaml`;
  return `render each such folder, and name what comes out in place of it: ${commandLine([...program, folder])} > ${commandLine([file])}`;
}

/** Of one StatefulSet or database. */
const MOST_MEMBERS = 10_000;

/** Steps name the claims of each member. A mistyped number would keep them busy, and protection would wait. */
function withPossibleSize(object: KubeObject, { path }: SourceFile): KubeObject {
  if (!['StatefulSet', 'KafkaNodePool'].includes(object.kind) && !operatorOf(object)) return object;
  const counts = JSON.stringify(object['spec'] ?? {}).matchAll(
    /"(?:replicas|instances|numberOfInstances|count)":(\d+)/g,
  );
  const members = Math.max(0, ...[...counts].map(([, count]) => Number(count)));
  if (members <= MOST_MEMBERS) return object;
  const because = `${path}: ${object.kind} ${object.metadata.name} asks for ${members} members. drctl recovers at most ${MOST_MEMBERS} of one set`;
  throw new DrctlError(UNREADABLE, 'user', because, { nextSteps: ['correct that number, and try again'] });
}

/** Its own file may leave out what it is (kubectl.docs.kubernetes.io/references/kustomize/kustomization). */
function isForKustomize(value: unknown, { path }: SourceFile): boolean {
  const api = isJsonObject(value) ? value['apiVersion'] : undefined;
  const isNamed = /^kustomization\.ya?ml$/.test(basename(path));
  return api === undefined ? isNamed : typeof api === 'string' && api.startsWith('kustomize.config.k8s.io/');
}

/** By name: the StatefulSets of a namespace in these manifests. One without a namespace counts as in it. */
export async function setsOfManifests(
  world: ReadWorld,
  path: string,
  namespace: string,
  baseDir: string,
): Promise<Map<string, KubeObject>> {
  const sets = (await readManifests(world, path, baseDir))
    .map(({ object }) => object)
    .filter(({ kind, metadata }) => kind === 'StatefulSet' && (metadata.namespace ?? namespace) === namespace);
  return new Map(sets.map((one) => [one.metadata.name, one]));
}
