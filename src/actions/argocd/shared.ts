import { clusterLabelOf, isInCluster } from '../../inventory/argocd-destination.ts';
import { type Guard, isOverridden, type Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import { digestOf } from '../../model/digest.ts';
import { firstStopOf, holdMarksIn } from '../../model/hold-mark.ts';
import { clusterGuard } from './clusters.ts';
import type { ApplicationFacts, ArgoSurvey } from './survey.ts';

/** Something that a freeze may not decide by itself: what it would stop beyond the target's cluster. */
export interface Doubt {
  readonly guards: readonly Guard[];
  readonly because: string;
}

/**
 * The ApplicationSet controller is one for all clusters: stopped, it neither makes nor changes anybody's Applications. There
 * is a narrower way (`spec.syncPolicy.applicationsSync: create-only` on one ApplicationSet), but Argo CD ignores it where its
 * controller was started with a policy of its own, and the author of the ApplicationSet writes it back.
 */
export function sharedController({ all, sets }: ArgoSurvey, situation: Situation): Doubt | undefined {
  const elsewhere = all.filter(({ set, cluster }) => set !== undefined && cluster !== 'own');
  if (!sets || sets.replicas === 0 || elsewhere.length === 0) return undefined;
  const clusters = [...new Set(elsewhere.map(({ to }) => clusterLabelOf(to)))].toSorted();
  const evidence = digestOf({ controller: sets.uid, clusters });
  const guard: Guard = { name: 'shared', object: sets.name, evidence, overridable: true, asks: true };
  if (isOverridden(guard, situation)) return undefined;
  const whose = `${counted(elsewhere.length, 'Application')} of ${counted(clusters.length, 'other cluster')}`;
  return {
    guards: [guard],
    because: `stop ${sets.name}, which also makes ${whose}? They go on, but get no changes meanwhile`,
  };
}

/** For a question: the Applications of this cluster that drctl cannot stop before it is answered. Empty where there are none. */
export function syncingMeanwhile(applications: readonly ApplicationFacts[]): string {
  const [first, ...more] = applications.filter(({ acts, cluster }) => acts && cluster === 'own');
  const others = more.length > 0 ? ` and ${more.length} more` : '';
  return first ? `. Until you answer, Application ${first.name}${others} can still sync to this cluster` : '';
}

/** A step may name Applications of other clusters, and a name is easily mistaken: `shop-east` for `shop-west`. */
export function namedElsewhere({ applications, strangers }: ArgoSurvey, situation: Situation): Doubt | undefined {
  const names = new Set(strangers);
  const active = applications.filter(
    (one) => names.has(one.name) && (one.acts || one.hasOperation || (one.terminating && one.cascades)),
  );
  if (active.length === 0) return undefined;
  const guard: Guard = {
    name: 'shared',
    object: 'named',
    evidence: digestOf(strangers.toSorted()),
    overridable: true,
    asks: true,
  };
  if (isOverridden(guard, situation)) return undefined;
  const clusters = new Set(active.map(({ to }) => clusterLabelOf(to)));
  const which = `${active
    .slice(0, 3)
    .map(({ name }) => name)
    .join(', ')}${active.length > 3 ? ' and more' : ''}`;
  return {
    guards: [guard],
    because: `stop ${counted(active.length, 'Application')} of ${counted(clusters.size, 'other cluster')} too: ${which}? They then get no changes until they are unfrozen`,
  };
}

/** Another Argo CD on this cluster makes Applications in scope, and gives them their auto-sync back. */
export function rivalDoubts({ rivals, controller, sets }: ArgoSurvey, situation: Situation): Doubt[] {
  return rivals.flatMap(({ name, namespace, uid, replicas }) => {
    const guard: Guard = {
      name: 'rival',
      object: `${namespace}/${name}`,
      evidence: digestOf({ controller: uid }),
      overridable: true,
    };
    if (isOverridden(guard, situation)) return [];
    const stop = `kubectl scale -n ${namespace} deployment/${name} --replicas=0`;
    const because =
      (controller ?? sets)
        ? `another Argo CD, in ${namespace}, would undo it. Its ApplicationSet controller has ${counted(replicas, 'replica')}, and drctl will not start it again. Stop it now: ${stop}`
        : `Argo CD lives in ${namespace}, and its ApplicationSet controller would undo it. End this run, and begin it anew with --param argocdNamespace=${namespace}`;
    return [{ guards: [guard], because }];
  });
}

/** One question about all clusters of which nobody can tell whether they are the target's. "None of them" is an answer too. */
export function whichCluster(undecided: readonly ApplicationFacts[], situation: Situation): Doubt[] {
  const byCluster = Map.groupBy(undecided, ({ to }) => clusterLabelOf(to));
  const labels = [...byCluster.keys()].toSorted();
  const isOne = labels.length === 1;
  const none: Guard = {
    name: 'other-clusters',
    object: 'all',
    evidence: digestOf(labels),
    overridable: true,
    asks: true,
    answer: isOne ? 'no' : 'none',
    means: `${isOne ? 'It is another cluster' : 'They are other clusters'}. drctl stops nothing there, and the run continues`,
  };
  if (labels.length === 0 || isOverridden(none, situation)) return [];
  const guards = [...byCluster].flatMap(([label, [first, ...more]]): Guard[] => {
    if (!first) return [];
    const which = more.length === 0 ? first.name : `${first.name} and ${more.length} more`;
    const means = `It is this cluster. drctl switches sync off for ${which}`;
    return [{ ...clusterGuard(first.to), answer: isOne ? 'yes' : label, means }];
  });
  const because = isOne
    ? `Argo CD deploys to a cluster that it calls "${labels.join('')}". Is that this cluster?`
    : `Argo CD deploys to ${labels.length} clusters that drctl does not know. Which of them is this cluster?`;
  return [{ guards: [...guards, none], because }];
}

/** drctl tells clusters apart by their names in Argo CD. A person who knows one as a second name of this cluster must see it. */
export function othersLeft({ all }: ArgoSurvey): string | undefined {
  const others = all.filter(({ cluster, acts }) => cluster !== 'own' && acts);
  const labels = [...new Set(others.map(({ to }) => clusterLabelOf(to)))].toSorted();
  if (labels.length === 0) return undefined;
  const more = labels.length > 3 ? ` and ${labels.length - 3} more` : '';
  return `Sync stays on for ${counted(others.length, 'Application')} of other clusters, as far as their addresses tell: ${labels.slice(0, 3).join(', ')}${more}`;
}

/**
 * An app of apps has to be frozen for its children here, and protection does not wait for a question. Its children on other clusters
 * sync as before, but nobody writes their Application meanwhile. Undefined: `parents` have no such child.
 */
export function othersBelow(parents: readonly ApplicationFacts[], { all }: ArgoSurvey): string | undefined {
  const names = new Set(parents.map(({ name }) => name));
  const below = all.filter((one) => one.cluster === 'other' && one.parents.some((name) => names.has(name)));
  const [first, ...more] = new Set(below.flatMap((one) => one.parents.filter((name) => names.has(name))));
  if (first === undefined) return undefined;
  const clusters = new Set(below.map(({ to }) => clusterLabelOf(to)));
  const who =
    more.length === 0 ? `Application ${first} also writes` : `Application ${first} and ${more.length} more also write`;
  return `${who} ${counted(below.length, 'Application')} of ${counted(clusters.size, 'other cluster')}`;
}

/** For a freeze. `stopped` are the Applications whose auto-sync it takes, or has taken. */
export function othersWaiting(stopped: readonly ApplicationFacts[], survey: ArgoSurvey): string | undefined {
  const text = othersBelow(stopped, survey);
  return (
    text &&
    `${text}. These keep their sync, but get no new revision, path or values from Git until the unfreeze. Tell their owners`
  );
}

/** The disaster may have been that a set lost its entry for this cluster. After a revert it makes the Application again. */
export function setsLeft({ sets, setNames }: ArgoSurvey): string | undefined {
  if (!sets || (sets.replicas === 0 && !isOffForOthers(sets)) || setNames.length === 0) return undefined;
  const names = `${setNames.slice(0, 3).join(', ')}${setNames.length > 3 ? ' and others' : ''}`;
  return makerText(`ApplicationSet ${names}`, [sets]);
}

/** Another protection has stopped it. That one can end at any time, and knows nothing of this recovery. */
function isOffForOthers({ holders }: Pick<ApplicationFacts, 'holders'>): boolean {
  return holders !== undefined && !holders.ours;
}

function makerText(who: string, makers: readonly Pick<ApplicationFacts, 'holders'>[]): string {
  const [holder] = makers.every(isOffForOthers) ? (makers[0]?.holders?.others ?? []) : [];
  const when = holder === undefined ? '' : ` ${holder} has stopped it, and can start it again at any time.`;
  return `${who} can still make a new Application that deploys here, for example after a revert.${when} Nobody may merge one during the recovery`;
}

/** An app of apps that has pruned its child for this place is above nothing in scope. After a revert it makes the child again. */
export function parentsLeft({ all }: ArgoSurvey): string | undefined {
  const above = new Set(all.flatMap(({ parents }) => parents));
  const [first, ...more] = all
    .filter((one) => one.acts || isOffForOthers(one))
    .filter((one) => above.has(one.name) || (isInCluster(one.to) && one.namespaces.includes(one.namespace)));
  if (!first) return undefined;
  return makerText(`Application ${first.name}${more.length > 0 ? ` and ${more.length} more` : ''}`, [first, ...more]);
}

/** drctl suspends only the Flux of the target's cluster. One beside an Argo CD elsewhere gives Applications their auto-sync back, or starts the ApplicationSet controller. */
export function fluxLeft({ applications, sets }: ArgoSurvey, { cluster }: Situation): string | undefined {
  const stopped = [...applications, ...(sets?.holders?.ours ? [sets] : [])];
  const [first, ...more] = new Set(stopped.flatMap(({ flux }) => flux ?? []));
  if (first === undefined || cluster?.hasArgocd !== false) return undefined;
  const [kind = '', namespace = '', name = ''] = first.split(/[ /]/);
  return `On the cluster of Argo CD, ${first}${more.length > 0 ? ` and ${more.length} more` : ''} of Flux can switch sync on again. Suspend it there: flux suspend ${kind.toLowerCase()} ${name} -n ${namespace}`;
}

/**
 * A freeze does not stop a sync that a person or a pipeline asks for, and a short one is over before drctl looks again. It may have
 * pruned, or undone what the run has done. An Application without auto-sync has no mark: for it, the freeze began with this run's first one.
 */
export function syncsMeanwhile(
  applications: readonly ApplicationFacts[],
  { run }: Situation,
): { readonly news?: readonly string[] } {
  const marksOf = ({ annotations }: ApplicationFacts) => Object.values(holdMarksIn(annotations));
  const ofRun = applications.flatMap(marksOf).filter((mark) => run !== undefined && mark.run === run);
  const news = applications.flatMap((one) => {
    const { name, askedSync } = one;
    if (!askedSync) return [];
    const marks = marksOf(one).length > 0 ? marksOf(one) : ofRun;
    return marks.map(firstStopOf).some(({ at = '' }) => Date.parse(askedSync.at) > Date.parse(at))
      ? `Application ${name} was synced by ${askedSync.by} at ${askedSync.at}, although sync is off. Tell them to stop, and see what it changed`
      : [];
  });
  return news.length === 0 ? {} : { news };
}
