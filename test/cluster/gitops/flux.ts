import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { ClusterAccess } from '../access.ts';
import { clientOf } from '../client.ts';
import { freePorts } from '../ports.ts';
import { startProgram } from '../processes.ts';
import { announced, install, manifestsIn, namespace } from './install.ts';

const NAMESPACE = 'flux-system';

/** Flux's source-controller, kustomize-controller and helm-controller beside the cluster. */
export async function startFlux(cluster: ClusterAccess, folder: string): Promise<void> {
  const { directory, users } = cluster;
  const { aws: port } = await freePorts();
  const storage = join(directory, 'flux');
  mkdirSync(storage, { recursive: true });
  const programs = {
    'source-controller': [
      `--storage-path=${storage}`,
      `--storage-addr=127.0.0.1:${port}`,
      `--storage-adv-addr=127.0.0.1:${port}`,
    ],
    'kustomize-controller': [],
    'helm-controller': [],
  };
  const client = clientOf(cluster, 'admin');
  const workloads = Object.keys(programs).map((name) => announced('Deployment', name, NAMESPACE));
  await install(client, manifestsIn(join(folder, 'crds')), [namespace(NAMESPACE), ...workloads]);
  await client.close();
  for (const [name, args] of Object.entries(programs))
    startProgram(directory, {
      name,
      file: join(folder, name),
      args: ['--metrics-addr=0', '--health-addr=0', '--log-encoding=console', '--requeue-dependency=2s', ...args],
      env: { KUBECONFIG: users.admin.kubeconfig, RUNTIME_NAMESPACE: NAMESPACE },
    });
}

/** Flux reads no `file://` repository. This serves the repositories below `root` on loopback, by git's own `http-backend`. */
export async function serveRepositories(root: string): Promise<{ readonly url: string; close(): void }> {
  const server = createServer((request, response) => void answer(root, request, response));
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => void server.close() };
}

async function answer(root: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, search } = new URL(request.url ?? '/', 'http://loopback');
  const backend = spawn('git', ['http-backend'], {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: {
      ...process.env,
      GIT_PROJECT_ROOT: root,
      GIT_HTTP_EXPORT_ALL: '1',
      PATH_INFO: pathname,
      QUERY_STRING: search.slice(1),
      REQUEST_METHOD: request.method ?? 'GET',
      CONTENT_TYPE: request.headers['content-type'] ?? '',
    },
  });
  request.pipe(backend.stdin);
  const output = await buffer(backend.stdout);
  const end = output.indexOf('\r\n\r\n');
  const head = output.subarray(0, end).toString();
  const status = Number(/^Status: (\d+)/m.exec(head)?.[1] ?? 200);
  response.writeHead(status, { 'content-type': /^Content-Type: (.*)/m.exec(head)?.[1] ?? 'text/plain' });
  response.end(output.subarray(end + 4));
}
