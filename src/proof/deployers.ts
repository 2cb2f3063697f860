import { isActing, stopLine } from '../inventory/acting.ts';
import { deploysElsewhere } from '../inventory/argocd-destination.ts';
import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import { FLUX_DEPLOYERS, fluxNamespacesOf, servedOf } from '../inventory/flux.ts';
import { isCascadePending } from '../inventory/leaving-deployers.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import { alongsideFlags } from '../model/alongside.ts';
import { HOLD_NOTES, holdMarksIn, namespacesOfMark } from '../model/hold-mark.ts';
import { groupOf } from '../model/object-ref.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { namespacesOf } from './applications.ts';
import { refusedFinding } from './refused.ts';

const DEPLOYERS = [{ kind: 'Application', versions: ['argoproj.io/v1alpha1'] }, ...FLUX_DEPLOYERS];

/**
 * Deployers of these namespaces that are being deleted, or that somebody has started after drctl stopped them. Nobody has asked what they delete, so what
 * looks recovered now may be gone a minute later.
 * The deletion of a deployer above them counts too. Only those on the target's own cluster are looked at.
 */
export async function deployerFindings(namespaces: readonly string[], kube: KubeReader): Promise<Finding[]> {
  const unlisted: Finding[] = [];
  const found = DEPLOYERS.map(async ({ kind, versions }) => {
    const version = await servedOf(kind, versions, kube);
    if (version === undefined) return [];
    const listed = await unlessForbidden(kube.facts(version, kind, {}, deployerOf), undefined);
    if (!listed) unlisted.push(unlistedFinding(kind, version));
    return listed ?? [];
  });
  const all = (await Promise.all(found)).flat();
  const own = all.filter(({ places }) => places.some((place) => namespaces.includes(place)));
  const above = parentsAbove(own, all).flatMap(({ suspect }) => (suspect && isCascadePending(suspect) ? suspect : []));
  return [
    ...findingsAmong(own.flatMap(({ suspect }) => suspect ?? [])),
    ...above.map(leavingFinding),
    ...unlisted.toSorted((a, b) => a.text.localeCompare(b.text)),
  ];
}

interface Deployer {
  /** `Kind namespace/name`, of itself and of its ApplicationSet: a parent lists one of them. */
  readonly keys: readonly string[];
  /** The deployers and ApplicationSets that it lists, in the same form. */
  readonly children: readonly string[];
  readonly places: readonly string[];
  /** If it is deleted, it deletes what it has deployed. */
  readonly cascades: boolean;
  /** The object, if it is being deleted or was started again. */
  readonly suspect?: KubeObject;
}

/** Those whose deletion reaches what `own` have deployed, through any number of deployers. */
function parentsAbove(own: readonly Deployer[], all: readonly Deployer[]): Deployer[] {
  const reached = new Set(own);
  // a Set also gives what is added while it is read
  for (const { keys, cascades } of reached)
    for (const parent of cascades ? all : [])
      if (keys.some((key) => parent.children.includes(key))) reached.add(parent);
  return [...reached].slice(own.length);
}

const MAKERS = /^(?:Application|ApplicationSet|Kustomization|HelmRelease) /;

function deployerOf(object: KubeObject): Deployer {
  const { kind, metadata } = object;
  const ofArgocd = deploysElsewhere(object) ? [] : listAt(object, 'status', 'resources');
  // an entry of Flux is `namespace_name_group_kind`
  const ofFlux = listAt(object, 'status', 'inventory', 'entries').map((one) => {
    const [namespace, name, , listed] = textAt(one, 'id')?.split('_') ?? [];
    return { namespace, name, kind: listed };
  });
  const keyOf = (one: unknown): string => `${textAt(one, 'kind')} ${textAt(one, 'namespace')}/${textAt(one, 'name')}`;
  const sets = (metadata.ownerReferences ?? []).filter((one) => one.kind === 'ApplicationSet');
  const deleted = { ...object, metadata: { ...metadata, deletionTimestamp: '' } };
  return {
    keys: [{ kind, name: metadata.name }, ...sets].map((one) => keyOf({ ...one, namespace: metadata.namespace })),
    children: [...ofArgocd, ...ofFlux].map(keyOf).filter((key) => MAKERS.test(key)),
    places: placesOf(object),
    cascades: isCascadePending(deleted),
    ...((isCascadePending(object) || isRestarted(object)) && { suspect: object }),
  };
}

/** For a kind of deployer that may not be listed. `where` stands after the kind in the sentence. */
export function unlistedFinding(kind: string, apiVersion: string, where = ''): Finding {
  const resource = `${kind.toLowerCase()}s.${groupOf(apiVersion)}`;
  return refusedFinding('one is about to delete what came back', `${kind}s${where}`, resource);
}

/** As `deployerFindings`, of deployers that were read elsewhere. */
export function findingsAmong(deployers: readonly KubeObject[]): Finding[] {
  return [
    ...deployers.filter(isCascadePending).map(leavingFinding),
    ...deployers.filter(isRestarted).map(restartedFinding),
  ];
}

function isRestarted(deployer: KubeObject): boolean {
  const note = deployer.kind === 'Application' ? HOLD_NOTES.freeze : HOLD_NOTES.field;
  return deployer.metadata.annotations?.[note] !== undefined && isActing(deployer);
}

function placesOf(deployer: KubeObject): string[] {
  if (deployer.kind === 'Application') return namespacesOf(deployer);
  // a Kustomization that has pruned a namespace no longer lists it
  const mayPrune = isRestarted(deployer) && fieldOf(deployer, 'spec', 'prune') === true;
  const marks = mayPrune ? Object.values(holdMarksIn(deployer.metadata.annotations)) : [];
  return [...fluxNamespacesOf(deployer), ...marks.flatMap(namespacesOfMark)];
}

function leavingFinding({ kind, metadata: { namespace = '', name } }: KubeObject): Finding {
  return {
    state: 'unseen',
    text: `${kind} ${namespace}/${name} is being deleted. Its controller DELETES what it has deployed, also what was just brought back. Run protect-data before anybody starts that controller (beside a paused run: ${alongsideFlags()})`,
  };
}

function restartedFinding(deployer: KubeObject): Finding {
  const { kind, metadata } = deployer;
  return {
    state: 'unseen',
    text: `${kind} ${metadata.namespace ?? ''}/${metadata.name} was stopped by drctl, and somebody has started it again. It may delete what was just brought back. If that was not meant, stop it again: ${stopLine(deployer) ?? ''}`,
    look: 'drctl status',
  };
}
