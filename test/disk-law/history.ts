import type { Account, Volume } from './account.ts';

/** What is left of a volume that its claim has given up. */
export type Remains = 'object and disk' | 'disk' | 'nothing';

export interface Details {
  readonly remains: Remains;
  /** People copy the tags to a snapshot, and from there to a disk, or they do not. */
  readonly tagged: 'nothing' | 'snapshot' | 'snapshot and copy';
}

type Event = (account: Account, volume: Volume, details: Details) => void;

/** What teams do to the disk of a claim, in the months before a disaster. */
export const EVENTS = {
  'claim is made again': (account, volume, { remains }) => {
    giveUp(account, volume, remains);
    account.provision(volume.claim);
  },
  'snapshot is taken': (account, { disk }, { tagged }) => void account.snapshot(disk, tagged !== 'nothing'),
  'job copies all disks in use': (account) => {
    for (const { disk, releasedAt } of account.volumes.values()) if (!releasedAt) account.snapshot(disk, true);
  },
  'job copies all disks': (account) => {
    for (const id of account.disks.keys()) account.snapshot(id, true);
  },
  'backup is tried, and the copy stays': (account, volume, details) => void copyOf(account, volume, details),
  'claim is moved to a copy': (account, volume, details) => {
    const copy = copyOf(account, volume, details);
    giveUp(account, volume, details.remains);
    account.bind(volume.claim, copy);
  },
  'claim is moved to an encrypted copy': (account, volume, { tagged, remains }) => {
    const snapshot = account.copySnapshot(account.snapshot(volume.disk, tagged !== 'nothing'));
    const tags = tagged === 'snapshot and copy' ? account.disks.get(volume.disk)?.tags : {};
    giveUp(account, volume, remains);
    account.bind(volume.claim, account.makeDisk(tags ?? {}, snapshot));
  },
  'disk goes to another namespace, and the claim gets a new one': (account, volume) => {
    account.volumes.delete(volume.name);
    account.bind(`archive/${volume.disk}`, volume.disk, volume.name);
    account.provision(volume.claim);
  },
  'claim gets the disk of an earlier name': (account, volume, { remains }) => {
    giveUp(account, volume, remains);
    const earlier = `${remains === 'disk' ? 'shop' : 'earlier'}/was-${volume.name}`;
    const name = `pvc-of-${volume.name}`;
    account.bind(volume.claim, account.makeDisk(account.tagsFor(earlier, 'prod', name)), name);
  },
  'staging gets a copy': (account, { disk, claim, name }) => {
    const snapshot = account.snapshot(disk, false);
    account.write(account.makeDisk(account.tagsFor(claim, 'staging', `staging-${name}`), snapshot));
  },
  'oldest snapshot expires': ({ snapshots }) => void snapshots.delete([...snapshots.keys()][0] ?? ''),
  'claim is dumped': (account, { name }) => {
    account.dumpedOn = name;
  },
  'volumes are dumped': (account) => {
    account.dumps = [];
    account.dump('volumes');
  },
  'one more dump has the volumes': (account) => account.dump('volumes'),
  'one more dump has the claims': (account) => account.dump('claims'),
  'one more dump has both': (account) => account.dump('both'),
  // nothing but a dump can tell of this
  'claim goes back to an earlier volume, and both are dumped': (account, volume, { remains }) => {
    const earlier = [...account.volumes.values()].find((one) => one.claim === volume.claim && one !== volume);
    if (!earlier) return;
    const { name, disk, claim, madeAt } = earlier;
    giveUp(account, volume, remains);
    account.pass(0.1);
    account.volumes.set(name, { name, disk, claim, madeAt, boundAt: account.now });
    account.dump('both');
  },
} satisfies Readonly<Record<string, Event>>;

/** What happens between the disaster and the recovery. */
export const AFTERMATH = {
  'job copies all disks': EVENTS['job copies all disks'],
  'volumes are dumped': EVENTS['volumes are dumped'],
  'one more dump has both': EVENTS['one more dump has both'],
  'deployer makes the claim': (account, claim) => {
    if (!account.volumeOf(claim)) account.provision(claim);
  },
  'colleague puts the claim on the volume of the oldest dump': (account, claim) => {
    const was = account.dumps[0]?.volumes.find((one) => one.claim === claim && one.releasedAt === undefined);
    const left = account.volumes.get(was?.name ?? '');
    if (!was || account.volumeOf(claim) || (left && left.claim !== claim)) return;
    account.volumes.set(was.name, { ...was, madeAt: left?.madeAt ?? account.now, boundAt: account.now });
  },
  'etcd is restored to the day of the oldest dump': ({ volumes, dumps: [oldest] }) => {
    volumes.clear();
    for (const one of oldest?.volumes ?? []) volumes.set(one.name, one);
  },
  'claim is made and deleted again': (account, claim) => {
    if (account.volumeOf(claim)) return;
    account.provision(claim);
    account.pass(0.1);
    const volume = account.volumeOf(claim);
    if (volume) account.release(volume);
  },
  'colleague makes a disk from the oldest snapshot': (account) => {
    const [oldest] = account.snapshots.values();
    if (oldest) account.makeDisk(oldest.tags, oldest.id);
  },
} satisfies Readonly<Record<string, (account: Account, claim: string) => void>>;

function copyOf(account: Account, { disk }: Volume, { tagged }: Details): string {
  const snapshot = account.snapshot(disk, tagged !== 'nothing');
  return account.makeDisk(tagged === 'snapshot and copy' ? (account.disks.get(disk)?.tags ?? {}) : {}, snapshot);
}

export function giveUp(account: Account, volume: Volume, remains: Remains): void {
  account.release(volume);
  if (remains !== 'object and disk') account.volumes.delete(volume.name);
  if (remains === 'nothing') account.disks.delete(volume.disk);
}
