import { type Candidate, isNamed, type Problem, type ProblemCode } from '../../inventory/candidate.ts';
import { textAt } from '../../inventory/fields.ts';
import { isWaiting } from '../../inventory/new-volumes.ts';
import type { Match } from '../../inventory/match.ts';
import { type PvFacts, ZONE_KEY } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Situation } from '../../model/action.ts';
import { tagSpecification } from '../../model/aws-tags.ts';
import { UNGUARD } from '../../model/hold-mark.ts';
import { DRIVER_MAY_USE } from '../../model/owner-tags.ts';
import { commandLine } from '../../model/quote.ts';
import { retainAllLine, retainLine, saveLine } from '../../model/retain-line.ts';
import { showLine, snapshotsLine, snapshotsOf, unusedClaimLine } from '../next.ts';
import { chooseLines, nameOf } from './choose-lines.ts';
import { renamedLines } from './earlier-names.ts';
import { freeLines } from './free-lines.ts';
import { classLines, crossedLines, remakeLines, stopLines, terminatingLines, twinLines } from './remake-lines.ts';

/** What to type about each kind of problem that keeps a claim from its volume. */
const NEXT: Readonly<Record<ProblemCode, (match: Match, problem: Problem) => readonly string[]>> = {
  'no-volume': noVolumeLines,
  'two-volumes': (match) => [...lostClusterLines(match), ...twinLines(match), ...chooseLines(match)],
  held: ({ claim }) => [showLine('pvc', undefined, claim.namespace)],
  'new-claim': (match) => {
    const { live, own, claim } = match;
    const where = `kubectl -n ${claim.namespace}`;
    if (live && isWaiting(live))
      return [...stopLines(match), `then delete the claim, on which nothing is: ${where} delete pvc ${claim.name}`];
    if (live?.phase === 'Lost' && live.volumeName !== own?.pv.name)
      return [
        ...stopLines(match),
        `the claim is Lost: it names ${live.volumeName ?? 'no volume'}, and that cannot be changed. Delete it, and resume: ${where} delete pvc ${claim.name}`,
      ];
    if (!live && claim.madeAt !== undefined) return [...chooseLines(match), unusedClaimLine(`claim ${claim.name}`)];
    if (live?.volumeName === undefined || live.volumeName === own?.pv.name) return chooseLines(match);
    // a claim that was not made too early is not taken off its volume, whatever was chosen: a person does that
    if (claim.chosen !== undefined)
      return [
        ...stopLines(match),
        `once its volume has policy Retain (kubectl get pv ${live.volumeName}), delete the claim, which then deletes no disk: ${where} delete pvc ${claim.name}`,
        'then resume. A new run needs the same --choose',
      ];
    // the step would swap it, and doubts the old volume
    if (match.newer) return chooseLines(match);
    return [
      'let the step swap it: "newClaims: replace" in the runbook. That also needs an incident start (--incident-start)',
      `if ${live.volumeName}, on which it is, is right after all: --choose ${claim.namespace}/${claim.name}=${live.volumeName}`,
      `if it is wrong, and not swapped: stop what uses the claim and, once its volume has policy Retain, ${where} delete pvc ${claim.name}`,
    ];
  },
  'two-claims': () => [
    'say another volume for one of them: --choose NAMESPACE/CLAIM=VOLUME',
    'if one of them is no longer needed, take it out of the manifests: --accept-definition --because "…"',
  ],
  'no-pv': (match) => {
    const { claim, candidates } = match;
    const taken = candidates.find(({ under }) => under?.claim);
    const by = taken?.under?.claim;
    if ((!taken || !by) && claim.chosen !== undefined)
      return [
        `${claim.chosen} is chosen, and has no PersistentVolume. Only a step with pv/rebuild makes one`,
        'make it by hand. Copy the PersistentVolume of another member. Change its name, disk and zone, set policy Retain, and remove claimRef: kubectl get pv NAME -o yaml',
        'or add a step with pv/rebuild before this one, and resume with --accept-definition --because "…"',
      ];
    if (!taken || !by)
      return [
        ...lostClusterLines(match),
        ...chooseLines(match),
        'in a runbook of your own, put a step with pv/rebuild before this one: it then makes the PersistentVolume',
      ];
    const hasNoDisk = `if the disk belongs to ${by.namespace}/${by.name}, then ${claim.namespace}/${claim.name} has no disk. Take that claim out of the manifests, and resume with --accept-definition --because "…"`;
    if (taken.under?.phase === 'Available' && claim.chosen === undefined)
      return [
        `if it has the data of this claim: --choose ${claim.namespace}/${claim.name}=${nameOf(taken)}`,
        ...(by.namespace === claim.namespace ? [] : [hasNoDisk]),
      ];
    const look = `see who uses it: ${commandLine(['kubectl', 'describe', 'pvc', '-n', by.namespace, by.name])}`;
    // members of one set may be on each other's disks
    if (claim.chosen !== undefined && by.namespace === claim.namespace)
      return [
        look,
        `if ${by.name} is on the wrong disk, delete that claim, and resume: ${commandLine(['kubectl', '-n', by.namespace, 'delete', 'pvc', by.name])}`,
      ];
    return [
      look,
      hasNoDisk,
      `${taken.under?.phase === 'Released' ? 'if it has the data of this claim' : 'once that claim is gone'}: --choose ${claim.namespace}/${claim.name}=${nameOf(taken)}`,
    ];
  },
  'shared-handle': () => [
    showLine('pv'),
    'keep one: when both have policy Retain, delete the object of the other (kubectl delete pv NAME)',
  ],
  terminating: (match) => terminatingLines([match]),
  failed: ({ own }) => [`see why: kubectl describe pv ${own?.pv.name ?? 'NAME'}`],
  'volume-gone': (match) => {
    const { own, live, claim } = match;
    const drop = `kubectl delete pv ${own?.pv.name ?? 'NAME'}`;
    // a disk that a restore has made has no snapshot of its own
    const look = [snapshotsLine([own?.pv.handle ?? 'vol-…']), snapshotsOf(claim.namespace)];
    const name = own?.pv.name ?? 'NAME';
    const save = [
      `only its PersistentVolume tells its filesystem, and the id of its disk. Save it: ${saveLine(name)}`,
      `move ${name}.yaml into the folder of the manifests, or its class decides the filesystem. Later resume with --accept-definition and --because`,
    ];
    if (!live || live.terminating) return [...look, ...save, `if the disk is gone for good: ${drop}`];
    return [
      ...look,
      ...save,
      'do the following only if the disk is gone for good',
      ...stopLines(match),
      `then delete the claim: kubectl delete pvc -n ${claim.namespace} ${claim.name}`,
      `then its PersistentVolume: ${drop}`,
      'then resume. namespace-deleted and cluster-lost look for snapshots. In other runbooks, name one with --choose',
    ];
  },
  'cannot-see-volume': () => ['give the target a region: repeat its "drctl target add" with --region'],
  owner: volumeLine,
  outdated: volumeLine,
  size: sizeLines,
  zone: (match) => [...volumeLine(match), ...remakeLines(match, 'if it is the right disk', 'zone')],
  'no-node': nodeLines,
  'volume-mode': modeLines,
  'access-modes': pvLine,
  class: (match) => [...pvLine(match), ...classLines(match)],
  'attached-elsewhere': ({ own }) => {
    const at = own?.cloud?.attachments.map(({ instance }) => instance) ?? [];
    return [
      `see what became of the machine: ${commandLine(['aws', 'ec2', 'describe-instances', '--instance-ids', ...at])}`,
      `if it is stopped or gone: ${keptFirst(own)}aws ec2 detach-volume --volume-id ${own?.cloud?.id ?? 'vol-…'}`,
    ];
  },
  'dead-node': ({ own }, { attachment }) => [
    'see the machine: kubectl get nodes -o wide',
    `if it is surely off: ${keptFirst(own)}kubectl taint node ${attachment?.node ?? 'NODE'} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`,
  ],
  // fact 15
  'gone-node': (_, { attachment }) => [
    `Kubernetes usually detaches it about six minutes after its pod is gone. Wait for that, or see why it fails: kubectl describe volumeattachment ${attachment?.name ?? 'NAME'}`,
    `if it stays, and the machine is surely off, let the driver detach it. drctl cannot judge that, so this command stops, and says how to go on: kubectl delete volumeattachment ${attachment?.name ?? 'NAME'}`,
  ],
  'node-folder': ({ own, claim }) => [
    `see the path of the folder, then look on each node for the data: kubectl describe pv ${own?.pv.name ?? 'NAME'}`,
    'if the pod could start elsewhere, give it a nodeSelector in its manifest, and resume with --accept-definition --because "…"',
    `when you are sure that the pod starts on the node with its data: --choose ${claim.namespace}/${claim.name}=${own?.pv.name ?? 'NAME'}`,
  ],
  'in-use': ({ claim }) => [showLine('pods', undefined, claim.namespace)],
  refused: ({ claim }) => [
    'do what it says, or ask who made the policy: kubectl get validatingadmissionpolicies,validatingwebhookconfigurations',
    `if it is the guard of drctl: kubectl label pvc -n ${claim.namespace} ${claim.name} ${UNGUARD}`,
  ],
};

