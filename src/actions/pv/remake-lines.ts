import type { Match } from '../../inventory/match.ts';
import { OPERATORS } from '../../inventory/operators/index.ts';
import { stuckLines } from '../../inventory/stuck-pods.ts';
import { type PodFacts, stopLine } from '../../inventory/workloads.ts';
import { commandLine } from '../../model/quote.ts';
import { saveLine } from '../../model/retain-line.ts';
import { notedReplicas, REPLICAS_NOTE } from '../members.ts';

/** A set at 0 does not say how many members it had. With the note that drctl writes itself, the run brings back each of them, and starts it again. */
function beforeStop({ claim: { namespace }, set }: Match): string[] {
  if (!set) return [];
  const note = `kubectl -n ${namespace} annotate statefulset/${set.name} --overwrite ${REPLICAS_NOTE}=${set.replicas}`;
  return [
    `if an operator runs StatefulSet ${set.name}, pause that until the claim is back`,
    ...((notedReplicas(set) ?? 0) >= set.replicas ? [] : [`note its members, so that drctl brings all back: ${note}`]),
  ];
}

/** While its pod runs, a deleted claim stays, or is made anew on an empty volume. */
export function stopLines(match: Match): string[] {
  const { claim, users = [], unready = [] } = match;
  const { namespace, name } = claim;
  // by its maker, so that the line is the same for each member of a set
  const userOf = ({ name: pod, owner, ended }: PodFacts): string =>
    owner?.kind === 'StatefulSet' && !ended ? `StatefulSet ${owner.name}` : `pod ${pod}`;
  if (users.length > 0)
    return [
      ...beforeStop(match),
      ...users.map((pod) => `${userOf(pod)} uses the claim; ${stopLine(namespace, pod)}`),
      ...stuckLines(namespace, users, unready),
    ];
  // the claims of a StatefulSet end with the number of their member
  const kind = /-\d+$/.test(name) ? 'statefulset' : 'deployment';
  return [
    `see what uses the claim, under "Used By": kubectl -n ${namespace} describe pvc ${name}`,
    `if something does, stop it, with its name for NAME: kubectl -n ${namespace} scale ${kind} NAME --replicas=0`,
  ];
}

/** For several at once: each volume that is left out costs one more run. One file a volume, so that none is written over. */
export function terminatingLines(matches: readonly Match[]): string[] {
  const volumes = matches.map(({ own }) => own?.pv.name ?? 'NAME');
  const claims = matches.flatMap(({ live }) => (live && !live.terminating ? live.name : []));
  const where = `kubectl -n ${matches[0]?.claim.namespace ?? ''}`;
  const [claim, isGone] =
    matches.length === 1
      ? ['its claim', 'the volume is gone, resume. If the run then misses it, put that file']
      : ['their claims', 'the volumes are gone, resume. If the run then misses them, put these files'];
  return [
    ...volumes.map((name) => `keep its object: ${saveLine(name)}`),
    ...new Set(matches.filter(({ live }) => live).flatMap((one) => [...adoptionLines(one), ...stopLines(one)])),
    ...(claims.length > 0 ? [`then delete ${claim}: ${where} delete pvc ${claims.join(' ')}`] : []),
    'if a finalizer of another program holds a volume, ask its owner to take that off. drctl never does',
    `once ${isGone} among the manifests, abort this run, and start namespace-deleted or cluster-lost again, which make each volume anew. If no other volume is left, skip the step retain`,
  ];
}

/** Claims on each other's disks: each one has to go before another can have its volume. */
export function crossedLines(matches: readonly Match[]): string[] {
  const names = matches.map(({ claim }) => claim.name).join(' ');
  return [
    ...new Set(matches.flatMap((one) => [...adoptionLines(one), ...stopLines(one)])),
    `if each choice is right, then delete these claims, and resume: kubectl -n ${matches[0]?.claim.namespace ?? ''} delete pvc ${names}`,
  ];
}

/** Nobody can change where a PersistentVolume says that it is. It goes only after its claim. */
export function remakeLines(match: Match, condition: string, wrong: string): string[] {
  const { own, live } = match;
  const name = own?.pv.name ?? 'NAME';
  return [
    `${condition}, save the volume: ${saveLine(name)}`,
    ...(live && own?.pv.phase === 'Bound' && live.volumeName === name
      ? [
          ...adoptionLines(match),
          ...stopLines(match),
          `then delete the claim: kubectl -n ${live.namespace} delete pvc ${live.name}`,
        ]
      : []),
    `then correct the ${wrong} in that file and in your manifests, and make the volume again: kubectl delete pv ${name} && kubectl create -f ${name}.yaml`,
  ];
}

/** After a move to another driver, the earlier PersistentVolume may be left on the disk. pv/rebuild makes no second one there. */
export function twinLines({ claim: { dumps, dumpedOn = '', chosen }, candidates }: Match): string[] {
  const dump = dumps?.get(chosen ?? '') ?? dumps?.get(dumpedOn);
  if (dump?.handle === undefined || candidates.some(({ pv }) => pv?.name === dump.name)) return [];
  return candidates.flatMap(({ pv }) =>
    pv && pv.handle === dump.handle && pv.address === dump.address && pv.phase === 'Released'
      ? `the manifests have ${dump.name} on the same disk as ${pv.name}. If ${dump.name} is right, remove the other one, and pv/rebuild makes it: kubectl delete pv ${pv.name}`
      : [],
  );
}

/** What it costs to delete a claim of an operator that takes over claims only while its resource is new (fact 79). */
function adoptionLines({ live }: Match): string[] {
  return OPERATORS.flatMap(({ kind, adoption }) => {
    const name = adoption && live?.labels[adoption.database];
    return name === undefined
      ? []
      : `${kind} ${name} takes a deleted claim back only if it is made anew too, which stops the whole database. Write down its primary first`;
  });
}

/** A StatefulSet that runs takes no other class in its template. The class of a volume that is not Bound can be changed, and its disk stays as it is. */
export function classLines({ claim: { storageClass = '' }, own }: Match): string[] {
  // without a claimRef, any claim of that class could then take it
  if (!own?.pv.claim || own.pv.phase === 'Bound') return [];
  const patch = JSON.stringify({ spec: { storageClassName: storageClass } });
  return [
    `or give the volume the class of the claim: ${commandLine(['kubectl', 'patch', 'pv', own.pv.name, '-p', patch])}`,
  ];
}
