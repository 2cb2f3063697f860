import { expect, it } from 'vitest';
import { releasedText } from '../../../src/actions/pv/dump-notes.ts';
import { pvObject } from '../../inventory/objects.ts';

const dumped = (name: string, claim: string, phase: string) => pvObject({ name, claim, phase });
const RELEASED = dumped('pv-cy', 'shop/cy', 'Released');

it('names a volume that was Released in its dump, if nothing else brings its claim back', () => {
  expect(releasedText('shop', [RELEASED], [])).toContain('pv-cy of claim cy was not Bound in its dump');
  expect(releasedText('shop', [RELEASED], [{ name: 'cy' }])).toBeUndefined();
  expect(releasedText('shop', [RELEASED, dumped('pv-new', 'shop/cy', 'Bound')], [])).toBeUndefined();
  expect(releasedText('blog', [RELEASED], [])).toBeUndefined();
});
