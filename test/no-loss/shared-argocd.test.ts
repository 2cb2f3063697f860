import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import type { Override, Planned, Situation } from '../../src/model/action.ts';
import type { Json } from '../../src/model/json.ts';
import { ALL, app, controller, guardsOf, Hub, of, SETS } from '../actions/argocd/hub.ts';
import * as fc from '../property.ts';

const CLUSTERS = ['east', 'west', 'north'] as const;
const NAMESPACES = ['shop', 'blog'] as const;

const anyPlace = fc.record({ cluster: fc.constantFrom(...CLUSTERS), namespace: fc.constantFrom(...NAMESPACES) });
const anyApplication = fc.record({
  place: anyPlace,
  madeBy: fc.constantFrom('hand', 'root', 'team', 'set'),
  automated: fc.constantFrom<Json>({ prune: true }, { selfHeal: true }, {}, null),
});
const anyEvent = fc.oneof(
  { weight: 5, arbitrary: fc.record({ does: fc.constantFrom('protect', 'protect', 'end'), place: anyPlace }) },
  { weight: 1, arbitrary: fc.record({ does: fc.constant('deploy'), application: anyApplication }) },
);

type Of<T> = T extends fc.Arbitrary<infer Value> ? Value : never;
type Place = Of<typeof anyPlace>;

/** Protections of several clusters and namespaces begin and end in any order behind one Argo CD, while teams deploy. */
class Story {
  readonly hub = new Hub(
    controller(SETS, 'Deployment'),
    app('root', { namespace: 'argocd' }),
    app('team', { namespace: 'argocd', parent: 'root' }),
  );
  /** What each object was before drctl saw it. */
  readonly specs = new Map(this.hub.objects.map(({ metadata, spec }) => [metadata.name, spec]));
  readonly applications = new Map<string, Of<typeof anyApplication>>();
  /** By `cluster/namespace`: the Applications that deployed to that cluster when it was protected. */
  readonly protections = new Map<string, { readonly place: Place; readonly names: readonly string[] }>();
  #runs = 0;

  deploy(wish: Of<typeof anyApplication>): void {
    const { place, madeBy, automated } = wish;
    const name = `app-${this.applications.size}`;
    const maker = madeBy === 'set' ? { set: 'all' } : madeBy === 'hand' ? {} : { parent: madeBy };
    const server = `https://${place.cluster}.example:6443`;
    const object = app(name, { server, namespace: place.namespace, automated, ...maker });
    this.hub.objects.push(object);
    this.specs.set(name, object['spec']);
    this.applications.set(name, wish);
  }

  /** The person stops the shared controller when asked, and knows that the other addresses are other clusters. */
  async protect(place: Place): Promise<void> {
    const who = this.#who(place);
    const overrides: Override[] = [];
    let planned: Planned;
    do {
      planned = await this.hub.carryOut('freeze', ALL, { ...who, overrides });
      const asked = guardsOf(planned).filter(({ name }) => name === 'shared' || name === 'other-clusters');
      if (asked.length === 0) break;
      overrides.push(...asked.map(({ name, object, evidence }) => ({ guard: `${name}:${object}`, evidence })));
    } while (overrides.length < 9);
    const names = [...this.applications].flatMap(([name, one]) => (one.place.cluster === place.cluster ? name : []));
    if (names.length > 0 && planned.effect !== 'satisfied') throw new Error(`no freeze: ${planned.because ?? ''}`);
    this.protections.set(`${place.cluster}/${place.namespace}`, { place, names });
  }

  async end(place: Place): Promise<void> {
    await this.hub.carryOut('unfreeze', ALL, this.#who(place));
    this.protections.delete(`${place.cluster}/${place.namespace}`);
  }

  /** Names of what a protection relies on: its Applications, and all that would write their auto-sync back. */
  get needed(): Set<string> {
    const above = { hand: [], root: ['root'], team: ['team', 'root'], set: [SETS] };
    const names = [...this.protections.values()].flatMap((one) => one.names);
    return new Set(names.flatMap((name) => [name, ...above[this.applications.get(name)?.madeBy ?? 'hand']]));
  }

  get running(): string[] {
    const { replicas } = this.hub.find(SETS)['spec'] as { replicas: number };
    return [...this.hub.acting, ...(replicas > 0 ? [SETS] : [])];
  }

  /** Applications of clusters that nobody protects, and that are not as their team wrote them. */
  get disturbed(): string[] {
    const clusters = new Set([...this.protections.values()].map(({ place }) => place.cluster));
    return [...this.applications].flatMap(([name, { place }]) =>
      clusters.has(place.cluster) || this.#isAsBefore(name) ? [] : name,
    );
  }

  get changed(): string[] {
    return [...this.specs.keys()].filter((name) => !this.#isAsBefore(name));
  }

  #isAsBefore(name: string): boolean {
    const { spec, metadata } = this.hub.find(name);
    return isDeepStrictEqual(spec, this.specs.get(name)) && Object.keys(metadata.annotations ?? {}).length === 0;
  }

  #who({ cluster, namespace }: Place): Partial<Situation> {
    this.#runs += 1;
    return of(cluster, { run: `run-${this.#runs}`, about: namespace });
  }
}

it('behind one Argo CD, no protection starts or stops what is of another, and the last one leaves all as it was', async () => {
  const stories = fc.asyncProperty(
    fc.array(anyApplication, { minLength: 1, maxLength: 6 }),
    fc.array(anyEvent, { maxLength: 12 }),
    async (applications, events) => {
      const story = new Story();
      for (const one of applications) story.deploy(one);
      const play = async (event: Of<typeof anyEvent>): Promise<void> => {
        if (event.does === 'deploy') story.deploy(event.application);
        else await story[event.does](event.place);
        expect(story.running.filter((name) => story.needed.has(name))).toEqual([]);
        expect(story.disturbed).toEqual([]);
      };
      for (const event of events) await play(event);
      for (const { place } of story.protections.values()) await play({ does: 'end', place });
      expect(story.changed).toEqual([]);
    },
  );
  await fc.assert(stories, { numRuns: Number(process.env['DRCTL_NO_LOSS'] ?? 100) });
}, 600_000);
