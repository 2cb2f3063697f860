import type { KubeObject } from '../ports/read-world.ts';
import { applicationOf } from './deployed.ts';
import { fieldOf, textAt } from './fields.ts';

/** The names of Applications that may track this object: by its annotation, or by one of the usual labels. */
export function marksOn(object: KubeObject): string[] {
  return [applicationOf(object) ?? [], instancesOf(object)].flat();
}

export function instancesOf(object: unknown): string[] {
  const labels = fieldOf(object, 'metadata', 'labels');
  return ['app.kubernetes.io/instance', 'argocd.argoproj.io/instance'].flatMap((key) => textAt(labels, key) ?? []);
}

/** What the marks of an Application say. One outside the namespace of Argo CD puts its own namespace first. */
export function marksOf({ metadata: { name, namespace = '' } }: KubeObject): string[] {
  return [name, `${namespace}_${name}`];
}
