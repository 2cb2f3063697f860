import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { adminOf } from './admin.ts';
import { assertCode, Place } from './program.ts';

let place: Place;
let kubeconfig: string;

beforeAll(async () => {
  place = await Place.open();
  kubeconfig = join(place.state, 'sandbox', 'kubeconfig');
}, 60_000);

afterAll(() => place.close());

const core = (resource: string) => ({ group: '', version: 'v1', resource });

/** A claim as anybody makes it: the class of the sandbox gives its volume policy Delete. */
async function layClaim(): Promise<string> {
  const admin = await adminOf(place);
  await admin.create(core('namespaces'), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'wiki' } });
  await admin.create(core('persistentvolumeclaims'), {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'pages', namespace: 'wiki' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  const containers = [{ name: 'a', image: 'a', volumeMounts: [{ name: 'a', mountPath: '/a' }] }];
  await admin.create(core('pods'), {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'wiki' },
    spec: { containers, volumes: [{ name: 'a', persistentVolumeClaim: { claimName: 'pages' } }] },
  });
  const volume = async (): Promise<string | undefined> => {
    const { items } = await admin.list(core('persistentvolumes'));
    return items.find((one) => JSON.stringify(one['spec']).includes('"pages"'))?.metadata.name;
  };
  await expect.poll(volume).toBeDefined();
  return (await volume()) ?? '';
}

test('from a kubeconfig alone: which contexts there are, what a deletion would destroy, and nothing once it is kept', async () => {
  const which = await place.run(['audit', '--kubeconfig', kubeconfig]);
  assertCode(which, 2);
  expect(which.stderr).toContain('drctl audit --context sandbox-viewer');

  const volume = await layClaim();
  const look = ['audit', '--kubeconfig', kubeconfig, '--context', 'sandbox-viewer'];
  const found = await place.run(look);
  assertCode(found, 1);
  expect(found.stdout).toContain('Deleting namespace wiki would destroy its only disk');

  assertCode(await place.run([...look, '--namespace', 'wiki']), 1);
  const other = await place.run([...look, '-n', 'default']);
  assertCode(other, 0);
  expect(other.stdout).toContain('Not shown: 1 danger');
  const misspelt = await place.run([...look, '-n', 'default,wikki']);
  assertCode(misspelt, 2);
  expect(misspelt.stderr).toContain('did you mean --namespace wiki?');

  const admin = await adminOf(place);
  const patch = { spec: { persistentVolumeReclaimPolicy: 'Retain' } };
  await admin.patch(core('persistentvolumes'), volume, undefined, 'merge', patch);
  assertCode(await place.run(look), 0);

  await place.fault({ verb: 'list', resource: 'persistentvolumes' }, { status: { code: 403, reason: 'Forbidden' } });
  const blind = await place.run(look);
  assertCode(blind, 1);
  expect(blind.stdout).toContain('NOT SEEN');
});

test('--schedule refuses a namespace that Kubernetes would refuse', async () => {
  assertCode(await place.run(['audit', '--schedule', '@daily', '--image', 'drctl', '--job-namespace', 'Bad_NS']), 2);
});

test.each(['0 25 * * *', 'daily'])('--schedule refuses %s, which is no time', async (time) => {
  assertCode(await place.run(['audit', '--schedule', time, '--image', 'drctl']), 2);
});

test.each([['--strict'], ['--json'], ['--namespace', 'wiki']])(
  '--schedule refuses %s, which its CronJob would not obey',
  async (...flag) => {
    const ended = await place.run(['audit', '--schedule', '@daily', '--image', 'drctl', ...flag]);
    assertCode(ended, 2);
    expect(ended.stdout).not.toContain('kind: CronJob');
  },
);
