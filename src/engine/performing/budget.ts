import type { Change } from '../../model/change.ts';
import { deletedBy, withinBudget } from '../planning/budget.ts';

/** Lanes that delete at the same time: what one is about to send counts for the others before it is in the journal. */
export class BudgetGuard {
  readonly #budget: Readonly<Record<string, number>>;
  readonly #spent: () => readonly Change[];
  readonly #sending = new Set<Change>();

  constructor(budget: Readonly<Record<string, number>>, spent: () => readonly Change[]) {
    this.#budget = budget;
    this.#spent = spent;
  }

  /** Throws `OverBudget`; otherwise the Change counts until `done`, by when the journal says what came of it. */
  reserve(change: Change): void {
    if (deletedBy(change).length === 0) return;
    withinBudget([change], [...this.#spent(), ...this.#sending], this.#budget);
    this.#sending.add(change);
  }

  done(change: Change): void {
    this.#sending.delete(change);
  }
}
