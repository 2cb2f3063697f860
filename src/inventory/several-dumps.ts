import { DrctlError } from '../model/errors.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { textAt } from './fields.ts';
import { isMadeAfter } from './lately.ts';
import { type Manifest, UNREADABLE } from './manifests.ts';
import { pvFactsOf } from './persistent-volume.ts';

type Filed = Pick<Manifest, 'file' | 'object'>;

/**
 * The objects of the manifests, with each PersistentVolume once: its last dump. A folder may hold the dumps of several days.
 * Throws `UNREADABLE` where two dumps of one object disagree about where the data of this namespace is: the order of files must not decide that.
 */
export function agreedIn(all: readonly Filed[], namespace: string, impactAt: string | undefined): KubeObject[] {
  const byObject = Map.groupBy(
    all,
    ({ object: { kind, metadata } }) => `${kind} ${metadata.namespace ?? namespace}/${metadata.name}`,
  );
  for (const same of byObject.values())
    if (same.length > 1 && same.some(({ object }) => (namespaceOf(object) ?? namespace) === namespace))
      assertAgreed(same, impactAt);
  return withLastDumps(all.map(({ object }) => object));
}

/** The objects, with each PersistentVolume once: its last dump. */
export function withLastDumps(objects: readonly KubeObject[]): KubeObject[] {
  // two paths of a run may lead to one file
  const volumes = new Set(objects.filter(({ kind }) => kind === 'PersistentVolume'));
  const byName = Map.groupBy(volumes, ({ metadata }) => metadata.name);
  const older = new Set([...byName.values()].flatMap((same) => same.toSorted(newestFirst).slice(1)));
  return objects.filter((one) => !older.has(one));
}

/** Manifests of claims, by how well they tell what a claim was: dumps of after the incident start, written ones, then earlier dumps by their age. */
export function bestLast(claims: readonly KubeObject[], impactAt: string | undefined): KubeObject[] {
  const rankOf = ({ metadata: { creationTimestamp } }: KubeObject): number =>
    isMadeAfter(creationTimestamp, impactAt) ? -1 : Date.parse(creationTimestamp ?? '') || 0;
  const namesVolume = ({ spec }: KubeObject): number => Number(Boolean(textAt(spec, 'volumeName')));
  return claims.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || versionOf(a) - versionOf(b) || namesVolume(a) - namesVolume(b),
  );
}

function versionOf({ metadata }: KubeObject): number {
  return Number(metadata.resourceVersion ?? 0);
}

function namespaceOf({ metadata, spec }: KubeObject): string | undefined {
  return metadata.namespace ?? textAt(spec, 'claimRef', 'namespace');
}

/** One that a person has written has no times, and comes last. Tools may strip the version from a dump. A volume never shrinks. */
function newestFirst(one: KubeObject, other: KubeObject): number {
  const [a, b] = [pvFactsOf(one), pvFactsOf(other)];
  return (
    (b.createdAt ?? '').localeCompare(a.createdAt ?? '') ||
    versionOf(other) - versionOf(one) ||
    (b.phaseSince ?? '').localeCompare(a.phaseSince ?? '') ||
    (b.capacityBytes ?? 0) - (a.capacityBytes ?? 0)
  );
}

function assertAgreed(same: readonly Filed[], impactAt: string | undefined): void {
  const said = new Map<string, { file: string; value: string }>();
  for (const { file, object } of same)
    for (const [what, value] of Object.entries(whereDataIs(object, impactAt))) {
      if (!value) continue;
      const first = said.get(what) ?? { file, value };
      said.set(what, first);
      if (first.value === value) continue;
      const text = `the manifests have ${object.kind} ${object.metadata.name} twice. Its ${what} is ${first.value} in ${first.file}, and ${value} in ${file}`;
      throw new DrctlError(UNREADABLE, 'user', text, {
        nextSteps: [
          'keep only the last dump from before the disaster. Then resume with --accept-definition --because "…"',
        ],
      });
    }
}

/** A claim that was made after the disaster is on another volume for a known reason. */
function whereDataIs(object: KubeObject, impactAt: string | undefined): Record<string, string | undefined> {
  const { kind, metadata } = object;
  if (kind === 'PersistentVolume') {
    const { handle, address, node, claim, fsType } = pvFactsOf(object);
    return { disk: handle, address, node, filesystem: fsType, claim: claim && `${claim.namespace}/${claim.name}` };
  }
  if (kind !== 'PersistentVolumeClaim') return { primary: textAt(object, 'status', 'currentPrimary') };
  const roles = Object.entries(metadata.labels ?? {}).filter(([key]) => /role$/i.test(key));
  const isLate = isMadeAfter(metadata.creationTimestamp, impactAt);
  return { ...Object.fromEntries(roles), ...(!isLate && { volume: textAt(object, 'spec', 'volumeName') }) };
}
