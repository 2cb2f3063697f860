import type { Scope } from '../../model/change.ts';
import type { Json } from '../../model/json.ts';

/** What the reader here asks, of any step. */
const READS = ['DescribeVolumes', 'DescribeSnapshots', 'DescribeInstances'];

/** drctl removes only its own tags. A call that names no key would remove all of them (IAM docs: "Controlling access based on tag keys"). */
const OWN_TAGS = { 'ForAllValues:StringLike': { 'aws:TagKeys': ['drctl/*'] }, Null: { 'aws:TagKeys': 'false' } };

/** The least IAM policy for steps that may touch this. */
export function iamPolicyOf(scopes: readonly Scope[]): Json {
  const writes = scopes.filter((scope) => scope.endpoint === 'aws').flatMap((scope) => [...scope.verbs]);
  const actions = [...READS, ...writes.filter((verb) => verb !== 'DeleteTags')].map((action) => `ec2:${action}`);
  const removal = { Effect: 'Allow', Action: ['ec2:DeleteTags'], Resource: '*', Condition: OWN_TAGS };
  return {
    Version: '2012-10-17',
    Statement: [
      { Effect: 'Allow', Action: [...new Set(actions)].toSorted(), Resource: '*' },
      ...(writes.includes('DeleteTags') ? [removal] : []),
    ],
  };
}
