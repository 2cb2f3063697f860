import { expect, it } from 'vitest';
import { CONSEQUENCE_RULES, foresightOf } from '../../src/consequences/index.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { claimed, make, patching } from './objects.ts';

const foresight = foresightOf(CONSEQUENCE_RULES);
const controller = (kind: string, replicas: number, readyReplicas: number, namespace = 'argocd') =>
  make(`apps/v1 ${kind} ${namespace}/cd-argocd-application-controller`, {
    spec: { replicas },
    status: { readyReplicas },
  });

const application = make('argoproj.io/v1alpha1 Application argocd/shop', {
  spec: { destination: { server: 'https://kubernetes.default.svc', namespace: 'shop' }, syncPolicy: {} },
  status: {
    sync: { status: 'Synced' },
    resources: [{ version: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'uploads', status: 'Synced' }],
  },
});

const PRUNING: JsonObject[] = [
  { spec: { syncPolicy: { automated: { prune: true } } } },
  { operation: { sync: { prune: true } } },
];

it.each([
  ['runs', [controller('StatefulSet', 1, 1)], false],
  ['is not in the cluster', [], false],
  ['runs beside a stopped one', [controller('StatefulSet', 0, 0), controller('Deployment', 1, 1)], false],
  ['is stopped, and its pod is still there', [controller('StatefulSet', 0, 1)], true],
  ['has no ready pod', [controller('Deployment', 1, 0)], true],
])('"Synced" before a change that prunes, where the controller %s', async (_, controllers, isLost) => {
  const world = stillWorld({ objects: [application, ...claimed('uploads', 'Delete'), ...controllers] });
  for (const patch of PRUNING) {
    const [found = []] = await foresight([patching(application, patch)], world);
    expect(found.some(({ data }) => data === 'lost')).toBe(isLost);
  }
});
