import { clusterNote } from '../inventory/cluster-note.ts';
import type { ClaimFacts } from '../inventory/claim.ts';
import { wordsShared } from '../inventory/member-names.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { diskKeysOf } from '../inventory/same-disk.ts';
import { isRestoredByStep } from '../inventory/file-restores.ts';
import { HOUR, SECOND } from '../inventory/lately.ts';
import { isProvisioned } from '../inventory/provisioned.ts';
import { folderDoubt } from '../inventory/node-folders.ts';
import { OF_CLAIM } from '../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import { isMadeForWorkClaim } from '../inventory/work-disks.ts';
import { counted } from '../model/counted.ts';
import { REBOUND } from '../model/hold-mark.ts';
import { isMadeByStep } from '../inventory/made-by-step.ts';
import { OWNER_TAGS, STEP_TAG } from '../model/owner-tags.ts';
import type { Finding } from '../model/proof.ts';
import type { VolumeBefore } from '../model/volume-before.ts';
import type { CloudVolume } from '../ports/disks.ts';
import { backupEndOf, diskOf, type Indexed, isSince, isOnUnseenStorage, isYoung } from './ground.ts';
import { untilText } from './volumes-before.ts';

/** What to know of claims that are as they should be: nothing here keeps a run from being called recovered. */
export function notesOn(claims: readonly ClaimFacts[], at: Indexed): string {
  // the step that had Velero restore says how old its backup is
  const ageOfOthers: typeof asOf = (all) =>
    asOf(
      all.filter((one) => !isRestoredByStep(one)),
      at,
    );
  return [
    chosenInstead,
    onIdleCopy,
    ofOtherClaims,
    onTerminating,
    withoutPod,
    ageOfOthers,
    byTagsAlone,
    byHandAlone,
    byNameAlone,
    madeShortlyBefore,
    onSomeNode,
  ]
    .map((note) => note(claims, at))
    .join('');
}

/** Claims on chosen volumes of which no cloud, no dump and no older PersistentVolume shows that they were there before the disaster. */
export function ofUnknownAge(claims: readonly ClaimFacts[], at: Indexed): ClaimFacts[] {
  const dumps = [...at.dumps.values()].filter(({ createdAt }) => createdAt !== undefined && !isYoung(createdAt, at));
  const old = new Set([...dumps, ...[...at.before.values()].flat()].map(diskOf));
  const isOld = (pv: PvFacts, claim: string): boolean =>
    old.has(diskOf(pv)) || (old.has(at.dumped.get(claim) ?? '') && isOnDumpedDisk(claim, pv, at));
  return claims.filter(({ namespace, name, volumeName = '' }) => {
    const pv = at.chosen.has(`${namespace}/${name}`) ? at.pvs.get(volumeName) : undefined;
    return pv && isYoung(pv.createdAt ?? '', at) && !at.disks?.has(diskOf(pv)) && !isOld(pv, name);
  });
}

/** A person may have chosen such a volume for another reason, and was then not asked about its node. */
function onSomeNode(claims: readonly ClaimFacts[], { chosen, pvs, nodes, since }: Indexed): string {
  const [first, ...more] = claims.filter(({ namespace, name, volumeName = '' }) => {
    const pv = pvs.get(volumeName);
    return pv && chosen.has(`${namespace}/${name}`) && folderDoubt(pv, nodes, since) !== undefined;
  });
  const others = more.length > 0 ? ` and ${more.length} more` : '';
  return first ? `; drctl has not seen which node has the folder with the data of ${first.name}${others}` : '';
}

