/** A number at the end, as the revision of a release. */
const NUMBER = /-\d+$/;

/**
 * Whether `other` may be a later name for the data of `claim`. People copy a volume to `uploads-new` to resize it, and then give that disk to
 * `uploads`: its tags keep the other name. Some charts put their revision into the name of a claim.
 */
export function mayBeLaterName(claim: string, other: string): boolean {
  if (claim === other) return false;
  const isRenumbered = NUMBER.test(claim) && claim.replace(NUMBER, '') === other.replace(NUMBER, '');
  const words = other.split('-');
  return isRenumbered || [words.slice(1), words.slice(0, -1)].some((rest) => rest.join('-') === claim);
}
