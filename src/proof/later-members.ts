import { HOUR, isMadeAfter } from '../inventory/lately.ts';
import { mayBeLaterName } from '../inventory/later-name.ts';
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
    const text = `A pod of ${namespace} runs on claim ${first.name}, and none on ${later.join(', ')}, which came later. After a failover, the later members have the last data. Keep users out until the database runs on those: the guide of its operator says how. Only if they are not needed: ${leave}`;
    return [{ state: 'unseen', text, mayCome: true, look: `kubectl get pvc,pods -n ${namespace}` }];
  });
}

/**
 * Only tags have given a claim its disk, and a claim with a name like it came back on a later disk that no workload mounts. `pv/rebuild` asks
 * about that disk, but only while no manifest has its claim.
 */
export function laterNameFindings(
  { namespace, claims, volumes, mounted, choices, cloud = [] }: Place & Pick<Ground, 'choices'>,
  said: Pick<FromManifests, 'claimNames' | 'dumped'>,
  since: string | undefined,
): Finding[] {
  const [pvs, disks] = [new Map(volumes.map((pv) => [pv.name, pv])), new Map(cloud.map((one) => [one.id, one]))];
  const dumped = new Set(said.dumped.map(({ disk }) => disk));
  const back = claims.flatMap(({ name, labels, volumeName = '' }) => {
    const pv = pvs.get(volumeName);
    const disk = pv && isMadeAfter(pv.createdAt, since) ? disks.get(diskOf(pv)) : undefined;
    return disk && labels[LEFT_OUT] !== 'true' ? { name, volumeName, disk, made: Date.parse(disk.createTime) } : [];
  });
  const idle = back.filter(({ name }) => !mounted.has(name) && !said.claimNames.has(name));
  return back.flatMap(({ name, volumeName, disk, made }): Finding[] => {
    const isChosen = [volumeName, disk.id, disk.snapshotId].includes(choices[`${namespace}/${name}`] ?? '');
    if (!said.claimNames.has(name) || dumped.has(disk.id) || isChosen) return [];
    const later = idle.find((one) => one.made > made + HOUR && mayBeLaterName(name, one.name));
    if (!later) return [];
    const text = `Claim ${namespace}/${name} may have old data: only tags have given it ${disk.id}, and no workload mounts ${later.name}, whose disk is later. If that one has the data, let the workload mount ${later.name}. Otherwise: --choose ${namespace}/${name}=${disk.id}`;
    return [{ state: 'unseen', text, look: `aws ec2 describe-volumes --volume-ids ${disk.id} ${later.disk.id}` }];
  });
}

/** A number that is a whole part of a name. */
const NUMBER = /(?<=-)\d+(?=-|$)/;
