import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject } from '../../inventory/objects.ts';
import { app, controller, Hub, of } from './hub.ts';

const ALL = { all: true };
const HERE = of('hub', {}, true);
const DESTINATION = { server: 'https://kubernetes.default.svc', namespace: 'shop' };

/** Argo CD has synced it before. */
const history = [{ id: 0 }];

/** Frozen, then Argo CD has a status: what an unfreeze then comes to. */
async function unfrozenWith(status: JsonObject, source: JsonObject = { path: 'shop' }): Promise<[Hub, string]> {
  const hub = new Hub(app('shop', { source }));
  await hub.carryOut('freeze', ALL, HERE);
  hub.objects = hub.objects.map((one) =>
    one.kind === 'Application' ? { ...one, status: { history, ...status } } : one,
  );
  const planned = await hub.carryOut('unfreeze', ALL, HERE);
  const next = planned.effect === 'blocked' ? planned.next : [];
  return [hub, [`${planned.effect}: ${planned.because}`, ...next].join('\n')];
}

const compared = (more: JsonObject, conditions: JsonObject[] = []): JsonObject => ({
  sync: { status: 'Synced', ...more },
  conditions,
});

describe('argocd/unfreeze gives nothing back on a comparison that says nothing', () => {
  const cases: readonly { why: string; status: JsonObject; says: string }[] = [
    {
      why: 'the source cannot be read',
      status: compared({ status: 'Unknown' }, [{ type: 'ComparisonError', message: 'failed to load target state' }]),
      says: 'ComparisonError: failed to load target state',
    },
    {
      why: 'the status of before is still there, beside the error',
      status: compared({ status: 'OutOfSync' }, [{ type: 'InvalidSpecError', message: 'no project "shop"' }]),
      says: 'InvalidSpecError: no project "shop"',
    },
    { why: 'nobody says why', status: compared({ status: 'Unknown' }), says: 'its sync status is Unknown' },
    { why: 'there was none', status: {}, says: 'its sync status is not there' },
    {
      why: 'it was with another source',
      status: compared({ comparedTo: { source: { path: 'old' }, destination: DESTINATION } }),
      says: 'changes: still off: 1 object of Argo CD',
    },
    {
      why: 'it was with another destination',
      status: compared({ comparedTo: { source: { path: 'shop' }, destination: { ...DESTINATION, namespace: 'old' } } }),
      says: 'changes: still off: 1 object of Argo CD',
    },
  ];
  it.each(cases)('$why', async ({ status, says }) => {
    const [hub, end] = await unfrozenWith(status);
    expect(end).toContain(says);
    expect(hub.acting).toEqual([]);
  });

  it('and names the command that has Argo CD look again', async () => {
    const [, end] = await unfrozenWith(compared({ status: 'Unknown' }));
    expect(end).toContain('kubectl annotate -n argocd applications.argoproj.io shop argocd.argoproj.io/refresh=normal');
  });
});

it('argocd/unfreeze takes a comparison for good where Argo CD leaves out what is empty, or hydrates the source', async () => {
  const source = { path: 'shop', directory: { recurse: false }, targetRevision: '' };
  const status = compared({ comparedTo: { source: { path: 'shop', directory: {} }, destination: DESTINATION } });
  const [hub, end] = await unfrozenWith(status, source);
  expect(end).toContain('satisfied');
  expect(hub.acting).toEqual(['shop']);
});

it('argocd/unfreeze compares all sources of an Application that has several', async () => {
  const hub = new Hub(app('shop'));
  await hub.carryOut('freeze', ALL, HERE);
  const layOut = (sources: JsonObject[]): void => {
    const status = compared({ comparedTo: { sources, source: { repoURL: '' }, destination: DESTINATION } });
    const spec = { sources: [{ path: 'a' }, { path: 'b' }], destination: DESTINATION };
    hub.objects = hub.objects.map((one) => (one.kind === 'Application' ? { ...one, spec, status } : one));
  };
  layOut([{ path: 'a' }]);
  expect(await hub.carryOut('unfreeze', ALL, HERE)).toMatchObject({ effect: 'changes' });
  layOut([{ path: 'a' }, { path: 'b' }]);
  expect(await hub.carryOut('unfreeze', ALL, HERE)).toMatchObject({ effect: 'satisfied' });
});

