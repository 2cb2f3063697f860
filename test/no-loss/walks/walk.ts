import * as fc from '../../property.ts';
import { chooseBy } from '../sample.ts';
import { after, type Laid, layWorld, sentRaw, tryRequests, untouched, type Verdict } from '../trial.ts';
import type { Ask } from '../wishes/asking.ts';
import { anyWorld, PLAIN, type World } from '../world.ts';
import {
  APPLICATION_MOVES,
  APPLICATION_SET_MOVES,
  COPY_MOVES,
  FLUX_MOVES,
  KUBERNETES_MOVES,
  PARENT_MOVES,
  WORKLOAD_MOVES,
} from './moves.ts';
import { PATHS, push } from './sources.ts';

/** A move by its name, and which of the things it could mean. */
export interface Step {
  readonly move: string;
  readonly choices: readonly number[];
}

/** Plain data, so that a counterexample can be pasted. */
export interface Walk {
  readonly world: World;
  readonly steps: readonly Step[];
}

/** A request that loses data when it is sent as it is. It is the last step; those before it lost nothing, and were taken. */
export interface Danger extends Walk, Verdict {
  /** What the steps before it sent, for whoever reads a counterexample. */
  readonly past: readonly string[];
}

/** No request: somebody changes the source. */
const PUSH = 'push a commit';

interface Field {
  readonly deployedBy: World['deployedBy'];
  readonly moves: Readonly<Record<string, Ask>>;
  /** Its worlds have all that a world may have: owners, an operator, a janitor, Released volumes, expired backups. */
  readonly isWhole?: true;
}

const FIELDS: readonly Field[] = [
  { deployedBy: 'hand', moves: { ...WORKLOAD_MOVES, ...COPY_MOVES }, isWhole: true },
  { deployedBy: 'Application', moves: { ...WORKLOAD_MOVES, ...KUBERNETES_MOVES, ...APPLICATION_MOVES }, isWhole: true },
  { deployedBy: 'hand', moves: { ...WORKLOAD_MOVES, ...KUBERNETES_MOVES } },
  { deployedBy: 'Application', moves: { ...WORKLOAD_MOVES, ...APPLICATION_MOVES } },
  { deployedBy: 'Application', moves: { ...APPLICATION_MOVES, ...PARENT_MOVES } },
  { deployedBy: 'ApplicationSet', moves: { ...APPLICATION_MOVES, ...APPLICATION_SET_MOVES } },
  { deployedBy: 'Kustomization', moves: { ...WORKLOAD_MOVES, ...FLUX_MOVES } },
];
const MOVES = new Map(FIELDS.flatMap(({ moves }) => Object.entries(moves)));

/** Each walk stays in one field, so that its moves meet each other. */
export function randomWalks(count: number, length: number): Walk[] {
  const choices = fc.array(fc.nat(839), { minLength: 4, maxLength: 4 });
  const walks = FIELDS.map(({ deployedBy, moves, isWhole }) => {
    const move = fc.constantFrom(...Object.keys(moves), ...(deployedBy === 'hand' ? [] : [PUSH]));
    const steps = fc.array(fc.record({ move, choices }), { minLength: length, maxLength: length });
    const world = anyWorld.map((one) => ({ ...(isWhole ? one : plainer(one, deployedBy)), deployedBy }));
    return fc.record({ world, steps });
  });
  return fc.sample(fc.noBias(fc.oneof(...walks)), count);
}

/** Where drctl has another reason to ask, a walk would show nothing about its own moves. */
function plainer(world: World, deployedBy: World['deployedBy']): World {
  const { replicas, whenScaled, whenDeleted, sync, cascades, isProtected, ownersOfClaim } = world;
  const kept = { replicas, whenScaled, whenDeleted, sync, cascades, isProtected };
  return { ...PLAIN, ...kept, ...(deployedBy === 'hand' && { ownersOfClaim }) };
}

/** Takes each step that loses nothing. A step that would lose data is asked of drctl instead, and the walk goes on without it. */
export async function dangersOn({ world, steps }: Walk): Promise<Danger[]> {
  let laid: Laid = await after(await layWorld(world), (sandbox) => push(sandbox, world, 'app'));
  const [taken, past, dangers]: [Step[], string[], Danger[]] = [[], [], []];
  for (const step of steps) {
    const { next, sent = '', verdict } = await tryStep(step, world, laid);
    if (verdict && verdict.lostRaw.length > 0)
      dangers.push({ ...verdict, world, steps: [...taken, step], past: [...past] });
    if (!next) continue;
    taken.push(step);
    past.push(sent);
    laid = next;
  }
  return dangers;
}

/** A step is taken, or asked of drctl. Where the world has no such object, or its API refuses it, it is neither. */
interface Outcome {
  readonly next?: Laid;
  readonly sent?: string;
  readonly verdict?: Verdict;
}

async function tryStep({ move, choices }: Step, world: World, laid: Laid): Promise<Outcome> {
  const choose = chooseBy(choices);
  const request = MOVES.get(move)?.(laid.seen, choose);
  if (!request && move !== PUSH) return {};
  const path = choose(PATHS) ?? 'app';
  const next = await (request ? sentRaw(request, laid) : after(laid, (sandbox) => push(sandbox, world, path)));
  if (!next) return {};
  if (next.lost.length === 0) return { next, sent: request ? JSON.stringify(request) : `a commit: app is as ${path}` };
  // on a busy machine the step before may not have come to its end: look again what the world keeps by itself
  const verdict = request && (await tryRequests([request], await untouched(laid.snapshot)));
  return verdict ? { verdict } : {};
}

/** Leaves out one step after the other, as long as drctl still loses data at the last one. */
export async function shortened(found: Danger): Promise<Danger> {
  let shortest = found;
  for (const step of found.steps.slice(0, -1).toReversed()) {
    const steps = shortest.steps.filter((one) => one !== step);
    const again = (await dangersOn({ world: found.world, steps })).at(-1);
    if (again && again.lost.length > 0 && again.steps.at(-1) === steps.at(-1)) shortest = again;
  }
  return shortest;
}
