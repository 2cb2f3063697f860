import type { ClaimFacts } from '../inventory/claim.ts';
import { isUnfinished } from '../inventory/disks.ts';
import { isFilled, isRestoredByStep } from '../inventory/file-restores.ts';
import { lateDumpDoubt } from '../inventory/late-dumps.ts';
import { BOUND_BY_CONTROLLER, OF_CLAIM, type PvFacts } from '../inventory/persistent-volume.ts';
import { isFromSource, pickerOf } from '../inventory/new-volumes.ts';
import { unfitText } from '../inventory/placement.ts';
import { isProvisioned } from '../inventory/provisioned.ts';
import { folderDoubt } from '../inventory/node-folders.ts';
import { ownerOf } from '../inventory/match.ts';
import { ec2VolumeIdOf, isOfNode, namesOfVolume } from '../inventory/volume-handle.ts';
import { isMadeForWorkClaim } from '../inventory/work-disks.ts';
import { idleCopies, lossIn, notesOn, ofUnknownAge } from './claim-notes.ts';
import { retainLine } from '../model/retain-line.ts';
import { diskOf, endOf, type Ground, type Indexed, indexOf, isOnUnseenStorage, isYoung } from './ground.ts';
import { RESTORED, restoredFinding } from './restored-claim.ts';
import { afterEarlierVolume } from './late-start.ts';
import { withUnnamed } from './unnamed-cluster.ts';
import { againstNotes } from './against-notes.ts';
import { besideSnapshot } from './other-snapshots.ts';
import { isMadeByStep } from '../inventory/made-by-step.ts';
import type { Finding } from '../model/proof.ts';
import type { CloudVolume } from '../ports/disks.ts';
import { namesAnother, withKnownChoices } from './choices.ts';
import { releasedEarlier } from './released-earlier.ts';
import { newNameText } from './new-name.ts';
import { besideAnother, besideLater, ofAnotherLife } from './other-volumes.ts';

/** Each claim is Bound, to a volume that has its data, and no volume of the disaster is left without its claim. */
export function claimFindings(ground: Ground): Finding[] {
  const { claims, namespace } = ground;
  const indexed = withKnownChoices(indexOf(ground));
  // one that no pod wants yet is made its volume once one does
  const used = claims.filter((one) => one.phase !== 'Pending' || isWanted(one, indexed));
  const found = used.map((claim) => withUnnamed(findingOf(claim, indexed), claim, indexed));
  const good = found.filter(({ state }) => state === 'ok');
  const restored = good.filter(({ text }) => text === RESTORED).length;
  const cloned = good.filter(({ text }) => text === CLONED).length;
  const empty = good.filter(({ text }) => text === EMPTY).length;
  const onOld = used.filter((_, at) => found[at]?.text === OLD);
  const [unknown, copies] = [ofUnknownAge(onOld, indexed).length, idleCopies(onOld, indexed).length];
  const others = [
    ...(copies > 0 ? [`${copies} on disks that were once made from snapshots`] : []),
    ...(unknown > 0 ? [`${unknown} on volumes of unknown age, which a person has chosen`] : []),
    ...(restored > 0 ? [`${restored} restored from a backup`] : []),
    ...(cloned > 0 ? [`${cloned} on clones, which a person has chosen`] : []),
    ...(empty > 0 ? [`${empty} on new, empty volumes, because a person gave up what was on the old ones`] : []),
  ];
  const old = good.length - restored - cloned - empty - unknown - copies;
  const how = others.length === 0 ? ' on their old volumes' : `: ${[`${old} on old volumes`, ...others].join(', ')}`;
  const unproven = used.filter(({ phase }) => phase === 'Bound').length - good.length;
  const doubted =
    unproven > 0 ? `; of the others, ${unproven} ${unproven === 1 ? 'is' : 'are'} Bound, but not proven` : '';
  const text = `${good.length} of ${used.length} claims of ${namespace} are Bound${how}${doubted}${notesOn(used, indexed)}`;
  return [
    ...found.filter((one) => one.state !== 'ok'),
    ...besideData(used, found, indexed),
    ...withoutVolume(claims, indexed),
    ...leftWaiting(claims, indexed),
    ...stillReserved(claims, indexed),
    ...(good.length > 0 ? [{ state: 'ok' as const, text, ...lossIn(used, indexed) }] : []),
    ...releasedEarlier(claims, indexed),
  ];
}

