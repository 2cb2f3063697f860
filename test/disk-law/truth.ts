import { textAt } from '../../src/inventory/fields.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import type { Account, Tags, Volume } from './account.ts';

const MADE_AS = 'kubernetes.io/created-for/pv/name';
const NAME = 'kubernetes.io/created-for/pvc/name';

/**
 * Which data is right for claim shop/data. Nobody can be asked to find a disk to which no trace leads. So right is the latest state of the
 * claim's data among all that can be reached from its name.
 */
export class Truth {
  /** Some trace leads to the disk that the claim had last, even if that is gone. Without one, an earlier disk looks right. */
  readonly canBeTold: boolean;
  readonly #account: Account;
  readonly #last: string;
  readonly #best: string | undefined;

  /** `disk` is the one that the claim had until the disaster. */
  constructor(account: Account, { disk: last, name, madeAt, boundAt }: Volume, impactAt: string) {
    this.#account = account;
    this.#last = account.dataOn(last);
    const traced = tracedIn(account, impactAt);
    const own = [...traced].filter((id) => this.#isOwn(id));
    const left = own.filter((id) => account.disks.has(id) || account.snapshots.has(id));
    this.#best = left.map((id) => account.dataOn(id)).toSorted().at(-1); // prettier-ignore
    const named = [account.dumpedOn, ...account.dumped.map((one) => textAt(one, 'spec', 'volumeName'))];
    // only a PersistentVolume of since then tells that the claim went back to an earlier disk
    const seen = [...account.volumes.values(), ...account.dumps.flatMap(({ volumes }) => volumes)];
    const isOnlyEarlier = boundAt > madeAt && !seen.some((one) => one.name === name && one.boundAt === boundAt);
    this.canBeTold = !isOnlyEarlier && (traced.has(last) || (account.noCloud && named.includes(name)));
  }

  get isLeft(): boolean {
    return this.#best !== undefined;
  }

  /** Of a disk, a snapshot or a PersistentVolume. */
  isRight(name: string): boolean {
    const dumped = this.#account.dumped.find(({ metadata }) => metadata.name === name);
    const id = this.#account.volumes.get(name)?.disk ?? textAt(dumped, 'spec', 'csi', 'volumeHandle') ?? name;
    return this.#isOwn(id) && this.#account.dataOn(id).startsWith(this.#best ?? '');
  }

  #isOwn(id: string): boolean {
    const data = this.#account.dataOn(id);
    return data !== '' && this.#last.startsWith(data);
  }
}

/**
 * Ids that tags or PersistentVolumes give to the claim, and all that was made of these. A deleted disk no longer says what it was made of.
 * A copy with the tags of another claim or cluster is that one's.
 */
function tracedIn(account: Account, impactAt: string): Set<string> {
  // an old copy of etcd shows a claim that has never left its disk. drctl reads no snapshots for such a claim (docs/cluster-lost.md)
  const looksUntouched = (account.volumeOf('shop/data')?.boundAt ?? impactAt) < impactAt;
  const disks = account.noCloud ? [] : [...account.disks.values()];
  const snapshots = account.noCloud || looksUntouched ? [] : [...account.snapshots.values()];
  const traced = new Set([
    ...[...disks, ...snapshots].flatMap(({ id, tags }) => (namesClaim(tags) ? id : [])),
    ...disks.flatMap(({ id, tags, snapshotId }) =>
      !snapshotId && tags[MADE_AS] === (account.dumpedOn ?? '') ? id : [],
    ),
    ...snapshots.flatMap(({ volumeId, tags }) => (namesClaim(tags) ? volumeId : [])),
    ...[...account.objects(), ...account.dumped.filter((one) => isBound(one) || account.noCloud)].flatMap(diskOfClaim),
  ]);
  for (const from of traced) {
    for (const one of snapshots) if ((one.copiedFrom ?? one.volumeId) === from) traced.add(one.id);
    for (const one of disks) if (one.snapshotId === from && !(NAME in one.tags)) traced.add(one.id);
  }
  return traced;
}

function namesClaim(tags: Tags): boolean {
  const { 'kubernetes.io/created-for/pvc/namespace': namespace, [NAME]: name } = tags;
  return namespace === 'shop' && name === 'data' && tags['KubernetesCluster'] !== 'staging';
}

function diskOfClaim({ spec }: KubeObject): string[] {
  const isIts = textAt(spec, 'claimRef', 'namespace') === 'shop' && textAt(spec, 'claimRef', 'name') === 'data';
  return isIts ? [textAt(spec, 'csi', 'volumeHandle') ?? ''] : [];
}

function isBound({ status }: KubeObject): boolean {
  return textAt(status, 'phase') === 'Bound';
}
