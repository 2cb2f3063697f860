import { type Destination, statedDestinationOf } from '../../inventory/argocd-destination.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { pauseEndedBy, type SyncSettings } from '../../inventory/paused-applications.ts';
import type { Situation } from '../../model/action.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { Whose } from './clusters.ts';

/** The names of ApplicationSets, by what their controller may do next. */
export interface SetsAhead {
  /**
   * They have none for this cluster. A set without any Application counts always. One with Applications of other clusters counts where
   * nothing deploys here any more: its generator may have lost this cluster, and that was the disaster.
   */
  readonly emptySets: readonly string[];
  /** Those, and all others of which nobody knows in which namespace they deploy next. */
  readonly unforeseenSets: readonly string[];
  /** By the name of an Application: how somebody has paused it, where the controller of its set would end that. */
  readonly pausesEndedBySets: ReadonlyMap<string, string>;
}

interface Made extends SyncSettings {
  readonly name: string;
  readonly set?: string;
  readonly cluster: Whose;
}

/** `isWhole`: the step is about all Applications of the cluster. Only then does a set count that has none for it. */
export function setsAhead(
  sets: readonly KubeObject[],
  applications: readonly Made[],
  whose: (destination: Destination) => Whose,
  { isWhole, overrides = [] }: Pick<Situation, 'overrides'> & { readonly isWhole: boolean },
): SetsAhead {
  const made = new Set(applications.map(({ set }) => set));
  const isEmpty = (set: KubeObject, isDeserted: boolean): boolean =>
    isWhole && (!made.has(set.metadata.name) || (isDeserted && mayDeployHere(set, whose)));
  const mayBeDeserted = applications.every(({ cluster }) => cluster !== 'own');
  // a freeze first asks whether an unknown cluster is this one
  const isDecided =
    applications.every(({ cluster }) => cluster !== 'unknown') ||
    overrides.some(({ guard }) => guard === 'other-clusters:all');
  const namesOf = (isMeant: (set: KubeObject) => boolean) => sets.filter(isMeant).map(({ metadata }) => metadata.name);
  return {
    pausesEndedBySets: pausesEndedBy(sets, applications),
    emptySets: namesOf((set) => isEmpty(set, mayBeDeserted && isDecided)),
    unforeseenSets: namesOf(
      (set) => isEmpty(set, mayBeDeserted) || (findsNamespaces(set) && mayDeployHere(set, whose)),
    ),
  };
}

function pausesEndedBy(sets: readonly KubeObject[], applications: readonly Made[]): Map<string, string> {
  const byName = Map.groupBy(sets, ({ metadata }) => metadata.name);
  return new Map(
    applications.flatMap((one) => {
      const [pause] = byName.get(one.set ?? '')?.flatMap((set) => pauseEndedBy(set, one) ?? []) ?? [];
      return pause === undefined ? [] : [[one.name, pause] as const];
    }),
  );
}

/** Its generators search Git or clusters, and its namespace comes from what they find. Only a list says what comes next. */
function findsNamespaces(set: KubeObject): boolean {
  const searches = listAt(set, 'spec', 'generators').some((one) => !Array.isArray(fieldOf(one, 'list', 'elements')));
  const namespace = textAt(set, 'spec', 'template', 'spec', 'destination', 'namespace');
  return searches && (!namespace || namespace.includes('{{') || hasOtherDestination(set));
}

function mayDeployHere(set: KubeObject, whose: (destination: Destination) => Whose): boolean {
  const to = statedDestinationOf(fieldOf(set, 'spec', 'template'));
  return hasOtherDestination(set) || JSON.stringify(to).includes('{{') || whose(to) !== 'other';
}

/** A generator may have a template of its own, and `templatePatch` may set the destination. */
function hasOtherDestination(set: KubeObject): boolean {
  return JSON.stringify(['generators', 'templatePatch'].map((field) => fieldOf(set, 'spec', field))).includes(
    'destination',
  );
}
