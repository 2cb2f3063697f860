import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../../src/world/index.ts';
import { KubeConnection } from '../../src/world/kube/connection.ts';

test.each(['ca', 'certificate', 'key'])(
  'connections are kept over a new token, and not over a new %s',
  async (renewed) => {
    const dir = mkdtempSync(join(tmpdir(), 'drctl-connection-'));
    const write = (name: string, text: string): string => {
      writeFileSync(join(dir, name), text);
      return join(dir, name);
    };
    const [ca, certificate, key, tokenFile] = ['ca', 'certificate', 'key', 'token'].map((name) => write(name, 'first'));
    const config = {
      clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1', 'certificate-authority': ca } }],
      users: [{ name: 'u', user: { 'client-certificate': certificate, 'client-key': key, tokenFile } }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    };
    let now = 0;
    const clock = { ...systemClock, monotonic: () => (now += 61_000) };
    const connection = new KubeConnection({ kubeconfig: write('config', JSON.stringify(config)), context: 'x' }, clock);
    onTestFinished(() => connection.close().then(() => rmSync(dir, { recursive: true })));

    const { dispatcher } = await connection.authorize();
    write('token', 'second');
    const later = await connection.authorize();
    expect([later.headers['Authorization'], later.dispatcher === dispatcher]).toEqual(['Bearer second', true]);
    write(renewed, 'second');
    expect((await connection.authorize()).dispatcher).not.toBe(dispatcher);
  },
);
