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
