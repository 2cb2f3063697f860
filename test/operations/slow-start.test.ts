import { afterEach, expect, it, vi } from 'vitest';
import { DrctlError } from '../../src/model/errors.ts';
import { warnOfSlowStart, withWayToKeep } from '../../src/operations/way-to-protect.ts';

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

it('a run that another one turns away prints the command that keeps the volumes, and keeps its exit code', () => {
  const busy = new DrctlError('ClusterBusy', 'user', 'run 1 is not finished', { exit: 'driven' });
  const target = { name: 'prod', class: 'production', cluster: { kubeconfig: '/k', context: 'eu' } } as const;
  expect(withWayToKeep(busy, target, 'shop')).toMatchObject({
    exit: 'driven',
    nextSteps: [expect.stringMatching(/--context eu get pv .*"shop".*Retain/)],
  });
});

it.each([
  ['StoreFull', 1],
  ['StoreUnreachable', 1],
  ['NotPermitted', 1],
  ['WrongCluster', 0],
  ['Interrupted', 0],
])('a run that %s turns away prints %i such commands', (code, count) => {
  const target = { name: 'prod', class: 'production', cluster: { kubeconfig: '/k', context: 'eu' } } as const;
  expect(withWayToKeep(new DrctlError(code, 'target', 'no'), target, 'shop')).toHaveProperty('nextSteps.length', count);
});
