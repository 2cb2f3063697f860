import { HOUR } from '../../inventory/lately.ts';
import { textAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { claimsOutside, deletesWhenScaled, membersOf } from './stateful-set-claims.ts';
import { backupsIn } from './velero-backups.ts';

/** Data that a controller is set to delete as soon as something happens to its holder. */
export interface SetToDelete {
  readonly data: Thing;
  /** A StatefulSet, Pod or Job; for a backup, its storage location. */
  readonly holder: Thing;
  /** What would set it off, and how to keep the data: two sentences, the second without its full stop. */
  readonly why: string;
}

const KEEP = 'To keep its disk, run keep-volumes (pv/retain) for its namespace first';

/** One claim of each workload that loses claims with its pods, as far as their disks would go too. */
export function claimsSetToDelete(view: ClusterView): SetToDelete[] {
  const sets = view.ofKind('apps', 'StatefulSet').filter((set) => deletesWhenScaled(set) && membersOf(set) > 0);
  const shortLived = [...view.ofKind('', 'Pod'), ...view.ofKind('batch', 'Job')];
  const first = (holder: Thing, claims: readonly Thing[], why: string): SetToDelete[] => {
    const data = claims.find((one) => isKind(one, '', 'PersistentVolumeClaim') && dataOf(one, view) === 'lost');
    return data ? [{ data, holder, why: `${nameOf(holder)} ${why}. ${KEEP}` }] : [];
  };
  return [
    ...sets.flatMap((set) =>
      first(set, claimsOutside(set, 0, view), 'deletes this claim when it is scaled down (whenScaled: Delete)'),
    ),
    ...shortLived.flatMap((one) =>
      first(one, view.ownedBy(one.object.metadata.uid), 'owns this claim, and takes it along when it goes'),
    ),
  ];
}

/** Velero looks for expired backups once an hour (velero docs: `--garbage-collection-frequency`). */

/** One backup of each writable location that Velero should have deleted by now. Something that is broken keeps it. */
export function backupsSetToDelete(view: ClusterView): SetToDelete[] {
  return view
    .ofKind('velero.io', 'BackupStorageLocation')
    .filter(({ object }) => textAt(object, 'spec', 'accessMode') !== 'ReadOnly')
    .flatMap((holder) => {
      const data = backupsIn(holder, view).find(
        ({ object }) => Date.parse(textAt(object, 'status', 'expiration') ?? '') < view.now - HOUR,
      );
      const why = `This backup has expired, and Velero deletes it as soon as it can. To keep it, give ${nameOf(holder)} accessMode: ReadOnly first`;
      return data ? [{ data, holder, why }] : [];
    });
}
