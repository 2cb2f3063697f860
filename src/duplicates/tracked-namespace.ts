import { ownerOf } from './deployments.ts';
import type { Manifest } from './manifest.ts';
import { mapOf, textOf } from './spelled.ts';

/**
 * The Namespaces that Applications own without a manifest. Argo CD does not track one that it makes, unless `managedNamespaceMetadata` puts its own
 * mark on it. Then it deletes it like all others (argo-cd docs, "Sync Options", "Namespace Metadata"; issue 7875).
 */
export function trackedNamespaces(placed: readonly Manifest[]): Manifest[] {
  const written = new Set(
    placed.filter(({ kind }) => kind === 'Namespace').map(({ owner, name }) => `${owner?.label}\0${name}`),
  );
  return placed.filter(tracksNamespace).flatMap((application) => {
    const { file, root, line, ordinal } = application;
    const owner = ownerOf(application);
    const name = owner.destination;
    if (name === undefined || written.has(`${owner.label}\0${name}`)) return [];
    const type = { apiVersion: 'v1', kind: 'Namespace' };
    const made = { ...type, metadata: { ...marksOf(application), name } };
    return [{ file, root, line, ordinal, ...type, group: '', namespace: undefined, name, owner, made }];
  });
}

function tracksNamespace(one: Manifest): boolean {
  if (one.kind !== 'Application') return false;
  const { labels, annotations } = marksOf(one);
  const tracked = textOf(mapOf(annotations)['argocd.argoproj.io/tracking-id'])?.split(':')[0];
  const { 'app.kubernetes.io/instance': standard, 'argocd.argoproj.io/instance': own } = mapOf(labels);
  return [tracked, textOf(standard), textOf(own)].some((mark) => mark === one.name || mark?.endsWith(`_${one.name}`));
}

function marksOf({ deploys }: Manifest) {
  return mapOf(mapOf(mapOf(deploys?.['spec'])['syncPolicy'])['managedNamespaceMetadata']);
}
