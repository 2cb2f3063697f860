import type { PvFacts } from './persistent-volume.ts';

type Place = Pick<PvFacts, 'driver' | 'handle' | 'zone'>;

/** The CSI driver that has taken over from each in-tree plug-in (kubernetes: csi-translation-lib/plugins). Handles of EBS have one spelling anyway. */
const SUCCESSORS: Readonly<Record<string, string>> = {
  gcePersistentDisk: 'pd.csi.storage.gke.io',
  azureDisk: 'disk.csi.azure.com',
  cinder: 'cinder.csi.openstack.org',
  portworxVolume: 'pxd.portworx.com',
};

/** The members of a PersistentVolume's `spec` by which these plug-ins name a disk. */
export const MIGRATED = Object.keys(SUCCESSORS);

/** Gives one text to those of `all` that are on one disk, also where one of them names it by the in-tree plug-in and another by the CSI driver. */
export function diskKeysOf(all: readonly Place[]): (pv: Place) => string | undefined {
  const drivers = new Set(Object.values(SUCCESSORS));
  const byName = Map.groupBy(
    all.filter(({ driver = '' }) => drivers.has(driver)),
    (pv) => `${pv.driver ?? ''} ${nameOf(pv)}`,
  );
  return (pv) => {
    const successor = pv.driver === SUCCESSORS['azureDisk'] ? pv.driver : SUCCESSORS[pv.driver ?? ''];
    if (successor === undefined) return pv.handle;
    return byName.get(`${successor} ${nameOf(pv)}`)?.find((other) => isInZone(other, pv.zone))?.handle ?? pv.handle;
  };
}

/** The same for one volume, and a handle as `normaliseHandle` writes it. */
export function isOnDisk(pv: Place, handle: string): boolean {
  if (pv.handle === handle) return true;
  const other = { driver: handle.split('/')[0] ?? '', handle };
  const keyOf = diskKeysOf([pv, other]);
  return keyOf(pv) === keyOf(other);
}

/** Google's driver writes `projects/P/zones/Z/disks/NAME`, and its plug-in only the name. The case of an Azure id does not matter. */
function nameOf({ driver = '', handle = '' }: Place): string {
  return handle
    .slice(driver.length + 1)
    .replace(/^projects\/.*\/disks\//, '')
    .toLowerCase();
}

/** Two zones of Google may each have a disk of one name. */
function isInZone({ handle = '' }: Place, zone: string | undefined): boolean {
  return zone === undefined || !handle.includes('/zones/') || handle.includes(`/zones/${zone}/`);
}
