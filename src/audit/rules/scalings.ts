import type { ClusterView } from '../../consequences/cluster-view.ts';
import { dataOf } from '../../consequences/data.ts';
import { claimsOutside, membersOf, policyOf } from '../../consequences/rules/stateful-set-claims.ts';
import { nameOf, type Thing } from '../../consequences/thing.ts';
import type { Weakness } from '../../model/audit.ts';
import { counted } from '../../model/counted.ts';
import { guardIn } from '../guarded.ts';
import { keepClaimsOf, loosen, type RetentionField, showOf, touch } from '../mends.ts';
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
        const owned = ownedAmong(claims, set);
        if (policyOf(set, 'whenScaled') === 'Delete' && claims.some(isGuarded)) return [weaknessOf(set, REFUSED, view)];
        if (policyOf(set, 'whenScaled') === 'Delete' && stay) return [weaknessOf(set, SCALED, view)];
        if (isGuarded(set) || claims.some(isGuarded)) return [];
        if (policyOf(set, 'whenDeleted') === 'Delete' && stay) return [weaknessOf(set, DELETED, view)];
        return owned.some((claim) => dataOf(claim, view) === 'kept') ? [stillOwning(set, owned)] : [];
      });
  },
};

interface How {
  readonly field: RetentionField;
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

function weaknessOf(set: Thing, { field, text, isStuck }: How, view: ClusterView): Weakness {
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
      ...keepClaimsOf(set, fields),
      ...ownedAmong(claimsOutside(set, membersOf(set), view), set).map(loosen),
      ...(isStuck ? [`if a member is still missing then: ${touch(set)}`] : []),
    ],
  };
}

/** With policy Retain, Kubernetes takes the set out of the owners only of claims whose member has a pod (stateful_pod_control.go). */
function stillOwning(set: Thing, claims: readonly Thing[]): Weakness {
  const { namespace = '', name } = set.object.metadata;
  return {
    id: `scaling ${namespace}/${name}`,
    namespace,
    severity: 'warning',
    text: `${nameOf(set)} still owns ${counted(claims.length, 'claim')}, although its policy says Retain. What it owns goes when it is deleted. A disk with policy Retain stays, but a member that comes back starts on a new, empty one.`,
    by: [],
    check: claims.slice(0, 1).map(showOf).join(),
    fix: claims.map(loosen),
  };
}

function ownedAmong(claims: readonly Thing[], { object }: Thing): Thing[] {
  return claims.filter((claim) =>
    claim.object.metadata.ownerReferences?.some(({ uid }) => uid === object.metadata.uid),
  );
}
