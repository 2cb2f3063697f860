import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import type { Reaction } from '../rule.ts';
import { isData, nameOf, type Thing } from '../thing.ts';
import { mayTakeAlong } from './argocd-resources.ts';

const HOLDERS = new Set(['Namespace', 'Kustomization', 'HelmRelease']);

/**
 * With `kubeConfig` Flux deploys to another cluster, whose volumes cannot be looked at. The inventory of a Kustomization tells whether data may
 * be among it. A HelmRelease often has none.
 */
export function doubtElsewhere(deployer: Thing, what: string): Reaction[] {
  const { endpoint, object } = deployer;
  if (fieldOf(object, 'spec', 'kubeConfig') === undefined) return [];
  const entries = listAt(object, 'status', 'inventory', 'entries').map((one): Thing => {
    const [namespace = '', name = '', group = '', kind = ''] = (textAt(one, 'id') ?? '').split('_');
    const metadata = { name: `${name} of another cluster`, ...(namespace !== '' && { namespace }) };
    return { endpoint, object: { apiVersion: group === '' ? 'v1' : `${group}/v1`, kind, metadata } };
  });
  const any = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: '* of another cluster' } };
  const thing =
    entries.length === 0
      ? { endpoint, object: any }
      : (entries.find(isData) ?? entries.find((one) => HOLDERS.has(one.object.kind) || mayTakeAlong(one.object)));
  const through = `${nameOf(deployer)} deploys to another cluster, and ${what}. drctl cannot see the disks there`;
  return thing ? [{ thing, through, data: 'unknown', may: true }] : [];
}
