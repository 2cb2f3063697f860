import { describe, expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { make } from '../../consequences/objects.ts';
import { claimObject, ec2VolumeFor, nodeObject } from '../../inventory/objects.ts';
import { overriding } from '../argocd/hub.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const WHEN = { impactAt: '2026-11-20T10:00:00Z' };
const GP3 = { ...make('storage.k8s.io/v1 StorageClass gp3'), provisioner: 'ebs.csi.aws.com' };
const STORAGE = {
  accessModes: ['ReadWriteOnce'],
  storageClassName: 'gp3',
  resources: { requests: { storage: '1Gi' } },
};
const INPUT = { namespace: 'shop', manifests: 'm' };
const filesOf = (object: KubeObject) => [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(object) }];

describe('a claim that came back without its PersistentVolume, and names it', () => {
  const files = filesOf(make('v1 PersistentVolumeClaim shop/db', { spec: STORAGE }));
  const objects = [nodeObject(), GP3, claimObject({ name: 'db', volumeName: 'pvc-new', phase: 'Lost' })];
  const first = (madeAs: string) => ec2VolumeFor('vol-0', 'db', {}, { CSIVolumeName: madeAs });

  it('is offered the disk of that volume, whatever claim that was made for', async () => {
    const volumes = [first('pvc-old'), ec2VolumeFor('vol-1', 'migrated', {}, { CSIVolumeName: 'pvc-new' })];
    const said = blockedBecause(await planIn(ebsRestore, INPUT, { objects, files, volumes }, WHEN));
    expect(said).toMatch(/that the claim or its manifest names\): --choose shop\/db=vol-1/);
  });

  it('gets no disk under that name that was made as another volume, unless a person chooses it', async () => {
    const still = { objects, files, volumes: [first('pvc-old')] };
    expect(blockedBecause(await planIn(pvRebuild, INPUT, still, WHEN))).toContain('was made as pvc-old');
    const chosen = await planIn(pvRebuild, INPUT, still, { ...WHEN, choices: { 'shop/db': 'vol-0' } });
    expect(changesIn(chosen)).toMatchObject([{ object: { name: 'pvc-new' } }]);
  });

  it('gets its own disk without a question', async () => {
    const still = { objects, files, volumes: [first('pvc-new')] };
    expect((await planIn(ebsRestore, INPUT, still, WHEN)).effect).toBe('satisfied');
    expect((await planIn(pvRebuild, INPUT, still, WHEN)).effect).toBe('changes');
  });
});

it('a disk of a member that a database no longer has is named as such, and can be left out', async () => {
  const volumeClaimTemplates = [{ metadata: { name: 'elasticsearch-data' }, spec: STORAGE }];
  const spec = { nodeSets: [{ name: 'nodes', count: 1, volumeClaimTemplates }] };
  const still = {
    objects: [nodeObject(), GP3],
    files: filesOf(make('elasticsearch.k8s.elastic.co/v1 Elasticsearch shop/logs', { spec })),
    volumes: [0, 1].map((at) => ec2VolumeFor(`vol-${at}`, `elasticsearch-data-logs-es-nodes-${at}`)),
  };
  const asked = await planIn(pvRebuild, INPUT, still, WHEN);
  expect(blockedBecause(asked)).toContain('has no member for the disk of claim elasticsearch-data-logs-es-nodes-1');
  const planned = await planIn(pvRebuild, INPUT, still, { ...WHEN, ...overriding(asked, 'no-member:shop/logs') });
  expect(changesIn(planned)).toMatchObject([{ after: { spec: { csi: { volumeHandle: 'vol-0' } } } }]);
});
