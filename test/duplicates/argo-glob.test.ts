import { expect, it } from 'vitest';
import { fitsArgoGlob } from '../../src/duplicates/argo-glob.ts';

it.each<[pattern: string, fits: string[], others: string[]]>([
  ['{manifest.yaml}', ['manifest.yaml'], ['{manifest.yaml}', 'old.yaml']],
  ['{db/*}', ['db/a.yaml', 'db/b/c.yaml'], ['web/a.yaml']],
  ['{a.yaml,{b}.yaml}', ['a.yaml', 'b.yaml'], ['c.yaml']],
  ['[!_]*.yaml', ['a.yaml'], ['_a.yaml']],
  ['*.{yaml,yml}', ['a.yml', '.hidden/a.yaml', 'a/b.yaml'], ['a.json']],
  ['**/*.yaml', ['a/b.yaml'], ['b.yaml']],
  ['(a|b).yaml', ['(a|b).yaml'], ['a.yaml']],
  ['!a.yaml', ['!a.yaml'], ['b.yaml']],
])('Argo CD reads %s', (pattern, fits, others) => {
  expect([...fits, ...others].filter((file) => fitsArgoGlob(file, pattern))).toEqual(fits);
});
