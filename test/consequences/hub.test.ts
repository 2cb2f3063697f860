import { expect, test } from 'vitest';
import { CONSEQUENCE_RULES, foresightOf } from '../../src/consequences/index.ts';
import type { Change } from '../../src/model/change.ts';
import type { KubeObject, ReadWorld } from '../../src/ports/read-world.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { application, listed } from './application.ts';
import { applying, claimed, deleting, make, patching } from './objects.ts';

const labels = { 'app.kubernetes.io/instance': 'shop' };
const set = make('apps/v1 StatefulSet shop/db', {
  labels,
  spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
});
const plain = claimed('plain', 'Delete');
const objects = [set, ...plain, ...['data-db-0', 'left'].flatMap((name) => claimed(name, 'Delete', { labels }))];
const resources = [
  listed('StatefulSet', 'db', { group: 'apps' }),
  listed('PersistentVolumeClaim', 'left', { requiresPruning: true }),
];

/** The names of what is in danger on the spoke, while the Application of the hub deploys to `cluster`. */
async function endangered(change: Change, cluster: string): Promise<string[]> {
  const shop = application({ resources, spec: { destination: { name: cluster, namespace: 'shop' } } });
  const spoke = stillWorld({ objects });
  const readers = { cluster: spoke.kube('cluster'), argocd: stillWorld({ objects: [shop] }).kube('cluster') };
  const world: ReadWorld = { ...spoke, kube: (endpoint) => readers[endpoint] };
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([change], world);
  return found.flatMap(({ data, object }) => (data === 'lost' || data === 'unknown' ? object.name : []));
}

test.each([
  ['what a sync waits for', applying(make('v1 ConfigMap shop/settings'), true), 'left'],
  ['a deleted set', deleting(set, 'Orphan'), 'data-db-0'],
  ['a new mark', patching(plain[0] as KubeObject, { metadata: { labels } }), 'plain'],
])('an Application of the hub counts for %s on the spoke', async (_, change, claim) => {
  expect(await endangered(change, 'east')).toContain(claim);
  expect(await endangered(change, 'in-cluster')).toEqual([]);
});
