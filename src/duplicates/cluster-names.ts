import { isOwnCluster } from './application.ts';
import type { Owner } from './manifest.ts';

/** Argo CD takes a cluster by its `name` or by its `server`. Only its Secret says which two belong together. */
export function isNameAndAddress(one: string, other: string): boolean {
  const isName = (server: string): boolean => !isOwnCluster(server) && /^[\w.@-]+$/.test(server);
  const isAddress = (server: string): boolean => /^https?:\/\/[^{ ]+$/.test(server);
  return (isName(one) && isAddress(other)) || (isName(other) && isAddress(one));
}

/** Why two owners may deploy to one cluster, though the input calls their clusters by different names. Undefined where they do not. */
export function whyOneCluster(one: Owner, other: Owner): string | undefined {
  if (isNameAndAddress(one.server, other.server))
    return `${one.server} and ${other.server} may be one cluster: give both destinations a name, or both a server`;
  const [flux, argo] = one.tool === 'flux' ? [one, other] : [other, one];
  const isBeside = flux.tool === 'flux' && flux.home !== '' && argo.tool === 'argocd' && argo.home === '';
  return isBeside && flux.server === '' && argo.server === ''
    ? `Argo CD may run in the cluster of ${flux.home}. If it does not: --root DIR for each`
    : undefined;
}