/** A pod works on a claim that began empty, and an old volume came back that none uses: an operator has given its members other names. */
function besideData(claims: readonly ClaimFacts[], found: readonly Finding[], at: Indexed): Finding[] {
  const saying = (text: string): ClaimFacts[] => claims.filter((_, index) => found[index]?.text === text);
  const empty = saying(EMPTY).find(({ name }) => at.mounted.has(name));
  const idle = saying(OLD).find(({ name, createdAt = '' }) => !at.mounted.has(name) && isYoung(createdAt, at));
  if (!empty || !idle) return [];
  const text = `A pod runs on claim ${empty.namespace}/${empty.name}, which began empty, and no pod uses ${idle.name}, which has old data`;
  return [{ state: 'bad', text, look: `kubectl describe pvc -n ${idle.namespace} ${empty.name} ${idle.name}` }];
}

function isWanted({ name, volumeName }: ClaimFacts, { mounted, waiting }: Indexed): boolean {
  return volumeName !== undefined || mounted.has(name) || waiting.has(name);
}

/** A claim that was Pending before the disaster had no data. Of one that was made again, nothing tells that. */
function withoutVolume(claims: readonly ClaimFacts[], at: Indexed): Finding[] {
  return claims
    .filter((one) => one.phase === 'Pending' && !isWanted(one, at))
    .filter((one) => isYoung(one.createdAt ?? '', at) && !beganEmpty(one, at))
    .map(({ namespace, name, dataSource }) => ({
      state: 'unseen',
      text:
        dataSource === undefined
          ? `Claim ${namespace}/${name} is new, and has no volume. If it had data before the disaster, that is missing: drctl volumes --namespace ${namespace}`
          : `Claim ${namespace}/${name} has no volume yet. It is to be made from ${dataSource}, and may wait for its first pod: start its workload`,
      look: `kubectl describe pvc -n ${namespace} ${name}`,
    }));
}

const OLD = 'old';
const EMPTY = 'empty';
const CLONED = 'cloned';

function findingOf(claim: ClaimFacts, at: Indexed): Finding {
  const name = `${claim.namespace}/${claim.name}`;
  const look = `kubectl describe pvc -n ${claim.namespace} ${claim.name}`;
  if (claim.phase === 'Lost' && !claim.terminating) {
    const text = `Claim ${name} is Lost: its PersistentVolume is gone, or is no longer bound to it. If nothing needs this claim any more, run keep-volumes first, so that no disk goes with it. Then: kubectl -n ${claim.namespace} delete pvc ${claim.name}`;
    return { state: 'bad', text, mayCome: true, look };
  }
  if (claim.phase !== 'Bound' || claim.terminating) {
    const text = `Claim ${name} is ${claim.terminating ? 'being deleted' : claim.phase}`;
    return { state: 'bad', text, mayCome: true, look };
  }
  const pv = at.pvs.get(claim.volumeName ?? '');
  if (pv?.claim?.uid !== claim.uid)
    return {
      state: 'bad',
      text: `Claim ${name} names ${claim.volumeName ?? 'no volume'}, which is not bound to it`,
      look,
    };
  if (pv.terminating && pv.policy === 'Delete') {
    const text = `${pv.name} of claim ${name} is being deleted: unless its policy becomes Retain, its disk goes with the claim`;
    return { state: 'bad', text, look: `kubectl get pv ${pv.name} -o yaml` };
  }
  const twin = at.twins.get(name);
  if (twin) {
    const text = `The disk of claim ${name} can be DELETED: ${twin.name} is on it too, and has policy ${twin.policy}. Keep it: ${retainLine(twin.name)}`;
    return { state: 'bad', text, look: `kubectl describe pv ${twin.name}` };
  }
  const id = ec2VolumeIdOf(pv.handle);
  const choice = at.choices[name];
  if (choice !== undefined && namesAnother(choice, pv, at))
    return {
      state: 'bad',
      text: `Claim ${name} is on ${pv.name}, and not on ${choice}, which a person has chosen for it`,
      look,
    };
  const picked = onFreeVolume(claim, pv, at);
  if (picked) return picked;
  const found = at.disks && id !== undefined ? byDisk(claim, pv, at.disks.get(id), at) : byAge(claim, pv, at);
  const other = found.text === OLD ? (besideAnother(claim, pv, at) ?? onOtherNode(claim, pv, at)) : undefined;
  if (other || found.state !== 'ok') return other ?? found;
  const disk = at.disks?.get(id ?? '');
  if (![OLD, RESTORED].includes(found.text)) return withoutNode(claim, pv, disk, at) ?? found;
  const later = found.text === OLD ? (besideLater(claim, pv, at) ?? afterEarlierVolume(claim, pv, at)) : undefined;
  return (
    ofAnotherLife(claim, pv, at) ??
    later ??
    (disk && (besideSnapshot(claim, disk, at) ?? againstNotes(claim, disk, at))) ??
    withoutNode(claim, pv, disk, at) ??
    found
  );
}