function noVolumeLines(match: Match): string[] {
  const { claim, candidates, setAside, own } = match;
  // its only volume is new, and no cloud says whether that is empty
  if (own)
    return [
      ...renamedLines(match),
      ...freeLines(match),
      `if ${claim.dumps?.has(own.pv.name) ? 'its present' : 'the NEW'} volume has the data: --choose ${claim.namespace}/${claim.name}=${own.pv.name}`,
      ...copyLines(match),
    ];
  if (candidates.length === 0)
    return [
      ...renamedLines(match),
      ...namesakeLines(match),
      ...freeLines(match),
      'see all that survived: drctl volumes',
      ...copyLines(match),
    ];
  return [
    ...renamedLines(match),
    ...chooseLines(match),
    'see what each disk is: drctl volumes',
    // a deployer applies the manifests again at once: a new, empty volume says nothing of copies
    ...(claim.chosen === undefined && candidates.length === setAside.length ? copyLines(match) : []),
  ];
}

/** A dump has a volume for a claim of this name, and no step took it: the namespace has a new name, or another claim has got the volume. */
function namesakeLines({ claim: { namespace, name, dumps, chosen } }: Match): string[] {
  return [...(dumps?.values() ?? [])]
    .filter((pv) => pv.claim?.name === name && chosen === undefined && ec2VolumeIdOf(pv.handle) === undefined)
    .toSorted((a, b) => Number(b.claim?.namespace === namespace) - Number(a.claim?.namespace === namespace))
    .slice(0, NAMESAKES)
    .map(
      (pv) =>
        `the manifests give ${pv.name} to claim ${pv.claim?.namespace ?? ''}/${name}. If it has the data, and no other claim is on it: --choose ${namespace}/${name}=${pv.name}`,
    );
}

