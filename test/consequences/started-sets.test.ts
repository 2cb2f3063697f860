import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application } from './application.ts';
import { after, claimed, make, patching, scaling } from './objects.ts';

const NAME = 'argocd-applicationset-controller';
const controller = make(`apps/v1 Deployment argocd/${NAME}`, {
  spec: { replicas: 0, template: { spec: { containers: [{ args: [NAME] }] } } },
});
const start = { ...scaling(controller, 0, 1), before: { spec: { replicas: 0 } } };
const IGNORES = { ignoreDifferences: [{ kind: 'StatefulSet', jsonPointers: ['/spec/replicas'] }] };

interface World {
  readonly set?: JsonObject;
  readonly template?: JsonObject;
  readonly app?: JsonObject;
  readonly annotations?: Record<string, string>;
  readonly deletionTimestamp?: string;
}

/** A set with one Application, which has the finalizer. Without a wish, the two agree. */
function world(
  { set, template, app = {}, annotations = {}, ...more }: World,
  policy: 'Delete' | 'Retain' = 'Delete',
): KubeObject[] {
  const generators = [{ list: { elements: [{ name: 'shop' }] } }];
  const spec = {
    generators,
    template: { metadata: { name: '{{name}}' }, spec: { source: { path: 'shop' }, ...template } },
    ...set,
  };
  const owner = make('argoproj.io/v1alpha1 ApplicationSet argocd/teams', { spec });
  const finalizers = ['resources-finalizer.argocd.argoproj.io'];
  const made = application({ spec: app, finalizers, owners: [owner] });
  return [
    controller,
    { ...owner, metadata: { ...owner.metadata, ...more } },
    { ...made, metadata: { ...made.metadata, annotations } },
    ...claimed('uploads', policy),
  ];
}

const dangersIn = (found: readonly string[]): string[] => found.filter((one) => /: (?:lost|unknown)/.test(one));

describe('the start of the ApplicationSet controller', () => {
  test.each<[string, World]>([
    ['its set is being deleted', { deletionTimestamp: '2026-12-17T11:00:00Z' }],
    ['its set starts syncs itself', { set: { strategy: { type: 'RollingSync' } } }],
    ['the template has another revision', { template: { source: { path: 'shop', targetRevision: 'v2' } } }],
    ['the template no longer ignores a difference', { app: IGNORES }],
    ['the template has a sync option', { template: { syncPolicy: { syncOptions: ['Replace=true'] } } }],
    [
      'somebody has told Argo CD to skip the Application',
      { annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } },
    ],
    [
      'its generator has a sync policy of its own',
      {
        set: {
          generators: [
            { list: { elements: [{ name: 'shop' }], template: { spec: { syncPolicy: { automated: {} } } } } },
          ],
        },
      },
    ],
    ['the template has a field that drctl does not know', { template: { somethingNew: true } }],
  ])('may cost a disk where %s', (_, wish) => {
    expect(dangersIn(after(world(wish), start))).toEqual([expect.stringContaining('shop/uploads')]);
    expect(dangersIn(after(world(wish, 'Retain'), start))).toEqual([]);
  });

  test('costs nothing where the set and its Application agree', () => {
    expect(after(world({ app: IGNORES, template: IGNORES }), start)).toEqual([]);
  });

  test.each([
    ['OutOfSync', 1],
    ['Synced', 0],
  ])('also follows from a sync of the Application that deploys it, if it is %s', (status, dangers) => {
    const resources = [{ group: 'apps', version: 'v1', kind: 'Deployment', namespace: 'tools', name: NAME, status }];
    const self = make('argoproj.io/v1alpha1 Application argocd/self', {
      spec: { destination: { namespace: 'tools' } },
      status: { sync: { status }, resources },
    });
    const objects = [self, ...world({ set: { generators: [] } })];
    expect(dangersIn(after(objects, patching(self, { operation: { sync: {} } })))).toHaveLength(dangers);
    // a parent gives that Application its auto-sync back
    const child = { group: 'argoproj.io', version: 'v1alpha1', kind: 'Application', namespace: 'argocd', name: 'self' };
    const root = make('argoproj.io/v1alpha1 Application argocd/root', {
      spec: { destination: { namespace: 'argocd' } },
      status: { sync: { status: 'OutOfSync' }, resources: [{ ...child, status: 'OutOfSync' }] },
    });
    expect(dangersIn(after([root, ...objects], patching(root, { operation: { sync: {} } })))).toHaveLength(dangers);
  });
});