/** It comes after all doubts about the data: a person may well accept this one. A pod that waits for a node says so itself. */
function withoutNode(claim: ClaimFacts, pv: PvFacts, disk: CloudVolume | undefined, at: Indexed): Finding | undefined {
  const unfit = at.mounted.has(claim.name) ? undefined : unfitText(pv, at.nodes, disk?.zone);
  if (unfit === undefined) return undefined;
  const text = `No pod can use claim ${claim.namespace}/${claim.name} now: ${unfit}`;
  const look = `kubectl get pv ${pv.name} -o yaml`;
  // a new node does not have the folders of an old one
  if (isOfNode(pv.driver)) return { state: 'bad', text, look };
  return { state: 'unseen', text: `${text}. That is fine only if an autoscaler makes such a node for its pod`, look };
}

/** An old volume is not the claim's own only because the two are bound now. */
function onFreeVolume(claim: ClaimFacts, pv: PvFacts, at: Indexed): Finding | undefined {
  const name = `${claim.namespace}/${claim.name}`;
  const said = at.paired.get(name);
  const picker = pickerOf(claim, { pv, cloud: at.disks?.get(diskOf(pv)) }, at.since);
  // a dump without its times may be of after the disaster, and only repeat what Kubernetes has picked
  const isNamed = picker === 'somebody' && said === pv.name;
  if (!picker || !isYoung(claim.createdAt ?? '', at) || isNamed || at.chosen.has(name)) return undefined;
  const told =
    said === undefined || said === pv.name ? 'Nothing says whose data is on it' : `The manifests say ${said}`;
  const text = `Claim ${name} was made after the disaster, and ${picker} gave it ${pv.name}, a volume that was free. ${told}. Look into it. If it is right: --choose ${name}=${pv.name}`;
  return { state: 'unseen', text, look: `kubectl get pv ${pv.name} -o yaml` };
}

function onOtherNode({ namespace, name }: ClaimFacts, pv: PvFacts, at: Indexed): Finding | undefined {
  const doubt = folderDoubt(pv, at.nodes, at.since);
  if (doubt === undefined || at.chosen.has(`${namespace}/${name}`)) return undefined;
  const text = `${doubt}. If the pod has the data: --choose ${namespace}/${name}=${pv.name}`;
  return { state: 'unseen', text, look: `kubectl get pods -n ${namespace} -o wide` };
}

