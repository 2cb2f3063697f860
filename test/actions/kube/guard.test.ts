import { expect, it } from 'vitest';
import { POLICY } from '../../../src/actions/kube/guard-policy.ts';
import { kubeGuard } from '../../../src/actions/kube/guard.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimed, make } from '../../consequences/objects.ts';
import { blockedBecause, itemsOf, planIn } from '../planning.ts';

const input = { namespace: 'shop' };
const places = ['shop', 'argocd', 'other'].map((name) => make(`v1 Namespace ${name}`));
const application = (name: string, owners: readonly KubeObject[] = [], namespace = 'shop') =>
  make(`argoproj.io/v1alpha1 Application argocd/${name}`, {
    owners,
    spec: { destination: { server: 'https://kubernetes.default.svc', namespace } },
  });
const applications = make('argoproj.io/v1alpha1 ApplicationSet argocd/all');
const kafka = make('kafka.strimzi.io/v1 Kafka shop/bus');

it('keeps what one commit can delete, and the namespace of the Applications that would take it along', async () => {
  const objects = [
    ...places,
    ...claimed('data', 'Delete'),
    ...claimed('volsync-data-src', 'Delete', {
      owners: [make('volsync.backube/v1alpha1 ReplicationSource shop/data')],
    }),
    make('apps/v1 StatefulSet shop/db'),
    make('apps/v1 StatefulSet shop/bus', { owners: [kafka] }),
    application('shop'),
    application('written', [applications]),
    application('elsewhere', [], 'other'),
  ];
  const keys = itemsOf(await planIn(kubeGuard, input, { objects })).map(({ key }) => key);
  expect(keys.filter((key) => !key.startsWith('ValidatingAdmissionPolicy'))).toEqual([
    'Namespace shop',
    'PersistentVolumeClaim data',
    'StatefulSet db',
    'Application shop',
    'Namespace argocd',
  ]);
});

it('says which Applications it leaves out, because an ApplicationSet writes them', async () => {
  const guarded = make('v1 Namespace shop', { labels: { 'drctl/guarded': 'true' } });
  const objects = [guarded, ...POLICY, application('written', [applications])];
  expect(await planIn(kubeGuard, input, { objects })).toMatchObject({
    effect: 'satisfied',
    mind: expect.stringMatching(/does not refuse.*: written\. Put the label drctl\/guarded/),
  });
});

it('is blocked for good by a namespace that is not there, though its Applications are', async () => {
  const planned = await planIn(
    kubeGuard,
    { namespace: 'shpo' },
    { objects: [...places, application('x', [], 'shpo')] },
  );
  expect(blockedBecause(planned)).toContain('there is no namespace shpo');
  expect(planned).toMatchObject({ lasting: true });
});

it('has a StatefulSet keep its claims first: an owner that is gone would have them deleted with the guard', async () => {
  const deletes = { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Retain' } };
  const objects = [
    ...places,
    make('apps/v1 StatefulSet shop/db', { spec: deletes }),
    make('apps/v1 StatefulSet shop/web'),
  ];
  const [first, ...others] = itemsOf(await planIn(kubeGuard, input, { objects }));
  expect(first?.changes[0]?.after).toEqual({
    spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } },
  });
  expect(others.filter(({ key }) => key.startsWith('claims of'))).toEqual([]);
});

it.each([
  [{ kind: 'Deployment', namespace: 'shop', name: 'web' }, true],
  [{ kind: 'Namespace', name: 'shop' }, true],
  [{ kind: 'Deployment', namespace: 'other', name: 'shop' }, false],
])('an Application with another destination that lists %o is guarded: %s', async (resource, isGuarded) => {
  const platform = { ...application('platform', [], 'default'), status: { resources: [resource] } };
  const keys = itemsOf(await planIn(kubeGuard, input, { objects: [...places, platform] })).map(({ key }) => key);
  expect(keys.includes('Application platform')).toBe(isGuarded);
});

it('does not say that it keeps a claim which is being deleted already', async () => {
  const labels = { 'drctl/guarded': 'true' };
  const claim = make('v1 PersistentVolumeClaim shop/data', { labels });
  const leaving = { ...claim, metadata: { ...claim.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } };
  const objects = [make('v1 Namespace shop', { labels }), ...POLICY, leaving];
  expect(blockedBecause(await planIn(kubeGuard, input, { objects }))).toContain('PersistentVolumeClaim data');
});

it('knows an Application that calls this cluster by a name from its mark, and names one that has left none', async () => {
  const named = (name: string) =>
    make(`argoproj.io/v1alpha1 Application argocd/${name}`, { spec: { destination: { name, namespace: 'shop' } } });
  const annotations = { 'argocd.argoproj.io/tracking-id': 'eu:/PersistentVolumeClaim:shop/data' };
  const objects = [...places, ...claimed('data', 'Delete', { annotations }), named('eu'), named('us')];
  const keys = itemsOf(await planIn(kubeGuard, input, { objects })).map(({ key }) => key);
  expect(keys.filter((key) => key.startsWith('Application'))).toEqual(['Application eu']);
  const guarded = [make('v1 Namespace shop', { labels: { 'drctl/guarded': 'true' } }), ...POLICY, named('us')];
  expect(await planIn(kubeGuard, input, { objects: guarded })).toMatchObject({
    mind: expect.stringMatching(/^Not guarded: 1 Application .*\(us\)/),
  });
});

it('says that the resource of an operator stays open to deletion', async () => {
  const labels = { 'drctl/guarded': 'true' };
  const claim = make('v1 PersistentVolumeClaim shop/bus-0', { labels, owners: [kafka] });
  const objects = [make('v1 Namespace shop', { labels }), ...POLICY, claim];
  expect(await planIn(kubeGuard, input, { objects })).toMatchObject({
    mind: expect.stringContaining('Not guarded: Kafka bus.'),
  });
});
