import { describe, expect, it } from 'vitest';
import { straysIn } from '../../src/inventory/strays.ts';
import { disk, look, OWN_TAGS, SHOP, WELL } from '../proof/shop.ts';
import { nodeObject } from './objects.ts';
import { stillWorld } from './still-world.ts';

const machines = { 'i-off': 'stopped', 'i-on': 'running', 'i-0a': 'running' };
const node = { ...nodeObject(), spec: { providerID: 'aws:///eu-west-1a/i-0a' } };
const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['prod'] };
const on = (instance: string) => ({ attachments: [{ instance, state: 'attached' }] });

describe('an attached disk without a PersistentVolume', () => {
  it.each([
    { instance: 'i-off', tags: {}, count: 1 },
    { instance: 'i-gone', tags: {}, count: 1 },
    { instance: 'i-0a', tags: {}, count: 1 },
    { instance: 'i-on', tags: { KubernetesCluster: 'prod' }, count: 1 },
    { instance: 'i-on', tags: {}, count: 0 },
    { instance: 'i-off', tags: { KubernetesCluster: 'staging' }, count: 0 },
  ])('counts unless it seems to be of another cluster: %j', async ({ instance, tags, count }) => {
    const volumes = [disk('vol-1', { tags: { ...OWN_TAGS, ...tags }, ...on(instance) })];
    const world = stillWorld({ objects: [node], volumes, machines });
    const strays = await straysIn(['shop'], [], world, { endpoint: 'cluster', cluster });
    expect(strays).toHaveLength(count);
  });

  it('is named by the last look if its claim has not come back', async () => {
    const tags = { ...SHOP, 'kubernetes.io/created-for/pvc/name': 'uploads' };
    const volumes = [disk('vol-0'), disk('vol-1', { tags, ...on('i-off') })];
    expect(JSON.stringify(await look({ ...WELL, volumes, machines }))).toContain('Claim shop/uploads is not back');
  });
});
