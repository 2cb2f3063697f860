import { expect, it } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimObject, pvObject } from '../inventory/objects.ts';
import { AFTER, BEFORE, claim, disk, look, readyPod, volume, workload, wrongIn } from './shop.ts';

const autoscaler = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'db' },
  spec: { scaleTargetRef: { kind: 'StatefulSet', name: 'db' } },
};

/** The set runs one member, and member 2 has a claim that was made at that time. */
async function wrongWith(spec: JsonObject, createdAt: string, ...more: KubeObject[]): Promise<string[]> {
  const set = {
    ...workload('StatefulSet', 1),
    spec: { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
  };
  const third = [
    claimObject({ name: 'data-db-2', uid: 'third', volumeName: 'pv-2', createdAt }),
    pvObject({ name: 'pv-2', handle: 'vol-2', claim: 'shop/data-db-2', uid: 'third', phase: 'Bound' }),
  ];
  const files = [{ ...set, spec }, ...more].map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
  const objects = [claim, volume, set, readyPod('db-0'), ...third];
  const still = { objects, volumes: [disk('vol-0'), disk('vol-2')], files };
  const wrong = wrongIn(await look(still, ['/m']));
  // the look before users are let in says the same
  expect(wrongIn(await look(still, ['/m'], { onlyData: true }))).toEqual(wrong);
  return wrong;
}

it('doubts a set without replicas that runs fewer members than have got their claims back', async () => {
  expect(await wrongWith({}, AFTER)).toEqual([expect.stringContaining('scale statefulset db --replicas 3')]);
});

it('does not where the manifest or an autoscaler says how many run, or where the claim was never gone', async () => {
  expect(await wrongWith({ replicas: 1 }, AFTER)).toEqual([]);
  expect(await wrongWith({}, AFTER, autoscaler)).toEqual([]);
  expect(await wrongWith({}, BEFORE)).toEqual([]);
});
