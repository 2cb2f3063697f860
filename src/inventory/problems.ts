import { MOVED_TAGS, OWNER_TAGS } from '../model/owner-tags.ts';
import { alongsideFlags } from '../model/alongside.ts';
import { commandLine } from '../model/quote.ts';
import { saveLine } from '../model/retain-line.ts';
import {
  type Candidate,
  type ExpectedClaim,
  type NewClaims,
  isNamed,
  type OwnVolume,
  type Problem,
} from './candidate.ts';
import type { ClaimFacts } from './claim.ts';
import { clusterNote } from './cluster-note.ts';
import { noteProblems, onlyNoted } from './note-problems.ts';
import { isClone, newClaimProblems, isNewer } from './new-volumes.ts';
import { laterUseProblems, otherDiskProblems, otherFormatProblems } from './other-disk.ts';
import { folderDoubt } from './node-folders.ts';
import { attachmentProblems, zoneProblems } from './placement.ts';
import type { PvFacts } from './persistent-volume.ts';
import { bytesOf, gibOf } from './quantity.ts';
import type { Survey } from './survey.ts';
import { ec2VolumeIdOf, isDisk, isEbs, namesOfVolume } from './volume-handle.ts';
import { isMadeForWorkClaim } from './work-disks.ts';

export interface Question {
  readonly claim: ExpectedClaim;
  /** All that may be its own: without those set aside. */
  readonly candidates: readonly Candidate[];
  readonly setAside: readonly Candidate[];
  readonly mode: NewClaims;
  /** The volume the live claim stands on, where that may be swapped. */
  readonly newer?: OwnVolume;
  readonly own?: OwnVolume;
  readonly live?: ClaimFacts;
  readonly sharers: readonly PvFacts[];
  readonly survey: Survey;
  readonly impactAt?: string;
  /** All claims that are wanted, as `namespace/name`. */
  readonly asked: ReadonlySet<string>;
}

/** Everything that speaks against it, not only the first thing found: a person repairs them together. */
export function problemsOf(question: Question): Problem[] {
  const { own } = question;
  if (!own) return noOne(question);
  const cloud = cloudProblems(own, question);
  const isGone = cloud.some(({ code }) => code === 'volume-gone');
  return [
    // the object over a disk that is gone need not be kept
    ...pvProblems(own, question.sharers).filter(({ code }) => !isGone || code !== 'terminating'),
    ...cloud,
    ...noteProblems(own, question.claim, question.survey, question),
    ...claimProblems(own.pv, question.claim).filter(
      ({ code }) => code === 'volume-mode' || !hasSurvived(own.pv, question),
    ),
    ...(isGone ? [] : otherDiskProblems(own, question.claim, question.live, question.impactAt)),
    ...laterUseProblems(own, question.claim, question.impactAt, question.survey.cloud),
    ...otherFormatProblems(own, question.claim, question.impactAt),
    ...zoneProblems(own, question.survey),
    ...folderProblems(own, question),
    ...attachmentProblems(own, question.survey),
    ...liveProblems(own, question),
  ];
}

/** A person is asked before a pod can start. Of a claim that is on its volume already, the last look asks. */
function folderProblems({ pv }: OwnVolume, { claim, survey, impactAt }: Question): Problem[] {
  const text = folderDoubt(pv, survey.nodes, impactAt);
  return text === undefined || claim.chosen !== undefined || pv.phase === 'Bound'
    ? []
    : [{ code: 'node-folder', text }];
}

