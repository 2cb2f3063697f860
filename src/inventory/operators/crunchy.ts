import type { KubeObject } from '../../ports/read-world.ts';
import { fieldOf, listAt, numberAt, textAt } from '../fields.ts';
import type { ClaimMarks } from '../persistent-volume.ts';
import type { MemberGroup, Operator, Storage } from './operator.ts';
import { storageIn } from './storage.ts';

const PREFIX = 'postgres-operator.crunchydata.com';

/**
 * A new PostgresCluster gives its members the names of the instances whose claims it finds by label; Patroni then finds the primary
 * (github.com/CrunchyData/postgres-operator, internal/naming, and findAvailableInstanceNames in internal/controller/postgrescluster).
 */
export const crunchy: Operator = {
  name: 'Crunchy Postgres for Kubernetes',
  versions: [`${PREFIX}/v1`, `${PREFIX}/v1beta1`],
  kind: 'PostgresCluster',
  resource: 'postgresclusters',
  pause: { field: 'paused', value: true },
  switches: [{ field: 'shutdown', value: true }],
  marksOf,
  // the operator makes such a claim if it is missing, and starts its member first
  allClaimsOf: (cluster) => [...migratedOf(cluster).keys()].filter((claim) => isData(cluster, claim)),
  backupClaimsOf,
  patroniConfigOf: (name) => `${name}-ha-config`,
  siblingsOf,
  groupsOf,
  storageOf,
  mayArchive: ({ spec }) => listAt(spec, 'backups', 'pgbackrest', 'repos').length > 0,
  // each instance has a StatefulSet of its own, and all start together
  turnOf: (cluster, claim) => (isData(cluster, claim) ? 0 : undefined),
  harmOfOlder: (cluster, [older, newer]) =>
    siblingsOf(cluster, newer).includes(older) || siblingsOf(cluster, older).includes(newer)
      ? 'Both are of one member, whose data would not fit together'
      : undefined,
  podOf,
  byHand,
  placementOf: (cluster, claim) =>
    setOf(cluster, claim) ?? fieldOf(cluster, 'spec', 'backups', 'pgbackrest', 'repoHost'),
};

/**
 * The fields of `spec.dataSource` that this spec has, and that order a restore. The operator carries it out whenever the status does not say that
 * it has, and so for each new resource (`reconcileDataSource`). Percona's operator is a fork with the same fields.
 */
export function restoreSourcesIn(spec: unknown): string[] {
  return ['postgresCluster', 'pgbackrest'].filter((field) => fieldOf(spec, 'dataSource', field) !== undefined);
}

/** A database that began as a clone often keeps its source in Git. */
function byHand(cluster: KubeObject, claims: readonly string[]): ReturnType<NonNullable<Operator['byHand']>> {
  const fields = restoreSourcesIn(cluster['spec'])
    .map((field) => `spec.dataSource.${field}`)
    .join(' and ');
  const data = claims.find((claim) => isData(cluster, claim));
  if (fields === '' || data === undefined) return undefined;
  return {
    because: `it has ${fields}. Its operator would restore that backup again, and may WRITE OVER the data of claim ${data}`,
    next: [
      `to keep the data of its claims, take ${fields} out of its manifest, also in Git: --accept-definition --because "…"`,
      'only if you want the backup instead: copy its disks, create it yourself, and resume',
    ],
  };
}

const MIGRATED = { pgdata: 'pgDataVolume', pgwal: 'pgWALVolume', repository: 'pgBackRestVolume' };

/**
 * A claim from before a migration keeps its name. The operator labels it itself, and gives it to the first instance set or repository
 * (`configureExistingPVCs`).
 */
function migratedOf(cluster: KubeObject): Map<string, string> {
  const volumes = fieldOf(cluster, 'spec', 'dataSource', 'volumes');
  return new Map(
    Object.entries(MIGRATED).flatMap(([role, field]) => {
      const claim = textAt(volumes, field, 'pvcName');
      return claim === undefined ? [] : [[claim, role] as const];
    }),
  );
}

/** `pgdata`, `pgwal`, `tablespace` or `repository`. */
function roleOf(cluster: KubeObject, claim: string): string | undefined {
  const marks = marksOf(cluster, claim);
  return migratedOf(cluster).get(claim) ?? (marks && (marks.labels?.[`${PREFIX}/role`] ?? 'repository'));
}

/** One pod mounts all repositories. A migrated member has no name before the operator gives it one. */
function podOf(cluster: KubeObject, claim: string): string {
  const { name } = cluster.metadata;
  if (roleOf(cluster, claim) === 'repository') return `${name}-repo-host`;
  return marksOf(cluster, claim)?.labels?.[`${PREFIX}/instance`] ?? name;
}

function isData(cluster: KubeObject, claim: string): boolean {
  return roleOf(cluster, claim) === 'pgdata';
}

/** The entry of `spec.instances` whose member has this claim. */
function setOf(cluster: KubeObject, claim: string): unknown {
  if (migratedOf(cluster).get(claim)?.startsWith('pg')) return listAt(cluster, 'spec', 'instances')[0];
  const set = marksOf(cluster, claim)?.labels?.[`${PREFIX}/instance-set`];
  return listAt(cluster, 'spec', 'instances').find((one) => (textAt(one, 'name') ?? '00') === set);
}

