import { operatorOf } from '../../inventory/operators/index.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { Holders } from './holders.ts';

/**
 * Of the claims that have snapshots, those that are to come back. `left` are the claims that have a disk. A member that seems replaced
 * stays if `follow` leads from its snapshots to a disk: it may have been moved there. The number of members proves nothing, because
 * the disk of an earlier member may fill it.
 */
export async function withoutReplaced(
  copied: readonly string[],
  {
    databases,
    left,
    chosen,
    members,
  }: {
    readonly databases: readonly KubeObject[];
    readonly left: readonly string[];
    /** The claims that dumps tell of. */
    readonly members: readonly string[];
    readonly chosen: Readonly<Record<string, string>>;
  },
  follow: (claims: readonly string[]) => Promise<readonly Holders[]>,
): Promise<string[]> {
  const names = [...new Set(copied)];
  // no other member is needed where a person has named a primary that has its disk
  const open = databases.filter(({ metadata }) => !left.includes(chosen[metadata.name] ?? ''));
  const found = await follow(names.filter((name) => isReplacedMember(name, open, left)));
  const moved = found.flatMap(({ claim, all }) =>
    all.some(({ by }) => by === 'copy' || by === 'snapshot') ? claim.name : [],
  );
  // a dump that has none of the members with a disk may be the later state
  const confirmed = left.filter((name) => members.includes(name));
  const later = members.filter(
    (name) => isReplacedMember(name, open, left) && !isReplacedMember(name, open, confirmed),
  );
  return names.filter(
    (name) => moved.includes(name) || later.includes(name) || !isReplacedMember(name, databases, left),
  );
}

/** An operator replaces members, and snapshots of the earlier ones stay. Where another member has its disk, the operator copies from that. */
function isReplacedMember(claim: string, databases: readonly KubeObject[], left: readonly string[]): boolean {
  return databases.some((database) => {
    const operator = operatorOf(database);
    if (!operator?.adoption || !operator.marksOf(database, claim)) return false;
    const members = left.filter((name) => operator.marksOf(database, name)).map(operator.adoption.memberOf);
    return members.length > 0 && !members.includes(operator.adoption.memberOf(claim));
  });
}
