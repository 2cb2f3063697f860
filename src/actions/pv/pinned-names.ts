import type { Match } from '../../inventory/match.ts';
import type { Planned } from '../../model/action.ts';
import type { Found } from './rebuild-table.ts';

/** Kubernetes lets nobody change the `volumeName` of a claim. So a manifest that names another volume can no longer be applied, also not by Argo CD or Flux. */
export function pinnedText(matches: readonly Pick<Match, 'claim' | 'own'>[]): string | undefined {
  const [first, ...more] = matches.flatMap(({ claim: { namespace, name, wasOn }, own }) =>
    wasOn && own?.pv && own.pv.name !== wasOn ? { label: `${namespace}/${name}`, wasOn, now: own.pv.name } : [],
  );
  if (!first) return undefined;
  const others = more.length === 0 ? '' : ` (and ${more.length} more like it)`;
  return `The manifest of claim ${first.label} has volumeName ${first.wasOn}, and its data is on ${first.now}${others}. Correct that in Git before anything applies the manifest again: Kubernetes refuses it as it is`;
}

/**
 * A Lost claim was bound to the volume that it names, and the new PersistentVolume gets that name. If the disk was made as another volume, the claim had
 * another disk. `taken` are the names of all PersistentVolumes.
 */
export function askAboutOtherName(found: readonly Found[], taken: readonly string[]): Planned | undefined {
  const there = new Set(taken);
  for (const { match, bare } of found) {
    const { claim, live } = match;
    const [named, madeAs] = [live?.phase === 'Lost' ? live.volumeName : undefined, bare.disk?.madeFor.pv];
    if (bare.dump || claim.chosen !== undefined || named === undefined || there.has(named)) continue;
    if (madeAs === undefined || madeAs === named) continue;
    const [label, id] = [`${claim.namespace}/${claim.name}`, bare.disk?.id ?? ''];
    return {
      effect: 'blocked',
      because: `claim ${label} was on PersistentVolume ${named}, but ${id}, which has its tags, was made as ${madeAs}. The claim may have had another disk last`,
      next: [
        `look for that disk: aws ec2 describe-volumes --filters Name=tag-value,Values=${named}`,
        `if you find it: --choose ${label}=VOLUME`,
        `if ${id} is right: --choose ${label}=${id}`,
      ],
      lasting: true,
    };
  }
  return undefined;
}
