import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { blockedByTemplate } from '../../../src/actions/pv/unclaimed.ts';
import { pvFactsOf } from '../../../src/inventory/persistent-volume.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { blockedBecause, planIn } from '../planning.ts';

/** A tired person pastes the first `--choose`. */
async function offers(claim: string, spec: object, still: Still): Promise<string[]> {
  const text = JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: claim }, spec });
  const objects = [namespaceObject(), nodeObject(), ...(still.objects ?? [])];
  const planned = await planIn(
    pvRebind,
    { namespace: 'shop', manifests: '/m' },
    { ...still, objects, files: [{ path: '/m/a.yaml', text }] },
  );
  return planned.effect === 'blocked' ? planned.next.filter((line) => /--choose \S+=(?!ID)/.test(line)) : [];
}

function share(name: string, use: string): KubeObject {
  const pv = pvObject({ name, handle: name, driver: 'nfs.csi.k8s.io', claim: undefined, phase: 'Available' });
  return { ...pv, metadata: { ...pv.metadata, labels: { use } } };
}

it.each([
  ['films', [/fits the selector of media.*=nfs-2$/]],
  ['books', [/does NOT fit.*=nfs-1$/, /does NOT fit.*=nfs-2$/]],
])('a claim that selects %s is offered what fits, or is told that nothing does', async (use, lines) => {
  const objects = [share('nfs-1', 'music'), share('nfs-2', 'films')];
  expect(await offers('media', { selector: { matchLabels: { use } } }, { objects })).toEqual(
    lines.map((one): unknown => expect.stringMatching(one)),
  );
});

it.each([
  ['nfs-1', true],
  ['nfs-2', false],
])('a claim that selects films is given %s by choice: warned %s', async (chosen, isWarned) => {
  const spec = { selector: { matchLabels: { use: 'films' } } };
  const text = JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'media' }, spec });
  const objects = [namespaceObject(), nodeObject(), share('nfs-1', 'music'), share('nfs-2', 'films')];
  const input = { namespace: 'shop', manifests: '/m', choose: { media: chosen } };
  const planned = await planIn(pvRebind, input, { objects, files: [{ path: '/m/a.yaml', text }] });
  expect(planned.effect).toBe('changes');
  expect(JSON.stringify(planned).includes('do NOT fit the selector')).toBe(isWarned);
});

it.each([
  ['mysql', true],
  ['redis', true],
  ['mysql', false],
  ['redis', false],
])(
  'after a release was renamed, %s is first offered its own disk (with PersistentVolumes: %s)',
  async (service, hasVolumes) => {
    const services = ['mysql', 'redis'];
    const objects = services.map((one) =>
      pvObject({ name: `pv-${one}`, handle: `vol-${one}`, claim: `shop/data-old-${one}-0` }),
    );
    const volumes = services.map((one) => ec2VolumeFor(`vol-${one}`, `data-old-${one}-0`));
    const [first] = await offers(`data-new-${service}-0`, {}, { objects: hasVolumes ? objects : [], volumes });
    expect(first).toMatch(new RegExp(`=(pv|vol)-${service}$`));
  },
);

it('after a set with two templates was renamed, one command gives each claim the disk of its own template', async () => {
  const objects = ['storage', 'wal'].map((one) =>
    pvObject({ name: `pv-${one}`, handle: `vol-${one}`, claim: `shop/${one}-tick-tsdb-0` }),
  );
  const volumes = ['storage', 'wal'].map((one) => ec2VolumeFor(`vol-${one}`, `${one}-tick-tsdb-0`));
  const input = { namespace: 'shop', claims: ['storage-tick-0', 'wal-tick-0'] };
  const planned = await planIn(pvRebind, input, { objects: [namespaceObject(), nodeObject(), ...objects], volumes });
  const lines = planned.effect === 'blocked' ? planned.next : [];
  expect(lines[0]).toMatch(/: --choose shop\/storage-tick-0=pv-storage --choose shop\/wal-tick-0=pv-wal$/);
  expect(lines.join()).not.toMatch(/storage-tick-0=pv-wal|wal-tick-0=pv-storage/);
});

it('where two sets were renamed, each claim is offered both disks, and no command pairs them', async () => {
  const names = ['data-zookeeper-0', 'datadir-kafka-0'];
  const objects = names.map((one) => pvObject({ name: `pv-${one}`, handle: `vol-${one}`, claim: `shop/${one}` }));
  const volumes = names.map((one) => ec2VolumeFor(`vol-${one}`, one));
  const input = { namespace: 'shop', claims: ['datadir-zk-0', 'data-broker-0'] };
  const planned = await planIn(pvRebind, input, { objects: [namespaceObject(), nodeObject(), ...objects], volumes });
  const lines = planned.effect === 'blocked' ? planned.next : [];
  expect(lines.filter((line) => /--choose.*--choose/.test(line))).toEqual([]);
  expect(lines.filter((line) => /-0=pv-/.test(line))).toHaveLength(2);
});

it.each([
  ['monitoring.coreos.com/v1', 'Prometheus', 'TEMPLATE-SET-0'],
  ['postgresql.cnpg.io/v1', 'Cluster', 'db-1, db-2'],
])('a template of %s %s names a volume: its claim is called like %s', (apiVersion, kind, naming) => {
  const situation = { address: 't/rebuild', target: 't', endpoint: 'cluster', baseDir: '/' } as const;
  const manifest = { apiVersion, kind, metadata: { name: 'db' }, spec: { template: { volumeName: 'nfs-2' } } };
  const planned = blockedByTemplate([pvFactsOf(share('nfs-2', 'films'))], [manifest], 'shop', situation);
  expect(planned && blockedBecause(planned)).toContain(naming);
});