/** Two ids may have been swapped. The tags of the provisioner still tell, also after `ebs/note-claim`. Of a copy, `chosenInstead` tells. */
function ofOtherClaims(claims: readonly ClaimFacts[], { chosen, pvs, disks }: Indexed): string {
  const given = claims.flatMap(({ namespace, name, volumeName = '' }) => {
    const pv = chosen.has(`${namespace}/${name}`) ? pvs.get(volumeName) : undefined;
    const disk = pv && disks?.get(diskOf(pv));
    if (!disk || disk.snapshotId !== undefined || isMadeForWorkClaim(disk)) return [];
    const [place = namespace, owner = name] = [disk.tags[OWNER_TAGS.namespace], disk.tags[OWNER_TAGS.name]];
    return place === namespace && owner === name
      ? []
      : {
          text: `a person gave ${name} a disk that was made for claim ${place}/${owner}`,
          alike: place === namespace ? wordsShared(name, owner) : 0,
        };
  });
  // the pair that is least alike is most likely a mistake
  const [first, ...more] = given.toSorted((a, b) => a.alike - b.alike);
  return first === undefined ? '' : `; ${first.text}${more.length > 0 ? ` (and ${more.length} more like it)` : ''}`;
}

/** With policy Delete this is a finding of its own. */
function onTerminating(claims: readonly ClaimFacts[], { pvs }: Indexed): string {
  const [first, ...more] = claims.filter(({ volumeName = '' }) => pvs.get(volumeName)?.terminating);
  const others = more.length > 0 ? ` (and ${more.length} more)` : '';
  return first ? `; the PersistentVolume of ${first.name}${others} is Terminating, and goes when its claim does` : '';
}

/** They may be of members that a set had once, or of some that it should have and nobody has started. */
function withoutPod(claims: readonly ClaimFacts[], { mounted }: Indexed): string {
  const idle = claims.filter(({ name }) => !mounted.has(name)).map(({ name }) => name);
  if (idle.length === 0) return '';
  if (idle.length === claims.length) return `; no pod uses ${idle.length === 1 ? 'it' : 'them'}`;
  return `; no pod uses ${idle.slice(0, 3).join(', ')}${idle.length > 3 ? ` and ${idle.length - 3} more` : ''}`;
}

/** The same as a loss. What a step of this run has restored, that step tells, and `lost` only repeats it. */
export function lossIn(claims: readonly ClaimFacts[], at: Indexed): Pick<Finding, 'lost' | 'exchanged'> {
  const isOfStep = (claim: ClaimFacts): boolean => {
    const pv = at.pvs.get(claim.volumeName ?? '');
    const disk = at.disks?.get(ec2VolumeIdOf(pv?.handle) ?? '');
    const isOfEarlierRun = Date.parse(disk?.createTime ?? pv?.createdAt ?? '') < Date.parse(at.began ?? '');
    // the step knows only the time of the last snapshot
    if (at.sources.get(disk?.id ?? '')?.isIndirect) return false;
    return !isOfEarlierRun && (isRestoredByStep(claim) || (disk !== undefined && isMadeByStep(disk)));
  };
  const others = claims.filter((one) => !isOfStep(one));
  const notes = [
    `${chosenInstead(claims, at)}${onIdleCopy(claims, at)}${asOf(others, at)}`,
    asOf(claims.filter(isOfStep), at),
  ];
  const [exchanged = '', lost = ''] = notes.map((note) => note.replace(/^; /, ''));
  return { ...(lost !== '' && { lost }), ...(exchanged !== '' && { exchanged }) };
}

