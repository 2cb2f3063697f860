import { deploysElsewhere } from '../../inventory/argocd-destination.ts';
import { listAt, textAt } from '../../inventory/fields.ts';
import { unlessForbidden } from '../../inventory/unless-forbidden.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import { HOLD_NOTES, holderOf, holdMarksIn } from '../../model/hold-mark.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';

/** Kinds that a protection switches off. */
export const HELD_KINDS = [
  'Application',
  'Deployment',
  'StatefulSet',
  'Schedule',
  'BackupStorageLocation',
  'Kustomization',
  'HelmRelease',
];

/**
 * Objects that a sync would set back to what Git says, and that drctl has switched off. `isRequested` tells whether the step asks for an entry of the
 * Application's status. Objects that the caller may not read are missing. One that is Synced counts too: a sync also writes the fields of
 * `ignoreDifferences` (argo-cd docs: sync-options).
 */
export async function stoppedBelow(
  application: KubeObject,
  isRequested: (entry: unknown) => boolean,
  world: ReadWorld,
  { endpoint }: Situation,
): Promise<KubeObject[]> {
  const kube = world.kube(deploysElsewhere(application) ? 'cluster' : endpoint);
  const reads = listAt(application, 'status', 'resources')
    .filter((one) => HELD_KINDS.includes(textAt(one, 'kind') ?? '') && isRequested(one))
    .map(async (one) => {
      const [group, version = 'v1', kind = '', name = '', namespace = ''] = ['group', 'version', 'kind', 'name', 'namespace'].map((field) => textAt(one, field)); // prettier-ignore
      const apiVersion = group ? `${group}/${version}` : version;
      if (namespace === '' || !(await kube.resource(apiVersion, kind))) return undefined;
      return unlessForbidden(kube.get({ apiVersion, kind, name, namespace }), undefined);
    });
  return (await Promise.all(reads)).filter((one) => one !== undefined).filter(isSwitchedOff);
}

function isSwitchedOff({ metadata: { annotations = {} } }: KubeObject): boolean {
  return (annotations[HOLD_NOTES.freeze] ?? annotations[HOLD_NOTES.field]) !== undefined;
}

/** Only the step that ends a protection looks at what follows from that. A person may override it. */
export function refusalIfStopped(
  application: string,
  held: readonly KubeObject[],
  situation: Situation,
): Extract<Planned, { effect: 'blocked' }> | undefined {
  const labels = held.map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? ''}/${metadata.name}`);
  const guard: Guard = { name: 'held', object: application, evidence: digestOf(labels), overridable: true };
  if (labels.length === 0 || isOverridden(guard, situation)) return undefined;
  const holders = new Set(
    held.flatMap(({ metadata }) => Object.values(holdMarksIn(metadata.annotations)).map(holderOf)),
  );
  return {
    effect: 'blocked',
    because: `the sync of ${application} may start ${labels.join(', ')}, which drctl has stopped${holders.size === 0 ? '' : `: ${[...holders].join(', ')}`}`,
    next: [
      'to sync only its other objects, name them in "resources" of the step',
      'to end that protection first, see its command: drctl status',
    ],
    guards: [guard],
  };
}
