import { numberAt } from '../../inventory/fields.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { emptyMembersText, leaveOutLine, siblingsOf, surplusOf } from '../../inventory/operators/members.ts';
import type { KubeObject } from '../../ports/read-world.ts';

interface Misfit {
  readonly because: string;
  readonly next: readonly string[];
}

/** Why a new database would not start on the right ones of its claims. Undefined where its members and its claims fit each other. */
export function misfitOf(
  database: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[],
): Misfit | undefined {
  return (
    partOfMember(database, claims, beside) ??
    tooManyClaims(database, claims, beside) ??
    emptyFirstMember(database, claims) ??
    emptyAmongFirst(database, claims, beside)
  );
}

/** A person has given up the log or a tablespace of a member. That member could still become the leader. */
function partOfMember(
  database: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[],
): Misfit | undefined {
  const { turnOf, adoption } = operatorOf(database) ?? {};
  if (!turnOf && !adoption) return undefined;
  for (const claim of claims) {
    const needed = siblingsOf(database, claim, beside);
    const lacking = needed.find((one) => !claims.includes(one));
    if (lacking === undefined) continue;
    return {
      because: `the member with claim ${claim} lacks ${lacking}. It may not start, or become the leader with only a part of the data`,
      next: [
        `if another member is whole, leave this one out; its disks stay: ${leaveOutLine(
          database,
          claims.filter((one) => one === claim || needed.includes(one)),
        )}`,
        'if it is to start without that volume, take the volume out of its manifest until it runs: --accept-definition --because "…"',
      ],
    };
  }
  return undefined;
}

/** A disk of a member that was removed long ago looks like any other. So does that of the last primary. */
function tooManyClaims(
  database: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[],
): Misfit | undefined {
  const { namespace = '' } = database.metadata;
  const surplus = surplusOf(database, claims, beside);
  if (surplus.length === 0) return undefined;
  // a member of CloudNativePG goes with its log and its tablespaces
  const { memberOf = (claim: string) => claim, count } = operatorOf(database)?.adoption ?? {};
  const members = [...Map.groupBy(surplus, memberOf).values()];
  const wanted = count === undefined ? Infinity : (numberAt(database, 'spec', count) ?? 1);
  return {
    because:
      members.length > wanted
        ? `its manifest has ${count ?? ''}: ${wanted}, and ${members.length} members have claims. Its operator deletes members until the numbers agree, perhaps those with the newest data`
        : `its manifest does not have a place for each of the claims ${surplus.join(', ')}. It may start without the one that has the newest data`,
    next: [
      `see the age of each disk: drctl volumes --namespace ${namespace}`,
      'if it had more members or volumes, or other names for them, correct its manifest: --accept-definition --because "…"',
      ...members.map(
        (own) =>
          `if ${own[0] ?? ''} belongs to a member that was removed, leave it out; its disk stays: ${leaveOutLine(database, own)}`,
      ),
    ],
  };
}

/** Patroni's record of the leader goes with the database. A member that starts first without data begins a new one, which the others cannot join. */
function emptyFirstMember(database: KubeObject, names: readonly string[]): Misfit | undefined {
  const { allClaimsOf, turnOf } = operatorOf(database) ?? {};
  const { namespace = '' } = database.metadata;
  const first = allClaimsOf?.(database).find((claim) => turnOf?.(database, claim) === 0);
  if (first === undefined || names.length === 0 || names.includes(first)) return undefined;
  return {
    because: `its first member has no claim ${first}, and would begin an empty database beside the data on ${names.join(', ')}`,
    next: [
      ...(JSON.stringify(database).includes(`"${first}"`)
        ? [`if ${first} is gone or left out, take it out of the manifest: --accept-definition --because "…"`]
        : []),
      `see which disk has the data: drctl volumes --namespace ${namespace}`,
      'copy that disk: aws ec2 create-snapshot --volume-id VOLUME',
      `then give the copy to the first member: --choose ${namespace}/${first}=SNAPSHOT`,
      // its members find their claims by name, whatever the labels say
      'if it is to begin empty, give it another name in its manifest: --accept-definition --because "…"',
    ],
  };
}

/** Where all members start together, Patroni lets the first one that asks begin the database, also one without data (patroni: `Ha.bootstrap`). */
function emptyAmongFirst(
  database: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[],
): Misfit | undefined {
  const because = operatorOf(database)?.turnOf && emptyMembersText(database, claims, beside);
  if (because === undefined) return undefined;
  return {
    because,
    next: [
      `look for the other disks: drctl volumes --namespace ${database.metadata.namespace ?? ''}`,
      'if they are gone, keep only the members with data in its manifest, and add the others once it runs: --accept-definition --because "…"',
    ],
  };
}
