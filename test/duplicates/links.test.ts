import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { application, commitIn, flux, folderOf, manifest, reportIn, writeFiles, type Files } from './folder.ts';

/** A repository whose last commit has these files and one link. */
function linked(files: Files, link: string, to: string): string {
  const root = folderOf({});
  commitIn(root, files);
  symlinkSync(to, join(root, link));
  execFileSync('git', ['add', '-A'], { cwd: root });
  execFileSync(
    'git',
    ['-c', 'user.name=t', '-c', 'user.email=t@example.com', '-c', 'commit.gpgsign=false', 'commit', '-qm', 'link'],
    { cwd: root },
  );
  return root;
}

const base = {
  'base/claim.yaml': manifest('v1', 'PersistentVolumeClaim', 'data', 'shop'),
  'shop/settings.yaml': manifest('v1', 'ConfigMap', 'settings', 'shop'),
};

it.each([
  [application, ['shop/claim.yaml']],
  [flux, []],
])('a link in a plain folder counts for Argo CD alone (%#)', async (owner, named) => {
  const root = linked({ ...base, 'own.yaml': owner('shop', 'shop') }, 'shop/claim.yaml', '../base/claim.yaml');
  expect((await reportIn(root, {})).notSeen.map(({ file }) => file)).toEqual(named);
  const { changes } = await reportIn(root, { changedSince: 'HEAD..HEAD~1' });
  expect(changes?.unread).toEqual(named);
});

it.each([
  ['db', '../base'],
  ['db.yaml', '../base/claim.yaml'],
])('a kustomization that names the link %s builds the same at a revision as on the disk', async (name, to) => {
  const lists = {
    'base/kustomization.yaml': 'resources: [claim.yaml]',
    'shop/kustomization.yaml': `resources: [settings.yaml, ${name}]`,
  };
  const root = linked({ ...base, ...lists, 'own.yaml': application('shop', 'shop') }, `shop/${name}`, to);
  expect(await reportIn(root, { changedSince: 'HEAD' })).toMatchObject({
    notSeen: [],
    changes: { mended: [], stuck: [], pruned: [] },
  });
  writeFiles(root, { 'shop/kustomization.yaml': 'resources: [settings.yaml]' });
  const { changes } = await reportIn(root, { changedSince: 'HEAD' });
  expect(changes?.pruned.map(({ manifest: { kind } }) => kind)).toEqual(['PersistentVolumeClaim']);
});

it('a path through a link is there in a commit as it is on the disk', async () => {
  const files = { 'own.yaml': application('shop', 'prod/shop'), 'v1/shop/claim.yaml': base['base/claim.yaml'] };
  expect((await reportIn(linked(files, 'prod', 'v1'), { changedSince: 'HEAD' })).changes?.mended).toEqual([]);
});
