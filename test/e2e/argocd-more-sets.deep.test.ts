import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { assertCode, Place } from './program.ts';

const NAME = 'argocd-deleted-stateful-app';

const AUDIT = `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: audit, namespace: metrics }
spec:
  serviceName: audit
  replicas: 1
  selector: { matchLabels: { app: audit } }
  template:
    metadata: { labels: { app: audit } }
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{ name: audit, image: 'sandbox/ledger:1', volumeMounts: [{ name: data, mountPath: /data }] }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], storageClassName: gp3, resources: { requests: { storage: 1Gi } } }
`;

test('an application with one more StatefulSet, and one more member of storage, gets all of its old disks', async () => {
  const scenarios = mkdtempSync(join(tmpdir(), 'drctl-scenarios-'));
  onTestFinished(() => rmSync(scenarios, { recursive: true, force: true }));
  cpSync(new URL('../../runbooks/scenarios', import.meta.url), scenarios, { recursive: true });
  const storage = join(scenarios, NAME, 'manifests', '30-storage.yaml');
  writeFileSync(storage, readFileSync(storage, 'utf8').replace('replicas: 2', 'replicas: 3'));
  writeFileSync(join(scenarios, NAME, 'manifests', '60-audit.yaml'), AUDIT);
  const place = await Place.open(join(scenarios, NAME, 'scenario.yaml'));
  onTestFinished(() => place.close());
  const disksOf = async () =>
    (await place.control.call('state')).claims
      .filter(({ claim }) => /data-(?:audit-0|storage-2)$/.test(claim))
      .map(({ volumeId }) => volumeId);
  const empty = await disksOf();

  assertCode(await place.run(['run', NAME, '--target', 'sandbox', '--json', '--yes'], { timeout: 240_000 }), 0);
  const old = await disksOf();
  expect([empty.length, old.length, new Set([...empty, ...old]).size]).toEqual([2, 2, 4]);
}, 400_000);
