import { expect, it } from 'vitest';
import { fullIds } from '../../src/inventory/operators/strimzi-ids.ts';
import { make } from '../consequences/objects.ts';

const pools = ['broker', 'control'].map((name) =>
  make(`kafka.strimzi.io/v1 KafkaNodePool shop/${name}`, { spec: { replicas: 3 } }),
);

it.each<[Record<string, number[]>, Record<string, number[]>]>([
  [
    { broker: [3, 5], control: [0, 1, 2] },
    { broker: [3, 4, 5], control: [0, 1, 2] },
  ],
  [
    { broker: [3, 5], control: [0, 2] },
    { broker: [3, 4, 5], control: [0, 1, 2] },
  ],
  [{ control: [0, 1, 2] }, { broker: [3, 4, 5], control: [0, 1, 2] }],
  [
    { broker: [0], control: [1] },
    { broker: [0, 2, 3], control: [1, 4, 5] },
  ],
])('pools whose claims have the ids %j get one id for each replica, and none of another pool', (had, full) => {
  expect(Object.fromEntries(fullIds(new Map(Object.entries(had)), pools))).toEqual(full);
});
