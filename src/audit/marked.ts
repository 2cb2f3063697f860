import { RESOURCE_SET } from '../actions/elsewhere.ts';
import type { ClusterView } from '../consequences/cluster-view.ts';
import { isKept } from '../consequences/rules/argocd-resources.ts';
import { trackedBy } from '../consequences/rules/argocd-tracking.ts';
import { tellsFlux } from '../consequences/rules/flux-resources.ts';
import type { Thing } from '../consequences/thing.ts';

/** A deployer that no object of this cluster stands for: only its marks on what it deployed tell of it. */
export interface Stranger {
  readonly text: string;
  readonly isByGit: boolean;
  /** It may be gone, and have left its mark. */
  readonly isUnsure?: true;
}

const HELM = 'meta.helm.sh/release-';
const KUSTOMIZE = 'kustomize.toolkit.fluxcd.io/';

/** Kinds that cannot be read, as `argoproj.io/Application`. */
type Hidden = Pick<ReadonlyMap<string, unknown>, 'has'>;

/** Who deployed an object from elsewhere, and would delete it with the rest. Undefined where that is marked to be left alone. */
export function strangerOf(thing: Thing, view: ClusterView, hidden: Hidden): Stranger | undefined {
  const { labels = {}, annotations = {} } = thing.object.metadata;
  const application = applicationIn(thing);
  if (application !== undefined) {
    const isSpared = isKept(thing, 'Prune') && isKept(thing, 'Delete');
    // `argocd_shop` where Applications live in any namespace
    if (isSpared || isThere(view, hidden, 'argoproj.io', 'Application', application.replace(/^.*_/, '')))
      return undefined;
    return {
      text: `Application ${application} has marked them, and is not on this cluster. If an Argo CD elsewhere has it, it can delete them`,
      isByGit: true,
      isUnsure: true,
    };
  }
  const kustomization = labels[`${KUSTOMIZE}name`];
  if (kustomization !== undefined) {
    const isSpared = tellsFlux(thing, 'prune', 'disabled');
    if (isSpared || isThere(view, hidden, 'kustomize.toolkit.fluxcd.io', 'Kustomization', kustomization))
      return undefined;
    return {
      text: `Kustomization ${kustomization} has marked them, and is not on this cluster. If a Flux elsewhere has it, it can delete them`,
      isByGit: true,
      isUnsure: true,
    };
  }
  const set = labels[RESOURCE_SET];
  if (set !== undefined && annotations['fluxcd.controlplane.io/prune'] !== 'disabled')
    return {
      text: `ResourceSet ${set} of the Flux Operator has marked them, and can delete them`,
      isByGit: true,
      isUnsure: true,
    };
  const release = annotations[`${HELM}name`];
  // a HelmRelease of Flux is an object of its own
  const isSpared =
    annotations['helm.sh/resource-policy'] === 'keep' || labels['helm.toolkit.fluxcd.io/name'] !== undefined;
  const home = annotations[`${HELM}namespace`] ?? '';
  // a restore into another namespace copies the marks, and the release knows nothing of the copy
  const isCopy = labels['velero.io/restore-name'] !== undefined && (thing.object.metadata.namespace ?? home) !== home;
  if (release === undefined || isSpared || isCopy) return undefined;
  // only the stored manifest decides, and audit reads no Secret
  return {
    text: `"helm uninstall ${release} -n ${home}" can take them along. Helm goes by what "helm get manifest" shows`,
    isByGit: false,
  };
}

/** By its annotation, or by the label that many have set for tracking. The default label before Argo CD 3.0 is also that of every chart. */
export function applicationIn(thing: Thing): string | undefined {
  return trackedBy(thing) ?? thing.object.metadata.labels?.['argocd.argoproj.io/instance'];
}

/** Also true where drctl may not read the kind: the object may be there. */
function isThere(view: ClusterView, hidden: Hidden, group: string, kind: string, name: string): boolean {
  return hidden.has(`${group}/${kind}`) || view.ofKind(group, kind).some(({ object }) => object.metadata.name === name);
}
