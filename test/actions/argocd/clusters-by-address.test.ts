import { expect, it } from 'vitest';
import { judgeOf } from '../../../src/actions/argocd/clusters.ts';

const INSIDE = 'https://kubernetes.default.svc';
const PROXY = 'https://proxy.example/k8s/clusters';

it.each([
  [`${INSIDE}?__uid=blog`, 'own'],
  [`${INSIDE}:443/?team=a/b`, 'own'],
  [`${INSIDE}#blog`, 'own'],
  [`${INSIDE}.cluster.local.`, 'own'],
  [`${PROXY}/a/`, 'own'],
  [`${PROXY}/a/?cluster=us`, 'unknown'],
  ['https://proxy.example:443/k8s/clusters/a', 'own'],
  ['https://10.96.0.1?__uid=2', 'unknown'],
  [`${PROXY}/b?__uid=2`, 'other'],
  ['https://proxy.example:4430/k8s/clusters/a', 'other'],
])('the cluster at %s is: %s', (server, whose) => {
  const cluster = { uid: 'u', servers: [`${PROXY}/a`], hasArgocd: true };
  expect(judgeOf([{ server: INSIDE }, { server }], [], { cluster, endpoint: 'cluster' })({ server })).toBe(whose);
});
