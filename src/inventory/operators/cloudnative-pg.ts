import type { KubeObject } from '../../ports/read-world.ts';
import { fieldOf, listAt, textAt } from '../fields.ts';
import type { ClaimMarks } from '../persistent-volume.ts';
import type { Operator, Storage } from './operator.ts';
import { storageIn } from './storage.ts';

/**
 * Takes over claims only while its Cluster is new, by their labels; without them it begins an empty database, on an old volume too
 * (facts 78 and 79). Source: github.com/cloudnative-pg/cloudnative-pg, the same from 1.24 to 1.30; labels and names of claims in
 * pkg/reconciler/persistentvolumeclaim.
 */
export const cloudNativePg: Operator = {
  name: 'CloudNativePG',
  versions: ['postgresql.cnpg.io/v1'],
  kind: 'Cluster',
  resource: 'clusters',
  switches: [
    { field: 'cnpg.io/hibernation', value: 'on' },
    { field: 'cnpg.io/reconciliationLoop', value: 'disabled' },
  ],
  triedWith: '1.30.2',
  marksOf,
  storageOf,
  mayArchive: ({ spec }) =>
    fieldOf(spec, 'backup', 'barmanObjectStore') !== undefined || listAt(spec, 'plugins').length > 0,
  harmOfOlder: (_, [older, newer]) =>
    memberOf(older) === memberOf(newer) ? 'Both are of one member, whose data would not fit together' : undefined,
  podOf: (_, claim) => memberOf(claim),
  // its `affinity` holds `nodeSelector` beside `nodeAffinity`
  placementOf: (cluster) => ({
    nodeSelector: fieldOf(cluster, 'spec', 'affinity', 'nodeSelector'),
    affinity: fieldOf(cluster, 'spec', 'affinity'),
    tolerations: fieldOf(cluster, 'spec', 'affinity', 'tolerations'),
  }),
  adoption: {
    database: 'cnpg.io/cluster',
    role: ['role', 'cnpg.io/instanceRole'],
    count: 'instances',
    memberOf,
    claimsOf,
  },
};

function memberOf(claim: string): string {
  return claim.replace(/(-\d+)-(?:wal|tbs-.+)$/, '$1');
}

function marksOf(cluster: KubeObject, claim: string): ClaimMarks | undefined {
  const { name } = cluster.metadata;
  const [, serial, rest] =
    (claim.startsWith(`${name}-`) && /^(\d+)(?:-(wal|tbs-.+))?$/.exec(claim.slice(name.length + 1))) || [];
  if (serial === undefined) return undefined;
  const tablespace = rest?.startsWith('tbs-') ? tablespaceOf(cluster, rest.slice(4)) : undefined;
  return {
    labels: {
      'cnpg.io/cluster': name,
      'cnpg.io/instanceName': `${name}-${serial}`,
      'cnpg.io/pvcRole': rest === undefined ? 'PG_DATA' : rest === 'wal' ? 'PG_WAL' : 'PG_TABLESPACE',
      ...(tablespace !== undefined && { 'cnpg.io/tablespaceName': tablespace }),
    },
    annotations: { 'cnpg.io/nodeSerial': serial },
  };
}

/** `storageClass` wins over the template, and the access mode is ReadWriteOnce unless the template has one (its `Build`). */
function storageOf(cluster: KubeObject, claim: string): Storage | undefined {
  const labels = marksOf(cluster, claim)?.labels;
  if (!labels) return undefined;
  const tablespace = listAt(cluster, 'spec', 'tablespaces').find(
    (one) => textAt(one, 'name') === labels['cnpg.io/tablespaceName'],
  );
  const storage = {
    PG_DATA: fieldOf(cluster, 'spec', 'storage'),
    PG_WAL: fieldOf(cluster, 'spec', 'walStorage'),
    PG_TABLESPACE: fieldOf(tablespace, 'storage'),
  }[labels['cnpg.io/pvcRole'] ?? ''];
  if (storage === undefined) return undefined;
  return storageIn(fieldOf(storage, 'pvcTemplate'), textAt(storage, 'storageClass'));
}

function claimsOf(cluster: KubeObject, member: string): string[] {
  const log = fieldOf(cluster, 'spec', 'walStorage') === undefined ? [] : [`${member}-wal`];
  return [member, ...log, ...tablespacesOf(cluster).map((name) => `${member}-tbs-${inClaim(name)}`)];
}

function tablespaceOf(cluster: KubeObject, written: string): string | undefined {
  return tablespacesOf(cluster).find((name) => inClaim(name) === written);
}

function tablespacesOf(cluster: KubeObject): string[] {
  return listAt(cluster, 'spec', 'tablespaces').flatMap((one) => textAt(one, 'name') ?? []);
}

/** A claim is named after its tablespace in lower case, with dashes. */
function inClaim(tablespace: string): string {
  return tablespace.replace(/^_/, '1').replaceAll('_', '-').toLowerCase();
}
