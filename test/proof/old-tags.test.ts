import { expect, it } from 'vitest';
import { foldRun } from '../../src/journal/fold.ts';
import { leftoversOf } from '../../src/report/leftovers.ts';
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

it('its commands put the new name on a disk before they take the old one off, and stand among the leftovers', async () => {
  const tags = { ...OWN_TAGS, 'kubernetes.io/cluster/old': 'owned', KubernetesCluster: 'old', Name: 'old' };
  const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['old'] };
  const findings = await look({ ...WELL, volumes: [disk('vol-0', { tags })] }, [], { cluster });
  const state = foldRun([]);
  const [left] = leftoversOf({ ...state, proof: { at: '', findings } });
  expect(left?.takeBack?.split(' && ')).toEqual([
    'aws ec2 create-tags --resources vol-0 --tags Key=kubernetes.io/cluster/NEW,Value=owned Key=KubernetesCluster,Value=NEW',
    'aws ec2 delete-tags --resources vol-0 --tags Key=kubernetes.io/cluster/old',
  ]);
});
