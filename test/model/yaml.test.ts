import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isDrctlError } from '../../src/model/errors.ts';
import { parseYaml, parseYamlValue } from '../../src/model/yaml.ts';
import { yamlOf } from '../../src/model/kubectl-yaml.ts';

const read = (text: string): unknown => parseYamlValue({ file: 'a.yaml', text });

/** Lists of lists: each anchor is ten times the one before. */
const laughs = (levels: number, first = '[ha, ha]'): string =>
  [
    `a0: &a0 ${first}`,
    ...Array.from({ length: levels }, (_, n) => `a${n + 1}: &a${n + 1} [${Array(10).fill(`*a${n}`).join(', ')}]`),
  ].join('\n');

const mergedTen = (n: number): string =>
  `a${n + 1}: &a${n + 1} {${Array.from({ length: 10 }, (_, key) => `k${key}: {<<: *a${n}}`).join(', ')}}`;

/** Each anchor holds the one before once: no list is long, and the last one is as deep as there are lines. */
const stairs = ['a0: &a0 [x]', ...Array.from({ length: 5_000 }, (_, n) => `a${n + 1}: &a${n + 1} [*a${n}]`)].join('\n');

describe('a file that cannot be unfolded is bad input that names it', () => {
  it.each([
    ['a billion laughs', laughs(9)],
    [
      'a billion laughs by merge keys',
      ['a0: &a0 {k: [ha, ha]}', ...Array.from({ length: 9 }, (_, n) => mergedTen(n))].join('\n'),
    ],
    ['one long text, again and again', `a: &a "${'x'.repeat(100_000)}"\nb: [${Array(1_000).fill('*a').join(', ')}]`],
    ['two hundred thousand aliases of one letter', `a: &a b\nc: [${'*a,'.repeat(200_000)}]`],
    ['aliases that make a deep list', stairs],
    ['an alias within its own anchor', 'a: &a [1, *a]'],
    ['an alias within its own anchor, further down', 'a: &a {b: {c: [*a]}}'],
    ['an alias of nothing', 'a: *b'],
    ['ten thousand open brackets', '['.repeat(10_000)],
    ['a hundred thousand brackets', `a: ${'['.repeat(100_000)}${']'.repeat(100_000)}`],
    ['deep maps by indentation', Array.from({ length: 1_000 }, (_, n) => `${' '.repeat(n)}a:`).join('\n')],
    ['lists in lists in one line', `${'- '.repeat(20_000)}a`],
    ['the same key twice', 'a: 1\na: 2'],
    ['a merge of what is no map', 'a: &a 1\nb: {<<: *a}'],
    ['a file that is far too large', `a: ${'x'.repeat(5_000_000)}`],
  ])('%s', (_, text) => {
    let error: unknown;
    try {
      JSON.stringify(read(text));
    } catch (thrown) {
      error = thrown;
    }
    expect(isDrctlError(error, 'YamlUnreadable') && error.blame === 'user' && error.at?.file === 'a.yaml').toBe(true);
    expect((error as Error).message).toMatch(/^a\.yaml: ./);
  });
});

describe('what people write is taken', () => {
  it('plain words as kubectl takes them, and as YAML 1.2 where it is for drctl alone', () => {
    const text = 'a: 0400\nb: no\nc: 12:30\nd: 2026-01-01\ne: "no"\nf: 0o17\ng: 1_000';
    const ours = parseYaml({ file: 'a', text, isOurs: true })[0]?.value;
    expect(read(text)).toEqual({ a: 256, b: false, c: '12:30', d: '2026-01-01', e: 'no', f: 15, g: 1000 });
    expect(ours).toEqual({ a: 400, b: 'no', c: '12:30', d: '2026-01-01', e: 'no', f: 15, g: '1_000' });
  });

  it('a word without a digit before its exponent as a text', () => {
    expect(read('[e123456, E2, ., 1e3, .5, -.inf]')).toEqual(['e123456', 'E2', '.', 1000, 0.5, -Infinity]);
  });

  it('what drctl writes, as the same values again', () => {
    const value = { a: 'yes', b: '0400', c: '12:30', d: 'on', e: '1_000', f: '0x1f', g: true, h: 256, y: 'n', i: '' };
    expect(read(yamlOf(value))).toEqual(value);
  });

  it('an alias, an anchor that is given again, and merge keys', () => {
    const text = 'a: &x {k: 1}\nb: *x\nc: &x {l: 2}\nd: {<<: *x, m: 3}\ne: {<<: [*x, {o: 4}]}';
    expect(read(text)).toEqual({ a: { k: 1 }, b: { k: 1 }, c: { l: 2 }, d: { l: 2, m: 3 }, e: { l: 2, o: 4 } });
  });

  it('one anchor that thousands of objects use', () => {
    const text = `a: &a {app: shop}\nb: [${Array(5_000).fill('*a').join(', ')}]`;
    expect((read(text) as { b: unknown[] }).b).toHaveLength(5_000);
  });

  it('several documents, none, and JSON', () => {
    expect(parseYaml({ file: 'a', text: 'a: 1\n---\n---\nb: 2' }).map(({ value }) => value)).toEqual([
      { a: 1 },
      null,
      { b: 2 },
    ]);
    expect([read(''), read('# only a comment'), read('{"a": [1, 2]}')]).toEqual([null, null, { a: [1, 2] }]);
  });

  it('tells where a value stands', () => {
    const [document] = parseYaml({ file: 'a', text: 'a:\n  b: [1, 2]' });
    expect(document?.at(['a', 'b', 1])).toEqual({ file: 'a', line: 2, column: 10 });
  });
});

it('no other file of drctl turns YAML into values, but for runbooks and the search for duplicates', () => {
  const src = join(import.meta.dirname, '../../src');
  const others = readdirSync(src, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !/^(sandbox|duplicates)\//.test(path))
    .filter((path) =>
      /\.toJS\(|import \{[^}]*\b(parse|parseAllDocuments)\b[^}]*\} from 'yaml'/.test(
        readFileSync(join(src, path), 'utf8'),
      ),
    );
  expect(others.toSorted()).toEqual(['model/yaml.ts', 'runbook/read-yaml.ts']);
});
