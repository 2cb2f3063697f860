import { join, normalize } from 'node:path/posix';
import { deletesDeployed } from '../model/cascade.ts';
import { isJsonObject, type Json, type JsonObject } from '../model/json.ts';
import { applicationTargetOf, isOwnCluster, sourcesOf } from './application.ts';
import { fitsArgoGlob } from './argo-glob.ts';
import { homeFolder, homeOf } from './identity.ts';
import type { Naming } from './naming.ts';
import { isManaged } from './managed.ts';
import type { Given, Manifest, Owner, VariableSource } from './manifest.ts';
import { isFalse, mapOf, isTrue, mapsAt, textOf, textsOf } from './spelled.ts';

/** One folder of a repository that an object puts into a cluster. */
export interface Deployment {
  readonly owner: Owner;
  /** `owner/name` of Argo CD's, kind and name of Flux's source; `` where none is named here. */
  readonly repository: string;
  /** Where the source of Flux lives. Tenants often give theirs one name. */
  readonly sourceNamespace?: string | undefined;
  readonly path: string;
  /** Goes before what the kustomization in the folder says. */
  readonly naming: Partial<Naming>;
  readonly components: readonly string[];
  /** Other fields of a kustomization, which its object has itself: `patches`, `images` and the like. */
  readonly fields: JsonObject;
  /** Of objects that name none. */
  readonly namespace: string | undefined;
  /** Of a folder without a kustomization: whether it is read with all folders below, and which files. */
  readonly recurses: boolean;
  readonly reads: (file: string) => boolean;
  /** Argo CD takes a folder with a `Chart.yaml` for a chart, unless the source says `directory`. */
  readonly findsCharts?: true;
  /** It has `source.helm`, so Argo CD renders a chart also where a kustomization lies beside it (argo-cd, `ExplicitType`). */
  readonly wantsChart?: true;
  /** `helm.skipCrds`: the folder `crds/` of its chart is left out. */
  readonly skipsDefinitions?: boolean;
  /** The source has settings under `directory`: Argo CD then builds no kustomization in the folder (argo-cd, `ExplicitType`). */
  readonly isDirectory?: boolean;
  /** The settings of programs that Argo CD runs in the folder, and drctl does not. */
  readonly programs?: { readonly plugin: Json | undefined; readonly jsonnet: JsonObject };
  /** For `${NAME}` in manifests; undefined where nothing is filled in. */
  readonly variables?: JsonObject;
  readonly variablesFrom?: readonly VariableSource[];
}

/** What an Argo CD Application or a Flux Kustomization deploys; nothing for all other objects. */
export function deploymentsOf(one: Manifest): Deployment[] {
  if (!one.deploys) return [];
  if (one.kind === 'Application') return isViewOfFlux(one) ? [] : ofApplication(one);
  const synced = syncedBy(one);
  if (synced) return [ofFlux(one, synced.spec, synced.label)];
  const spec = mapOf(one.deploys['spec']);
  // the API server asks for `prune`: without that and a path, it is a patch
  const isWhole = spec['prune'] !== undefined || spec['path'] !== undefined;
  return one.kind === 'Kustomization' && isWhole && !isFixture(one, spec) ? [ofFlux(one, spec)] : [];
}

/** The Kustomization and its source that the Flux Operator makes of `spec.sync`. */
export interface Synced {
  readonly label: string;
  readonly spec: JsonObject;
  /** Kind and name. */
  readonly source: string;
  readonly url: string;
}

/**
 * Both are named as the namespace, unless `name` says otherwise (Flux Operator, "Flux Cluster Sync Configuration"). When the operator uninstalls
 * Flux, it leaves what Flux deployed (Flux Operator, "Uninstall").
 */
export function syncedBy({ deploys, namespace = 'flux-system' }: Manifest): Synced | undefined {
  const sync = mapOf(deploys?.['spec'])['sync'];
  if (!isJsonObject(sync)) return undefined;
  const [kind, name] = [textOf(sync['kind']) ?? 'GitRepository', textOf(sync['name']) || namespace];
  return {
    label: `Kustomization ${namespace}/${name}`,
    spec: { path: sync['path'] ?? '.', sourceRef: { kind, name }, prune: true, deletionPolicy: 'Orphan' },
    source: `${kind} ${name}`,
    url: textOf(sync['url']) ?? '',
  };
}

