import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/**
 * What a cluster answers is large and soon garbage, and V8 rather grows its heap than collects it. So the heap may grow by
 * half of what is alive before it is collected, and what is young stays in the room it has by now: against V8's memory saver
 * a tenth more memory, and half of the processor time.
 */
const FEW = ['--heap-growing-percent=50', '--semi-space-growth-factor=1'];

/**
 * The optimising compiler works in threads of its own, and the C library keeps for each thread the most that it ever took. The HTTP parser of
 * undici is WebAssembly, and to optimise that takes 27 MB at once.
 */
const PARSER = ['--no-wasm-tier-up', '--no-wasm-dynamic-tiering'];

/**
 * With thousands of objects alive, the heap grows in smaller steps, in percent. The peak comes while lists are read and compared. Writes leave
 * room below that peak, and each collection that they spare is a sixth of a second.
 */
const MANY = { listing: 10, writing: 25 };

/** Undefined while few objects are alive. */
let work: keyof typeof MANY | undefined;

/** Says what the process does from now on. It changes nothing while few objects are alive. */
export function spareMemoryFor(next: keyof typeof MANY): void {
  if (work === undefined || work === next) return;
  work = next;
  setFlagsFromString(`--heap-growing-percent=${MANY[next]}`);
}

/** Alive, in bytes: that of some seven thousand volumes with their Changes (docs/bench.md). */
const MUCH = 62e6;

/** V8 of Node 24 knows all these flags. Another might complain on stderr of one that it does not, and keeps its own ways. */
export function spareMemory(v8: string = process.versions.v8): boolean {
  if (!v8.startsWith('13.')) return false;
  [...FEW, ...PARSER].forEach(setFlagsFromString);
  const observer = new PerformanceObserver((list) => {
    if (!list.getEntries().some(isWhole) || getHeapStatistics().used_heap_size < MUCH) return;
    observer.disconnect();
    work = 'listing';
    // without inlining, the compiler works on smaller pieces
    [`--heap-growing-percent=${MANY.listing}`, '--no-turbo-inlining'].forEach(setFlagsFromString);
  });
  observer.observe({ entryTypes: ['gc'] });
  return true;
}

/** After a collection of the young alone, what is used is not yet what is alive. */
function isWhole(entry: PerformanceEntry): boolean {
  const { detail } = entry as PerformanceEntry & { detail?: { kind?: number } };
  return detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}
