import { expect, it } from 'vitest';
import { Turns } from '../../src/engine/performing/turns.ts';
import { make, patching } from '../consequences/objects.ts';

const write = [patching(make('v1 ConfigMap shop/banner'), { data: { text: 'back soon' } })];

it('a batch waits for the one before it, also for one that fails. An urgent one does not wait', async () => {
  const turns = new Turns();
  const sent: string[] = [];
  const slow = Promise.withResolvers<void>();
  const take = (step: string, isUrgent: boolean, work = Promise.resolve()) =>
    turns.take(step, write, isUrgent, () => {
      sent.push(step);
      return work;
    });
  const all = Promise.allSettled([take('slow', false, slow.promise), take('next', false)]);
  await new Promise(setImmediate);
  await take('urgent', true);
  expect([sent, turns.busy]).toEqual([['slow', 'urgent'], ['slow']]);
  slow.reject(new Error('no answer'));
  await all;
  expect([sent, turns.busy]).toEqual([['slow', 'urgent', 'next'], []]);
});
