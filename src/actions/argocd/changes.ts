import { patchObject } from '../../changes/index.ts';
import type { Change } from '../../model/change.ts';
import { UNFREEZING } from '../../model/hold-mark.ts';
import { isJsonObject, type Json } from '../../model/json.ts';
import type { Situation } from '../../model/action.ts';
import { holdFields, type Holding, type KnownObject, releaseFields } from '../holding.ts';
import { clusterLabelOf } from '../../inventory/argocd-destination.ts';
import type { ControllerFacts } from './controllers.ts';
import { FROZEN } from '../../inventory/freeze-note.ts';
import { ARGO_API, type ApplicationFacts, isCascading, REFRESH } from './survey.ts';

type At = Situation['endpoint'];

/**
 * Auto-sync removed, what it was noted on the object, and Argo CD asked to look at once: when it has, it has seen that it may
 * not. The request itself is no part of what was before and after: Argo CD takes it away.
 */
export function takeAutomation(one: ApplicationFacts, situation: Holding): Change {
  const automated: Json = one.automated ?? null;
  const note = JSON.stringify({ automated, by: situation.address, to: clusterLabelOf(one.to) });
  const hold = holdFields(one.annotations, situation);
  return patchObject({
    object: applicationRef(one, situation.endpoint),
    type: 'merge',
    patch: {
      // what an earlier unfreeze has asked Argo CD to compare is older than this freeze
      metadata: {
        uid: one.uid,
        annotations: { [FROZEN]: note, [UNFREEZING]: null, [REFRESH]: 'normal', ...hold.patch },
      },
      spec: { syncPolicy: { automated: null } },
    },
    before: {
      metadata: { annotations: { [FROZEN]: one.frozen ?? null, ...hold.before } },
      spec: { syncPolicy: { automated } },
    },
    after: { metadata: { annotations: { [FROZEN]: note, ...hold.after } }, spec: { syncPolicy: { automated: null } } },
    risk: 'safe',
    because: 'no sync, no prune by itself; what it was is kept on the object',
  });
}

/**
 * The only way to end an operation through the object; Argo CD then takes `operation` away (fact 54). The controller writes the phase
 * without a precondition, so it can put `Running` back a moment later.
 */
export function endOperation(one: ApplicationFacts, endpoint: At): Change {
  const phase = one.phase ?? '';
  const change = patchObject({
    object: applicationRef(one, endpoint),
    type: 'json',
    patch: [
      { op: 'test', path: '/metadata/uid', value: one.uid },
      { op: 'test', path: '/status/operationState/phase', value: phase },
      { op: 'replace', path: '/status/operationState/phase', value: 'Terminating' },
    ],
    before: { status: { operationState: { phase } } },
    after: { status: { operationState: { phase: 'Terminating' } } },
    risk: 'disruptive',
    because:
      'a sync that runs goes on, and is retried, whatever the policy says. Argo CD deletes a Job or Pod that it still waits for',
  });
  return one.startedAt === undefined ? change : { ...change, meantFor: `the sync of ${one.startedAt}` };
}

/** Removes a requested sync while the controller is stopped. Otherwise the sync would start when somebody starts the controller. */
export function dropOperation(one: ApplicationFacts, endpoint: At): Change {
  return patchObject({
    object: applicationRef(one, endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid }, operation: null },
    before: { operation: one.operation ?? null },
    after: { operation: null },
    risk: 'safe',
    final: true,
    because: 'it would run, and may prune, as soon as the controller is started',
  });
}

/** An Application that is being deleted deletes all it has, until its finalizer is gone: then it leaves it where it is. */
export function keepResources(one: ApplicationFacts, endpoint: At): Change {
  const kept = one.finalizers.filter((finalizer) => !isCascading(finalizer));
  const tests: Json[] = [
    { op: 'test', path: '/metadata/uid', value: one.uid },
    { op: 'test', path: '/metadata/finalizers', value: [...one.finalizers] },
  ];
  return patchObject({
    object: applicationRef(one, endpoint),
    type: 'json',
    patch: [...tests, { op: 'replace', path: '/metadata/finalizers', value: kept }],
    before: { metadata: { finalizers: [...one.finalizers] } },
    after: { metadata: { finalizers: kept } },
    risk: 'disruptive',
    because: 'its deletion stops deleting, and starts no hook: what is left of it stays, and belongs to no Application',
  });
}

export function stopSets(one: ControllerFacts, situation: Holding): Change {
  const note = JSON.stringify({ replicas: one.replicas, by: situation.address });
  const hold = holdFields(one.annotations, situation);
  return patchObject({
    object: controllerRef(one, situation.endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid, annotations: { [FROZEN]: note, ...hold.patch } }, spec: { replicas: 0 } },
    before: {
      metadata: { annotations: { [FROZEN]: one.frozen ?? null, ...hold.before } },
      spec: { replicas: one.replicas },
    },
    after: { metadata: { annotations: { [FROZEN]: note, ...hold.after } }, spec: { replicas: 0 } },
    risk: 'disruptive',
    because:
      'the ApplicationSet controller gives its Applications their auto-sync back; how many it had is kept on the object',
  });
}

