/** The member is a number, or four characters with Crunchy. CloudNativePG and Crunchy write the use of the claim after it. */
const ENDS = [/-(\w{4})-(?:pgdata|pgwal|[a-z0-9]+-tablespace)$/, /-(\d+)(?:-wal|-tbs-.+)?$/];

/** The end of a claim's name that a renaming keeps, as `-2-wal`, and the member in it, as `2`. Undefined where the name has no such end. */
export function memberEndOf(claim: string): { readonly end: string; readonly member: string } | undefined {
  const [end, member] = ENDS.map((one) => one.exec(claim)).find(Boolean) ?? [];
  return end === undefined || member === undefined ? undefined : { end, member };
}

/** How many words two names of claims share: `data-old-mysql-0` and `data-new-mysql-0` share three. */
export function wordsShared(one: string, other: string): number {
  const words = new Set(other.split(/[-.]/));
  return [...new Set(one.split(/[-.]/))].filter((word) => words.has(word)).length;
}
