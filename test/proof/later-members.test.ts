import { expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claimObject, pvObject } from '../inventory/objects.ts';
import { AFTER, BEFORE, disk, look, pod, readyPod, workload, wrongIn } from './shop.ts';

const LATER = '2026-09-01T00:00:00Z';

const madeAt = (object: KubeObject, creationTimestamp: string): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, creationTimestamp },
});

/** By the name of a member: when its disk was made. */
function world(members: Readonly<Record<string, string>>, pods: readonly KubeObject[], labels = {}) {
  const objects = Object.entries(members).flatMap(([name, made]) => {
    const claim = claimObject({ name: `data-${name}`, uid: name, volumeName: `pv-${name}` });
    const pv = pvObject({
      name: `pv-${name}`,
      handle: `vol-${name}`,
      claim: `shop/data-${name}`,
      uid: name,
      phase: 'Bound',
    });
    return [{ ...claim, metadata: { ...claim.metadata, ...(made === LATER && { labels }) } }, madeAt(pv, made)];
  });
  const volumes = Object.entries(members).map(([name, createTime]) => disk(`vol-${name}`, { createTime }));
  return { objects: [...objects, ...pods], volumes };
}

const FAILED_OVER = { 'pg-1-0': BEFORE, 'pg-4-0': LATER };
const started = (name: string) => madeAt(readyPod(name), AFTER);

it.each([
  ['a new pod runs on the first member, and none on a later one', world(FAILED_OVER, [started('pg-1-0')]), 1],
  ['the pod runs on the later member', world(FAILED_OVER, [started('pg-4-0')]), 0],
  ['the pod ran before the disaster', world(FAILED_OVER, [madeAt(readyPod('pg-1-0'), BEFORE)]), 0],
  ['both disks are of one time', world({ 'pg-1-0': BEFORE, 'pg-2-0': BEFORE }, [started('pg-1-0')]), 0],
  ['the later claim is of another program', world({ 'pg-1-0': BEFORE, 'mq-4-0': LATER }, [started('pg-1-0')]), 0],
  ['a person has left the later one out', world(FAILED_OVER, [started('pg-1-0')], { 'drctl/left-out': 'true' }), 0],
])('under an unknown operator, %s', async (_, still, doubts) => {
  expect(wrongIn(await look(still)).filter((one) => one.includes('which came later'))).toHaveLength(doubts);
});

it.each([
  ['asks for that member', 3, readyPod('db-0'), 0],
  ['waits for a member that is not ready', 1, { ...readyPod('db-0'), status: pod({})['status'] }, 0],
  ['has too few members', 1, readyPod('db-0'), 1],
])('a chosen claim has no pod, and its set %s: %#', async (_, replicas, first, advice) => {
  const set = workload('StatefulSet', replicas, 1);
  const files = [{ path: '/m/db.json', text: JSON.stringify(set) }];
  const still = { ...world({ 'db-0': BEFORE, 'db-1': LATER }, [madeAt(first, AFTER), set]), files };
  const found = wrongIn(await look(still, ['/m'], { chosen: ['shop/data-db-1'] }));
  expect(found.filter((one) => one.includes('scale statefulset db --replicas 2'))).toHaveLength(advice);
  expect(found.filter((one) => one.includes('which came later'))).toEqual([]);
  expect(found).not.toEqual([]);
});
