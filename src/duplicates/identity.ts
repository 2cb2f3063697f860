import type { Manifest, ReadObject, TextSource, Unrendered } from './manifest.ts';
import { isJsonObject } from '../model/json.ts';
import { deployingPart, installingPart } from './deploying.ts';
import { canonicalGroup } from './groups.ts';
import { scopeOf, type DefinedScopes } from './scope.ts';
import { mapOf, textOf } from './spelled.ts';

/** What fills in the namespace that a manifest leaves out, and which Applications meet in one Argo CD. */
export interface Surroundings {
  readonly namespace: string | undefined;
  /** Namespaces of one Argo CD that reads all roots; the first is that of an Application without one. Empty: each root has its own. */
  readonly argocdNamespaces: readonly string[];
  readonly scopes: DefinedScopes;
}

/** Undefined where no identity is known before the server makes one (generateName). */
export function manifestOf(object: ReadObject, source: TextSource, unrendered?: Unrendered): Manifest | undefined {
  const { value, line, ordinal } = object;
  const metadata = value['metadata'];
  if (!isJsonObject(metadata)) return undefined;
  const name = textOf(metadata['name']);
  if (name === undefined || name === '') return undefined;
  const apiVersion = ownCopy(textOf(value['apiVersion']) ?? '');
  const kind = ownCopy(textOf(value['kind']) ?? '');
  const group = groupOf(apiVersion);
  const deploys = deployingPart(group, kind, value);
  const installs = installingPart(group, kind, value);
  return {
    ...source,
    line,
    ordinal,
    apiVersion,
    ...kindOf(apiVersion, kind),
    ...marksOf(metadata),
    // as the API server: an empty namespace is none
    namespace: ownCopy(textOf(metadata['namespace']) ?? '') || undefined,
    name: ownCopy(name),
    ...(unrendered !== undefined && { unrendered }),
    ...(deploys && { deploys }),
    ...(installs && { installs }),
    ...(kind === 'StatefulSet' && deletesClaims(value['spec']) && { ownsClaims: true }),
    ...(metadata['uid'] !== undefined && metadata['resourceVersion'] !== undefined && { isPrinted: true }),
    ...(isLocal(metadata['annotations']) && { isLocal: true }),
  };
}

/** Whether the claims of a StatefulSet with this `spec` are deleted with it. */
export function deletesClaims(spec: unknown): boolean {
  const policy = isJsonObject(spec) ? spec['persistentVolumeClaimRetentionPolicy'] : undefined;
  return isJsonObject(policy) && textOf(policy['whenDeleted']) === 'Delete';
}

/** Group and kind, as the cluster stores the object. */
export function kindOf(apiVersion: string, kind: string): Pick<Manifest, 'group' | 'kind'> {
  const group = groupOf(apiVersion);
  return isProject(group, kind) ? { group: '', kind: 'Namespace' } : { group: canonicalGroup(group, kind), kind };
}

/** No selector can name a longer value (Kubernetes docs, "Labels and Selectors"). */
const LONGEST_VALUE = 63;

/** One text for both: that takes less memory than objects, and keeps no file alive. */
export function marksOf({ labels, annotations }: Readonly<Record<string, unknown>>): Pick<Manifest, 'marks'> {
  if (!isJsonObject(labels) && !isJsonObject(annotations)) return {};
  const short = (pairs: unknown): Record<string, string> =>
    Object.fromEntries(
      Object.entries(mapOf(pairs)).map(([key, value]) => [key, (textOf(value) ?? '').slice(0, LONGEST_VALUE + 1)]),
    );
  return { marks: JSON.stringify({ labels: short(labels), annotations: short(annotations) }) };
}

/** OpenShift shows each Namespace as a Project, and deletes it with that (OpenShift API, "Project [project.openshift.io/v1]"). */
function isProject(group: string, kind: string): boolean {
  return kind === 'Project' && canonicalGroup(group, kind) === 'project.openshift.io';
}

