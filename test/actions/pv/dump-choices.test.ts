import { expect, it } from 'vitest';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { toSave } from '../../../src/inventory/saved-volumes.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2Volume, namespaceObject, nodeObject, pvObject, type PvOptions } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const [JUST_BEFORE, OLDER, NEWER] = ['2026-11-20T09:55:00Z', '2026-10-01T00:00:00Z', '2026-11-10T00:00:00Z'];
const LONGHORN = { driver: 'driver.longhorn.io', handle: 'a' };

function dumpOf(creationTimestamp: string, more: PvOptions = {}): KubeObject {
  const dump = pvObject({ ...LONGHORN, name: 'pv-b', handle: 'b', phase: 'Bound', ...more });
  return { ...dump, metadata: { ...dump.metadata, creationTimestamp } };
}

function planWith(dump: KubeObject | KubeObject[], live: readonly KubeObject[], choices = {}) {
  const files = [dump].flat().map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
  const still = {
    objects: [namespaceObject(), nodeObject(), ...live],
    files,
    volumes: [ec2Volume('vol-0', { tags: {} })],
  };
  return planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, still, { impactAt, choices });
}

it.each<[string, PvOptions, string, boolean]>([
  ['was released just before the incident', { ...LONGHORN, phaseSince: JUST_BEFORE }, OLDER, true],
  ['was released at an unknown time', LONGHORN, OLDER, true],
  ['is of EBS, and was left for another driver', { phaseSince: JUST_BEFORE }, NEWER, true],
  ['is older, and was made Available by hand', { ...LONGHORN, phase: 'Available', uid: undefined }, NEWER, true],
  ['is newer, and was released by the incident', { ...LONGHORN, phaseSince: impactAt }, OLDER, false],
])('beside a dumped volume, the cluster has another that %s', async (_, live, madeAt, isAsked) => {
  const planned = await planWith(dumpOf(madeAt), [pvObject(live)]);
  expect(planned.because?.endsWith('could be that of shop/data-kafka-0: pv-b, pv-0')).toBe(isAsked);
});

it('all claims that have two volumes are asked about at once', async () => {
  const claims = ['a', 'b', 'c'].map((name) => ({ name, claim: `shop/${name}` }));
  const planned = await planWith(
    claims.map(({ name, claim }) => dumpOf(OLDER, { claim, name: `dumped-${name}`, handle: `dumped-${name}` })),
    claims.map(({ name, claim }) => pvObject({ ...LONGHORN, claim, name, handle: name })),
  );
  expect(planned).toMatchObject({ because: expect.stringContaining('2 more claims'), next: { length: 6 } });
});

it.each<[string, string, PvOptions, boolean]>([
  ['were Bound before the incident', OLDER, {}, true],
  ['were Released', OLDER, { phase: 'Released' }, false],
  ['are of after the incident too', '2026-11-20T10:01:00Z', {}, false],
])(
  'beside new volumes, one command takes all dumped ones only if it is plain: they %s',
  async (_, madeAt, more, isOne) => {
    const claims = ['a', 'b'].map((name) => ({ name, claim: `shop/${name}` }));
    const planned = await planWith(
      claims.map(({ name, claim }) => dumpOf(madeAt, { claim, name: `old-${name}`, handle: `old-${name}`, ...more })),
      claims.map(({ name, claim }) => dumpOf('2026-11-20T10:05:00Z', { claim, name, handle: name })),
    );
    expect(JSON.stringify(planned).includes('--choose shop/a=old-a --choose shop/b=old-b')).toBe(isOne);
  },
);

it('a chosen dump whose disk is gone says so', async () => {
  const dump = dumpOf(OLDER, { driver: 'ebs.csi.aws.com', handle: 'vol-9' });
  expect(blockedBecause(await planWith(dump, [], { 'shop/data-kafka-0': 'pv-b' }))).toContain('was on vol-9');
});

it('a dump that is chosen for another namespace is not reserved for its old claim', async () => {
  expect((await planWith(dumpOf(OLDER), [])).effect).toBe('changes');
  expect((await planWith(dumpOf(OLDER), [], { 'blog/data': 'pv-b' })).effect).toBe('satisfied');
});

