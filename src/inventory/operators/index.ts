import { groupOf } from '../../model/object-ref.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { cloudNativePg } from './cloudnative-pg.ts';
import { crunchy } from './crunchy.ts';
import { elastic } from './elastic.ts';
import type { Operator } from './operator.ts';
import { strimzi } from './strimzi.ts';
import { zalando } from './zalando.ts';

/** Every operator that drctl knows. */
export const OPERATORS: readonly Operator[] = [cloudNativePg, crunchy, elastic, strimzi, zalando];

/** The operator for which an object stands for one database; undefined for all else. */
export function operatorOf({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): Operator | undefined {
  return OPERATORS.find((one) => one.kind === kind && groupOf(one.versions[0]) === groupOf(apiVersion));
}

/** For the screen, as one sentence without a full stop; undefined where all of them were tried. */
export function untriedText(databases: readonly Pick<KubeObject, 'apiVersion' | 'kind'>[]): string | undefined {
  const found = databases.flatMap((one) => operatorOf(one) ?? []);
  const names = [...new Set(found.filter(({ triedWith }) => triedWith === undefined).map(({ name }) => name))];
  return names.length === 0
    ? undefined
    : `${names.join(' and ')}: not tried with the operator. drctl knows ${names.length === 1 ? 'its' : 'their'} objects from the documentation`;
}

/** Whether `--choose NAME=VALUE` names the primary of one of these. A member of another database may have a claim of that name. */
export function namesPrimary(name: string, value: string, databases: readonly KubeObject[]): boolean {
  return databases.some((one) => one.metadata.name === name && operatorOf(one)?.marksOf(one, value) !== undefined);
}