/** EC2 says whether the disk is there, when it was made, and from what. */
function byDisk(claim: ClaimFacts, pv: PvFacts, disk: CloudVolume | undefined, at: Indexed): Finding {
  const id = ec2VolumeIdOf(pv.handle) ?? '';
  const name = `${claim.namespace}/${claim.name}`;
  const look = `aws ec2 describe-volumes --volume-ids ${id}`;
  if (!disk || disk.state === 'deleting' || disk.state === 'deleted')
    return { state: 'bad', text: `EC2 has no volume ${id}, which claim ${name} needs`, look };
  if (isUnfinished(disk)) {
    const text = `Volume ${id} of claim ${name} is in state ${disk.state}: no pod can use it`;
    return { state: 'bad', text, look, ...(disk.state === 'creating' && { mayCome: true }) };
  }
  const owner = isMadeForWorkClaim(disk) ? undefined : ownerOf(disk);
  if (owner !== undefined && !isOwnName(owner, name, at))
    return { state: 'bad', text: `Claim ${name} is on volume ${id}, which was made for claim ${owner}`, look };
  // a disk that moved here long before the disaster has this cluster's data
  const isFreshRestore = isRestoredByStep(claim) && isYoung(disk.createTime, at);
  if (at.foreign.has(id) && isYoung(pv.createdAt ?? '', at) && !isFreshRestore && !at.chosen.has(name)) {
    const clusters = disk.clusters.length > 0 ? disk.clusters : (at.sources.get(id)?.clusters ?? []);
    const text = `Claim ${name} is on volume ${id}, which has data of cluster ${clusters.join(' and ')}. If that is right: --choose ${name}=${id}`;
    return { state: 'bad', text, look };
  }
  const copies = at.successors.get(id);
  if (copies && !at.chosen.has(name)) {
    const choices = [...copies, id].map((one) => `--choose ${name}=${one}`).join(', or ');
    const text = `Claim ${name} is on volume ${id}. Somebody copied its data to ${copies.join(' and ')} before the disaster: if the claim was moved to a copy, the newer data is there. Say which is right: ${choices}`;
    return { state: 'unseen', text, look: `${look} ${copies.join(' ')}` };
  }
  const source = at.sources.get(disk.id)?.claim;
  // what it was made from long ago is not what it has now
  if (source !== undefined && !isOwnName(source, name, at) && isYoung(disk.createTime, at)) {
    const text = `Claim ${name} is on volume ${id}, made from ${disk.snapshotId ?? 'a snapshot'}, which was taken of the volume of claim ${source}`;
    return { state: 'bad', text, look: `aws ec2 describe-snapshots --snapshot-ids ${disk.snapshotId ?? ''}` };
  }
  const astray = astrayOf(pv, disk, at);
  if (astray !== undefined)
    return { state: 'bad', text: `Claim ${name}: ${astray}`, look: `kubectl get pv ${pv.name} -o yaml` };
  if (!isYoung(disk.createTime, at)) return { state: 'ok', text: OLD };
  const isCopy = disk.snapshotId !== undefined && !at.copies.has(disk.id);
  const isTied = [source, owner, claim.restoredBy].some((one) => one !== undefined) || at.chosen.has(name);
  if (isCopy && !isTied && !at.waiting.has(claim.name)) {
    const text = `Claim ${name} is on volume ${id}, made from ${disk.snapshotId ?? ''}. Nothing says that this is a snapshot of this claim. Look into it. If it is right: --choose ${name}=${id}`;
    return { state: 'unseen', text, look: `aws ec2 describe-snapshots --snapshot-ids ${disk.snapshotId ?? ''}` };
  }
  // a step that made the disk has seen its snapshot, and a restore by Velero is judged by its backup
  const isKnown = at.sources.has(id) || isMadeByStep(disk) || claim.restoredBy !== undefined || at.chosen.has(name);
  if (isCopy && !isKnown && !at.waiting.has(claim.name)) {
    const text = `Claim ${name} is on volume ${id}, made from ${disk.snapshotId ?? ''}, which is gone or belongs to another account. So nothing tells how old its data is, and it may be empty. If it is right: --choose ${name}=${id}`;
    return { state: 'unseen', text, look };
  }
  if (disk.clonedFrom !== undefined) {
    if (at.chosen.has(name)) return { state: 'ok', text: CLONED };
    const text = `Claim ${name} is on volume ${id}, a clone of ${disk.clonedFrom} made at ${disk.createTime}. If that had its data: --choose ${name}=${id}`;
    return { state: 'unseen', text, look };
  }
  if (isCopy || isFilled(claim, at.files, disk.createTime)) return restoredFinding(claim, at);
  if (beganEmpty(claim, at)) return { state: 'ok', text: EMPTY };
  if (at.since === undefined) return withoutTime(claim, id, disk.createTime, at);
  const own = at.waiting.get(claim.name);
  const offer = own
    ? `, and its own ${own.name} waits for it. To take that one: --choose ${name}=${own.name}`
    : unusedText(claim, at);
  const instead = namesOfVolume(pv).includes(at.choices[name] ?? '') ? chosenText(own) : offer;
  const unfilled =
    claim.restoredBy === undefined ? '' : ` (nothing shows that restore ${claim.restoredBy} has filled it)`;
  const from =
    disk.snapshotId === undefined
      ? 'as a new, empty disk'
      : `from ${disk.snapshotId} (a late snapshot, which may be of an empty disk)`;
  const text = `Claim ${name} is on volume ${id}, which was made ${from} at ${disk.createTime}, after the disaster began${unfilled}${instead}`;
  return { state: 'bad', text, look };
}

