import { expect, it } from 'vitest';
import { missingBelow } from '../../../src/actions/argocd/parents.ts';
import { make } from '../../consequences/objects.ts';

it.each([
  [{ kind: 'HelmRelease', status: 'OutOfSync' }, ['db']],
  [{ kind: 'Kustomization', status: 'OutOfSync' }, ['db']],
  [{ kind: 'ApplicationSet', status: 'OutOfSync' }, ['db']],
  [{ kind: 'HelmRelease', status: 'Synced' }, []],
  [{ kind: 'HelmRelease', status: 'OutOfSync', requiresPruning: true }, []],
  [{ kind: 'ConfigMap', status: 'OutOfSync' }, []],
])('an Application that lists %j may make these deployers again: %j', (resource, names) => {
  const status = { resources: [{ name: 'db', ...resource }] };
  expect(missingBelow(make('argoproj.io/v1alpha1 Application argocd/releases', { status }), [])).toEqual(names);
});
