import { expect, it } from 'vitest';
import { holdsKind } from '../../../src/actions/velero/backup-scope.ts';

const scopeOf = (included: string[], excluded: string[] = []) => ({ included, excluded, isSelected: false });

it.each([
  ['Certificate', scopeOf([]), true],
  ['Certificate', scopeOf(['certificates.cert-manager.io']), true],
  ['Certificate', scopeOf(['secrets']), false],
  ['CleanupPolicy', scopeOf([], ['cleanuppolicies']), false],
  ['Ingress', scopeOf(['ingresses']), true],
])('whether a backup holds %s is told also of a kind that drctl does not know: %j', (kind, scope, holds) => {
  expect(holdsKind(scope, kind)).toBe(holds);
});
