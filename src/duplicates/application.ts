import { normalize } from 'node:path/posix';
import { isDeepStrictEqual } from 'node:util';
import { isCascadeFinalizer } from '../model/cascade.ts';
import { isJsonObject, type JsonObject } from '../model/json.ts';
import { isFalse, isTrue, mapOf, textOf } from './spelled.ts';

/** Where an Argo CD Application deploys, and from what: what makes it the one that it is. */
export interface ApplicationTarget {
  readonly destination: { readonly server: string; readonly namespace: string };
  readonly sources: readonly ApplicationSource[];
  /** Deletes by itself what left its source: `spec.syncPolicy.automated.prune`, unless `enabled` is false. */
  readonly prunes: boolean;
  /** Deletes everything it deployed when it is deleted itself (fact 57). */
  readonly cascades: boolean;
}

export interface ApplicationSource {
  readonly repoURL: string;
  /** Path in the repository, or the chart. */
  readonly path: string;
  readonly targetRevision: string;
}

export function applicationTargetOf(value: Readonly<Record<string, unknown>>): ApplicationTarget {
  const spec = mapOf(value['spec']);
  const destination = withoutBlanks(spec['destination']);
  const automated = mapOf(mapOf(spec['syncPolicy'])['automated']);
  const finalizers = mapOf(value['metadata'])['finalizers'];
  return {
    destination: {
      server: plainServer(textOf(destination['server'])) ?? textOf(destination['name']) ?? '',
      namespace: textOf(destination['namespace']) ?? '',
    },
    sources: sourcesOf(spec).map(sourceOf),
    prunes: isTrue(automated['prune']) && !isFalse(automated['enabled']),
    cascades: Array.isArray(finalizers) && finalizers.some((one) => isCascadeFinalizer(textOf(one) ?? '')),
  };
}

/** Argo CD drops slashes at the end of an address (argo-cd#4037), and the case of a host means nothing. */
function plainServer(server: string | undefined): string | undefined {
  return server?.replace(/\/+$/, '').replace(/^https?:\/\/[\w.:-]+/i, (host) => host.toLowerCase());
}

/**
 * `sourceHydrator` goes before `sources`, and that before `source` (Argo CD types.go, ApplicationSpec.GetSources). The hydrator renders its
 * `drySource` into a branch, which Argo CD then syncs.
 */
export function sourcesOf(spec: unknown): JsonObject[] {
  const { source, sources, sourceHydrator } = mapOf(spec);
  if (isJsonObject(sourceHydrator)) return [mapOf(sourceHydrator['drySource'])];
  return (Array.isArray(sources) && sources.length > 0 ? sources : [source]).map((one) => {
    const { path, helm } = mapOf(one);
    const said = { ...withoutBlanks(one), ...(isJsonObject(helm) && { helm: withoutBlanks(helm) }) };
    // without a chart, an empty path is the top of the repository
    return path === '' && !('chart' in said) ? { ...said, path } : said;
  });
}

/** To Argo CD an empty text is a field that is not there, and its UI writes `server: ''` beside a name. */
function withoutBlanks(fields: unknown): JsonObject {
  return Object.fromEntries(Object.entries(mapOf(fields)).filter(([, one]) => one !== ''));
}

function sourceOf(fields: JsonObject): ApplicationSource {
  return {
    repoURL: textOf(fields['repoURL']) ?? '',
    path: textOf(fields['path']) ?? textOf(fields['chart']) ?? '',
    targetRevision: textOf(fields['targetRevision']) ?? '',
  };
}

export function destinationText({ destination }: ApplicationTarget): string {
  return [destination.server || 'no server', ...(destination.namespace ? [destination.namespace] : [])].join(', ');
}

export function sourcesText({ sources }: ApplicationTarget): string {
  return sources.map(sourceText).join(' + ');
}

function sourceText({ repoURL, path, targetRevision }: ApplicationSource): string {
  const revision = targetRevision === '' ? '' : ` @ ${targetRevision}`;
  return `${[repoURL, path].filter((one) => one !== '').join(' ') || 'no source'}${revision}`;
}

/** The same place from the same source: a copy of its definition, however else it differs. */
export function sameTarget(one: ApplicationTarget, other: ApplicationTarget): boolean {
  return sameDestination(one, other) && samePaths(one, other);
}

/** Two ApplicationSets have this target in their templates. A placeholder in it, such as `{{path}}`, is the same only if their generators are. */
export function isFilledAlike(target: ApplicationTarget, one: unknown, other: unknown): boolean {
  const [ours, theirs] = [one, other].map((set) => mapOf(mapOf(set)['spec'])['generators']);
  const texts = [target.destination.namespace, ...target.sources.flatMap(({ repoURL, path }) => [repoURL, path])];
  return !texts.some((text) => text.includes('{{')) || isDeepStrictEqual(ours, theirs);
}

export function sameDestination(one: ApplicationTarget, other: ApplicationTarget): boolean {
  const [first, second] = [one, other].map(({ destination: { server } }) => (isOwnCluster(server) ? '' : server));
  return first === second && one.destination.namespace === other.destination.namespace;
}

/** The cluster in which Argo CD runs has two names (argo-cd `docs/operator-manual/declarative-setup.md`, "Clusters"). */
export function isOwnCluster(server: string): boolean {
  return server === '' || server === 'in-cluster' || /^https:\/\/kubernetes\.default\.svc\b/.test(server);
}

/** Repositories and paths. Of the revision, revisions.ts tells. */
export function samePaths(one: ApplicationTarget, other: ApplicationTarget): boolean {
  const texts = (target: ApplicationTarget): string =>
    JSON.stringify(target.sources.map(({ repoURL, path }) => [addressOf(repoURL), normalize(`${path}/`)]));
  return texts(one) === texts(other);
}

/** Host and path: `git@host:a/b.git` is `https://host/a/b`. */
function addressOf(url: string): string {
  return url
    .toLowerCase()
    .replace(/^(?:\w+:\/\/)?(?:[^@/]+@)?/, '')
    .replace(/(?:\.git)?\/*$/, '')
    .replace(':', '/');
}

/** Whether a file lies in one of an Application's source paths: only where the manifests of that path are in the input. */
export function isInSource(file: string, { sources }: ApplicationTarget): boolean {
  return sources.some(({ path }) => {
    const folder = path.replace(/^\.?\/+|\/+$/g, '');
    return folder !== '' && folder !== '.' && `/${file}`.includes(`/${folder}/`);
  });
}
