import { describe, expect, it } from 'vitest';
import { kubePatch } from '../../../src/changes/kube-patch.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { itemsOf } from '../planning.ts';
import { ALL, app, controller, EAST, Hub, of, overriding, SETS, WEST } from './hub.ts';

describe('what two clusters have stopped', () => {
  const layOut = (): Hub =>
    new Hub(
      controller(SETS, 'Deployment'),
      app('root', { namespace: 'argocd' }),
      app('east-shop', { server: EAST, parent: 'root', set: 'all' }),
      app('west-shop', { server: WEST, parent: 'root', set: 'all' }),
    );

  async function freezeFor(hub: Hub, target: string): Promise<void> {
    const planned = await hub.carryOut('freeze', ALL, of(target));
    const answered = of(target, overriding(planned, `shared:${SETS}`));
    expect(await hub.carryOut('freeze', ALL, answered)).toMatchObject({ effect: 'satisfied' });
  }

  it('is switched on by whoever lets go last, and each gives back its own Applications only', async () => {
    const hub = layOut();
    const before = structuredClone(hub.objects.map(({ spec }) => spec));
    await freezeFor(hub, 'east');
    await freezeFor(hub, 'west');
    expect(hub.acting).toEqual([]);
    expect(await hub.carryOut('unfreeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
    expect(hub.acting).toEqual(['east-shop']);
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 0 });
    expect(await hub.carryOut('unfreeze', ALL, of('west'))).toMatchObject({ effect: 'satisfied' });
    expect(hub.objects.map(({ spec }) => spec)).toEqual(before);
    const left = hub.objects.flatMap(({ metadata }) => Object.keys(metadata.annotations ?? {}));
    expect(left).toEqual([]);
  });

  it('stays off if it was pointed at the other cluster since, until that one lets go', async () => {
    const hub = new Hub(app('east-shop', { server: EAST }), app('west-shop', { server: WEST }));
    await freezeFor(hub, 'east');
    await freezeFor(hub, 'west');
    Object.assign(hub.find('east-shop')['spec'] ?? {}, { destination: { server: WEST, namespace: 'shop' } });
    expect(await hub.carryOut('unfreeze', ALL, of('east'))).toMatchObject({ guards: [{ name: 'protected' }] });
    await freezeFor(hub, 'west');
    expect(await hub.carryOut('unfreeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
    expect(hub.acting).toEqual([]);
    await hub.carryOut('unfreeze', ALL, of('west'));
    expect(hub.acting).toEqual(['east-shop', 'west-shop']);
  });

  it.each([{ server: WEST }, { name: 'standby' }, { name: 'in-cluster' }])(
    'asks before it starts an Application that was pointed at %j since',
    async (to) => {
      const hub = new Hub(app('shop', { server: EAST }));
      await freezeFor(hub, 'east');
      Object.assign(hub.find('shop')['spec'] ?? {}, { destination: { ...to, namespace: 'shop' } });
      const asked = await hub.carryOut('unfreeze', ALL, of('east'));
      expect(asked).toMatchObject({ guards: [{ name: 'destination' }] });
      expect(hub.acting).toEqual([]);
      await hub.carryOut('unfreeze', ALL, of('east', overriding(asked, 'destination:shop')));
      expect(hub.acting).toEqual(['shop']);
    },
  );

  it('objects to an undo of the freeze, which would not have Argo CD compare first', async () => {
    const hub = layOut();
    await freezeFor(hub, 'west');
    expect(await hub.plan('unfreeze', ALL, of('west'))).toMatchObject({
      ifAtOnce: expect.stringContaining('Run end-protection instead') as string,
    });
    // a script of the plan asks before it gives sync back
    const [first] = itemsOf(await hub.plan('unfreeze', ALL, of('west')));
    expect(first?.beforeLast).toContain('its sync status is not Unknown');
  });

  it('is not called active when another namespace needs it stopped too', async () => {
    const hub = layOut();
    await freezeFor(hub, 'west');
    const planned = await hub.plan('freeze', ALL, { ...of('west'), about: 'blog' });
    expect(planned).toMatchObject({ effect: 'changes', because: expect.stringContaining('stopped already') as string });
    expect(planned).not.toHaveProperty('wrong');
    expect(await hub.plan('freeze', ALL, of('east'))).toMatchObject({
      wrong: 'Argo CD can change this cluster by itself: 1 Application',
    });
  });

  it.each([
    ['ConfigMap/a is part of applications argocd/a and b', true],
    ['Namespace/a is part of applications argocd/a and b', false],
    ['Resource argoproj.io/Application/argocd/a appeared 2 times among application resources.', false],
  ])('lets a person override the collision "%s": %s', async (message, overridable) => {
    const hub = layOut();
    await freezeFor(hub, 'west');
    const status = { conditions: [{ type: 'SharedResourceWarning', message }] };
    hub.objects = hub.objects.map((one) => (one.metadata.name === 'root' ? { ...one, status } : one));
    expect(await hub.plan('unfreeze', ALL, of('west'))).toMatchObject({ guards: [{ overridable }] });
  });

  it('does not keep one cluster from letting go because the sources of the other collide', async () => {
    const hub = layOut();
    await freezeFor(hub, 'east');
    await freezeFor(hub, 'west');
    const status = { conditions: [{ type: 'RepeatedResourceWarning', message: 'twice' }] };
    hub.objects = hub.objects.map((one) => (one.metadata.name === 'root' ? { ...one, status } : one));
    expect(await hub.carryOut('unfreeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
    expect(await hub.plan('unfreeze', ALL, of('west'))).toMatchObject({
      effect: 'blocked',
      guards: [{ name: 'collision' }],
    });
  });

  it('is not switched on by the undo of one freeze', async () => {
    const hub = layOut();
    const planned = await hub.plan('freeze', { applications: ['root'] }, of('east'));
    const [taken] = planned.effect === 'changes' ? planned.items.flatMap(({ changes }) => changes) : [];
    hub.write(taken!);
    const undo = kubePatch.reverse?.(taken!, null);
    expect(await kubePatch.guard(undo!, stillWorld({ objects: hub.objects }))).toEqual({ go: true });
    await freezeFor(hub, 'west');
    expect(await kubePatch.guard(undo!, stillWorld({ objects: hub.objects }))).toEqual({
      go: false,
      because: 'Application argocd/root stays stopped: west/freeze (run run-1) still needs that',
    });
  });

  it('is let go also where no Application is left: the controller runs again', async () => {
    const hub = layOut();
    await freezeFor(hub, 'east');
    hub.objects = hub.objects.filter(({ kind }) => kind !== 'Application');
    expect(await hub.carryOut('unfreeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 1 });
  });

  it('names run, time and destination of each holder on the object', async () => {
    const hub = layOut();
    await freezeFor(hub, 'east');
    await freezeFor(hub, 'west');
    const { annotations = {} } = hub.find('root').metadata;
    const marks = Object.entries(annotations).filter(([key]) => key.startsWith('holder.drctl/'));
    expect(marks.map(([key, text]) => [key, JSON.parse(text) as object])).toEqual([
      ['holder.drctl/east-000', { by: 'east/freeze', run: 'run-1', at: '2026-12-17T18:00:00.000Z', knownAs: [EAST] }],
      ['holder.drctl/west-000', { by: 'west/freeze', run: 'run-1', at: '2026-12-17T18:00:00.000Z', knownAs: [WEST] }],
    ]);
  });

  it('is not left to nobody when both let go at once: the second write fails, and is planned again', async () => {
    const hub = layOut();
    await freezeFor(hub, 'east');
    await freezeFor(hub, 'west');
    const letGo = async (target: string) => {
      const planned = await hub.plan('unfreeze', { applications: ['root'] }, of(target));
      return planned.effect === 'changes' ? planned.items.find(({ key }) => key === 'Application root') : undefined;
    };
    const [east, west] = [await letGo('east'), await letGo('west')];
    hub.write(east!.changes[0]!);
    expect(() => hub.write(west!.changes[0]!)).toThrow('has changed');
    await hub.carryOut('unfreeze', ALL, of('west'));
    expect(hub.acting).toContain('root');
  });

  it('by a drctl that left no marks, still is that of its target, and is joined like any other', async () => {
    const hub = layOut();
    const note = { metadata: { annotations: { 'drctl/freeze': '{"automated":{"prune":true},"by":"east/freeze"}' } } };
    const root = hub.find('root');
    hub.objects = hub.objects.map((one) =>
      one === root
        ? {
            ...one,
            metadata: { ...one.metadata, ...note.metadata },
            spec: { ...(one['spec'] as object), syncPolicy: {} },
          }
        : one,
    );
    expect(await hub.plan('unfreeze', { applications: ['root'] }, of('west'))).toMatchObject({ effect: 'satisfied' });
    await freezeFor(hub, 'west');
    await hub.carryOut('unfreeze', ALL, of('west'));
    expect(hub.acting).not.toContain('root');
    await hub.carryOut('unfreeze', ALL, of('east'));
    expect(hub.acting).toContain('root');
  });
});

describe('what was stopped for two namespaces, by runs that follow one another', () => {
  const shop = of('east', { run: 'first', about: 'shop' });
  const blog = of('east', { run: 'second', about: 'blog' });
  const none = of('east', { run: 'third' });
  const layOut = (): Hub => new Hub(app('shop', { server: EAST }), app('blog', { server: EAST }));

  it.each([
    ['another namespace', blog],
    ['none that its runbook names', none],
  ])('stays stopped for %s', async (_, other) => {
    const hub = layOut();
    await hub.carryOut('freeze', ALL, shop);
    await hub.carryOut('freeze', ALL, other);
    const unfrozen = await hub.carryOut('unfreeze', ALL, of('east', { run: 'start', about: 'shop' }));
    expect(hub.acting).toEqual([]);
    expect(unfrozen.because).toContain(`(run ${other.run}) still needs that`);
    await hub.carryOut('unfreeze', ALL, other);
    expect(hub.acting).toEqual(['shop', 'blog']);
  });

  it('is let go by a later run about that namespace, and not by one about another', async () => {
    const hub = layOut();
    await hub.carryOut('freeze', ALL, shop);
    await hub.carryOut('unfreeze', ALL, blog);
    expect(hub.acting).toEqual([]);
    await hub.carryOut('unfreeze', ALL, of('east', { run: 'start', about: 'shop' }));
    expect(hub.acting).toEqual(['shop', 'blog']);
  });

  it.each([
    ['by a run that names no namespace', shop, none],
    ['after a run that names none', none, shop],
  ])('is let go %s, where it is the only thing that was stopped', async (_, first, later) => {
    const hub = layOut();
    await hub.carryOut('freeze', ALL, first);
    await hub.carryOut('unfreeze', ALL, later);
    expect(hub.acting).toEqual(['shop', 'blog']);
    expect(hub.objects.flatMap(({ metadata }) => Object.keys(metadata.annotations ?? {}))).toEqual([]);
  });
});

describe('a comparison that Argo CD began some time ago', () => {
  const shop = of('east', { run: 'run-1' }, true);
  // planned at 12:00
  const layOut = (reconciledAt: string) => new Hub(app('shop', { status: { reconciledAt } }));

  it('is asked for again by each process, however young it is', async () => {
    const hub = layOut('2026-11-20T11:59:59Z');
    await hub.carryOut('freeze', ALL, shop);
    for (const note of ['east/freeze', 'east/freeze again', 'east/freeze']) {
      for (const item of itemsOf(await hub.plan('unfreeze', ALL, { ...shop, justDone: () => [] })))
        for (const change of item.changes.slice(0, item.ready)) hub.write(change, shop.run);
      expect(hub.find('shop').metadata.annotations).toMatchObject({ 'drctl/unfreeze': note });
    }
    expect(hub.acting).toEqual([]);
  });

  it.each([
    ['2026-11-20T11:58:00.000Z', []],
    ['2026-11-20T11:56:00.000Z', ['shop']],
  ])('counts only if it is newer than the freeze, whoever takes the request off: frozen at %s', async (at, acting) => {
    const hub = layOut('2026-11-20T11:57:00Z');
    hub.writesAt = at;
    await hub.carryOut('freeze', ALL, shop);
    await hub.carryOut('unfreeze', ALL, shop);
    expect(hub.acting).toEqual(acting);
  });

  it('is believed the second time where comparisons take minutes', async () => {
    const hub = layOut('2026-11-20T11:57:00Z');
    await hub.carryOut('freeze', ALL, shop);
    expect(hub.acting).toEqual([]);
    await hub.carryOut('unfreeze', ALL, shop);
    expect(hub.acting).toEqual(['shop']);
  });
});

describe('what two runs on one cluster have stopped, one opened with --alongside', () => {
  const first = of('east', { run: 'first' });
  const second = of('east', { run: 'second', beside: 'first' });
  const shop = { applications: ['shop'] };
  const layOut = (): Hub => new Hub(app('shop', { server: EAST }), app('blog', { server: EAST }));

  it.each([
    ['the first', first, second],
    ['the second', second, first],
  ])('stays stopped for the other where %s lets go', async (_, one, other) => {
    const hub = layOut();
    await hub.carryOut('freeze', ALL, first);
    await hub.carryOut('freeze', shop, second);
    const unfrozen = await hub.carryOut('unfreeze', shop, one);
    expect(hub.acting).toEqual([]);
    expect(unfrozen.because).toContain(`1 of them stay stopped: east/freeze (run ${other.run}) still needs that`);
    await hub.carryOut('unfreeze', shop, other);
    expect(hub.acting).toEqual(['shop']);
  });

  it('is not let go by a second run that has stopped nothing itself', async () => {
    const hub = layOut();
    await hub.carryOut('freeze', ALL, first);
    await hub.carryOut('unfreeze', ALL, second);
    expect(hub.acting).toEqual([]);
  });

  it('is let go by a run that is opened later, also what the second has left', async () => {
    const hub = layOut();
    await hub.carryOut('freeze', ALL, first);
    await hub.carryOut('freeze', shop, second);
    await hub.carryOut('unfreeze', ALL, first);
    expect(hub.acting).toEqual(['blog']);
    await hub.carryOut('unfreeze', ALL, of('east', { run: 'third' }));
    expect(hub.acting).toEqual(['shop', 'blog']);
  });

  it('is joined and left by a second run also where a drctl without marks has stopped it', async () => {
    const hub = layOut();
    const { cluster: _, ...unmarked } = first;
    await hub.carryOut('freeze', shop, unmarked);
    await hub.carryOut('freeze', shop, second);
    await hub.carryOut('unfreeze', shop, second);
    expect(hub.acting).toEqual(['blog']);
    await hub.carryOut('unfreeze', shop, first);
    expect(hub.acting).toEqual(['shop', 'blog']);
  });
});
