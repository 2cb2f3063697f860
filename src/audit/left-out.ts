import type { ClusterView } from '../consequences/cluster-view.ts';
import type { Thing } from '../consequences/thing.ts';
import { fieldOf, listAt, textAt, textsAt } from '../inventory/fields.ts';
import { resourceOf } from '../model/kube-kinds.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { volumeOf } from './disks.ts';
import { selects } from '../inventory/label-selector.ts';

const EXCLUDED = 'velero.io/exclude-from-backup';
const SHORT = new Map([
  ['PersistentVolumeClaim', 'pvc'],
  ['PersistentVolume', 'pv'],
  ['Deployment', 'deploy'],
  ['StatefulSet', 'sts'],
]);

/**
 * Whether the settings of a backup leave a claim of its namespaces out: by labels of the claim and its volume, or by kind (velero docs:
 * resource-filtering). A pod with the right labels takes its claims along: claims of a StatefulSet have those labels too.
 */
export function isLeftOut(backup: KubeObject, claim: Thing, view: ClusterView): boolean {
  const objects = [claim, volumeOf(claim, view)].filter((one) => one !== undefined);
  return leavesOut(backup, objects, ['PersistentVolumeClaim', 'PersistentVolume'].flatMap(namesOf), view, () =>
    KIND_FILTERS.some((filter) => leavesOutKind(backup, filter, namesOf('Pod'))) ? [] : podLabelsOf(claim, view),
  );
}

/**
 * Whether a backup leaves claims or PersistentVolumes out. Velero then restores no claim (velero#7045), or one with the name of its old
 * volume (velero#9198).
 */
export function lacksVolumes(backup: KubeObject): boolean {
  const names = namesOf('PersistentVolume');
  const excluded = textsAt(backup, 'spec', 'excludedClusterScopedResources');
  return (
    fieldOf(backup, 'spec', 'includeClusterResources') === false ||
    leavesOutKind(backup, 'Resources', names) ||
    KIND_FILTERS.some((filter) => leavesOutKind(backup, filter, namesOf('PersistentVolumeClaim'))) ||
    excluded.some((one) => one === '*' || names.includes(one.toLowerCase()))
  );
}

type Labels = Readonly<Record<string, string>>;

/** The pods that mount the claim, by the templates of their workloads, each with its name for that volume. */
function podsOf({ object: { metadata } }: Thing, view: ClusterView): { pod: unknown; volume: string }[] {
  return ['Deployment', 'StatefulSet', 'DaemonSet']
    .flatMap((kind) => view.ofKind('apps', kind))
    .filter(
      ({ object }) => object.metadata.namespace === metadata.namespace && fieldOf(object, 'spec', 'replicas') !== 0,
    )
    .flatMap(({ object }) => {
      const pod = fieldOf(object, 'spec', 'template');
      const named = listAt(pod, 'spec', 'volumes')
        .filter((one) => textAt(one, 'persistentVolumeClaim', 'claimName') === metadata.name)
        .map((one) => textAt(one, 'name') ?? '');
      const templates = listAt(object, 'spec', 'volumeClaimTemplates')
        .map((one) => textAt(one, 'metadata', 'name') ?? '')
        .filter((name) => metadata.name.replace(/-\d+$/, '') === `${name}-${object.metadata.name}`);
      return [...named, ...templates].map((volume) => ({ pod, volume }));
    });
}

function podLabelsOf(claim: Thing, view: ClusterView): Labels[] {
  return podsOf(claim, view).map(({ pod }) => (fieldOf(pod, 'metadata', 'labels') ?? {}) as Labels);
}

/** Whether file backups skip the claim: it is a raw block device, or each of its pods opts out (velero docs: file-system-backup). */
export function staysOutOfFiles(claim: Thing, view: ClusterView): boolean {
  if (textAt(claim.object, 'spec', 'volumeMode') === 'Block') return true;
  const pods = podsOf(claim, view);
  const excludedBy = (pod: unknown): string[] =>
    textAt(pod, 'metadata', 'annotations', 'backup.velero.io/backup-volumes-excludes')?.split(',') ?? [];
  return pods.length > 0 && pods.every(({ pod, volume }) => excludedBy(pod).includes(volume));
}

/** The same of a workload, which nothing takes along. */
export function isWorkloadLeftOut(backup: KubeObject, workload: Thing, view: ClusterView): boolean {
  return leavesOut(backup, [workload], namesOf(workload.object.kind), view);
}

/** `objects`: one of them with the right labels is enough, or one of `pods`. `names`: as the settings may call their kind. */
function leavesOut(
  backup: KubeObject,
  objects: readonly Thing[],
  names: readonly string[],
  view: ClusterView,
  pods: () => readonly Labels[] = () => [],
): boolean {
  const places = view
    .ofKind('', 'Namespace')
    .filter(({ object }) => objects.some((one) => one.object.metadata.namespace === object.metadata.name));
  if ([...objects, ...places].some(({ object }) => object.metadata.labels?.[EXCLUDED] === 'true')) return true;
  if (KIND_FILTERS.some((filter) => leavesOutKind(backup, filter, names))) return true;
  const only = fieldOf(backup, 'spec', 'labelSelector');
  const selectors = [...(only === undefined ? [] : [only]), ...listAt(backup, 'spec', 'orLabelSelectors')];
  const isSelected = (labels: Labels = {}): boolean => selectors.some((one) => selects(one, labels));
  return (
    selectors.length > 0 &&
    !objects.some(({ object }) => isSelected(object.metadata.labels)) &&
    !pods().some(isSelected)
  );
}

/** Velero has the filters by kind in an older and a newer form. */
const KIND_FILTERS = ['Resources', 'NamespaceScopedResources'];

function leavesOutKind(backup: KubeObject, filter: string, names: readonly string[]): boolean {
  const included = textsAt(backup, 'spec', `included${filter}`);
  const isNamed = (one: string): boolean => names.includes(one.split('.', 1)[0]?.toLowerCase() ?? '');
  return (
    textsAt(backup, 'spec', `excluded${filter}`).some((one) => one === '*' || isNamed(one)) ||
    (included.length > 0 && !included.includes('*') && !included.some(isNamed))
  );
}

/** Velero asks the API server for the resource, which also knows it by its kind and its short name. */
function namesOf(kind: string): string[] {
  return [resourceOf(kind), kind.toLowerCase(), SHORT.get(kind) ?? ''].filter(Boolean);
}
