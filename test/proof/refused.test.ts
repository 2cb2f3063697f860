import { describe, expect, it } from 'vitest';
import type { KubeReader } from '../../src/ports/read-world.ts';
import { prove } from '../../src/proof/index.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { claim, look, SINCE, WELL, wrongIn } from './shop.ts';

const RECOVERED = { places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [], since: SINCE } as const;

/** Found by a look, so that a list which somebody adds later is held to the law too. */
async function listedKinds(): Promise<string[]> {
  const world = stillWorld(WELL);
  const inner = world.kube('cluster');
  const kinds = new Set<string>();
  const noted = (kind: string): string => {
    kinds.add(kind);
    return kind;
  };
  const kube: KubeReader = {
    ...inner,
    list: (apiVersion, kind, options) => inner.list(apiVersion, noted(kind), options),
    facts: (apiVersion, kind, options, factsOf) => inner.facts(apiVersion, noted(kind), options, factsOf),
  };
  expect(wrongIn(await prove(RECOVERED, { ...world, kube: () => kube }))).toEqual([]);
  return [...kinds];
}

describe('a list that the last look is refused never counts as empty', async () => {
  const kinds = await listedKinds();

  it('is tried with deployers and backups too', () => {
    expect(kinds).toEqual(expect.arrayContaining(['Application', 'Kustomization', 'HelmRelease', 'PodVolumeBackup']));
  });

  it.each(kinds)('%s', async (kind) => {
    const named = kind === 'VolumeSnapshotContent' ? 'VolumeSnapshots and their contents' : kind;
    expect(wrongIn(await look({ ...WELL, forbidden: [kind] })).join()).toContain(named);
  });

  it('Services, where the manifests have one', async () => {
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'db', namespace: 'shop' } };
    const files = [{ path: '/m/db.yaml', text: JSON.stringify(service) }];
    const found = await look({ ...WELL, files, forbidden: ['Service'] }, ['/m']);
    expect(wrongIn(found).join()).toContain('cannot tell whether the Services of shop select its pods');
  });

  it('Applications on the hub', async () => {
    const marked = { ...claim, metadata: { ...claim.metadata, labels: { 'app.kubernetes.io/instance': 'shop' } } };
    const spoke = stillWorld({ ...WELL, objects: (WELL.objects ?? []).map((one) => (one === claim ? marked : one)) });
    const hub = stillWorld({ forbidden: ['Application'] });
    const found = await prove(RECOVERED, { ...spoke, kube: (at) => (at === 'argocd' ? hub : spoke).kube(at) });
    expect(wrongIn(found)).toEqual([expect.stringContaining('You may not list Applications on the hub')]);
  });
});
