import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { mindOf } from '../../../src/actions/minds.ts';
import { addStepLine } from '../../../src/actions/next.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { claimObject, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { planIn } from '../planning.ts';

async function adviceIn(still: Still, claims = ['data-kafka-0']): Promise<string> {
  const planned = await planIn(pvRebind, { namespace: 'shop', claims }, still);
  return 'next' in planned ? planned.next.join('\n') : '';
}

it('keeps the disks of the other members before it says to stop the set of a claim whose disk is gone', async () => {
  const bound = { phase: 'Bound', policy: 'Delete' };
  const objects = [
    nodeObject(),
    pvObject(bound),
    claimObject({ volumeName: 'pv-0', uid: 'old-uid' }),
    pvObject({ ...bound, name: 'pv-1', claim: 'shop/data-kafka-1', handle: 'vol-1' }),
  ];
  const advice = await adviceIn({ objects, volumes: [ec2VolumeFor('vol-1', 'data-kafka-1')] });
  expect(advice).toMatch(/first keep all disks of shop.*pv-1[\s\S]*scale statefulset[\s\S]*delete pvc/);
});

it('offers the members of a renamed set their own disks, in one command', async () => {
  const old = [2, 1, 0].map((at) =>
    pvObject({ name: `pv-${9 - at}`, claim: `shop/data-db-${at}`, handle: `vol-${at}` }),
  );
  const volumes = [0, 1, 2].map((at) => ec2VolumeFor(`vol-${at}`, `data-db-${at}`));
  const advice = await adviceIn(
    { objects: [nodeObject(), ...old], volumes },
    [0, 1, 2].map((at) => `data-eu-${at}`),
  );
  expect(advice.split('\n')[0]).toContain(
    '--choose shop/data-eu-0=pv-9 --choose shop/data-eu-1=pv-8 --choose shop/data-eu-2=pv-7',
  );
  expect(advice).not.toMatch(/data-eu-0=pv-[78]/);
});

it('says how to correct the place that a volume of another driver asks for', async () => {
  const local = pvObject({ driver: 'local.example.com', handle: 'lv-1', zone: 'rack-1' });
  expect(await adviceIn({ objects: [nodeObject(), local] })).toContain(
    'kubectl delete pv pv-0 && kubectl create -f pv-0.yaml',
  );
});

it('a step that it advises to add has all that a runbook asks of a step', () => {
  const line = addStepLine('pv/set-aside', 'namespace: shop, claims: [data]', 'asks');
  expect(parse(line.slice(line.indexOf('{')))).toEqual({
    id: 'pv-set-aside',
    uses: 'pv/set-aside',
    gate: { confirm: true },
    with: { namespace: 'shop', claims: ['data'] },
  });
});

it('writes no sentence behind a command', () => {
  expect(mindOf('Ask: kubectl get pv', 'Another thing').mind).toBe('Ask: kubectl get pv\nAnother thing');
  expect(mindOf('One thing', undefined, 'Ask: kubectl get pv').mind).toBe('One thing. Ask: kubectl get pv');
});

it('says that no cloud was asked, and offers the volumes of the manifests that are for no claim', async () => {
  const share = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'share-0' }, spec: { nfs: {} } };
  const files = [{ path: '/m/pv.json', text: JSON.stringify(share) }];
  const given = { namespace: 'shop', manifests: '/m', claims: ['data'] };
  expect(await planIn(pvRebind, given, { objects: [nodeObject()], files, noCloud: true })).toMatchObject({
    because: expect.stringContaining('no PersistentVolume names claim shop/data. No cloud was asked'),
    next: expect.arrayContaining([expect.stringContaining('--choose shop/data=share-0')]),
  });
});

it.each([
  ['names a place that is not there', { driver: 'local.example.com', handle: 'lv-1', zone: 'rack-1' }],
  ['names another zone than its disk', { zone: 'eu-west-1c' }],
  ['is being deleted', { terminating: true }],
])('a Bound volume that %s is saved only with policy Retain, and its set is stopped first', async (_, facts) => {
  const objects = [
    nodeObject(),
    pvObject({ phase: 'Bound', policy: 'Delete', ...facts }),
    claimObject({ volumeName: 'pv-0', uid: 'old-uid' }),
  ];
  const volumes = 'driver' in facts ? [] : [ec2VolumeFor('vol-0', 'data-kafka-0')];
  expect(await adviceIn({ objects, volumes })).toMatch(
    /Retain.* && kubectl get pv pv-0 -o yaml[^]*--replicas=0[^]*delete pvc/,
  );
});

it('says that a Cluster takes no deleted claim back, before it says to delete one', async () => {
  const claim = claimObject({ volumeName: 'pv-0', uid: 'old-uid' });
  const member = { ...claim, metadata: { ...claim.metadata, labels: { 'cnpg.io/cluster': 'db' } } };
  const local = pvObject({ phase: 'Bound', driver: 'local.example.com', handle: 'lv-1', zone: 'rack-1' });
  expect(await adviceIn({ objects: [nodeObject(), local, member] })).toMatch(/Cluster db takes[^]*delete pvc/);
});
