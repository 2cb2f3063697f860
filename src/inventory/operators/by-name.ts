import type { Operator } from './operator.ts';

/** For operators that find claims by name alone: a pattern for what stands before the number of the member. */
export function byName(patternOf: (database: string) => string): Operator['marksOf'] {
  return ({ metadata }, claim) => {
    const pattern = patternOf(metadata.name.replaceAll('.', String.raw`\.`));
    return new RegExp(String.raw`^${pattern}\d+$`).test(claim) ? {} : undefined;
  };
}

/** As a StatefulSet numbers them: `stem0`, `stem1`. */
export function numbered(stem: string, count = 0): string[] {
  return Array.from({ length: count }, (_, ordinal) => `${stem}${ordinal}`);
}
