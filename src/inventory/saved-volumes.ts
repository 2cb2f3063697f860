import type { Situation } from '../model/action.ts';
import type { JsonObject } from '../model/json.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { textAt } from './fields.ts';
import { type PvFacts, pvFactsOf } from './persistent-volume.ts';

/**
 * A PersistentVolume that is being deleted goes once it has policy Retain and no claim (fact 43). It may be all that names its disk and its
 * filesystem. So the run saves it, as a dump of its last moment would show it.
 */
export function toSave({ metadata, spec, status }: KubeObject): JsonObject {
  const leftAt = textAt(status, 'phase') === 'Bound' ? undefined : textAt(status, 'lastPhaseTransitionTime');
  const { name, labels = {}, annotations = {}, creationTimestamp } = metadata;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, labels, annotations, ...(creationTimestamp !== undefined && { creationTimestamp }) },
    spec: spec as JsonObject,
    status: { phase: 'Released', ...(leftAt !== undefined && { lastPhaseTransitionTime: leftAt }) },
  };
}

/** The manifests, and the volumes that runs have saved and that they do not have. One whose name they have for another disk gets a new name. */
export function withSaved(manifests: readonly KubeObject[], { saved }: Pick<Situation, 'saved'>): KubeObject[] {
  const all = new Map(((saved?.() ?? []) as unknown as KubeObject[]).map((one) => [one.metadata.name, one]));
  for (const manifest of manifests) {
    const { name } = manifest.metadata;
    const one = manifest.kind === 'PersistentVolume' ? all.get(name) : undefined;
    if (!one) continue;
    if (pvFactsOf(one).handle === pvFactsOf(manifest).handle) all.delete(name);
    else all.set(name, { ...one, metadata: { ...one.metadata, name: secondNameOf(name) } });
  }
  return [...manifests, ...all.values()];
}

/** The name of a saved volume whose own name is taken. */
export function secondNameOf(name: string): string {
  return `${name}-saved`;
}

/** Tells whether a run has saved a volume on the disk of this one. */
export function savedAmong(situation: Pick<Situation, 'saved'>): (pv: PvFacts) => boolean {
  const diskOf = ({ name, handle }: PvFacts): string => handle ?? name;
  const disks = new Set(withSaved([], situation).map(pvFactsOf).map(diskOf));
  return (pv) => disks.has(diskOf(pv));
}
