import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { ClusterAccess } from '../access.ts';
import { clientOf } from '../client.ts';
import { rememberProgram } from '../processes.ts';
import { applyObjects } from '../rights.ts';
import { argoProgram } from './argocd.ts';
import { announced } from './install.ts';

export const SET_CONTROLLER = 'argocd-applicationset-controller';
export const SET_CONTROLLER_PATH = `/apis/apps/v1/namespaces/argocd/deployments/${SET_CONTROLLER}`;

/**
 * Runs the real ApplicationSet controller beside the cluster, while its Deployment wants a pod.
 * So drctl stops and starts it as it does in a real installation. Returns what ends this.
 */
export async function runSetController(cluster: ClusterAccess, folder: string): Promise<() => Promise<void>> {
  const client = clientOf(cluster, 'admin');
  await applyObjects(client, [announced('Deployment', SET_CONTROLLER, 'argocd')]);
  const ports = ['metrics', 'probe', 'webhook'].map((name) => `--${name}-addr=127.0.0.1:0`);
  const { file, env } = argoProgram(cluster, folder, SET_CONTROLLER);
  const start = () => {
    const options = { env, reject: false, stdio: 'ignore', detached: true } as const;
    const started = execa(file, ['--enable-progressive-syncs', ...ports], options);
    if (started.pid !== undefined) rememberProgram(cluster.directory, SET_CONTROLLER, started.pid);
    return started;
  };
  const ended = new AbortController();
  const following = (async () => {
    let running: ReturnType<typeof start> | undefined;
    while (!ended.signal.aborted) {
      const { spec } = await client.expect<{ spec: { replicas: number } }>('GET', SET_CONTROLLER_PATH);
      if (spec.replicas > 0) running ??= start();
      else {
        running?.kill('SIGKILL');
        running = undefined;
      }
      await sleep(50);
    }
    running?.kill('SIGKILL');
  })();
  return async () => {
    ended.abort();
    await following;
    await client.close();
  };
}
