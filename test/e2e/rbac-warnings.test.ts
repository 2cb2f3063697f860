import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Place } from './program.ts';

test('target rbac --missing warns where what it prints would not help', async () => {
  const place = await Place.open();
  const config = ['--config', join(place.program.home, 'viewer.yaml')];
  const access = ['--kubeconfig', join(place.state, 'sandbox', 'kubeconfig'), '--context', 'sandbox-viewer'];
  const warningsOf = async (namespace: string, ...more: string[]): Promise<string> => {
    const file = join(place.program.home, 'up.yaml');
    const step = { id: 'up', uses: 'kube/scale', with: { kind: 'StatefulSet', namespace, name: 'db', replicas: 1 } };
    const phases = [{ id: 'one', steps: [step] }];
    writeFileSync(file, JSON.stringify({ apiVersion: 'drctl/v1', kind: 'Runbook', metadata: { name: 'up' }, phases }));
    const runbook = ['--runbook', file];
    return (await place.run(['target', 'rbac', ...runbook, '--missing', '--target', 'v', ...config, ...more])).stderr;
  };
  try {
    await place.run(['target', 'add', 'v', '--class', 'sandbox', ...access, ...config]);
    expect(await warningsOf('default')).toBe('');
    expect(await warningsOf('gone')).toContain('namespace gone does not exist');
    expect(await warningsOf('default', '--user', 'anna')).toContain('checks YOUR rights, not those of anna');
  } finally {
    await place.close();
  }
});