function noOne({ claim, candidates, setAside, mode, impactAt, survey }: Question): Problem[] {
  const name = `${claim.namespace}/${claim.name}`;
  const first = candidates[0];
  const hintOf = (): string => {
    if (impactAt === undefined)
      return ', or when the disaster began (--incident-start): what was made since is not its own';
    const since = candidates.filter((one) => isNewer(one, { impactAt }) && !isClone(one)).length;
    return mode === 'replace' || since === 0
      ? ''
      : `; ${since} made after the incident start: "newClaims: replace" in the step sets those aside`;
  };
  const noted = first ? undefined : onlyNoted(claim, survey);
  if (noted) return [noted];
  if (!first && setAside.length > 0)
    return [
      {
        code: 'no-volume',
        text: `no volume from before the incident start (${impactAt ?? '?'}) answers to ${name}, only what was made since: ${setAside.map(nameOf).join(', ')}; if one of these is right after all, say so with --choose${elsewhere(claim, survey, 'has its tags too')}`,
      },
    ];
  if (!first && claim.chosen !== undefined && !claim.chosen.startsWith('snap-'))
    return [notFree(claim.chosen, claim, survey)];
  if (!first)
    return [
      {
        code: 'no-volume',
        text: survey.cloud
          ? `no PersistentVolume and no EC2 volume names claim ${name}${elsewhere(claim, survey)}${givenAwayText(claim, survey)}${dumpedText(claim)}`
          : `no PersistentVolume names claim ${name}. No cloud was asked: if its disks are in EC2, give the target a region`,
      },
    ];
  if (claim.chosen === undefined && candidates.every((one) => isOthersCopy(one, claim, impactAt)))
    return [onlyCopy(first, claim)];
  const named = candidates.find((one) => isNamed(one, claim.chosen, impactAt));
  if (claim.chosen !== undefined && !named) return [notFree(claim.chosen, claim, survey)];
  const over = candidates.flatMap((one) => (isNamed(one, claim.chosen, impactAt) ? (one.pv?.name ?? []) : []));
  if (over.length > 1)
    return [
      {
        code: 'two-volumes',
        text: `${over.length} PersistentVolumes of ${name} are on ${claim.chosen ?? ''}: ${over.join(', ')}; say which with --choose`,
      },
    ];
  if (candidates.length > 1 && !named)
    return [
      {
        code: 'two-volumes',
        text: `${candidates.length} volumes answer to ${name}: ${candidates.map(nameOf).join(', ')}; say which with --choose${hintOf()}`,
      },
    ];
  return [
    {
      code: 'no-pv',
      text: `EC2 volume ${(named ?? first).cloud?.id ?? '?'} has the tags of claim ${name}, but ${whyNot(named ?? first, survey)}`,
    },
  ];
}

/** A restore into another namespace, as for a test, gives the new disk the tags of the original. A disk that the other claim got only after the incident start may be the original itself. */
function isOthersCopy(
  { cloud, under }: Candidate,
  { namespace }: ExpectedClaim,
  impactAt: string | undefined,
): boolean {
  const isElsewhere = under?.phase === 'Bound' && under.claim?.namespace !== namespace;
  const wasThere = Date.parse(under?.phaseSince ?? '') <= Date.parse(impactAt ?? '');
  return cloud?.snapshotId !== undefined && isElsewhere && wasThere;
}

function onlyCopy({ cloud, under }: Candidate, { namespace, name }: ExpectedClaim): Problem {
  const id = cloud?.id ?? '';
  return {
    code: 'no-volume',
    text: `only a copy of the disk of ${namespace}/${name} is left: ${id}, made at ${cloud?.createTime ?? ''}. Claim ${under?.claim?.namespace ?? ''}/${under?.claim?.name ?? ''} uses it. It may have changed the data, and it lacks what ${name} wrote after the copy was made`,
    next: [
      `to use that data, take a snapshot: ${commandLine(['aws', 'ec2', 'create-snapshot', '--volume-id', id])}`,
      `once that is completed, name it: --choose ${namespace}/${name}=SNAPSHOT`,
    ],
  };
}