/** A person may choose any disk. That does not make its data the claim's own. Of one that is made from a snapshot since, `asOf` tells. */
function chosenInstead(claims: readonly ClaimFacts[], at: Indexed): string {
  const notes = claims
    .filter(({ namespace, name }) => at.chosen.has(`${namespace}/${name}`))
    .flatMap(({ namespace, name, volumeName }) => {
      const pv = at.pvs.get(volumeName ?? '');
      const disk = pv && at.disks?.get(diskOf(pv));
      const had = at.before.get(name) ?? [];
      const earlier = had.map(diskOf);
      // it had the other disks only before or after the incident start, and is back on one that was made for it
      const isOwn = disk?.madeFor.namespace === namespace && disk.madeFor.name === name;
      const isBack =
        isOwn && had.length > 0 && had.every(({ isBoundSince, leftAt }) => isBoundSince ?? leftAt !== undefined);
      if (!pv) return [];
      if ((isBack && !at.foreign.has(disk.id)) || earlier.includes(diskOf(pv)))
        return had.filter((one) => ![diskOf(pv), at.sources.get(diskOf(pv))?.disk].includes(diskOf(one))).map(leftNote);
      if (disk?.snapshotId !== undefined)
        return isYoung(disk.createTime, at)
          ? borrowedNote(`${namespace}/${name}`, disk, at)
          : oldCopyNote(name, disk, at);
      const known = [...earlier, at.dumped.get(name), ...(at.bare.get(name) ?? []).map((one) => one.disk.id)];
      if (disk?.clonedFrom !== undefined && !known.includes(disk.clonedFrom))
        return `; claim ${name} may not have its own data: a person has chosen ${disk.id}, a clone of ${disk.clonedFrom}, which drctl does not know as a disk of this claim`;
      if (earlier.length === 0 && !at.foreign.has(diskOf(pv))) return disk ? [] : dumpedNote(name, pv, at);
      // somebody may have written the name of this claim into that PersistentVolume since
      const madeFor = earlier.map((id) => at.disks?.get(id)?.madeFor.name ?? name);
      if (isOwn && madeFor.length > 0 && !madeFor.includes(name))
        return `; claim ${name} is on the disk that was made for it. Earlier, a PersistentVolume gave the claim ${earlier.join(' and ')}, the disk of ${madeFor.join(' and ')}. If the claim wrote there, that data is not on its disk now`;
      const own =
        earlier.length === 0 ? 'its own data' : `the data of ${earlier.join(' or ')}, its volume ${untilText(had)}`;
      // only EC2 tells whether a disk is a copy of another
      return `; claim ${name} ${disk ? 'does' : 'may'} not have ${own}: a person has chosen ${diskOf(pv)}${clusterNote(disk)}`;
    });
  return `${notes.slice(0, 3).join('')}${notes.length > 3 ? `; the same holds for ${notes.length - 3} more` : ''}`;
}

/** A restore may leave a volume that is reserved for the claim which it copied. The run has then seen it Available, or Bound only since the incident start. */
export function idleCopies(claims: readonly ClaimFacts[], at: Indexed): { name: string; disk: CloudVolume }[] {
  return claims.flatMap(({ namespace, name, volumeName = '', annotations }) => {
    const pv = REBOUND in annotations && !at.chosen.has(`${namespace}/${name}`) ? at.pvs.get(volumeName) : undefined;
    const disk = pv && at.disks?.get(diskOf(pv));
    if (disk?.snapshotId === undefined || isYoung(pv?.createdAt ?? '', at) || isYoung(disk.createTime, at)) return [];
    const wasUsed = at.before
      .get(name)
      ?.some((one) => diskOf(one) === disk.id && one.times?.phase !== 'Available' && !one.isBoundSince);
    return wasUsed ? [] : { name, disk };
  });
}

function onIdleCopy(claims: readonly ClaimFacts[], at: Indexed): string {
  const [first, ...more] = idleCopies(claims, at);
  if (!first) return '';
  const { name, disk } = first;
  const taken = (at.sources.get(disk.id)?.taken ?? disk.createTime).slice(0, 16);
  const others = more.length > 0 ? ` (and ${more.length} more like it)` : '';
  return `; claim ${name} is on ${disk.id}, a copy from a snapshot. Unless it ran on that copy before, what it wrote after ${taken}Z is lost${others}`;
}

/** The dump may name the disk by the in-tree plug-in, and the volume by the CSI driver. Only the whole dump has the zone. */
function isOnDumpedDisk(claim: string, pv: PvFacts, { dumped, dumps }: Indexed): boolean {
  const dump = [...dumps.values()].find((one) => diskOf(one) === dumped.get(claim));
  if (!dump) return false;
  const keyOf = diskKeysOf([pv, dump]);
  return keyOf(pv) !== undefined && keyOf(pv) === keyOf(dump);
}

