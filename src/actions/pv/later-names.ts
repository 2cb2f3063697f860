import { isThere } from '../../inventory/disks.ts';
import { HOUR, isMadeAfter } from '../../inventory/lately.ts';
import { mayBeLaterName } from '../../inventory/later-name.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Survey } from '../../inventory/survey.ts';
import { claimNamesIn } from '../../inventory/workloads.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { Found } from './rebuild-table.ts';

interface Seen {
  readonly survey: Survey;
  readonly expected: readonly { readonly name: string; readonly chosen?: string | undefined }[];
  readonly manifests: readonly KubeObject[];
}

/**
 * Only its tags give a claim its disk, and a later disk that nobody asks for has a name like it. Members of a set are left out: their numbers
 * differ for another reason.
 */
export function askAboutLaterName(
  found: readonly Found[],
  { survey, expected, manifests }: Seen,
  { impactAt }: Pick<Situation, 'impactAt'>,
): Planned | undefined {
  const asked = new Set([
    ...expected.flatMap(({ name, chosen }) => [name, chosen]),
    ...survey.volumes.map(({ handle }) => handle),
  ]);
  const left = (survey.cloud?.volumes ?? []).filter(
    (disk) =>
      isThere(disk) &&
      !asked.has(disk.id) &&
      !asked.has(claimIn(disk)?.name) &&
      !isMadeAfter(disk.createTime, impactAt),
  );
  if (left.length === 0) return undefined;
  const mounted = new Set(claimNamesIn(manifests));
  for (const {
    match: { claim },
    bare: { disk, dump },
  } of found) {
    if (!disk || dump || claim.chosen !== undefined || !mounted.has(claim.name)) continue;
    const [later] = left
      .filter(({ createTime }) => Date.parse(createTime) > Date.parse(disk.createTime) + HOUR)
      .filter((one) => mayBeLaterName(claim.name, claimIn(one)?.name ?? ''))
      .toSorted((a, b) => b.createTime.localeCompare(a.createTime));
    if (!later) continue;
    const [name, other] = [`${claim.namespace}/${claim.name}`, claimIn(later)?.name ?? ''];
    return {
      effect: 'blocked',
      because: `only its tags give claim ${name} the disk ${disk.id}, made ${disk.createTime.slice(0, 16)}Z. The later disk ${later.id}, made ${later.createTime.slice(0, 16)}Z for claim ${other}, may have replaced it: no manifest has that claim`,
      next: [
        `if the application last ran on the disk of ${other}: --choose ${name}=${later.id}`,
        `if it last ran on ${disk.id}: --choose ${name}=${disk.id}`,
      ],
    };
  }
  return undefined;
}