it('argocd/unfreeze of others goes on where Argo CD cannot compare one of them; what is above that one waits', async () => {
  const hub = new Hub(
    app('root', { namespace: 'argocd' }),
    app('lost', { parent: 'root' }),
    app('shop', { parent: 'other' }),
  );
  await hub.carryOut('freeze', ALL, HERE);
  hub.objects = hub.objects.map((one) => (one.metadata.name === 'lost' ? { ...one, status: { history } } : one));
  expect(await hub.carryOut('unfreeze', ALL, HERE)).toMatchObject({
    effect: 'blocked',
    guards: [{ name: 'compared', object: 'lost', overridable: false }],
  });
  expect(hub.acting).toEqual(['shop']);
});

it('argocd/freeze has nothing to do after an unfreeze that was given up', async () => {
  const hub = new Hub(app('shop'));
  await hub.carryOut('freeze', ALL, HERE);
  const planned = await hub.plan('unfreeze', ALL, HERE);
  if (planned.effect === 'changes') hub.write(planned.items[0]!.changes[0]!);
  expect(hub.find('shop').metadata.annotations).toHaveProperty('drctl/unfreeze');
  expect(await hub.plan('freeze', ALL, HERE)).toMatchObject({ effect: 'satisfied' });
});

describe('argocd/unfreeze of an Application that was never synced, and whose source is not there', () => {
  const layOut = async (...more: KubeObject[]): Promise<Hub> => {
    const hub = new Hub(app('shop', { status: { sync: { status: 'Unknown' } } }), ...more);
    await hub.carryOut('freeze', ALL, HERE);
    return hub;
  };

  it('gives back what it had: there is nothing to prune', async () => {
    const hub = await layOut();
    expect(await hub.carryOut('unfreeze', ALL, HERE)).toMatchObject({
      effect: 'satisfied',
      mind: expect.stringContaining('Application shop, which Argo CD cannot compare (Unknown)'),
    });
    expect(hub.acting).toEqual(['shop']);
  });

  it('is blocked where something keeps data: an earlier Application of that name may have made it', async () => {
    const hub = await layOut(claimObject({}));
    expect(await hub.carryOut('unfreeze', ALL, HERE)).toMatchObject({
      effect: 'blocked',
      guards: [{ name: 'compared' }],
    });
  });

  it.each([
    [{ annotations: { 'argocd.argoproj.io/tracking-id': 'shop:/PersistentVolumeClaim:blog/data' } }, 'blocked'],
    [{ labels: { 'app.kubernetes.io/instance': 'shop' } }, 'blocked'],
    [{ labels: { 'app.kubernetes.io/instance': 'blog' } }, 'satisfied'],
  ])('with a claim in another namespace that has %j, it ends %s', async (marks, effect) => {
    const hub = await layOut({ ...claimObject({}), metadata: { name: 'data', namespace: 'blog', ...marks } });
    expect(await hub.carryOut('unfreeze', ALL, HERE)).toMatchObject({ effect });
  });
});

it('argocd/freeze waits for a sync that prunes, or that another run of drctl asked for', async () => {
  const one = app('shop', { automated: null, status: { operationState: { phase: 'Running' } } });
  const running = (prune: boolean) => ({ ...one, operation: { initiatedBy: { username: 'drctl' }, sync: { prune } } });
  const asked = { ...HERE, synced: () => new Set([one.metadata.uid ?? '']) };
  expect((await new Hub(running(true)).plan('freeze', ALL, asked)).effect).not.toBe('satisfied');
  expect((await new Hub(running(false)).plan('freeze', ALL, asked)).effect).toBe('satisfied');
  expect((await new Hub(running(false)).plan('freeze', ALL, HERE)).effect).not.toBe('satisfied');
});

it.each([
  ['runs outside the cluster', [], ['shop']],
  ['is stopped', [controller('argocd-application-controller', 'StatefulSet', 0)], []],
])('argocd/unfreeze, where the application controller %s', async (_, workloads, acting) => {
  const hub = new Hub(app('shop'));
  await hub.carryOut('freeze', ALL, HERE);
  const applications = hub.objects.filter(({ kind }) => kind === 'Application');
  hub.objects = [...workloads, ...applications.map((one) => ({ ...one, status: { history, ...compared({}) } }))];
  await hub.carryOut('unfreeze', ALL, HERE);
  expect(hub.acting).toEqual(acting);
});

it('argocd/unfreeze takes no comparison of an Application that Argo CD skips, though its request is gone', async () => {
  const hub = new Hub(app('shop'));
  await hub.carryOut('freeze', ALL, HERE);
  hub.objects = hub.objects.map((one) => {
    const annotations = { ...one.metadata.annotations, 'argocd.argoproj.io/skip-reconcile': 'true' };
    return one.kind === 'Application' ? { ...one, metadata: { ...one.metadata, annotations } } : one;
  });
  await hub.carryOut('unfreeze', ALL, HERE);
  expect(hub.acting).toEqual([]);
});
