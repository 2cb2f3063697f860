import { describe, expect, it } from 'vitest';
import { findingsOf, manifest, reportOf, type Files } from './folder.ts';

const web = (extra: string) => manifest('v1', 'ConfigMap', 'web', 'shop', extra);
const files: Files = {
  'a/web.yaml': web('a'),
  'docs/examples/web.yaml': web('b'),
  'docs/examples/broken.yaml': 'a: b: c\n',
};

describe('--exclude', () => {
  it.each(['docs', 'examples', 'docs/examples', './docs/examples/', 'docs/*', '**/examples/**', 'exam*'])(
    'leaves a folder out, as .gitignore does: %s',
    async (pattern) => {
      const { duplicates, unreadable, notSeen } = await reportOf(files, { exclude: [pattern] });
      expect([duplicates, unreadable]).toEqual([[], []]);
      expect(notSeen).toMatchObject([{ file: pattern, reason: 'left out by --exclude: 2 files' }]);
    },
  );

  it.each(['example', 'examples/docs', 'web'])('leaves others in, and says so: %s', async (pattern) => {
    const { duplicates, notSeen } = await reportOf(files, { exclude: [pattern] });
    expect(duplicates).toHaveLength(1);
    expect(notSeen).toMatchObject([{ reason: 'no file fits this --exclude' }]);
  });

  it('does not hide what a kustomization names', async () => {
    const named = { 'a/kustomization.yaml': 'resources: [web.yaml, ../docs/examples/web.yaml]\n' };
    expect(await findingsOf({ ...files, ...named }, { exclude: ['docs'] })).toHaveLength(1);
    const { notSeen } = await reportOf({ ...files, ...named }, { exclude: ['docs'] });
    expect(notSeen).toMatchObject([{ reason: expect.stringMatching(/: 1 file\. drctl still reads 1 file/) as string }]);
  });
});
