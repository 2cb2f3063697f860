import { afterEach, describe, expect, it } from 'vitest';
import { ACTIONS } from '../../src/actions/index.ts';
import { coverStep } from '../../src/engine/planning/cover.ts';
import { changeDigestOf, type Change } from '../../src/model/change.ts';
import { digestOf } from '../../src/model/digest.ts';
import type { Json } from '../../src/model/json.ts';
import type { Planned } from '../../src/model/action.ts';
import { Bench, nextChange } from './law-bench.ts';
import { until } from './laid-volumes.ts';
import type { LawWorld } from './law-worlds.ts';

const itemsOf = (planned: Planned) => (planned.effect === 'changes' ? planned.items : []);
const changesOf = (planned: Planned): Change[] => itemsOf(planned).flatMap((item) => [...item.changes]);
type LayOut = () => Promise<Bench>;

/** Holds these actions to the laws, each in its own small cluster. */
export function holdToLaws(worlds: readonly LawWorld[]): void {
  const titled = worlds.map((law) => [`${law.action}: ${law.name}`, law] as const);
  const converging = titled.filter(([, law]) => ACTIONS.find(({ name }) => name === law.action)?.kind === 'converge');
  const open: Bench[] = [];
  afterEach(async () => {
    await Promise.all(open.splice(0).map((bench) => bench.close()));
  });
  const layOut = async (law: LawWorld): Promise<Bench> => {
    const bench = await Bench.lay(law);
    open.push(bench);
    return bench;
  };
  describe.each(titled)('%s', (_, law) => {
    looking(() => layOut(law));
  });
  describe.each(converging)('%s', (title, law) => {
    doing(() => layOut(law));
    takingBack(title, () => layOut(law));
  });
}

function looking(layOut: LayOut): void {
  it('plans, only reads, only what target rbac asks for, says the same twice, and survives JSON', async () => {
    const bench = await layOut();
    const planned = await bench.plan();
    if (planned.effect === 'blocked') throw new Error(planned.because);
    expect(planned.effect).toBe('changes');
    const again = await bench.plan();
    expect(digestOf(again)).toBe(digestOf(planned));
    expect(digestOf(JSON.parse(JSON.stringify(planned)))).toBe(digestOf(planned));
    const sent = bench.takeAudit();
    // a once action may look as well: whether there is such a pod
    expect(sent.length > 0 || bench.action.kind === 'once').toBe(true);
    const writes = sent.filter(({ verb, dryRun }) => !dryRun && !READS.test(verb));
    expect(writes).toEqual([]);
    const denied = sent.filter((entry) => !bench.mayRead(entry));
    expect(denied.map(({ verb, path }) => `${verb} ${path}`)).toEqual([]);
  });

  it('stays inside what it says it touches', async () => {
    const bench = await layOut();
    const changes = changesOf(await bench.plan());
    expect(changes.filter((change) => !bench.covers(change))).toEqual([]);
  });
}

function doing(layOut: LayOut): void {
  it('takes a read that fails for "cannot see", never for "nothing there"', async () => {
    const bench = await layOut();
    await bench.plan();
    bench.takeAudit();
    await bench.plan();
    const reads = bench.takeAudit();
    const said: string[] = [];
    for (const nth of reads.keys()) {
      const status = { code: 403, reason: 'Forbidden', message: 'not for you' };
      const fault = bench.sandbox.faults.add({ match: { client: 'drctl/', nth: nth + 1 }, action: { status } });
      const planned = await bench.planOrRefusal();
      bench.sandbox.faults.remove(fault);
      // what the API serves is read anew from time to time: one plan may have a read less than the one before
      const refused = bench.takeAudit().find((entry) => entry.status === 403);
      // only a slow machine meets that read here, and a refusal of it counts as one of the kind that was asked for
      if (refused && refused.path !== '/apis' && !ONLY_WARNS.test(refused.path))
        said.push(`${planned} (after ${refused.verb} ${refused.path})`);
      await bench.quiet();
    }
    expect(
      said.filter((one) => !/^(CannotSee|blocked: .*\(403\)|changes: .*then it is blocked: cannot see)/.test(one)),
    ).toEqual([]);
    expect(said.length).toBeGreaterThan(reads.length / 2);
  });

  it('ends satisfied, and every plan on the way is covered by the first', async () => {
    const bench = await layOut();
    const first = itemsOf(await bench.plan());
    const done: Change[] = [];
    await bench.meanwhile();
    await until(async () => {
      const planned = await bench.plan();
      if (planned.effect === 'blocked') throw new Error(`blocked on the way: ${planned.because}`);
      const verdict = coverStep(itemsOf(planned), [{ items: first }], done, bench.verbsOf);
      expect(verdict).toEqual({ covered: true });
      const next = nextChange(itemsOf(planned));
      if (next) {
        await bench.perform(next);
        done.push(next);
      }
      return planned.effect === 'satisfied';
    });
    const digests = done.map(changeDigestOf);
    expect(new Set(digests).size).toBe(digests.length);
  });
}

/** These reads only add a warning, and must hold no step up: a second Velero, ApplicationSets of other namespaces, a Velero without pods, the trial of a manifest in another namespace. */
const ONLY_WARNS =
  /^\/apis\/velero\.io\/v1\/backupstoragelocations|\/v1alpha1\/applicationsets\?|\/namespaces\/velero\/deployments\?|\/namespaces\/default\/.*dryRun=/;

function takingBack(title: string, layOut: LayOut): void {
  it('reversing restores, where there is a way back', async () => {
    const bench = await layOut();
    const first = changesOf(await bench.plan());
    const done: { change: Change; result: Json }[] = [];
    await bench.meanwhile();
    await until(async () => {
      const planned = await bench.plan();
      const change = nextChange(itemsOf(planned));
      if (change) done.push({ change, result: await bench.perform(change) });
      return planned.effect === 'satisfied';
    });
    const back = done
      .toReversed()
      .flatMap(({ change, result }) => bench.kindOf(change).reverse?.(change, result) ?? []);
    // one whose guard finds that the world went on is not performed: a claim on its volume keeps it
    for (const change of back) await bench.perform(change).catch(() => undefined);
    bench.rest();
    const restored = changesOf(await bench.plan()).map(changeDigestOf);
    expect(restored).toEqual(HAS_A_WAY_BACK.has(title) ? first.map(changeDigestOf) : []);
  });
}

/** Of all others nothing is undone: a kept volume stays kept, a claim on its volume stays there, a snapshot stays. */
const HAS_A_WAY_BACK: ReadonlySet<string> = new Set([
  'argocd/freeze: an app-of-apps that heals itself',
  'argocd/freeze: what an ApplicationSet made',
  'argocd/freeze: one cluster of two',
  'argocd/freeze: two Applications that heal each other',
  'argocd/unfreeze: what another cluster holds as well',
  'flux/reconciliation: suspended',
  'flux/reconciliation: as it was before',
  'velero/schedule: paused',
  'velero/schedule: as it was before',
  'velero/location: read-only',
  'ebs/mark: volumes whose claims are gone',
  'ebs/note-claim: a disk that was made for another claim',
  'argocd/unfreeze: what was frozen, from the leaves up',
  'kube/apply: only what is missing',
  'kube/patch: fields set and removed',
  'kube/scale: up',
]);

const READS = /^(get|list|watch|Describe\w+|GetCallerIdentity)$/;