/** A choice does not prove that old data is back. Only the person's word, with its reason, ends such a run. */
function chosenText(old: PvFacts | undefined): string {
  const kept = old ? ` Its old volume ${old.name} is not used.` : '';
  return `. You chose this volume.${kept} If you still want that, answer "accept" to the question of this run`;
}

/** An upgrade may give a claim another name. The earlier claim then stays Bound, with the data, and no pod uses it. */
function unusedText({ namespace, name }: ClaimFacts, at: Indexed): string {
  const offers = (at.unused.get(endOf(name)) ?? [])
    .slice(0, 3)
    .map(
      (one) =>
        `. No pod uses the older claim ${one.name}. If that was its name before: --choose ${namespace}/${name}=${one.volumeName ?? ''}`,
    );
  return offers.join('');
}

/** Whether data of the claim `other` is right for the claim `name`: it is that one, it was called so, or a person has chosen its volume. */
function isOwnName(other: string, name: string, { chosen, choices }: Indexed): boolean {
  return other === name || choices[name] === `${OF_CLAIM}${other}` || chosen.has(name);
}

function beganEmpty({ namespace, name }: ClaimFacts, { givenUp, waiting }: Indexed): boolean {
  return givenUp.has(`${namespace}/${name}`) && !waiting.has(name);
}

/** EBS attaches in its own zone only: a pod on it has to be put there, and there has to be a node (fact 16). */
function astrayOf(pv: PvFacts, { id, zone }: CloudVolume, { zones, hasOldLabels }: Indexed): string | undefined {
  if (zones.size > 0 && !zones.has(zone))
    return `its volume ${id} is in zone ${zone}, where no node is: no pod can use it`;
  if (pv.zone !== undefined && pv.zone !== zone)
    return `${pv.name} says zone ${pv.zone}, and its volume ${id} is in ${zone}: no pod can use it`;
  if (pv.unsaidZone?.affinity)
    return hasOldLabels ? undefined : `${pv.name} names its zone by a label that no node has: no pod can use it`;
  return pv.unsaidZone && zones.size > 1
    ? `${pv.name} does not say that its volume is in zone ${zone}: a pod may start in another one, and wait there`
    : undefined;
}

/** A claim that is younger than its volume was pointed at it: that volume was not made for it. */
function withoutTime(claim: ClaimFacts, id: string, madeAt: string, { pvs }: Indexed): Finding {
  const pv = pvs.get(claim.volumeName ?? '');
  if (Date.parse(pv?.createdAt ?? '') < Date.parse(claim.createdAt ?? '')) return { state: 'ok', text: OLD };
  const name = `${claim.namespace}/${claim.name}`;
  const text = `Volume ${id} of claim ${name} was made at ${madeAt}, and may be new and empty. Nobody said when the disaster began (--incident-start)`;
  return { state: 'unseen', text };
}

