import { pvRebind } from '../../src/actions/pv/rebind.ts';
import { pvSetAside } from '../../src/actions/pv/set-aside.ts';
import { veleroRestore } from '../../src/actions/velero/restore.ts';
import { textAt } from '../../src/inventory/fields.ts';
import type { Action, Planned, Situation } from '../../src/model/action.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { ReadWorld } from '../../src/ports/read-world.ts';
import { RESOURCES } from '../../src/sandbox/controllers/resources.ts';
import { RESTORES } from '../../src/sandbox/velero/kinds.ts';
import { type Bench, nextChange } from '../actions/law-bench.ts';
import type { Shop } from './shop.ts';

const COMMAND = /kubectl (?:-n \S+ )?(patch|delete) (pv|pvc|pod|restores\.velero\.io)((?: [a-z\d][\w.-]*)+)/g;
const REBIND = /point the claims back at them \(pv\/rebind\)|put the claims back on their old volumes/;
const KEEP_ALL = 'first keep all disks of shop';
const SELECT = 'give this step a selector';
const RESOURCE = { pv: RESOURCES.volumes, pvc: RESOURCES.claims, pod: RESOURCES.pods, 'restores.velero.io': RESTORES };

/** A person who runs one `velero/restore` step, and types what it prints. They override nothing. */
export class OnCall {
  /** As `--backup` has said it last. */
  backup: string | undefined;
  /** The claim that the selector of the step takes. */
  #only: string | undefined;
  readonly #bench: Bench;
  readonly #shop: Shop;

  constructor(bench: Bench, shop: Shop) {
    this.#bench = bench;
    this.#shop = shop;
  }

  /** The claims that the step is about. */
  get expected(): readonly string[] {
    return this.#only === undefined ? this.#shop.claims : [this.#only];
  }

  look(): Promise<Planned> {
    const expect = this.expected.map((name) => ({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name }));
    const selector = this.#only === undefined ? {} : { selector: { claim: this.#only } };
    return this.#plan(veleroRestore, { namespace: 'shop', volumes: 'restore-data', expect, ...selector });
  }

  /** Lines that change something when they are typed. */
  choicesIn(planned: Planned): string[] {
    const lines = planned.effect === 'blocked' ? planned.next : [planned.because ?? ''];
    if (REBIND.test(lines[0] ?? '')) return lines.slice(0, 1);
    if (lines[0]?.includes(KEEP_ALL)) return [lines.join('\n')];
    return lines.filter((line) =>
      line.includes(SELECT)
        ? this.#only === undefined && this.#withoutDisk().length === 1
        : !line.includes('if it is to go back to a backup') &&
          (line.search(COMMAND) >= 0 || /--backup hourly-|uses: pv\/set-aside/.test(line)),
    );
  }

  /** The answer is what a step that the line adds has said at its end. */
  async type(line: string): Promise<Planned | undefined> {
    if (line.includes(KEEP_ALL)) await this.#shop.retainAll();
    if (line.includes('scale statefulset/db --replicas=0'))
      await this.#shop.place.api.patch(RESOURCES.statefulSets, 'db', 'shop', 'merge', { spec: { replicas: 0 } });
    for (const [, verb, kind = '', names = ''] of line.matchAll(COMMAND)) {
      const namespace = { pvc: 'shop', pod: 'shop', 'restores.velero.io': 'velero' }[kind];
      for (const name of names.trim().split(' '))
        await (verb === 'patch'
          ? this.#shop.setPolicy(name, 'Retain')
          : this.#shop.place.api.delete(RESOURCE[kind as keyof typeof RESOURCE], name, namespace));
    }
    this.backup = /--backup (hourly-\d+)/.exec(line)?.[1] ?? this.backup;
    const claims = /uses: pv\/set-aside.*claims: \[(.*?)\]/.exec(line)?.[1];
    if (claims !== undefined) return this.#carryOut(pvSetAside, { claims: claims.split(', ') });
    if (line.includes(SELECT)) [this.#only] = this.#withoutDisk();
    return REBIND.test(line) ? this.#carryOut(pvRebind, { claims: this.#released(), newClaims: 'replace' }) : undefined;
  }

  #withoutDisk(): string[] {
    return this.#shop.claims.filter((name) => !this.#shop.diskOf(name));
  }

  /** Claims whose data is on a volume that waits for them. */
  #released(): string[] {
    const waiting = this.#shop.all(RESOURCES.volumes).filter((one) => textAt(one, 'status', 'phase') !== 'Bound');
    const ids = waiting.map((one) => textAt(one, 'spec', 'csi', 'volumeHandle'));
    return [...new Set(this.#shop.disks().flatMap(({ id, claim }) => (ids.includes(id) ? claim : [])))];
  }

  async #carryOut(action: Action<ReadWorld>, input: JsonObject): Promise<Planned> {
    // these steps wait for the namespace, which a runbook makes before them
    await this.#shop.place.apply('{apiVersion: v1, kind: Namespace, metadata: {name: shop}}');
    for (;;) {
      const planned = await this.#plan(action, { namespace: 'shop', ...input });
      const change = planned.effect === 'changes' ? nextChange(planned.items) : undefined;
      if (!change) return planned;
      await this.#bench.perform(change);
      await this.#shop.settle();
    }
  }

  async #plan(action: Action<ReadWorld>, input: JsonObject): Promise<Planned> {
    const told = { impactAt: this.#shop.impactAt, ...(this.backup !== undefined && { backup: this.backup }) };
    const situation: Situation = { ...this.#bench.situation, ...told };
    return action.plan(input, await action.observe(input, this.#bench.world, situation), situation);
  }
}
