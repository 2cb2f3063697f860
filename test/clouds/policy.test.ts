import { expect, it } from 'vitest';
import { iamPolicyOf } from '../../src/clouds/aws/policy.ts';

const policyFor = (...verbs: string[]) => iamPolicyOf([{ endpoint: 'aws', verbs, kinds: ['Volume'], worst: 'safe' }]);

it("the policy lets nobody remove other tags than drctl's own", () => {
  expect(policyFor('CreateTags', 'DeleteTags')).toMatchObject({
    Statement: [
      { Action: ['ec2:CreateTags', 'ec2:DescribeInstances', 'ec2:DescribeSnapshots', 'ec2:DescribeVolumes'] },
      {
        Action: ['ec2:DeleteTags'],
        Condition: { 'ForAllValues:StringLike': { 'aws:TagKeys': ['drctl/*'] }, Null: { 'aws:TagKeys': 'false' } },
      },
    ],
  });
  expect(JSON.stringify(policyFor('CreateSnapshot'))).not.toContain('DeleteTags');
});