/** An Application as the owner of what it deploys. */
export function ownerOf(one: Manifest): Owner {
  const { destination, prunes, cascades } = applicationTargetOf(one.deploys ?? {});
  // one that deploys its own folder is still one, though there it gets the namespace of its destination
  const unplaced = labelOf({ ...one, namespace: undefined });
  return {
    label: one.owner?.label === unplaced ? unplaced : labelOf(one),
    tool: 'argocd',
    prunes,
    cascades,
    ...(syncOptionsIn(one).includes('Force=true') && { forces: true }),
    server: serverOf(destination.server, one),
    ...(one.member !== undefined &&
      destination.server.includes('{{') && { sharedServer: `${destination.server} ${one.member}` }),
    home: homeOf(one),
    ...(destination.namespace !== '' && { destination: destination.namespace }),
    ...(isManaged(one.owner) && { parent: one.owner.label }),
    ...clusterOf(one),
  };
}

export function sourcesIn({ deploys }: Manifest): JsonObject[] {
  return sourcesOf(deploys?.['spec']);
}

/** Input for `flux build` in a pipeline or test. One for the whole repository reads itself too, and would look like the first owner of all. */
function isFixture({ file, owner }: Manifest, { path }: JsonObject): boolean {
  if (PIPELINE.test(file)) return !isManaged(owner);
  return TESTS.test(file) && normalize(`/${textOf(path) ?? ''}`) === '/' && !homeFolder(file);
}

const PIPELINE = /(?:^|\/)\.(?:github|gitlab|forgejo|gitea|circleci|ci|taskfiles)\//;
const TESTS = /(?:^|\/)(?:tests?|testdata|_*fixtures_*)\//;

/** In Flamingo such an Application only shows a Kustomization that is there, unless it makes that itself (Flamingo, "Getting Started"). */
function isViewOfFlux(application: Manifest): boolean {
  const options = syncOptionsIn(application);
  return options.includes('FluxSubsystem=true') && !options.includes('AutoCreateFluxResources=true');
}

function syncOptionsIn({ deploys }: Manifest): string[] {
  return textsOf(mapOf(mapOf(deploys?.['spec'])['syncPolicy'])['syncOptions']);
}

function ofApplication(one: Manifest): Deployment[] {
  const { destination } = applicationTargetOf(one.deploys ?? {});
  const owner = ownerOf(one);
  return sourcesIn(one).flatMap((source) => {
    const path = textOf(source['path']);
    if (path === undefined || source['chart'] !== undefined) return [];
    const [kustomize, directory] = [mapOf(source['kustomize']), mapOf(source['directory'])];
    const plain: Deployment = {
      owner,
      // Argo CD fills in nothing here: Terraform or a shell does, before it is applied
      path: path.replaceAll(/\$\{([^}]*)\}/g, '<$1>'),
      repository: repositoryOf(textOf(source['repoURL']) ?? ''),
      naming: {},
      components: [],
      fields: {},
      namespace: destination.namespace || undefined,
      recurses: isTrue(directory['recurse']),
      skipsDefinitions: isTrue(mapOf(source['helm'])['skipCrds']),
      programs: { plugin: source['plugin'] ?? undefined, jsonnet: mapOf(directory['jsonnet']) },
      isDirectory: !isZero(directory),
      ...(isZero(directory) && { findsCharts: true }),
      // its values are not kept, so one that looks empty may have some
      ...(isJsonObject(source['helm']) && { wantsChart: true }),
      reads: chosen(textOf(directory['include']) ?? '', textOf(directory['exclude']) ?? ''),
    };
    return [withKustomize(plain, kustomize)];
  });
}

/** Argo CD drops such settings before it picks the tool: `directory: {recurse: false}` is no `directory` (argo-cd, `NormalizeSource`). */
function isZero(settings: Json | undefined): boolean {
  if (Array.isArray(settings)) return settings.length === 0;
  if (isJsonObject(settings)) return Object.values(settings).every(isZero);
  return !settings || isFalse(settings);
}

/** With the settings of `source.kustomize`. Each one that is given replaces the one before. */
export function withKustomize(deployment: Deployment, kustomize: JsonObject): Deployment {
  const { components, images } = kustomize;
  return {
    ...deployment,
    naming: { ...deployment.naming, ...namingOf(kustomize, 'namespace') },
    components: components === undefined ? deployment.components : textsOf(components),
    fields: {
      ...deployment.fields,
      ...kustomize,
      ...(images !== undefined && { images: textsOf(images).map(imageIn) }),
    },
  };
}

