import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { alongsideFlags } from '../../model/alongside.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { digestOf } from '../../model/digest.ts';
import { dropNote, endPause, pauseController } from './changes.ts';
import type { ControllerFacts } from './controllers.ts';
import { noteOf } from '../../inventory/freeze-note.ts';
import type { Doubt } from './shared.ts';
import { type ApplicationFacts, type ArgoSurvey, withParents } from './survey.ts';

/** The short stop of the application controller, in which a freeze switches off a circle. */
export interface Pause {
  /** Absent once the controller has no pod. Until then the Applications of `holds` wait, and perhaps the ApplicationSet controller. */
  readonly stop?: { readonly item: Item; readonly holds: readonly string[]; readonly holdsSets: boolean };
  /** The last item of the step, so that its consequences are judged with all sync off. */
  readonly start: Item;
  readonly doubt?: Doubt;
}

export const WAITS_FOR_PAUSE = 'waits for the application controller to stop, which would undo it';

/**
 * A freeze stops parents first. In a circle nobody is first: two Applications deploy each other, or an ApplicationSet makes the
 * Application that deploys its controller. With `selfHeal`, each one switches the other on again (fact 18). So drctl stops the
 * application controller, switches the circle off, and starts the controller again. `setsWait` is the open question about the
 * ApplicationSet controller: the pause does not begin before its answer.
 */
export function pauseFor(survey: ArgoSurvey, setsWait: Doubt | undefined, situation: Situation): Pause | undefined {
  const { controller, healers } = survey;
  if (!controller) return undefined;
  const isThroughSets = healers.some(({ set }) => set !== undefined);
  const members = survey.applications.filter(
    (one) => (isThroughSets && healers.includes(one)) || isOwnAncestor(one, survey.all),
  );
  const waiting = { holds: members.map(({ name }) => name), holdsSets: isThroughSets };
  const key = `${controller.kind} ${controller.name}`;
  const replicas = pausedReplicas(controller, situation);
  if (replicas !== undefined) {
    // after a question or a crash nobody knows how long it was stopped, and what waits for it
    const isFresh = situation.justDone?.().some(({ object }) => object.uid === controller.uid) === true;
    const start = startItem(controller, replicas, isFresh, situation);
    const item = { key, changes: [], ready: 0, because: 'waits for its pods to end' };
    return { start, ...(controller.running > 0 && { stop: { item, ...waiting } }) };
  }
  const healer = members.find(({ acts, automated }) => acts && automated?.['selfHeal'] === true);
  if (!healer || controller.replicas === 0) return undefined;
  const doubt = (isThroughSets ? setsWait : undefined) ?? forOtherClusters(survey, controller, situation);
  const { change, stopped } = pauseController(controller, situation);
  const because = doubt?.because ?? `Application ${healer.name} is in a circle that switches its own sync on again`;
  return {
    stop: { item: { key, changes: [change], ready: doubt ? 0 : 1, because }, ...waiting },
    start: startItem(stopped, controller.replicas, true, situation),
    ...(doubt && { doubt }),
  };
}

/** How many replicas the application controller had, if a freeze of this target has paused it. */
export function pausedReplicas(controller: ControllerFacts | undefined, { target }: Situation): number | undefined {
  const { replicas, by } = noteOf(controller?.frozen ?? '');
  return controller?.replicas === 0 && by?.startsWith(`${target}/`) ? replicas : undefined;
}

function startItem(controller: ControllerFacts, replicas: number, isFresh: boolean, situation: Situation): Item {
  return {
    key: `${controller.kind} ${controller.name}, again`,
    changes: [{ ...endPause(controller, replicas, situation), ...(isFresh && { endsPause: true }) }],
    ready: 1,
    because: 'it was stopped only to switch the sync off',
  };
}

/** Somebody has started a paused controller by hand. With its note, drctl would take a later stop by a person for its own. */
export function staleNoteItem({ controller }: ArgoSurvey, situation: Situation): Item[] {
  if (controller?.frozen === undefined || controller.replicas === 0) return [];
  const because = 'somebody has started it since drctl paused it';
  return [
    {
      key: `${controller.kind} ${controller.name}, note`,
      changes: [dropNote(controller, situation)],
      ready: 1,
      because,
    },
  ];
}

/** Only a freeze ends its pause: the controller must not start while the circle is on, and Argo CD cannot compare without it. */
export function cutShort({ controller }: ArgoSurvey, situation: Situation): Planned | undefined {
  const replicas = pausedReplicas(controller, situation);
  if (!controller || replicas === undefined) return undefined;
  const { kind, name, namespace } = controller;
  return {
    effect: 'blocked',
    because: `a freeze was cut short, and has left ${name} stopped. So no Application syncs`,
    next: [
      `resume that run if it is paused, or run protect-data again: it switches the sync off, and starts the controller. ${BESIDE}`,
      `or start it by hand. Then Argo CD syncs, and prunes, at once: kubectl scale -n ${namespace} ${kind.toLowerCase()}/${name} --replicas=${replicas}`,
    ],
  };
}

const BESIDE = `Beside a paused run, add: ${alongsideFlags()}`;

/** One that deploys only itself is no circle: one patch switches it off. */
function isOwnAncestor(one: ApplicationFacts, all: readonly ApplicationFacts[]): boolean {
  return withParents([one], all).some(({ parents }) => parents.includes(one.name));
}

/** The application controller is one for all clusters. */
function forOtherClusters(
  { all }: ArgoSurvey,
  { name, uid }: ControllerFacts,
  situation: Situation,
): Doubt | undefined {
  const others = all.filter(({ cluster }) => cluster !== 'own');
  const evidence = digestOf({ controller: uid });
  const guard: Guard = { name: 'shared', object: name, evidence, overridable: true, asks: true };
  if (others.length === 0 || isOverridden(guard, situation)) return undefined;
  return {
    guards: [guard],
    because: `stop ${name} for a moment, which also syncs ${counted(others.length, 'Application')} of other clusters? Otherwise Argo CD switches its own sync on again`,
  };
}
