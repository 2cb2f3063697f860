import { expect, it } from 'vitest';
import { parseText } from '../../src/duplicates/parse.ts';

/** Go's YAML reads a quoted value that goes on at the indentation of its key. */
const valuesOf = (count: number): string =>
  `data:\n${Array.from({ length: count }, (_, at) => `  k${at}: "a\n  b"\n`).join('')}`;

it('reads hundreds of quoted values that go on without indentation', () => {
  expect(parseText(valuesOf(300))).toMatchObject({ unreadable: [], documents: [{ value: { data: { k299: 'a b' } } }] });
});

it('says what to change where they are too many', () => {
  expect(parseText(valuesOf(1001)).unreadable).toEqual([
    { line: 3, reason: expect.stringContaining('indent those lines') as string },
  ]);
});
