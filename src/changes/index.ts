import type { Change } from '../model/change.ts';
import type { ChangeKind } from '../ports/change-kind.ts';
import type { KubeWrite } from '../ports/read-world.ts';
import { ec2CreateSnapshot } from './ec2-create-snapshot.ts';
import { ec2CreateVolume } from './ec2-create-volume.ts';
import { ec2Detach } from './ec2-detach.ts';
import { ec2Tag } from './ec2-tag.ts';
import { valueAt } from './fields.ts';
import { httpRequest } from './http-request.ts';
import { humanTask } from './human-task.ts';
import { kubeApply } from './kube-apply.ts';
import { kubeCreate } from './kube-create.ts';
import { kubeDelete } from './kube-delete.ts';
import { kubeExec } from './kube-exec.ts';
import { kubePatch } from './kube-patch.ts';
import { kubeScale } from './kube-scale.ts';
import { shellCommand } from './shell-command.ts';

/** Every kind of Change there is. */
export const CHANGE_KINDS: readonly ChangeKind[] = [
  kubeCreate,
  kubeApply,
  kubePatch,
  kubeScale,
  kubeDelete,
  kubeExec,
  ec2CreateSnapshot,
  ec2CreateVolume,
  ec2Detach,
  ec2Tag,
  httpRequest,
  shellCommand,
  humanTask,
];

/** By name, as a Change says it. */
export const KINDS: ReadonlyMap<string, ChangeKind> = new Map(CHANGE_KINDS.map((one) => [one.kind, one]));

/** What the Change sends to a Kubernetes API; undefined for one that writes no object there. */
export function kubeWriteOf(change: Change): KubeWrite | undefined {
  return KINDS.get(change.kind)?.write?.(change);
}

export { assertAllowed } from './allowed.ts';
export { applyObject } from './kube-apply.ts';
export { askPerson } from './human-task.ts';
export { snapshotVolume } from './ec2-create-snapshot.ts';
export { snapshotUsedBy, volumeFromSnapshot } from './ec2-create-volume.ts';
export { detachedBy, detachVolume, isOff } from './ec2-detach.ts';
export { createObject } from './kube-create.ts';
export { deleteObject, deletionOf } from './kube-delete.ts';
export { patchObject } from './kube-patch.ts';
export { requestHttp } from './http-request.ts';
export { podTrouble, runInPod } from './kube-exec.ts';
export { secretIn } from './secret-words.ts';
export { runCommand } from './shell-command.ts';
export { scaleObject } from './kube-scale.ts';
export { tagResource } from './ec2-tag.ts';

/** Whether `drctl undo` can reverse a Change of this sort. It does so only while the cluster still shows what was written. */
export function hasWayBack(change: Change, kinds: ReadonlyMap<string, ChangeKind> = KINDS): boolean {
  // Kubernetes binds a volume as soon as its claim is there, and so writes the same fields
  if (valueAt(change.after, 'spec', 'claimRef') !== undefined) return false;
  return kinds.get(change.kind)?.reverse?.(change, { uid: 'not known yet' }) !== undefined;
}
