/** What would make a loss possible, or a recovery fail, and what to do about it now. */
export interface Weakness {
  /** Names it in a file of accepted ones: `deletion shop`. */
  readonly id: string;
  /** The one namespace whose data or workloads are at stake. Absent: it may concern any. */
  readonly namespace?: string;
  /** `data`: it can be lost, and nothing else has it. `warning`: a copy exists, or no data is at stake. */
  readonly severity: 'data' | 'warning';
  /** What is at stake. */
  readonly text: string;
  /** Who could do it by accident. */
  readonly by: readonly string[];
  /** A command that shows it. */
  readonly check: string;
  /** Commands, or a sentence for what stands in Git. */
  readonly fix: readonly string[];
}

export interface Audited {
  /** The worst first. */
  readonly weaknesses: readonly Weakness[];
  /** What was looked for: a rule without a weakness has passed. */
  readonly rules: readonly { readonly name: string; readonly finds: string }[];
  /** What could not be looked at, so that nothing is said of it. */
  readonly unseen: readonly string[];
  /** The same of what only some people may read: no reason to fail. */
  readonly extra: readonly string[];
  /** `shop/data`: disks that a deletion would destroy, and that are younger than the newest backup of their namespace. */
  readonly young: readonly string[];
  readonly looked: { readonly namespaces: number; readonly claims: number };
  /** Where somebody asked for some namespaces: which, and what was found in the others. */
  readonly only?: {
    readonly namespaces: readonly string[];
    readonly elsewhere: readonly Pick<Weakness, 'id' | 'severity'>[];
  };
}
