interface EndedStep {
  readonly end?: string | undefined;
  /** False: its condition did not hold. */
  readonly when?: boolean | undefined;
}

/** How a phase that has ended is listed under DONE. One in which no step has run is not listed. */
export function doneTitle(title: string, steps: readonly EndedStep[]): string[] {
  const due = steps.filter(({ when }) => when !== false);
  if (due.every(({ end }) => end === 'skipped')) return [];
  return [due.some(({ end }) => end === 'skipped' || end === 'accepted') ? `${title} (with exceptions)` : title];
}
