import { expect, it } from 'vitest';
import { judgeAnswer } from '../../src/changes/stored.ts';
import type { Change } from '../../src/model/change.ts';

const MARK = 'holder.drctl/ce190502.shop';
const kind = { apiVersion: 'velero.io/v1', kind: 'Schedule' };
const pause: Change = {
  kind: 'kube/patch',
  object: { endpoint: 'cluster', ...kind, name: 'hourly' },
  before: { metadata: { annotations: { [MARK]: null } }, spec: { paused: null } },
  after: { metadata: { annotations: { [MARK]: '{}' } }, spec: { paused: true } },
  risk: 'safe',
  body: {},
};
const answer = (annotations: Record<string, string>, spec: object) => ({
  ...kind,
  metadata: { name: 'hourly', annotations },
  spec,
});

it('says nothing of a patch that was stored, though the door has put the run into its mark', () => {
  expect(judgeAnswer(pause, answer({ [MARK]: '{"run":"a5xs"}' }, { paused: true }))).toEqual({});
});

it('warns where the object is stopped, and its mark was not stored', () => {
  expect(judgeAnswer(pause, answer({}, { paused: true }))['warning']).toContain('did not store');
});

it('does not count a patch of which nothing was stored', () => {
  expect(() => judgeAnswer(pause, answer({}, {}))).toThrow(expect.objectContaining({ sendFailure: 'not-performed' }));
});