/** Each tenant may have a claim of the same name. */
const NAMESAKES = 3;

function copyLines(match: Match): string[] {
  const {
    claim: { name, origin },
    live,
  } = match;
  const source = live ? undefined : (textAt(origin, 'dataSource', 'name') ?? textAt(origin, 'dataSourceRef', 'name'));
  return [
    ...(source === undefined
      ? []
      : [
          `its manifest names the dataSource ${source}, which drctl does not use. If that has its last data, apply claim ${name} yourself, and resume once it is Bound`,
        ]),
    'look for a backup: velero backup get',
    'look for CSI snapshots, which may outlive their namespace: kubectl get volumesnapshotcontents',
    ...outsideLines(match),
  ];
}

/** Where the cluster has no data of a claim. Without a cloud account drctl finds no disk by itself. */
function outsideLines({ claim: { namespace, name }, isCloudless }: Match): string[] {
  if (!isCloudless)
    return [
      snapshotsOf(namespace),
      `if you know its PersistentVolume, its disk, or a snapshot that has no tags: --choose ${namespace}/${name}=ID`,
      'if its disk is not of Amazon EBS, put a PersistentVolume for it among the manifests of namespace-deleted or cluster-lost',
    ];
  return [
    'if its disk was of Amazon EBS, give the target a region: repeat its "drctl target add" with --region',
    'if you have a saved copy of its PersistentVolume, or can write one, put it among the manifests. namespace-deleted and cluster-lost then go on with --accept-definition. From another runbook, abort this run, and start one of these',
  ];
}

/** Where each disk has the tag of another cluster, one flag answers for all claims. */
function lostClusterLines({ candidates }: Match): string[] {
  const names = candidates
    .map(({ pv, cloud }) => (pv ? undefined : cloud?.clusters[0]))
    .filter((name) => name !== undefined);
  const isEach = candidates.length > 1 && new Set(names).size === candidates.length;
  return isEach
    ? names.toSorted().map((name) => `if ${name} is the cluster that was lost: --lost-cluster ${name}`)
    : [];
}

