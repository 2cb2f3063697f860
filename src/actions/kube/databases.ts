import { claimFactsOf, type ClaimFacts } from '../../inventory/claim.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { emptyMembersText, isLeftOut } from '../../inventory/operators/members.ts';
import type { Operator, Adoption } from '../../inventory/operators/operator.ts';
import type { ClaimMarks } from '../../inventory/persistent-volume.ts';
import { commandLine } from '../../model/quote.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';
import { showLine } from '../next.ts';
import { misfitOf } from './database-members.ts';
import { type Begun, isOfNewMember } from './new-pools.ts';

/** A database that its operator would not find its data for, and begin empty or with the wrong primary. */
export interface Unready {
  readonly database: string;
  readonly because: string;
  readonly next: readonly string[];
}

/** Of a database that is to be made, the claims that its operator must find, with their volumes. */
interface Own {
  readonly operator: Operator;
  readonly claims: readonly { readonly live: ClaimFacts; readonly marks: ClaimMarks }[];
}

/** An operator looks at claims once, when its database is new: they must be there, Bound and marked by then. */
export async function unreadyDatabases(
  databases: readonly Begun[],
  kube: KubeReader,
  beside: readonly KubeObject[] = [],
): Promise<Unready[]> {
  const spaces = [...new Set(databases.map(({ object }) => object.metadata.namespace ?? ''))];
  const claims = await Promise.all(
    spaces.map((namespace) => kube.facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf)),
  );
  return databases.flatMap((database) => {
    const { key, object, pools } = database;
    const operator = operatorOf(object);
    if (!operator) return [];
    const own = claims.flat().flatMap((live) => {
      const marks = live.namespace === object.metadata.namespace && operator.marksOf(object, live.name);
      // no label keeps a claim from a member that mounts it by its name
      const isNamed = operator.allClaimsOf?.(object).includes(live.name) === true;
      return marks && (isNamed || !isLeftOut(live, marks)) ? [{ live, marks }] : [];
    });
    const names = own.map(({ live }) => live.name);
    const starting = own.filter(({ live }) => isOfNewMember(database, live.name));
    const byHand = (): Reason | undefined => {
      const why = pools
        ? operator.pools?.whyNot(object, pools, names, beside)
        : operator.byHand?.(object, names, beside);
      // the person who types these commands may not have seen the earlier steps
      const empty = emptyMembersText(object, names, beside);
      return why && empty ? { ...why, next: [`before you begin: ${empty}`, ...why.next] } : why;
    };
    const found =
      notBound({ operator, claims: starting }) ??
      notMarked({ operator, claims: own }) ??
      misfitOf(
        object,
        starting.map(({ live }) => live.name),
        beside,
      ) ??
      noPrimary(own, operator.adoption) ??
      (own.length > 0 ? byHand() : undefined);
    return found ? [{ database: key, ...found }] : [];
  });
}

type Reason = Omit<Unready, 'database'>;

function notBound({ claims }: Own): Reason | undefined {
  const { live } = claims.find(({ live }) => live.phase !== 'Bound') ?? {};
  if (!live) return undefined;
  const because = `its claim ${live.namespace}/${live.name} is ${live.phase}, not Bound`;
  return { because, next: [showLine('pvc', live.name, live.namespace)] };
}

function notMarked({ operator, claims }: Own): Reason | undefined {
  const lacking = claims.flatMap(({ live, marks }) => {
    const labels = besides(marks.labels, live.labels);
    const annotations = besides(marks.annotations, live.annotations);
    return labels || annotations
      ? [{ live, metadata: { ...(labels && { labels }), ...(annotations && { annotations }) } }]
      : [];
  });
  const [first] = lacking;
  if (!first) return undefined;
  const because = `${operator.name} finds its claims by labels, and ${first.live.namespace}/${first.live.name} lacks them: it would begin an empty database`;
  const next = lacking.map(({ live, metadata }) =>
    commandLine(['kubectl', '-n', live.namespace, 'patch', 'pvc', live.name, '-p', JSON.stringify({ metadata })]),
  );
  return { because, next };
}

function besides(wanted: ClaimMarks['labels'] = {}, live: Readonly<Record<string, string>>): ClaimMarks['labels'] {
  const missing = Object.entries(wanted).filter(([key, value]) => live[key] !== value);
  return missing.length === 0 ? undefined : Object.fromEntries(missing);
}

function noPrimary(claims: Own['claims'], labels: Adoption | undefined): Reason | undefined {
  if (!labels) return undefined;
  const roleOf = ({ live }: Own['claims'][number]): string | undefined =>
    labels.role.map((key) => live.labels[key]).find((role) => role !== undefined);
  const members = [...Map.groupBy(claims, ({ live }) => labels.memberOf(live.name))];
  const primaries = members.filter(([, own]) => own.some((one) => roleOf(one) === 'primary'));
  if (members.length < 2 || primaries.length === 1) return undefined;
  const isNone = primaries.length === 0;
  const because = isNone
    ? 'none of its claims says that it was the primary: its operator would take the last member, which may lack the newest data'
    : `${primaries.map(([name]) => name).join(' and ')} both say that they were the primary`;
  const next = (isNone ? members : primaries).map(([member, own]) => {
    const role = isNone ? 'primary' : 'replica';
    const words = [...own.map(({ live }) => live.name), ...labels.role.map((key) => `${key}=${role}`), '--overwrite'];
    const command = commandLine(['kubectl', '-n', own[0]?.live.namespace ?? '', 'label', 'pvc', ...words]);
    return `if ${member} was ${isNone ? 'the primary' : 'not'}: ${command}`;
  });
  return { because, next };
}
