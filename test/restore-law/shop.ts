import { setTimeout as sleep } from 'node:timers/promises';
import { textAt } from '../../src/inventory/fields.ts';
import { RESOURCES } from '../../src/sandbox/controllers/resources.ts';
import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import type { Json, KubeObject, ResourceName } from '../../src/sandbox/types.ts';
import { RESTORES } from '../../src/sandbox/velero/kinds.ts';
import { until, VeleroPlace } from '../sandbox/velero/place.ts';

export type Policy = 'Delete' | 'Retain';

/** What is on a disk: the moment of a backup, all up to the disaster, or what users wrote to a restored disk. */
export type Data = 'older' | 'newer' | 'live' | 'since';

export interface Disk {
  readonly id: string;
  readonly claim: string;
  readonly data: Data;
}

const HOUR = 3_600_000;
const ENDED = /^(Completed|PartiallyFailed|Failed|FailedValidation)$/;

/** Namespace shop with claims and two backups. Each disk says whose data it has, and of which moment. */
export class Shop {
  readonly place: VeleroPlace;
  readonly claims: readonly string[];
  readonly backups = { older: '', newer: '' };
  impactAt = '';

  static async open(sandbox: Sandbox, policies: readonly Policy[], hasSet: boolean): Promise<Shop> {
    const shop = new Shop(await VeleroPlace.install(sandbox), policies.length);
    for (const [index, policy] of policies.entries()) {
      const volume = await shop.makeClaim(`data-db-${index}`);
      await shop.setPolicy(volume, policy);
    }
    if (hasSet) await shop.makeSet();
    sandbox.ageVolumes(30);
    for (const [data, age] of [
      ['older', 2],
      ['newer', 1],
    ] as const) {
      for (const claim of shop.claims) shop.write(claim, data);
      shop.backups[data] = await shop.place.backUp(new Date(Date.now() - age * HOUR).toISOString());
    }
    for (const claim of shop.claims) shop.write(claim, 'live');
    // Kubernetes cuts its times off to whole seconds
    await sleep(1_100);
    shop.impactAt = new Date().toISOString();
    await sleep(1_100);
    return shop;
  }

  private constructor(place: VeleroPlace, claims: number) {
    this.place = place;
    this.claims = Array.from({ length: claims }, (_, index) => `data-db-${index}`);
  }

  all({ group, resource }: ResourceName): KubeObject[] {
    const table = group === '' ? resource : `${resource}.${group}`;
    return this.place.sandbox.kubernetes.store.list(table).map(([, object]) => object);
  }

  has(claim: string): boolean {
    return this.all(RESOURCES.claims).some(({ metadata }) => metadata.name === claim);
  }

  /** The claim gets a new, empty disk. The answer is its PersistentVolume. */
  async makeClaim(name: string): Promise<string> {
    await this.place.apply(`
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ${name}, namespace: shop, labels: {claim: ${name}}}
spec: {accessModes: [ReadWriteOnce], storageClassName: gp3-now, resources: {requests: {storage: 4Gi}}}`);
    return until(`${name} to be bound`, async () => {
      const claim = await this.place.api.get(RESOURCES.claims, name, 'shop');
      return textAt(claim, 'status', 'phase') === 'Bound' && textAt(claim, 'spec', 'volumeName');
    });
  }

  /** It makes each claim again that a new member lacks. */
  async makeSet(): Promise<void> {
    await this.place.apply(`
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  replicas: ${this.claims.length}
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {terminationGracePeriodSeconds: 0, containers: [{name: db, image: 'db:1', volumeMounts: [{name: data, mountPath: /data}]}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: gp3-now, resources: {requests: {storage: 4Gi}}}`);
    await this.settle();
  }

  async setPolicy(volume: string, policy: Policy): Promise<void> {
    const patch: Json = { spec: { persistentVolumeReclaimPolicy: policy } };
    await this.place.api.patch(RESOURCES.volumes, volume, undefined, 'merge', patch);
  }

  async retainAll(): Promise<void> {
    for (const { metadata } of this.all(RESOURCES.volumes)) await this.setPolicy(metadata.name ?? '', 'Retain');
  }

  /** All disks that are not empty. */
  disks(): Disk[] {
    return this.place.sandbox.cloud.volumes().flatMap(({ id, content: { files } }) => {
      const { identity: claim, 'cluster-id': data } = files;
      return claim === undefined ? [] : { id, claim, data: data as Data };
    });
  }

  diskOf(claim: string): Disk | undefined {
    return this.disks().find(({ id }) => id === this.#diskIdOf(claim));
  }

  write(claim: string, data: Data): void {
    const { content } = this.place.sandbox.cloud.volume(this.#diskIdOf(claim) ?? '');
    // a node formats a disk that has no filesystem
    content.filesystem = 'ext4';
    content.files = { identity: claim, 'cluster-id': data };
  }

  /** Until Velero has ended its restores, and no claim or volume has changed for a while. */
  async settle(): Promise<void> {
    const state = (): string =>
      [RESOURCES.volumes, RESOURCES.claims, RESOURCES.namespaces, RESOURCES.pods, RESTORES]
        .flatMap((resource) => this.all(resource).map(({ metadata }) => metadata.resourceVersion))
        .join();
    await until('the cluster to rest', async () => {
      const before = state();
      await sleep(400);
      return before === state() && this.all(RESTORES).every((one) => ENDED.test(textAt(one, 'status', 'phase') ?? ''));
    }, 60_000); // prettier-ignore
  }

  #diskIdOf(claim: string): string | undefined {
    const found = this.place.sandbox.data().claims.find((one) => one.claim === `shop/${claim}`);
    return found?.phase === 'Bound' ? found.volumeId : undefined;
  }
}
