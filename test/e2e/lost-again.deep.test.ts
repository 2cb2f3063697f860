import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fieldOf, textAt } from '../../src/inventory/fields.ts';
import type { ApiClient } from '../../src/sandbox/types.ts';
import { adminOf } from './admin.ts';
import { assertCode, Place, until } from './program.ts';
import { answerFlags, documentOf, statusOf } from './runs.ts';

const NAME = 'argocd-deleted-stateful-app';
const CLAIMS = { group: '', version: 'v1', resource: 'persistentvolumeclaims' };
const PODS = { ...CLAIMS, resource: 'pods' };
const DEPLOYMENTS = { group: 'apps', version: 'v1', resource: 'deployments' };
const APPLICATIONS = { group: 'argoproj.io', version: 'v1alpha1', resource: 'applications' };

let place: Place;
let api: ApiClient;

beforeAll(async () => {
  place = await Place.open(NAME);
  api = await adminOf(place);
}, 120_000);

afterAll(() => place.close());

/** Says yes to all questions, and resumes, until the run asks at that step, or pauses with these words. */
async function goOnUntil(run: string, step: string | RegExp): Promise<void> {
  for (let round = 0; round < 30; round += 1) {
    const { questions } = await statusOf(place, run);
    if (questions.some((one) => one.step === step)) return;
    for (const question of questions) await place.run(['answer', run, question.id, ...answerFlags(question)]);
    const resumed = await place.run(['resume', run], { timeout: 120_000 });
    assertCode(resumed, 4);
    if (step instanceof RegExp && step.test(resumed.stdout)) return;
  }
  throw new Error(`the run did not get to ${String(step)}: ${(await place.run(['status', run])).stdout}`);
}

const volume = async () =>
  textAt(await api.get(CLAIMS, 'data-etcd-0', 'metrics').catch(() => undefined), 'spec', 'volumeName');

const running = async () => ({
  writes: fieldOf(await api.get(DEPLOYMENTS, 'writes', 'metrics'), 'spec', 'replicas'),
  syncs: fieldOf(await api.get(APPLICATIONS, 'metrics', 'argocd'), 'spec', 'syncPolicy', 'automated') !== undefined,
});

test('a claim is lost again after the unfreeze: the run repeats its holds, and a new run brings the claim back', async () => {
  const empty = (await volume()) ?? '';
  const { run } = documentOf(await place.run(['run', NAME, '--target', 'sandbox', '--json']));
  await goOnUntil(run, 'hand-over');
  const old = await volume();
  // the volumes that the first run has set aside are old ones to the second, which asks which is right
  const choices = (await api.list(CLAIMS, { namespace: 'metrics' })).items
    .filter(({ metadata }) => !metadata.name?.includes('zookeeper'))
    .flatMap((one) => ['--choose', `metrics/${one.metadata.name ?? ''}=${textAt(one, 'spec', 'volumeName') ?? ''}`]);
  expect(await running()).toEqual({ writes: 1, syncs: true });

  await sleep(2_000);
  const second = new Date().toISOString();
  await sleep(2_000);
  await api.delete(CLAIMS, 'data-etcd-0', 'metrics');
  await api.delete(PODS, 'etcd-0', 'metrics');
  await until('a new, empty volume', async () => ![undefined, old, empty].includes(await volume()));
  await place.run(['resume', run]);
  await goOnUntil(run, /SECOND\s+incident/);
  expect(await running()).toEqual({ writes: 0, syncs: false });

  assertCode(await place.run(['abort', run, '--because', 'lost again']), 0);
  const intact = ['--skip', 'restore', '--because', 'ZooKeeper was not hit'];
  const again = await place.run([
    'run',
    NAME,
    '--target',
    'sandbox',
    '--incident-start',
    second,
    ...choices,
    ...intact,
    '--json',
  ]);
  await goOnUntil(documentOf(again).run, 'hand-over');
  expect(await volume()).toBe(old);
  expect(await running()).toEqual({ writes: 1, syncs: true });
}, 900_000);
