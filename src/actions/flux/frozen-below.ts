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

/** A frozen object that Flux deploys. */
export interface Frozen {
  readonly text: string;
  /** Only this protection has frozen it. */
  readonly isOwn?: true;
}

/** Flux writes an object as it is in Git, with its auto-sync or its replicas. So `resumed` end the freeze of each one that they deploy. */
export async function frozenBelow(
  resumed: readonly FluxFacts[],
  kube: KubeReader,
  situation: Situation,
): Promise<Frozen[]> {
  const deployed = new Set(resumed.flatMap((one) => (one.isRemote ? [] : one.deployed)));
  const kinds = Object.entries(FROZEN_KINDS).filter(([kind]) =>
    [...deployed].some((one) => one.startsWith(`${kind} `)),
  );
  if (kinds.length === 0 || !(await kube.resource(ARGO_API, 'Application'))) return [];
  const found = kinds.map(async ([kind, apiVersion]) => {
    const listed = kube.facts(
      apiVersion,
      kind,
      {},
      ({ metadata: { namespace = '', name, annotations = {} } }): Frozen[] => {
        const label = `${kind} ${namespace}/${name}`;
        if (!deployed.has(label) || !(HOLD_NOTES.freeze in annotations)) return [];
        const { others } = holdersOf(annotations, undefined, situation);
        return [
          others.length === 0
            ? { text: label, isOwn: true }
            : { text: `${label}, which is frozen by ${others.join(' and ')}` },
        ];
      },
    );
    return (await ifSeen(listed))?.flat() ?? [{ text: `${kind}s ${UNLISTED}` }];
  });
  return (await Promise.all(found)).flat().toSorted((a, b) => a.text.localeCompare(b.text));
}

/** `end-protection` has Argo CD compare, and unfreezes, before it resumes Flux. An undo of this step alone does neither. */
export function withoutUnfreeze(all: readonly Frozen[]): { readonly ifAtOnce?: string } {
  const [first, ...more] = all.filter(({ isOwn }) => isOwn);
  if (!first) return {};
  const others = more.length === 0 ? '' : ` and ${more.length} more`;
  return {
    ifAtOnce: `Flux deploys ${first.text}${others}, and would end that freeze without a look at what Argo CD deletes next. Run end-protection instead`,
  };
}

/** Undefined where Flux may go on. */
export function blockedByFrozen(all: readonly Frozen[], situation: Situation): Planned | undefined {
  const frozen = all.flatMap(({ text, isOwn }) => (isOwn ? [] : text));
  const [first, ...more] = frozen;
  const evidence = digestOf({ name: 'frozen-below', found: frozen });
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
