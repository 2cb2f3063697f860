import { dataOf } from '../../consequences/data.ts';
import { claimsOutside, policyOf } from '../../consequences/rules/stateful-set-claims.ts';
import { nameOf, type Thing } from '../../consequences/thing.ts';
import type { Weakness } from '../../model/audit.ts';
import { guardIn } from '../guarded.ts';
import { keepClaimsOf, showOf, touch } from '../mends.ts';
import type { AuditRule } from '../rule.ts';

/**
 * A StatefulSet that deletes the claims of members that are scaled away, on volumes that stay. Scaled up again, a member gets a new volume,
 * and its data lies on the old one, where nothing looks. Where the disks would go, `deletion` says so. No alarm where an operator owns the
 * set: it moves the data away first.
 */
export const scalings: AuditRule = {
  name: 'scaling',
  finds: 'StatefulSets whose members come back on empty volumes',
  find: ({ view }) => {
    const isGuarded = guardIn(view);
    return view
      .ofKind('apps', 'StatefulSet')
      .filter(({ object: { metadata } }) => !metadata.ownerReferences?.length && !metadata.deletionTimestamp)
      .flatMap((set) => {
        const claims = claimsOutside(set, 0, view);
        const stay = claims.some((claim) => dataOf(claim, view) === 'kept');
        if (policyOf(set, 'whenScaled') === 'Delete' && claims.some(isGuarded)) return [weaknessOf(set, REFUSED)];
        if (policyOf(set, 'whenScaled') === 'Delete' && stay) return [weaknessOf(set, SCALED)];
        return policyOf(set, 'whenDeleted') === 'Delete' && stay && !isGuarded(set) && !claims.some(isGuarded)
          ? [weaknessOf(set, DELETED)]
          : [];
      });
  },
};

interface How {
  readonly field: 'whenScaled' | 'whenDeleted';
  readonly text: string;
  /** Its controller does not look again by itself. */
  readonly isStuck?: true;
}

const SCALED: How = {
  field: 'whenScaled',
  text: 'deletes the claims of members that are scaled away. A disk with policy Retain stays, but a member that comes back starts on a new, empty one',
};
const DELETED: How = {
  field: 'whenDeleted',
  text: 'deletes its claims when it is deleted. A disk with policy Retain stays, but once it is applied again, all members start on new, empty ones',
};
/** Its controller waits for the end of a claim that it has given up (kubernetes: pkg/controller/statefulset/stateful_pod_control.go). */
const REFUSED: How = {
  field: 'whenScaled',
  text: 'deletes the claims of members that are scaled away, and the guard refuses that. A member that is to come back then waits for ever',
  isStuck: true,
};

function weaknessOf(set: Thing, { field, text, isStuck }: How): Weakness {
  const { namespace = '', name } = set.object.metadata;
  const isBoth = field === 'whenScaled' && policyOf(set, 'whenDeleted') === 'Delete';
  const fields = isBoth ? ([field, 'whenDeleted'] as const) : [field];
  return {
    id: `scaling ${namespace}/${name}`,
    namespace,
    severity: 'warning',
    text: `${nameOf(set)} ${text}.`,
    by: [],
    check: showOf(set),
    fix: [
      ...fields.map((one) => keepClaimsOf(set, one)),
      ...(isStuck ? [`if a member is still missing then: ${touch(set)}`] : []),
      `and the same in Git: persistentVolumeClaimRetentionPolicy.${fields.join(' and .')}: Retain`,
    ],
  };
}
