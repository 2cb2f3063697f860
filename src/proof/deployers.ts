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
 * looks recovered now may be gone a minute later. A deletion
 * counts from any deployer above them too. Only those on the target's own cluster are looked at.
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
  const own = new Set(all.filter(({ places }) => places.some((place) => namespaces.includes(place))));
  const findings = [...own].flatMap((one) => findingsAmong(one.odd));
  // a Set also gives what is added while it is read
  for (const child of own)
    for (const parent of all.filter((one) => !own.has(one) && one.children.includes(child.key))) {
      own.add(parent);
      findings.push(...parent.odd.filter(isCascadePending).map(leavingFinding));
    }
  return [...findings, ...unlisted.toSorted((a, b) => a.text.localeCompare(b.text))];
}

interface Deployer {
  /** `Kind namespace/name`, as are the deployers that it lists. */
  readonly key: string;
  readonly children: readonly string[];
  readonly places: readonly string[];
  /** Itself, if it is being deleted or was started again. */
  readonly odd: readonly KubeObject[];
}

function deployerOf(object: KubeObject): Deployer {
  const ofArgocd = deploysElsewhere(object) ? [] : listAt(object, 'status', 'resources');
  // an entry of Flux is `namespace_name_group_kind`
  const ofFlux = listAt(object, 'status', 'inventory', 'entries').map((one) => {
    const [namespace, name, , kind] = textAt(one, 'id')?.split('_') ?? [];
    return { namespace, name, kind };
  });
  const keyOf = (one: unknown): string => `${textAt(one, 'kind')} ${textAt(one, 'namespace')}/${textAt(one, 'name')}`;
  return {
    key: keyOf({ ...object.metadata, kind: object.kind }),
    children: [...ofArgocd, ...ofFlux]
      .filter((one) => DEPLOYERS.some(({ kind }) => kind === textAt(one, 'kind')))
      .map(keyOf),
    places: placesOf(object),
    odd: isCascadePending(object) || isRestarted(object) ? [object] : [],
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
