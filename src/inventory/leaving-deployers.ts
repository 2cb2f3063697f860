import { deletesDeployed, isCascadeFinalizer } from '../model/cascade.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { isActing } from './acting.ts';
import { fieldOf, textAt } from './fields.ts';

/**
 * An Application, Kustomization or HelmRelease that is being deleted, and takes along what it has deployed. That includes what is brought back
 * before its controller has finished (fact 19). Flux deletes nothing of one that is suspended.
 */
export function isCascadePending(deployer: KubeObject): boolean {
  const { kind, spec, metadata } = deployer;
  const finalizers = metadata.deletionTimestamp === undefined ? [] : (metadata.finalizers ?? []);
  if (kind === 'Application') return finalizers.some(isCascadeFinalizer);
  const deletes =
    kind === 'HelmRelease' || deletesDeployed(fieldOf(spec, 'prune') === true, textAt(spec, 'deletionPolicy'));
  return finalizers.includes('finalizers.fluxcd.io') && isActing(deployer) && deletes;
}
