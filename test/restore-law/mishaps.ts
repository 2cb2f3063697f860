import { textAt } from '../../src/inventory/fields.ts';
import { RESOURCES } from '../../src/sandbox/controllers/resources.ts';
import { RESTORES } from '../../src/sandbox/velero/kinds.ts';
import type { OnCall } from './on-call.ts';
import type { Shop } from './shop.ts';

type Mishap = (shop: Shop, claim: string, person: OnCall) => Promise<unknown> | void;

/** What happens before the step, or between two of its looks. Each does nothing where it makes no sense. */
export const MISHAPS = {
  'namespace is deleted': async (shop) => {
    if (shop.all(RESOURCES.namespaces).some(({ metadata }) => metadata.name === 'shop')) await shop.place.deleteShop();
  },
  'claim is deleted': async (shop, claim) => {
    if (shop.has(claim)) await shop.place.api.delete(RESOURCES.claims, claim, 'shop');
    const pod = claim.replace('data-', '');
    if (shop.all(RESOURCES.pods).some(({ metadata }) => metadata.name === pod))
      await shop.place.api.delete(RESOURCES.pods, pod, 'shop');
  },
  'claim is deleted under its pod': (shop, claim) =>
    shop.has(claim) ? shop.place.api.delete(RESOURCES.claims, claim, 'shop') : undefined,
  'the StatefulSet is applied': (shop) => shop.makeSet(),
  'claim is made again': (shop, claim) => (shop.has(claim) ? undefined : shop.makeClaim(claim)),
  'free disk is deleted': (shop, claim) => {
    if (shop.has(claim)) return;
    for (const disk of shop.disks()) if (disk.claim === claim) delete shop.place.sandbox.cloud.state.volumes[disk.id];
  },
  'released volume is deleted': async (shop, claim) => {
    for (const volume of shop.all(RESOURCES.volumes))
      if (textAt(volume, 'status', 'phase') === 'Released' && textAt(volume, 'spec', 'claimRef', 'name') === claim)
        await shop.place.api.delete(RESOURCES.volumes, volume.metadata.name ?? '');
  },
  'volumes are retained': (shop) => shop.retainAll(),
  'newer snapshot is deleted': (shop, claim) => {
    const { cloud } = shop.place.sandbox;
    for (const { id, content } of cloud.snapshots())
      if (content.files['identity'] === claim && content.files['cluster-id'] === 'newer')
        delete cloud.state.snapshots[id];
  },
  'a colleague restores the older backup': (shop) => restoreByHand(shop, shop.backups.older),
  'a colleague restores one claim': (shop, claim) =>
    restoreByHand(shop, shop.backups.newer, { labelSelector: { matchLabels: { claim } } }),
  'a colleague restores without volumes': (shop) => restoreByHand(shop, shop.backups.newer, { restorePVs: false }),
  'restores are deleted': async (shop) => {
    for (const { metadata } of shop.all(RESTORES)) await shop.place.api.delete(RESTORES, metadata.name ?? '', 'velero');
  },
  'users write': (shop, claim) => {
    if (['older', 'newer'].includes(shop.diskOf(claim)?.data ?? '')) shop.write(claim, 'since');
  },
  'the person names the older backup': (shop, _, person) => {
    person.backup = shop.backups.older;
  },
  'the person names the newer backup': (shop, _, person) => {
    person.backup = shop.backups.newer;
  },
} satisfies Readonly<Record<string, Mishap>>;

function restoreByHand(shop: Shop, backupName: string, more: object = {}): Promise<unknown> {
  return shop.place.api.create(RESTORES, {
    apiVersion: 'velero.io/v1',
    kind: 'Restore',
    metadata: { generateName: 'by-hand-', namespace: 'velero' },
    spec: { backupName, includedNamespaces: ['shop'], ...more },
  });
}
