import { expect, test } from 'vitest';
import { takesFurther } from '../../src/engine/planning/same-field.ts';
import { applying, deleting, make, scaling } from '../consequences/objects.ts';

const set = make('apps/v1 StatefulSet shop/db', { spec: { replicas: 0 } });

test('a later start explains why a stop is wanted again, but not why the set is gone', () => {
  const [start, stop, create] = [scaling(set, 0, 3), scaling(set, 3, 0), applying(set, true)];
  expect([takesFurther(start, stop), takesFurther(start, create), takesFurther(deleting(set), create)]).toEqual([
    true,
    false,
    true,
  ]);
});
