import { retainAllLine } from '../../model/retain-line.ts';
import { dataOf } from '../../consequences/data.ts';
import { isLeaving, type Thing } from '../../consequences/thing.ts';
import type { Weakness } from '../../model/audit.ts';
import { isOfOnePod } from '../../inventory/work-claims.ts';
import { counted } from '../../model/counted.ts';
import { isBuiltInNamespace } from '../../model/kube-kinds.ts';
import type { AuditRule } from '../rule.ts';
import { writtenBackOf } from '../../inventory/deployed.ts';
import { disksIn, keepsItsFolder, volumeOf } from '../disks.ts';
import { guardIn } from '../guarded.ts';
import { judged, newestBackupOf } from '../judged.ts';
import { inManifest, showOf } from '../mends.ts';
import type { Seen } from '../seen.ts';

/**
 * A namespace whose deletion takes disks along: each volume with policy Delete goes with its claim (fact 1). Outages of 2021 and
 * 2022 were of this kind. No alarm where all volumes of the namespace are kept, or where each disk
 * has a copy of late and nobody can delete it by accident.
 */
export const deletions: AuditRule = {
  name: 'deletion',
  finds: 'disks that go with their namespace',
  find: (seen) =>
    [...Map.groupBy(disksIn(seen.view), ({ object }) => object.metadata.namespace ?? '')].flatMap(
      ([namespace, claims]) => {
        // of what is being deleted already, `leaving` tells
        const lost = claims
          .filter((claim) => dataOf(claim, seen.view) === 'lost' && !isLeaving(claim))
          .filter((claim) => !keepsItsFolder(claim, seen.view));
        // the disk of one pod is not judged, so it must not look like one that survives
        const all = claims.filter((claim) => !isOfOnePod(claim.object));
        return lost.length === 0 ? [] : weaknessOf(namespace, stakeOf(namespace, all, lost), lost, seen);
      },
    ),
};

function stakeOf(namespace: string, claims: readonly Thing[], lost: readonly Thing[]): string {
  const staying = claims.filter((claim) => !isLeaving(claim));
  const all = Math.max(staying.length, lost.length);
  const what = isBuiltInNamespace(namespace) ? `the claims of namespace ${namespace}` : `namespace ${namespace}`;
  const beside = staying.length < claims.length ? ', apart from what is being deleted already' : '';
  return `Deleting ${what} would destroy ${all === 1 ? 'its only disk' : `${lost.length} of its ${all} disks`}${beside}.`;
}

function weaknessOf(namespace: string, stake: string, lost: readonly Thing[], seen: Seen): Weakness[] {
  const { isCopied, isSafe, text } = judged(lost, seen);
  const by = seen.accidents.flatMap((accident) => {
    const names = accident.deletes.filter((one) => one.isLost && one.namespace === namespace).map(({ name }) => name);
    const { size } = new Set(names);
    const which = size === 1 && lost.length > 1 ? ` (${names[0] ?? ''})` : '';
    return size === 0 ? [] : [`${accident.text}: ${counted(size, 'disk')}${which}`];
  });
  // a copy of late, and nobody who deletes it but on purpose
  if (isSafe && by.length === 0) return [];
  const deployed = lost.flatMap((claim) => {
    const volume = volumeOf(claim, seen.view);
    return volume && writtenBackOf(volume.object) ? [volume] : [];
  });
  return [
    {
      id: `deletion ${namespace}`,
      namespace,
      severity: isCopied ? 'warning' : 'data',
      text: `${stake} ${text}${guardText(namespace, seen)}`,
      by,
      check: `kubectl get pv | grep ' ${namespace}/'${isSafe ? '' : showBackup(namespace, seen)}`,
      fix: [
        retainAllLine(namespace),
        `or, once the cluster is a target: drctl run keep-volumes --target NAME --param namespace=${namespace}`,
        ...(deployed.length === 0 ? [] : [`so that the policy is not set back: ${inManifest(deployed)}`]),
        ...(by.length === 0
          ? []
          : [
              `against accidents, once the cluster is a target: drctl run guard --target NAME --param namespace=${namespace}`,
            ]),
        'for new volumes, in Git: reclaimPolicy: Retain in a new StorageClass. An old one cannot be changed, only deleted and made again',
      ],
    },
  ];
}

/** A second command, for the backup that the finding speaks of. */
function showBackup(namespace: string, seen: Seen): string {
  const newest = newestBackupOf(namespace, seen);
  return newest ? `; ${showOf({ endpoint: 'cluster', object: newest.object })}` : '';
}

function guardText(name: string, { view }: Seen): string {
  const namespace = view.find({
    endpoint: 'cluster',
    object: { apiVersion: 'v1', kind: 'Namespace', metadata: { name } },
  });
  return namespace && guardIn(view)(namespace)
    ? ' The guard refuses this deletion while the namespace has the label drctl/guarded=true.'
    : '';
}
