import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { clusterText } from '../../inventory/cluster-note.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { savedAmong } from '../../inventory/saved-volumes.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Planned, Situation } from '../../model/action.ts';
import { MOVED_TAGS } from '../../model/owner-tags.ts';
import { counted } from '../../model/counted.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { snapshotsLine } from '../next.ts';

interface Unclear {
  readonly match: Match;
  /** The names of its volumes. */
  readonly several: readonly string[];
}

/** The manifests hold several PersistentVolumes for the claim, or another one than the cluster or the tags say: pv/rebind does not see them. */
export function askWhich(unclear: readonly Unclear[], dumped: readonly KubeObject[], situation: Situation): Planned {
  const dumps = dumped.map(pvFactsOf);
  const [first = '', ...more] = unclear.map(({ match: { claim } }) => `${claim.namespace}/${claim.name}`);
  const names = unclear[0]?.several ?? [];
  const others =
    more.length > 0 ? `. The same holds for ${counted(more.length, 'more claim')}: give one --choose for each` : '';
  const rest = `${counted(unclear.length - OFFERED, 'more claim')} will be asked about next. See the volumes of all: drctl volumes`;
  return {
    effect: 'blocked',
    because: `${names.length} volumes could be that of ${first}: ${names.join(', ')}${others}`,
    next: [
      ...(allDumped(unclear.slice(0, OFFERED), dumps, situation) ??
        unclear.slice(0, OFFERED).flatMap(({ match, several }) => offersFor(match, several, dumps, situation))),
      ...(unclear.length > OFFERED ? [rest] : []),
    ],
    lasting: true,
  };
}

/** So many claims get their lines in one question. */
const OFFERED = 25;

/**
 * The application was applied before its volumes: each claim has one volume that the manifests show Bound, and otherwise only new ones.
 * One command then answers for all. Undefined where a cloud, or anything else, has more to tell of a claim.
 */
function allDumped(
  unclear: readonly Unclear[],
  dumps: readonly PvFacts[],
  { impactAt }: Situation,
): string[] | undefined {
  const flags = unclear.flatMap(({ match: { claim, candidates }, several }) => {
    const isNew = (name: string): boolean =>
      candidates.some(({ pv, cloud }) => !cloud && pv?.name === name && isMadeAfter(pv.createdAt, impactAt));
    const [name, ...more] = several.filter((one) => !isNew(one));
    const dump = dumps.find((pv) => pv.name === name);
    const isOld = dump?.phase === 'Bound' && dump.createdAt !== undefined && !isMadeAfter(dump.createdAt, impactAt);
    const isPlain = isOld && more.length === 0 && candidates.every(({ cloud }) => !cloud);
    return isPlain ? `--choose ${claim.namespace}/${claim.name}=${dump.name}` : [];
  });
  if (flags.length < 2 || flags.length < unclear.length) return undefined;
  return [
    'each claim has one volume in the manifests. Its others are NEW, and may lack the data. To take one of those, name it in the command below. See all: drctl volumes',
    `if the volumes of the manifests are right: ${flags.join(' ')}`,
  ];
}

function offersFor(
  { claim, candidates }: Match,
  names: readonly string[],
  dumps: readonly PvFacts[],
  situation: Situation,
): string[] {
  const of = `${claim.namespace}/${claim.name}`;
  const isSaved = savedAmong(situation);
  const lines = names.map((name) => {
    const dump = dumps.find((pv) => pv.name === name || pv.handle === name);
    const { pv, cloud } = candidates.find((one) => one.pv?.name === name || one.cloud?.id === name) ?? {};
    const madeAt = cloud?.createTime ?? (pv ?? dump)?.createdAt ?? '';
    const facts = [
      madeAt === '' ? [] : `made ${madeAt.slice(0, 16)}Z`,
      cloud?.snapshotId === undefined ? [] : `from ${cloud.snapshotId}`,
      clusterText(cloud) ?? [],
      cloud?.tags[MOVED_TAGS.name] === claim.name ? 'a person once gave it to this claim' : [],
      isMadeAfter(madeAt, situation.impactAt) ? 'NEW, it may lack the data' : [],
      cloud?.attachments.flatMap(({ state, instance }) => (state === 'attached' ? `attached to ${instance}` : [])) ??
        [],
    ].flat();
    const made = facts.length === 0 ? '' : ` (${facts.join('; ')})`;
    const state = dump && isSaved(dump) ? ', which somebody deleted and drctl saved,' : stateOf(pv, dump);
    return {
      madeAt,
      wasBound: Number(dump?.phase === 'Bound'),
      line: `if ${name}${made}${state} is right: --choose ${of}=${name}`,
    };
  });
  // what was made after the disaster may be empty, so it comes last
  const rankOf = (madeAt: string): string => (isMadeAfter(madeAt, situation.impactAt) ? '' : `at ${madeAt}`);
  return lines
    .toSorted((a, b) => rankOf(b.madeAt).localeCompare(rankOf(a.madeAt)) || b.wasBound - a.wasBound)
    .map(({ line }) => line);
}

function stateOf(live: PvFacts | undefined, dump: PvFacts | undefined): string {
  if (live?.phase === 'Released' && live.phaseSince) return `, which is Released since ${live.phaseSince},`;
  return dump?.phase === 'Bound' || dump?.phase === 'Released' ? `, which was ${dump.phase} in the manifests,` : '';
}

/** Blocked where a person has chosen a dumped volume whose disk EC2 does not have. */
export function chosenAndGone(
  claims: readonly ExpectedClaim[],
  dumped: readonly KubeObject[],
  { cloud }: Survey,
): Planned | undefined {
  if (!cloud) return undefined;
  const disks = new Map(dumped.map(pvFactsOf).map(({ name, handle }) => [name, ec2VolumeIdOf(handle)]));
  const there = new Set([...cloud.volumes, ...(cloud.elsewhere ?? [])].map(({ id }) => id));
  for (const { namespace, name, chosen = '' } of claims) {
    const id = disks.get(chosen);
    if (id === undefined || there.has(id)) continue;
    return {
      effect: 'blocked',
      because: `the chosen ${chosen} was on ${id}, and EC2 does not have that disk`,
      next: [snapshotsLine([id]), `then name one: --choose ${namespace}/${name}=SNAPSHOT`],
      lasting: true,
    };
  }
  return undefined;
}

/** Without the dumped volumes that a person has chosen for another claim than their own. */
export function withoutGivenAway(objects: readonly KubeObject[], { choices = {} }: Situation): KubeObject[] {
  const takers = new Map(Object.entries(choices).map(([claim, volume]) => [volume, claim]));
  return objects.filter((one) => {
    if (one.kind !== 'PersistentVolume') return true;
    const { name, handle = name, claim } = pvFactsOf(one);
    const taker = takers.get(name) ?? takers.get(handle);
    return !claim || taker === undefined || taker === `${claim.namespace}/${claim.name}`;
  });
}
