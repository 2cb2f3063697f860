import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { groupOf } from '../../model/object-ref.ts';
import { nameOf, type Thing } from '../thing.ts';

/** Kinds whose name says that they hold data: an ObjectBucketClaim, a KafkaTopic, a DBInstance. */
const HOLDS_DATA = /(?:Claim|Bucket|Volume|Disk|File[sS]ystem|Database|DBInstance|DBCluster|Table|Topic|Queue|Stream)$/;

/**
 * Why data that is on no claim of this cluster may be lost by this event of a custom resource, or undefined. Policy Retain keeps none of
 * it, so nothing in the cluster can answer this doubt.
 */
export function outsideDoubt(was: Thing | undefined, is: Thing | undefined): string | undefined {
  const thing = is ?? was;
  if (!thing) return undefined;
  if ([was, is].some((one) => one && generates(one)))
    return `${nameOf(thing)} generates the value of its Secret. A value that the Secret has now is kept nowhere else, and old data may need it`;
  if (is || !deletesWhatItIs(thing)) return undefined;
  return `the operator of ${nameOf(thing)} may delete what it stands for, and what that is, is not known here`;
}

/** external-secrets.io/latest/guides/generator: each run of a generator gives another value. */
function generates({ object }: Thing): boolean {
  const sources = listAt(object, 'spec', 'dataFrom');
  const isGenerated = sources.some((one) => fieldOf(one, 'sourceRef', 'generatorRef') !== undefined);
  return isGenerated && groupOf(object.apiVersion) === 'external-secrets.io';
}

/** Crossplane deletes unless one of its two policies says otherwise (docs.crossplane.io: managed-resources). */
function deletesWhatItIs({ object }: Thing): boolean {
  const policy = textAt(object, 'spec', 'deletionPolicy');
  if (policy === 'Delete' || policy === 'Orphan' || policy === 'Retain') return policy === 'Delete';
  const actions = listAt(object, 'spec', 'managementPolicies');
  if (actions.length > 0) return actions.includes('*') || actions.includes('Delete');
  return fieldOf(object, 'spec', 'forProvider') !== undefined || HOLDS_DATA.test(object.kind);
}
