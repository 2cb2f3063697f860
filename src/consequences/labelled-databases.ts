import { OPERATORS } from '../inventory/operators/index.ts';
import { isForbidden, type KubeReader } from '../ports/read-world.ts';
import type { HiddenOwner } from './cluster-view.ts';
import { isKind, type Thing } from './thing.ts';

/**
 * The databases that StatefulSets name by a label alone. Such an operator deletes the set and its claims with the database, so the database is
 * read like an owner. One that may not be read is a hidden owner.
 */
export async function labelledDatabases(
  things: readonly Thing[],
  kube: KubeReader,
): Promise<{ readonly found: Thing[]; readonly hidden: HiddenOwner[] }> {
  const [found, hidden]: [Thing[], HiddenOwner[]] = [[], []];
  const known = new Set(things.map(({ object }) => object.metadata.uid));
  for (const set of things.filter((one) => isKind(one, 'apps', 'StatefulSet') && !one.object.metadata.ownerReferences))
    for (const {
      versions: [apiVersion],
      kind,
      databaseOfSet,
    } of OPERATORS) {
      const { labels = {}, namespace = '' } = set.object.metadata;
      const name = databaseOfSet?.(labels);
      if (name === undefined || !(await kube.resource(apiVersion, kind))) continue;
      try {
        const object = await kube.get({ apiVersion, kind, name, namespace });
        if (object && !known.has(object.metadata.uid)) found.push({ endpoint: set.endpoint, object });
      } catch (error) {
        if (!isForbidden(error)) throw error;
        hidden.push({ name: `${kind} ${name}`, uid: `${kind} ${namespace}/${name}`, owns: set });
      }
    }
  return { found, hidden };
}
