import { afterAll, beforeAll, expect, test } from 'vitest';
import { fieldOf, textAt } from '../../src/inventory/fields.ts';
import { adminOf } from './admin.ts';
import { assertCode, Place, until } from './program.ts';
import { answerFlags, documentOf, statusOf } from './runs.ts';

const NAME = 'argocd-deleted-stateful-app';
const CLAIMS = { group: '', version: 'v1', resource: 'persistentvolumeclaims' };
const PODS = { ...CLAIMS, resource: 'pods' };
const DEPLOYMENTS = { group: 'apps', version: 'v1', resource: 'deployments' };
const APPLICATIONS = { group: 'argoproj.io', version: 'v1alpha1', resource: 'applications' };

let place: Place;

beforeAll(async () => {
  place = await Place.open(NAME);
}, 120_000);

afterAll(() => place.close());

/** Says yes to all questions, and resumes, until the run asks at that step. */
async function goOnUntil(run: string, step: string): Promise<void> {
  for (let round = 0; round < 30; round += 1) {
    const { questions } = await statusOf(place, run);
    if (questions.some((one) => one.step === step)) return;
    for (const question of questions) await place.run(['answer', run, question.id, ...answerFlags(question)]);
    const resumed = await place.run(['resume', run], { timeout: 120_000 });
    if (step === 'its end' && resumed.code !== 4) return assertCode(resumed, 0);
    assertCode(resumed, 4);
  }
  throw new Error(`the run did not get to ${step}: ${(await place.run(['status', run])).stdout}`);
}

test('a claim is lost again after the unfreeze: Argo CD and writes stop before it gets its disk back', async () => {
  const api = await adminOf(place);
  const volume = async () =>
    textAt(await api.get(CLAIMS, 'data-etcd-0', 'metrics').catch(() => undefined), 'spec', 'volumeName');
  const running = async () => ({
    writes: fieldOf(await api.get(DEPLOYMENTS, 'writes', 'metrics'), 'spec', 'replicas'),
    syncs: fieldOf(await api.get(APPLICATIONS, 'metrics', 'argocd'), 'spec', 'syncPolicy', 'automated') !== undefined,
  });
  const { run } = documentOf(await place.run(['run', NAME, '--target', 'sandbox', '--json']));
  await goOnUntil(run, 'hand-over');
  const old = await volume();
  expect(await running()).toEqual({ writes: 1, syncs: true });

  await api.delete(CLAIMS, 'data-etcd-0', 'metrics');
  await api.delete(PODS, 'etcd-0', 'metrics');
  await until('a new, empty volume', async () => ![undefined, old].includes(await volume()));
  await place.run(['resume', run]);
  await goOnUntil(run, 'rebind');
  expect(await running()).toEqual({ writes: 0, syncs: false });

  await goOnUntil(run, 'its end');
  expect(await volume()).toBe(old);
  expect(await running()).toEqual({ writes: 1, syncs: true });
}, 900_000);
