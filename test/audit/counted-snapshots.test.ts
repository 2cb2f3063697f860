import { describe, expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { backup, csi, disk, location, NOW, places } from './backed-up.ts';

describe('the number of snapshots', () => {
  const found = async (...objects: KubeObject[]): Promise<string> => {
    const { weaknesses } = await audit(stillWorld({ objects: [...places, location, ...objects], now: NOW }));
    return weaknesses.flatMap(({ text }) => (text.startsWith('Deleting') ? text : [])).join('\n');
  };
  const ceph = disk('shop/b', 'rbd.csi.ceph.com');

  it('does not speak for a disk where the backup has warnings', async () => {
    expect(await found(...disk('shop/a'), backup('b', ['shop'], { ...csi(1), warnings: 1 }))).toContain(
      'has 1 warning',
    );
    expect(await found(...disk('shop/a'), backup('b', ['shop'], csi(1)))).toBe('');
  });

  it('nor where other volumes fill it up, and a driver may be skipped', async () => {
    expect(await found(...disk('shop/a'), ...ceph, backup('b', ['shop'], csi(34)))).toContain('other volumes too');
    expect(await found(...disk('shop/a'), ...ceph, backup('b', ['shop'], csi(2)))).toBe('');
    expect(await found(...disk('shop/a'), backup('b', ['shop'], csi(34)))).toBe('');
  });

  it('nor for a disk of a driver that the plugin of a cloud may not know', async () => {
    const byPlugin = backup('b', ['*'], { volumeSnapshotsAttempted: 2, volumeSnapshotsCompleted: 2 });
    expect(await found(...disk('shop/a'), ...ceph, byPlugin)).toContain('may not know the driver of claim b');
    expect(await found(...disk('shop/a'), ...disk('shop/b'), byPlugin)).toBe('');
  });

  it.each([
    [{}, 1, false],
    [{ excludedResources: ['pods'] }, 1, true],
    [{}, 0, true],
  ])('counts a claim whose pod the selector takes (%o, %i replicas)', async (more, replicas, isLeftOut) => {
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'a' } }];
    const template = { metadata: { labels: { app: 'web' } }, spec: { volumes } };
    const web = make('apps/v1 Deployment shop/web', { spec: { replicas, template } });
    const selected = backup('b', ['shop'], csi(1), { labelSelector: { matchLabels: { app: 'web' } }, ...more });
    expect((await found(...disk('shop/a'), web, selected)).includes('leaves claim a out')).toBe(isLeftOut);
  });
});
