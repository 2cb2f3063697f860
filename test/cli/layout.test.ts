import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { commandLine } from '../../src/model/quote.ts';
import * as fc from '../property.ts';
import { fieldChangesOf } from '../../src/cli/render/diff.ts';
import { columns, commandWrapped, fitted, withHeadAgain, wrapped } from '../../src/cli/render/layout.ts';

describe('laying out', () => {
  it('matches list entries by name, and shows what is added or taken by its fields', () => {
    const changes = fieldChangesOf(
      {
        spec: {
          containers: [
            { name: 'web', image: 'a' },
            { name: 'old', image: 'x' },
          ],
          list: [1, 2],
          labels: null,
        },
      },
      {
        spec: { containers: [{ name: 'web', image: 'b' }], list: [1, 3], labels: { 'app.kubernetes.io/name': 'web' } },
      },
    );
    expect(changes).toEqual([
      { path: 'spec.containers[web].image', before: 'a', after: 'b' },
      { path: 'spec.containers[old].name', before: 'old', after: 'none' },
      { path: 'spec.containers[old].image', before: 'x', after: 'none' },
      { path: 'spec.list', before: '[1,2]', after: '[1,3]' },
      { path: 'spec.labels["app.kubernetes.io/name"]', before: 'none', after: 'web' },
    ]);
  });

  it('shows a hole as what it is known after', () => {
    expect(fieldChangesOf({ uid: null }, { uid: { $knownAfter: 'the claim' } })).toEqual([
      { path: 'uid', before: 'none', after: 'known after the claim' },
    ]);
  });

  it('wraps by what is seen, cuts words that are too long, keeps an own indentation', () => {
    expect(wrapped('日本語 日本語', 8)).toEqual(['日本語', '日本語']);
    expect(wrapped('x'.repeat(30), 12).every((line) => line.length <= 12)).toBe(true);
    expect(wrapped('  indented and long enough', 16)).toEqual(['  indented and', '  long enough']);
    expect(fitted('日本語日本語', 7)).toBe('日本語…');
    expect(fitted('short', 7)).toBe('short');
  });

  it('gives columns what they need, and lets the widest give way', () => {
    expect(
      columns(
        [
          ['a', 'b'],
          ['long one', 'c'],
        ],
        80,
      ),
    ).toEqual(['a         b', 'long one  c']);
    expect(columns([['k', 'word '.repeat(30).trim()]], 40).every((line) => line.length <= 40)).toBe(true);
  });

  it('continues a command with backslashes, so that what is copied is the same command', () => {
    const lines = commandWrapped(`echo 'one  two' "three four" five six seven eight nine`, 30, '    ');
    expect(lines.length).toBeGreaterThan(1);
    expect(execFileSync('bash', ['-c', lines.join('\n')], { encoding: 'utf8' })).toBe(
      'one  two three four five six seven eight nine\n',
    );
  });

  it('cuts no word that is quoted, whatever is in it', () => {
    const word = fc.array(fc.constantFrom("'", '"', '  ', '\n', '\\', '#', 'a', '$x'), { maxLength: 8 });
    fc.assert(
      fc.property(fc.array(word, { maxLength: 12 }), fc.integer({ min: 10, max: 60 }), (parts, width) => {
        const words = parts.map((one) => one.join(''));
        const command = commandLine(['printf', '%s\\0', '', ...words]);
        const said = execFileSync('sh', ['-c', commandWrapped(command, width, '  ').join('\n')], { encoding: 'utf8' });
        expect(said.split('\0').slice(1, -1)).toEqual(words);
      }),
      { numRuns: 60 },
    );
  });
});

it('a page that is taller than the screen ends with its headline and its first command', () => {
  const page = ['PAUSED  Restore', 'since 4m', 'Continue:', 'drctl resume 9arz', 'DONE      a', ''].join('\n');
  expect(withHeadAgain(page, 5)).toBe(`${page}\nPAUSED  Restore\nContinue:\ndrctl resume 9arz\n`);
  expect(withHeadAgain(page, 6)).toBe(page);
  // a pipe has no height
  expect(withHeadAgain(page, undefined)).toBe(page);
});

it('the state is repeated too where the headline takes two lines', () => {
  const head = 'SANDBOX, run 9arz\nRECOVERED, WITH EXCEPTIONS  Restore\n';
  expect(withHeadAgain(`${head}a\nb\n`, 3)).toBe(`${head}a\nb\n\n${head}`);
});

it('a tall page does not end with one of its choices', () => {
  const page =
    'PAUSED  Restore\nNext: if vol-0 (of cluster\nstaging) is right:\ndrctl resume --choose a/b=vol-0\nReport:\n';
  expect(withHeadAgain(page, 4).slice(page.length)).toBe(
    '\nPAUSED  Restore\nScroll up to "Next:" for what you can do.\n',
  );
});
