import { expect, it } from 'vitest';
import { holdKeyOf } from '../../src/model/hold-mark.ts';

const CLUSTER = 'ce190502-0000-4000-8000-000000000000';
const LONG = 'payments-reconciliation-service-eu-central-1-ledger';

it('gives namespaces with the same long end marks of their own, which Kubernetes takes as keys', () => {
  const keys = [`blue-${LONG}`, `green-${LONG}`, `blue-${LONG}.a5xs`, LONG, 'shop'].map((one) =>
    holdKeyOf(CLUSTER, one),
  );
  expect(new Set(keys).size).toBe(keys.length);
  for (const key of keys) expect(key).toMatch(/^holder\.drctl\/[a-z\d][a-z\d.-]{0,61}[a-z\d]$/);
});
