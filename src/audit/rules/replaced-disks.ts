import { textAt } from '../../inventory/fields.ts';
import { counted } from '../../model/counted.ts';
import { claimKey, disksIn, keyOfClaim, volumeOf } from '../disks.ts';
import type { AuditRule } from '../rule.ts';

/**
 * A claim that was deleted and made again gets a new, empty volume, and the old one stays Released where it was kept. Nobody may have
 * noticed. No alarm where the Released volume is the younger one: a recovery leaves such.
 */
export const replacedDisks: AuditRule = {
  name: 'replaced',
  finds: 'claims on a newer volume, while an older one of theirs is Released',
  find: ({ view }) => {
    const claims = new Map(disksIn(view).map((claim) => [keyOfClaim(claim), claim]));
    const found = view.ofKind('', 'PersistentVolume').flatMap(({ object }) => {
      const [namespace = '', name = ''] = ['namespace', 'name'].map((key) => textAt(object, 'spec', 'claimRef', key));
      const claim =
        textAt(object, 'status', 'phase') === 'Released' ? claims.get(claimKey(namespace, name)) : undefined;
      const made = (claim && volumeOf(claim, view))?.object.metadata.creationTimestamp ?? '';
      return made > (object.metadata.creationTimestamp ?? '') ? [{ namespace, name }] : [];
    });
    return [...Map.groupBy(found, ({ namespace }) => namespace)].map(([namespace, all]) => ({
      id: `replaced ${namespace}`,
      namespace,
      severity: 'warning',
      text: `Claim ${namespace}/${all[0]?.name ?? ''} is on a newer volume, and an older one of it is Released (${counted(all.length, 'such volume')} in ${namespace}). The application may run without its old data.`,
      by: [],
      check: `kubectl get pv | grep ' ${namespace}/'`,
      fix: [
        `see what each disk is, once the cluster is a target: drctl volumes --target NAME --namespace ${namespace}`,
      ],
    }));
  },
};
