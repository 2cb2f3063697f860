import { expect, it } from 'vitest';
import { make } from '../consequences/objects.ts';
import { look, WELL, wrongIn } from './shop.ts';

it.each([
  ['zfs.openebs.io/v1 ZFSVolume openebs/pv-0', []],
  ['apps/v1 Deployment openebs/driver', ['bad: Deployment openebs/driver is in the manifests, and is not there']],
])('of another namespace, the manifests have only %s', async (what, wrong) => {
  const files = [{ path: '/m/driver.yaml', text: JSON.stringify(make(what)) }];
  expect(wrongIn(await look({ ...WELL, files }, ['/m']))).toEqual(wrong);
});
