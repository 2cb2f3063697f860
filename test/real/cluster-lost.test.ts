import { afterAll, expect, test } from 'vitest';
import { assertCode } from '../e2e/program.ts';
import { approveAll } from './world/approving.ts';
import { parametersOf } from './world/place.ts';
import { volumesOf } from './world/playground.ts';
import { openLostApplication } from './world/lost-application.ts';

const place = await openLostApplication([{ loseObjects: 'metrics' }]);
afterAll(() => place.close());

test('cluster-lost puts all eleven claims of the application of 2022 on their old disks, with the printed rights', async () => {
  const { real } = place;
  const broken = await place.break();
  expect(broken.before).toHaveLength(11);
  expect(await volumesOf(real.csi.api, real.namespace)).toEqual([]);
  await real.csi.cloud.tag(real.csi.cloud.ids, { KubernetesCluster: 'old' });
  // one disk is still on a machine of the old cluster
  const [disk = ''] = real.csi.cloud.ids;
  const machine = await real.csi.cloud.strand(disk);
  const operator = await place.hire(broken);
  try {
    const given = [
      'cluster-lost',
      '--target',
      operator.name,
      '--lost-cluster',
      'old',
      '--json',
      ...parametersOf(broken),
    ];
    assertCode(await approveAll(real, ['run', ...given], { answer: place.answer }), 0);
    expect(real.playground.differences(broken.before, await real.playground.state(real.namespace))).toEqual([]);
    expect((await real.csi.cloud.describe(disk))?.attachments.map(({ instance }) => instance)).not.toContain(machine);
    expect(real.csi.cloud.deleted).toEqual([]);
  } finally {
    await operator.remove();
  }
}, 600_000);
