import { setFactsOf } from '../inventory/workloads.ts';
import type { Change } from '../model/change.ts';
import { isDrctlError } from '../model/errors.ts';
import { CANNOT_SEE, type KubeReader } from '../ports/read-world.ts';
import type { HiddenOwner } from './cluster-view.ts';
import { isKind, type Thing } from './thing.ts';

/**
 * The databases that StatefulSets name by a label alone. Such an operator deletes the set and its claims with the database, so the database is
 * read like an owner. One that cannot be read counts as a hidden owner, unless the Changes only end pods, which own no database.
 */
export async function labelledDatabases(
  things: readonly Thing[],
  changes: readonly Change[],
  kube: KubeReader,
): Promise<{ readonly found: Thing[]; readonly hidden: HiddenOwner[] }> {
  const [found, hidden]: [Thing[], HiddenOwner[]] = [[], []];
  if (changes.every(({ object }) => object.kind === 'Pod' || object.kind === 'PersistentVolume'))
    return { found, hidden };
  const known = new Set(things.map(({ object }) => object.metadata.uid));
  for (const set of things.filter((one) => isKind(one, 'apps', 'StatefulSet'))) {
    const { owner } = setFactsOf(set.object);
    if (!owner || owner.uid !== undefined) continue;
    const { apiVersion, kind, name } = owner;
    const { namespace = '' } = set.object.metadata;
    try {
      const object = (await kube.resource(apiVersion, kind)) && (await kube.get({ apiVersion, kind, name, namespace }));
      if (object && !known.has(object.metadata.uid)) found.push({ endpoint: set.endpoint, object });
    } catch (error) {
      if (!isDrctlError(error, CANNOT_SEE)) throw error;
      hidden.push({ name: `${kind} ${name}`, uid: `${kind} ${namespace}/${name}`, owns: set });
    }
  }
  return { found, hidden };
}
