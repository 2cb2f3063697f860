import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { isMemberOf } from '../../inventory/operators/members.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { KubeObject } from '../../ports/read-world.ts';

interface Seen {
  readonly all: readonly ExpectedClaim[];
  readonly databases: readonly KubeObject[];
  readonly manifests: readonly KubeObject[];
}

/**
 * Only volumes tell the names of a database's claims. Where none was found, no claim is missed, and the database would begin empty.
 * Kafka and Elasticsearch may run without claims, so they count only if their manifests ask for some.
 */
export function blockedByEmptyDatabase(
  namespace: string,
  { all, databases, manifests }: Seen,
  situation: Situation,
): Planned | undefined {
  for (const database of databases) {
    const { adoption, turnOf, allClaimsOf, groupsOf } = operatorOf(database) ?? {};
    const object = `${namespace}/${database.metadata.name}`;
    const guard: Guard = {
      name: 'no-volume',
      object,
      evidence: digestOf(database.kind),
      overridable: true,
      means: 'To go on without the data that was not found',
    };
    const own = all.flatMap((one) => (isMemberOf(database, one) ? one.name : []));
    // a volume with backups or with the log is not the database
    const hasData = own.some((name) => !turnOf || turnOf(database, name) !== undefined);
    const asked = [
      ...(allClaimsOf?.(database) ?? []),
      ...(groupsOf?.(database, [], manifests).filter(({ wanted }) => wanted > 0) ?? []),
    ];
    if (!(adoption ?? turnOf ?? asked[0]) || hasData || isOverridden(guard, situation)) continue;
    const left = own.length === 0 ? '' : ` with its data, only ${own.join(', ')}`;
    return {
      effect: 'blocked',
      because: `drctl has found no volume of ${database.kind} ${object}${left}. Its operator would make new, empty ones`,
      next: [
        'see all disks that the target shows: drctl volumes',
        'if the database or its members had other names, give them back in its manifest: --accept-definition --because "…"',
        `if one has its data, name it and the claim of its member: --choose ${namespace}/CLAIM=VOLUME`,
        ...(own.length > 0 && operatorOf(database)?.mayArchive?.(database)
          ? [
              `if ${own.join(' or ')} has its backups, its operator can restore from them. drctl does not: set that up in its manifest, by the docs of the operator, before you go on`,
            ]
          : []),
      ],
      guards: [guard],
    };
  }
  return undefined;
}
