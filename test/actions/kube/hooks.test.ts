import { describe, expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { itemsOf, planIn } from '../planning.ts';

const HOME = '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}';

function plan(hook: string) {
  const files = [{ path: '/runbooks/m/all.yaml', text: `${HOME}\n---\n${hook}` }];
  return planIn(kubeApply, { path: '/runbooks/m', namespace: 'shop' }, { files });
}

describe('kube/apply leaves out what is for another moment', () => {
  const job = (hook: string, key = 'helm.sh/hook') =>
    `{apiVersion: batch/v1, kind: Job, metadata: {name: clean, annotations: {${key}: "${hook}"}}}`;
  it.each([
    ['pre-delete', 'helm.sh/hook', false],
    ['pre-delete, post-rollback', 'helm.sh/hook', false],
    ['test', 'helm.sh/hook', false],
    ['PostDelete', 'argocd.argoproj.io/hook', false],
    ['pre-install,pre-upgrade', 'helm.sh/hook', true],
    ['post-install,pre-delete', 'helm.sh/hook', true],
    ['Sync', 'argocd.argoproj.io/hook', true],
  ])('a Job with %s of %s: made %s', async (hook, key, made) => {
    const planned = await plan(job(hook, key));
    expect(itemsOf(planned).some((one) => one.key.includes('Job'))).toBe(made);
    expect(planned.because?.includes('Job/clean')).toBe(!made);
  });

  it.each([
    ['pre-install', false],
    ['post-install,pre-delete', false],
    ['pre-install,pre-upgrade', true],
  ])('a Job with %s that mounts a claim: made %s', async (hook, made) => {
    const spec = 'spec: {template: {spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}}}';
    const planned = await plan(job(hook).replace(/}$/, `, ${spec}}`));
    expect(itemsOf(planned).some((one) => one.key.includes('Job'))).toBe(made);
    expect(planned.mind?.includes('does not start Job/clean') ?? false).toBe(!made);
  });
});
