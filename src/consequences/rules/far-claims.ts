import { HARMLESS, isCustom } from '../../inventory/custom-kinds.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Thing } from '../thing.ts';
import { customOwnedIn, programsIn } from './operated.ts';

/**
 * Claims that the controllers of these custom resources may reach in namespaces which the resources do not name. A resource may stand for a
 * namespace, as an anchor of HNC does. And a program that labels claims may deploy from any namespace, under another name than that of its API: Carvel's
 * `packaging.carvel.dev` writes `kapp.k14s.io/app`. A claim of another custom resource is that one's business.
 */
export function farClaimsOf(resources: readonly Thing[], view: ClusterView): Thing[] {
  const acting = resources.filter(
    ({ object: { apiVersion, kind } }) => isCustom(apiVersion, kind) && !HARMLESS.test(groupOf(apiVersion)),
  );
  const [first] = acting;
  if (!first) return [];
  const namespaces = view.ofKind('', 'Namespace').filter((one) => acting.some((each) => standsFor(each, one)));
  const places = new Set(namespaces.map(({ object }) => object.metadata.name));
  const claims = view.ofKind('', 'PersistentVolumeClaim').filter(({ endpoint }) => endpoint === first.endpoint);
  const sites = new Set(acting.map(({ object }) => siteOf(groupOf(object.apiVersion))));
  const isOwned = customOwnedIn(view);
  const isLabelled = (claim: Thing): boolean =>
    programsIn(claim.object.metadata.labels).some((domain) => DEPLOYS.test(domain) || sites.has(siteOf(domain))) &&
    !isOwned(claim);
  return [...claims.filter(({ object }) => places.has(object.metadata.namespace ?? '')), ...claims.filter(isLabelled)];
}

/** Programs that deploy, by the labels that they write: Carvel, Fleet, Config Sync, Timoni, kro, Open Cluster Management, Sveltos, KubeVela, Kluctl, Karmada. */
const DEPLOYS =
  /(?:^|\.)(?:k14s\.io|cattle\.io|gke\.io|timoni\.sh|kro\.run|open-cluster-management\.io|projectsveltos\.io|oam\.dev|kluctl\.io|karmada\.io)$/;

/** The namespace has a mark of the resource's program, and has its name, or names it in that mark. */
function standsFor({ object: resource }: Thing, { object: { metadata } }: Thing): boolean {
  const maker = siteOf(groupOf(resource.apiVersion));
  return Object.entries({ ...metadata.labels, ...metadata.annotations }).some(
    ([key, value]) =>
      siteOf(key.split('/')[0] ?? '') === maker && [metadata.name, value].includes(resource.metadata.name),
  );
}

/** `cattle.io` of `field.cattle.io` and of `management.cattle.io`. */
function siteOf(domain: string): string {
  return domain.split('.').slice(-2).join('.');
}
