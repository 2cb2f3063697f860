import { expect, it } from 'vitest';
import { givenParameters } from '../../src/cli/session-flags.ts';

it('does not drop one of two values of a parameter', () => {
  expect(() => givenParameters({ param: ['namespace=shop', 'namespace=blog'] })).toThrow('given twice');
  expect(givenParameters({ param: ['namespace=shop', 'namespace=shop'] })).toEqual({ namespace: 'shop' });
});