/** The note has no hold mark: the same step ends the pause. `stopped` is the controller as it is afterwards. */
export function pauseController(
  one: ControllerFacts,
  { endpoint, address }: Situation,
): { change: Change; stopped: ControllerFacts } {
  const note = JSON.stringify({ replicas: one.replicas, by: address });
  const change = patchObject({
    object: controllerRef(one, endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid, annotations: { [FROZEN]: note } }, spec: { replicas: 0 } },
    before: { metadata: { annotations: { [FROZEN]: one.frozen ?? null } }, spec: { replicas: one.replicas } },
    after: { metadata: { annotations: { [FROZEN]: note } }, spec: { replicas: 0 } },
    risk: 'disruptive',
    because: 'no Application syncs until this step starts the application controller again',
  });
  return { change, stopped: { ...one, frozen: note, replicas: 0 } };
}

export function endPause(one: ControllerFacts, replicas: number, { endpoint }: Situation): Change {
  return patchObject({
    object: controllerRef(one, endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid, annotations: { [FROZEN]: null } }, spec: { replicas } },
    before: { metadata: { annotations: { [FROZEN]: one.frozen ?? null } }, spec: { replicas: 0 } },
    after: { metadata: { annotations: { [FROZEN]: null } }, spec: { replicas } },
    risk: 'disruptive',
    because: 'the application controller runs again, as many as there were',
  });
}

export function dropNote(one: ControllerFacts, { endpoint }: Situation): Change {
  const gone = { annotations: { [FROZEN]: null } };
  return patchObject({
    object: controllerRef(one, endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid, ...gone } },
    before: { metadata: { annotations: { [FROZEN]: one.frozen ?? null } } },
    after: { metadata: gone },
    risk: 'safe',
    because: 'the note says that drctl has stopped it, and it runs',
  });
}

/** A fresh look before anything is given back: what would be pruned is told from it. */
export function lookAgain(one: ApplicationFacts, endpoint: At, address: string): Change {
  // asked once more, the note must be another one: after a lost reply it tells whether the request has arrived
  const note = one.unfreezing === address ? `${address} again` : address;
  const change = patchObject({
    object: applicationRef(one, endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid, annotations: { [UNFREEZING]: note, [REFRESH]: 'hard' } } },
    before: { metadata: { annotations: { [UNFREEZING]: one.unfreezing ?? null } } },
    after: { metadata: { annotations: { [UNFREEZING]: note } } },
    risk: 'safe',
    because: 'Argo CD compares afresh, and may do nothing yet',
  });
  return { ...change, onlyAsks: true };
}

export function giveAutomationBack(one: ApplicationFacts, automated: Json, situation: Situation): Change {
  const hold = releaseFields(one.annotations, situation);
  const gone = { [FROZEN]: null, [UNFREEZING]: null, ...hold.patch };
  const change = patchObject({
    object: applicationRef(one, situation.endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid, annotations: gone }, spec: { syncPolicy: { automated } } },
    before: {
      metadata: {
        annotations: {
          // without the note of the unfreeze: taken back and begun again, it must look again
          [FROZEN]: one.frozen ?? null,
          ...hold.before,
        },
      },
      spec: { syncPolicy: { automated: one.automated ?? null } },
    },
    after: { metadata: { annotations: gone }, spec: { syncPolicy: { automated } } },
    risk: 'disruptive',
    because: 'it syncs by itself again, exactly as it did',
  });
  return isJsonObject(automated) && automated['prune'] === true ? withPrunes(change, one) : change;
}

/** A commit may add to that list while the question is open. */
function withPrunes(change: Change, { prunable }: Pick<ApplicationFacts, 'prunable'>): Change {
  return prunable.length === 0 ? change : { ...change, prunes: prunable.map(({ label }) => label) };
}

export function startSets(one: ControllerFacts, replicas: number, situation: Situation): Change {
  const hold = releaseFields(one.annotations, situation);
  const gone = { [FROZEN]: null, ...hold.patch };
  return patchObject({
    object: controllerRef(one, situation.endpoint),
    type: 'merge',
    patch: { metadata: { uid: one.uid, annotations: gone }, spec: { replicas } },
    before: {
      metadata: { annotations: { [FROZEN]: one.frozen ?? null, ...hold.before } },
      spec: { replicas: one.replicas },
    },
    after: { metadata: { annotations: gone }, spec: { replicas } },
    risk: 'disruptive',
    because: 'the ApplicationSet controller runs again, as many as there were',
  });
}

export function applicationRef({ objectName, namespace, uid }: ApplicationFacts, endpoint: At): KnownObject {
  return { endpoint, apiVersion: ARGO_API, kind: 'Application', namespace, name: objectName, uid };
}

export function controllerRef({ kind, name, namespace, uid }: ControllerFacts, endpoint: At): KnownObject {
  return { endpoint, apiVersion: 'apps/v1', kind, namespace, name, uid };
}
