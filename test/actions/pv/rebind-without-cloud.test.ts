import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { Situation } from '../../../src/model/action.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

const CLAIM = '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop}, spec: {}}';
const OLD =
  '{apiVersion: v1, kind: PersistentVolume, metadata: {name: old}, spec: {csi: {driver: x.example, volumeHandle: h1}}}';

/** The application was deployed at once on a new cluster, and a provisioner has given its claim a volume. */
function plan(texts: readonly string[], choices = {}, overrides: Situation['overrides'] = [], more: KubeObject[] = []) {
  const made = pvObject({
    name: 'pvc-u1',
    claim: 'shop/data',
    uid: 'u1',
    driver: 'x.example',
    handle: 'h2',
    phase: 'Bound',
    zone: undefined,
  });
  const pv: KubeObject = { ...made, metadata: { ...made.metadata, creationTimestamp: '2026-11-20T11:00:00Z' } };
  const objects = [namespaceObject(), nodeObject(), pv, claimObject({ name: 'data', uid: 'u1', volumeName: 'pvc-u1' })];
  const files = texts.map((text, at) => ({ path: `/runbooks/m/${at}.yaml`, text }));
  const situation = { impactAt: '2026-11-20T10:00:00Z', choices, overrides };
  return planIn(
    pvRebind,
    { namespace: 'shop', manifests: 'm' },
    { objects: [...objects, ...more], files, noCloud: true },
    situation,
  );
}

it('asks before users write to a new volume, where the manifests have an old one that is for no claim', async () => {
  expect(blockedBecause(await plan([CLAIM, OLD]))).toMatch(/--choose shop\/data=old[^]*--choose shop\/data=pvc-u1/);
  expect((await plan([CLAIM, OLD], { 'shop/data': 'pvc-u1' })).effect).not.toBe('blocked');
});

it('asks also where no other volume is known, and tells where a copy may be', async () => {
  expect(blockedBecause(await plan([CLAIM]))).toMatch(
    /may be empty\. drctl has found no older volume[^]*--choose shop\/data=pvc-u1[^]*velero backup get/,
  );
});

it.each([[[CLAIM]], [[CLAIM, OLD]]])(
  'goes on once a person has given up what the claim had, and says so',
  async (texts) => {
    const asked = await plan(texts);
    const [guard] = asked.effect === 'blocked' ? (asked.guards ?? []) : [];
    expect(guard).toMatchObject({ name: 'no-volume', object: 'shop/data', overridable: true });
    const overrides = guard ? [{ guard: 'no-volume:shop/data', evidence: guard.evidence }] : [];
    expect(await plan(texts, {}, overrides)).toMatchObject({
      effect: 'satisfied',
      lost: expect.stringContaining('What claim shop/data had is given up') as unknown,
    });
  },
);

it.each([
  ['pv-gone', /manifest of claim shop\/data has volumeName pv-gone, and its data is on pv-0/],
  ['pv-0', /^$/],
])('the manifest of a claim names the volume %s, and its data is on pv-0', async (volumeName, text) => {
  const files = [{ path: '/runbooks/m/a.yaml', text: CLAIM.replace('spec: {}', `spec: {volumeName: ${volumeName}}`) }];
  const objects = [
    namespaceObject(),
    nodeObject(),
    pvObject({ claim: 'shop/data', driver: 'x.example', handle: 'h1', zone: undefined }),
  ];
  const planned = await planIn(
    pvRebind,
    { namespace: 'shop', manifests: 'm' },
    { objects, files, noCloud: true },
    { choices: { 'shop/data': 'pv-0' } },
  );
  expect([planned.effect, planned.mind ?? '']).toEqual(['changes', expect.stringMatching(text)]);
});

const MARCH = '2026-03-01T10:00:00Z';

function volumeOf(name: string, claim: string, handle: string, creationTimestamp: string): KubeObject {
  const made = pvObject({ name, claim, driver: 'x.example', handle, zone: undefined });
  return { ...made, metadata: { ...made.metadata, creationTimestamp } };
}

it('offers the volume of an earlier name beside the new one, with the date of its dump', async () => {
  const [dump, madeAgain] = [MARCH, '2026-11-20T11:30:00Z'].map((at) => volumeOf('notes', 'shop/notes', 'h1', at));
  expect(blockedBecause(await plan([CLAIM, JSON.stringify(dump)], {}, [], [madeAgain as KubeObject]))).toMatch(
    /called notes before, whose volume is there \(made 2026-03-01.*--choose shop\/data=notes/,
  );
});

it('does not give a volume the date of a dump that is of other storage', async () => {
  const dump = JSON.stringify(volumeOf('notes', 'shop/notes', 'h1', MARCH));
  const other = volumeOf('notes', 'shop/notes', 'h3', '2026-11-20T11:30:00Z');
  expect(blockedBecause(await plan([CLAIM, dump], {}, [], [other]))).toContain('(made 2026-11-20T11:30Z');
});

it('does not call a volume new that somebody has made again from its dump', async () => {
  const said = blockedBecause(await plan([CLAIM, JSON.stringify(volumeOf('pvc-u1', 'shop/data', 'h2', MARCH))]));
  expect(said).toContain(`The manifests have that volume from ${MARCH}`);
  expect(said).toContain('velero backup get');
  expect(said).not.toMatch(/NEW|may be empty/);
});
