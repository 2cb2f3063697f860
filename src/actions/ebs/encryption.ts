import { type ClassFacts, classOf } from '../../inventory/storage-class.ts';
import type { Found } from './new-disks.ts';

/** For the plan. A disk is encrypted as its snapshot is, whatever its class says. That cannot be changed once the disk is made. */
export function unencryptedText(found: readonly Found[], classes: readonly ClassFacts[]): string[] {
  const [first, ...others] = found.filter(
    ({ claim, snapshot }) => snapshot.encrypted === false && classOf(claim.storageClass, classes)?.isEncrypted,
  );
  if (!first) return [];
  const { claim, snapshot } = first;
  const more = others.length === 0 ? '' : ` The same holds for ${others.length} more.`;
  return [
    `The class of ${claim.name} asks for encryption, and ${snapshot.id} has none.${more} Unless your account encrypts by default, the new disk is not encrypted. If it must be, say no, make an encrypted volume from that snapshot yourself, and name it: --choose ${claim.namespace}/${claim.name}=VOLUME`,
  ];
}
