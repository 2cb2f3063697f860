import { expect, it } from 'vitest';
import { claimFactsOf } from '../../src/inventory/claim.ts';
import { podFactsOf } from '../../src/inventory/workloads.ts';
import { idleDatabaseFindings } from '../../src/proof/idle-members.ts';
import { make } from '../consequences/objects.ts';
import { claimObject, podObject } from '../inventory/objects.ts';

it.each([
  ['Pending', 1],
  ['Running', 0],
])('the pod of a Kafka is %s on a claim that was never gone: %s findings name the cluster id', (phase, count) => {
  const claim = 'data-0-bus-broker-0';
  const ground = { namespace: 'shop', claims: [claimFactsOf(claimObject({ name: claim }))], mounted: new Set([claim]) };
  const pods = [podFactsOf(podObject({ claim, phase }))];
  const found = idleDatabaseFindings([make('kafka.strimzi.io/v1 Kafka shop/bus')], ground, pods, undefined);
  expect(found.filter(({ text }) => text.includes('status.clusterId'))).toHaveLength(count);
});
