import { isDeepStrictEqual } from 'node:util';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { isJsonObject } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { ClusterView } from '../cluster-view.ts';
import { isKind, type Thing } from '../thing.ts';
import { claimsElsewhere, isRemote } from './argocd-resources.ts';
import { templatesOf } from './argocd-templates.ts';

/**
 * Claims on other clusters that a new Application may prune. An Application that is made again finds what it deployed before by
 * its marks. Nothing on this cluster tells of those objects.
 */
export function throughNewApplications(maker: Thing, view: ClusterView): Thing[] {
  const isOpen = isKind(maker, 'argoproj.io', 'ApplicationSet') ? makesRemote(maker, view) : isNewParent(maker);
  return isOpen ? [claimsElsewhere(maker)] : [];
}

/** The status of an Application tells of the place that it leaves. At a new one on another cluster it is like a new Application. */
export function atNewDestination(was: Thing | undefined, is: Thing): Thing[] {
  const [before, after] = [was, is].map((one) => fieldOf(one?.object, 'spec', 'destination'));
  return was && isRemote(is) && !isDeepStrictEqual(before, after) ? [claimsElsewhere(is)] : [];
}

/** It deploys into the namespace of Argo CD, and has never said what. */
function isNewParent({ object }: Thing): boolean {
  return (
    textAt(object, 'spec', 'destination', 'namespace') === object.metadata.namespace &&
    listAt(object, 'status', 'resources').length === 0
  );
}

/** A placeholder in the destination may stand for any cluster. A set that is no list, and has Applications, is judged by those. */
function makesRemote(set: Thing, view: ClusterView): boolean {
  const { endpoint, object } = set;
  const made = new Set(view.ownedBy(object.metadata.uid).map((one) => one.object.metadata.name));
  const templates = templatesOf(set) ?? (made.size > 0 ? [] : [['', fieldOf(object, 'spec', 'template')] as const]);
  const isPatched = fieldOf(object, 'spec', 'templatePatch') !== undefined;
  return [...templates].some(
    ([name, template]) =>
      !made.has(name) &&
      (isPatched || isJsonObject(fieldOf(template, 'spec', 'syncPolicy', 'automated'))) &&
      isRemote({ endpoint, object: template as KubeObject }),
  );
}
