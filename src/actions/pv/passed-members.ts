import type { Match } from '../../inventory/match.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { givingUp } from './blocked-claims.ts';
import { expectedClaimsOf } from './expected-claims.ts';

interface Seen {
  readonly manifests: readonly KubeObject[];
  readonly movedAway: ReadonlyMap<string, string>;
}

/**
 * pv/rebuild takes no copy, and not one of several disks. pv/rebind asks about those, but only for claims that it knows. The claims of an
 * operator or an autoscaled set may be known by their disks alone, and one of them may have been the primary. So pv/rebuild asks.
 * `passed` are the claims for which it has taken no disk.
 */
export function askAboutPassedMember(
  given: { readonly namespace: string; readonly claims?: readonly string[] | undefined },
  passed: readonly Match[],
  { manifests, movedAway }: Seen,
  situation: Situation,
): Planned | undefined {
  const open = passed.flatMap(({ claim, candidates, setAside }) => {
    if (claim.chosen !== undefined || candidates.some(({ pv }) => pv)) return [];
    const disks = candidates.flatMap((one) => (setAside.includes(one) ? [] : (one.cloud ?? [])));
    const own = disks.filter(({ id }) => !movedAway.has(id));
    return own.length === 0 || isOverridden(givingUp(claim), situation) ? [] : { claim, disks: own };
  });
  if (open.length === 0) return undefined;
  const { namespace } = given;
  const namesIf = (awaited: string[]) =>
    new Set(expectedClaimsOf({ namespace, claims: given.claims ?? [], awaited }, manifests).map(({ name }) => name));
  const [named, members] = [namesIf([]), namesIf(open.map(({ claim }) => claim.name))];
  const first = open.find(({ claim }) => members.has(claim.name) && !named.has(claim.name));
  if (!first) return undefined;
  const of = `${namespace}/${first.claim.name}`;
  const hasTwins = new Set(first.disks.flatMap(({ clusters }) => clusters.slice(0, 1))).size > 1;
  return {
    effect: 'blocked',
    because: `only the tags of ${first.disks.map(({ id }) => id).join(' and ')} tell of member ${of}, and they do not prove where its data is. It may have the newest data`,
    next: [
      ...(hasTwins ? ['name the cluster that was lost: --lost-cluster NAME'] : []),
      ...first.disks.map((disk) => `if ${disk.id} is right (${originOf(disk)}): --choose ${of}=${disk.id}`),
    ],
    guards: [givingUp(first.claim)],
    lasting: true,
  };
}

function originOf({ createTime, snapshotId, clusters }: CloudVolume): string {
  const from = snapshotId === undefined ? '' : ` from ${snapshotId}`;
  return `made ${createTime.slice(0, 16)}Z${from}${clusters.map((name) => ` for cluster ${name}`).join(' and')}`;
}
