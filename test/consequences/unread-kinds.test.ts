import { expect, it } from 'vitest';
import { ClusterView } from '../../src/consequences/cluster-view.ts';
import { consequencesIn } from '../../src/consequences/foresee.ts';
import { CONSEQUENCE_RULES } from '../../src/consequences/index.ts';
import type { Change } from '../../src/model/change.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { applying, claimed, deleting, make, NOW } from './objects.ts';

function doubts(unread: readonly string[], objects: readonly KubeObject[], change: Change): string[] {
  const things = objects.map((object) => ({ endpoint: 'cluster' as const, object }));
  const view = new ClusterView({ now: NOW, things, unread: new Set(unread) });
  const [found = []] = consequencesIn(view, [change], CONSEQUENCE_RULES);
  return found.flatMap(({ object, data }) => (data === 'unknown' ? `${object.kind} ${object.name}` : []));
}

it.each([
  [['VolumeSnapshot'], 'v1 ConfigMap shop/archive', ['VolumeSnapshot *']],
  [['VolumeSnapshot shop'], 'v1 Namespace shop', ['VolumeSnapshot *']],
  [['VolumeSnapshot blog'], 'v1 ConfigMap shop/archive', []],
  [[], 'v1 ConfigMap shop/archive', []],
])('with %j unread, the deletion of %s asks about %j', (unread, what, asked) => {
  expect(doubts(unread, [make(what)], deleting(make(what)))).toEqual(asked);
});

const tracked = { annotations: { 'argocd.argoproj.io/tracking-id': 'blog:/PersistentVolumeClaim:shop/uploads' } };
const definition = applying(make('apiextensions.k8s.io/v1 CustomResourceDefinition widgets.example.com'), true);

it.each([
  [['Application'], claimed('uploads', 'Delete', tracked), ['PersistentVolumeClaim uploads']],
  [
    ['Application'],
    [...claimed('uploads', 'Delete'), make('v1 Namespace shop', tracked)],
    ['PersistentVolumeClaim uploads'],
  ],
  [['Application'], claimed('uploads', 'Retain', tracked), []],
  [['Application'], claimed('uploads', 'Delete'), []],
  [[], claimed('uploads', 'Delete', tracked), []],
])('a new definition may let a sync prune, of which nothing can be read (%#)', (unread, objects, asked) => {
  expect(doubts(unread, objects, definition)).toEqual(asked);
});
