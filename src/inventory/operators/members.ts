import { commandLine } from '../../model/quote.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { numberAt } from '../fields.ts';
import type { ClaimMarks } from '../persistent-volume.ts';
import { operatorOf } from './index.ts';

/** Of these claims of a database, those for which its resource has no member or no volume, or among which its operator would pick. */
export function surplusOf(
  database: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[] = [],
): string[] {
  const { groupsOf, allClaimsOf, adoption } = operatorOf(database) ?? {};
  if (adoption) {
    const unasked = claims.filter((one) => !adoption.claimsOf(database, adoption.memberOf(one)).includes(one));
    // it deletes members until it has as many as it wants, and not by the age of their data (cloudnative-pg: findDeletableInstance)
    const hasMore = new Set(claims.map(adoption.memberOf)).size > (numberAt(database, 'spec', adoption.count) ?? 1);
    return unasked.length === 0 && hasMore ? [...claims] : unasked;
  }
  if (groupsOf)
    return groupsOf(database, claims, beside).flatMap(({ wanted, members }) =>
      members.length > wanted ? members.flat() : [],
    );
  const wanted = allClaimsOf?.(database) ?? [];
  return wanted.length === 0 ? [] : claims.filter((one) => !wanted.includes(one));
}

/** Which members would start empty beside others that have data: a text without a last full stop. Undefined where none would. */
export function emptyMembersText(
  database: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[],
): string | undefined {
  const { groupsOf, turnOf } = operatorOf(database) ?? {};
  const groups = groupsOf?.(database, claims, beside) ?? [];
  const short = groups.filter(({ wanted, members }) => members.length < wanted);
  if (short.length === 0 || groups.every(({ members }) => members.length === 0)) return undefined;
  const counts = short.map(({ name, wanted, members }) => `${members.length} of ${wanted} members of ${name}`);
  const then = turnOf
    ? 'A member without data may begin an empty database before the others'
    : 'The others start EMPTY';
  return `${database.kind} ${database.metadata.name} has data for ${counts.join(', and ')}. ${then}`;
}

/** Which volumes with backups are missing, of a database that has others of these claims: a text without a last full stop. */
export function lostBackupsText(database: KubeObject, claims: readonly string[]): string | undefined {
  const { backupClaimsOf, marksOf } = operatorOf(database) ?? {};
  const missing = backupClaimsOf?.(database).filter((one) => !claims.includes(one)) ?? [];
  if (missing.length === 0 || !claims.some((one) => marksOf?.(database, one))) return undefined;
  return `drctl has found no volume of claim ${missing.join(' or ')}, which is for backups of ${database.kind} ${database.metadata.name}. Its operator makes an empty one: take a full backup once the database runs`;
}

/** The claims that the member with this claim needs, perhaps with the claim itself. Empty where it is not of this database. */
export function siblingsOf(database: KubeObject, claim: string, beside: readonly KubeObject[]): readonly string[] {
  const operator = operatorOf(database);
  if (!operator?.marksOf(database, claim)) return [];
  const { adoption } = operator;
  return adoption?.claimsOf(database, adoption.memberOf(claim)) ?? operator.siblingsOf?.(database, claim, beside) ?? [];
}

/** What is left to a person where one of `renewed`, the claims on new volumes, is of this database. */
export function madeEarlyText(database: KubeObject, renewed: readonly string[]): string | undefined {
  const { ifMadeEarly, marksOf } = operatorOf(database) ?? {};
  return ifMadeEarly !== undefined && renewed.some((claim) => marksOf?.(database, claim))
    ? `${database.kind} ${database.metadata.name} may have been made again. ${ifMadeEarly}`
    : undefined;
}

/** A label that a person puts on a claim: it is of no member of its database. The claim and its volume stay. */
export const LEFT_OUT = 'drctl/left-out';

/** `marks` are those of a member of that name. While a claim has a label of the operator, the operator may take it all the same. */
export function isLeftOut({ labels = {} }: Pick<ClaimMarks, 'labels'>, marks: ClaimMarks): boolean {
  return labels[LEFT_OUT] === 'true' && Object.keys(marks.labels ?? {}).every((key) => labels[key] === undefined);
}

/** Whether the operator of this database takes that claim for one of its own. */
export function isMemberOf(
  database: KubeObject,
  claim: Pick<ClaimMarks, 'labels'> & { readonly name: string },
): boolean {
  const marks = operatorOf(database)?.marksOf(database, claim.name);
  return marks !== undefined && !isLeftOut(claim, marks);
}

/** The command that sets that label. It also takes away the labels by which the operator finds a claim. */
export function leaveOutLine(database: KubeObject, claims: readonly string[]): string {
  const marks = claims.flatMap((claim) => Object.keys(operatorOf(database)?.marksOf(database, claim)?.labels ?? {}));
  const where = ['kubectl', '-n', database.metadata.namespace ?? '', 'label', 'pvc', ...claims];
  return commandLine([...where, `${LEFT_OUT}=true`, ...[...new Set(marks)].map((key) => `${key}-`)]);
}

/** How many members its manifest asks for beyond those that have one of these claims. 0 also where the manifest names all claims. */
export function missingMembersOf(
  database: KubeObject,
  claims: readonly string[],
  beside: readonly KubeObject[] = [],
): number {
  const { groupsOf, adoption, marksOf } = operatorOf(database) ?? {};
  const own = [...new Set(claims)].filter((one) => marksOf?.(database, one));
  const groups = adoption
    ? [
        {
          wanted: numberAt(database, 'spec', adoption.count) ?? 1,
          members: own.filter((one) => adoption.memberOf(one) === one),
        },
      ]
    : (groupsOf?.(database, own, beside) ?? []);
  return groups.reduce((sum, { wanted, members }) => sum + Math.max(0, wanted - members.length), 0);
}

/** Whether its manifest asks for a member that has none of these claims. False for an object that is no database. */
export function lacksMember(database: KubeObject, claims: readonly string[], beside: readonly KubeObject[]): boolean {
  const named = operatorOf(database)?.allClaimsOf?.(database) ?? [];
  return missingMembersOf(database, claims, beside) > 0 || named.some((name) => !claims.includes(name));
}