/** Beside its data, a member may have a claim for its log, and one for each tablespace. */
function siblingsOf(cluster: KubeObject, claim: string): string[] {
  if (!isData(cluster, claim)) return [];
  const migrated = migratedOf(cluster);
  if (migrated.has(claim)) return [...migrated].flatMap(([name, role]) => (role === 'pgwal' ? name : []));
  const set = setOf(cluster, claim);
  const ends = [
    ...(fieldOf(set, 'walVolumeClaimSpec') === undefined ? [] : ['pgwal']),
    ...listAt(set, 'tablespaceVolumes').map((one) => `${textAt(one, 'name') ?? ''}-tablespace`),
  ];
  return ends.map((end) => claim.replace(/pgdata$/, end));
}

/** The operator takes one claim for each replica of an instance set. It does not look at their data. */
function groupsOf(cluster: KubeObject, claims: readonly string[]): MemberGroup[] {
  const sets = listAt(cluster, 'spec', 'instances').map((set) => ({
    name: `instance set ${textAt(set, 'name') ?? '00'}`,
    wanted: numberAt(set, 'replicas') ?? 1,
    members: claims.filter((one) => isData(cluster, one) && setOf(cluster, one) === set).map((one) => [one]),
  }));
  // the operator mounts only the tablespaces that the manifest has
  const unmounted = claims.filter(
    (one) =>
      roleOf(cluster, one) === 'tablespace' &&
      !siblingsOf(cluster, one.replace(/[^-]+-tablespace$/, 'pgdata')).includes(one),
  );
  return [...sets, { name: 'other tablespaces', wanted: 0, members: unmounted.map((one) => [one]) }];
}

function storageOf(cluster: KubeObject, claim: string): Storage | undefined {
  const label = (key: string): string | undefined => marksOf(cluster, claim)?.labels?.[`${PREFIX}/${key}`];
  const named = (all: readonly unknown[], key: string): unknown =>
    all.find((one) => textAt(one, 'name') === label(key));
  const set = setOf(cluster, claim);
  const repository = named(listAt(cluster, 'spec', 'backups', 'pgbackrest', 'repos'), 'pgbackrest-repo');
  const spec = {
    pgdata: fieldOf(set, 'dataVolumeClaimSpec'),
    pgwal: fieldOf(set, 'walVolumeClaimSpec'),
    tablespace: fieldOf(named(listAt(set, 'tablespaceVolumes'), 'data'), 'dataVolumeClaimSpec'),
    repository: fieldOf(repository, 'volume', 'volumeClaimSpec'),
  }[roleOf(cluster, claim) ?? ''];
  return spec === undefined ? undefined : storageIn(spec);
}

/** A repository in a bucket has no claim. */
function backupClaimsOf(cluster: KubeObject): string[] {
  const [migrated] = [...migratedOf(cluster)].find(([, role]) => role === 'repository') ?? [];
  return listAt(cluster, 'spec', 'backups', 'pgbackrest', 'repos').flatMap((repository, at) =>
    fieldOf(repository, 'volume') === undefined
      ? []
      : ((at === 0 ? migrated : undefined) ?? `${cluster.metadata.name}-${textAt(repository, 'name') ?? ''}`),
  );
}

/** Its backups: `<cluster>-repo1`. */
function repositoryMarks(name: string, claim: string): ClaimMarks | undefined {
  const repository = claim.startsWith(`${name}-`) ? claim.slice(name.length + 1) : '';
  if (!/^repo[1-4]$/.test(repository)) return undefined;
  const labels = { cluster: name, pgbackrest: '', 'pgbackrest-repo': repository, 'pgbackrest-volume': '' };
  return { labels: prefixed(labels) };
}

function prefixed(labels: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(labels).map(([key, value]) => [`${PREFIX}/${key}`, value]));
}

/** Claims are called `<cluster>-<set>-<four characters>-pgdata`, `-pgwal` or `-<name>-tablespace`. A set without a name is `00`. */
function marksOf(cluster: KubeObject, claim: string): ClaimMarks | undefined {
  if (migratedOf(cluster).has(claim)) return {};
  const { name } = cluster.metadata;
  const sets = listAt(cluster, 'spec', 'instances').map((one) => textAt(one, 'name') ?? '00');
  for (const set of sets) {
    const stem = `${name}-${set}-`;
    const [, suffix, role = 'tablespace', data] =
      (claim.startsWith(stem) &&
        /^(\w{4})-(?:(pgdata|pgwal)|([a-z][a-z0-9]*)-tablespace)$/.exec(claim.slice(stem.length))) ||
      [];
    if (suffix === undefined) continue;
    const labels = {
      cluster: name,
      'instance-set': set,
      instance: `${stem}${suffix}`,
      role,
      ...(data !== undefined && { data }),
    };
    return { labels: prefixed(labels) };
  }
  return repositoryMarks(name, claim);
}
