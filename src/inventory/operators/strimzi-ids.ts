import type { KubeObject } from '../../ports/read-world.ts';
import { numberAt } from '../fields.ts';

/** The first `count` ids of an annotation such as `[3,10-19]`, the lowest first. */
export function firstIds(annotation: string, count: number): number[] {
  if (!/^\[\d+(?:-\d+)?(?:,\d+(?:-\d+)?)*\]$/.test(annotation)) return [];
  const ids = annotation
    .slice(1, -1)
    .split(',')
    .flatMap((range) => {
      const [from = 0, to = from] = range.split('-').map(Number);
      return Array.from({ length: Math.min(to - from + 1, count) }, (_, at) => from + at);
    });
  return ids.slice(0, count).toSorted((a, b) => a - b);
}

/**
 * By pool: the node ids of its claims (`had`), and one more for each replica without a claim. Where an annotation has too few ids, Strimzi takes the
 * lowest one that no node has yet. That may be the id of a disk of a later pool (strimzi-kafka-operator: `NodeIdAssignor`).
 */
export function fullIds(
  had: ReadonlyMap<string, readonly number[]>,
  pools: readonly KubeObject[],
): Map<string, number[]> {
  const taken = new Set([...had.values()].flat());
  const replicas = new Map(pools.map(({ metadata, spec }) => [metadata.name, numberAt(spec, 'replicas') ?? 0]));
  const full = new Map<string, number[]>();
  for (const pool of new Set([...had.keys(), ...replicas.keys()])) {
    const ids = [...(had.get(pool) ?? [])];
    // a gap among its own ids is most likely the node whose disk is gone
    for (let id = ids[0] ?? 0; ids.length < (replicas.get(pool) ?? 0); id += 1) if (!taken.has(id)) ids.push(id);
    for (const id of ids) taken.add(id);
    if (ids.length > 0)
      full.set(
        pool,
        ids.toSorted((a, b) => a - b),
      );
  }
  return full;
}
