import { expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import type { KubeWrite } from '../../../src/ports/read-world.ts';
import { planIn } from '../planning.ts';

const SHOP = '{apiVersion: v1, kind: Namespace, metadata: {name: shop}}';
const named = (kind: string) => `{apiVersion: v1, kind: ${kind}, metadata: {name: web, namespace: shop}}`;

async function warningOf(manifests: readonly string[], refused: string, status: number) {
  const tried: string[] = [];
  const dryRun = (write: KubeWrite) => {
    const { object } = write as Extract<KubeWrite, { verb: 'create' }>;
    if (object.kind === 'Namespace') return Promise.resolve({ object });
    tried.push(`${object.kind} in ${object.metadata.namespace ?? ''}`);
    return Promise.resolve({ refused, status });
  };
  const files = [{ path: '/m/all.yaml', text: manifests.join('\n---\n') }];
  const { mind = '' } = await planIn(kubeApply, { path: '/m' }, { files, dryRun });
  return { mind, tried };
}

it.each([[[SHOP]], [[]]])('warns of an invalid manifest while its namespace is gone (%#)', async (more) => {
  const { mind, tried } = await warningOf(
    [...more, named('Service'), named('Secret')],
    'spec.ports: Required value',
    422,
  );
  expect(mind).toContain('the API server calls Service/shop/web invalid: spec.ports: Required value');
  expect(tried).toEqual(['Service in default']);
});

it.each([
  ['admission webhook "policy" denied the request', 400],
  ['provided port is already allocated', 422],
  ['services "web" already exists', 409],
  ['exceeded quota', 403],
])('does not blame the manifest for "%s"', async (refused, status) => {
  expect((await warningOf([SHOP, named('Service')], refused, status)).mind).toBe('');
});

it('gives up where the rights of the user end at other namespaces', async () => {
  const many = Array.from({ length: 20 }, (_, at) => named('Service').replace('web', `web-${at}`));
  const { mind, tried } = await warningOf([SHOP, ...many], 'User "ann" cannot create resource "services"', 403);
  expect([mind, tried.length]).toEqual(['', 4]);
});
