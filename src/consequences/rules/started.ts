import { isDeepStrictEqual } from 'node:util';
import { fieldOf, listAt, numberAt, textAt, textsAt } from '../../inventory/fields.ts';
import type { Change } from '../../model/change.ts';
import type { ObjectEvent } from '../rule.ts';
import { isSuspended, type Thing } from '../thing.ts';

/** A pod that names one of these waits until somebody makes it. */
export const AWAITED: ReadonlySet<string> = new Set(['ServiceAccount', 'Secret', 'ConfigMap', 'PersistentVolumeClaim']);

/** Programs of which a rule knows what they have missed, by the API group in which that is written. */
const PROGRAMS: Readonly<Record<string, string>> = {
  'argoproj.io': 'argocd',
  'velero.io': 'velero',
  'kustomize.toolkit.fluxcd.io': 'kustomize-controller',
  'helm.toolkit.fluxcd.io': 'helm-controller',
  'source.toolkit.fluxcd.io': 'source-controller',
};

/** The API groups whose objects tell what the programs in this pod template have missed. */
export function groupsOf(template: unknown): string[] {
  const text = JSON.stringify(template ?? '');
  return Object.keys(PROGRAMS).filter((group) => text.includes(PROGRAMS[group] ?? group));
}

const SCALED = new Set(['Deployment', 'StatefulSet']);
export const RUNNERS = new Set([
  ...SCALED,
  'Pod',
  'Job',
  'CronJob',
  'DaemonSet',
  'ReplicaSet',
  'ReplicationController',
]);

/** What the pods of an object of this kind are made from. A pod is its own template; what it is labelled with runs nothing. */
export function templateOf(kind: string, object: unknown): unknown {
  if (kind === 'Pod') return { spec: fieldOf(object, 'spec') };
  return fieldOf(object, 'spec', ...(kind === 'CronJob' ? ['jobTemplate', 'spec'] : []), 'template');
}

/** Whether a Change may start a program that did not run, also by making it: a controller then does all that it has missed. */
export function mayStart({ object, before, after }: Change): boolean {
  if (!RUNNERS.has(object.kind)) return false;
  if (before === null) return groupsOf(templateOf(object.kind, after)).length > 0;
  if (!SCALED.has(object.kind)) return fieldOf(after, 'spec') !== undefined;
  // one whose pods find no node runs as little as one that is scaled to nothing
  if (fieldOf(after, 'spec', 'template') !== undefined) return true;
  return fieldOf(before, 'spec', 'replicas') === 0 && fieldOf(after, 'spec', 'replicas') !== 0;
}

/** A workload or pod with claims is an application. But a provisioner may serve volumes out of a claim: its image, name or arguments say so. */
export function keepsData({ object }: Thing): boolean {
  const template = templateOf(object.kind, object);
  const hasClaims =
    listAt(object, 'spec', 'volumeClaimTemplates').length > 0 ||
    listAt(template, 'spec', 'volumes').some((volume) => fieldOf(volume, 'persistentVolumeClaim') !== undefined);
  const programs = JSON.stringify(
    listAt(template, 'spec', 'containers').map((one) => NAMING.map((field) => fieldOf(one, field))),
  );
  return hasClaims && !/provisioner|csi-driver|csi-controller/i.test(programs) && groupsOf(programs).length === 0;
}

const NAMING = ['name', 'image', 'command', 'args'];

/** It should run, and none of its pods does. */
export function isIdle(workload: ObjectEvent['was']): boolean {
  const status = fieldOf(workload?.object, 'status');
  return status !== undefined && (numberAt(status, 'readyReplicas') ?? 0) === 0;
}

/**
 * All programs of Argo CD have one image. Those that only show, tell or make Applications delete nothing that was deployed.
 * [argo-cd manifests/install.yaml]
 */
export function startsArgocd(event: ObjectEvent): boolean {
  const text = startedBy(event);
  if (/argocd-(?:application-controller|repo-server)/.test(text)) return true;
  return /argoproj\/argocd/.test(text) && !/applicationset|argocd-(?:server|dex|notifications)/.test(text);
}

/**
 * What pods run from now on that did not run before, as text to look for a program in: there were no pods, or they ran another program. By the pods
 * and not by the name of their workload, which an installer chooses.
 */
export function startedBy({ was, is }: ObjectEvent): string {
  if (!is || !isOn(is)) return '';
  const hasRun = was !== undefined && isOn(was) && !(SCALED.has(was.object.kind) && isIdle(was));
  if (hasRun && isDeepStrictEqual(programsOf(was), programsOf(is))) return '';
  return JSON.stringify(templateOf(is.object.kind, is.object) ?? '');
}

function isOn(workload: Thing): boolean {
  return (numberAt(workload.object, 'spec', 'replicas') ?? 1) > 0 && !isSuspended(workload);
}

/** Images without their version, and the words that say what runs. Of the options only those count that switch a part off. */
export function programsOf({ object }: Thing): unknown[] {
  return listAt(templateOf(object.kind, object), 'spec', 'containers').map((one) => [
    textAt(one, 'image')?.replace(/(?::[^/:@]+)?(?:@.*)?$/, ''),
    [...textsAt(one, 'command'), ...textsAt(one, 'args')].filter((word) => /^(?!-)|^--disable/.test(word)),
  ]);
}
