import { textAt } from '../inventory/fields.ts';
import { isKind, type Thing } from './thing.ts';

/**
 * Tells whose owners have to be read. A set that leaves its claims behind takes no data along, so who owns it does not matter. But its
 * pods go with it, and they may be all that still keeps a claim or a disk (rules/held-back.ts).
 */
export function heldByOwnerAmong(all: readonly Thing[]): (one: Thing) => boolean {
  const claims = all.filter((one) => isKind(one, '', 'PersistentVolumeClaim')).map(({ object }) => object.metadata);
  const uids = new Set(claims.map(({ uid }) => uid));
  const withoutClaim = all.filter(
    ({ object }) =>
      textAt(object, 'spec', 'persistentVolumeReclaimPolicy') === 'Delete' &&
      !uids.has(textAt(object, 'spec', 'claimRef', 'uid')),
  );
  const leaving = new Set([
    ...claims.filter(({ deletionTimestamp }) => deletionTimestamp !== undefined).map(({ namespace }) => namespace),
    ...withoutClaim.map(({ object }) => textAt(object, 'spec', 'claimRef', 'namespace')),
  ]);
  return ({ object }) =>
    object.kind !== 'StatefulSet' ||
    leaving.has(object.metadata.namespace) ||
    ['whenDeleted', 'whenScaled'].some(
      (when) => textAt(object, 'spec', 'persistentVolumeClaimRetentionPolicy', when) === 'Delete',
    );
}
