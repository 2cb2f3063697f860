import { expect, it } from 'vitest';
import { letsSync } from '../../src/changes/deeds.ts';
import { applying, make, patching } from '../consequences/objects.ts';

const argo = make('argoproj.io/v1alpha1 Application argocd/shop');
const flux = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/shop');

it.each([
  ['an unfreeze', true, patching(argo, { spec: { syncPolicy: { automated: {} } } })],
  ['another source', true, patching(argo, { spec: { source: { path: 'other' } } })],
  ['an operation', true, patching(argo, { operation: { sync: {} } })],
  ['a resume', true, patching(flux, { spec: { suspend: null } })],
  ['a new deployer', true, applying(flux, true)],
  ['a freeze', false, patching(argo, { spec: { syncPolicy: { automated: null } } })],
  ['a suspension', false, patching(flux, { spec: { suspend: true } })],
  ['a note', false, patching(argo, { metadata: { annotations: { note: 'x' } } })],
])('%s lets a deployer sync: %s', (_, syncs, change) => {
  expect(letsSync(change)).toBe(syncs);
});
