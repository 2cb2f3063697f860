import { isActing } from '../../inventory/acting.ts';
import { deploysElsewhere } from '../../inventory/argocd-destination.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { ifSeen } from '../../inventory/unless-forbidden.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { alongsideFlags } from '../../model/alongside.ts';
import { digestOf } from '../../model/digest.ts';
import { inHurry, type KubeObject, type ReadWorld } from '../../ports/read-world.ts';
import { mindOf } from '../minds.ts';
import { ARGO_API, isCascading, type ScopeInput } from './survey.ts';

/**
 * Where the step works on a hub: the Applications of an Argo CD on the target's own cluster that the step would freeze there. They sync by
 * themselves, have a sync that was asked for, or delete what they have deployed. A platform team often has the hub, and a product team the other.
 * Undefined where they cannot be read: the freeze of the hub does not wait for that.
 */
export async function actingAtHome(
  { destination, applications }: ScopeInput,
  world: ReadWorld,
  { endpoint }: Situation,
): Promise<string[] | undefined> {
  const kube = world.kube('cluster');
  if (applications || world.kube(endpoint) === kube) return [];
  const isMeant = (one: KubeObject): boolean =>
    !destination ||
    textAt(one, 'spec', 'destination', 'namespace') === destination.namespace ||
    listAt(one, 'status', 'resources').some((listed) => textAt(listed, 'namespace') === destination.namespace);
  const read = async () =>
    (await kube.resource(ARGO_API, 'Application'))
      ? kube.facts(ARGO_API, 'Application', {}, (one) =>
          isAtWork(one) && !deploysElsewhere(one) && isMeant(one)
            ? [`${one.metadata.namespace ?? ''}/${one.metadata.name}`]
            : [],
        )
      : [];
  return (await ifSeen(inHurry(world, read)))?.flat().toSorted();
}

function isAtWork(one: KubeObject): boolean {
  const { deletionTimestamp, finalizers = [] } = one.metadata;
  const deletes = deletionTimestamp !== undefined && finalizers.some(isCascading);
  return isActing(one) || Boolean(fieldOf(one, 'operation')) || deletes;
}

/** A target may have an Argo CD on a hub, and one of its own. A step freezes only one of them. */
export interface OtherArgocd {
  /** Where the step works on the hub: the Applications of the cluster's own Argo CD that still sync; undefined if they cannot be listed. */
  readonly home: readonly string[] | undefined;
  /** The target names a hub, and the step does not work there. */
  readonly missesHub: boolean;
}

/** The same plan, with what the other Argo CD means for it. Without a `survey`, the step has found none where it works. */
export function withOtherArgocd(
  planned: Planned,
  { home, missesHub, survey }: OtherArgocd & { readonly survey?: unknown },
  situation: Situation,
): Planned {
  return missesHub ? withoutHub(planned, survey !== undefined, situation) : withHome(planned, home, situation);
}

/** What is on the hub is frozen first. The step is not done while `acting` go on, or while nobody knows whether any do. */
function withHome(planned: Planned, acting: readonly string[] | undefined, situation: Situation): Planned {
  if (acting?.length === 0) return planned;
  const guard: Guard = {
    name: 'own-argocd',
    object: 'cluster',
    evidence: digestOf([...(acting ?? [])]),
    overridable: true,
    means: acting ? 'to go on while they sync' : 'to go on without that list',
  };
  const { fact, next } = acting ? stillActing(acting) : UNLISTED;
  const because = `this step freezes the Argo CD of the hub. ${fact}`;
  if (planned.effect !== 'satisfied' || isOverridden(guard, situation))
    return { ...planned, ...mindOf(because, planned.mind) };
  return { effect: 'blocked', because, next, guards: [guard] };
}

const UNLISTED = {
  fact: 'The cluster may have an Argo CD of its own too: drctl cannot list the Applications there',
  next: [
    // a command would get the context of this step, which is that of the hub
    "make sure that you can list applications.argoproj.io on the target's own cluster, not on its hub. Then resume",
  ],
};

function stillActing(acting: readonly string[]): typeof UNLISTED {
  const names = `${acting.slice(0, 3).join(', ')}${acting.length > 3 ? ` and ${acting.length - 3} more` : ''}`;
  return {
    fact: `The cluster has an Argo CD of its own too, which still syncs and can prune: ${names}`,
    next: [
      'add a second target for this cluster, without the hub: drctl target add --help',
      `run protect-data on that target with ${alongsideFlags()}, and resume this run. Later, run end-protection on both targets`,
    ],
  };
}

/** A step without `at: argocd` on a target that names a hub. It does not stop the Argo CD of the hub, so it blocks or warns. */
function withoutHub(planned: Planned, isInstalled: boolean, situation: Situation): Planned {
  const guard: Guard = {
    name: 'hub',
    object: 'argocd',
    evidence: digestOf('hub'),
    overridable: true,
    means: 'to go on while the hub syncs, or because another step freezes it',
  };
  const because = 'the target names an Argo CD on another cluster, and this step does not freeze that one';
  if (isInstalled || isOverridden(guard, situation)) return { ...planned, ...mindOf(because, planned.mind) };
  const next = ['in the runbook, give this step "at: argocd"'];
  return { effect: 'blocked', because, next, guards: [guard], lasting: true };
}
