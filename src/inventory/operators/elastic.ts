import type { KubeObject } from '../../ports/read-world.ts';
import { fieldOf, listAt, numberAt, textAt } from '../fields.ts';
import type { Operator, Storage } from './operator.ts';
import { storageIn } from './storage.ts';
import { byName, numbered } from './by-name.ts';

/**
 * One StatefulSet for each nodeSet, which finds its claims by name. The resource must have the same nodeSets as before
 * (github.com/elastic/cloud-on-k8s, support/reattach-pv and pkg/controller/common/unmanaged.go).
 */
export const elastic: Operator = {
  name: 'Elastic Cloud on Kubernetes',
  versions: ['elasticsearch.k8s.elastic.co/v1'],
  kind: 'Elasticsearch',
  resource: 'elasticsearches',
  pause: { field: 'eck.k8s.elastic.co/managed', value: 'false' },
  marksOf: (database, claim) =>
    ofAnyNodeSet(database, claim) ?? (nodeSetOf(database, claim) === undefined ? undefined : {}),
  allClaimsOf: (database) => listAt(database, 'spec', 'nodeSets').flatMap((set) => claimsOf(database, set)),
  // Elasticsearch docs: "Snapshot and restore", other backup methods
  harmOfOlder: () => 'Elasticsearch may lose data silently if its nodes start with data of different moments',
  byHand: emptyMasters,
  storageOf,
  podOf: ({ metadata }, claim) => claim.slice(claim.indexOf(`-${metadata.name}-es-`) + 1),
  placementOf: (database, claim) => fieldOf(nodeSetOf(database, claim), 'podTemplate', 'spec'),
};

const DATA = 'elasticsearch-data';

/** Also of one that the manifest does not have any more. */
const ofAnyNodeSet = byName((name) => `${DATA}-${name}-es-.+-`);

/** A node set that keeps nothing has a volume of that name in its pod, mostly an emptyDir (ECK docs, "Volume claim templates"). */
function claimsOf({ metadata }: KubeObject, set: unknown): string[] {
  const keepsNothing = listAt(set, 'podTemplate', 'spec', 'volumes').some((one) => textAt(one, 'name') === DATA);
  const declared = listAt(set, 'volumeClaimTemplates').flatMap((one) => textAt(one, 'metadata', 'name') ?? []);
  // the operator adds its own template only where there is none (`AppendDefaultPVCs`)
  const templates = declared.length > 0 || keepsNothing ? declared : [DATA];
  return templates.flatMap((name) =>
    numbered(`${name}-${metadata.name}-es-${textAt(set, 'name') ?? ''}-`, numberAt(set, 'count')),
  );
}

function nodeSetOf(database: KubeObject, claim: string): unknown {
  return listAt(database, 'spec', 'nodeSets').find((one) => claimsOf(database, one).includes(claim));
}

function storageOf(database: KubeObject, claim: string): Storage | undefined {
  const set = nodeSetOf(database, claim);
  if (set === undefined) return undefined;
  const template = listAt(set, 'volumeClaimTemplates').find((one) =>
    claim.startsWith(`${textAt(one, 'metadata', 'name') ?? ''}-${database.metadata.name}-es-`),
  );
  return storageIn(fieldOf(template, 'spec'));
}

/** Masters keep the cluster's UUID and its list of indices (Elasticsearch docs: "elasticsearch-node", unsafe cluster bootstrapping). */
function emptyMasters(database: KubeObject, claims: readonly string[]): ReturnType<NonNullable<Operator['byHand']>> {
  const masters = listAt(database, 'spec', 'nodeSets')
    .filter(isMaster)
    .flatMap((set) => claimsOf(database, set).filter((claim) => claim.startsWith(`${DATA}-`)));
  const empty = masters.filter((claim) => !claims.includes(claim));
  if (claims.length === 0 || empty.length === 0 || empty.length * 2 < masters.length) return undefined;
  return {
    because: `there is no claim for ${empty.length} of its ${masters.length} master nodes. It may elect no master, or begin a new cluster that the nodes with data cannot join`,
    next: [
      `look for their disks: drctl volumes --namespace ${database.metadata.namespace ?? ''}`,
      'if they are gone, a snapshot that Elasticsearch has made itself is the safe way. The last resort is its tool elasticsearch-node, which may lose data',
      'then create the Elasticsearch yourself, and resume',
    ],
  };
}

/** A node has all roles unless its settings say otherwise. Their keys may be nested or have dots. */
function isMaster(set: unknown): boolean {
  const setting = (name: string): unknown =>
    fieldOf(set, 'config', `node.${name}`) ?? fieldOf(set, 'config', 'node', name);
  const roles = setting('roles');
  return roles === undefined
    ? ![false, 'false'].some((one) => one === setting('master'))
    : JSON.stringify(roles).includes('master');
}
