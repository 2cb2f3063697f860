import { isMadeAfter } from '../inventory/lately.ts';
import { operatorOf } from '../inventory/operators/index.ts';
import { leaveOutLine, LEFT_OUT } from '../inventory/operators/members.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject } from '../ports/read-world.ts';
import type { Ground } from './ground.ts';

/** Claims that came back for a database which runs on other claims. Its operator takes only those for which the resource has a member. */
export function idleMemberFindings(
  databases: readonly KubeObject[],
  { namespace, claims, mounted }: Pick<Ground, 'namespace' | 'claims' | 'mounted'>,
  since: string | undefined,
): Finding[] {
  return databases
    .filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace)
    .flatMap((one): Finding[] => {
      const database = { ...one, metadata: { ...one.metadata, namespace } };
      const own = claims.filter(({ name }) => operatorOf(database)?.marksOf(database, name));
      const idle = own
        .filter(
          ({ phase, createdAt, labels }) =>
            phase === 'Bound' && isMadeAfter(createdAt, since) && labels[LEFT_OUT] !== 'true',
        )
        // a replica has no data that its primary lacks
        .filter(({ labels }) => !operatorOf(database)?.adoption?.role.some((key) => labels[key] === 'replica'))
        .flatMap(({ name }) => (mounted.has(name) ? [] : name));
      // another finding tells of a database that does not run at all
      if (idle.length === 0 || !own.some(({ name }) => mounted.has(name))) return [];
      const text = `${one.kind} ${namespace}/${one.metadata.name} runs without claim ${idle.join(', ')}. It may lack that data: give it a member for each claim. If that data is not needed: ${leaveOutLine(database, idle)}`;
      return [{ state: 'unseen', text, mayCome: true, look: `kubectl describe pvc -n ${namespace} ${idle.join(' ')}` }];
    });
}
