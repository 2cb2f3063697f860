import { ebsDetach } from '../../src/actions/ebs/detach.ts';
import { ebsRestore } from '../../src/actions/ebs/restore.ts';
import { ebsSnapshot } from '../../src/actions/ebs/snapshot.ts';
import { pvRebind } from '../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../src/actions/pv/rebuild.ts';
import { STEP_TAG } from '../../src/model/owner-tags.ts';
import { prove } from '../../src/proof/index.ts';
import { itemsOf, planIn, SITUATION } from '../actions/planning.ts';
import { claimObject, ec2Snapshot, ec2Volume, namespaceObject, nodeObject, pvObject } from '../inventory/objects.ts';
import { type Still, stillWorld } from '../inventory/still-world.ts';
import { ms, type Row, timed, times } from './measure.ts';

const [FEW, MANY] = [2_000, 10_000];
const SOURCES = ['tags', 'a dump', 'a dump, without a cloud', 'snapshots'] as const;
type Source = (typeof SOURCES)[number];

const [BEFORE, IMPACT, AFTER] = ['2026-11-19T00:00:00Z', '2026-11-20T10:00:00Z', '2026-11-20T10:10:00Z'];
const CLUSTER = { uid: 'uid', servers: [], hasArgocd: false, lost: ['old'] };
const CLASS = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'gp3' } };

/** How the plans of `cluster-lost` and its last look grow with the number of volumes. No server runs: this is drctl's own work. */
export async function lostClusterRows(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const source of SOURCES) {
    await recover(source, FEW / 10);
    const [few, many] = [await timed(() => recover(source, FEW)), await timed(() => recover(source, MANY))];
    const growth = many / MANY / (few / FEW);
    rows.push({
      what: `planning a lost cluster from ${source}: one volume of ${MANY}`,
      against: `one of ${FEW}`,
      found: times(growth),
      aim: '1.5x',
      met: growth <= 1.5,
      detail: `${ms(many)} against ${ms(few)}; one round`,
    });
  }
  return rows;
}

async function recover(source: Source, count: number): Promise<void> {
  const input = { namespace: 'shop', manifests: '/m' };
  const told = { impactAt: IMPACT, cluster: CLUSTER };
  const { lost, withDisks, withVolumes, bound } = stagesOf(source, count);
  if (!lost.noCloud) {
    await planIn(ebsSnapshot, input, lost, told);
    await planIn(ebsDetach, { namespace: 'shop' }, lost, told);
  }
  const restore = await planIn(ebsRestore, input, lost, told);
  const plans = [await planIn(pvRebuild, input, withDisks, told), await planIn(pvRebind, input, withVolumes, told)];
  for (const planned of source === 'snapshots' ? [restore, ...plans] : plans)
    if (itemsOf(planned).length !== count) throw new Error(`not all volumes are planned: ${planned.because ?? ''}`);
  for (const step of [ebsRestore, pvRebuild, pvRebind]) await planIn(step, input, bound, told);
  const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
  await prove({ places, manifests: ['/m'], since: IMPACT, began: AFTER, cluster: CLUSTER }, stillWorld(bound));
}

function stagesOf(source: Source, count: number): Record<'lost' | 'withDisks' | 'withVolumes' | 'bound', Still> {
  const each = <T>(make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at));
  const [noCloud, isCopy] = [source === 'a dump, without a cloud', source === 'snapshots'];
  const driver = noCloud ? 'rbd.csi.ceph.com' : 'ebs.csi.aws.com';
  const tagsOf = (at: number) => ({
    KubernetesCluster: 'old',
    'kubernetes.io/created-for/pvc/namespace': 'shop',
    'kubernetes.io/created-for/pvc/name': `data-${at}`,
  });
  const volumes = (phase: string, uid: string | undefined, creationTimestamp: string) =>
    each((at) => {
      const pv = pvObject({ name: `pv-${at}`, claim: `shop/data-${at}`, handle: `vol-${at}`, driver, phase, uid });
      return { ...pv, metadata: { ...pv.metadata, creationTimestamp } };
    });
  const items = [
    ...each((at) => claimObject({ name: `data-${at}`, volumeName: undefined, createdAt: BEFORE })),
    ...(source.startsWith('a dump') ? volumes('Bound', 'old-uid', BEFORE) : []),
  ];
  const copied = (at: number) => ({
    snapshotId: `snap-${at}`,
    createTime: AFTER,
    tags: { ...tagsOf(at), [STEP_TAG]: SITUATION.address },
  });
  const objects = [nodeObject(), namespaceObject(), { ...CLASS, provisioner: driver }];
  const withDisks = {
    objects,
    noCloud,
    now: AFTER,
    files: [...Map.groupBy(items, (_, at) => Math.floor(at / 1_000))].map(([at, part]) => ({
      path: `/m/${source}/${count}/${at}.json`,
      text: JSON.stringify({ kind: 'List', items: part }),
    })),
    volumes: each((at) => ec2Volume(`vol-${at}`, isCopy ? copied(at) : { tags: tagsOf(at) })),
    snapshots: each((at) =>
      ec2Snapshot(`snap-${at}`, `vol-${isCopy ? 'gone' : ''}${at}`, { tags: tagsOf(at), startTime: BEFORE }),
    ),
  };
  const claims = each((at) => claimObject({ name: `data-${at}`, volumeName: `pv-${at}` }));
  return {
    lost: isCopy ? { ...withDisks, volumes: [] } : withDisks,
    withDisks,
    withVolumes: { ...withDisks, objects: [...objects, ...volumes('Available', undefined, AFTER)] },
    bound: { ...withDisks, objects: [...objects, ...volumes('Bound', 'new-uid', AFTER), ...claims] },
  };
}
