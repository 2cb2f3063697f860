import { describe, expect, it } from 'vitest';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import { survived, survivorsOf } from '../../../src/actions/velero/survivors.ts';
import { pvFactsOf } from '../../../src/inventory/persistent-volume.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2Volume, pvObject } from '../../inventory/objects.ts';
import { stillWorld, type Still } from '../../inventory/still-world.ts';
import { blockedBecause, planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const AFTER = '2026-11-20T10:10:00.000Z';
const newer = pvObject({ name: 'pv-new', handle: 'vol-new' });
const made = (more: object = {}) => ec2Volume('vol-new', { createTime: AFTER, ...more });

async function survive(objects: readonly KubeObject[], still: Still = {}, when: object = { impactAt }) {
  const world = stillWorld({ volumes: [ec2Volume(), made()], ...still });
  return (await survivorsOf(objects.map(pvFactsOf), world, when)).map(({ name }) => name);
}

describe('what survives', () => {
  it('is what is older than the incident start, and not what was set aside since', async () => {
    expect(await survive([pvObject(), newer])).toEqual(['pv-0']);
  });

  it.each<[string, readonly KubeObject[], Still, object?]>([
    ['what was made since from a snapshot: it is restored already', [newer], { volumes: [made({ snapshotId: 's' })] }],
    ['what a claim still stands on', [pvObject({ name: 'pv-new', handle: 'vol-new', phase: 'Bound' })], {}],
    ['what was made in the moment of the incident start', [newer], { volumes: [made({ createTime: impactAt })] }],
    ['everything, where nobody said when the disaster began', [newer], {}, {}],
    ['everything, where EC2 cannot be asked', [newer], { noCloud: true }],
  ])('is also %s', async (_, objects, still, when = { impactAt }) => {
    expect(await survive(objects, still, when)).toEqual(['pv-new']);
  });

  it('is also what is no EBS volume', async () => {
    expect(await survive([pvObject({ handle: 'fs-1' })])).toEqual(['pv-0']);
  });

  it.each([[[]], [[ec2Volume('vol-0', { state: 'deleting' })]]])(
    'is not an object whose volume EC2 does not have any more (%#)',
    async (volumes) => {
      expect(await survive([pvObject()], { volumes })).toEqual([]);
    },
  );
});

it.each([
  ['Released', 'uses: pv/rebind, gate: {confirm: true}, with: {namespace: shop, claims: [files]}'],
  ['Bound', 'give this step `volumes: never`'],
] as const)('the first advice for an old volume that is %s can be pasted', (phase, advice) => {
  const old = pvFactsOf(pvObject({ claim: 'shop/files', phase }));
  const planned = survived(
    [{ ...old, isCopy: false }],
    { title: 'Volumes', columns: [], rows: [] },
    { target: 'prod' },
  );
  expect(planned.effect === 'blocked' && planned.next[0]).toContain(advice);
});

function isUnder(id: string, pvs: readonly KubeObject[]): boolean {
  return pvs.some((pv) => JSON.stringify(pv).includes(`"${id}"`));
}

describe('velero/restore with data', () => {
  const velero = (kind: string, name: string, more: object): KubeObject => ({
    apiVersion: 'velero.io/v1',
    kind,
    metadata: { name, namespace: 'velero', uid: `uid-of-${name}` },
    ...more,
  });
  const objects = [
    velero('BackupStorageLocation', 'default', { status: { phase: 'Available' } }),
    velero('Backup', 'nightly', {
      spec: { includedNamespaces: ['shop'] },
      status: {
        phase: 'Completed',
        startTimestamp: '2026-11-20T09:00:00Z',
        progress: { itemsBackedUp: 9 },
        csiVolumeSnapshotsCompleted: 1,
      },
    }),
  ];
  const input = {
    namespace: 'shop',
    volumes: 'restore-data',
    expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }],
  };
  const bound = pvObject({ name: 'pv-kafka', handle: 'vol-kafka', claim: 'shop/data-kafka-0', phase: 'Bound' });
  const volumes = [ec2Volume(), made(), ec2Volume('vol-kafka')];
  // a disk without a PersistentVolume is one of its own
  const plan = (pvs: readonly KubeObject[], given: object = {}, disks = volumes.filter(({ id }) => isUnder(id, pvs))) =>
    planIn(veleroRestore, { ...input, ...given }, { objects: [...objects, ...pvs], volumes: disks }, { impactAt });

  it('goes on beside what was set aside; with a selector also beside what others stand on', async () => {
    expect((await plan([newer])).effect).toBe('changes');
    expect((await plan([newer, bound], { selector: { app: 'zookeeper' } })).effect).toBe('changes');
  });

  it('asks where the disk of a claim is there, and its PersistentVolume is gone', async () => {
    const free = ec2Volume('vol-0', { state: 'available' });
    const planned = await plan([newer], {}, [free, made()]);
    expect(planned).toMatchObject({
      effect: 'blocked',
      guards: [{ name: 'survivor', object: 'vol-0', overridable: true }],
    });
  });

  it('is blocked by one whose claimRef somebody has taken off', async () => {
    const freed = pvObject({ claim: undefined, phase: 'Available' });
    expect(blockedBecause(await plan([freed]))).toContain('pv-0 of data-kafka-0 survives');
  });

  it('is blocked by what survives, and names that alone', async () => {
    const because = blockedBecause(await plan([newer, pvObject(), bound], { selector: { app: 'zookeeper' } }));
    expect(because).toContain('pv-0 of data-kafka-0 survives');
    expect(because).not.toMatch(/pv-new|pv-kafka/);
    expect(blockedBecause(await plan([newer, bound]))).toContain('pv-kafka of data-kafka-0 survives');
  });

  describe('beside what a failed restore has left', () => {
    const left = (backup: string, phase: string): KubeObject => {
      const one = pvObject({ name: 'pv-new', handle: 'vol-new', phase });
      const labels = { 'velero.io/backup-name': backup };
      return { ...one, metadata: { ...one.metadata, labels, creationTimestamp: AFTER } };
    };
    const copy = [made({ snapshotId: 'snap-1' })];

    it('goes on beside a claim that it has brought back, with the same backup only', async () => {
      expect((await plan([left('nightly', 'Bound')], {}, copy)).effect).toBe('changes');
      expect(blockedBecause(await plan([left('weekly', 'Bound')], {}, copy))).toContain(
        'data of backup weekly already',
      );
    });

    it('says how a volume without a claim is removed', async () => {
      expect(await plan([left('nightly', 'Available')], {}, copy)).toMatchObject({
        because: expect.stringContaining('an earlier restore has left 1 PersistentVolume') as string,
        next: [expect.stringMatching(/Retain.* && kubectl delete pv pv-new$/)],
      });
    });

    it('keeps one that was in use, and an old disk under a new object', async () => {
      expect(blockedBecause(await plan([left('nightly', 'Released')], {}, copy))).toContain('survives');
      expect(blockedBecause(await plan([left('nightly', 'Available')], {}, [ec2Volume('vol-new')]))).toContain(
        'survives',
      );
    });
  });

  it('asks EC2 only where data is to be restored', async () => {
    const still = { objects: [...objects, newer], noCloud: true };
    const planned = await planIn(veleroRestore, { ...input, volumes: 'never' }, still, { impactAt });
    expect(planned.effect).toBe('changes');
  });
});

