import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { listAt, textAt } from '../../inventory/fields.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { siblingsOf } from '../../inventory/operators/members.ts';
import type { Planned } from '../../model/action.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';

interface Restored {
  readonly claim: ExpectedClaim;
  readonly snapshot: CloudSnapshot;
}

/** Older data on one claim can harm the newer data of its database. Blocked until a person has chosen that snapshot. `kept` have their old disk. */
export function blockedByMixedAges(
  restored: readonly Restored[],
  kept: readonly string[],
  objects: readonly KubeObject[],
): Planned | undefined {
  for (const database of objects) {
    const { harmOfOlder, marksOf } = operatorOf(database) ?? {};
    if (!harmOfOlder) continue;
    const own = kept.filter((name) => marksOf?.(database, name));
    const open = restored.filter(({ claim }) => claim.chosen === undefined && marksOf?.(database, claim.name));
    const found = open.flatMap((one) =>
      own.flatMap((newer) => {
        const harm = harmOfOlder(database, [one.claim.name, newer], objects);
        return harm === undefined ? [] : { ...one, newer, harm };
      }),
    );
    const [first] = found;
    if (!first) continue;
    const { namespace, name } = first.claim;
    const flags = new Set(found.map(({ claim, snapshot }) => `--choose ${namespace}/${claim.name}=${snapshot.id}`));
    return {
      effect: 'blocked',
      because: `only a snapshot of ${first.snapshot.startTime} is left of ${namespace}/${name}, and ${first.newer} still has its disk. ${first.harm}`,
      next: [
        `look for its disk: drctl volumes --namespace ${namespace}`,
        `to take the older data: ${[...flags].join(' ')}`,
      ],
      lasting: true,
    };
  }
  return undefined;
}

/** A warning where the volumes of one member would be of different moments, such as its data and its log. Empty where none would. */
export function mixedAgesText(
  restored: readonly Restored[],
  kept: readonly string[],
  objects: readonly KubeObject[],
): string[] {
  const ages = new Map([
    ...kept.map((name) => [name, 'now'] as const),
    ...restored.map(({ claim, snapshot }) => [claim.name, snapshot.startTime] as const),
  ]);
  const owners = objects.filter((one) => operatorOf(one) ?? templatesOf(one).length > 1);
  for (const owner of owners)
    for (const [name, age] of ages) {
      const other = besideOf(owner, name, objects).find((one) => (ages.get(one) ?? age) !== age);
      if (other !== undefined)
        return [`${name} and ${other} are used together, and get data of different moments: it may not fit together`];
    }
  return [];
}

function templatesOf(set: KubeObject): string[] {
  return listAt(set, 'spec', 'volumeClaimTemplates').map(
    (one) => `${textAt(one, 'metadata', 'name') ?? ''}-${set.metadata.name}-`,
  );
}

function besideOf(owner: KubeObject, claim: string, objects: readonly KubeObject[]): readonly string[] {
  if (operatorOf(owner)) return siblingsOf(owner, claim, objects);
  const all = templatesOf(owner).map((stem) => `${stem}${claim.split('-').at(-1) ?? ''}`);
  return all.includes(claim) ? all : [];
}