function notFree(
  chosen: string,
  { namespace, from }: ExpectedClaim,
  { volumes, strayed = [], cloud }: Survey,
): Problem {
  const theirs = cloud?.elsewhere?.find(({ id }) => id === chosen)?.clusters ?? [];
  const whose = theirs.length === 0 ? '' : `. That disk is of cluster ${theirs.join(' and ')}`;
  const held = [...volumes, ...strayed].find((pv) => namesOfVolume(pv).includes(chosen));
  const by = held?.claim;
  if (!by)
    return {
      code: 'two-volumes',
      text: chosen.startsWith('snap-')
        ? `no disk has been made from the chosen ${chosen} yet`
        : `drctl has found no PersistentVolume for the chosen ${chosen} in namespace ${namespace}${whose}`,
    };
  const text = `the chosen ${chosen} is held by claim ${by.namespace}/${by.name}`;
  const look = `see who uses it: ${commandLine(['kubectl', 'describe', 'pvc', '-n', by.namespace, by.name])}`;
  const free = `delete that claim${held.policy === 'Retain' ? ', and its disk is free' : ` only once ${held.name} has policy Retain`}: ${commandLine(['kubectl', '-n', by.namespace, 'delete', 'pvc', by.name])}`;
  const isEarlier = from === `${by.namespace}/${by.name}`;
  const next =
    isEarlier || by.namespace === namespace
      ? [
          look,
          ...keepingObject(
            held,
            `${isEarlier ? 'to move the data' : 'if it is on the wrong disk, or was replaced by this claim'}, ${free}`,
          ),
        ]
      : [
          look,
          'if that is data of another application, choose another volume, or one that is made from a snapshot of it',
          `if the application has moved here for good, stop it in namespace ${by.namespace}, remove its old claim, and resume. Before that, run keep-volumes for that namespace, with ${alongsideFlags()}`,
        ];
  return { code: 'held', text, next };
}

/** A PersistentVolume that is being deleted goes with its claim (fact 43). */
function keepingObject({ name, terminating }: PvFacts, deletion: string): string[] {
  if (!terminating) return [deletion];
  return [
    `${name} is being deleted, and goes with that claim. Save it first: ${saveLine(name)}`,
    deletion,
    `once ${name} is gone, make it again: kubectl create -f ${name}.yaml`,
  ];
}

/** Why a disk that has the claim's tags is not simply its own. */
function whyNot({ cloud }: Candidate, survey: Survey): string {
  const over = [...survey.volumes, ...(survey.strayed ?? [])].filter(
    ({ handle }) => ec2VolumeIdOf(handle) === cloud?.id,
  );
  const taken = over.find(({ claim }) => claim);
  if (taken?.claim && taken.phase === 'Available')
    return `${taken.name} on it is reserved for claim ${taken.claim.namespace}/${taken.claim.name}, which does not use it`;
  if (taken?.claim)
    return `${taken.name} on it belongs to claim ${taken.claim.namespace}/${taken.claim.name} now: look who made that, and what is on the disk`;
  const copy = cloud?.snapshotId === undefined ? '' : `it is a copy, made from ${cloud.snapshotId}, and `;
  if (over.length === 0) return `${copy}no PersistentVolume uses it`;
  const names = over.map(({ name }) => name).join(' and ');
  return cloud?.snapshotId === undefined
    ? `${names} all use it: one disk takes one PersistentVolume`
    : `it is a copy, made from ${cloud.snapshotId}. If ${names} is the right one, reserve it: set its spec.claimRef to that claim`;
}

/** A person who knows that the other cluster was this one, under an earlier name, can lay a PersistentVolume over it. */
function elsewhere({ namespace, name }: ExpectedClaim, { cloud }: Survey, says = 'does'): string {
  const theirs = (cloud?.elsewhere ?? []).filter(
    ({ madeFor }) => madeFor.namespace === namespace && madeFor.name === name,
  );
  if (theirs.length === 0) return '';
  return `; ${theirs.map((one) => `${one.id} ${says}, in cluster ${one.clusters.join(' and ')}`).join(', ')}`;
}

/** The choice that gave the disk away may have been a mistake. */
function givenAwayText({ namespace, name }: ExpectedClaim, { cloud }: Survey): string {
  const disk = cloud?.givenAway?.find(({ tags }) => tags[OWNER_TAGS.name] === name);
  if (!disk) return '';
  return `. But ${disk.id}${clusterNote(disk)} was made for it, and a person gave it to claim ${disk.madeFor.namespace ?? ''}/${disk.madeFor.name ?? ''}. If that was wrong, move that claim off it, then: --choose ${namespace}/${name}=${disk.id}`;
}

