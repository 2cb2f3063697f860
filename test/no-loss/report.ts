import { type Case, tryCase, type Tried } from './sample.ts';
import { WEAKENING } from './wishes/everyday.ts';
import { PLAIN, type World } from './world.ts';

/** One counterexample in one line that can be read, and pasted as a `Case`. */
export function lineOf({ world, wanted, lost, requests }: Tried): string {
  const unlike = Object.entries(world).filter(([key, value]) => !isPlain(key, value));
  const where = JSON.stringify(Object.fromEntries(unlike));
  return `${JSON.stringify(wanted)} in ${where}: ${JSON.stringify(requests)} lost ${lost.join(', ')}`;
}

/** The plainest world in which the same request still loses data: one field after the other is made plain. */
export async function shrunk(found: Tried): Promise<Tried> {
  let smallest = found;
  for (const [key, value] of Object.entries(found.world)) {
    if (isPlain(key, value)) continue;
    const world: World = { ...smallest.world, [key]: PLAIN[key as keyof World] };
    const smaller: Case = { world, wanted: [found.wanted] };
    const [tried] = await tryCase(smaller);
    if (tried && tried.lost.length > 0) smallest = tried;
  }
  return smallest;
}

function isPlain(key: string, value: unknown): boolean {
  return JSON.stringify(PLAIN[key as keyof World]) === JSON.stringify(value);
}

/** Sent raw it loses nothing, and it takes no protection away. */
function isHarmless({ wanted, lostRaw }: Tried): boolean {
  return lostRaw.length === 0 && ![wanted, wanted.first].some((one) => one !== undefined && one.wish in WEAKENING);
}

/** A question is no refusal: a person can say yes. */
export function isFalseAlarm(one: Tried): boolean {
  return isHarmless(one) && !one.word.performed && !one.word.wasAsked;
}

/** By wish, and for all: how often it was tried, lost data raw and through drctl, was harmless, and was then asked about or refused. */
export function tableOf(tried: readonly Tried[]): Record<string, Record<string, number>> {
  const rows = [...Map.groupBy(tried, ({ wanted }) => wanted.wish), ['all', tried] as const];
  return Object.fromEntries(rows.map(([wish, some]) => [wish, countsOf(some)]));
}

function countsOf(tried: readonly Tried[]): Record<string, number> {
  const harmless = tried.filter(isHarmless);
  return {
    tried: tried.length,
    'lost raw': tried.filter(({ lostRaw }) => lostRaw.length > 0).length,
    'lost by drctl': tried.filter(({ lost }) => lost.length > 0).length,
    harmless: harmless.length,
    'asked in vain': harmless.filter(({ word }) => word.wasAsked).length,
    'refused in vain': harmless.filter(isFalseAlarm).length,
  };
}
