import { inject } from 'vitest';
import { ShippedPlace } from './shipped.ts';

type Scenario = NonNullable<Parameters<typeof ShippedPlace.open>[2]>;

/** The application of 2022, for the runbook `cluster-lost`. Neither Argo CD nor Velero is on the cluster. */
export function openLostApplication(disaster: NonNullable<Scenario['break']>, parameters: Record<string, string> = {}) {
  return ShippedPlace.open(inject('cluster'), 'argocd-deleted-stateful-app', {
    runbook: 'cluster-lost',
    parameters: {
      namespaces: '[metrics]',
      manifests: { path: 'manifests' },
      statefulSets: '{zookeeper: metrics, etcd: metrics, kafka: metrics, storage: metrics}',
      ...parameters,
    },
    install: [],
    repository: {},
    backups: [],
    application: { namespace: 'metrics', manifests: 'manifests', records: 3 },
    break: disaster,
  });
}
