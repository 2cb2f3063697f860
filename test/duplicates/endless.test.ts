import { expect, it } from 'vitest';
import { manifest, reportOf } from './folder.ts';

it('kustomizations that each take up the next one twice end, and are named', async () => {
  const levels = Array.from({ length: 40 }, (_, at) => [
    `k${at}/kustomization.yaml`,
    `resources: [../k${at + 1}, ../k${at + 1}]\n`,
  ]);
  const files = {
    ...(Object.fromEntries(levels) as Record<string, string>),
    'k40/kustomization.yaml': 'resources: [web.yaml]\n',
    'k40/web.yaml': manifest('v1', 'ConfigMap', 'web', 'shop'),
  };
  const { unreadable } = await reportOf(files);
  expect(unreadable[0]?.reason).toContain('more than 300000 objects');
}, 180_000);
