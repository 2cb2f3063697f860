import { kubeWriteOf, snapshotUsedBy } from '../changes/index.ts';
import { textAt } from '../inventory/fields.ts';
import { pvFactsOf } from '../inventory/persistent-volume.ts';
import { namesOfVolume } from '../inventory/volume-handle.ts';
import type { RunState } from '../journal/fold.ts';
import type { Change } from '../model/change.ts';
import { DrctlError } from '../model/errors.ts';
import { shortRun } from '../model/short-run.ts';
import { type Told, toldSince } from '../model/told.ts';
import { withVolumesFlags } from '../model/volumes-command.ts';

/**
 * What was made or rebound for a choice names its claim from then on. Later steps would follow that, as if the disk had always been the claim's own.
 * So such a choice can be replaced, and not taken back. Throws `BadChoice`.
 */
export function assertNotCarriedOut(
  run: string,
  { opened, steps, chosenAt = {} }: Pick<RunState, 'opened' | 'steps' | 'chosenAt'>,
  now: Told,
): void {
  const sent = Object.values(steps).flatMap(({ changes }) =>
    changes.filter(({ outcome }) => outcome !== 'not-performed'),
  );
  for (const [claim, was] of Object.entries(opened?.choices ?? {})) {
    if (now.choices?.[claim] !== '') continue;
    // what the run did before the choice was not done for it
    const since = sent.flatMap(({ seq, begun }) => (seq < (chosenAt[claim] ?? 0) ? [] : begun.change));
    if (!since.some((change) => sourcesOf(change).includes(was) || pointsAt(change, claim))) continue;
    const message = `--choose ${claim}= comes too late: this run has already given that claim a volume, for the choice ${was}. Nothing was changed`;
    throw new DrctlError('BadChoice', 'user', message, {
      nextSteps: [
        `name the right one instead: drctl resume ${shortRun(run)} --choose ${claim}=VOLUME`,
        `if that claim is to get no volume, end this run, and start a new one with the right choices: drctl abort ${shortRun(run)} --because REASON`,
        withVolumesFlags('see all disks that the target shows: drctl volumes', {
          ...toldSince(opened ?? {}, now),
          target: opened?.target.name ?? '',
        }),
      ],
    });
  }
}

/** The names of what a Change makes a disk or a PersistentVolume out of. */
function sourcesOf(change: Change): readonly (string | undefined)[] {
  const snapshot = snapshotUsedBy(change);
  if (snapshot !== undefined) return [snapshot];
  const write = change.object.kind === 'PersistentVolume' ? kubeWriteOf(change) : undefined;
  return write?.verb === 'create' ? namesOfVolume(pvFactsOf(write.object)) : [];
}

/** Whether it writes this claim, `namespace/name`, into the `claimRef` of a PersistentVolume that exists. */
function pointsAt({ object, before, after }: Change, claim: string): boolean {
  const named = ['namespace', 'name'].map((field) => textAt(after, 'spec', 'claimRef', field));
  return object.kind === 'PersistentVolume' && before !== null && named.join('/') === claim;
}
