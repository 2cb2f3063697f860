import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimObject, ec2Snapshot, ec2Volume, pvObject } from '../inventory/objects.ts';
import type { Ec2Snapshot, Ec2Volume } from '../inventory/still-world.ts';

export type Tags = Readonly<Record<string, string>>;

export interface Volume {
  readonly name: string;
  readonly disk: string;
  /** `namespace/name`. */
  readonly claim: string;
  readonly madeAt: string;
  readonly boundAt: string;
  readonly releasedAt?: string;
}

/** One file among the manifests. */
export interface Dump {
  readonly at: string;
  readonly objects: readonly KubeObject[];
  /** The same PersistentVolumes as the account keeps them. */
  readonly volumes: readonly Volume[];
}

export interface Traits {
  /** Whether the driver writes the name of the cluster on disks. */
  readonly namesClusters: boolean;
  /** Its disks are of another driver: they have no tags, and nobody can be asked about them. */
  readonly noCloud?: boolean;
  /** Before Kubernetes 1.29 a PersistentVolume does not say since when it is in its phase. */
  readonly noPhaseTimes?: boolean;
}

const HOUR = 3_600_000;

/** The disks and snapshots of one account, and the PersistentVolumes of its cluster `prod`. It knows which data each of them has. */
export class Account {
  readonly disks = new Map<string, Ec2Volume>();
  readonly snapshots = new Map<string, Ec2Snapshot>();
  readonly volumes = new Map<string, Volume>();
  /** What people have saved with `kubectl get -o yaml`, the oldest first. */
  dumps: readonly Dump[] = [];
  /** The `volumeName` in a saved manifest of the claim. */
  dumpedOn: string | undefined;
  readonly noCloud: boolean;
  readonly #traits: Traits;
  /** By the id of a disk or a snapshot: each write, in order. So an earlier state is a prefix of a later one. */
  readonly #data = new Map<string, string>();
  #now = Date.parse('2026-06-01T00:00:00Z');
  #count = 0;

  constructor(traits: Traits) {
    this.#traits = traits;
    this.noCloud = traits.noCloud ?? false;
  }

  get dumped(): KubeObject[] {
    return this.dumps.flatMap(({ objects }) => objects);
  }

  get driver(): string {
    return this.noCloud ? 'driver.longhorn.io' : 'ebs.csi.aws.com';
  }

  get now(): string {
    return new Date(this.#now).toISOString();
  }

  /** Meanwhile users write to each disk that a claim is on. */
  pass(hours: number): void {
    this.#now += hours * HOUR;
    for (const { disk, releasedAt } of this.volumes.values()) if (releasedAt === undefined) this.write(disk);
  }

  write(disk: string): void {
    this.#data.set(disk, `${this.dataOn(disk)}${this.#next('write')};`);
  }

  dataOn(id: string): string {
    return this.#data.get(id) ?? '';
  }

  volumeOf(claim: string): Volume | undefined {
    return [...this.volumes.values()].find((one) => one.claim === claim && one.releasedAt === undefined);
  }

  tagsFor(claim: string, cluster: string, volume: string): Tags {
    if (this.noCloud) return {};
    const [namespace = '', name = ''] = claim.split('/');
    return {
      'kubernetes.io/created-for/pvc/namespace': namespace,
      'kubernetes.io/created-for/pvc/name': name,
      'kubernetes.io/created-for/pv/name': volume,
      ...(this.#traits.namesClusters && { KubernetesCluster: cluster }),
    };
  }

  /** The claim gets a new, empty disk from the driver. */
  provision(claim: string): void {
    const name = this.#next('pvc');
    this.bind(claim, this.makeDisk(this.tagsFor(claim, 'prod', name)), name);
  }

  bind(claim: string, disk: string, name = this.#next('pv')): void {
    this.volumes.set(name, { name, disk, claim, madeAt: this.now, boundAt: this.now });
  }

  /** The claim is deleted, and its PersistentVolume stays. */
  release(volume: Volume): void {
    this.volumes.set(volume.name, { ...volume, releasedAt: this.now });
  }

  makeDisk(tags: Tags, snapshotId?: string): string {
    const id = this.#next(this.noCloud ? 'disk' : 'vol');
    this.disks.set(id, ec2Volume(id, { tags, createTime: this.now, ...(snapshotId !== undefined && { snapshotId }) }));
    this.#data.set(id, this.dataOn(snapshotId ?? ''));
    this.#now += 60_000;
    return id;
  }

  /** `withTags`: the snapshot gets the tags of its disk. */
  snapshot(disk: string, withTags: boolean): string {
    const id = this.#next('snap');
    const tags = withTags ? (this.disks.get(disk)?.tags ?? {}) : {};
    this.snapshots.set(id, ec2Snapshot(id, disk, { tags, startTime: this.now }));
    this.#data.set(id, this.dataOn(disk));
    this.#now += 60_000;
    return id;
  }

  /** As the console copies it, to encrypt it. */
  copySnapshot(of: string): string {
    const id = this.#next('snap');
    const copied = { isCopied: true, copiedFrom: of, startTime: this.now, tags: {} } as const;
    this.snapshots.set(id, ec2Snapshot(id, 'vol-ffffffff', copied));
    this.#data.set(id, this.dataOn(of));
    return id;
  }

  objects(): KubeObject[] {
    return [...this.volumes.values()].map(({ name, disk, claim, madeAt, boundAt, releasedAt }) => {
      const phase = releasedAt === undefined ? 'Bound' : 'Released';
      const pv = pvObject({
        name,
        claim,
        driver: this.driver,
        handle: disk,
        uid: this.#uidOfClaimOn(name),
        phase,
        ...(!this.#traits.noPhaseTimes && { phaseSince: releasedAt ?? boundAt }),
      });
      const resourceVersion = String(Date.parse(releasedAt ?? boundAt));
      return { ...pv, metadata: { ...pv.metadata, creationTimestamp: madeAt, resourceVersion } };
    });
  }

  /** The claim shop/data, if it is there. */
  claims(): KubeObject[] {
    const on = this.volumeOf('shop/data');
    const uid = this.#uidOfClaimOn(on?.name ?? '');
    return on ? [claimObject({ name: 'data', uid, volumeName: on.name, createdAt: on.boundAt })] : [];
  }

  dump(what: 'volumes' | 'claims' | 'both'): void {
    const objects = [...(what === 'claims' ? [] : this.objects()), ...(what === 'volumes' ? [] : this.claims())];
    const volumes = what === 'claims' ? [] : [...this.volumes.values()];
    this.dumps = [...this.dumps, { at: this.now, objects, volumes }];
  }

  /** A provisioner names a volume after the uid of its first claim. */
  #uidOfClaimOn(name: string): string {
    const { disk = '', boundAt = '' } = this.volumes.get(name) ?? {};
    const isFirst = !(Date.parse(boundAt) > Date.parse(this.disks.get(disk)?.createTime ?? '') + 60_000);
    return isFirst && name.startsWith('pvc-') ? name.replace('pvc-', '') : `claim-of-${boundAt}`;
  }

  #next(kind: string): string {
    this.#count += 1;
    return `${kind}-${String(this.#count).padStart(3, '0')}`;
  }
}
