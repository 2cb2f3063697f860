import { isDeepStrictEqual } from 'node:util';
import { clusterLabelOf } from '../../inventory/argocd-destination.ts';
import { lastAppliedOf } from '../../inventory/deployed.ts';
import { fieldOf } from '../../inventory/fields.ts';
import { isJsonObject, type Json } from '../../model/json.ts';
import { noteOf } from '../../inventory/freeze-note.ts';
import { othersBelow } from './shared.ts';
import type { ApplicationFacts, ArgoSurvey } from './survey.ts';
import { isOursAlone, lookHint, prunes, type Reason, reasonOf, STATEFUL } from './unfreeze-reasons.ts';

/**
 * The sync of a parent gives each child that differs the policy that Git has. A person may have switched the child off by hand, or removed only `prune`.
 * drctl cannot read Git, so a person may override these reasons. `released` are the Applications of the step.
 */
export function startedByParents(released: readonly ApplicationFacts[], all: readonly ApplicationFacts[]): Reason[] {
  const syncing = new Set(released.filter((one) => isOursAlone(one) && isJsonObject(policyOf(one))));
  const byLabel = new Map(all.map((one) => [`Application ${one.namespace}/${one.objectName}`, one]));
  const reasons = new Map<ApplicationFacts, Reason[]>();
  // a Set also gives what is added while it is read
  for (const parent of syncing)
    for (const child of parent.differing.flatMap((label) => byLabel.get(label) ?? [])) {
      if (!reasons.has(child) && mayGetPrune(child)) reasons.set(child, onceStarted(child, parent));
      syncing.add(child);
    }
  return [...reasons.values()].flat();
}

/** The parents that this step starts also write Applications of other clusters. */
export function othersWritten(survey: ArgoSurvey): string | undefined {
  const text = othersBelow(
    survey.applications.filter((one) => isOursAlone(one) && isJsonObject(policyOf(one))),
    survey,
  );
  return (
    text && `${text}. These get what Git has now: commits since the freeze arrive, and edits by hand may be undone`
  );
}

/** Its auto-sync after the unfreeze, before any parent writes to it. Null: it is off. */
function policyOf({ acts, automated, frozen = '' }: ApplicationFacts): Json {
  if (automated) return acts ? automated : null;
  return noteOf(frozen).automated ?? null;
}

function mayGetPrune(child: ApplicationFacts): boolean {
  const automated = policyOf(child);
  if (prunes({ automated })) return false;
  // the freeze itself makes a child differ from Git
  const applied = fieldOf(lastAppliedOf(child.annotations), 'spec', 'syncPolicy', 'automated');
  return child.frozen === undefined || automated === null || !isDeepStrictEqual(applied, automated);
}

function onceStarted(child: ApplicationFacts, parent: ApplicationFacts): Reason[] {
  const labels = child.prunable.flatMap(({ kind, label }) => (STATEFUL.has(kind) ? label : []));
  const [first, ...more] = labels;
  const isOff = policyOf(child) === null;
  // the step has Argo CD compare a frozen child again, and stops if that fails
  const blind = isOff || child.frozen === undefined ? child.blind : undefined;
  if (first === undefined && blind === undefined)
    return isOff && isOfOthers(child) ? [switchedOn(child, `the sync of ${parent.name}`)] : [];
  const harm =
    first === undefined
      ? `Nobody knows what it would prune: Argo CD could not compare it with its source (${blind ?? ''})`
      : `With prune, it then deletes ${first}${more.length > 0 ? ` and ${more.length} more` : ''}`;
  const because = isOff
    ? `Application ${child.name} is off, and differs from Git: the sync of ${parent.name} may switch it on. ${harm}`
    : `Application ${child.name} has no prune now, but the sync of ${parent.name} gives it the policy that Git has. ${harm}`;
  const advice = isOff ? 'switch its auto-sync off in Git too' : 'check that Git has no prune for it either';
  const next = [`mend its source, or ${advice}`, lookHint(child)];
  return [reasonOf(child, { name: 'child', overridable: true, found: [...labels, blind ?? ''], because, next })];
}

/** While the ApplicationSet controller was stopped, a person could pause an Application of a set. The step starts that controller. */
export function startedBySets({ all, pausesEndedBySets }: ArgoSurvey): Reason[] {
  return all.filter(isOfOthers).flatMap((one) => {
    const pause = pausesEndedBySets.get(one.name);
    return pause === undefined ? [] : switchedOn(one, `the controller of ApplicationSet ${one.set ?? ''}`, pause);
  });
}

/** It may deploy to another cluster, and drctl has not stopped it. */
function isOfOthers({ cluster, frozen }: ApplicationFacts): boolean {
  return cluster !== 'own' && frozen === undefined;
}

function switchedOn(one: ApplicationFacts, by: string, pause = 'its auto-sync is off'): Reason {
  const cluster = clusterLabelOf(one.to);
  const because = `Application ${one.name} deploys to ${cluster}, and ${pause}. After this step ${by} may switch it on. Ask its owner. Go on all the same?`;
  const reason = reasonOf(one, { name: 'other-cluster', overridable: true, found: cluster, because, next: [] });
  return { ...reason, guard: { ...reason.guard, asks: true } };
}
