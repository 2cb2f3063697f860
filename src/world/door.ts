import type { Dispatcher } from 'undici';
import type { Endpoint } from '../model/object-ref.ts';
import type { Clock } from '../ports/clock.ts';
import { withRunInMarks } from '../model/hold-mark.ts';
import type { Door, Grant, Outlet } from '../ports/door.ts';
import type { KubeWrite } from '../ports/read-world.ts';
import type { Cloud } from './cloud.ts';
import { atPlace, type CommandPlace } from './command-place.ts';
import { sendHttp } from './http.ts';
import type { Kube } from './kube/open.ts';
import { Limiter } from './limiter.ts';
import { spareMemoryFor } from './memory.ts';
import { runCommand } from './shell.ts';
import { assertInTime, channelOpening, writeTransport } from './transport.ts';

export interface DoorParts {
  readonly kube: (endpoint: 'cluster' | 'argocd') => Pick<Kube, 'write' | 'exec'>;
  readonly cloud: () => Cloud;
  /** Where a command of a runbook acts, unless it says otherwise. */
  readonly place: CommandPlace;
  readonly dispatcher: Dispatcher;
  readonly clock: Clock;
  /** Milliseconds since the epoch, by the clock of the API server: the time in a mark is compared with those of controllers. */
  readonly serverNow: () => number;
  /** `drctl/VERSION`: run and step are added, so that audit logs join the timeline. */
  readonly userAgent: string;
  readonly endpoints: readonly Endpoint[];
}

/** The one door: what comes out of `open` is the only thing in the program that can send a write. */
export function openDoor(parts: DoorParts): Door {
  // slow writes of one step must not take the places of reads, of the Lease, or of a step that protects other data
  const limiters = new Map<string, Limiter>();
  return {
    endpoints: parts.endpoints,
    open(grant) {
      // the Lease is also renewed while lists are read
      if (grant.only === undefined) spareMemoryFor('writing');
      const limiter = limiters.get(grant.step) ?? new Limiter();
      limiters.set(grant.step, limiter);
      return outletOf(parts, limiter, grant);
    },
  };
}

function outletOf(
  { kube, cloud, place, dispatcher, clock, serverNow, userAgent }: DoorParts,
  limiter: Limiter,
  grant: Grant,
): Outlet {
  const transport = writeTransport(limiter, grant, clock);
  const agent = `${userAgent} ${headerText(`${grant.run}/${grant.step}`)}`;
  return {
    kube: async (endpoint, write) => kube(endpoint).write(marked(write, grant, serverNow()), transport, agent),
    exec: async (endpoint, request) => kube(endpoint).exec(request, channelOpening(limiter, grant, clock), agent),
    cloud: async (write) => cloud().write(write, transport, agent),
    http: async (request) => sendHttp(request, transport, dispatcher, agent),
    async command(request) {
      if (grant.only !== undefined) throw new TypeError('a command is no Lease');
      return atPlace(place, request, async (placed) => {
        // a process is begun like a first byte is sent
        await grant.check();
        assertInTime(grant, clock);
        return runCommand(placed, grant.signal);
      });
    },
  };
}

/** Whatever is held says since when, and by which run. */
function marked(write: KubeWrite, { run, step }: Grant, now: number): KubeWrite {
  if (write.verb !== 'patch') return write;
  return { ...write, patch: withRunInMarks(write.patch, { by: step, run, at: new Date(now).toISOString() }) };
}

/** Keys of `forEach` may hold anything; a header may not. */
export function headerText(text: string): string {
  return text.replaceAll(/[^\x21-\x7e]/g, '?');
}
