import { textAt } from '../../inventory/fields.ts';
import { counted } from '../../model/counted.ts';
import { commandLine } from '../../model/quote.ts';
import { disksIn } from '../disks.ts';
import type { AuditRule } from '../rule.ts';

/**
 * Kubernetes calls a claim Lost when its PersistentVolume is gone. A pod that has the disk mounted goes on, so nobody may have noticed. The disk may
 * still be there, and nothing in the cluster names it.
 */
export const lostClaims: AuditRule = {
  name: 'lost',
  finds: 'claims whose PersistentVolume is gone',
  find: ({ view }) => {
    const lost = disksIn(view).filter(({ object }) => textAt(object, 'status', 'phase') === 'Lost');
    return [...Map.groupBy(lost, ({ object }) => object.metadata.namespace ?? '')].map(([namespace, all]) => ({
      id: `lost ${namespace}`,
      namespace,
      severity: 'data',
      text: `Kubernetes calls ${counted(all.length, 'claim')} of ${namespace} Lost: ${all.map(({ object }) => object.metadata.name).join(', ')}. Such a claim has no PersistentVolume any more, and no new pod can use it. Its disk may still be there. Do not delete the claim, or a pod that still runs on it.`,
      by: [],
      check: commandLine(['kubectl', 'get', 'pvc', '-n', namespace]),
      fix: [
        `find the disk in your storage, by the name of its volume: ${commandLine(['kubectl', 'get', 'pvc', '-n', namespace, '-o', 'wide'])}`,
        `on EC2, with a region in the target, once the cluster is a target: drctl volumes --target NAME --namespace ${namespace}`,
      ],
    }));
  },
};
