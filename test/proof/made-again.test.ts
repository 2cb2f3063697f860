import { expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { AFTER, claim, look, volume, wrongIn } from './shop.ts';

const withMetadata = (one: KubeObject, more: object): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, ...more },
});
const waited = withMetadata(claim, { annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes' } });
const objects = [waited, withMetadata(volume, { creationTimestamp: AFTER })];

it.each([
  ['its disk', JSON.stringify(volume), []],
  ['another disk', JSON.stringify(volume).replace('"vol-0"', '"vol-1"'), [expect.stringContaining('--choose')]],
])(
  'a claim has waited until its PersistentVolume was made again, and the manifests name %s',
  async (_, text, wrong) => {
    const found = await look({ objects, noCloud: true, files: [{ path: '/m/pv.yaml', text }] }, ['/m']);
    expect(wrongIn(found)).toEqual(wrong);
  },
);
