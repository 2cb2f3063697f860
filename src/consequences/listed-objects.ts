import { keyOf, type Thing } from './thing.ts';

/** Objects that deployers list by kind and name. Only those are read that a rule has asked for. */
export class ListedObjects {
  /** Undefined: it is gone. */
  readonly #read = new Map<string, Thing | undefined>();
  readonly #missed = new Map<string, Thing>();

  /** The object as it was read, or undefined if it is gone. Until it is read, its name stands for it. */
  get(named: Thing): Thing | undefined {
    const key = keyOf(named);
    if (this.#read.has(key)) return this.#read.get(key);
    this.#missed.set(key, named);
    return named;
  }

  /** Reads those that were asked for in vain. Returns whether there were any. */
  async readMissed(read: (named: Thing) => Promise<Thing | undefined>): Promise<boolean> {
    const missed = [...this.#missed];
    this.#missed.clear();
    await Promise.all(missed.map(async ([key, named]) => this.#read.set(key, await read(named))));
    return missed.length > 0;
  }
}
