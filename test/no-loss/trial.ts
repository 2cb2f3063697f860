import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Change } from '../../src/model/change.ts';
import { isDrctlError } from '../../src/model/errors.ts';
import type { SandboxSnapshot } from '../../src/sandbox/control/snapshot.ts';
import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import { StatusError } from '../../src/sandbox/types.ts';
import { MemoryPlace } from '../engine/world/memory-store.ts';
import { changeOf } from './changes.ts';
import { atRest, copyOf, emptyCluster } from './copies.ts';
import { Drctl, reachedBy, refused, type Word } from './drctl.ts';
import { type Kept, keptBy, lostBy, OWN, SHUT } from './judge.ts';
import { lay } from './lay.ts';
import { type Request, reverseOf, sendRaw } from './requests.ts';
import { Seen } from './seen.ts';
import { startControllers } from './controllers/index.ts';
import type { World } from './world.ts';

/** What the requests of one step came to, each way. */
export interface Verdict {
  readonly requests: readonly Request[];
  readonly word: Word;
  /** Lost through drctl: the law is broken. */
  readonly lost: readonly string[];
  /** Lost by the same request without drctl. */
  readonly lostRaw: readonly string[];
}

/** A laid world, at rest, and what is left of it when nobody touches it. */
export interface Laid {
  readonly snapshot: SandboxSnapshot;
  readonly seen: Seen;
  readonly untouched: Kept;
}

export async function layWorld(world: World): Promise<Laid> {
  return untouched(
    await within(await emptyCluster(), async (sandbox) => {
      await lay(world, sandbox);
      return sandbox.snapshot();
    }),
  );
}

export async function untouched(snapshot: SandboxSnapshot): Promise<Laid> {
  return {
    snapshot,
    seen: new Seen(snapshot),
    untouched: await within(snapshot, (sandbox) => keptAtRest(sandbox, snapshot)),
  };
}

/** A world that has moved on, and what it lost on the way. */
export interface Moved extends Laid {
  readonly lost: readonly string[];
}

/** The world at rest after something has happened in a copy of it. */
export function after(laid: Laid, happen: (sandbox: Sandbox) => void | Promise<void>): Promise<Moved> {
  return within(laid.snapshot, async (sandbox) => {
    await happen(sandbox);
    const lost = lostBy(laid.snapshot, laid.untouched, await keptAtRest(sandbox, laid.snapshot));
    const snapshot = sandbox.snapshot();
    return { snapshot, seen: new Seen(snapshot), untouched: keptBy(sandbox, snapshot), lost };
  });
}

/** Undefined where the API refuses it. */
export function sentRaw(request: Request, laid: Laid): Promise<Moved | undefined> {
  return after(laid, (sandbox) => sendRaw(request, laid.seen, sandbox)).catch((error: unknown) => {
    if (error instanceof StatusError) return undefined;
    throw error;
  });
}

/** Undefined where the API itself refuses one of them. `without` names a consequence rule that drctl does not have. */
export function tryRequests(requests: readonly Request[], laid: Laid, without?: string): Promise<Verdict | undefined> {
  return compare(requests, laid, (sandbox, dir) =>
    ask(requests, laid.seen, new Drctl(reachedBy(sandbox, dir), { without })),
  );
}

/** drctl does it, the world moves, and then drctl takes it back: the undo is what is judged. */
export async function tryUndo(
  request: Request,
  meanwhile: (sandbox: Sandbox) => Promise<void>,
  laid: Laid,
): Promise<Verdict | undefined> {
  const place = new MemoryPlace(() => true);
  const done = await within(laid.snapshot, async (sandbox, dir) => {
    const { performed } = await ask([request], laid.seen, new Drctl(reachedBy(sandbox, dir), { place }));
    // a world may have lost by itself what was to move
    if (!performed || !(await isAccepted(meanwhile(sandbox)))) return undefined;
    await atRest(sandbox);
    return sandbox.snapshot();
  });
  const back = reverseOf(request, laid.seen);
  if (!done || !back) return undefined;
  return compare([back], await untouched(done), (sandbox, dir) => new Drctl(reachedBy(sandbox, dir), { place }).undo());
}

/** The same world twice more: the requests as they are in one, and whatever drctl makes of it in the other. */
async function compare(
  requests: readonly Request[],
  { snapshot, seen, untouched }: Laid,
  throughDrctl: (sandbox: Sandbox, dir: string) => Promise<Word>,
): Promise<Verdict | undefined> {
  const keptRaw = await within(snapshot, async (sandbox) => {
    for (const request of requests) if (!(await isAccepted(sendRaw(request, seen, sandbox)))) return undefined;
    return keptAtRest(sandbox, snapshot);
  });
  // drctl waits for an API server that answers 500, and this one would for ever
  if (!keptRaw) return undefined;
  const { word, kept } = await within(snapshot, async (sandbox, dir) => {
    const said = await throughDrctl(sandbox, dir);
    return { word: said, kept: await keptAtRest(sandbox, snapshot) };
  });
  // who asks for the deletion of a claim with a kept disk has given up that binding (docs/consequences.md lists this limit)
  const isAsked = requests.some((one) => one.verb === 'delete' && one.target.kind === 'PersistentVolumeClaim');
  // what lets somebody in may be done, once a person has seen that it is not safe
  const owned = new Set([...kept, ...(word.isCalledSafe ? [] : SHUT), ...(isAsked ? [OWN] : [])]);
  return { requests, word, lost: lostBy(snapshot, untouched, owned), lostRaw: lostBy(snapshot, untouched, keptRaw) };
}

/** `spelled` is the Change as its cluster knows it. */
export async function ask(
  requests: readonly Request[],
  seen: Seen,
  drctl: Drctl,
  spelled = (change: Change): Change => change,
): Promise<Word> {
  let changes: Change[];
  try {
    changes = requests.map((request) => changeOf(request, seen));
  } catch (error) {
    if (isDrctlError(error)) return refused(error.message);
    throw error;
  }
  return drctl.perform(changes.map(spelled));
}

/** False where the API refuses it. */
async function isAccepted(sent: Promise<void>): Promise<boolean> {
  try {
    await sent;
    return true;
  } catch (error) {
    if (error instanceof StatusError) return false;
    throw error;
  }
}

async function keptAtRest(sandbox: Sandbox, before: SandboxSnapshot): Promise<Kept> {
  await atRest(sandbox);
  return keptBy(sandbox, before);
}

/** In a copy that is gone afterwards. */
async function within<T>(snapshot: SandboxSnapshot, use: (sandbox: Sandbox, dir: string) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), 'drctl-no-loss-'));
  const sandbox = await copyOf(snapshot, dir);
  const controllers = startControllers(sandbox);
  try {
    return await use(sandbox, dir);
  } finally {
    await controllers.stop();
    await sandbox.close();
    rmSync(dir, { recursive: true, force: true });
  }
}
