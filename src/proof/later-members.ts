import { HOUR, isMadeAfter } from '../inventory/lately.ts';
import { operatorOf } from '../inventory/operators/index.ts';
import { LEFT_OUT } from '../inventory/operators/members.ts';
import type { PodFacts } from '../inventory/workloads.ts';
import type { Finding } from '../model/proof.ts';
import { commandLine } from '../model/quote.ts';
import { diskOf, type Ground } from './ground.ts';
import type { FromManifests } from './manifests.ts';

type Place = Pick<Ground, 'namespace' | 'claims' | 'volumes' | 'mounted'> & { readonly cloud: Ground['cloud'] };

/**
 * Some operators make a new member at each failover, and leave the old claim. A resource that is made again begins at member 1 (kubegres#141).
 * So this compares claims whose names differ only in a number. It doubts new pods if an unused claim has a later disk than all used ones.
 * The StatefulSets of the manifests, and the operators that drctl knows, have checks of their own.
 */
export function laterMemberFindings(
  { namespace, claims, volumes, mounted, cloud = [] }: Place,
  said: Pick<FromManifests, 'meant' | 'operated' | 'volumes'>,
  pods: readonly PodFacts[],
  since: string | undefined,
): Finding[] {
  const sets = said.meant.filter(({ kind }) => kind === 'StatefulSet');
  const named = new Set(said.meant.flatMap(({ mounts }) => mounts));
  const isKnown = (claim: string): boolean =>
    named.has(claim) ||
    sets.some(({ name }) => claim.replace(/\d+$/, '').endsWith(`-${name}-`)) ||
    said.operated.some((one) => operatorOf(one)?.marksOf(one, claim));
  const [pvs, disks] = [new Map(volumes.map((pv) => [pv.name, pv])), new Map(cloud.map((one) => [one.id, one]))];
  const members = claims.flatMap(({ name, phase, labels, volumeName = '' }) => {
    const pv = pvs.get(volumeName);
    if (!pv || phase !== 'Bound' || labels[LEFT_OUT] === 'true' || !NUMBER.test(name) || isKnown(name)) return [];
    const times = [disks.get(diskOf(pv))?.createTime, said.volumes.get(pv.name)?.createdAt, pv.createdAt];
    const made = Math.min(...times.flatMap((one) => (one === undefined ? [] : Date.parse(one))));
    return { name, made };
  });
  const restarted = new Set(pods.flatMap((pod) => (isMadeAfter(pod.createdAt, since) ? pod.claims : [])));
  return [...Map.groupBy(members, ({ name }) => name.split(NUMBER).join('#')).values()].flatMap((all): Finding[] => {
    const used = all.filter(({ name }) => mounted.has(name));
    const last = used.reduce((latest, { made }) => Math.max(latest, made), -Infinity);
    const later = all.flatMap(({ name, made }) => (!mounted.has(name) && made > last + HOUR ? name : []));
    const [first] = used;
    if (!first || later.length === 0 || !used.every(({ name }) => restarted.has(name))) return [];
    const leave = commandLine(['kubectl', '-n', namespace, 'label', 'pvc', ...later, `${LEFT_OUT}=true`]);
    const text = `A pod of ${namespace} runs on claim ${first.name}, and none on ${later.join(', ')}, which came later. After a failover, the later members have the last data. If they are not needed: ${leave}`;
    return [{ state: 'unseen', text, mayCome: true, look: `kubectl get pvc,pods -n ${namespace}` }];
  });
}

/** A number that is a whole part of a name. */
const NUMBER = /(?<=-)\d+(?=-|$)/;
