import type { Match } from '../../inventory/match.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { surplusOf } from '../../inventory/operators/members.ts';
import { groupOf } from '../../model/object-ref.ts';
import { commandLine } from '../../model/quote.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/**
 * A database that was made again too early may give its members other names. Such a claim never had an old volume, and to give it up would leave
 * the database empty beside its data. So its problem names the old volume, and the way onto it.
 */
export function withOldMembers(matches: readonly Match[], databases: readonly KubeObject[]): Match[] {
  const isOf = (database: KubeObject, { claim }: Match): boolean =>
    operatorOf(database)?.marksOf(database, claim.name) !== undefined;
  return matches.map((match) => {
    const database =
      (match.live ?? match.setAside[0]) && !match.own ? databases.find((one) => isOf(one, match)) : undefined;
    const old = database && matches.find((one) => one.own && !one.live && isOf(database, one));
    if (!database || !old) return withOtherNames(match, matches, databases);
    const { kind, apiVersion, metadata } = database;
    const { namespace, name } = match.claim;
    const resource = `${operatorOf(database)?.resource ?? kind}.${groupOf(apiVersion)}`;
    const running = {
      text: `${kind} ${namespace}/${metadata.name} runs on the new claim ${name}. Its old claim was ${old.claim.name}, whose volume is still there`,
      next: [
        `if it began empty: delete it, give up ${name}, and let the run make it again on the old claims: ${commandLine(['kubectl', '-n', namespace, 'delete', resource, metadata.name])}`,
      ],
    };
    // the database was deleted, as that advice says: only the new volume of the claim is left
    const deleted = {
      next: [
        `if it began empty, give it up, and ${kind} ${metadata.name} is made on its old claims, such as ${old.claim.name}: --override no-volume:${namespace}/${name} --because "…"`,
        ...match.setAside.flatMap(({ pv }) =>
          pv ? `if the NEW volume ${pv.name} has the data: --choose ${namespace}/${name}=${pv.name}` : [],
        ),
      ],
    };
    const told = match.live ? running : deleted;
    return { ...match, problems: match.problems.map((one) => (one.code === 'no-volume' ? { ...one, ...told } : one)) };
  });
}

/** The manifest may call its members otherwise than before, as with a nodeSet of another name. The old volumes then wait under the old names. */
function withOtherNames(match: Match, matches: readonly Match[], databases: readonly KubeObject[]): Match {
  const { namespace, name } = match.claim;
  const database = match.own ? undefined : databases.find((one) => operatorOf(one)?.allClaimsOf?.(one).includes(name));
  if (!database) return match;
  const old = matches.flatMap(({ own, claim }) =>
    own && operatorOf(database)?.marksOf(database, claim.name) ? claim.name : [],
  );
  const [other] = surplusOf(database, old);
  if (other === undefined) return match;
  const told = {
    text: `no volume is left of claim ${namespace}/${name}. One is left of ${other}, for which ${database.kind} ${database.metadata.name} has no member`,
    next: [
      'if its members had other names, or there were more, correct its manifest: --accept-definition --because "…"',
    ],
  };
  return { ...match, problems: match.problems.map((one) => (one.code === 'no-volume' ? { ...one, ...told } : one)) };
}