function clusterOf({ cluster, owner }: Manifest): { readonly cluster?: string } {
  const folder = cluster ?? owner?.cluster;
  return folder === undefined ? {} : { cluster: folder };
}

function serverOf(server: string, one: Manifest): string {
  if (isOwnCluster(server)) return one.owner?.server ?? '';
  // each cluster of a list that is not in the input is another one
  return server.includes('{{') ? `${server} of ${labelOf(one)}` : server;
}

/** `git@host:a/b.git`, `https://host/a/b` and their mirror on another host are one repository. */
export function repositoryOf(url: string): string {
  const path = url.toLowerCase().replace(/(?:\.git)?\/*$/, '');
  const bare = path.replace(/^\w+:\/\/(?:[^/]*@)?([^/:]*)(?::\d+)?(?=\/)/, '$1');
  return bare.split(/[/:]+/).slice(-2).join('/');
}

function chosen(include: string, exclude: string): (file: string) => boolean {
  return (file) => (include === '' || fitsArgoGlob(file, include)) && (exclude === '' || !fitsArgoGlob(file, exclude));
}

/** As kustomize-controller reads it: all that is below the path, named anew by its own fields (Flux, "Kustomization"). */
function ofFlux(one: Manifest, spec: JsonObject, label = labelOf(one)): Deployment {
  const source = mapOf(spec['sourceRef']);
  const postBuild = mapOf(spec['postBuild']);
  const path = inRepository(textOf(spec['path']) ?? '.');
  return {
    owner: {
      label,
      tool: 'flux',
      // a variable whose value is not known may say yes
      prunes: isTrue(spec['prune']) || textOf(spec['prune'])?.includes('${') === true,
      cascades: fluxCascades(spec),
      ...(isTrue(spec['force']) && { forces: true }),
      server: remoteClusterOf(spec) ?? one.owner?.server ?? '',
      home: homeOf(one) || (isWithParent(one, path) ? '' : homeFolder(`${path}/`)),
      ...((label !== labelOf(one) || deploysItself(one, path)) && { begins: normalize(`${path}/`) }),
      ...(isManaged(one.owner) && { parent: one.owner.label }),
      ...clusterOf(one),
      ...((one.owner?.given ?? one.given) && { given: { ...one.owner?.given, ...one.given } }),
    },
    // a patch may name it
    repository: [textOf(source['kind']) ?? [], textOf(source['name']) ?? []].flat().join(' '),
    sourceNamespace: textOf(source['namespace']) ?? one.namespace,
    path,
    naming: namingOf(spec, 'targetNamespace'),
    components: textsOf(spec['components']),
    fields: {
      patches: spec['patches'] ?? [],
      images: spec['images'] ?? [],
      ignoreMissingComponents: spec['ignoreMissingComponents'] ?? false,
      commonAnnotations: mapOf(spec['commonMetadata'])['annotations'] ?? {},
      commonLabels: mapOf(spec['commonMetadata'])['labels'] ?? {},
    },
    namespace: undefined,
    recurses: true,
    reads: () => true,
    variables: mapOf(postBuild['substitute']),
    variablesFrom: mapsAt(postBuild, 'substituteFrom')
      .filter(({ kind }) => textOf(kind) === 'ConfigMap')
      .map(({ name }) => ({ name: textOf(name) ?? '', namespace: one.namespace })),
  };
}

/** The cluster to which a Kustomization or HelmRelease deploys; undefined for its own (Flux, "KubeConfig (Remote clusters)"). */
export function remoteClusterOf(spec: unknown): string | undefined {
  const { secretRef, configMapRef } = mapOf(mapOf(spec)['kubeConfig']);
  const [secret, configMap] = [secretRef, configMapRef].map((one) => textOf(mapOf(one)['name']));
  if (secret !== undefined) return `the cluster of Secret ${secret}`;
  return configMap === undefined ? undefined : `the cluster of ConfigMap ${configMap}`;
}

/** Whether Flux deletes what a Kustomization deployed when that is deleted itself (Flux, "Kustomization", `deletionPolicy`). */
export function fluxCascades(spec: unknown): boolean {
  const { suspend, deletionPolicy, prune } = mapOf(spec);
  return !isTrue(suspend) && deletesDeployed(isTrue(prune), textOf(deletionPolicy));
}

/** Flux joins paths safely: `../apps` is `apps` (kustomize-controller, `securejoin`). */
function inRepository(path: string): string {
  return normalize(path).startsWith('..') ? normalize(`/${path}`).slice(1) || '.' : path;
}

/** And is deployed by nobody else, but perhaps by what has replaced it. */
function deploysItself({ file, owner }: Manifest, path: string): boolean {
  const isFirst = !owner || (owner.begins !== undefined && isWithin(`${owner.begins}/`, path));
  return isFirst && isWithin(file, path);
}

function isWithin(file: string, path: string): boolean {
  const folder = normalize(`/${path}`).replace(/\/$/, '');
  return normalize(`/${file}`).includes(`${folder}/`);
}

/** `[NAME=]NEW[:TAG][@DIGEST]` (Argo CD, "Kustomize", `images`). */
function imageIn(text: string): JsonObject {
  const [, name, newName = '', newTag = '', digest = ''] =
    /^(?:([^=]+)=)?([^@]+?)(?::([\w][\w.-]*))?(?:@(.+))?$/.exec(text) ?? [];
  return { name: name ?? newName, newName, newTag, digest };
}

/** `Application shop` is `Application argocd/shop` as soon as the input tells its namespace. */
export function isSameLabel(one: string, other: string): boolean {
  const [[kind, name = ''], [otherKind, otherName = '']] = [one.split(/ (.*)/), other.split(/ (.*)/)];
  return kind === otherKind && (name === otherName || name.endsWith(`/${otherName}`) || otherName.endsWith(`/${name}`));
}

export function labelOf({ kind, namespace, name }: Manifest): string {
  return `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

function namingOf(fields: JsonObject, namespaceField: string): Partial<Naming> {
  const [namePrefix, nameSuffix, namespace] = ['namePrefix', 'nameSuffix', namespaceField].map((field) =>
    textOf(fields[field]),
  );
  return { ...(namePrefix && { namePrefix }), ...(nameSuffix && { nameSuffix }), ...(namespace && { namespace }) };
}

/** Where the components of a deployment lie: Flux and Argo CD name them from the folder that they read. */
export function componentsOf({ components }: Deployment, folder: string): string[] {
  return components.map((path) => join(folder, path).replace(/(?<=.)\/$/, ''));
}

/** Its default may be another one: `${CLAIM:=${APP}}`. */
const VARIABLE = /\$\{(\w+)(?::?[-=]((?:[^{}]|\{[^{}]*\})*))?\}/g;

/** What the variables of a path are in one of the folders that it can mean. */
export function valuesIn(path: string, folder: string): Given {
  const segments = normalize(path).split('/').filter(Boolean);
  const own = folder.split('/').slice(-segments.length);
  return Object.fromEntries(
    segments.flatMap((segment, at) => {
      const name = /^\$\{(\w+)[^}]*\}$/.exec(segment)?.[1];
      return name === undefined ? [] : [[name, own[at] ?? '']];
    }),
  );
}

/** The variables of the path that an object deploys, as far as they are known. */
export function givenIn({ deploys }: Manifest, variables: JsonObject): Given {
  const path = textOf(mapOf(deploys?.['spec'])['path']) ?? '';
  return Object.fromEntries(
    [...path.matchAll(VARIABLE)].flatMap(([, name = '']) => {
      const value = textOf(variables[name]);
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

/** All texts of a value, filled in. */
export function filledWithin<T extends Json>(value: T, variables: JsonObject): T {
  if (typeof value === 'string') return filledIn(value, variables) as T;
  if (Array.isArray(value)) return value.map((one: Json) => filledWithin(one, variables)) as Json as T;
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, filledWithin(one, variables)])) as T;
}

/** `${NAME}` and `${NAME:=default}` of a text (Flux, "Post build variable substitution"); what is not known stays. */
export function filledIn(text: string, variables: JsonObject): string {
  return text.replaceAll(VARIABLE, (whole, name: string, otherwise?: string) => {
    const value = textOf(variables[name]);
    // an empty value takes the default too (fluxcd/pkg, envsubst, `toDefault`)
    return otherwise === undefined ? (value ?? whole) : value || filledIn(otherwise, variables);
  });
}

/**
 * It lies in `clusters/NAME/` itself, and a Flux from elsewhere deploys it: then it is in the cluster of that Flux. Such folders hold the
 * clusters of a database, for example. With `kubeConfig`, or a variable in its path, it may well stand for a cluster.
 */
function isWithParent({ file, owner, deploys }: Manifest, path: string): boolean {
  const isLocal = mapOf(deploys?.['spec'])['kubeConfig'] === undefined && !path.includes('${');
  return owner?.tool === 'flux' && isLocal && homeFolder(file) !== '';
}
