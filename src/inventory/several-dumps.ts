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
  const older = new Set<Filed>();
  for (const same of byObject.values()) {
    if (same.length === 1) continue;
    if (same.some(({ object }) => (namespaceOf(object) ?? namespace) === namespace)) assertAgreed(same, impactAt);
    const volumes = same.filter(({ object }) => object.kind === 'PersistentVolume');
    for (const one of volumes.toSorted(newestFirst).slice(1)) older.add(one);
  }
  return all.flatMap((one) => (older.has(one) ? [] : [one.object]));
}

function namespaceOf({ metadata, spec }: KubeObject): string | undefined {
  return metadata.namespace ?? textAt(spec, 'claimRef', 'namespace');
}

/** One that a person has written has no times, and comes last. Tools may strip the version from a dump. A volume never shrinks. */
function newestFirst({ object: one }: Filed, { object: other }: Filed): number {
  const [a, b] = [pvFactsOf(one), pvFactsOf(other)];
  return (
    (b.createdAt ?? '').localeCompare(a.createdAt ?? '') ||
    Number(other.metadata.resourceVersion ?? 0) - Number(one.metadata.resourceVersion ?? 0) ||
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
    const { handle, node, claim, fsType } = pvFactsOf(object);
    return { disk: handle, node, filesystem: fsType, claim: claim && `${claim.namespace}/${claim.name}` };
  }
  if (kind !== 'PersistentVolumeClaim') return { primary: textAt(object, 'status', 'currentPrimary') };
  const roles = Object.entries(metadata.labels ?? {}).filter(([key]) => /role$/i.test(key));
  const isLate = isMadeAfter(metadata.creationTimestamp, impactAt);
  return { ...Object.fromEntries(roles), ...(!isLate && { volume: textAt(object, 'spec', 'volumeName') }) };
}
