import { OPERATORS, operatorOf } from '../../inventory/operators/index.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** An object that a step makes. With `pools` it is a database that the step does not make, and to which it adds these. */
export interface Begun {
  readonly key: string;
  readonly object: KubeObject;
  readonly pools?: readonly KubeObject[];
}

/** The databases that get new pools, under the keys of these. Their members start as those of a new database do. */
export function withNewPools(begun: readonly Begun[]): Begun[] {
  return OPERATORS.flatMap(({ pools, kind, versions: [apiVersion] }) => {
    const own = begun.filter(({ object }) => object.kind === pools?.kind);
    const nameOf = ({ object }: Begun): string => object.metadata.labels?.[pools?.label ?? ''] ?? '';
    const byDatabase = Map.groupBy(own, (one) => `${one.object.metadata.namespace ?? ''}/${nameOf(one)}`);
    return [...byDatabase].flatMap(([database, all]) => {
      const [namespace = '', name = ''] = database.split('/');
      const isNew = begun.some(
        ({ object: one }) => one.kind === kind && one.metadata.name === name && one.metadata.namespace === namespace,
      );
      const object = { apiVersion, kind, metadata: { namespace, name } };
      return isNew ? [] : { key: all.map(({ key }) => key).join(' or '), object, pools: all.map((one) => one.object) };
    });
  });
}

/** Whether a claim of this database is of a member that starts now. */
export function isOfNewMember({ object, pools }: Begun, claim: string): boolean {
  return pools?.some(({ metadata }) => metadata.name === operatorOf(object)?.pools?.poolOf(object, claim)) ?? true;
}
