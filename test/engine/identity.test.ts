import { describe, expect, it } from 'vitest';
import { IdentityGuard } from '../../src/engine/cluster/identity.ts';
import type { Endpoint } from '../../src/model/object-ref.ts';
import type { ClusterIdentity, Identity } from '../../src/model/target.ts';
import { Bench, runbookOf } from './world/bench.ts';

const CLUSTER = { kubeSystemUid: 'uid-1', server: 'https://toy' };
const AWS = { account: '111122223333', region: 'eu-central-1' };

/** The target has pinned `was`. Now `is` answers, and each look that needs AWS fails or gets `aws`. */
function guardOf(was: Partial<ClusterIdentity>, is: Partial<ClusterIdentity>, aws?: Identity['aws']): IdentityGuard {
  const bench = new Bench(runbookOf({ p: { a: {} } }));
  const pinned = { cluster: { ...CLUSTER, ...was }, aws: AWS, servers: [CLUSTER.server], pinnedAt: '' };
  const identity = async (only?: readonly Endpoint[]): Promise<Identity> => {
    const cluster = { ...CLUSTER, ...is };
    if (only?.includes('aws') === false) return { cluster };
    if (!aws) throw new Error('the login has expired');
    return { cluster, aws };
  };
  return new IdentityGuard({ ...bench.target, pinned }, { ...bench.world.reader(), identity }, bench.clock);
}

describe('the check before a protecting write', () => {
  it.each([
    ['its CA', { caDigest: 'ca' }, { caDigest: 'ca' }],
    ['one of its nodes', { nodeInstances: ['i-1', 'i-2'] }, { nodeInstances: ['i-2', 'i-3'] }],
  ])('knows the cluster by %s while AWS cannot be asked', async (_, was, is) => {
    await expect(guardOf(was, is).verifyOnly(['cluster'])).resolves.toBeUndefined();
  });

  it.each([
    ['another uid', { caDigest: 'ca', kubeSystemUid: 'uid-2' }],
    ['another CA', { caDigest: 'other' }],
  ])('passes no cluster with %s, with or without AWS', async (_, is) => {
    await expect(guardOf({ caDigest: 'ca' }, is).verifyOnly(['cluster'])).rejects.toThrow('expired');
    await expect(guardOf({ caDigest: 'ca' }, is, AWS).verifyOnly(['cluster'])).rejects.toMatchObject({
      code: 'WrongCluster',
    });
  });

  it('does not count for a write to AWS', async () => {
    const guard = guardOf({ caDigest: 'ca' }, { caDigest: 'ca' }, { ...AWS, account: '999999999999' });
    await guard.verifyOnly(['cluster']);
    await expect(guard.verifyIfStale('aws')).rejects.toThrow('AWS account is 999999999999');
    await expect(guard.verifyIfStale()).rejects.toThrow('AWS account is 999999999999');
  });
});
