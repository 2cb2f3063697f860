import type { Action } from '../model/action.ts';
import type { ReadWorld } from '../ports/read-world.ts';
import { argocdFreeze } from './argocd/freeze.ts';
import { argocdProtect } from './argocd/protect.ts';
import { argocdSync } from './argocd/sync.ts';
import { argocdUnfreeze } from './argocd/unfreeze.ts';
import { ebsDetach } from './ebs/detach.ts';
import { ebsMark } from './ebs/mark.ts';
import { ebsNoteClaim } from './ebs/note-claim.ts';
import { ebsRestore } from './ebs/restore.ts';
import { ebsSnapshot } from './ebs/snapshot.ts';
import { fluxReconciliation } from './flux/reconciliation.ts';
import { humanTask } from './human/task.ts';
import { kubeApply } from './kube/apply.ts';
import { kubeExec } from './kube/exec.ts';
import { kubeGuard } from './kube/guard.ts';
import { kubePatch } from './kube/patch.ts';
import { kubeScale } from './kube/scale.ts';
import { kubeStart } from './kube/start.ts';
import { kubeStop } from './kube/stop.ts';
import { kubeWait } from './kube/wait.ts';
import { notifyWebhook } from './notify/webhook.ts';
import { pvRebind } from './pv/rebind.ts';
import { pvRebuild } from './pv/rebuild.ts';
import { pvRetain } from './pv/retain.ts';
import { pvSetAside } from './pv/set-aside.ts';
import { quorumCheck } from './quorum/check.ts';
import { shellRun } from './shell/run.ts';
import { snapshotRetain } from './snapshot/retain.ts';
import { veleroBackup } from './velero/backup.ts';
import { veleroLocation } from './velero/location.ts';
import { veleroRestore } from './velero/restore.ts';
import { veleroSchedule } from './velero/schedule.ts';

/** Every action, by name: the catalogue that lint, help and the engine are given. */
export const ACTIONS: readonly Action<ReadWorld>[] = [
  argocdFreeze,
  argocdProtect,
  argocdSync,
  argocdUnfreeze,
  ebsDetach,
  ebsMark,
  ebsNoteClaim,
  ebsRestore,
  ebsSnapshot,
  fluxReconciliation,
  humanTask,
  kubeApply,
  kubeExec,
  kubeGuard,
  kubePatch,
  kubeScale,
  kubeStart,
  kubeStop,
  kubeWait,
  notifyWebhook,
  pvRebind,
  pvRebuild,
  pvRetain,
  pvSetAside,
  quorumCheck,
  shellRun,
  snapshotRetain,
  veleroBackup,
  veleroLocation,
  veleroRestore,
  veleroSchedule,
];
