import { describe, expect, it } from 'vitest';
import { argocdFreeze } from '../../src/actions/argocd/freeze.ts';
import { fluxReconciliation } from '../../src/actions/flux/reconciliation.ts';
import { stopFirst } from '../../src/actions/stop-first.ts';
import type { Planned } from '../../src/model/action.ts';
import { CannotSee } from '../../src/world/trouble.ts';
import { app, controller } from './argocd/hub.ts';
import { kustomization, release } from './flux/objects.ts';
import { itemsOf, planIn } from './planning.ts';

const SUSPENDED = { state: 'suspended' };

describe('without the right to a read that could only show more deployers', () => {
  it('Argo CD is frozen, and the plan says that the step will not end', async () => {
    const still = {
      objects: [app('shop'), controller('argocd-application-controller', 'StatefulSet')],
      forbidden: ['PersistentVolumeClaim'],
    };
    const planned = await planIn(argocdFreeze, { all: true }, still);
    expect(itemsOf(planned).map(({ key }) => key)).toEqual(['Application shop']);
    expect(planned.because).toContain('then it is blocked: cannot see PersistentVolumeClaim');
  });

  it.each(['PersistentVolumeClaim', 'StatefulSet', 'Deployment', 'HelmRelease'])(
    'Flux is suspended: %s',
    async (kind) => {
      const objects = [kustomization('shop'), release('cache', 'shop', { suspend: true })];
      const planned = await planIn(fluxReconciliation, SUSPENDED, { objects, forbidden: [kind] });
      expect(itemsOf(planned).map(({ key }) => key)).toEqual(['Kustomization flux-system/shop']);
      expect(planned.because).toContain(`then it is blocked: cannot see ${kind}`);
    },
  );

  it.each([
    ['all that is known is stopped', { objects: [kustomization('shop', { suspend: true })] }],
    ['Flux is not installed', { unserved: ['Kustomization', 'HelmRelease'] }],
  ])('the step is not called done where %s', async (_, still) => {
    const planning = planIn(fluxReconciliation, SUSPENDED, { ...still, forbidden: ['Deployment'] });
    await expect(planning).rejects.toThrow('cannot see Deployment');
  });
});

it.each(['server', 'throttled', 'unreachable'] as const)(
  'a read that fails (%s) only keeps the step from ending',
  async (trouble) => {
    const error = new CannotSee('helmreleases', { trouble, reason: 'no', effect: 'not-performed', again: true });
    const look = (planned: Planned) =>
      stopFirst(
        (ifAllowed) => ifAllowed(Promise.reject(error)),
        () => planned,
      );
    expect(await look({ effect: 'changes', items: [] })).toEqual({ unseen: error.message });
    await expect(look({ effect: 'satisfied', because: '' })).rejects.toBe(error);
  },
);