function byAge(claim: ClaimFacts, pv: PvFacts, at: Indexed): Finding {
  const { createdAt = '' } = pv;
  if (createdAt !== '' && !isYoung(createdAt, at)) return { state: 'ok', text: OLD };
  if (beganEmpty(claim, at)) return { state: 'ok', text: EMPTY };
  // a backup of objects alone brings the claim back, and a provisioner gives it an empty volume
  const hasData = !isProvisioned(pv) || isFromSource(claim, pv) || isFilled(claim, at.files, createdAt);
  if (claim.restoredBy !== undefined && hasData && !isOnUnseenStorage(claim, pv, at)) return restoredFinding(claim, at);
  // Kubernetes marks each claim that it has given a volume itself, a new one or one that was free
  const isPointed = claim.annotations[BOUND_BY_CONTROLLER] === undefined;
  const name = `${claim.namespace}/${claim.name}`;
  // the kubelet makes a folder that is not there, and a new machine may have the name of the old one: a ready pod shows nothing
  if (isOfNode(pv.driver) && !at.chosen.has(name) && !at.before.get(claim.name)?.map(diskOf).includes(diskOf(pv))) {
    const text = `${pv.name} of claim ${name} is new, and is a folder of ${pv.node === undefined ? 'a node' : `node ${pv.node}`}. Nobody has looked whether the data is in it. If it is: --choose ${name}=${pv.name}`;
    return { state: 'unseen', text, look: `kubectl describe pv ${pv.name}` };
  }
  const dump = at.chosen.has(name) ? undefined : at.dumps.get(pv.name);
  const late = dump && lateDumpDoubt(dump, at.since);
  if (late !== undefined) {
    const text = `The volume of claim ${name} is in doubt: ${late}. If it is right: --choose ${name}=${pv.name}`;
    return { state: 'unseen', text, look: `kubectl describe pv ${pv.name}` };
  }
  // it also marks a claim that waited until its own volume was made again
  const isOwn = (isPointed || at.dumped.get(claim.name) === diskOf(pv)) && !at.byHand.has(pv.name);
  if (!isProvisioned(pv) && (at.chosen.has(name) || (isOwn && at.mounted.has(claim.name))))
    return { state: 'ok', text: OLD };
  // a claim binds to any PersistentVolume object: only a pod that mounts it shows that its disk is there
  if (!isProvisioned(pv) && isOwn) {
    const text = `Nobody has seen the disk of claim ${name}: its PersistentVolume was made again, no pod uses it, and no cloud was asked. If the disk is there: --choose ${name}=${pv.name}`;
    return { state: 'unseen', text, look: `kubectl describe pv ${pv.name}` };
  }
  const choose = isProvisioned(pv) ? '' : `. If it has the data: --choose ${name}=${pv.name}`;
  const text = `${pv.name} of claim ${name} was made at ${createdAt || 'an unknown time'}, and may be new and empty. No cloud was asked about its disk${choose}`;
  return { state: 'unseen', text };
}

/** Released by the disaster, and their claims were not made again. */
function leftWaiting(claims: readonly ClaimFacts[], { namespace, waiting, pvs }: Indexed): Finding[] {
  const names = new Set(claims.map(({ name }) => name));
  return [...waiting]
    .filter(([name]) => !names.has(name))
    .map(([name, pv], at) => ({
      state: 'bad',
      // each comparison goes over all claims, and there may be thousands
      text: `${pv.name} waits for claim ${namespace}/${name}, which is not there. ${at < 20 ? newNameText(name, pv, claims, { pvs, waiting }) : ''}To have it made: --choose ${namespace}/${name}=${pv.name}`,
      look: `kubectl describe pv ${pv.name}`,
    }));
}

/** Kubernetes binds a new claim to the volume that is reserved for its name. After a corrected choice, that volume may hold the data of another application. */
function stillReserved(claims: readonly ClaimFacts[], { namespace, pvs }: Indexed): Finding[] {
  const volumeOf = new Map(claims.filter(({ phase }) => phase === 'Bound').map((one) => [one.name, one.volumeName]));
  return [...pvs.values()]
    .filter(({ phase, claim }) => phase === 'Available' && claim?.namespace === namespace)
    .filter(({ name, claim }) => (volumeOf.get(claim?.name ?? '') ?? name) !== name)
    .map(({ name, claim, policy, isFreed, restoredFrom }) => ({
      state: 'bad',
      text: `${name} is ${isFreed ? 'free, and was made' : 'still reserved'} for claim ${namespace}/${claim?.name ?? ''}, which is on another volume. ${isFreed ? 'Any new claim may take this one, and write to it' : 'If that claim is made again, it writes to this one'}. ${restoredFrom === undefined ? 'Delete' : `It is from backup ${restoredFrom}, and may have the data that the claim lacks. Only if it is not needed, delete`} the PersistentVolume; its disk stays: ${policy === 'Retain' ? '' : `${retainLine(name)} && `}kubectl delete pv ${name}`,
      look: `kubectl describe pv ${name}`,
    }));
}