/** The dump may be of another region or account. */
function dumpedText({ dumps, dumpedOn = '' }: ExpectedClaim): string {
  const { handle, zone } = dumps?.get(dumpedOn) ?? {};
  return handle === undefined
    ? ''
    : `. The manifests say that it was on ${handle}${zone === undefined ? '' : `, in ${zone}`}`;
}

function nameOf({ pv, cloud, under }: Candidate): string {
  const id = cloud?.id ?? pv?.handle;
  if (!pv) return `${id ?? '?'} (${under ? `under ${under.name}, ${reservedFor(under)}` : 'no PV'})`;
  return id === undefined ? pv.name : `${pv.name} (${id})`;
}

function reservedFor({ claim }: PvFacts): string {
  return claim ? `which is for ${claim.namespace}/${claim.name}` : 'which is for no claim';
}

function pvProblems({ pv, cloud }: OwnVolume, sharers: readonly PvFacts[]): Problem[] {
  const found: Problem[] = [];
  if (sharers.length > 1 && isDisk(pv))
    found.push({
      code: 'shared-handle',
      text: `${sharers.map(({ name }) => name).join(' and ')} are two objects over one volume ${pv.handle ?? ''}${usedText(sharers)}`,
    });
  if (pv.terminating)
    found.push({
      code: 'terminating',
      text: `${pv.name} is being deleted (held by ${pv.finalizers.join(', ') || 'nothing'}) and must be made again once it is gone. Its disk stays only under policy Retain`,
    });
  // its deletion failed: where EC2 shows the disk, it is as good as any other, and is Available again once it is released
  if (pv.phase === 'Failed' && !cloud)
    found.push({
      code: 'failed',
      text: `${pv.name} is Failed${/^recycle failed/i.test(pv.failure ?? '') ? ' after Kubernetes has tried to EMPTY it (policy Recycle)' : ''}. A deletion that has failed may have removed a part of the files`,
    });
  return found;
}

function usedText(sharers: readonly PvFacts[]): string {
  const used = sharers.find(({ phase }) => phase === 'Bound');
  return used?.claim ? `; ${used.name} is in use, by claim ${used.claim.namespace}/${used.claim.name}` : '';
}

function cloudProblems(own: OwnVolume, { claim, survey }: Question): Problem[] {
  const { pv, cloud } = own;
  const id = ec2VolumeIdOf(pv.handle);
  if (id === undefined) {
    const text = `${pv.name} names "${pv.handle ?? ''}", which is the id of no EC2 volume`;
    return pv.driver !== undefined && isEbs(pv.driver) ? [{ code: 'volume-gone', text }] : [];
  }
  if (!survey.cloud)
    return [{ code: 'cannot-see-volume', text: `cannot see EC2 volume ${id}: the target names no AWS endpoint` }];
  if (!cloud) return [{ code: 'volume-gone', text: `EC2 volume ${id} of ${pv.name} does not exist` }];
  const found: Problem[] = [];
  if (cloud.state !== 'available' && cloud.state !== 'in-use')
    found.push({ code: 'volume-gone', text: `EC2 volume ${id} is ${cloud.state}` });
  if (pv.capacityBytes !== undefined && gibOf(pv.capacityBytes) !== cloud.sizeGiB)
    found.push({
      code: 'size',
      text: `${pv.name} says ${pv.capacity ?? '?'}, EC2 volume ${id} has ${cloud.sizeGiB} GiB`,
    });
  if (pv.zone !== undefined && pv.zone !== cloud.zone)
    found.push({ code: 'zone', text: `${pv.name} is for zone ${pv.zone}, EC2 volume ${id} is in ${cloud.zone}` });
  return [...found, ...ownerProblems(claim, own, id)];
}

