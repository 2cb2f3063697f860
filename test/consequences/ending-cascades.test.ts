import { expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimed, follows, make, patching } from './objects.ts';

const finalizers = ['resources-finalizer.argocd.argoproj.io'];
const destination = { server: 'https://kubernetes.default.svc' };

const leaving = (one: KubeObject): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' },
});
const child = (name: string, more: JsonObject = {}) => ({
  group: 'argoproj.io',
  version: 'v1alpha1',
  kind: 'Application',
  namespace: 'argocd',
  name,
  ...more,
});
const claim = (name: string) => ({ version: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name });
const application = (name: string, resources: JsonObject[], spec: JsonObject = {}) =>
  make(`argoproj.io/v1alpha1 Application argocd/${name}`, {
    finalizers,
    spec: { destination, ...spec },
    status: { resources },
  });

const shop = leaving(application('shop', [claim('orders')]));
const blog = leaving(application('blog', [claim('posts')]));
const root = leaving(application('root', [child('shop'), child('blog')]));
const DISKS = [...claimed('orders', 'Delete'), ...claimed('posts', 'Delete')];

const end = (one: KubeObject) => patching(one, { metadata: { finalizers: [] } });
const doubtsIn = (found: string[][]): string[] => found.flat().filter((one) => one.includes('unknown'));

test('nobody is asked before the deletions of a parent and its children are ended from the top down', () => {
  expect(doubtsIn(follows([root, shop, blog, ...DISKS], end(root), end(shop), end(blog)))).toEqual([]);
});

test('nor where the deletion of another parent is ended later', () => {
  const [first, second] = [application('m1', [child('shop')]), application('m2', [child('blog')])].map(leaving);
  const top = leaving(application('root', [child('m1'), child('m2')]));
  const all = [top, first!, shop, second!, blog];
  expect(doubtsIn(follows([...all, ...DISKS], ...all.map(end)))).toEqual([]);
});

test('nor where a freeze has stopped the parent that prunes them', () => {
  const left = ['shop', 'blog'].map((name) => child(name, { requiresPruning: true }));
  const parent = application('root', left, { syncPolicy: { automated: { prune: true } } });
  const stop = patching(parent, { spec: { syncPolicy: { automated: null } } });
  expect(doubtsIn(follows([parent, shop, blog, ...DISKS], stop, end(shop), end(blog)))).toEqual([]);
  expect(doubtsIn(follows([parent, shop, blog, ...DISKS], end(shop)))).not.toEqual([]);
});

test('nor before the freeze stops the controller of ApplicationSets beside them', () => {
  const controller = make('apps/v1 Deployment argocd/argocd-applicationset-controller', { spec: { replicas: 1 } });
  const stop = patching(controller, { metadata: { annotations: { 'drctl/freeze': '{}' } }, spec: { replicas: 0 } });
  expect(doubtsIn(follows([root, shop, blog, controller, ...DISKS], stop))).toEqual([]);
});

test('a person is asked before a child goes for which its parent still waits', () => {
  expect(doubtsIn(follows([root, shop, blog, ...DISKS], end(shop)))).toContain(
    'PersistentVolumeClaim shop/posts: unknown, maybe',
  );
});
