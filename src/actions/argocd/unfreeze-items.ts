import type { Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { letGo } from '../holding.ts';
import { applicationRef, controllerRef, giveAutomationBack, lookAgain, startSets } from './changes.ts';
import { staleNoteItem } from './circle.ts';
import type { ControllerFacts } from './controllers.ts';
import { noteOf } from '../../inventory/freeze-note.ts';
import { isComparedSinceFreeze, isFresh, requestsOf } from './requests.ts';
import { SKIP_RECONCILE } from '../../inventory/paused-applications.ts';
import { type ApplicationFacts, type ArgoSurvey, REFRESH } from './survey.ts';
import { isOursAlone, type Reason, standstillOf } from './unfreeze-reasons.ts';

/**
 * From the leaves up. `stuck` are those that wait for a person, each with its reason: an Application that Argo CD cannot
 * compare, or that is being deleted, keeps those above it frozen. If a set makes it, it also keeps the ApplicationSet controller stopped,
 * and with it all Applications that deploy that controller: their sync would start it, and it would switch the waiting one on (fact 18).
 */
export function itemsOf(
  survey: ArgoSurvey,
  { blank, now }: { readonly blank: readonly string[]; readonly now: number },
  situation: Situation,
): { readonly items: readonly Item[]; readonly stuck: ReadonlyMap<string, Reason> } {
  const { applications, sets } = survey;
  const items = staleNoteItem(survey, situation);
  const stuck = new Map<string, Reason>();
  const moving = new Set<string>();
  const requests = requestsOf(situation);
  const healers = new Set(sets?.holders?.ours ? survey.healers.map(({ name }) => name) : []);
  const standstills = new Map(
    applications.map((one) => [one.name, standstillOf(one, blank.includes(one.name), requests(one) > 0)]),
  );
  const standstill = (one: ApplicationFacts): Reason | undefined => standstills.get(one.name);
  const isCompared = (one: ApplicationFacts): boolean =>
    !standstill(one) &&
    (!one.isRead ||
      (isFresh(one, requests(one), now) &&
        !one.refreshing &&
        !one.skipped &&
        one.comparedNow &&
        isComparedSinceFreeze(one, now)));
  // one that is above a healer cannot go first: it is enough that nothing speaks against it
  const ofSets = applications.filter(
    (one) => one.set !== undefined && isOursAlone(one) && !(healers.has(one.name) && isCompared(one)),
  );
  const healersLast = (a: ApplicationFacts, b: ApplicationFacts) =>
    Number(healers.has(a.name)) - Number(healers.has(b.name));
  for (const one of applications.toReversed().toSorted(healersLast)) {
    if (!one.holders?.ours) continue;
    const key = keyOf(one.name);
    if (!isOursAlone(one)) {
      const change = letGo(applicationRef(one, situation.endpoint), one.annotations, one.holders, situation);
      items.push({ key, changes: [change], ready: 1, because: change.because ?? '' });
      continue;
    }
    const below = applications.find((other) => moving.has(other.name) && other.parents.includes(one.name));
    const woken = healers.has(one.name) ? ofSets.filter((other) => other !== one) : [];
    const own = standstill(one);
    const isAsked = isFresh(one, requests(one), now);
    const item = applicationItem(one, own?.because, waitText(below, woken[0]), { ...survey, isAsked, now }, situation);
    const reason =
      own ??
      [below ?? [], woken]
        .flat()
        .map((other) => stuck.get(keyOf(other.name)) ?? standstill(other))
        .find((found) => found !== undefined);
    moving.add(one.name);
    items.push({ ...item, beforeLast: comparisonText(one) });
    if (reason && item.ready === 0) stuck.set(key, reason);
  }
  const last = sets?.holders?.ours === true ? setItem(sets, moving.size > 0, situation) : undefined;
  const [first] = stuck.values();
  if (last) items.push(last);
  if (last?.ready === 0 && first) stuck.set(last.key, first);
  return { items, stuck };
}

function waitText(below: ApplicationFacts | undefined, woken: ApplicationFacts | undefined): string | undefined {
  if (below) return `waits for Application ${below.name} below it`;
  return (
    woken &&
    `waits for Application ${woken.name}: it would start the ApplicationSet controller, which switches that one on`
  );
}

function comparisonText({ name }: ApplicationFacts): string {
  return `Wait until Argo CD has compared ${name}: its annotation ${REFRESH} is gone, and its sync status is not Unknown. Then read: argocd app diff ${name}. Does the sync delete nothing that you need?`;
}

function keyOf(application: string): string {
  return `Application ${application}`;
}

function applicationItem(
  one: ApplicationFacts,
  standstill: string | undefined,
  forOthers: string | undefined,
  { isControllerStopped, isAsked, now }: ArgoSurvey & { readonly isAsked: boolean; readonly now: number },
  situation: Situation,
): Item {
  const { endpoint, address } = situation;
  const key = keyOf(one.name);
  // if somebody has switched it on since, it stays as they set it
  const back = giveAutomationBack(one, one.automated ?? noteOf(one.frozen ?? '').automated ?? null, situation);
  const wait = (because: string, changes = [back]): Item => ({ key, changes, ready: 0, because });
  const changes = isAsked ? [back] : [lookAgain(one, endpoint, address), back];
  if (standstill !== undefined) return wait(standstill, changes);
  if (!one.isRead) return { key, changes: [back], ready: 1, because: 'no Argo CD has ever looked at it' };
  if (isControllerStopped)
    return wait('waits for the application controller of Argo CD to run: it must compare first', changes);
  if (!isAsked) return { key, changes, ready: 1, because: 'Argo CD compares with Git again first' };
  // Argo CD does not compare a skipped Application. If the request is gone, somebody else has removed it
  if (one.refreshing || one.skipped) {
    const skipped = one.skipped ? `, which ${SKIP_RECONCILE} on it forbids: take that annotation off` : '';
    return wait(`waits for Argo CD to have compared${skipped}`);
  }
  if (!one.comparedNow) return wait('waits for Argo CD to compare with the source that it has now');
  if (!isComparedSinceFreeze(one, now))
    return wait(
      'waits for Argo CD to compare: its last comparison is older than the freeze. See whether its controller works',
    );
  if (forOthers !== undefined) return wait(forOthers);
  return { key, changes, ready: 1, because: `compared afresh: ${one.sync}` };
}

function setItem(sets: ControllerFacts, waits: boolean, situation: Situation): Item {
  const key = `Deployment ${sets.name}`;
  if (sets.holders && sets.holders.others.length > 0) {
    const change = letGo(controllerRef(sets, situation.endpoint), sets.annotations, sets.holders, situation);
    return { key, changes: [change], ready: 1, because: change.because ?? '' };
  }
  const change = startSets(sets, noteOf(sets.frozen ?? '').replicas ?? sets.replicas, situation);
  const because = waits ? 'waits for its Applications' : 'all of its Applications are as they were';
  return { key, changes: [change], ready: waits ? 0 : 1, because };
}
