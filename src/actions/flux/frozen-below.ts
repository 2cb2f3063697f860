import { ifSeen } from '../../inventory/unless-forbidden.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { RIGHTS_COMMAND } from '../../model/errors.ts';
import { digestOf } from '../../model/digest.ts';
import { HOLD_NOTES } from '../../model/hold-mark.ts';
import type { KubeReader } from '../../ports/read-world.ts';
import { ARGO_API } from '../argocd/survey.ts';
import { holdersOf } from '../holding.ts';
import type { FluxFacts } from './survey.ts';

/** What a freeze marks: Applications, and the controllers of Argo CD. */
const FROZEN_KINDS = { Application: ARGO_API, Deployment: 'apps/v1', StatefulSet: 'apps/v1' };

const UNLISTED = 'that drctl cannot list, and that may be frozen for somebody else';

/**
 * Flux writes an object as it is in Git, with its auto-sync or its replicas. So it ends a freeze that another cluster or namespace still needs.
 * One text for each such object that `resumed` deploy.
 */
export async function frozenBelow(
  resumed: readonly FluxFacts[],
  kube: KubeReader,
  situation: Situation,
): Promise<string[]> {
  const deployed = new Set(resumed.flatMap((one) => (one.isRemote ? [] : one.deployed)));
  const kinds = Object.entries(FROZEN_KINDS).filter(([kind]) =>
    [...deployed].some((one) => one.startsWith(`${kind} `)),
  );
  if (kinds.length === 0 || !(await kube.resource(ARGO_API, 'Application'))) return [];
  const found = kinds.map(async ([kind, apiVersion]) => {
    const listed = kube.facts(apiVersion, kind, {}, ({ metadata: { namespace = '', name, annotations = {} } }) => {
      const label = `${kind} ${namespace}/${name}`;
      const isFrozen = deployed.has(label) && HOLD_NOTES.freeze in annotations;
      const others = isFrozen ? holdersOf(annotations, undefined, situation).others : [];
      return others.length === 0 ? [] : [`${label}, which is frozen by ${others.join(' and ')}`];
    });
    return (await ifSeen(listed))?.flat() ?? [`${kind}s ${UNLISTED}`];
  });
  return (await Promise.all(found)).flat().toSorted();
}

/** Undefined where Flux may go on. */
export function blockedByFrozen(frozen: readonly string[], situation: Situation): Planned | undefined {
  const [first, ...more] = frozen;
  const evidence = digestOf({ name: 'frozen-below', found: [...frozen] });
  const guard: Guard = { name: 'frozen-below', object: 'Flux', evidence, overridable: true };
  if (first === undefined || isOverridden(guard, situation)) return undefined;
  return {
    effect: 'blocked',
    because: `Flux deploys ${first}${more.length === 0 ? '' : ` (and ${more.length} more)`}. If Flux is resumed, it can end that freeze`,
    next: first.endsWith(UNLISTED)
      ? [`renew your credentials, or get the missing rights. Then resume. This prints the rights: ${RIGHTS_COMMAND}`]
      : [
          'if that freeze is for another cluster, resume this run after its protection has ended',
          'if it is for another namespace of this cluster, end this run (drctl abort RUN --because REASON). Once that namespace is recovered, run end-protection for it, and then for this one',
        ],
    guards: [guard],
  };
}
