import type { CloudVolume } from '../ports/disks.ts';
import type { Candidate, ExpectedClaim, Problem } from './candidate.ts';
import { isMadeAfter } from './lately.ts';
import { notedClaimOf, protectorNote } from './noted-disks.ts';
import type { Survey } from './survey.ts';

/** The note of `ebs/mark` never decides which disk a claim gets. But no claim gets a disk against it, unless a person says so. */
export function noteProblems(
  { pv, cloud }: Pick<Candidate, 'pv' | 'cloud'>,
  claim: ExpectedClaim,
  survey: Survey,
  { impactAt, asked = new Set() }: { readonly impactAt?: string | undefined; readonly asked?: ReadonlySet<string> },
): Problem[] {
  const name = `${claim.namespace}/${claim.name}`;
  const seen = cloud && notedClaimOf(cloud);
  const other = seen && `${seen.namespace}/${seen.name}`;
  // A person may name a disk of the same namespace: the claim had another name before. That is no new name while the old one is still wanted.
  const isRenamed =
    other === claim.from ||
    (claim.chosen !== undefined && seen?.namespace === claim.namespace && !asked.has(other ?? ''));
  if (cloud && other !== undefined && other !== name && !isRenamed) {
    const text = `drctl has seen claim ${other}, not ${name}, on EC2 volume ${cloud.id}${protectorNote(cloud)}`;
    return [{ code: 'owner', text }];
  }
  const rivals = notedFor(claim, survey).filter(
    ({ id, createTime }) => id !== cloud?.id && !isMadeAfter(createTime, impactAt),
  );
  if (rivals.length === 0 || claim.chosen !== undefined) return [];
  const own = cloud?.id ?? pv?.name ?? '';
  return [
    {
      code: 'two-volumes',
      text: `${own} seems to belong to claim ${name}, but ${seenText(rivals)}`,
      next: [...choicesOf(rivals, name), `if ${own} has the data: --choose ${name}=${own}`],
    },
  ];
}

/** Where nothing but such a note is left of the claim. */
export function onlyNoted(claim: ExpectedClaim, survey: Survey): Problem | undefined {
  const [name, disks] = [`${claim.namespace}/${claim.name}`, notedFor(claim, survey)];
  if (disks.length === 0 || claim.chosen !== undefined) return undefined;
  const text = `no PersistentVolume names claim ${name}, but ${seenText(disks)}`;
  return { code: 'no-volume', text, next: choicesOf(disks, name) };
}

/** Each of ten thousand claims asks. */
const BY_CLAIM = new WeakMap<Survey, ReadonlyMap<string, readonly CloudVolume[]>>();

function notedFor({ namespace, name }: ExpectedClaim, survey: Survey): readonly CloudVolume[] {
  const known = BY_CLAIM.get(survey) ?? byClaim(survey);
  BY_CLAIM.set(survey, known);
  return known.get(`${namespace}/${name}`) ?? [];
}

/** Another cluster of the account may have a claim of the same name. A disk with a cluster tag is that one's if the survey says so, or if it is on a machine that is not our node. */
function byClaim({ cloud, nodes }: Survey): Map<string, CloudVolume[]> {
  const theirs = new Set(cloud?.elsewhere?.map(({ id }) => id));
  const ours = new Set(nodes.map(({ instance }) => instance));
  const isOthers = ({ id, attachments, clusters }: CloudVolume): boolean =>
    theirs.has(id) || (clusters.length > 0 && attachments.some(({ instance }) => !ours.has(instance)));
  const noted = (cloud?.noted ?? []).filter((one) => !isOthers(one));
  return Map.groupBy(noted, ({ madeFor }) => `${madeFor.namespace ?? ''}/${madeFor.name ?? ''}`);
}

function seenText(disks: readonly CloudVolume[]): string {
  return `drctl has seen it on ${disks.map((disk) => `${disk.id}${protectorNote(disk)}`).join(' and ')}`;
}

function choicesOf(disks: readonly CloudVolume[], claim: string): string[] {
  return disks.map(({ id }) => `if ${id} is of this cluster and has the data: --choose ${claim}=${id}`);
}
