import { fieldOf, numberAt, textAt } from '../fields.ts';
import type { Operator } from './operator.ts';
import { storageIn } from './storage.ts';
import { byName, numbered } from './by-name.ts';

const marksOf = byName((name) => `pgdata-${name}-`);

/**
 * Its StatefulSet has the name of the postgresql object and finds its claims by name; Patroni finds the primary. Without a
 * controller id the operator leaves alone what bears the annotation (github.com/zalando/postgres-operator,
 * pkg/controller/controller.go, hasOwnership).
 */
export const zalando: Operator = {
  name: 'Postgres Operator of Zalando',
  versions: ['acid.zalan.do/v1'],
  kind: 'postgresql',
  resource: 'postgresqls',
  pause: { field: 'acid.zalan.do/controller', value: 'paused-by-drctl' },
  // `enable_owner_references` is off by default; these are the default `cluster_labels` and `cluster_name_label`
  databaseOfSet: (labels) => (labels['application'] === 'spilo' ? labels['cluster-name'] : undefined),
  marksOf,
  // pkg/cluster/volumes.go, listPersistentVolumeClaims
  usualLabelsOf: (name) => ({ application: 'spilo', 'cluster-name': name }),
  // zalando/postgres-operator#2592, patroni#1507
  ifMadeEarly:
    'Patroni may then keep the id of the empty database, and refuse the old data, though its pods are Ready. The last check of the run looks at that id',
  // the default `secret_name_template`, for its superuser and its replication user (zalando/postgres-operator#288, #1115)
  passwordsOf: (name) => ['postgres', 'standby'].map((user) => `${user}.${name}.credentials.postgresql.acid.zalan.do`),
  patroniConfigOf: (name) => `${name}-config`,
  // the settings of the operator say so, and not the resource
  mayArchive: () => true,
  allClaimsOf: (database) =>
    numbered(`pgdata-${database.metadata.name}-`, numberAt(database, 'spec', 'numberOfInstances')),
  // its `pod_management_policy` is `ordered_ready` by default
  turnOf: (database, claim) => marksOf(database, claim) && Number(claim.split('-').at(-1)),
  podOf: (_, claim) => claim.replace('pgdata-', ''),
  placementOf: (database) => ({
    affinity: { nodeAffinity: fieldOf(database, 'spec', 'nodeAffinity') },
    tolerations: fieldOf(database, 'spec', 'tolerations'),
  }),
  storageOf: (database, claim) =>
    marksOf(database, claim) && storageIn({}, textAt(database, 'spec', 'volume', 'storageClass')),
};
