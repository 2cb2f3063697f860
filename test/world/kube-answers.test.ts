import { expect, it } from 'vitest';
import { kubeAnswerOf } from '../../src/world/kube/answers.ts';

it('an unknown field is named without the whole object', () => {
  const reason = 'strict decoding error: unknown field "spec.paused"';
  const message = ` "" is invalid: patch: Invalid value: ${JSON.stringify('{"spec":{"paused":true}}')}: ${reason}`;
  const body = Buffer.from(JSON.stringify({ kind: 'Status', message }));
  expect(kubeAnswerOf({ status: 422, headers: {}, body }, 0)).toMatchObject({ failure: { reason } });
});
