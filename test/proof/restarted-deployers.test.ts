import { expect, it } from 'vitest';
import { HOLD_NOTES } from '../../src/model/hold-mark.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { restartedFindings } from '../../src/proof/restarted-deployers.ts';
import { make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const ON = { automated: { prune: true } };
const application = (syncPolicy: JsonObject, namespace = 'shop', note: string = HOLD_NOTES.freeze) =>
  make('argoproj.io/v1alpha1 Application argocd/shop', {
    annotations: { [note]: '{}' },
    spec: { syncPolicy, destination: { namespace } },
  });
const release = (suspend: boolean) =>
  make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/app', {
    annotations: { [HOLD_NOTES.field]: '{}' },
    spec: { suspend },
  });

it.each<[string, KubeObject, number]>([
  ['an Application that syncs again', application(ON), 1],
  ['one that is still frozen', application({}), 0],
  ['one of another namespace', application(ON, 'blog'), 0],
  ['one that drctl has not stopped', application(ON, 'shop', 'other'), 0],
  ['a HelmRelease that was resumed', release(false), 1],
  ['one that is still suspended', release(true), 0],
])('%s', async (_, deployer, count) => {
  expect(await restartedFindings(['shop'], stillWorld({ objects: [deployer] }).kube('cluster'))).toHaveLength(count);
});
