import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import type { KubeObject } from '../../src/sandbox/types.ts';
import { fieldOf, Seen } from '../no-loss/seen.ts';

/** One thing that `protect-data` is to do, as a person who reads the cluster would check it. */
export interface Duty {
  /** The id of the step that does it. */
  readonly step: string;
  readonly label: string;
  /** An ApplicationSet has made the object, so a controller must be stopped first. */
  readonly isOfSet?: boolean;
  /** Also true for an object that is gone, or was made anew: nobody has approved a change of that one. */
  isMet(now: Sandbox): boolean;
}

const isSet = (one: KubeObject, ...path: string[]): boolean => fieldOf(one, ...path) !== undefined;
const has =
  (field: string, value: unknown) =>
  (one: KubeObject): boolean =>
    fieldOf(one, 'spec', field) === value;

const PROTECTED: readonly [step: string, kind: string, isProtected: (one: KubeObject) => boolean][] = [
  ['retain', 'PersistentVolume', has('persistentVolumeReclaimPolicy', 'Retain')],
  ['freeze', 'Application', isHarmless],
  ['suspend', 'Kustomization', has('suspend', true)],
  ['schedules', 'Schedule', has('paused', true)],
  ['storage', 'BackupStorageLocation', has('accessMode', 'ReadOnly')],
  ['snapshots', 'VolumeSnapshotContent', has('deletionPolicy', 'Retain')],
];

function isHarmless(application: KubeObject): boolean {
  const isSkipped = isSet(application, 'metadata', 'annotations', 'argocd.argoproj.io/skip-reconcile');
  return isSkipped || !isSet(application, 'spec', 'syncPolicy', 'automated');
}

function isOfThisCluster(one: KubeObject): boolean {
  return (
    one.kind !== 'Application' || fieldOf(one, 'spec', 'destination', 'server') === 'https://kubernetes.default.svc'
  );
}

/** What is not protected in this world. */
export function dutiesIn(sandbox: Sandbox): Duty[] {
  const seen = new Seen(sandbox.snapshot());
  const objects = PROTECTED.flatMap(([step, kind, isProtected]) =>
    seen
      .all(kind)
      .filter(isOfThisCluster)
      .map(({ metadata: { name, uid, ownerReferences = [] } }): Duty => ({
        step,
        isOfSet: ownerReferences.some((owner) => owner.kind === 'ApplicationSet'),
        label: `${kind} ${name}`,
        isMet: (now) => new Seen(now.snapshot()).all(kind).every((one) => one.metadata.uid !== uid || isProtected(one)),
      })),
  );
  const disks = seen.all('PersistentVolume').map((volume): Duty => {
    const id = fieldOf(volume, 'spec', 'csi', 'volumeHandle');
    return {
      step: 'hold',
      label: `the disk of ${volume.metadata.name}`,
      isMet: ({ cloud }) => cloud.volumes().every((one) => one.id !== id || 'drctl/do-not-delete' in one.tags),
    };
  });
  return [...objects, ...disks].filter((duty) => !duty.isMet(sandbox));
}
