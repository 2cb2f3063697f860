import { runsProgram } from '../inventory/argocd-programs.ts';
import { numberAt } from '../inventory/fields.ts';
import { ifSeen, unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { Change } from '../model/change.ts';
import { groupOf } from '../model/object-ref.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { onlyStops } from './only-stops.ts';
import { SETTINGS } from './rules/argocd-tracking.ts';

function isArgo(apiVersion = ''): boolean {
  return groupOf(apiVersion) === 'argoproj.io';
}

/** The settings say how Argo CD knows its own objects. They lie beside its Applications. */
export async function settingsIn(
  changes: readonly Change[],
  listed: readonly KubeObject[],
  kube: KubeReader,
): Promise<KubeObject[]> {
  const written = changes.filter(({ object }) => isArgo(object.apiVersion)).flatMap(({ object }) => object.namespace ?? []); // prettier-ignore
  const all = listed.flatMap((one) => (isArgo(one.apiVersion) ? (one.metadata.namespace ?? []) : []));
  const found = [...new Set([...written, ...all])].map((namespace) =>
    unlessForbidden(kube.get({ apiVersion: 'v1', kind: 'ConfigMap', name: SETTINGS, namespace }), undefined),
  );
  return (await Promise.all(found)).filter((one) => one !== undefined);
}

/**
 * Whether these Changes write an Application while its controller is stopped, or has no ready pod. That controller lies beside the Application, or beside
 * the `settings`. One that cannot be seen counts as running: a provider may run it elsewhere.
 */
export async function isControllerDown(
  changes: readonly Change[],
  settings: readonly KubeObject[],
  kube: KubeReader,
): Promise<boolean> {
  const written = changes.filter(
    (one) => isArgo(one.object.apiVersion) && one.object.kind === 'Application' && !onlyStops(one),
  );
  if (written.length === 0) return false;
  const beside = async (places: readonly { readonly namespace?: string }[]): Promise<KubeObject[]> => {
    const lists = [...new Set(places.flatMap(({ namespace }) => namespace ?? []))].flatMap((namespace) =>
      ['StatefulSet', 'Deployment'].map((kind) => ifSeen(kube.list('apps/v1', kind, { namespace }))),
    );
    return (await Promise.all(lists)).flatMap((all = []) =>
      all.filter((one) => runsProgram(one, 'application-controller')),
    );
  };
  const own = await beside(written.map(({ object }) => object));
  const controllers = own.length > 0 ? own : await beside(settings.map(({ metadata }) => metadata));
  return controllers.length > 0 && controllers.every(isDown);
}

function isDown(controller: KubeObject): boolean {
  return numberAt(controller, 'spec', 'replicas') === 0 || (numberAt(controller, 'status', 'readyReplicas') ?? 0) === 0;
}
