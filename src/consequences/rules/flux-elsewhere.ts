import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import type { Reaction } from '../rule.ts';
import { isData, nameOf, type Thing } from '../thing.ts';
import { claimsElsewhere, mayTakeAlong } from './argocd-resources.ts';

/**
 * With `kubeConfig` Flux deploys to another cluster, whose volumes cannot be looked at. The inventory of a Kustomization tells whether data may
 * be among it. A HelmRelease often has none.
 */
export function doubtElsewhere(deployer: Thing, what: string): Reaction[] {
  if (fieldOf(deployer.object, 'spec', 'kubeConfig') === undefined) return [];
  const entries = inventoryOf(deployer, ' of another cluster');
  const thing =
    entries.length === 0
      ? claimsElsewhere(deployer)
      : (entries.find(isData) ?? entries.find((one) => one.object.kind === 'Namespace' || mayTakeAlong(one.object)));
  const through = `${nameOf(deployer)} deploys to another cluster, and ${what}. drctl cannot see the disks there`;
  return thing ? [{ thing, through, data: 'unknown', may: true }] : [];
}

/** What a Kustomization says that it has deployed, by kind and name only. Flux writes each as `namespace_name_group_kind`. */
export function inventoryOf({ endpoint, object }: Thing, suffix = ''): Thing[] {
  return listAt(object, 'status', 'inventory', 'entries').map((one) => {
    const [namespace = '', name = '', group = '', kind = ''] = (textAt(one, 'id') ?? '').split('_');
    const metadata = { name: `${name}${suffix}`, ...(namespace !== '' && { namespace }) };
    const version = textAt(one, 'v') ?? 'v1';
    return { endpoint, object: { apiVersion: group === '' ? version : `${group}/${version}`, kind, metadata } };
  });
}