/** Another PersistentVolume lies over the disk of a claim. One that is for no claim can serve as it is. */
export function overLines({ name, phase, claim: user }: PvFacts, { claim }: Pick<Match, 'claim'>): string[] {
  if (!user) return [`${name} is for no claim. To use it: --choose ${claim.namespace}/${claim.name}=${name}`];
  // a claim of that name may be on another volume by now
  if (phase !== 'Bound')
    return [
      `no claim is bound to ${name}. If ${user.namespace}/${user.name} does not need this disk, free it; the disk stays: ${retainLine(name)} && kubectl delete pv ${name}`,
    ];
  return [
    `see who uses it: ${commandLine(['kubectl', 'describe', 'pvc', '-n', user.namespace, user.name])}`,
    `if that claim does not need this disk, first keep all disks of ${user.namespace}: ${retainAllLine(user.namespace)}`,
    `then stop its pods, and free the disk, which stays: ${retainLine(name)} && kubectl -n ${user.namespace} delete pvc ${user.name} && kubectl delete pv ${name}`,
  ];
}

/** EC2 has said where its disk is. Of any other, the PersistentVolume may name a place that is called otherwise now. */
function nodeLines(match: Match): string[] {
  const { own, claim } = match;
  const isOfNode = own?.pv.node !== undefined;
  const look = isOfNode ? 'see the nodes: kubectl get nodes' : `see the zones of the nodes: kubectl get nodes -L ${zoneKeyOf(own?.pv)}`; // prettier-ignore
  if (!own) return [look];
  if (own.cloud && own.pv.nodeTerms)
    return [
      'see the labels of the nodes: kubectl get nodes --show-labels',
      `start a node in ${own.cloud.zone} that has what ${own.pv.name} asks for`,
      ...remakeLines(match, 'if no node should have these labels', 'nodeAffinity'),
    ];
  if (own.cloud)
    return [
      look,
      `start a node in ${own.cloud.zone}. Or, for a copy in another zone, name a new snapshot of ${own.cloud.id} in namespace-deleted or cluster-lost: --choose ${claim.namespace}/${claim.name}=SNAPSHOT`,
      `see its snapshots, also one of this run: aws ec2 describe-snapshots --filters Name=volume-id,Values=${own.cloud.id}`,
    ];
  return [
    look,
    ...remakeLines(match, `if that ${isOfNode ? 'machine' : 'place'} has another name now`, 'name'),
    ...(isOfNode ? ['if the machine is gone, so is the disk: look for a backup'] : []),
  ];
}

function zoneKeyOf(pv: PvFacts | undefined): string {
  return textAt(pv?.nodeTerms?.[0], 'matchExpressions', 0, 'key') ?? ZONE_KEY;
}

/** Advice after which a claim or a volume may go. One that is being deleted goes as soon as its pods stop. */
const MAY_DELETE = /\bdelete\b|--replicas=0|claim is gone|^see what made it/;

/** What to type about one claim, by the first of its problems: the others are shown beside it. `together` are claims with the same problem that get their commands together. */
export function unblockLines(
  match: Match,
  volumes: readonly PvFacts[],
  { choices = {} }: Pick<Situation, 'choices'>,
  together: readonly Match[] = [],
): readonly string[] {
  const [first] = match.problems;
  if (!first) return [];
  const { claim, candidates } = match;
  // the other lines would offer a volume that the person has just decided against
  if (claim.chosen?.startsWith('snap-') && !candidates.some((one) => isNamed(one, claim.chosen)))
    return [
      `see whether ${claim.chosen} is there, is complete, and has no tags of another claim or cluster: ${commandLine(['aws', 'ec2', 'describe-snapshots', '--snapshot-ids', claim.chosen])}`,
      'a step with ebs/restore, as in namespace-deleted and cluster-lost, makes the disk only if the tags name no other claim, and no other cluster',
      wrongChoiceLine(match),
      ...makeDiskLines(claim.chosen, candidates.find(({ cloud }) => cloud)?.cloud?.zone),
      `then name that disk: --choose ${claim.namespace}/${claim.name}=VOLUME`,
    ];
  const linesOfAll = first.code === 'held' ? crossedLines : terminatingLines;
  const lines = together.includes(match) ? linesOfAll(together) : (first.next ?? NEXT[first.code](match, first));
  const deletes = lines.some((line) => MAY_DELETE.test(line));
  // the choice may be wrong, so this line comes before any advice to delete
  const back = choices[`${claim.namespace}/${claim.name}`] === undefined ? [] : [wrongChoiceLine(match)];
  const all = (together.includes(match) ? together : [match]).flatMap((one) => one.candidates);
  if (deletes) return [...back, ...keepLines({ claim, candidates: all }, volumes), ...lines];
  // such a disk goes by itself while the run waits, whatever it waits for
  const dying = all.filter(({ pv }) => pv && (pv.terminating || ['Released', 'Failed'].includes(pv.phase)));
  return [...keepLines({ claim, candidates: dying }, []), ...lines, ...back];
}

