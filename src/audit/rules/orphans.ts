import { dataOf } from '../../consequences/data.ts';
import { isLeaving } from '../../consequences/thing.ts';
import { counted } from '../../model/counted.ts';
import { commandLine } from '../../model/quote.ts';
import { judged } from '../judged.ts';
import { keepingOf } from '../kept-disks.ts';
import { loosen } from '../mends.ts';
import { isOwnerless } from '../ownerless.ts';
import type { AuditRule } from '../rule.ts';

/**
 * Kubernetes deletes a claim whose owner is gone within seconds, of whatever kind that was. One that is still there is kept by a guard, or by
 * another rule that refuses its deletion, and goes as soon as that ends, also under a pod that uses it again by now.
 */
export const orphans: AuditRule = {
  name: 'orphan',
  finds: 'claims whose owner is gone, and which only a guard still keeps',
  find: (seen) => {
    const claims = seen.view
      .ofKind('', 'PersistentVolumeClaim')
      .filter((claim) => !isLeaving(claim))
      .filter((claim) => isOwnerless(claim, seen.view) && dataOf(claim, seen.view) !== 'none');
    return [...Map.groupBy(claims, ({ object }) => object.metadata.namespace ?? '')].map(([namespace, all]) => {
      const lost = all.filter((claim) => dataOf(claim, seen.view) === 'lost');
      const copies = judged(lost, seen);
      const keeping = keepingOf(all, seen.view);
      const names = all.map(({ object }) => object.metadata.name);
      const [first = ''] = names;
      const disks =
        lost.length === 0 ? 'Their disks stay.' : `${counted(lost.length, 'disk')} would go along. ${copies.text}`;
      return {
        id: `orphan ${namespace}`,
        namespace,
        severity: lost.length > 0 && !copies.isCopied ? 'data' : 'warning',
        text: `The owner of ${counted(all.length, 'claim')} of ${namespace} is gone: ${names.join(', ')}. Only a guard keeps Kubernetes from deleting ${all.length === 1 ? 'it' : 'them'}. Do not remove the guard before this is mended. ${disks}${keeping.doubt}`,
        by: [],
        check: commandLine([
          'kubectl',
          'get',
          'pvc',
          '-n',
          namespace,
          first,
          '-o',
          'jsonpath={.metadata.ownerReferences}',
        ]),
        fix: [...keeping.fix, ...all.map(loosen)],
      };
    });
  },
};
