import { expect, it } from 'vitest';
import { findingsOf } from './folder.ts';

const setOf = (value: string, path: string, namespace: string): string =>
  JSON.stringify({
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'ApplicationSet',
    metadata: { name: 'all', namespace: 'argocd' },
    spec: {
      generators: [{ list: { elements: [{ value }] } }],
      template: {
        metadata: { name: '{{value}}' },
        spec: {
          source: { repoURL: 'https://git.example.com/deploy.git', path },
          destination: { server: 'https://kubernetes.default.svc', namespace },
        },
      },
    },
  });

it.each([
  ['fill in other paths', 'web', '{{value}}', 'shop', 'duplicate'],
  ['fill in other namespaces', 'web', 'app', '{{value}}', 'duplicate'],
  ['fill in the same', 'db', '{{value}}', '{{value}}', 'possible'],
  ['have one path and one namespace', 'web', 'app', 'shop', 'possible'],
])('two sets of one name that nobody deploys, and that %s', async (_, value, path, namespace, certainty) => {
  const files = { 'infra/set.yaml': setOf('db', path, namespace), 'apps/set.yaml': setOf(value, path, namespace) };
  const ofSet = (await findingsOf(files)).filter((one) => one.includes('ApplicationSet'));
  expect(ofSet).toEqual([expect.stringMatching(`^${certainty} ApplicationSet argocd/all`)]);
});
