import { expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { pvObject } from '../inventory/objects.ts';
import { AFTER, BEFORE, claim, look, readyPod } from './shop.ts';

function volume(name: string, handle: string, creationTimestamp: string) {
  const pv = pvObject({ name, handle, claim: 'shop/data-db-0', uid: 'new', phase: 'Bound', driver: 'efs.csi.aws.com' });
  return { ...pv, metadata: { ...pv.metadata, creationTimestamp } };
}

it.each([
  ['the same one', ['fs-2'], /on their old volumes; drctl knows 1 disk only by name/],
  ['another one', ['fs-1'], /unknown age.*may not have the data of \S+fs-1/],
  ['none', [], /unknown age, which a person has chosen$/],
])('without a cloud a chosen volume is old only if a dump shows that: the dump has %s', async (_, handles, text) => {
  const items = [claim, ...handles.map((handle) => volume('dumped', handle, BEFORE))];
  const files = [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items }) }];
  const objects = [claim, volume('pv-0', 'fs-2', AFTER), readyPod('db-0')];
  const findings = await look({ objects, files, noCloud: true }, ['/m'], { chosen: ['shop/data-db-0'] });
  expect(findings.find((one) => one.text.includes('are Bound'))?.text).toMatch(text);
});

it.each([
  ['z', true],
  ['y', false],
])(
  'a dump with the in-tree plug-in in zone %s, and a volume of its CSI driver in zone z, are on one disk: %s',
  async (zone, isSame) => {
    const matchExpressions = [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: [zone] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    const on = (name: string, source: object, at: string) => {
      const pv: KubeObject = volume(name, 'x', at);
      return { ...pv, spec: { ...(pv['spec'] as object), csi: undefined, ...source } };
    };
    const items = [claim, on('dumped', { gcePersistentDisk: { pdName: 'a' }, nodeAffinity }, BEFORE)];
    const files = [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items }) }];
    const csi = { driver: 'pd.csi.storage.gke.io', volumeHandle: 'projects/p/zones/z/disks/a' };
    const objects = [claim, on('pv-0', { csi }, AFTER), readyPod('db-0')];
    const found = await look({ objects, files, noCloud: true }, ['/m'], { chosen: ['shop/data-db-0'] });
    const text = JSON.stringify(found);
    expect([text.includes('on their old volumes'), text.includes('may not have the data')]).toEqual([isSame, !isSame]);
  },
);
