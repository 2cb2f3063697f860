import { HARMLESS, isCustom } from '../../inventory/custom-kinds.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { namedIn } from './argocd-resources.ts';

/** Kinds whose name says that they hold data: an ObjectBucketClaim, a KafkaTopic, a DBInstance. */
const HOLDS_DATA =
  /(?:(?<!Address)Claim|Bucket|Volume|Disk|File[sS]ystem|Database|DBInstance|DBCluster|(?<!Route)Table|Topic|(?<!Image)Stream)$/;

/** Crossplane, Config Connector, ACK, the Azure Service Operator and RabbitMQ have other words for a store. */
const STORE =
  /(?:(?:upbound|crossplane)\.io|cnrm\.cloud\.google\.com|services\.k8s\.aws|azure\.com|rabbitmq\.com) \w*(?:Instance|Cluster|Server|Cache|ReplicationGroup|Domain|Queue|Vhost|Dataset|Account|Repository|Vault|Key)$/;

/** A whole cluster, or whatever a Terraform module has made: Cluster API, and the controllers for Terraform of Flux, Crossplane and HashiCorp. */
const INFRASTRUCTURE =
  /^(?:cluster\.x-k8s\.io Cluster|infra\.contrib\.fluxcd\.io Terraform|(?:tf(?:\.m)?\.upbound|app\.terraform)\.io Workspace)$/;

function holdsData({ apiVersion, kind }: KubeObject): boolean {
  const group = groupOf(apiVersion);
  if (!isCustom(apiVersion, kind) || HARMLESS.test(group)) return false;
  return HOLDS_DATA.test(kind) || [STORE, INFRASTRUCTURE].some((one) => one.test(`${group} ${kind}`));
}

/** A doubt about each of these that holds such data. A deployer lists them by kind and name only, so their policies are not known. */
export function outsideAmong(listed: readonly Thing[], through: string): Reaction[] {
  const why = `${through}. Its operator may then delete the data that it stands for`;
  return listed.flatMap((thing) =>
    holdsData(thing.object) ? { thing, through: why, data: 'unknown', may: true } : [],
  );
}

/** The same for what an Application lists: all of it, or what it would prune. */
export function outsideOf(application: Thing, which: 'all' | 'prunable', through: string): Reaction[] {
  const listed = listAt(application.object, 'status', 'resources')
    .filter((one) => which === 'all' || fieldOf(one, 'requiresPruning') === true)
    .map((one): Thing => ({ ...application, object: namedIn(one) }));
  return outsideAmong(listed, through);
}

/**
 * Why data that is on no claim of this cluster may be lost by this event of a custom resource, or undefined. Policy Retain keeps none of
 * it, so nothing in the cluster can answer this doubt.
 */
export function outsideDoubt(was: Thing | undefined, is: Thing | undefined): string | undefined {
  const thing = is ?? was;
  if (!thing) return undefined;
  if ([was, is].some((one) => one && generates(one)))
    return `${nameOf(thing)} generates the value of its Secret. If that Secret is there, drctl keeps no copy of its value. Old data may need the old value`;
  if (is || !deletesWhatItIs(thing)) return undefined;
  return `the operator of ${nameOf(thing)} may delete what it stands for, and what that is, is not known here`;
}

/** Other generators fetch a token, which anybody can fetch again. */
const LASTING = /^(?:Password|SSHKey|UUID|ClusterGenerator)$/;

/** external-secrets.io/latest/guides/generator: each run of a generator gives another value. */
function generates({ object }: Thing): boolean {
  const sources = listAt(object, 'spec', 'dataFrom');
  const isGenerated = sources.some((one) => LASTING.test(textAt(one, 'sourceRef', 'generatorRef', 'kind') ?? ''));
  return isGenerated && groupOf(object.apiVersion) === 'external-secrets.io';
}

/** Crossplane deletes unless one of its two policies says otherwise (docs.crossplane.io: managed-resources). */
function deletesWhatItIs({ object }: Thing): boolean {
  const policy = textAt(object, 'spec', 'deletionPolicy');
  if (policy === 'Delete' || policy === 'Orphan' || policy === 'Retain') return policy === 'Delete';
  const actions = listAt(object, 'spec', 'managementPolicies');
  if (actions.length > 0) return actions.includes('*') || actions.includes('Delete');
  return fieldOf(object, 'spec', 'forProvider') !== undefined || holdsData(object);
}
