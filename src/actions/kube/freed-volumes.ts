import { pvFactsOf, type PvFacts } from '../../inventory/persistent-volume.ts';
import { type Guard, isOverridden, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

/** A database that is not made, because Kubernetes may give its new claims volumes that have data. */
export interface Freed {
  readonly key: string;
  readonly text: string;
  readonly next: readonly string[];
  readonly guard: Guard;
}

/** So many volumes are named. */
const SHOWN = 3;

/**
 * People take the `claimRef` off a volume, to make it available again. Nothing then says whose it was. No manifest names the claims of a database,
 * so no step misses them: its operator makes new ones, they are bound to these volumes, and it begins an empty database there (fact 79).
 */
export async function freedVolumes(
  databases: readonly { readonly key: string; readonly object: KubeObject }[],
  kube: KubeReader,
  situation: Situation,
): Promise<Freed[]> {
  if (databases.length === 0) return [];
  const free = (await kube.facts('v1', 'PersistentVolume', {}, pvFactsOf)).filter(isFreed);
  return databases.flatMap(({ key, object }) => {
    const classes = classesIn(object);
    const names = free.flatMap((pv) => (classes.length === 0 || classes.includes(pv.storageClass) ? pv.name : []));
    const { namespace = '', name } = object.metadata;
    const means = 'If none of them has data that anybody needs';
    const guard: Guard = { name: 'free-volumes', object: `${namespace}/${name}`, evidence: digestOf(names), overridable: true, means }; // prettier-ignore
    if (names.length === 0 || isOverridden(guard, situation)) return [];
    const shown = names.slice(0, SHOWN);
    const more = names.length > SHOWN ? ` and ${names.length - SHOWN} more` : '';
    const text = `${key} is not made yet: its operator may begin an empty database on a volume that was used before, and is free now: ${shown.join(', ')}${more}`;
    const next = [
      `see what they are: kubectl describe pv ${shown.join(' ')}`,
      ...shown.map(
        (one) => `if ${one} was of this database, name the claim that it had: --choose ${namespace}/CLAIM=${one}`,
      ),
    ];
    return { key, text, next, guard };
  });
}

/** A driver names a volume after the claim for which it makes it. On other volumes, Kubernetes leaves a mark when it binds them. */
function isFreed({ claim, phase, name, boundByController }: PvFacts): boolean {
  return !claim && phase === 'Available' && (name.startsWith('pvc-') || boundByController !== undefined);
}

/** Each operator has its own place for the class. None is named where it takes the default. */
function classesIn({ spec }: KubeObject): string[] {
  const named = JSON.stringify(spec ?? {}).matchAll(/"(?:storageClass(?:Name)?|class)":"([^"]*)"/g);
  return [...named].flatMap(([, name]) => name ?? []);
}