/** A volume without owner tags is no problem by itself: not every provisioner writes them (facts 17 and 45). */
export function ownerProblems(claim: ExpectedClaim, { cloud, pv }: Candidate, id: string): Problem[] {
  const expected = { namespace: claim.namespace, name: claim.name, pv: pv?.name };
  if (cloud && isMadeForWorkClaim(cloud)) return [];
  // a person has named it, out of the claim's own namespace: the claim had another name before
  if (claim.chosen !== undefined && cloud?.madeFor.namespace === claim.namespace) return [];
  if (cloud?.madeFor.namespace === claim.namespace && cloud.madeFor.name === claim.name) return [];
  if (claim.from === `${cloud?.madeFor.namespace ?? ''}/${cloud?.madeFor.name ?? ''}`) return [];
  return (['namespace', 'name', 'pv'] as const).flatMap((key) => {
    const tag = key !== 'pv' && cloud?.tags[MOVED_TAGS[key]] !== undefined ? MOVED_TAGS[key] : OWNER_TAGS[key];
    const recorded = cloud?.tags[tag];
    if (recorded === undefined || recorded === expected[key]) return [];
    // A PV that was made again by hand has another name than the one EC2 recorded; the claim's name is what must agree.
    if (key === 'pv' && cloud?.tags[OWNER_TAGS.name] !== undefined) return [];
    const text = `EC2 volume ${id} is tagged ${tag}=${recorded}, not ${expected[key] ?? 'nothing'}`;
    return [{ code: 'owner' as const, text }];
  });
}

/** The claim was never gone, so drctl does not make it from its manifest. That manifest may now ask for another size or class. */
function hasSurvived(pv: PvFacts, { live, impactAt = '' }: Question): boolean {
  const isOld = Date.parse(live?.createdAt ?? '') < Date.parse(impactAt);
  return isOld && live?.phase === 'Bound' && !live.terminating && live.volumeName === pv.name;
}

/** The API checks none of this for a claim that names its volume (fact 39), so it is checked here. */
function claimProblems(pv: PvFacts, claim: ExpectedClaim): Problem[] {
  const found: Problem[] = [];
  const request = claim.request === undefined ? undefined : bytesOf(claim.request);
  if (request !== undefined && pv.capacityBytes !== undefined && request > pv.capacityBytes)
    found.push({ code: 'size', text: `the claim asks ${claim.request ?? ''}, ${pv.name} has ${pv.capacity ?? '?'}` });
  if (pv.volumeMode === undefined)
    found.push({
      code: 'volume-mode',
      text: `volumeMode of ${pv.name} is not recorded; taken as Filesystem it may be formatted`,
    });
  else if (claim.volumeMode !== undefined && claim.volumeMode !== pv.volumeMode)
    found.push({ code: 'volume-mode', text: `the claim asks ${claim.volumeMode}, ${pv.name} is ${pv.volumeMode}` });
  if (claim.storageClass !== undefined && claim.storageClass !== pv.storageClass)
    found.push({
      code: 'class',
      text: `the claim asks class "${claim.storageClass}", ${pv.name} has "${pv.storageClass}"`,
    });
  const missing = (claim.accessModes ?? []).filter((mode) => !pv.accessModes.includes(mode));
  if (missing.length > 0)
    found.push({
      code: 'access-modes',
      text: `the claim asks ${missing.join(', ')}, ${pv.name} has ${pv.accessModes.join(', ')}`,
    });
  return found;
}

/** A live claim that already has, or may get, another volume. */
function liveProblems(own: OwnVolume, question: Question): Problem[] {
  const { claim, live } = question;
  const found = newClaimProblems(own, live, question);
  if (live && !live.terminating && live.volumeName === undefined)
    found.push(...claimProblems(own.pv, liveAsExpected(claim, live)));
  return found;
}

/** A live claim that has no volume yet asks for things of its own: its fields must fit as a manifest's must. */
function liveAsExpected(claim: ExpectedClaim, live: ClaimFacts): ExpectedClaim {
  return {
    namespace: claim.namespace,
    name: claim.name,
    accessModes: live.accessModes,
    ...(live.requestBytes !== undefined && { request: String(live.requestBytes) }),
    ...(live.volumeMode !== undefined && { volumeMode: live.volumeMode }),
    ...(live.storageClass !== undefined && { storageClass: live.storageClass }),
  };
}
