import { describe, expect, it } from 'vitest';
import { changesOf, type Files, findingsOf, manifest } from './folder.ts';

const set = (name: string): Files => ({
  'argocd/set.yaml': `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: apps, namespace: argocd}
spec:
  goTemplate: true
  generators: [{git: {repoURL: 'https://git.example.com/deploy.git', directories: [{path: 'apps/*'}]}}]
  template:
    metadata: {name: '${name}'}
    spec:
      destination: {server: 'https://kubernetes.default.svc'}
      source: {repoURL: 'https://git.example.com/deploy.git', path: '{{.path.path}}'}
      syncPolicy: {automated: {prune: true}}
`,
});
const app = (name: string, namespace = name): Files => ({
  [`apps/${name}/claim.yaml`]: manifest('v1', 'PersistentVolumeClaim', 'data', namespace),
});

describe.each([
  '{{.path.basename | lower}}',
  '{{printf "app.%s" .path.basename}}',
  '{{.path.path | trimPrefix "apps/"}}',
  '{{last .path.segments}}',
])('a set that names its Applications %s', (name) => {
  const before = { ...set(name), ...app('shop'), ...app('wiki') };

  it('deletes nothing when a folder comes that sorts first', async () => {
    expect(await changesOf(before, { ...before, ...app('blog') })).toEqual([]);
  });

  it('has one owner for each folder', async () => {
    expect(await findingsOf({ ...before, ...app('zoo', 'shop') })).toEqual([
      expect.stringContaining('duplicate PersistentVolumeClaim shop/data'),
    ]);
  });
});
