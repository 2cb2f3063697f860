import { expect, it } from 'vitest';
import { disk, look, OWN_TAGS, WELL } from './shop.ts';

it.each([
  ['old', 1],
  ['new', 0],
])('after the loss of cluster old, the last look warns of a disk with the tag of %s', async (name, warnings) => {
  const volumes = [disk('vol-0', { tags: { ...OWN_TAGS, [`kubernetes.io/cluster/${name}`]: 'owned' } })];
  const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['old'] };
  const findings = await look({ ...WELL, volumes }, [], { cluster });
  expect(findings.filter(({ text }) => text.includes('still name cluster old'))).toHaveLength(warnings);
});
