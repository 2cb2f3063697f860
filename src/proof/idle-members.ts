import type { ClaimFacts } from '../inventory/claim.ts';
import { numberAt } from '../inventory/fields.ts';
import { isMadeAfter } from '../inventory/lately.ts';
import { operatorOf } from '../inventory/operators/index.ts';
import { leaveOutLine, LEFT_OUT } from '../inventory/operators/members.ts';
import { ordinalOf, type PodFacts } from '../inventory/workloads.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject } from '../ports/read-world.ts';
import type { Ground } from './ground.ts';
import type { Meant } from './workloads.ts';

type Place = Pick<Ground, 'namespace' | 'claims' | 'mounted'>;

/**
 * The set runs fewer members than there are claims, and does not grow by itself. A scale-down leaves such claims too. So one counts only if a person has
 * `chosen` its volume, or if the manifest does not say how many members there are, and the claim or all members were made again.
 */
export function idleSetFindings(
  set: Meant,
  { namespace, claims }: Place,
  pods: readonly PodFacts[],
  since: string | undefined,
  chosen: readonly string[],
): Finding[] {
  if ((set.namespace ?? namespace) !== namespace) return [];
  const own = pods.filter(({ name }) => stemOf(name) === set.name);
  const stems = new Set(own.flatMap((pod) => pod.claims.filter((claim) => claim.endsWith(`-${pod.name}`))).map(stemOf));
  const last = Math.max(...own.map(({ name }) => ordinalOf(name)));
  const areNew = own.every(({ createdAt }) => isMadeAfter(createdAt, since));
  const idle = claims
    .filter(({ name, phase }) => phase === 'Bound' && stems.has(stemOf(name)) && ordinalOf(name) > last)
    .filter(
      ({ name, createdAt }) =>
        chosen.includes(`${namespace}/${name}`) ||
        (set.replicas === undefined && (areNew || isMadeAfter(createdAt, since))),
    )
    .map(({ name }) => name);
  const [first, ...more] = idle;
  if (first === undefined) return [];
  const replicas = own.length + Math.max(...idle.map(ordinalOf)) - last;
  // the set may only wait for an earlier member, and the command would then take members away. Other findings tell of that
  if (replicas <= (set.replicas ?? 0) || own.some(({ isUnready }) => isUnready)) return [];
  const text = `StatefulSet ${namespace}/${set.name} has no pod for claim ${first}${more.length > 0 ? ` and ${more.length} more` : ''}, and its manifest has ${set.replicas === undefined ? 'no replicas' : `replicas: ${set.replicas}`}. It may lack that data. To start those members: kubectl -n ${namespace} scale statefulset ${set.name} --replicas ${replicas}`;
  return [{ state: 'unseen', text, look: `kubectl get pvc,pods -n ${namespace}` }];
}

/** Undefined for a name that does not end with an ordinal. */
function stemOf(name: string): string | undefined {
  return /^(.+)-\d+$/.exec(name)?.[1];
}

/** Databases that run, but lack members, or do not use claims that came back for them. */
export function idleDatabaseFindings(
  databases: readonly KubeObject[],
  { namespace, claims, mounted }: Place,
  pods: readonly PodFacts[],
  since: string | undefined,
): Finding[] {
  return databases
    .filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace)
    .flatMap((one): Finding[] => {
      const database = { ...one, metadata: { ...one.metadata, namespace } };
      const own = claims.filter(({ name }) => operatorOf(database)?.marksOf(database, name));
      // another finding tells of a database that does not run at all
      if (!own.some(({ name }) => mounted.has(name))) return [];
      // a database that was made again may have given its members other names, beside claims that were never gone
      const isTouched = own.some(({ createdAt }) => isMadeAfter(createdAt, since));
      const back = own.filter(({ phase }) => phase === 'Bound' && isTouched);
      const unused = back.filter(({ name }) => !mounted.has(name));
      return [
        ...unusedClaims(database, unused),
        ...missingMembers(database, own, pods),
        ...leftPrimary(database, unused),
        ...mayRefuseData(database, own, pods),
      ];
    });
}

/** The pods say only that they are not ready. The database of Patroni has a check of its own. */
function mayRefuseData(database: KubeObject, own: readonly ClaimFacts[], pods: readonly PodFacts[]): Finding[] {
  const { ifMadeEarly, patroniConfigOf } = operatorOf(database) ?? {};
  const names = new Set(own.map(({ name }) => name));
  const pod = pods.find(({ isUnready, ended, claims }) => isUnready && !ended && claims.some((one) => names.has(one)));
  if (!pod || ifMadeEarly === undefined || patroniConfigOf) return [];
  const { namespace = '', name } = database.metadata;
  const text = `${database.kind} ${namespace}/${name} has a pod that is not ready. If this ${database.kind} was not made again, look for another cause. If it was: ${ifMadeEarly}`;
  return [{ state: 'bad', text, mayCome: true, look: `kubectl logs -n ${namespace} ${pod.name}` }];
}

/** An operator takes only those claims for which the resource has a member. */
function unusedClaims(database: KubeObject, unused: readonly ClaimFacts[]): Finding[] {
  const { namespace = '', name } = database.metadata;
  const idle = unused
    .filter(({ labels }) => labels[LEFT_OUT] !== 'true')
    // a replica has no data that its primary lacks
    .filter(({ labels }) => !operatorOf(database)?.adoption?.role.some((key) => labels[key] === 'replica'))
    .map((claim) => claim.name);
  if (idle.length === 0) return [];
  const text = `${database.kind} ${namespace}/${name} runs without claim ${idle.join(', ')}. It may lack that data: give it a member for each claim. If that data is not needed: ${leaveOutLine(database, idle)}`;
  return [{ state: 'unseen', text, mayCome: true, look: `kubectl describe pvc -n ${namespace} ${idle.join(' ')}` }];
}

/** A person has left out the member that was named as the primary. */
function leftPrimary(database: KubeObject, unused: readonly ClaimFacts[]): Finding[] {
  const { adoption } = operatorOf(database) ?? {};
  const left = unused.find(
    ({ labels }) => labels[LEFT_OUT] === 'true' && adoption?.role.some((key) => labels[key] === 'primary'),
  );
  if (!left || !adoption) return [];
  const text = `${database.kind} ${left.namespace}/${database.metadata.name} runs without ${adoption.memberOf(left.name)}, which was named as its primary. It lacks what only that member has`;
  return [{ state: 'ok', text, exchanged: text }];
}

/** No StatefulSet counts the pods of such a database. A Job that still fills a claim is no member yet. */
function missingMembers(database: KubeObject, own: readonly ClaimFacts[], pods: readonly PodFacts[]): Finding[] {
  const { adoption, resource = '' } = operatorOf(database) ?? {};
  if (!adoption) return [];
  const members = new Set(own.map((claim) => adoption.memberOf(claim.name)));
  const running = pods.filter((pod) => members.has(pod.name) && !pod.ended && !pod.leaving).length;
  const wanted = numberAt(database, 'spec', adoption.count) ?? 0;
  if (running >= wanted) return [];
  const { namespace = '', name } = database.metadata;
  const [group = ''] = database.apiVersion.split('/');
  const text = `${database.kind} ${namespace}/${name} has pods for ${running} of the ${wanted} ${adoption.count} in its manifest`;
  return [{ state: 'bad', text, mayCome: true, look: `kubectl describe ${resource}.${group} -n ${namespace} ${name}` }];
}