it.each([
  ['a run has saved', [], [dumpOf(NEWER, { name: 'pv-c', handle: 'c' })], 'pv-c'],
  ['a run has saved under the same name', [], [dumpOf(NEWER, { handle: 'c' })], 'pv-b-saved'],
  [
    'a later dump shows as released by the incident',
    [dumpOf(NEWER, { name: 'pv-c', handle: 'c', phase: 'Released', phaseSince: impactAt })],
    [],
    'pv-c',
  ],
])('an old dump does not win over a volume that %s', async (_, more, saved, name) => {
  const files = [dumpOf(OLDER), ...more].map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
  const plan = (choices: Record<string, string>) =>
    planIn(
      pvRebuild,
      { namespace: 'shop', manifests: '/m' },
      { objects: [namespaceObject(), nodeObject()], files },
      { impactAt, choices, saved: () => saved.map(toSave) },
    );
  const newestFirst = [`if ${name} (made 2026-11-10`, 'if pv-b (made 2026-10-01'];
  expect(await plan({})).toMatchObject({ next: newestFirst.map((one) => expect.stringContaining(one) as string) });
  expect(changesIn(await plan({ 'shop/data-kafka-0': name }))).toMatchObject([
    { after: { spec: { csi: { volumeHandle: 'c' } } } },
  ]);
});

const EBS = { driver: 'ebs.csi.aws.com', handle: 'vol-0' };

it.each<[string, PvOptions, string | undefined, string | undefined]>([
  ['the Bound one is made', { phase: 'Released' }, undefined, 'pv-b'],
  ['the id of the disk means the Bound one', { phase: 'Released' }, 'vol-0', 'pv-b'],
  ['the Released one is chosen by its name', { phase: 'Released' }, 'pv-a', 'pv-a'],
  ['two Bound ones are offered by their names', {}, undefined, undefined],
  ['the id of the disk does not decide between two Bound ones', {}, 'vol-0', undefined],
])('two dumped volumes of one disk, in any order: %s', async (_, older, chosen, made) => {
  const dumps = [dumpOf(OLDER, { ...EBS, name: 'pv-a', ...older }), dumpOf(NEWER, EBS)];
  for (const order of [dumps, dumps.toReversed()]) {
    const planned = await planWith(order, [], chosen === undefined ? {} : { 'shop/data-kafka-0': chosen });
    const names =
      planned.effect === 'blocked'
        ? planned.because.match(/pv-\w/g)
        : changesIn(planned).map(({ object }) => object.name);
    expect([planned.effect, names?.toSorted()]).toEqual(made ? ['changes', [made]] : ['blocked', ['pv-a', 'pv-b']]);
  }
});

it('a Released dump does not give its claim a disk that another namespace has had since', async () => {
  const files = [dumpOf(OLDER, { name: 'pv-a', phase: 'Released' }), dumpOf(NEWER, { claim: 'blog/data' })].map(
    (one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }),
  );
  const given = { namespace: 'shop', manifests: '/m', claims: ['data-kafka-0'] };
  const planned = await planIn(pvRebuild, given, { objects: [namespaceObject(), nodeObject()], files }, { impactAt });
  expect(planned.effect).toBe('satisfied');
});

it('of dumps without dates, the Bound one is offered first', async () => {
  const planned = await planWith([dumpOf('', { name: 'pv-a', phase: 'Released' }), dumpOf('')], []);
  expect(blockedBecause(planned)).toMatch(/if pv-b.*\nif pv-a/);
});

it.each([
  ['gp3', true],
  ['gone', false],
])('a dump of class %s keeps a driver that only another class still names', async (storageClass, isWarned) => {
  const classes = Object.entries({ gp3: 'ebs.csi.eks.amazonaws.com', old: EBS.driver }).map(([name, provisioner]) => ({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner,
  }));
  const planned = await planWith(dumpOf(OLDER, { ...EBS, storageClass }), classes);
  expect(JSON.stringify(planned).includes('change spec.csi.driver')).toBe(isWarned);
});
