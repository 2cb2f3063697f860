import type { JsonObject } from '../model/json.ts';
import { mapOf, mapsAt, textOf } from './spelled.ts';

/** The fields that say where a deployer reads and deploys, as a path of kustomize has them: with dots or with slashes. */
const PLACE =
  /\bspec[./](?:template[./]spec[./])?(?:destination|source[./](?:path|repoURL)|sources[./](?:[^./\s]+[./])?(?:path|repoURL)|path|targetNamespace|releaseName|storageNamespace)\b/;

/** Whether the text of a configuration, a transformer or a patch names such a field. */
export function namesPlace(text: string): boolean {
  return PLACE.test(text);
}

/** A JSON patch that takes such a field from another one. drctl keeps too little of a deployer to apply that. */
export function copiesToPlace(patch: string): boolean {
  return /\bop["']?\s*:\s*["']?(?:copy|move)\b/.test(patch) && namesPlace(patch);
}

/** A field of another object, whose value goes into such a field. */
export interface ValueSource {
  /** `` where any object of the kind may be meant. */
  readonly name: string;
  readonly kind: string;
  readonly field: string;
}

/** What a kustomization does to the place of deployers, and drctl does not apply. */
export interface Steering {
  /** `replacements`, `configurations`: as a person finds it in the file. Absent where it only renames objects. */
  readonly by?: string;
  /** Only compared. */
  readonly text: string;
  readonly sources: readonly ValueSource[];
}

/** `vars` reach a field only where a configuration says so. */
export function sourcesOfVars(kustomization: JsonObject): ValueSource[] {
  return mapsAt(kustomization, 'vars').map(({ objref, fieldref }) =>
    sourceOf(mapOf(objref), mapOf(fieldref)['fieldPath']),
  );
}

export function sourceOf({ kind, name }: Readonly<Record<string, unknown>>, field: unknown): ValueSource {
  return { kind: textOf(kind) ?? '', name: textOf(name) ?? '', field: textOf(field) ?? 'metadata.name' };
}
