import { describe, expect, it } from 'vitest';
import { alreadyThere } from '../../../src/actions/velero/already-there.ts';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2VolumeFor, pvObject, velero } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const IMPACT = '2026-11-20T10:00:00Z';
const AFTER = '2026-11-20T10:10:00Z';

const backup = velero('Backup', 'hourly', {
  spec: { includedNamespaces: ['shop'] },
  status: {
    phase: 'Completed',
    startTimestamp: '2026-11-20T09:00:00Z',
    completionTimestamp: '2026-11-20T09:01:00Z',
    csiVolumeSnapshotsCompleted: 1,
  },
});
const location = velero('BackupStorageLocation', 'default', {
  spec: { default: true },
  status: { phase: 'Available' },
});

it('the plan says what a backup does not have, also while old volumes of other services wait', async () => {
  const made = claimObject({ name: 'zookeeper-0', uid: 'new', volumeName: 'pv-new' });
  const objects = [
    backup,
    location,
    { ...made, metadata: { ...made.metadata, creationTimestamp: AFTER } },
    pvObject({ name: 'pv-new', claim: 'shop/zookeeper-0', uid: 'new', phase: 'Bound', handle: 'vol-new' }),
    pvObject({ name: 'pv-kafka', claim: 'shop/kafka-0', handle: 'vol-kafka' }),
  ];
  const volumes = [ec2VolumeFor('vol-new', 'zookeeper-0', { createTime: AFTER }), ec2VolumeFor('vol-kafka', 'kafka-0')];
  const expected = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'zookeeper-0' }];
  const planned = await planIn(
    veleroRestore,
    { namespace: 'shop', volumes: 'restore-data', expect: expected },
    { objects, volumes },
    { impactAt: IMPACT },
  );
  expect(planned).toMatchObject({
    lost: expect.stringContaining('The last 1h of data before the incident start is lost') as string,
  });
});

describe('a backup that a person names', () => {
  const input = {
    namespace: 'shop',
    schedule: 'daily',
    expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }],
  };
  const planWith = (name: string, objects: KubeObject[]) =>
    planIn(veleroRestore, input, { objects: [location, ...objects] }, { impactAt: IMPACT, backup: name });
  const madeIn = async (): Promise<KubeObject> => {
    const planned = await planWith('hourly', [backup]);
    const after = planned.effect === 'changes' ? planned.items[0]?.changes[0]?.after : undefined;
    return after as unknown as KubeObject;
  };

  it('goes before the Schedule of the step', async () => {
    expect(await madeIn()).toMatchObject({ spec: { backupName: 'hourly' } });
  });

  it.each([
    ['of another namespace', { spec: { includedNamespaces: ['blog'] } }],
    ['of after the incident start', { status: { phase: 'Completed', startTimestamp: AFTER } }],
  ])('is refused if it is %s', async (_, other) => {
    expect(await planWith('hourly', [{ ...backup, ...other }])).toMatchObject({ effect: 'blocked' });
  });

  it('says what is wrong with it, and names the one that would do', async () => {
    const late = velero('Backup', 'late', {
      ...backup,
      metadata: { name: 'late', namespace: 'velero' },
      status: { phase: 'Completed', startTimestamp: AFTER },
    });
    const { schedule: _, ...any } = input;
    expect(
      await planIn(veleroRestore, any, { objects: [location, backup, late] }, { impactAt: IMPACT, backup: 'late' }),
    ).toMatchObject({
      because: 'backup late was asked for by name, and it was begun after the incident start',
      next: expect.arrayContaining([expect.stringContaining('--backup hourly')]) as string[],
      evidence: [{ rows: [expect.arrayContaining(['hourly']), expect.arrayContaining(['late'])] }],
    });
  });

  it.each(['Failed', 'FailedValidation', 'PartiallyFailed'])(
    'is offered after a restore that ended %s',
    async (phase) => {
      const failed = { ...(await madeIn()), status: { phase } };
      const forget = expect.stringContaining(`delete restores.velero.io ${failed.metadata.name}`) as string;
      expect(await planWith('hourly', [backup, failed])).toMatchObject({
        next: [expect.anything(), forget, expect.stringContaining('--backup NAME')],
      });
      expect(await planWith('older', [backup, failed])).toMatchObject({
        because: expect.stringContaining('is in the way') as string,
        next: [forget],
      });
    },
  );

  it('comes too late once another one was restored', async () => {
    expect(await planWith('older', [backup, await madeIn()])).toMatchObject({
      effect: 'blocked',
      because: expect.stringContaining('too late') as string,
    });
  });
});

