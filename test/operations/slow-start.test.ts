import { afterEach, expect, it, vi } from 'vitest';
import { warnOfSlowStart } from '../../src/operations/way-to-protect.ts';

afterEach(() => vi.useRealTimers());

it.each([
  [5_000, 0],
  [60_000, 2],
])('a start of %i ms prints %i kubectl commands for the cluster of the target', (ms, commands) => {
  vi.useFakeTimers();
  const tell = vi.fn<() => void>();
  const end = warnOfSlowStart(
    { name: 'prod', class: 'production', cluster: { kubeconfig: '/k', context: 'eu' } },
    'shop',
    { tell },
  );
  vi.advanceTimersByTime(ms);
  end();
  vi.runAllTimers();
  expect(JSON.stringify(tell.mock.calls).match(/kubectl --kubeconfig \/k --context eu/g) ?? []).toHaveLength(commands);
});
