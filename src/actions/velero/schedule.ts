import { z } from 'zod';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import { holdMarksIn } from '../../model/hold-mark.ts';
import type { KubeReader, ReadWorld } from '../../ports/read-world.ts';
import { unlessForbidden } from '../../inventory/unless-forbidden.ts';
import { mindOf } from '../minds.ts';
import { onEitherCluster } from '../scopes.ts';
import {
  type Held,
  heldAgain,
  holdItems,
  isHeld,
  leftHeld,
  releaseItems,
  releaseWords,
  stillOff,
} from '../held-field.ts';
import { protectedBeside } from '../holding.ts';
import {
  concerns,
  isInstalled,
  type LocationFacts,
  locationsIn,
  NOT_INSTALLED,
  type ScheduleFacts,
  schedulesIn,
  VELERO_API,
  WHERE_VELERO,
} from './survey.ts';
import { showLine } from '../next.ts';

const fields = z.strictObject({
  namespace: z
    .string()
    .default('')
    .describe('Every Schedule whose backups hold this namespace; without it, "as-before" is about all of them'),
  state: z
    .enum(['paused', 'as-before'])
    .describe('paused: no backup of it is made by itself; as-before: what drctl paused goes on, nothing else'),
  veleroNamespace: z.string().min(1).default('velero').describe('Where Velero itself lives'),
});

const input = fields.refine(({ namespace, state }) => namespace !== '' || state === 'as-before', {
  message: 'say for which namespace no backup is to be made',
  path: ['namespace'],
});

type Input = z.infer<typeof input>;

interface Seen {
  readonly schedules: readonly ScheduleFacts[];
  /** None: Velero does not live there. */
  readonly locations: readonly LocationFacts[];
  /** Namespaces of other installations of Velero. */
  readonly others: readonly string[];
  readonly only?: readonly string[];
}

/**
 * Backups go on after a disaster: the newest is then of an empty namespace, and the last good one runs out. Pausing keeps
 * both from happening while people work; what was paused is noted on the object.
 */
export const veleroSchedule = defineAction<ReadWorld, Input, Seen | undefined>({
  name: 'velero/schedule',
  summary: 'Pause the backup schedules of a namespace, or let those that drctl paused go on',
  kind: 'converge',
  input,
  establishes: 'backups-kept',
  mayProtect: ({ state }) => state === 'paused',
  touches: ({ veleroNamespace }) => [
    ...onEitherCluster({ verbs: ['patch'], kinds: ['Schedule'], namespaces: [veleroNamespace], worst: 'safe' }),
    ...onEitherCluster({ verbs: [], kinds: ['BackupStorageLocation'], atMost: 0, worst: 'safe' }),
  ],
  observe: async ({ veleroNamespace }, world, { endpoint }, only) =>
    !(await isInstalled(world.kube(endpoint)))
      ? undefined
      : {
          schedules: await schedulesIn(world.kube(endpoint), veleroNamespace),
          locations: await locationsIn(world.kube(endpoint), veleroNamespace),
          others: await otherHomes(world.kube(endpoint), veleroNamespace),
          ...(only && { only }),
        },
  plan: (given, seen, situation) => (seen ? withOthers(plan(given, seen, situation), given, seen) : NOT_INSTALLED),
});

async function otherHomes(kube: KubeReader, own: string): Promise<string[]> {
  const homes = await unlessForbidden(
    kube.facts(VELERO_API, 'BackupStorageLocation', {}, ({ metadata }) => metadata.namespace ?? own),
    [],
  );
  return [...new Set(homes)].filter((one) => one !== own).toSorted();
}

function withOthers(planned: Planned, { state }: Input, { others }: Seen): Planned {
  if (planned.effect === 'blocked' || state !== 'paused' || others.length === 0) return planned;
  const text = `Another Velero is in namespace ${others.join(', ')}. This step does not keep its backups. Unless that is done, run protect-data with --param veleroNamespace=${others[0] ?? ''} too`;
  return { ...planned, ...mindOf(text, planned.mind) };
}

function plan(given: Input, { schedules, only, locations }: Seen, at: Situation): Planned {
  const isThere = locations.length > 0;
  // backups are always paused for somebody's data, whatever the runbook is about
  const about = at.about ?? (given.namespace === '' ? undefined : given.namespace);
  const situation = { ...at, ...(about !== undefined && { about }) };
  // somebody may have taken the namespace out of a Schedule while it was paused
  const isMarked = (one: ScheduleFacts): boolean =>
    given.state === 'as-before' &&
    Object.values(holdMarksIn(one.annotations)).some((mark) => mark.for === given.namespace);
  const chosen = schedules.filter((one) => given.namespace === '' || concerns(one, given.namespace) || isMarked(one));
  if (chosen.length === 0 && only === undefined)
    return {
      // where Velero does keep backups, nothing has to be paused, or let go
      effect: isThere ? 'satisfied' : 'blocked',
      because: `none of ${schedules.length} Schedules in namespace ${given.veleroNamespace} ${given.namespace === '' ? 'makes backups' : `backs ${given.namespace} up`}`,
      next: [showLine('schedules.velero.io', undefined, given.veleroNamespace), ...(isThere ? [] : [WHERE_VELERO])],
      ...(isThere &&
        given.state === 'as-before' && {
          mind: `no Schedule of the Velero in namespace ${given.veleroNamespace} makes backups${given.namespace === '' ? '' : ` of ${given.namespace}`}`,
        }),
    };
  const items =
    given.state === 'paused'
      ? chosen.flatMap((one) => holdItems(heldOf(one), true, 'no backup by itself while this goes on', situation))
      : chosen.flatMap((one) => releaseItems(heldOf(one), situation));
  const wanted = only ? items.filter(({ key }) => only.includes(key)) : items;
  if (wanted.length > 0) {
    const back = chosen.filter((one) => isHeld(heldOf(one), situation));
    const beside = protectedBeside(schedules, situation).filter((name) => back.some((one) => concerns(one, name)));
    const found = given.state === 'as-before' ? releaseWords(chosen.map(heldOf), situation, beside) : {};
    return { effect: 'changes', items: wanted, ...found };
  }
  const because =
    given.state === 'paused'
      ? 'are paused'
      : `have no mark of this protection${leftHeld(chosen.map(heldOf), situation)}`;
  const left =
    given.state === 'paused'
      ? mindOf(heldAgain(chosen.map(heldOf)))
      : mindOf(stillOff(chosen.map(heldOf), situation).mind, closedText(chosen, locations));
  const of = given.namespace === '' ? '' : ` of ${given.namespace}`;
  return { effect: 'satisfied', because: `all ${chosen.length} Schedules${of} ${because}`, ...left };
}

/** Velero refuses a backup into a read-only location (fact 25). */
function closedText(schedules: readonly ScheduleFacts[], locations: readonly LocationFacts[]): string | undefined {
  const [text] = schedules.flatMap(({ name, pausedField, location }) => {
    const own = locations.find((one) => (location === undefined ? one.isDefault : one.name === location));
    return pausedField !== true && own?.readOnly
      ? `Schedule ${name} makes NO backup while storage location ${own.name} is read-only`
      : [];
  });
  return text;
}

function heldOf({ name, namespace, uid, pausedField, annotations, operator }: ScheduleFacts): Held {
  return {
    apiVersion: VELERO_API,
    kind: 'Schedule',
    name,
    namespace,
    uid,
    field: 'paused',
    now: pausedField,
    annotations,
    operator,
  };
}
