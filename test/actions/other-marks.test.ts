import { expect, it } from 'vitest';
import { otherMarkOf } from '../../src/actions/elsewhere.ts';
import { make } from '../consequences/objects.ts';

it.each([
  ['default-shop', undefined, 'Fleet bundle default-shop'],
  ['default-shop', 'fleet.cattle.io/v1alpha1, Kind=BundleDeployment', 'Fleet bundle default-shop'],
  ['', 'k3s.cattle.io/v1, Kind=Addon', undefined],
  ['svccontroller', '/v1, Kind=Service', undefined],
  ['', undefined, undefined],
])('an object of the set "%s", with the owner %s, was deployed by %s', (id, owner, mark) => {
  const annotations = {
    'objectset.rio.cattle.io/id': id,
    ...(owner && { 'objectset.rio.cattle.io/owner-gvk': owner }),
  };
  expect(otherMarkOf(make('apps/v1 Deployment kube-system/coredns', { annotations }))).toBe(mark);
});
