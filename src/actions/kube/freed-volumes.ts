import { isMadeAfter } from '../../inventory/lately.ts';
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
  const pvs = await kube.facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const free = pvs.filter((pv) => isFreed(pv, situation));
  const bound = new Set(pvs.flatMap(({ name, phase }) => (phase === 'Bound' ? name : [])));
  return databases.flatMap(({ key, object }) => {
    const classes = valuesIn(object, CLASS);
    const fitting = free.filter((pv) => classes.length === 0 || classes.includes(pv.storageClass));
    const named = valuesIn(object, VOLUME).filter((one) => !bound.has(one));
    const names = [...new Set([...named, ...fitting.map(({ name }) => name)])];
    const { namespace = '', name } = object.metadata;
    const means = 'If none of them has data that anybody needs';
    const guard: Guard = { name: 'free-volumes', object: `${namespace}/${name}`, evidence: digestOf(names), overridable: true, means }; // prettier-ignore
    if (names.length === 0 || isOverridden(guard, situation)) return [];
    const shown = names.slice(0, SHOWN);
    const more = names.length > SHOWN ? ` and ${names.length - SHOWN} more` : '';
    const text = `${key} is not made yet: no claim has ${shown.join(', ')}${more}. Data may be there, and the operator may write an empty database over it`;
    const next = [
      `see what they are: kubectl describe pv ${shown.join(' ')}`,
      ...shown.map(
        (one) => `if ${one} was of this database, name the claim that it had: --choose ${namespace}/CLAIM=${one}`,
      ),
    ];
    return { key, text, next, guard };
  });
}

/**
 * A driver names a volume after the claim for which it makes it. On other volumes, Kubernetes leaves a mark when it binds them. One that somebody
 * has applied again since the disaster has neither.
 */
function isFreed({ claim, phase, name, boundByController, createdAt }: PvFacts, { impactAt }: Situation): boolean {
  const wasUsed = name.startsWith('pvc-') || boundByController !== undefined || isMadeAfter(createdAt, impactAt);
  return !claim && phase === 'Available' && wasUsed;
}

/** None is named where the database takes the default. */
const CLASS = /"(?:storageClass(?:Name)?|class)":"([^"]*)"/g;
/** The template of its claims may name a volume that a person has written. */
const VOLUME = /"volumeName":"([^"]+)"/g;

/** Each operator has its own place for these fields. */
function valuesIn({ spec }: KubeObject, field: RegExp): string[] {
  return [...JSON.stringify(spec ?? {}).matchAll(field)].flatMap(([, value]) => value ?? []);
}