/** Without a cloud, nothing tells whether the chosen volume is a copy of the dumped one, or of what time. */
function dumpedNote(claim: string, pv: PvFacts, at: Indexed): string[] {
  const chosen = diskOf(pv);
  const was = at.dumped.get(claim) ?? chosen;
  return was === chosen || isOnDumpedDisk(claim, pv, at)
    ? []
    : [`; claim ${claim} may not have the data of ${was}, its volume in the manifests: a person has chosen ${chosen}`];
}

/** The claim was on another disk for a while, and its pod may have written there. */
function leftNote(one: VolumeBefore): string {
  // a volume is Available before its first claim, and also once somebody has freed it
  if (one.times?.phase === 'Available')
    return `; ${diskOf(one)} was also reserved for claim ${one.claim}: if the claim ever wrote there, that is not copied back`;
  return `; claim ${one.claim} was ${one.isBoundSince ? `on ${diskOf(one)} when this run began` : `also on ${diskOf(one)}`}: what it wrote there is not copied back`;
}

/** The snapshot may be of a copy on which a test ran. Its time then says nothing about the data of this claim. */
function borrowedNote(claim: string, { id, snapshotId = '' }: CloudVolume, { sources, choices }: Indexed): string[] {
  const source = sources.get(id);
  const user = source?.usedBy ?? source?.claim ?? claim;
  if (user === claim || choices[claim] === `${OF_CLAIM}${user}`) return [];
  return [
    `; a person has chosen ${snapshotId} for claim ${claim}, a snapshot of the disk of claim ${user}. If that was a copy, the data is older than the snapshot, and has what that claim wrote`,
  ];
}

/** The claim may have been moved to this copy. Or it is left of a test of a backup, and has what that test wrote. */
function oldCopyNote(claim: string, { id, createTime }: CloudVolume, { sources }: Indexed): string {
  const taken = (sources.get(id)?.taken ?? createTime).slice(0, 16);
  return `; a person has chosen ${id} for claim ${claim}, a copy from a snapshot. Unless the claim ran on that copy, what it wrote after ${taken}Z is not there`;
}

/** How old the data is on volumes that somebody has made from snapshots or backups since the disaster. */
function asOf(claims: readonly ClaimFacts[], at: Indexed): string {
  const times = claims.flatMap((claim) => {
    const pv = at.pvs.get(claim.volumeName ?? '');
    const disk = at.disks?.get(ec2VolumeIdOf(pv?.handle ?? '') ?? '');
    if (!isYoung(disk?.createTime ?? pv?.createdAt ?? '', at) || (pv && isOnUnseenStorage(claim, pv, at))) return [];
    const [taken, ended] = [at.sources.get(disk?.id ?? '')?.taken, backupEndOf(claim, at)];
    // the claim may come from one backup, and its disk from an older snapshot
    const time = taken ?? ended;
    const isCopy = taken !== undefined && at.sources.get(disk?.id ?? '')?.disk === undefined;
    return time ? [{ time, isCopy, what: ended && disk?.tags[STEP_TAG] === undefined ? 'backup' : 'snapshot' }] : [];
  });
  const [oldest] = times.map(({ time }) => time).toSorted();
  const from = [...new Set(times.map(({ what }) => (times.length === 1 ? `a ${what}` : `${what}s`)))].join(' and ');
  const older = times.some(({ isCopy }) => isCopy) ? ' or older (a copy has the time of the copying)' : '';
  return oldest === undefined
    ? ''
    : `; ${counted(times.length, 'volume')} made from ${from}, the oldest of ${oldest.slice(0, 16)}Z${older}: what was written later is not there`;
}

