import { deploysElsewhere, type Destination, statedDestinationOf } from '../../inventory/argocd-destination.ts';
import { isWrittenByArgoCd } from '../../inventory/deployed.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { FLUX_DEPLOYERS } from '../../inventory/flux.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { otherMarkOf } from '../elsewhere.ts';
import type { Whose } from './clusters.ts';

/** An Application, with the name that the commands of Argo CD give it. */
export interface Named {
  readonly object: KubeObject;
  readonly name: string;
}

/** What tells where an Application deploys to, and the ApplicationSets that were read. */
export interface Surroundings {
  readonly whose: (to: Destination) => Whose;
  readonly sets: readonly KubeObject[];
}

/**
 * Who says that it is theirs: by what the parent lists, and by the mark on the child, either way of tracking. Who deploys its ApplicationSet counts too:
 * if that prunes the set, the Application goes with it. An object of the same name on another cluster does not count.
 */
export function parentsOf(
  { object, name }: Named,
  all: readonly Named[],
  { whose, sets: known }: Surroundings,
): string[] {
  const { metadata } = object;
  const names = new Set(all.map((one) => one.name));
  // Helm writes this label too, with the name of a release. So the Application that it names may be no parent.
  const label = metadata.labels?.['app.kubernetes.io/instance']?.replace('_', '/');
  const mayBeParent = all.some((one) => one.name === label && mayMake(one.object, object, whose));
  const marked = [trackedBy(object), mayBeParent ? label : undefined];
  const sets = (metadata.ownerReferences ?? []).filter(({ kind }) => kind === 'ApplicationSet');
  const own = [`Application ${metadata.name}`, ...sets.map((set) => `ApplicationSet ${set.name}`)];
  const listing = all.filter((other) =>
    listAt(other.object, 'status', 'resources').some(
      (one) =>
        own.includes(`${textAt(one, 'kind') ?? ''} ${textAt(one, 'name') ?? ''}`) &&
        (textAt(one, 'namespace') ?? metadata.namespace) === metadata.namespace,
    ),
  );
  const below = [object, ...known.filter((one) => sets.some((set) => set.name === one.metadata.name))];
  const isSetUnread = sets.length > 0 && below.length === 1;
  // a hub may be registered under its own address, which looks like that of another cluster: then only a mark tells
  const here = listing.filter(
    (other) =>
      !deploysElsewhere(other.object) ||
      whose(statedDestinationOf(other.object)) !== 'other' ||
      isSetUnread ||
      below.some((one) => hasMarkOf(other, one)),
  );
  // a mark says `team-a_shop` for an Application outside the namespace of Argo CD
  const found = [...marked.map((mark) => mark?.replace('_', '/')), ...here.map((one) => one.name)];
  return [...new Set(found)].flatMap((one) => (one !== undefined && one !== name && names.has(one) ? [one] : []));
}

/** It lists an Application, or nothing. One that lists nothing and surely deploys to another cluster does not count if it names a namespace of its own. */
function mayMake(parent: KubeObject, child: KubeObject, whose: Surroundings['whose']): boolean {
  const listed = listAt(parent, 'status', 'resources');
  if (listed.length > 0) return listed.some((one) => textAt(one, 'kind') === 'Application');
  if (!deploysElsewhere(parent) || whose(statedDestinationOf(parent)) !== 'other') return true;
  // a hub may be registered under its own address
  return [undefined, 'default', child.metadata.namespace].includes(textAt(parent, 'spec', 'destination', 'namespace'));
}

/** Argo CD may track by any label. */
function hasMarkOf({ name }: Named, object: KubeObject): boolean {
  const marks = [trackedBy(object), ...Object.values(object.metadata.labels ?? {})];
  return marks.some((mark) => mark?.replace('_', '/') === name);
}

/** Deployers that it would make again. An ApplicationSet or a Flux object counts if it is OutOfSync: that status does not tell a missing object from a changed one. */
export function missingBelow(object: KubeObject, all: readonly Named[]): string[] {
  const there = new Set(all.map((one) => one.object.metadata.name));
  return listAt(object, 'status', 'resources').flatMap((one) => {
    const name = textAt(one, 'name');
    const kind = textAt(one, 'kind');
    const differs = textAt(one, 'status') === 'OutOfSync' && fieldOf(one, 'requiresPruning') !== true;
    const isMissing =
      kind === 'Application'
        ? !there.has(name ?? '')
        : differs && (kind === 'ApplicationSet' || FLUX_DEPLOYERS.some((flux) => flux.kind === kind));
    return name !== undefined && isMissing ? [name] : [];
  });
}

export function trackedBy({
  metadata,
}: {
  readonly metadata: Pick<KubeObject['metadata'], 'annotations'>;
}): string | undefined {
  return metadata.annotations?.['argocd.argoproj.io/tracking-id']?.split(':')[0];
}

/** Which Application deployed an object, by the annotation that Argo CD writes. */
export function argoMarkOf(object: KubeObject): string | undefined {
  const name = trackedBy(object);
  return name === undefined ? undefined : `Application ${name.replace('_', '/')}`;
}

export const BY_LABEL = 'by label: ';

/** Argo CD 2 marks by a label. The default one, which Helm writes too, counts only where this Argo CD has an Application of that name. */
export function labelMarkOf({ metadata: { labels = {} } }: KubeObject): string | undefined {
  const own = labels['argocd.argoproj.io/instance'];
  if (own !== undefined) return `Application ${own.replace('_', '/')}`;
  const name = labels['app.kubernetes.io/instance'];
  return name === undefined ? undefined : `${BY_LABEL}Application ${name.replace('_', '/')}`;
}

/** By the labels that Flux puts on what it applies. */
export function fluxParentOf({ metadata: { labels = {} } }: KubeObject): string | undefined {
  const [kind, group] =
    labels['helm.toolkit.fluxcd.io/name'] === undefined ? ['Kustomization', 'kustomize'] : ['HelmRelease', 'helm'];
  const [namespace = '', name] = ['namespace', 'name'].map((field) => labels[`${group}.toolkit.fluxcd.io/${field}`]);
  return name === undefined ? undefined : `${kind} ${namespace}/${name}`;
}

/** The marks of all deployers but Flux. An Argo CD may track by any label. Then only `managedFields` show that it has written the object. */
export function deployerMarksOf(object: KubeObject): string[] {
  const mark = argoMarkOf(object) ?? otherMarkOf(object) ?? labelMarkOf(object);
  const isUnnamed = isWrittenByArgoCd(object) && mark?.startsWith(BY_LABEL) !== false;
  return [mark ?? [], isUnnamed ? writerMarkOf(object.metadata.namespace ?? object.metadata.name) : []].flat();
}

export function writerMarkOf(namespace: string): string {
  return `an Argo CD that writes to namespace ${namespace}`;
}