it.each([
  [AFTER, 'made after the incident start'],
  ['2026-11-01T00:00:00Z', 'survives'],
])('of a Bound volume that was made at %s, a refusal says: %s', (createdAt, said) => {
  const facts = { ...pvFactsOf(pvObject({ phase: 'Bound' })), createdAt, isCopy: false };
  expect(
    blockedBecause(survived([facts], { title: 'Backups', columns: [], rows: [] }, { impactAt, target: 'prod' })),
  ).toContain(said);
});

it('only a person who has named a backup is told how to leave a volume that survives', () => {
  const told = (more: object) =>
    JSON.stringify(
      survived(
        [{ ...pvFactsOf(pvObject()), isCopy: false }],
        { title: '', columns: [], rows: [] },
        { impactAt, target: 'prod', ...more },
      ),
    );
  expect(told({})).not.toContain('delete pv');
  expect(told({ backup: 'nightly' })).toMatch(/Retain.* > pv-0.yaml && kubectl delete pv pv-0/);
});

it('a restored volume that has lost its claim again leads to the runbook that tells volumes apart', () => {
  const again = { ...pvFactsOf(pvObject()), createdAt: AFTER, isCopy: true };
  const planned = survived([again], { title: '', columns: [], rows: [] }, { impactAt, target: 'prod', run: 'r1' });
  expect(planned.effect === 'blocked' && planned.next.slice(0, 2)).toEqual([
    expect.stringContaining('drctl abort r1'),
    expect.stringContaining(`drctl run namespace-deleted --target prod --param namespace=shop`),
  ]);
});
