import { isDeepStrictEqual } from 'node:util';
import { type Destination, statedDestinationOf } from '../../inventory/argocd-destination.ts';
import { fieldOf, numberAt, textAt } from '../../inventory/fields.ts';
import { FLUX_DEPLOYERS, servedOf } from '../../inventory/flux.ts';
import { unlessForbidden } from '../../inventory/unless-forbidden.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';
import { REPLICAS_NOTE } from '../members.ts';
import { ARGO_API } from '../argocd/survey.ts';

/** A write to a part of Argo CD or Flux on which several deployers depend. */
export interface SharedWrite {
  readonly live: KubeObject;
  /** What the write does, for a question: `stops argocd-repo-server, a program of Argo CD`. */
  readonly act: string;
  /** How the deployers are called. */
  readonly noun: 'Application' | 'deployer';
  /** One for each deployer that depends on it. Of Flux, only those with a kubeConfig. */
  readonly served: readonly Destination[];
}

/**
 * The deployers that depend on the object of a write. `written` is the object after it. Undefined where the object is no such part, or
 * where the write does not change how it works. Deployers that you may not list are left out.
 */
export async function sharedWriteOf(
  live: KubeObject,
  written: KubeObject,
  kube: KubeReader,
): Promise<SharedWrite | undefined> {
  const act = actOf(live, written);
  if (act === undefined) return undefined;
  const { kind, apiVersion, metadata } = live;
  const ofArgocd = async (what: string, depends: Depends): Promise<SharedWrite> => ({
    live,
    act: `${act}${what}`,
    noun: 'Application',
    served: await applicationsOf(depends, kube),
  });
  const ofFlux = async (what: string, depends: Depends, namespace?: string): Promise<SharedWrite> => ({
    live,
    act: `${act}${what}`,
    noun: 'deployer',
    served: await remoteDeployersOf(depends, kube, namespace),
  });
  const group = groupOf(apiVersion);
  if (group === 'argoproj.io' && kind === 'AppProject')
    return ofArgocd('', (one) => textAt(one, 'spec', 'project') === metadata.name);
  if (group === 'argoproj.io' && kind === 'ApplicationSet')
    return ofArgocd('', (one) => (one.metadata.ownerReferences ?? []).some(({ uid }) => uid === metadata.uid));
  if (group === 'source.toolkit.fluxcd.io') return ofFlux('', (one) => hasSource(one, live));
  const part = PROGRAMS.has(kind) ? 'program' : SETTINGS.has(kind) ? 'setting' : undefined;
  if (part === undefined) return undefined;
  if (isOfArgocd(live)) return ofArgocd(`, a ${part} of Argo CD`, () => true);
  // a kubeConfig is in the namespace of its deployer. This runs for each changed ConfigMap and Secret, so it lists no other namespace
  if (part === 'setting')
    return ofFlux('', (one) => kubeConfigOf(one) === `${metadata.namespace}/${metadata.name}`, metadata.namespace);
  return metadata.labels?.['app.kubernetes.io/part-of'] === 'flux'
    ? ofFlux(', a program of Flux', () => true)
    : undefined;
}

/** The same for a write that only sets the number of pods. */
export function sharedScaleOf(live: KubeObject, replicas: number, kube: KubeReader): Promise<SharedWrite | undefined> {
  return sharedWriteOf(live, { ...live, spec: { ...(live['spec'] as object), replicas } }, kube);
}

type Depends = (deployer: KubeObject) => boolean;

const PROGRAMS: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'ReplicaSet']);
const SETTINGS: ReadonlySet<string> = new Set(['ConfigMap', 'Secret']);

/** A Deployment that keeps some of its pods goes on as before. The members of a StatefulSet may each serve other clusters (sharding). */
function actOf(live: KubeObject, written: KubeObject): string | undefined {
  const { kind, metadata } = live;
  const changes = (...path: string[]): boolean => !isDeepStrictEqual(fieldOf(live, ...path), fieldOf(written, ...path));
  if (!PROGRAMS.has(kind)) return changes('spec') || changes('data') ? `changes ${kind} ${metadata.name}` : undefined;
  const [before = 1, after = 1] = [live, written].map((one) => numberAt(one, 'spec', 'replicas'));
  if (after === 0 && before > 0) return `stops ${metadata.name}`;
  if (after < before && kind === 'StatefulSet') return `stops members of ${metadata.name}`;
  // a person may have stopped it on purpose. If drctl has stopped it, the note says so
  if (before === 0 && after > 0 && !Object.keys(metadata.annotations ?? {}).includes(REPLICAS_NOTE))
    return `starts ${metadata.name}`;
  return changes('spec', 'template') ? `changes ${metadata.name}` : undefined;
}

/** The tracking label is no sign: what Argo CD only deploys has it too. */
function isOfArgocd({ metadata: { name, labels = {} } }: KubeObject): boolean {
  const names = [name, labels['app.kubernetes.io/name'], labels['app.kubernetes.io/part-of']];
  // the Secret of a cluster or a repository may have any name (argo-cd docs: declarative-setup)
  return /\bargo-?cd/.test(names.join()) || labels['argocd.argoproj.io/secret-type'] !== undefined;
}

async function applicationsOf(depends: Depends, kube: KubeReader): Promise<Destination[]> {
  if (!(await kube.resource(ARGO_API, 'Application'))) return [];
  const found = kube.facts(ARGO_API, 'Application', {}, (one) => (depends(one) ? [statedDestinationOf(one)] : []));
  return (await unlessForbidden(found, [])).flat();
}

/** The Secret or ConfigMap of a kubeConfig stands for the name of its cluster. */
async function remoteDeployersOf(depends: Depends, kube: KubeReader, namespace?: string): Promise<Destination[]> {
  const found = FLUX_DEPLOYERS.map(async ({ kind, versions }) => {
    const version = await servedOf(kind, versions, kube);
    if (version === undefined) return [];
    const names = kube.facts(version, kind, namespace === undefined ? {} : { namespace }, (one) =>
      depends(one) ? kubeConfigOf(one) : undefined,
    );
    return (await unlessForbidden(names, [])).flatMap((name) => (name === undefined ? [] : { name }));
  });
  return (await Promise.all(found)).flat();
}

/** `namespace/name` of the object that leads a deployer of Flux to its cluster. */
function kubeConfigOf({ metadata, spec }: KubeObject): string | undefined {
  const name = textAt(spec, 'kubeConfig', 'secretRef', 'name') ?? textAt(spec, 'kubeConfig', 'configMapRef', 'name');
  return name === undefined ? undefined : `${metadata.namespace}/${name}`;
}

/** Where a Kustomization and a HelmRelease name their source (fluxcd.io/flux/components). */
const SOURCE_REFS = [['sourceRef'], ['chartRef'], ['chart', 'spec', 'sourceRef']];

function hasSource({ metadata, spec }: KubeObject, source: KubeObject): boolean {
  return SOURCE_REFS.map((path) => fieldOf(spec, ...path)).some(
    (ref) =>
      textAt(ref, 'kind') === source.kind &&
      textAt(ref, 'name') === source.metadata.name &&
      (textAt(ref, 'namespace') ?? metadata.namespace) === source.metadata.namespace,
  );
}
