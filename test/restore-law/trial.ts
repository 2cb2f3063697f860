import type { Planned } from '../../src/model/action.ts';
import { isProven } from '../../src/model/proof.ts';
import { prove } from '../../src/proof/index.ts';
import { Bench, nextChange } from '../actions/law-bench.ts';
import * as fc from '../property.ts';
import { MISHAPS } from './mishaps.ts';
import { OnCall } from './on-call.ts';
import { type Disk, type Policy, Shop } from './shop.ts';

/** Plain data, so that a counterexample can be pasted. */
export interface Story {
  /** One for each claim. */
  readonly policies: readonly Policy[];
  /** A StatefulSet uses the claims, and is in the backups. */
  readonly hasSet?: boolean;
  /** `at`: how often the step has looked by then. With `isLate`, it happens between a look and its Change. */
  readonly mishaps: readonly { what: keyof typeof MISHAPS; claim: number; at: number; isLate?: boolean }[];
  /** Which of several printed lines the person types, in turn. */
  readonly picks: readonly number[];
}

export interface Outcome {
  readonly story: Story;
  /** What the step said, what was typed, and what happened between. */
  readonly log: readonly string[];
  readonly end: 'data is back' | 'stopped rightly' | 'loss' | 'untrue' | 'no way on';
}

const claim = fc.nat(1);
const what = fc.constantFrom(...(Object.keys(MISHAPS) as (keyof typeof MISHAPS)[]));

export const anyStory: fc.Arbitrary<Story> = fc.record({
  policies: fc.array(fc.constantFrom<Policy>('Delete', 'Delete', 'Retain'), { minLength: 1, maxLength: 2 }),
  hasSet: fc.boolean(),
  mishaps: fc
    .tuple(
      fc.record({
        what: fc.constantFrom('namespace is deleted', 'claim is deleted', 'claim is deleted under its pod'),
        claim,
        at: fc.constant(0),
      }),
      fc.array(fc.record({ what, claim, at: fc.nat(2), isLate: fc.boolean() }), { minLength: 1, maxLength: 4 }),
    )
    .map(([disaster, later]) => [disaster, ...later]),
  picks: fc.array(fc.nat(2), { minLength: 4, maxLength: 4 }),
});

/** Nobody types more than this, at three in the morning. */
const LOOKS = 12;

export async function tell(story: Story): Promise<Outcome> {
  let shop: Shop | undefined;
  const bench = await Bench.lay({
    action: 'velero/restore',
    name: 'a story',
    input: {},
    lay: async (sandbox) => {
      shop = await Shop.open(sandbox, story.policies, story.hasSet ?? false);
    },
  });
  try {
    if (!shop) throw new Error('nothing was laid out');
    return await new Trial(story, bench, shop).run();
  } finally {
    await bench.close();
  }
}

class Trial {
  readonly #story: Story;
  readonly #bench: Bench;
  readonly #shop: Shop;
  readonly #person: OnCall;
  readonly #log: string[] = [];

  constructor(story: Story, bench: Bench, shop: Shop) {
    this.#story = story;
    this.#bench = bench;
    this.#shop = shop;
    this.#person = new OnCall(bench, shop);
  }

  async run(): Promise<Outcome> {
    const end = await this.#follow();
    const disks = this.#shop.disks().map((one) => `${one.claim} ${one.data}${this.#isUsed(one) ? '' : ' (free)'}`);
    return { story: this.#story, log: [...this.#log, `disks: ${disks.join(', ')}`], end };
  }

  async #follow(): Promise<Outcome['end']> {
    const { mishaps, picks } = this.#story;
    for (let at = 0; at < LOOKS; at += 1) {
      await this.#happen(at, false);
      const planned = await this.#person.look();
      const next = planned.effect === 'blocked' ? planned.next : [];
      this.#log.push(`${planned.effect}: ${[planned.because ?? '', ...next].join(' | ')}`);
      const choices = this.#person.choicesIn(planned);
      const change = planned.effect === 'changes' ? nextChange(planned.items) : undefined;
      const line = choices[(picks[at % picks.length] ?? 0) % choices.length];
      const end = change || line ? undefined : await this.#judge(planned);
      if (end && (end === 'untrue' || !mishaps.some((one) => one.at >= at + (one.isLate ? 0 : 1)))) return end;
      // a person types soon after reading; a Change may wait long for its yes
      if (!line) await this.#happen(at, true);
      const precious = this.#onlyCopies(line);
      if (change) await this.#bench.perform(change);
      else if (line) await this.#type(line);
      await this.#shop.settle();
      if (precious.some(({ id }) => !this.#shop.disks().some((one) => one.id === id))) return 'loss';
      if (line) await this.#happen(at, true);
    }
    return 'no way on';
  }

  async #type(line: string): Promise<void> {
    this.#log.push(`TYPED ${line}`);
    const added = await this.#person.type(line);
    if (added?.effect !== 'blocked') return;
    this.#log.push(`the added step is blocked: ${[added.because, ...added.next].join(' | ')}`);
    for (const one of this.#person.choicesIn(added)) await this.#type(one);
  }

  async #happen(at: number, isLate: boolean): Promise<void> {
    const { claims } = this.#shop;
    for (const one of this.#story.mishaps) {
      if (one.at !== at || (one.isLate ?? false) !== isLate) continue;
      const name = claims[one.claim % claims.length] ?? '';
      this.#log.push(`(${one.what}: ${name})`);
      await MISHAPS[one.what](this.#shop, name, this.#person);
      await this.#shop.settle();
    }
  }

  /** Disks with data that no backup has, but for those that the line says it gives up. */
  #onlyCopies(line = ''): Disk[] {
    const kept = line.includes('give up what was written since') ? ['live'] : ['live', 'since'];
    return this.#shop.disks().filter(({ data }) => kept.includes(data));
  }

  #isUsed({ id, claim: name }: Disk): boolean {
    return this.#shop.diskOf(name)?.id === id;
  }

  async #judge(planned: Planned): Promise<Outcome['end']> {
    const shop = this.#shop;
    const better = this.#onlyCopies();
    if (planned.effect !== 'satisfied') return better.length > 0 ? 'stopped rightly' : 'no way on';
    const named = Object.entries(shop.backups).find(([, name]) => name === this.#person.backup)?.[0];
    const isRight =
      this.#person.expected.every((name) => {
        const disk = shop.diskOf(name);
        return disk?.claim === name && ['live', 'since', named ?? disk.data].includes(disk.data);
      }) && better.every((one) => one.data === 'since' || this.#isUsed(one));
    const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
    const all = await prove({ places, manifests: [], since: shop.impactAt }, this.#bench.world);
    // later steps of a runbook start what was stopped
    const findings = all.filter(({ text }) => !/^(StatefulSet|Pod) /.test(text));
    this.#log.push(...findings.map(({ state, text }) => `${state}: ${text}`));
    const isOlder = this.#person.expected.some((name) => shop.diskOf(name)?.data === 'older');
    if (isOlder && planned.lost?.includes(shop.backups.older) === false) return 'untrue';
    const isWhole = isRight && shop.claims.every((name) => shop.diskOf(name));
    if (isProven(findings)) return isWhole ? 'data is back' : 'untrue';
    // the person has to say whether the older backup is wanted
    const isAsked = findings.some(({ text }) => text.includes('--choose'));
    return isWhole && !isAsked ? 'no way on' : 'stopped rightly';
  }
}
