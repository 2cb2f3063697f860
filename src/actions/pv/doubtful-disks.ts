import { selects } from '../../inventory/label-selector.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import { memberEndOf } from '../../inventory/member-names.ts';
import { isRestored } from '../../inventory/new-volumes.ts';
import { notedClaimOf } from '../../inventory/noted-disks.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import { chosenNewText } from './new-claims.ts';

type Matches = readonly Pick<Match, 'claim' | 'own'>[];

/** Two names that are swapped in `from:` show only side by side. */
const MOVES_SHOWN = 4;

/** What a person should know of the disks before the claims go onto them. Each is a sentence without a full stop. */
export function doubtsAbout(
  matches: Matches,
  snapshots: readonly CloudSnapshot[],
  situation: Situation,
): (string | undefined)[] {
  return [
    chosenNewText(matches, situation),
    ofOtherClaimText(matches),
    againstSelectorText(matches),
    firstOf(
      matches.flatMap(({ claim: { namespace, name, from } }) =>
        from === undefined ? [] : `claim ${namespace}/${name} gets the volume of claim ${from}`,
      ),
      MOVES_SHOWN,
    ),
    ofOlderSnapshotText(matches, snapshots, situation),
  ];
}

/** A pasted id may be the wrong one, and the tags of its disk tell. */
function ofOtherClaimText(matches: Matches): string | undefined {
  const keepsEnd = ({ claim, own }: Matches[number]): number =>
    Number(memberEndOf(claim.name)?.end === memberEndOf(own?.cloud?.madeFor.name ?? '')?.end);
  // only the first is shown, and the disk of another member is the likeliest slip
  const texts = matches
    .filter(({ claim }) => claim.from === undefined)
    .toSorted((a, b) => keepsEnd(a) - keepsEnd(b))
    .flatMap(({ claim, own }) => {
      const { id, madeFor } = own?.cloud ?? {};
      const seen = own?.cloud && notedClaimOf(own.cloud);
      const [other, how] =
        seen && seen.name !== claim.name
          ? [seen.name, 'on which drctl has seen']
          : [madeFor?.name, 'which was made for'];
      const isOther = claim.chosen !== undefined && other !== undefined && other !== claim.name;
      return isOther ? `--choose gives ${claim.name} the disk ${id ?? ''}, ${how} claim ${other}` : [];
    });
  return firstOf(texts);
}

/** Kubernetes binds a volume that is reserved for a claim whatever the selector of that claim says. */
function againstSelectorText(matches: Matches): string | undefined {
  return firstOf(
    matches.flatMap(({ claim, own }) => {
      const selector = claim.origin?.['selector'];
      const labels = own?.pv.labels;
      // a volume that drctl has made from a disk has no labels
      return claim.chosen !== undefined && selector !== undefined && labels && !selects(selector, labels)
        ? `--choose gives ${claim.name} the volume ${own.pv.name}, whose labels do NOT fit the selector of that claim`
        : [];
    }),
  );
}

/** A disk stays when the choice of its snapshot is taken back. */
function ofOlderSnapshotText(
  matches: Matches,
  snapshots: readonly CloudSnapshot[],
  when: Pick<Situation, 'impactAt'>,
): string | undefined {
  const byId = new Map(snapshots.map((one) => [one.id, one]));
  const before = snapshots.filter(
    ({ state, isCopied, startTime }) => state === 'completed' && !isCopied && !isMadeAfter(startTime, when.impactAt),
  );
  const byClaim = Map.groupBy(before, (one) => claimIn(one)?.name);
  const texts = matches.flatMap(({ claim, own }) => {
    const disk = own?.cloud;
    const source =
      claim.chosen === undefined && disk && isRestored(disk, when) ? byId.get(disk.snapshotId ?? '') : undefined;
    const newer = source && byClaim.get(claim.name)?.findLast(({ startTime }) => startTime > source.startTime);
    return newer
      ? `The disk of ${claim.name} was made from ${source.id}, and ${newer.id} is newer. If you want that one, say no`
      : [];
  });
  return firstOf(texts);
}

function firstOf(texts: readonly string[], shown = 1): string | undefined {
  const more = texts.length > shown ? ` (and ${texts.length - shown} more like it)` : '';
  return texts.length === 0 ? undefined : `${texts.slice(0, shown).join('; ')}${more}`;
}
