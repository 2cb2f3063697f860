import { fieldOf } from '../../inventory/fields.ts';
import type { Situation } from '../../model/action.ts';
import type { Change } from '../../model/change.ts';
import { firstStopOf, holdMarksIn } from '../../model/hold-mark.ts';
import type { ApplicationFacts } from './survey.ts';
import { STATEFUL } from './unfreeze-reasons.ts';

/** The step ends once auto-sync is on. This says what a sync has deleted of data since the freeze, and what the next one may delete. */
export function deletedSince(applications: readonly ApplicationFacts[], { justDone }: Situation): string | undefined {
  const written = Map.groupBy(justDone?.() ?? [], ({ object }) => object.uid);
  const texts = applications
    .filter(({ acts, cluster }) => acts && cluster !== 'other')
    .flatMap(({ name, uid, prunes, prunable, pruned }) => {
      const freezes = (written.get(uid) ?? []).flatMap(freezesEndedBy);
      const done = pruned.filter(({ at }) => freezes.some((time) => Date.parse(at) > time));
      const left = prunes ? prunable.filter(({ label }) => !done.some((one) => one.label === label)) : [];
      return [
        ...dataAmong(done).map((what) => `since the freeze, a sync of Application ${name} has DELETED ${what}`),
        ...dataAmong(left).map((what) => `the next sync of Application ${name} may DELETE ${what}`),
      ];
    });
  return texts.length === 0
    ? undefined
    : `${firstOf(texts, '; ')}. Claims can go with that. See which are there: drctl volumes`;
}

/** When each freeze began, in ms since 1970. The time is in the marks that the Change removes. */
function freezesEndedBy({ before }: Change): number[] {
  const all = Object.entries(fieldOf(before, 'metadata', 'annotations') ?? {});
  const texts = all.filter((one): one is [string, string] => typeof one[1] === 'string');
  return Object.values(holdMarksIn(Object.fromEntries(texts))).map((mark) => Date.parse(firstStopOf(mark).at ?? ''));
}

/** One text, or none. */
function dataAmong(objects: ApplicationFacts['prunable']): string[] {
  const labels = objects.flatMap(({ kind, label }) => (STATEFUL.has(kind) ? label : []));
  return labels.length === 0 ? [] : [firstOf(labels, ', ')];
}

function firstOf(texts: readonly string[], between: string): string {
  return `${texts.slice(0, 3).join(between)}${texts.length > 3 ? ` and ${texts.length - 3} more` : ''}`;
}

/** An unfreeze does not wait for an Application that has never synced, and has no data where it says that it deploys. */
export function startedBlind(applications: readonly ApplicationFacts[]): string | undefined {
  const names = applications.flatMap(({ name, acts, blind, neverSynced }) =>
    acts && neverSynced && blind !== undefined ? name : [],
  );
  return names.length === 0
    ? undefined
    : `Sync is on for Application ${firstOf(names, ', ')}, which Argo CD cannot compare (Unknown) and has never synced. Once its source is mended, it may take over or prune anything that it names. Look at that source first`;
}
