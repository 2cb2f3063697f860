import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { textAt } from '../../src/inventory/fields.ts';
import { ec2Client, readKeys } from '../cluster/aws.ts';
import { startCloudNativePg } from '../cluster/gitops/cloudnative-pg.ts';
import { namespace, soon } from '../cluster/gitops/install.ts';
import { cloudNativePgFolder } from '../cluster/gitops/programs.ts';
import { Stage, whyNot } from '../cluster/gitops/stage.ts';
import { applyObjects, type KubeObject } from '../cluster/rights.ts';
import { assertCode } from '../e2e/program.ts';
import { documentOf } from '../e2e/runs.ts';
import { approveAll } from './world/approving.ts';
import { Ec2Cloud } from './world/ec2-cloud.ts';

/** Optional, in CI too: it is built only where somebody asks for it (docs/real-gitops.md). */
const not = await whyNot(cloudNativePgFolder);

const ZONE = 'eu-central-1a';
/** The last one had fallen behind before the disaster. Nothing on the cluster tells. */
const MEMBERS = [1, 2, 3] as const;
const PRIMARY = 'orders-1';

interface Claim {
  readonly metadata: {
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly kind: string }[];
  };
  readonly spec: { readonly volumeName?: string };
  readonly status?: { readonly phase?: string };
}

const cluster = (place: string): KubeObject => ({
  apiVersion: 'postgresql.cnpg.io/v1',
  kind: 'Cluster',
  metadata: { name: 'orders', namespace: place },
  spec: { instances: MEMBERS.length, storage: { size: '1Gi', storageClass: 'gp3' } },
});

