import type { Instance } from '../planning/environment.ts';

/**
 * Steps whose effect must stay so until another step begins: a freeze until the unfreeze. They are planned again before each
 * batch, every thirty seconds, and first on resume. While one is broken nobody else writes: every batch passes `keepHolds`, and
 * every Change of a batch under way passes `waitWhileBroken`.
 */
export class Holds {
  readonly #active = new Map<string, Instance>();
  readonly #givenUp = new Set<string>();
  readonly #told = new Set<string>();
  #turn: Promise<unknown> = Promise.resolve();
  #broken: { readonly id: string; readonly over: Promise<void> } | undefined;

  begin(instance: Instance): void {
    if (instance.step.until !== undefined) this.#active.set(instance.id, instance);
  }

  /** The step that ends them begins now. */
  endAt(step: string): void {
    for (const [id, instance] of this.#active) if (instance.step.until === step) this.#active.delete(id);
  }

  /** A person has said to go on without it. */
  giveUp(id: string): void {
    this.#givenUp.add(id);
  }

  isGivenUp(id: string): boolean {
    return this.#givenUp.has(id);
  }

  /** True the first time that it is asked about a text. */
  isNew(text: string): boolean {
    const isKnown = this.#told.has(text);
    this.#told.add(text);
    return !isKnown;
  }

  /** Those that must stay as they are. */
  get kept(): readonly Instance[] {
    return [...this.#active.values()].filter(({ id }) => !this.#givenUp.has(id));
  }

  /** Resolves when this step may begin a Change: no other hold is broken just now. */
  async waitWhileBroken(step: string): Promise<void> {
    while (this.#broken && this.#broken.id !== step) await this.#broken.over;
  }

  /** One look at the holds at a time. */
  inTurn(look: () => Promise<void>): Promise<void> {
    const turn = this.#turn.then(look);
    this.#turn = turn.catch(() => undefined);
    return turn;
  }

  /** From the moment that `look` calls `broken` until it has ended, nobody else begins a Change. */
  async judge(id: string, look: (broken: () => void) => Promise<void>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    try {
      await look(() => {
        this.#broken = { id, over: promise };
      });
    } finally {
      this.#broken = undefined;
      resolve();
    }
  }
}
