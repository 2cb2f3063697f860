import { expect, it } from 'vitest';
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