describe.skipIf(not !== undefined)(`the real CloudNativePG${not === undefined ? '' : `, not tested: ${not}`}`, () => {
  let stage: Stage;
  let cloud: Ec2Cloud;

  beforeAll(async () => {
    stage = await Stage.open();
    const { aws, users } = stage.cluster.access;
    cloud = new Ec2Cloud(ec2Client(aws.endpoint, readKeys(aws.credentialsFile, users.admin.awsProfile)));
    await startCloudNativePg(stage.cluster.access, await cloudNativePgFolder());
  });

  afterAll(() => stage.close());

  /** Disks with their volumes, and claims on them with these labels, as the operator writes them where nothing else is said. */
  async function layOut(
    place: string,
    labelsOf: (member: string) => Record<string, string> | undefined,
  ): Promise<void> {
    await applyObjects(stage.client, [namespace(place)]);
    for (const serial of MEMBERS) {
      const name = `orders-${serial}`;
      const owner = { 'kubernetes.io/created-for/pvc/namespace': place, 'kubernetes.io/created-for/pvc/name': name };
      const { id } = await cloud.createVolume({ zone: ZONE, sizeGiB: 1, tags: owner });
      const labels = labelsOf(name);
      const annotations = { 'cnpg.io/nodeSerial': String(serial) };
      await applyObjects(stage.client, [
        volume(`${place}-${name}`, id, { namespace: place, name }),
        {
          apiVersion: 'v1',
          kind: 'PersistentVolumeClaim',
          metadata: { name, namespace: place, ...(labels && { labels, annotations }) },
          spec: { ...STORAGE, volumeName: `${place}-${name}`, resources: { requests: { storage: '1Gi' } } },
        },
      ]);
    }
    await soon('the claims to be Bound', async () =>
      (await claims(place)).every(({ status }) => status?.phase === 'Bound'),
    );
  }

  async function claims(place: string): Promise<Claim[]> {
    const path = `/api/v1/namespaces/${place}/persistentvolumeclaims`;
    return (await stage.client.expect<{ items: Claim[] }>('GET', path)).items;
  }

  /** The operator's own choice. `currentPrimary` is written by the instance that has become it: none runs here. */
  async function chosenPrimary(place: string): Promise<string | undefined> {
    const path = `/apis/postgresql.cnpg.io/v1/namespaces/${place}/clusters/orders`;
    const target = async () =>
      (await stage.client.expect<{ status?: { targetPrimary?: string } }>('GET', path)).status?.targetPrimary;
    const { directory } = stage.cluster.access;
    await soon('the operator to choose a primary', async () => (await target()) !== undefined, {
      directory,
      program: 'cloudnative-pg',
    });
    return target();
  }

  /** No CSI driver runs here, and the last look asks EC2 whether the machine of a pod has its disk. */
  async function attachFor(place: string, member: string): Promise<void> {
    const read = (path: string) => stage.client.expect('GET', `/api/v1/${path}`);
    const nodeOf = async () => textAt(await read(`namespaces/${place}/pods/${member}`), 'spec', 'nodeName');
    await soon('the pod to get a node', async () => (await nodeOf()) !== undefined);
    const machine = textAt(await read(`nodes/${(await nodeOf()) ?? ''}`), 'spec', 'providerID')
      ?.split('/')
      .at(-1);
    const disk = textAt(await read(`persistentvolumes/${place}-${member}`), 'spec', 'csi', 'volumeHandle');
    await cloud.attach(disk ?? '', machine ?? '', '/dev/xvdf');
  }

  function write(folder: string, objects: readonly object[]): string {
    const path = join(stage.cluster.access.directory, folder);
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, 'all.yaml'), objects.map((object) => stringify(object)).join('---\n'));
    return path;
  }

  test('a database whose namespace was deleted comes back on its old volumes, with its old primary', async () => {
    await layOut('pg', (name) => marked(name, name === PRIMARY ? 'primary' : 'replica'));
    await applyObjects(stage.client, [cluster('pg')]);
    expect(await chosenPrimary('pg')).toBe(PRIMARY);
    const owned = async () =>
      (await claims('pg')).every(({ metadata }) => metadata.ownerReferences?.[0]?.kind === 'Cluster');
    await soon('the operator to take its claims over', owned);
    const exported = (await claims('pg')).map((claim) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      ...claim,
    }));

    await stage.client.expect('DELETE', '/api/v1/namespaces/pg');
    const gone = async () => (await stage.client.request('GET', '/api/v1/namespaces/pg')).status === 404;
    await soon('the namespace to be gone', gone, undefined, 120_000);

    const fromGit = write('git', [namespace('pg'), cluster('pg')]);
    const early = await stage.act('kube/apply', { path: fromGit });
    assertCode(early, 4);
    expect(early.stdout).toContain('waits for it; pv/rebind comes first');
    const unsaid = await stage.act('pv/rebind', { namespace: 'pg', manifests: fromGit });
    assertCode(unsaid, 2);
    expect(unsaid.stdout).toContain('which member of database pg/orders was its primary?');

    const manifests = write('exported', [namespace('pg'), cluster('pg'), ...exported]);
    const params = ['namespace=pg', `manifests=${manifests}`].flatMap((one) => ['--param', one]);
    const until = /has pods for 1 of the 3 instances/;
    const short = await approveAll(stage, ['run', 'namespace-deleted', '--target', 'real', ...params, '--json'], {
      until,
    });
    assertCode(short, 4);
    expect(short.stdout).toMatch(until);
    expect(await chosenPrimary('pg')).toBe(PRIMARY);
    await soon('the operator to take its claims over', owned);
    expect((await claims('pg')).map(({ metadata, spec }) => [metadata.name, spec.volumeName])).toEqual(
      MEMBERS.map((serial) => [`orders-${serial}`, `pg-orders-${serial}`]),
    );
    const pods = async () =>
      (await stage.client.expect<{ items: KubeObject[] }>('GET', '/api/v1/namespaces/pg/pods')).items;
    await soon('the operator to start the primary', async () => (await pods()).length > 0);
    expect((await pods()).map(({ metadata }) => metadata.name)).toEqual([PRIMARY]);
    await applyObjects(stage.client, [replica('orders-2'), replica('orders-3')]);
    for (const serial of MEMBERS) await attachFor('pg', `orders-${serial}`);
    assertCode(await stage.run(['resume', documentOf(short).run, '--yes', '--json']), 0);
  });

  test('without the mark of the primary the operator takes the last member: drctl does not make such a database', async () => {
    await layOut('unmarked', (name) => marked(name));
    const refused = await stage.act('kube/apply', { path: write('unmarked', [cluster('unmarked')]) });
    assertCode(refused, 4);
    expect(refused.stdout).toContain('none of its claims says that it was the primary');
    await applyObjects(stage.client, [cluster('unmarked')]);
    expect(await chosenPrimary('unmarked')).toBe('orders-3');
  });

  test('without labels the operator begins an empty database on an old volume: drctl does not make such a database', async () => {
    await layOut('bare', () => undefined);
    const refused = await stage.act('kube/apply', { path: write('bare', [cluster('bare')]) });
    assertCode(refused, 4);
    expect(refused.stdout).toContain('it would begin an empty database');
    await applyObjects(stage.client, [cluster('bare')]);
    const path = '/apis/batch/v1/namespaces/bare/jobs/orders-1-initdb';
    await soon('the operator to run initdb', async () => (await stage.client.request('GET', path)).status === 200);
    const job = JSON.stringify(await stage.client.expect('GET', path));
    expect(job).toContain('"persistentVolumeClaim":{"claimName":"orders-1"}');
  });
});

const STORAGE = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3', volumeMode: 'Filesystem' };

/** The operator starts its replicas only when the primary answers. None answers here, so the test starts them. */
function replica(name: string): KubeObject {
  const containers = [{ name: 'postgres', image: 'postgres', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: name } }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'pg' }, spec: { containers, volumes } };
}

function marked(name: string, role?: string): Record<string, string> {
  const labels = { 'cnpg.io/cluster': 'orders', 'cnpg.io/instanceName': name, 'cnpg.io/pvcRole': 'PG_DATA' };
  return role === undefined ? labels : { ...labels, 'cnpg.io/instanceRole': role, role };
}

function volume(name: string, volumeHandle: string, claimRef: { namespace: string; name: string }): KubeObject {
  const matchExpressions = [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: [ZONE] }];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      ...STORAGE,
      capacity: { storage: '1Gi' },
      persistentVolumeReclaimPolicy: 'Retain',
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', ...claimRef },
      csi: { driver: 'ebs.csi.aws.com', volumeHandle, fsType: 'ext4' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}
