import { concerns } from '../actions/velero/survey.ts';
import type { ClusterView } from '../consequences/cluster-view.ts';
import { trackedBy } from '../consequences/rules/argocd-tracking.ts';
import type { Thing } from '../consequences/thing.ts';
import type { KubeObject } from '../ports/read-world.ts';
import type { Accident } from './accidents.ts';
import { isWorkloadLeftOut } from './left-out.ts';
import type { Copy } from './named-copies.ts';
import type { NewestSnapshots } from './snapshots.ts';
import type { DatedBackup } from './velero-copies.ts';

/** What the rules judge by. */
export interface Seen {
  readonly view: ClusterView;
  readonly accidents: readonly Accident[];
  /** By Velero, the newest first. */
  readonly backups: readonly DatedBackup[];
  /** By others, by the mark of what they are of. */
  readonly copies: ReadonlyMap<string, readonly Copy[]>;
  /** Empty where no cloud was asked. */
  readonly snapshots: NewestSnapshots;
  /** Kinds that cannot be read, as `velero.io/Backup`, and why not. Rules that need them say nothing. */
  readonly hidden: ReadonlyMap<string, string>;
}

/** Whether a backup has the manifest of this workload, and can be restored. */
export function isBackedUp(workload: Thing, { backups, view }: Pick<Seen, 'backups' | 'view'>): boolean {
  const { namespace = '' } = workload.object.metadata;
  return backups.some(
    (one) =>
      concerns(one, namespace) &&
      one.trouble === undefined &&
      !one.isForeign &&
      !one.homes?.includes(namespace) &&
      !isWorkloadLeftOut(one.object, workload, view),
  );
}

const MADE_BY = ['kustomize.toolkit.fluxcd.io/name', 'helm.toolkit.fluxcd.io/name', 'app.kubernetes.io/managed-by'];
const HELM = 'meta.helm.sh/release-name';

/** Whether a program would make it again, as far as its marks tell: Argo CD, Flux, Helm, an operator, or what owns it. */
export function isMadeAgain(object: KubeObject, view: ClusterView): boolean {
  const { labels = {}, annotations = {}, ownerReferences = [] } = object.metadata;
  return (
    ownerReferences.length > 0 ||
    annotations[HELM] !== undefined ||
    MADE_BY.some((label) => labels[label] !== undefined) ||
    trackedBy({ endpoint: 'cluster', object }) !== undefined ||
    view.ofKind('argoproj.io', 'Application').some(({ object: { metadata } }) => {
      const owner = labels['argocd.argoproj.io/instance'] ?? labels['app.kubernetes.io/instance'];
      return owner === metadata.name;
    })
  );
}