describe('a claim that somebody has restored from one backup', () => {
  const made = claimObject({ name: 'db', uid: 'new', volumeName: 'pv-new' });
  const labels = { 'velero.io/restore-name': 'by-hand', 'velero.io/backup-name': 'newer' };
  const objects = [
    backup,
    location,
    { ...made, metadata: { ...made.metadata, creationTimestamp: AFTER, labels } },
    pvObject({ name: 'pv-new', claim: 'shop/db', uid: 'new', phase: 'Bound', handle: 'vol-new', labels }),
  ];
  const input = {
    namespace: 'shop',
    volumes: 'restore-data',
    expect: [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'db' }],
  };
  const planWith = (told: object) =>
    planIn(
      veleroRestore,
      input,
      { objects, volumes: [ec2VolumeFor('vol-new', 'db', { createTime: AFTER })] },
      { impactAt: IMPACT, ...told },
    );

  it('does not pass for another one that a person names', async () => {
    expect(await planWith({ backup: 'hourly' })).toMatchObject({
      effect: 'blocked',
      because: expect.stringContaining('newer was restored') as string,
    });
  });

  it.each(['vol-other', 'pv-other', 'snap-other'])('stops the run where a person has chosen %s for it', async (one) => {
    expect(await planWith({ choices: { 'shop/db': one } })).toMatchObject({
      effect: 'blocked',
      next: [expect.stringMatching(/--choose shop\/db=$/), expect.stringContaining('pv/rebind')],
    });
  });

  it.each(['vol-new', 'pv-new'])('may be chosen as it is, by the name %s', async (one) => {
    expect(await planWith({ choices: { 'shop/db': one } })).toMatchObject({ effect: 'satisfied' });
  });

  const both = { ...input, selector: { app: 'db' }, expect: [...input.expect, { ...input.expect[0], name: 'log' }] };
  const planBoth = (told: object) =>
    planIn(
      veleroRestore,
      both,
      { objects, volumes: [ec2VolumeFor('vol-new', 'db', { createTime: AFTER })] },
      { impactAt: IMPACT, ...told },
    );

  it('is named where the other claims would get another backup', async () => {
    expect(await planBoth({})).toMatchObject({
      effect: 'changes',
      mind: expect.stringContaining('--backup newer') as string,
    });
  });

  it('has no sibling restored for which a person has chosen a volume', async () => {
    expect(await planBoth({ choices: { 'shop/log': 'vol-other' } })).toMatchObject({
      effect: 'blocked',
      because: expect.stringContaining('would get the data of a backup') as string,
    });
  });
});

describe('a claim that was made again empty', () => {
  const made = claimObject({ name: 'db-1', uid: 'new', volumeName: 'pv-new', createdAt: AFTER });
  const empty = [made, pvObject({ name: 'pv-new', claim: 'shop/db-1', uid: 'new', phase: 'Bound', handle: 'vol-new' })];
  const healthy = [
    claimObject({ name: 'db-0', uid: 'old', volumeName: 'pv-old', createdAt: '2026-01-01T00:00:00Z' }),
    pvObject({ name: 'pv-old', claim: 'shop/db-0', uid: 'old', phase: 'Bound', handle: 'vol-old' }),
  ];
  const withoutData = { ...backup, status: { ...(backup['status'] as object), csiVolumeSnapshotsCompleted: 0 } };

  it.each([
    ['the restore can follow', [backup], 'uses: pv/set-aside'],
    ['no backup has data', [withoutData], 'has a copy of its volumes'],
    ['another member is well', [backup, ...healthy], 'pv-old of db-0 survives'],
  ])('is to be set aside only if that helps: %s', async (_, more, said) => {
    const old = more.length > 1 ? [ec2VolumeFor('vol-old', 'db-0')] : [];
    const volumes = [ec2VolumeFor('vol-new', 'db-1', { createTime: AFTER }), ...old];
    const expected = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'db-1' }];
    const input = { namespace: 'shop', volumes: 'restore-data', expect: expected };
    const world = { objects: [location, ...empty, ...more], volumes };
    expect(JSON.stringify(await planIn(veleroRestore, input, world, { impactAt: IMPACT }))).toContain(said);
  });
});

describe('before anything is stopped', () => {
  const expected = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'zookeeper-0' }];
  const older = velero('Backup', 'older', {
    spec: backup['spec'],
    status: {
      ...(backup['status'] as object),
      startTimestamp: '2026-11-20T08:00:00Z',
      completionTimestamp: '2026-11-20T08:01:00Z',
    },
  });
  const planWith = (more: KubeObject[], from?: string, told = {}) => {
    const made = claimObject({ name: 'zookeeper-0', uid: 'new', volumeName: 'pv-new' });
    const pv = pvObject({ name: 'pv-new', claim: 'shop/zookeeper-0', uid: 'new', phase: 'Bound', handle: 'vol-new' });
    const labels = from ? { 'velero.io/backup-name': from, 'velero.io/restore-name': 'by-hand' } : {};
    const objects = [
      ...[backup, older, ...more],
      { ...made, metadata: { ...made.metadata, labels, creationTimestamp: AFTER } },
      { ...pv, metadata: { ...pv.metadata, labels } },
    ];
    const volumes = [
      ec2VolumeFor('vol-new', 'zookeeper-0', { createTime: AFTER, ...(from && { snapshotId: 'snap-0' }) }),
    ];
    const given = { namespace: 'shop', volumes: 'restore-data', expect: expected };
    return planIn(veleroRestore, given, { objects, volumes }, { impactAt: IMPACT, ...told });
  };

  it('a person decides whether an older backup stays that somebody has restored', async () => {
    expect(await planWith([location], 'older')).toMatchObject({ effect: 'blocked', lasting: true });
    expect(await planWith([location], 'older', { backup: 'older' })).toMatchObject({ effect: 'satisfied' });
    expect(await planWith([location], 'hourly')).toMatchObject({ effect: 'satisfied' });
  });

  it('the plan tells of a storage location that is gone or not available', async () => {
    expect(await planWith([])).toMatchObject({ effect: 'blocked', lasting: true });
    expect((await planWith([{ ...location, status: { phase: 'Unavailable' } }])).mind).toContain('is not available');
  });
});

it('a restored claim whose disk is gone must go with its PersistentVolume', () => {
  const claim = { name: 'data', state: 'gone', backup: 'hourly', on: ['pv-0', 'vol-0'] } as const;
  expect(JSON.stringify(alreadyThere({ namespace: 'shop', expect: [] }, [claim]))).toMatch(
    /delete pvc data".*delete pv pv-0"/,
  );
});
