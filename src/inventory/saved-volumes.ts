import type { Situation } from '../model/action.ts';
import type { JsonObject } from '../model/json.ts';
import type { KubeObject } from '../ports/read-world.ts';

/**
 * A PersistentVolume that is being deleted goes once it has policy Retain and no claim (fact 43). It may be all that names its disk and its
 * filesystem. So the run saves it, as a dump of its last moment would show it.
 */
export function toSave({ metadata, spec }: KubeObject): JsonObject {
  const { name, labels = {}, annotations = {}, creationTimestamp } = metadata;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, labels, annotations, ...(creationTimestamp !== undefined && { creationTimestamp }) },
    spec: spec as JsonObject,
    status: { phase: 'Released' },
  };
}

/** The manifests, and the volumes that runs have saved and that they do not have. */
export function withSaved(manifests: readonly KubeObject[], { saved }: Pick<Situation, 'saved'>): KubeObject[] {
  const all = new Map(((saved?.() ?? []) as unknown as KubeObject[]).map((one) => [one.metadata.name, one]));
  for (const { kind, metadata } of manifests) if (kind === 'PersistentVolume') all.delete(metadata.name);
  return [...manifests, ...all.values()];
}
