import { array, assert, constant, dictionary, integer, jsonValue, oneof, property, string } from '../property.ts';
import { expect, it } from 'vitest';
import { jsonText, piecesOf } from '../../src/model/long-text.ts';

it('a text comes in pieces none of which cuts a character in two', () => {
  assert(
    property(string({ unit: 'grapheme' }), integer({ min: 1, max: 7 }), (text, size) => {
      const pieces = [...piecesOf(text, size)];
      expect(pieces.join('')).toBe(text);
      expect(pieces.every((piece) => piece.isWellFormed())).toBe(true);
    }),
  );
});

it('the pieces of a value are its JSON, each time that they are asked for', () => {
  const member = oneof(jsonValue({ maxDepth: 1 }), constant(undefined), constant(new Date(0)));
  const long = array(member, { minLength: 95, maxLength: 110 });
  assert(
    property(
      dictionary(string(), oneof(member, long, array(dictionary(string(), long), { maxLength: 1 })), { maxKeys: 3 }),
      (value) => {
        const text = jsonText({ value });
        for (const _ of [1, 2]) expect([...piecesOf(text)].join('')).toBe(JSON.stringify({ value }));
      },
    ),
    { numRuns: 50 },
  );
});

it('no piece of a large plan is large', () => {
  const items = Array.from({ length: 10_000 }, (_, at) => ({ key: `volume-${at}`, because: 'it is Released' }));
  const plan = { phases: [{ steps: [{ items, evidence: [{ rows: items.map(Object.values) }] }] }] };
  expect(Math.max(...[...piecesOf(jsonText(plan))].map(({ length }) => length))).toBeLessThan(40_000);
});
