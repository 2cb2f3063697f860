import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { isJsonObject } from '../../model/json.ts';
import { counted } from '../../model/counted.ts';
import { defineAction, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import type { Evidence } from '../../model/question.ts';
import { type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { onEitherCluster } from '../scopes.ts';
import { leftStopped, protectedBeside, stakeIn, stoppedFor, unheldText } from '../holding.ts';
import { deletedSince, startedBlind } from './after-unfreeze.ts';
import { cutShort } from './circle.ts';
import { ASK_FIRST } from '../held-field.ts';
import { deployersElsewhere } from '../elsewhere.ts';
import { mindOf } from '../minds.ts';
import { noteOf } from '../../inventory/freeze-note.ts';
import { argoMarkOf, BY_LABEL, labelMarkOf } from './parents.ts';
import { withoutStillNeeded } from './still-needed.ts';
import {
  type ApplicationFacts,
  type ArgoSurvey,
  isInstalled,
  namesOneScope,
  ONE_SCOPE,
  scopeInput,
  surveyArgo,
} from './survey.ts';
import { othersWritten, startedByParents, startedBySets } from './unfreeze-children.ts';
import { itemsOf } from './unfreeze-items.ts';
import {
  childElsewhere,
  childElsewhereText,
  intoOtherCluster,
  isOursAlone,
  noteLine,
  noteOfWords,
  placesOf,
  prunes,
  type Reason,
  reasonsAgainst,
  rewritesChildren,
} from './unfreeze-reasons.ts';
import { tooEarlyFor, type Unfinished, unfinishedIn, waitingAnywhere, waitingAtStake } from '../unfinished.ts';
import { IF_ARGOCD_IS_GONE, SEE_APPLICATIONS } from '../next.ts';

const input = z.strictObject(scopeInput).refine(namesOneScope, ONE_SCOPE);

type Input = z.infer<typeof input>;

interface Seen {
  /** Absent: Argo CD is not installed. */
  readonly survey?: ArgoSurvey;
  /** What stays off for others. */
  readonly mind?: string | undefined;
  /** What waits where the freeze was meant to protect. It also counts where this run only lets go: another cluster cannot see it. */
  readonly atStake: readonly string[];
  readonly unfinished: Unfinished;
  /** Claims of any namespace: for one that makes other Applications again, nobody knows where those deploy to. */
  readonly anywhere: readonly string[];
  /** Applications that can lose nothing: never synced, nothing has their mark, and no claim and no StatefulSet is where they deploy to. */
  readonly blank: readonly string[];
  readonly only?: readonly string[];
  readonly now: number;
}

/**
 * Gives every Application exactly what `argocd/freeze` took, from the leaves up, and only after Argo CD has compared afresh
 * and could. Not while an Application is being deleted (fact 19), two sources describe one object (fact 22), or volumes wait for
 * their claims (fact 21). Not where the first thing it would do is to prune something that keeps data. What another cluster
 * still holds stays stopped: only the target's own mark is taken from it.
 */
export const argocdUnfreeze = defineAction<ReadWorld, Input, Seen>({
  name: 'argocd/unfreeze',
  summary: 'Give Argo CD back what the freeze took, after a look at what it would prune',
  kind: 'converge',
  input,
  undoneBy: (given) => ({ uses: 'argocd/freeze', with: given }),
  undoes: 'freeze',
  touches: ({ argocdNamespace }) => [
    ...onEitherCluster({ verbs: ['patch'], kinds: ['Application'], worst: 'disruptive' }),
    ...onEitherCluster({
      verbs: ['patch'],
      kinds: ['Deployment', 'StatefulSet'],
      namespaces: [argocdNamespace],
      worst: 'disruptive',
    }),
    // looked at only: what its controller is, and what its Applications hold
    ...onEitherCluster({
      verbs: [],
      kinds: ['StatefulSet', 'Deployment', 'PersistentVolumeClaim'],
      atMost: 0,
      worst: 'safe',
    }),
    ...onEitherCluster({
      verbs: [],
      kinds: ['ApplicationSet'],
      namespaces: [argocdNamespace],
      atMost: 0,
      worst: 'safe',
    }),
  ],
  observe,
  plan,
});

const AT_HUB = 'the target names an Argo CD on another cluster. To unfreeze that one, give the step "at: argocd"';

async function observe(given: Input, world: ReadWorld, situation: Situation, only?: readonly string[]): Promise<Seen> {
  const now = targetTime(world);
  const ofHub = world.kube(situation.endpoint) === world.kube('argocd') ? undefined : AT_HUB;
  if (!(await isInstalled(world, situation)))
    return { mind: ofHub, atStake: [], unfinished: {}, anywhere: [], blank: [], now, ...(only && { only }) };
  const { survey, mind } = withoutStillNeeded(
    await surveyArgo(world.kube(situation.endpoint), given, situation),
    given.applications,
  );
  // a namespace of the same name on another cluster says nothing
  const back = survey.applications.filter((one) => isOursAlone(one) && one.cluster !== 'other');
  const namespaces = [...new Set([...back, ...rolledOut(survey)].flatMap((one) => placesOf(one, back)))].toSorted();
  const makesOthers = back.some(({ missingBelow }) => missingBelow.length > 0) || wakesUnforeseenSet(survey);
  const ours = [...survey.applications, survey.sets ?? []].flat().filter(({ holders }) => holders?.ours);
  const here = survey.applications.filter(({ holders, cluster }) => holders?.ours && cluster !== 'other');
  const deployed = [...here, ...rolledOut(survey)].flatMap(({ differing }) => differing);
  const asking = { ...situation, ...stakeIn(ours, situation), deployed };
  const [atStake, unfinished, anywhere, blank] = await Promise.all([
    given.all && ours.length > 0 ? waitingAtStake(world, asking) : [],
    unfinishedIn(world, namespaces, asking),
    makesOthers ? waitingAnywhere(world, asking) : [],
    blankAmong(
      back.filter(({ blind }) => blind !== undefined),
      survey,
      world,
    ),
  ]);
  return { survey, mind, atStake, unfinished, anywhere, blank, now, ...(only && { only }) };
}

/** The step starts the controller of a set that may make new Applications. Nobody knows where those will deploy. */
function wakesUnforeseenSet(survey: ArgoSurvey): boolean {
  return survey.unforeseenSets.length > 0 && startsSets(survey);
}

function startsSets({ sets }: ArgoSurvey): boolean {
  return sets?.holders?.ours === true && sets.holders.others.length === 0;
}

/** With `RollingSync`, a set switches the auto-sync of its Applications off, and syncs them itself. So they go on with its controller. */
function rolledOut(survey: ArgoSurvey): ApplicationFacts[] {
  return (startsSets(survey) ? survey.applications : []).filter(
    ({ set = '', frozen, cluster }) => survey.rollingSets.includes(set) && frozen === undefined && cluster !== 'other',
  );
}

/**
 * An Application whose source was never there cannot be compared, before a freeze and after it. It keeps nobody from an unfreeze
 * where there is nothing that a prune could take.
 */
async function blankAmong(
  blind: readonly ApplicationFacts[],
  { all }: ArgoSurvey,
  world: ReadWorld,
): Promise<readonly string[]> {
  const kube = world.kube('cluster');
  const holdsData = async (namespace: string): Promise<boolean> => {
    const [claims, sets] = await Promise.all([
      kube.facts('v1', 'PersistentVolumeClaim', { namespace }, () => true),
      kube.facts('apps/v1', 'StatefulSet', { namespace }, () => true),
    ]);
    return claims.length + sets.length > 0;
  };
  const candidates = blind.filter(
    ({ name, cluster, namespaces, neverSynced }) =>
      neverSynced && cluster === 'own' && namespaces.length > 0 && !all.some(({ parents }) => parents.includes(name)),
  );
  const namespaces = [...new Set(candidates.flatMap((one) => one.namespaces))];
  const found = new Map(await Promise.all(namespaces.map(async (one) => [one, await holdsData(one)] as const)));
  // one that was made anew has no history, and its manifests may name any namespace
  const marked =
    candidates.length === 0 ? [] : await deployersElsewhere(world, (one) => argoMarkOf(one) ?? labelMarkOf(one));
  const deployed = new Set(marked.map((one) => one.replace(BY_LABEL, '')));
  return candidates
    .filter(
      (one) => !deployed.has(`Application ${one.name}`) && !one.namespaces.some((namespace) => found.get(namespace)),
    )
    .map(({ name }) => name);
}

function plan(given: Input, seen: Seen, situation: Situation): Planned {
  const { survey, unfinished, anywhere, only } = seen;
  if (!survey)
    return { effect: 'satisfied', because: 'Argo CD is not installed on this cluster', ...mindOf(seen.mind) };
  const { applications, sets } = survey;
  const paused = cutShort(survey, situation);
  if (paused) return paused;
  if (
    applications.length === 0 &&
    only === undefined &&
    seen.mind === undefined &&
    !(given.all && survey.controllerRuns)
  )
    return {
      effect: 'blocked',
      because: `this step selects no Application, of ${survey.all.length} in all`,
      next: [SEE_APPLICATIONS, ...(survey.all.length === 0 ? [IF_ARGOCD_IS_GONE] : [])],
    };
  const evidence = [previewOf(applications), ...differingIn(applications)];
  const ofSets = wakesUnforeseenSet(survey)
    ? tooEarlyFor(`ApplicationSet ${survey.unforeseenSets[0] ?? ''}`, anywhere)
    : undefined;
  const ofApplications: Reason[] = [
    ...applications.flatMap((one) => reasonsAgainst(one, applications, unfinished, anywhere)),
    ...applications.flatMap((one) => intoOtherCluster(one, survey.all)),
    ...applications.flatMap((one) => childElsewhere(one, survey.all, situation)),
    ...startedByParents(applications, survey.all),
    ...(startsSets(survey) ? startedBySets(survey) : []),
    ...(ofSets ? [ofSets] : []),
    ...rolledOut(survey).flatMap(
      ({ name, namespaces }) =>
        tooEarlyFor(
          name,
          namespaces.flatMap((one) => unfinished[one] ?? []),
        ) ?? [],
    ),
  ];
  const unsaid = seen.atStake.filter((text) => !ofApplications.some(({ waiting }) => waiting?.includes(text)));
  const reasons = [...ofApplications, tooEarlyFor('Argo CD', unsaid) ?? []]
    .flat()
    .filter(({ guard }) => !isOverridden(guard, situation));
  const isHeld = applications.some(({ holders }) => holders?.ours) || sets?.holders?.ours === true;
  if (reasons.length > 0 && isHeld) return { ...blockedBy(reasons), evidence };
  if (sets?.frozen !== undefined && sets.holders?.ours && noteOf(sets.frozen).replicas === undefined)
    return {
      effect: 'blocked',
      because: noteOfWords(`Deployment ${sets.name}`),
      next: [noteLine('If it had one replica', given.argocdNamespace, `deployment/${sets.name}`, { replicas: 1 })],
      evidence,
    };
  const { items, stuck } = itemsOf(survey, seen, situation);
  const wanted = only ? items.filter(({ key }) => only.includes(key)) : items;
  if (wanted.length === 0) return finished(applications, seen, situation);
  if (wanted.every(({ key }) => stuck.has(key))) return { ...blockedBy([...new Set(stuck.values())]), evidence };
  const marks = applications.filter(isOursAlone).map(({ annotations }) => annotations);
  return {
    effect: 'changes',
    items: wanted,
    because: `still off: ${counted(wanted.length, 'object')} of Argo CD${stoppedFor(marks, situation)}`,
    ...mindOf(
      seen.mind,
      childElsewhereText(survey),
      othersWritten(survey),
      intoNeighbours(survey, situation),
      setByOthers(applications),
    ),
    ...withoutComparison(applications),
    evidence,
  };
}

function finished(applications: readonly ApplicationFacts[], seen: Seen, situation: Situation): Planned {
  return {
    effect: 'satisfied',
    because: `nothing more to switch on${leftStopped(applications.map(({ holders }) => holders))}`,
    ...mindOf(
      deletedSince(applications, situation),
      startedBlind(applications),
      seen.mind,
      byHandOnly(applications).mind,
      failedSyncs(applications),
    ),
  };
}

/** This step has Argo CD compare with Git before it gives sync back, and waits for that. An undo of the freeze does neither. */
function withoutComparison(applications: readonly ApplicationFacts[]): { readonly ifAtOnce?: string } {
  const [first, ...more] = applications.filter(
    (one) => isOursAlone(one) && one.isRead && isJsonObject(noteOf(one.frozen ?? '').automated),
  );
  if (!first) return {};
  const names = `${first.name}${more.length === 0 ? '' : ` and ${more.length} more`}`;
  return {
    ifAtOnce: `an undo does not have Argo CD compare ${names} with Git first, so nobody knows what the next sync deletes. Run end-protection instead`,
  };
}

/** An Application that is newer than the protection of a namespace may deploy there. */
function intoNeighbours({ applications, all }: ArgoSurvey, situation: Situation): string | undefined {
  const beside = protectedBeside(all, situation);
  const started = applications.filter(
    (one) => isOursAlone(one) && beside.some((name) => one.namespaces.includes(name)),
  );
  return unheldText(
    started.map(({ name }) => `Application ${name}`),
    beside.filter((name) => started.some(({ namespaces }) => namespaces.includes(name))),
  );
}

/** The step removes drctl's note, which is the only place with the old settings. */
function setByOthers(applications: readonly ApplicationFacts[]): string | undefined {
  const before = ({ frozen = '' }: ApplicationFacts) => noteOf(frozen).automated;
  const [first, ...more] = applications.filter(
    (one) => isOursAlone(one) && one.automated && before(one) && !isDeepStrictEqual(one.automated, before(one)),
  );
  return (
    first &&
    `somebody has set the auto-sync of Application ${first.name}${more.length === 0 ? '' : ` and ${more.length} more`} since the freeze, and drctl leaves it so. ${first.name} had ${JSON.stringify(before(first))}, and has ${JSON.stringify(first.automated)}`
  );
}

/** Nobody can tell any more whether drctl did that: its note may have been removed. */
function byHandOnly(applications: readonly ApplicationFacts[]): { readonly mind?: string } {
  // an ApplicationSet may start the syncs of its Applications itself
  const names = applications.flatMap(({ name, acts, frozen, set }) =>
    acts || (frozen ?? set) !== undefined ? [] : [name],
  );
  const [first] = names;
  if (first === undefined) return {};
  const more = names.length === 1 ? '' : ` and ${names.length - 1} more`;
  return {
    mind: `Argo CD does not sync Application ${first}${more} by itself, and drctl does not keep it off. Once it does, it can prune what has left Git, also claims. ${ASK_FIRST}`,
  };
}

/** Auto-sync does not repeat a sync that has failed, or that a freeze has ended (argo-cd docs: auto_sync, "Automated Sync Semantics"). */
function failedSyncs(applications: readonly ApplicationFacts[]): string | undefined {
  const [first, ...more] = applications.filter(
    ({ acts, phase, sync }) => acts && sync === 'OutOfSync' && (phase === 'Failed' || phase === 'Error'),
  );
  return (
    first &&
    `the last sync of Application ${first.name}${more.length === 0 ? '' : ` and ${more.length} more`} has failed or was ended. Argo CD does not repeat it, but any later commit applies all that is in Git. If Git has a bad commit, revert it now. See what would change: argocd app diff ${first.name}`
  );
}

/** The command that is offered overrides all of them. So the first of each sort is named, and the others are counted. */
function blockedBy(reasons: readonly Reason[]): Extract<Planned, { effect: 'blocked' }> {
  const next = [...new Set(reasons.flatMap((one) => [...one.next]))];
  const named = [...Map.groupBy(reasons, ({ guard }) => guard.name).values()].flatMap(
    ([first]) => first?.because ?? [],
  );
  const more = reasons.length === named.length ? '' : ` (and ${reasons.length - named.length} more like that)`;
  return {
    effect: 'blocked',
    because: `${named.join('. Also: ')}${more}`,
    next,
    guards: reasons.map(({ guard }) => guard),
  };
}

/** Characters of a cell, so that a row is one line of 80. */
const WIDEST = 37;

/** A small screen shows only the first rows, so the worst comes first. */
function previewOf(applications: readonly ApplicationFacts[]): Evidence {
  const weightOf = (one: ApplicationFacts): number =>
    (deletedBy(one).length > 0 ? 4 : 0) + (one.differing.length > 0 ? 2 : 0) + (rewritesChildren(one) ? 1 : 0);
  return {
    title: 'What the next sync does, as Argo CD sees it now',
    columns: ['Application', 'changes', 'prunes'],
    rows: applications
      .toSorted((a, b) => weightOf(b) - weightOf(a))
      .map((one) => [
        one.name,
        isCounted(one) ? counted(one.differing.length, 'object') : namesIn(one) || nothingText(one),
        deletedText(one),
      ]),
  };
}

/** What the preview only counts. */
function differingIn(applications: readonly ApplicationFacts[]): Evidence[] {
  const rows = applications.filter(isCounted).flatMap(({ name, differing }) => differing.map((label) => [name, label]));
  return rows.length === 0 ? [] : [{ title: 'What is set to what Git says', columns: ['Application', 'object'], rows }];
}

function isCounted(one: ApplicationFacts): boolean {
  return namesIn(one).length > WIDEST;
}

/** Without their namespaces, where these make the cell too wide. */
function namesIn({ differing }: ApplicationFacts): string {
  const whole = differing.join(', ');
  return whole.length > WIDEST ? whole.replaceAll(/[^\s/]+\//g, '') : whole;
}

function deletedBy(one: ApplicationFacts): string[] {
  return one.frozen !== undefined && prunes(noteOf(one.frozen)) ? one.prunable.map(({ label }) => label) : [];
}

/** Argo CD compares a child with the source that it has now, and not with the one that its parent will give it. */
function deletedText(one: ApplicationFacts): string {
  const more = rewritesChildren(one) ? ['not known (app of apps)'] : [];
  return [...deletedBy(one), ...more].join(', ') || nothingText(one);
}

function nothingText({ blind }: ApplicationFacts): string {
  return blind === undefined ? 'nothing' : 'not known';
}
