import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, listAt, textAt } from './fields.ts';
import { fluxNamespacesOf } from './flux.ts';

/** The namespaces into which an Application, an ApplicationSet or a deployer of Flux says that it deploys. None for any other kind. */
export function destinationsOf(object: KubeObject): string[] {
  const { kind } = object;
  if (kind === 'Application') return textAt(object, 'spec', 'destination', 'namespace')?.split(' ') ?? [];
  if (kind === 'ApplicationSet') return destinationsOfSet(object);
  const isFlux = kind === 'Kustomization' || kind === 'HelmRelease';
  return isFlux && fieldOf(object, 'metadata') !== undefined ? fluxNamespacesOf(object) : [];
}

/** The objects in its source may name their own namespaces, whatever its destination says. */
export function mayDeployAnywhere({
  apiVersion = '',
  kind,
}: {
  readonly apiVersion?: string;
  readonly kind: string;
}): boolean {
  if (kind === 'Kustomization') return apiVersion.includes('.fluxcd.io/');
  return apiVersion.startsWith('argoproj.io/') && (kind === 'Application' || kind === 'ApplicationSet');
}

const PARAMETER = /\{\{\s*\.?(\w+)\s*\}\}/g;

/** Only a list generator has its values in the manifest (argo-cd docs: applicationset, "List Generator"). */
function destinationsOfSet(set: KubeObject): string[] {
  const place = textAt(set, 'spec', 'template', 'spec', 'destination', 'namespace');
  if (place === undefined) return [];
  const elements = listAt(set, 'spec', 'generators').flatMap((one) => listAt(one, 'list', 'elements'));
  const filled = elements.map((one) => place.replaceAll(PARAMETER, (all, key: string) => textAt(one, key) ?? all));
  return [...new Set([place, ...filled])].filter((one) => !one.includes('{{'));
}
