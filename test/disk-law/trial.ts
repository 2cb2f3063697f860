import type { Planned } from '../../src/model/action.ts';
import { isProven } from '../../src/model/proof.ts';
import * as fc from '../property.ts';
import { Account, type Traits } from './account.ts';
import { AFTERMATH, type Details, EVENTS, giveUp, type Remains } from './history.ts';
import { CLAIM, Recovery, type Setting } from './recovery.ts';
import { Truth } from './truth.ts';

/** Plain data, so that a counterexample can be pasted. */
export interface Story extends Traits, Setting {
  /** `hours` pass after each. */
  readonly events: readonly (Details & { readonly what: keyof typeof EVENTS; readonly hours: number })[];
  /** What the disaster leaves of the claim's volume. */
  readonly remains: Remains;
  readonly after: readonly (keyof typeof AFTERMATH)[];
}

export interface Outcome {
  readonly story: Story;
  /** What the steps said, and what was typed. */
  readonly log: readonly string[];
  readonly end: 'data is back' | 'stopped rightly' | 'cannot be told' | 'untrue' | 'wrong disk' | 'no way on';
}

const remains = fc.constantFrom<Remains>('object and disk', 'disk', 'nothing');
const event = fc.record({
  what: fc.constantFrom(...(Object.keys(EVENTS) as (keyof typeof EVENTS)[])),
  remains,
  tagged: fc.constantFrom<Details['tagged']>('nothing', 'snapshot', 'snapshot and copy'),
  hours: fc.constantFrom(6, 24, 720),
});

export const anyStory: fc.Arbitrary<Story> = fc.record({
  namesClusters: fc.boolean(),
  isNewestFirst: fc.boolean(),
  events: fc.array(event, { minLength: 1, maxLength: 5 }),
  remains,
  isLost: fc.boolean(),
  after: fc.array(fc.constantFrom(...(Object.keys(AFTERMATH) as (keyof typeof AFTERMATH)[])), { maxLength: 2 }),
});

/** Without a cloud, only a pod can tell that a disk is gone. So here every disk stays. */
const kept = fc.constantFrom<Remains>('object and disk', 'disk');

/** The claim has had several volumes, and people have made dumps on several days. */
export const anyStoryOfDumps = (noCloud: boolean): fc.Arbitrary<Story> =>
  fc.record({
    namesClusters: fc.constantFrom(!noCloud),
    noCloud: fc.constantFrom(noCloud),
    noPhaseTimes: fc.boolean(),
    isNewestFirst: fc.boolean(),
    events: fc.array(
      fc.record({
        what: fc.constantFrom<keyof typeof EVENTS>(
          'claim is made again',
          'claim is moved to a copy',
          'claim goes back to an earlier volume, and both are dumped',
          'disk goes to another namespace, and the claim gets a new one',
          'claim is dumped',
          'one more dump has the volumes',
          'one more dump has the claims',
          'one more dump has both',
        ),
        remains: kept,
        tagged: fc.constantFrom<Details['tagged']>('nothing'),
        hours: fc.constantFrom(0.1, 24, 720),
      }),
      { minLength: 1, maxLength: 6 },
    ),
    remains: kept,
    isLost: fc.boolean(),
    after: fc.array(
      fc.constantFrom<keyof typeof AFTERMATH>(
        'one more dump has both',
        'claim is made and deleted again',
        'deployer makes the claim',
        'colleague puts the claim on the volume of the oldest dump',
        'etcd is restored to the day of the oldest dump',
      ),
      {
        maxLength: 3,
      },
    ),
  });

/** Nobody answers more questions than this about one claim. */
const QUESTIONS = 4;

export async function tell(story: Story): Promise<Outcome> {
  const { account, impactAt, last } = live(story);
  const truth = new Truth(account, last, impactAt);
  const recovery = new Recovery(account, impactAt, story);
  const first = recovery.disk;
  const log = [`the claim was on ${last.disk}`];
  const ended = (end: Outcome['end']): Outcome => ({ story, log, end });
  for (let round = 0; round < QUESTIONS; round += 1) {
    const steps = await recovery.run();
    const { disk } = recovery;
    const findings = disk === undefined ? [] : await recovery.lastLook();
    const said = [...steps.map(textOf), ...findings.map(({ state, text }) => `${state}: ${text}`)];
    log.push(...said);
    const isDone = disk !== undefined && isProven(findings);
    const isBlocked = steps.at(-1)?.effect === 'blocked';
    // somebody else has put the claim on `first`. No step may pass that, and the last look may not, for a runbook may lack these steps
    if (disk !== undefined && !truth.isRight(disk) && (disk !== first || !isBlocked || isDone))
      return ended(truth.canBeTold ? (isDone ? 'untrue' : 'wrong disk') : 'cannot be told');
    if (isDone && !isBlocked) return ended('data is back');
    if (/ twice\. /.test(said.join())) return ended('stopped rightly');
    if (!truth.isLeft) return ended('stopped rightly');
    const offered = [...said.join(' ').matchAll(/--choose shop\/data=([\w-]+)/g)].flatMap(([, id]) => id ?? []);
    const choice = offered.find((id) => truth.isRight(id));
    if (choice !== undefined && choice !== recovery.chosen) {
      recovery.chosen = choice;
      log.push(`TYPED --choose ${CLAIM}=${choice}`);
    } else if (disk !== undefined) return ended('stopped rightly');
    else if (isAboutRight(steps.at(-1), truth) && recovery.override(steps.at(-1))) log.push('TYPED --override');
    else return ended('no way on');
  }
  return ended('no way on');
}

/** Up to the moment at which the recovery begins. `last` is the volume that the claim had until the disaster. */
function live({ events, remains: left, isLost, after, ...traits }: Story) {
  const account = new Account(traits);
  const volume = () => account.volumeOf(CLAIM) ?? fail();
  account.provision(CLAIM);
  account.pass(720);
  for (const { what, hours, ...details } of events) {
    EVENTS[what](account, volume(), details);
    account.pass(hours);
  }
  const [impactAt, last] = [account.now, volume()];
  giveUp(account, volume(), left);
  if (isLost) account.volumes.clear();
  account.pass(1);
  for (const what of after) AFTERMATH[what](account, CLAIM);
  account.pass(1);
  return { account, impactAt, last };
}

function fail(): never {
  throw new Error('an event has left the claim without a volume');
}

function textOf(planned: Planned): string {
  const more = planned.effect === 'blocked' ? planned.next : [planned.mind ?? [], planned.lost ?? []].flat();
  return `${planned.effect}: ${[planned.because ?? '', ...more].join(' | ')}`;
}

function isAboutRight(planned: Planned | undefined, truth: Truth): boolean {
  return truth.isRight(/vol-\d+/.exec(planned?.because ?? '')?.[0] ?? '');
}
