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

interface Around {
  readonly more?: readonly KubeObject[];
  readonly chosen?: readonly string[];
  /** When the pod of the one member was made. */
  readonly started?: string;
}

/** The set runs one member, and member 2 has a claim that was made at that time. */
async function wrongWith(
  spec: JsonObject,
  createdAt: string,
  { more = [], chosen = [], started = BEFORE }: Around = {},
): Promise<string[]> {
  const set = {
    ...workload('StatefulSet', 1),
    spec: { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
  };
  const third = [
    claimObject({ name: 'data-db-2', uid: 'third', volumeName: 'pv-2', createdAt }),
    pvObject({ name: 'pv-2', handle: 'vol-2', claim: 'shop/data-db-2', uid: 'third', phase: 'Bound' }),
  ];
  const files = [{ ...set, spec }, ...more].map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
  const pod = readyPod('db-0');
  const objects = [claim, volume, set, { ...pod, metadata: { ...pod.metadata, creationTimestamp: started } }, ...third];
  const still = { objects, volumes: [disk('vol-0'), disk('vol-2')], files };
  const wrong = wrongIn(await look(still, ['/m'], { chosen }));
  // the look before users are let in says the same
  expect(wrongIn(await look(still, ['/m'], { chosen, onlyData: true }))).toEqual(wrong);
  return wrong;
}

it('doubts a set without replicas that runs fewer members than have got their claims back', async () => {
  expect(await wrongWith({}, AFTER)).toEqual([expect.stringContaining('scale statefulset db --replicas 3')]);
});

it('does not where the manifest or an autoscaler says how many run, or where the claim was never gone', async () => {
  expect(await wrongWith({ replicas: 1 }, AFTER)).toEqual([]);
  expect(await wrongWith({}, AFTER, { more: [autoscaler] })).toEqual([]);
  expect(await wrongWith({}, BEFORE)).toEqual([]);
});

it('doubts a set without replicas that was made again beside its old claims, and one that has no pod for a chosen claim', async () => {
  const doubt = [expect.stringContaining('has no pod for claim data-db-2')];
  expect(await wrongWith({}, BEFORE, { started: AFTER })).toEqual(doubt);
  expect(await wrongWith({ replicas: 1 }, BEFORE, { started: AFTER })).toEqual([]);
  expect(await wrongWith({ replicas: 1 }, AFTER, { chosen: ['shop/data-db-2'] })).toEqual(doubt);
});
