import { expect, it } from 'vitest';
import { chooseBackup } from '../../../src/actions/velero/choose-backup.ts';
import { backupFactsOf } from '../../../src/actions/velero/survey.ts';
import { copiedFiles } from '../../../src/inventory/file-backups.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { make } from '../../consequences/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';

const backup = (name: string, hour: string, status: JsonObject = {}, spec: JsonObject = {}) =>
  backupFactsOf(
    make(`velero.io/v1 Backup velero/${name}`, {
      spec,
      status: { phase: 'Completed', startTimestamp: `2026-11-20T${hour}:00:00Z`, ...status },
    }),
  );

const files = (of: string, namespace: string, phase = 'Completed') =>
  make(`velero.io/v1 PodVolumeBackup velero/${of}-${namespace}`, {
    labels: { 'velero.io/backup-name': of },
    annotations: { 'velero.io/pvc-name': 'data-db-0' },
    spec: { pod: { namespace } },
    status: { phase },
  });

async function choose(backups: ReturnType<typeof backup>[], ...objects: ReturnType<typeof files>[]) {
  const copied = await copiedFiles('blog', stillWorld({ objects }).kube('cluster'));
  const wanted = {
    namespace: 'blog',
    impactAt: '2026-11-20T10:00:00Z',
    volumes: 'restore-data',
    files: copied,
  } as const;
  const chosen = chooseBackup(backups, wanted, 0);
  return [chosen.backup?.name, ...chosen.guards.map(({ guard }) => guard.name)];
}

it('a backup has data where a pod asked for a copy of its files, and that copy is whole', async () => {
  expect(await choose([backup('new', '09')], files('new', 'blog'))).toEqual(['new']);
  expect(await choose([backup('new', '09')], files('new', 'blog', 'Failed'))).toEqual([undefined, 'no-volumes']);
  expect(await choose([backup('new', '09')], files('new', 'shop'))).toEqual([undefined, 'no-volumes']);
});

it.each([
  ['counts a snapshot of another namespace', backup('new', '09', { volumeSnapshotsCompleted: 1 })],
  ['was to copy files, and has none', backup('new', '09', {}, { defaultVolumesToFsBackup: true })],
])('a backup that %s is asked about where an earlier one has the claim', async (_, newest) => {
  expect(await choose([newest, backup('old', '08')], files('old', 'blog'))).toEqual(['new', 'no-copy-seen']);
});

it.each([
  [['db'], ['no-copy-seen']],
  [['repo'], []],
])('a backup that lacks the files of claim db, where %j must come back, gives %j', (claims, names) => {
  const copied = new Map([
    ['new', new Set(['repo'])],
    ['old', new Set(['repo', 'db'])],
  ]);
  const wanted = {
    namespace: 'blog',
    impactAt: '2026-11-20T10:00:00Z',
    volumes: 'restore-data',
    files: copied,
    claims,
  } as const;
  const { guards } = chooseBackup([backup('new', '09'), backup('old', '08')], wanted, 0);
  expect(guards.map(({ guard }) => guard.name)).toEqual(names);
});
