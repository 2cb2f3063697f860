import { expect, it } from 'vitest';
import { veleroLocation } from '../../../src/actions/velero/location.ts';
import type { Situation } from '../../../src/model/action.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { guardsOf, Hub, overriding } from '../argocd/hub.ts';
import { planIn } from '../planning.ts';

const cluster = { uid: 'east-0000-1111', servers: [], hasArgocd: false };
const first = { cluster, run: 'first' };
const second = { cluster, run: 'second', beside: 'first' };
const location: KubeObject = {
  apiVersion: 'velero.io/v1',
  kind: 'BackupStorageLocation',
  metadata: { name: 'default', namespace: 'velero', uid: 'uid-of-default' },
  spec: { accessMode: 'ReadWrite' },
};

it('a backup location stays read-only until both of two runs that go at once have let it go', async () => {
  const hub = new Hub(location);
  const carryOut = async (state: string, who: Partial<Situation>): Promise<string> => {
    const planned = await planIn(veleroLocation, { state }, { objects: hub.objects }, who);
    if (planned.effect !== 'changes') return planned.because;
    for (const change of planned.items.flatMap(({ changes }) => changes)) hub.write(change, who.run);
    return carryOut(state, who);
  };
  await carryOut('read-only', first);
  await carryOut('read-only', second);
  expect(await carryOut('as-before', second)).toContain('(run first) still needs that');
  expect(hub.find('default')['spec']).toEqual({ accessMode: 'ReadOnly' });
  await carryOut('as-before', first);
  expect(hub.find('default')['spec']).toEqual({ accessMode: 'ReadWrite' });
});

it.each(['InProgress', 'WaitingForPluginOperations', 'WaitingForPluginOperationsPartiallyFailed'])(
  'the location of a backup that is %s stays writable until a person gives that backup up, and the others do not wait',
  async (phase) => {
    const other = { ...location, metadata: { ...location.metadata, name: 'other' } };
    const metadata = { name: 'nightly', namespace: 'velero' };
    const backup = { ...location, kind: 'Backup', metadata, spec: { storageLocation: 'default' }, status: { phase } };
    const plan = (objects: KubeObject[], who = {}) => planIn(veleroLocation, { state: 'read-only' }, { objects }, who);
    expect(await plan([location, other, backup])).toMatchObject({
      items: [{ changes: [{ object: { name: 'other' } }] }],
      mind: expect.stringContaining('Velero still writes backup nightly') as string,
    });
    const blocked = await plan([location, backup]);
    expect(guardsOf(blocked)).toMatchObject([{ name: 'unfinished-backup', object: 'nightly' }]);
    expect((await plan([location, backup], overriding(blocked, 'unfinished-backup:nightly'))).effect).toBe('changes');
    expect((await plan([location, { ...backup, status: { phase: 'Completed' } }])).effect).toBe('changes');
  },
);
