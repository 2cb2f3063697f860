import { expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claim, look, WELL, wrongIn } from './shop.ts';

interface Setting {
  readonly whenScaled?: string;
  readonly pods?: number;
  readonly metadata?: object;
  readonly application?: object;
}

function lookAt({ whenScaled = 'Delete', pods = 1, metadata, application }: Setting) {
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'queue', namespace: 'shop', ...metadata },
    spec: { replicas: 1, persistentVolumeClaimRetentionPolicy: { whenScaled }, volumeClaimTemplates: [{}] },
    status: { replicas: pods },
  };
  const resources = [{ kind: set.kind, name: 'queue', namespace: 'shop', status: 'OutOfSync' }];
  const deployer = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { name: 'shop', namespace: 'argocd' },
    status: { resources },
    ...application,
  };
  return look({ ...WELL, objects: [...(WELL.objects ?? []), set, deployer] });
}

const syncs = (automated: object) => ({ spec: { syncPolicy: { automated } } });

it.each<[string, Setting, string[]]>([
  ['scales down', { pods: 3 }, ['scales down from 3 to 1']],
  ['is being deleted', { whenScaled: 'Retain', metadata: { deletionTimestamp: 'now' } }, ['is being deleted']],
  ['is about to be healed', { application: syncs({ selfHeal: true }) }, ['Application shop syncs it']],
  ['is synced by a person', { application: { operation: { sync: {} } } }, ['Application shop syncs it']],
  ['scales down and keeps its claims', { pods: 3, whenScaled: 'Retain' }, []],
  ['differs from a commit that was synced', { application: syncs({}) }, []],
  ['differs while sync is off', {}, []],
])('the last look at a StatefulSet that %s', async (_, setting, texts) => {
  const found = wrongIn(await lookAt(setting)).filter((one) => one.startsWith('unseen: StatefulSet shop/queue'));
  expect(found).toEqual(texts.map((text) => expect.stringContaining(text) as string));
});

it('a claim that a leaving member owns is no scratch space', async () => {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'db-0', uid: 'p' }];
  const owned: KubeObject = { ...claim, metadata: { ...claim.metadata, ownerReferences } };
  const found = await look({ ...WELL, objects: (WELL.objects ?? []).map((one) => (one === claim ? owned : one)) });
  expect(found.map(({ text }) => text).join()).toContain('1 of 1 claims');
});
