import { listAt, textAt } from '../inventory/fields.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';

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
      const ready = listAt(live, 'status', 'conditions').find((one) => textAt(one, 'type') === 'Ready');
      if (textAt(ready, 'status') === 'True') return [];
      const why = live ? `is not ready: ${textAt(ready, 'message') ?? 'Flux has not installed it'}` : 'is not there';
      const look = `kubectl describe helmrelease -n ${home} ${name}`;
      return [{ state: 'bad', text: `${kind} ${home}/${name} ${why}`, mayCome: true, look }];
    },
  );
  return (await Promise.all(found)).flat();
}