/** The disk gets the type and the tag for the driver that `ebs/restore` gives. */
function makeDiskLines(snapshot: string, zone: string | undefined): string[] {
  const where = ['--snapshot-id', snapshot, '--availability-zone', zone ?? 'ZONE', '--volume-type', 'gp3'];
  const make = commandLine([
    'aws',
    'ec2',
    'create-volume',
    ...where,
    '--tag-specifications',
    tagSpecification('volume', DRIVER_MAY_USE),
  ]);
  return [
    `if this runbook has none, or the tags name an earlier name of this claim, make the disk: ${make}`,
    ...(zone === undefined ? [`ZONE is the zone of a node: kubectl get nodes -L ${ZONE_KEY}`] : []),
  ];
}

/** Once a volume is reserved for the claim, the choice can only be replaced (operations/taken-back.ts). */
function wrongChoiceLine({ claim: { namespace, name, chosen = '' }, own }: Match): string {
  const isReserved =
    own?.pv.phase === 'Available' && own.pv.claim?.namespace === namespace && own.pv.claim.name === name;
  const how = isReserved ? 'name the right one' : 'take it back';
  return `if ${chosen} is the wrong choice for ${name}, ${how}: --choose ${namespace}/${name}=${isReserved ? 'VOLUME' : ''}`;
}

/** More names make the command too long to read. */
const NAMED = 6;

/**
 * No advice to delete a claim or a PersistentVolume comes before the disks are kept: a runbook need not have pv/retain. That means all disks of
 * the namespace, since a set that is stopped for it may delete the claims of all its members (`whenScaled: Delete`).
 */
function keepLines({ claim, candidates }: Pick<Match, 'claim' | 'candidates'>, volumes: readonly PvFacts[]): string[] {
  const open = (pvs: readonly PvFacts[]): string[] =>
    pvs.flatMap(({ policy, name }) => (policy === 'Retain' ? [] : name));
  const own = open(candidates.flatMap(({ pv, under }) => pv ?? under ?? []));
  const names = [...new Set([...own, ...open(volumes.filter((pv) => pv.claim?.namespace === claim.namespace))])];
  if (names.length === own.length)
    return own.length === 0 ? [] : [`first keep the disk, or it is deleted too: ${retainLine(...own)}`];
  const lead = `first keep all disks of ${claim.namespace}, or they can be deleted too`;
  if (names.length <= NAMED) return [`${lead}: ${retainLine(...names)}`];
  return [...keepLines({ claim, candidates }, []), `${lead}: ${retainAllLine(claim.namespace)}`];
}

function volumeLine({ own }: Match): readonly string[] {
  return [`look: aws ec2 describe-volumes --volume-ids ${ec2VolumeIdOf(own?.pv.handle) ?? 'vol-…'}`];
}

/** The override binds the claim as it is: nothing grows by itself. */
function sizeLines(match: Match): readonly string[] {
  const { namespace, name } = match.claim;
  return [
    ...(match.own?.cloud ? volumeLine(match) : [showLine('pv', match.own?.pv.name)]),
    `an override changes no size. For more room, raise the request once the claim is Bound: kubectl -n ${namespace} edit pvc ${name}`,
  ];
}

/** Only the way in which the data was written is right. To make the claim fit the volume may format a raw disk. */
function modeLines({ own }: Match): readonly string[] {
  return [
    showLine('pv', own?.pv.name),
    'find out which volumeMode the data was written with. A raw disk (Block) that is used as Filesystem gets FORMATTED',
    'if the PersistentVolume is wrong, give it policy Retain, delete its claim and then its object, and write it again with that mode',
    'only if the PersistentVolume is right, ask for the same in the manifest of the claim',
  ];
}

function pvLine(match: Match): readonly string[] {
  return [showLine('pv', match.own?.pv.name), ...twinLines(match), 'ask for the same in the manifest, or in the claim'];
}

/** Under policy Delete, the attachment may be all that keeps a disk: its driver deletes it once it is detached. */
function keptFirst(own: Candidate | undefined): string {
  return own?.pv === undefined || own.pv.policy === 'Retain' ? '' : `${retainLine(own.pv.name)} && `;
}
