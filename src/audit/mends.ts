import { nameOf, refOf, type Thing } from '../consequences/thing.ts';
import { deployerOf } from '../inventory/deployed.ts';
import { groupOf } from '../model/object-ref.ts';
import { commandLine } from '../model/quote.ts';

/** Commands that several findings print, as the words of kubectl. The cluster is added where they are collected (`inContext`). */
const RETAIN = '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}';
// a JSON patch would fail where a controller has taken the owner out already
const NO_OWNER = '{"metadata":{"ownerReferences":null}}';
const NO_FINALIZER = '{"metadata":{"finalizers":null}}';

export function showOf(thing: Thing): string {
  return commandLine(['kubectl', 'get', ...wordsOf(thing), '-o', 'yaml']);
}

/** From then on the disk outlives its claim. */
export function keepDiskOf(volume: string): string {
  return `kubectl patch pv ${volume} -p '${RETAIN}'`;
}

/** What to write into Git for these volumes, which their own manifests would set back. */
export function inManifest(volumes: readonly Thing[]): string {
  const [first = '', ...more] = volumes.map(({ object }) => object.metadata.name).toSorted();
  const others = more.length === 0 ? '' : ` and ${more.length} more`;
  return `in Git: persistentVolumeReclaimPolicy: Retain in the manifest of PersistentVolume ${first}${others}`;
}

/**
 * A change of something that a manifest says. It lasts only until that manifest is applied again, so the change in Git comes first.
 *
 * @param inGit The same change, as one makes it in the manifest: `paused: false`.
 */
export function edit(thing: Thing, verb: string, flags: readonly string[], inGit: string): string[] {
  const by = deployerOf(thing.object);
  const who = by === undefined ? `if ${nameOf(thing)} has a manifest, the next deployment undoes` : `${by} has deployed ${nameOf(thing)}, and can undo`; // prettier-ignore
  return [
    `${who} the command below. So first change the manifest (${inGit}) and deploy it, or stop that deployer`,
    commandLine(['kubectl', verb, ...wordsOf(thing), ...flags]),
  ];
}

export type RetentionField = 'whenScaled' | 'whenDeleted';

/** From then on the set leaves its claims, and its members find them again. */
export function keepClaimsOf(set: Thing, fields: readonly RetentionField[]): string[] {
  const policy = Object.fromEntries(fields.map((field) => [field, 'Retain']));
  const patch = JSON.stringify({ spec: { persistentVolumeClaimRetentionPolicy: policy } });
  const inGit = `persistentVolumeClaimRetentionPolicy.${fields.join(' and .')}: Retain`;
  return edit(set, 'patch', ['--type=merge', '-p', patch], inGit);
}

/** Its controller looks at it again. */
export function touch(thing: Thing): string {
  return commandLine(['kubectl', 'annotate', ...wordsOf(thing), '--overwrite', 'looked-at=now']);
}

/** Then the garbage collector has no reason to delete it. */
export function loosen(thing: Thing): string {
  return commandLine(['kubectl', 'patch', ...wordsOf(thing), '--type=merge', '-p', NO_OWNER]);
}

const DEPLOYERS = new Set([
  'argoproj.io/Application',
  'kustomize.toolkit.fluxcd.io/Kustomization',
  'helm.toolkit.fluxcd.io/HelmRelease',
]);

/** It takes along what it deployed by a finalizer, so `letGo` ends that. */
export function isDeployer({ object }: Thing): boolean {
  return DEPLOYERS.has(`${groupOf(object.apiVersion)}/${object.kind}`);
}

/** What is being deleted is gone at once, and leaves alone what its finalizer was to delete. */
export function letGo(thing: Thing): string {
  return commandLine(['kubectl', 'patch', ...wordsOf(thing), '--type=merge', '-p', NO_FINALIZER]);
}

/** Argo CD takes the options as one annotation: those that are there stay. Where Flux applies the object now, it removes what kubectl has written. */
export function spareFromPrune(thing: Thing): string {
  const key = 'argocd.argoproj.io/sync-options';
  const options = thing.object.metadata.annotations?.[key];
  const value = [...(options === undefined ? [] : [options]), 'Prune=false'].join(',');
  const applier = thing.object.metadata.labels?.['kustomize.toolkit.fluxcd.io/name'];
  return applier === undefined
    ? commandLine(['kubectl', 'annotate', ...wordsOf(thing), '--overwrite', `${key}=${value}`])
    : `in the Git of Kustomization ${applier}, on ${nameOf(thing)}: annotation ${key}: ${value}. Flux removes one that kubectl writes`;
}

/** Flux leaves it alone when it has left Git. */
export function spareFromFlux(thing: Thing): string {
  return commandLine([
    'kubectl',
    'annotate',
    ...wordsOf(thing),
    '--overwrite',
    'kustomize.toolkit.fluxcd.io/prune=disabled',
  ]);
}

/** Type, namespace and name, as kubectl takes them: `application.argoproj.io -n argocd shop`. */
function wordsOf(thing: Thing): string[] {
  const { apiVersion = '', kind, namespace, name } = refOf(thing);
  const group = groupOf(apiVersion);
  const type = kind === 'PersistentVolumeClaim' ? 'pvc' : `${kind.toLowerCase()}${group && `.${group}`}`;
  return [type, ...(namespace === undefined ? [] : ['-n', namespace]), name];
}
