import { expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import { scheduleOf } from '../../src/cli/audit-schedule.ts';
import type { Identity, Target } from '../../src/model/target.ts';
import { auditCluster } from '../../src/operations/audit.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const identity: Identity = { cluster: { kubeSystemUid: 'uid-of-prod', server: 'https://prod.example.com' } };
const world = {
  ...stillWorld({
    objects: [make('v1 Namespace shop'), make('apps/v1 Deployment shop/web'), ...claimed('data', 'Delete')],
  }),
  identity: () => Promise.resolve(identity),
};
const access = { kubeconfig: '/home/ops/config', context: 'prod' };
const pinned = { ...identity, servers: [], pinnedAt: '2026-11-20T12:00:00Z' };

/** All commands that the audit of a cluster prints, one a line. */
async function printed(how: { isFileNamed?: boolean }, ...targets: Target[]): Promise<string> {
  const openWorld = () => Promise.resolve({ world, close: () => Promise.resolve() });
  const found = await auditCluster({ ...access, ...how }, { auditor: audit, openWorld, targets: { list: () => targets } }); // prettier-ignore
  return found.weaknesses.flatMap(({ check, fix }) => [check, ...fix]).join('\n');
}

it('each kubectl names the cluster that was looked at, behind pipes too', async () => {
  const text = await printed({});
  expect(text).toContain('| xargs -I{} kubectl --context prod patch pv {}');
  expect(text).not.toMatch(/kubectl (?!--context prod )/);
});

it('the check of a deletion also shows the backup that has no copy of the disk', async () => {
  const backup = make('velero.io/v1 Backup velero/nightly', {
    spec: { includedNamespaces: ['shop'], snapshotVolumes: false },
    status: { phase: 'Completed', startTimestamp: '2026-12-17T01:00:00Z' },
  });
  const objects = [make('v1 Namespace shop'), backup, ...claimed('data', 'Delete')];
  const openWorld = () => Promise.resolve({ world: { ...world, ...stillWorld({ objects }), identity: world.identity }, close: () => Promise.resolve() }); // prettier-ignore
  const { weaknesses } = await auditCluster(access, { auditor: audit, openWorld, targets: { list: () => [] } });
  expect(weaknesses.find(({ id }) => id === 'deletion shop')?.check).toBe(
    "kubectl --context prod get pv | grep ' shop/'; kubectl --context prod get backup.velero.io -n velero nightly -o yaml",
  );
});

it('and the kubeconfig, if somebody gave one', async () => {
  const text = await printed({ isFileNamed: true });
  expect(text).not.toMatch(/kubectl (?!--kubeconfig \/home\/ops\/config --context prod )/);
});

it('drctl run names the target that is this cluster, by its uid and not by its context', async () => {
  const other = { ...pinned, cluster: { ...pinned.cluster, kubeSystemUid: 'uid-of-staging' } };
  const staging: Target = { name: 'staging', class: 'staging', cluster: access, pinned: other };
  const prod: Target = { name: 'prod-eu', class: 'production', cluster: { ...access, context: 'x' }, pinned };
  expect(await printed({}, staging)).toContain('drctl run keep-volumes --target NAME ');
  expect(await printed({}, staging, prod)).toContain('drctl run keep-volumes --target prod-eu ');
});

it('the alert of --schedule names the cluster, if somebody gave its context', () => {
  expect(scheduleOf('@daily', 'drctl', 'ops', { context: 'prod' })).toContain('kubectl --context prod logs -n ops');
  expect(scheduleOf('@daily', 'drctl', 'ops')).toContain('kubectl logs -n ops');
});