/** V8 keeps the text of a whole file for a longer part of it. With a copy, memory does not grow with the files. */
function ownCopy(text: string): string {
  return text.length < SHORTEST_SLICE ? text : Buffer.from(text).toString();
}

const SHORTEST_SLICE = 13;

/** The group of an apiVersion, as it is written. */
export function groupOf(apiVersion: string): string {
  return apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')));
}

export function isLocal(annotations: unknown): boolean {
  // for kustomize every value but `false` means yes
  return isJsonObject(annotations) && (textOf(annotations['config.kubernetes.io/local-config']) ?? 'false') !== 'false';
}

/** `${APP}`, `$(APP)`, `{{name}}`: no name yet, until a tool that is not here has filled it in. The same is true of a namespace. */
export function hasPlainName({ name, namespace }: Pick<Manifest, 'name' | 'namespace'>): boolean {
  return !OPEN.test(name) && !OPEN.test(namespace ?? '');
}

const OPEN = /\{|\$\(/;

/** `place` is the cluster: one for all roots where a single Argo CD reads them. What is not rendered keeps to its chart. */
export interface Identity {
  readonly place: string;
  /** `` where the kind has none; undefined where it is not known. */
  readonly namespace: string | undefined;
}

export function identityOf(manifest: Manifest, surroundings: Surroundings): Identity {
  const namespace = namespaceOf(manifest, surroundings);
  const meets = isArgoObject(manifest) && namespace !== undefined && surroundings.argocdNamespaces.includes(namespace);
  const place = meets ? ARGO_CD : `root ${manifest.root}${clusterKeyOf(manifest)}`;
  return { place: manifest.unrendered === undefined ? place : `${place} ${manifest.unrendered.folder}`, namespace };
}

/** One Argo CD often reads the folders of several clusters, so its own objects meet whatever folder they are in. */
function clusterKeyOf(manifest: Manifest): string {
  const server = manifest.owner?.server ?? '';
  const home = isArgoObject(manifest) ? '' : homeOf(manifest);
  const cluster = manifest.cluster ?? manifest.owner?.cluster ?? '';
  return server === '' && home === '' && cluster === '' ? '' : `\0${server}\0${home}\0${cluster}`;
}

/** `clusters/NAME/` is where Flux and most repositories keep what belongs to one cluster. */
export function homeOf({ file, owner }: Pick<Manifest, 'file' | 'owner'>): string {
  return owner ? owner.home : homeFolder(file);
}

/** As a person knows the cluster of an owner: its folder, or its destination. Empty where the input tells of one cluster only. */
export function clusterNameOf({ owner }: Manifest): string {
  const { server, sharedServer } = owner?.oneOf ?? owner ?? {};
  if (isInHome(owner)) return owner?.cluster ?? '';
  return (
    owner?.home || (sharedServer === undefined ? server : 'clusters of its ApplicationSet') || owner?.cluster || ''
  );
}

/** `clusters/prod/eu` says more than `clusters/prod`. */
function isInHome(owner: Manifest['owner']): boolean {
  return owner !== undefined && owner.home !== '' && owner.cluster?.includes(`${owner.home}/`) === true;
}

export function homeFolder(file: string): string {
  return file.includes('clusters/') ? (/(?:^|\/)(clusters\/[^/]+)\//.exec(file)?.[1] ?? '') : '';
}

const ARGO_CD = 'Argo CD';

function namespaceOf(manifest: Manifest, { scopes, namespace, argocdNamespaces }: Surroundings): string | undefined {
  const scope = scopeOf(manifest.group, manifest.kind, scopes);
  if (scope === 'cluster') return '';
  const fallback = isArgoObject(manifest) ? (argocdNamespaces[0] ?? namespace) : namespace;
  return manifest.namespace ?? fallback;
}

/** The kinds by which Argo CD knows what belongs to it. */
export function isArgoObject({ group, kind }: Pick<Manifest, 'group' | 'kind'>): boolean {
  return group === 'argoproj.io' && (kind === 'Application' || kind === 'AppProject');
}
