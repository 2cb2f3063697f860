import { expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';
import { pvObject } from '../inventory/objects.ts';
import type { Still } from '../inventory/still-world.ts';
import { AFTER, disk, look, tagsOf, WELL } from './shop.ts';

const cluster = { uid: 'uid', servers: [], hasArgocd: true, lost: ['old'] };
const DEPLOYER = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps');
const blog = { claim: 'blog/data', uid: 'again' };
const made = pvObject({ ...blog, name: 'pvc-again', handle: 'vol-new', phase: 'Bound' });
const EMPTY = { ...made, metadata: { ...made.metadata, creationTimestamp: AFTER } };
const LABELLED = make('v1 PersistentVolumeClaim blog/data', { labels: { 'velero.io/restore-name': 'by-hand' } });
const DUMP = pvObject({ ...blog, name: 'pv-old', handle: 'vol-old', phase: 'Bound' });
const of = (tags: object) => [disk('vol-old', { state: 'available', tags: { ...tagsOf('data'), ...tags } })];
const LOST = of({ KubernetesCluster: 'old' });

it.each<[string, KubeObject[], Still, string[]]>([
  ['a disk of the lost cluster waits', [], { volumes: LOST }, ['ok']],
  ['it waits beside a deployer', [DEPLOYER], { volumes: LOST }, ['unseen']],
  ['a dump waits beside a deployer', [DEPLOYER, DUMP], {}, ['unseen']],
  ['its claim began empty', [DEPLOYER], { volumes: LOST, objects: [EMPTY] }, ['bad']],
  [
    'a claim began empty beside a disk without a cluster tag',
    [DEPLOYER],
    { volumes: of({}), objects: [EMPTY] },
    ['bad'],
  ],
  [
    'a claim began empty beside its Released volume',
    [DEPLOYER],
    { objects: [EMPTY, { ...DUMP, status: { phase: 'Released' } }] },
    ['bad'],
  ],
  [
    'its claim is on a copy of a snapshot',
    [DEPLOYER],
    { volumes: [...LOST, disk('vol-new', { snapshotId: 'snap-1' })], objects: [EMPTY] },
    [],
  ],
  ['Velero has made its claim without data', [DEPLOYER], { volumes: LOST, objects: [EMPTY, LABELLED] }, ['bad']],
  ['a disk without a cluster tag waits', [DEPLOYER], { volumes: of({}) }, []],
  [
    'a claim began empty beside a disk of staging',
    [DEPLOYER],
    { volumes: of({ KubernetesCluster: 'staging' }), objects: [EMPTY] },
    [],
  ],
])('in a namespace that the run does not recover, %s', async (_, manifests, { objects = [], volumes = [] }, states) => {
  const files = [{ path: '/m/all.yaml', text: manifests.map((one) => JSON.stringify(one)).join('\n---\n') }];
  const world = {
    objects: [...(WELL.objects ?? []), ...objects],
    volumes: [...(WELL.volumes ?? []), ...volumes],
    files,
  };
  const found = await look(world, ['/m'], { cluster });
  expect(found.filter(({ text }) => text.includes('namespace blog')).map(({ state }) => state)).toEqual(states);
});