/** Their PersistentVolumes were made again over disks that bear the claim's name, and another cluster may have such a claim too. */
function byTagsAlone(claims: readonly ClaimFacts[], at: Indexed): string {
  const found = claims.flatMap(({ namespace, name, volumeName }) => {
    if (at.choices[`${namespace}/${name}`] !== undefined) return [];
    const pv = at.pvs.get(volumeName ?? '');
    const disk = at.disks?.get(ec2VolumeIdOf(pv?.handle ?? '') ?? '');
    const had = (at.before.get(name) ?? []).flatMap((one) => (one.isBoundSince ? [] : diskOf(one)));
    if (disk && [at.dumped.get(name), ...had].includes(disk.id)) return [];
    const isUnsaid = disk?.clusters.length === 0 && disk.madeFor.name !== undefined && !isYoung(disk.createTime, at);
    return at.since !== undefined && isUnsaid && isSince(pv?.createdAt ?? '', at) ? [disk] : [];
  });
  const [first] = found;
  if (first === undefined) return '';
  const more = found.length === 1 ? '' : ` and ${found.length - 1} more`;
  const how = found.some((disk) => clusterNote(disk) !== '') ? 'alone' : 'that name no cluster';
  return `; ${first.id}${clusterNote(first)}${more} ${found.length === 1 ? 'was' : 'were'} known by tags ${how}: check that the data is yours`;
}

/** Somebody has made volume and claim between the disaster and the run. No tag and no manifest shows whether they took the right disk. */
function byHandAlone(claims: readonly ClaimFacts[], at: Indexed): string {
  const count = claims.filter(({ namespace, name, volumeName = '', createdAt = '', restoredBy }) => {
    const [key, pv] = [`${namespace}/${name}`, at.pvs.get(volumeName)];
    const disk = pv && at.disks?.get(diskOf(pv));
    if (!disk || (disk.madeFor.name ?? restoredBy) !== undefined || at.chosen.has(key) || at.paired.has(key))
      return false;
    const isBetween = isSince(pv.createdAt ?? '', at) && Date.parse(createdAt) + SECOND <= Date.parse(at.began ?? '');
    return isBetween && !isYoung(disk.createTime, at);
  }).length;
  return count === 0
    ? ''
    : `; ${counted(count, 'claim')} got a disk without tags before this run: nothing shows whose data it has, so check that`;
}

/** A storage system may restore a backup under the old name. Only a cloud tells that from the old disk. */
function byNameAlone(claims: readonly ClaimFacts[], at: Indexed): string {
  const told = new Set(ofUnknownAge(claims, at));
  const count = claims.filter((claim) => {
    const pv = told.has(claim) || claim.restoredBy !== undefined ? undefined : at.pvs.get(claim.volumeName ?? '');
    return pv && isYoung(pv.createdAt ?? '', at) && !isProvisioned(pv) && !at.disks?.has(diskOf(pv));
  }).length;
  return count === 0
    ? ''
    : `; drctl knows ${counted(count, 'disk')} only by name: if somebody has restored a backup under that name, later writes are missing`;
}

/**
 * Nothing tells an old volume from one that was made anew after a disaster that began earlier than the person says. So a volume
 * that was hardly in use is named.
 */
function madeShortlyBefore(claims: readonly ClaimFacts[], { pvs, disks, since }: Indexed): string {
  if (since === undefined) return '';
  const end = Date.parse(since);
  const times = [...new Set(claims.map(({ volumeName }) => volumeName))].flatMap((volumeName) => {
    const made = disks?.get(ec2VolumeIdOf(pvs.get(volumeName ?? '')?.handle ?? '') ?? '')?.createTime ?? '';
    return Date.parse(made) <= end && Date.parse(made) > end - HOUR ? [made] : [];
  });
  const [first] = times.toSorted();
  return first === undefined
    ? ''
    : `; ${counted(times.length, 'volume')} made less than an hour before the disaster, the first at ${first}: look into them if it began earlier`;
}
