import { statusConditionOf, fieldOf, listAt, textAt } from '../inventory/fields.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { WORKLOADS } from './workloads.ts';

/** The workloads of a chart are in no manifest. Only its HelmRelease says whether they were installed (fluxcd.io/flux/components/helm/helmreleases). */
export async function releaseFindings(
  namespace: string,
  releases: readonly KubeObject[],
  kube: KubeReader,
): Promise<Finding[]> {
  const own = releases.filter(
    ({ spec, metadata }) => (textAt(spec, 'targetNamespace') ?? metadata.namespace ?? namespace) === namespace,
  );
  const found = own.map(
    async ({ apiVersion, kind, metadata: { name, namespace: home = namespace } }): Promise<Finding[]> => {
      const isServed = (await kube.resource(apiVersion, kind)) !== undefined;
      const live = isServed ? await kube.get({ apiVersion, kind, name, namespace: home }) : undefined;
      const ready = statusConditionOf(live, 'Ready');
      if (live && textAt(ready, 'status') === 'True') return outdated(live, namespace, kube);
      const why = live ? `is not ready: ${textAt(ready, 'message') ?? 'Flux has not installed it'}` : 'is not there';
      const look = `kubectl describe helmrelease -n ${home} ${name}`;
      return [{ state: 'bad', text: `${kind} ${home}/${name} ${why}`, mayCome: true, look }];
    },
  );
  return (await Promise.all(found)).flat();
}

/** A release stays Ready when its objects are deleted: without drift detection Flux looks only at Helm's record (fact 74). */
async function outdated(release: KubeObject, namespace: string, kube: KubeReader): Promise<Finding[]> {
  const { name, namespace: home = namespace } = release.metadata;
  const [place, ...lists] = await Promise.all([
    kube.get({ apiVersion: 'v1', kind: 'Namespace', name: namespace }),
    ...WORKLOADS.map((kind) => kube.list('apps/v1', kind, { namespace })),
  ]);
  const there = lists.flat();
  const gone = listAt(release, 'status', 'inventory', 'entries').flatMap((entry) => {
    const [inside, own, group, kind = ''] = textAt(entry, 'id')?.split('_') ?? [];
    const isWorkload = inside === namespace && group === 'apps' && WORKLOADS.some((one) => one === kind);
    return isWorkload && !there.some((one) => one.kind === kind && one.metadata.name === own) ? [`${kind} ${own}`] : [];
  });
  // an older Flux has no inventory
  const deployed = textAt(listAt(release, 'status', 'history')[0], 'lastDeployed');
  const isOlder = Date.parse(deployed ?? '') < Date.parse(place?.metadata.creationTimestamp ?? '');
  const hasWorkload = there.some(({ metadata }) => metadata.labels?.['helm.toolkit.fluxcd.io/name'] === name);
  if (gone.length === 0 && (!isOlder || hasWorkload)) return [];
  const why =
    gone.length > 0
      ? `${gone.join(', ')} of it is not there`
      : `it was installed before namespace ${namespace} was made again, and no workload of it is there`;
  const isSuspended = fieldOf(release, 'spec', 'suspend') === true;
  // no command resumes it: nobody has looked what Flux would delete then
  const resume = isSuspended
    ? 'It is suspended. If drctl did that, answer "accept" to end this run, then run end-protection, and then drctl verify. If not, ask who did. '
    : '';
  const text = `HelmRelease ${home}/${name} says Ready, but ${why}. ${resume}Once the claims are back and their volumes have policy Retain, have Flux install it again: flux reconcile helmrelease ${name} -n ${home} --force`;
  return [{ state: gone.length > 0 ? 'bad' : 'unseen', text, ...(!isSuspended && { mayCome: true }) }];
}
