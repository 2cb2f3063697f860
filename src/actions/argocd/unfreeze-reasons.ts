import { clusterLabelOf, isInCluster } from '../../inventory/argocd-destination.ts';
import type { Guard, Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import { holdMarksIn, isHoldKeyOf, namespacesOfMark } from '../../model/hold-mark.ts';
import { isJsonObject, type Json } from '../../model/json.ts';
import { knownKind } from '../../model/kube-kinds.ts';
import { commandLine } from '../../model/quote.ts';
import { type FreezeNote, FROZEN, noteOf } from '../../inventory/freeze-note.ts';
import { type ApplicationFacts, type ArgoSurvey, REFRESH } from './survey.ts';
import { showLine } from '../next.ts';
import { tooEarlyFor, type Unfinished } from '../unfinished.ts';

/** Kinds whose pruning is the loss of data, or of what holds it together. */
export const STATEFUL: ReadonlySet<string> = new Set([
  'StatefulSet',
  'PersistentVolumeClaim',
  'PersistentVolume',
  'Namespace',
  'Application',
  'ApplicationSet',
  'CustomResourceDefinition',
]);

const ONLY_MARKED =
  'if a claim or a volume was never in Git, its mark of Argo CD is only a copy. Remove that mark: the annotation argocd.argoproj.io/tracking-id, or the instance label';

/** What keeps an unfreeze from going on, and in which words. */
export interface Reason {
  readonly guard: Guard;
  readonly because: string;
  readonly next: readonly string[];
  /** Where it is too early: all that waits. */
  readonly waiting?: readonly string[];
}

/** What was found, beside the Application that it was found of. */
interface Finding extends Pick<Guard, 'name' | 'overridable'>, Omit<Reason, 'guard'> {
  readonly found: Json;
}

export function reasonOf(one: ApplicationFacts, { name, overridable, found, because, next }: Finding): Reason {
  return { guard: { name, object: one.name, evidence: digestOf({ name, found }), overridable }, because, next };
}

/** Why this Application alone cannot be let go now. A comparison from before drctl has asked for one says nothing. */
export function standstillOf(one: ApplicationFacts, isBlank: boolean, isAsked: boolean): Reason | undefined {
  if (one.terminating) {
    const because = `Application ${one.name} is being deleted: running again, it would go on deleting`;
    const next = [showLine('applications.argoproj.io', one.objectName, one.namespace)];
    return reasonOf(one, { name: 'deleting', overridable: false, found: one.uid, because, next });
  }
  if (one.blind === undefined || isBlank || !isAsked || one.refreshing) return undefined;
  const because = `nobody knows what ${one.name} would prune: Argo CD could not compare it with its source (${one.blind})`;
  const next = [...sourceHint(one), lookHint(one)];
  return reasonOf(one, { name: 'compared', overridable: false, found: one.blind, because, next });
}

/** Why none may be let go. What Argo CD would do first is told only by a look that is fresh; a stale one blocks nothing. */
export function reasonsAgainst(
  one: ApplicationFacts,
  all: readonly ApplicationFacts[],
  unfinished: Unfinished,
  anywhere: readonly string[],
): Reason[] {
  const reasons: Reason[] = [];
  // it stays stopped, whatever its source says
  if (one.holders && !isOursAlone(one)) return reasons;
  const note = isOursAlone(one) ? noteOf(one.frozen ?? '') : undefined;
  // What it was is not guessed: an unreadable note is for a person.
  if (note && note.automated === undefined)
    reasons.push(
      reasonOf(one, {
        name: 'note',
        overridable: false,
        found: one.frozen ?? '',
        because: noteOfWords(`Application ${one.name}`),
        next: [
          noteLine('For automatic sync without prune', one.namespace, `applications.argoproj.io/${one.objectName}`, {
            automated: {},
          }),
        ],
      }),
    );
  if (one.collisions.length > 0)
    reasons.push(
      reasonOf(one, {
        name: 'collision',
        overridable: one.collisions.every(isWithoutData),
        found: [...one.collisions],
        because: `Argo CD reports that the sources of ${one.name} still collide: ${one.collisions[0] ?? ''}`,
        next: [
          'find both descriptions: drctl duplicates PATH-OF-THE-REPOSITORY',
          lookHint(one),
          `if the other Application is gone, only its mark is left on the object. Read the diff of ${one.name} in Argo CD, and sync that one object by hand, without prune`,
        ],
      }),
    );
  const own = placesOf(one, all).flatMap((namespace) => unfinished[namespace] ?? []);
  const early =
    note && one.cluster !== 'other'
      ? tooEarlyFor(one.name, [...new Set([...(one.missingBelow.length > 0 ? anywhere : []), ...own])])
      : undefined;
  if (early) reasons.push(early);
  const lost = note && prunes(note) ? one.prunable.filter(({ kind }) => STATEFUL.has(kind)) : [];
  if (lost.length > 0) {
    const labels = lost.map(({ label }) => label);
    const more = labels.length > 3 ? ` and ${labels.length - 3} more` : '';
    reasons.push(
      reasonOf(one, {
        name: 'prune',
        overridable: true,
        found: labels,
        because: `${one.name} would prune ${labels.slice(0, 3).join(', ')}${more}`,
        next: [
          `put what ${one.name} would prune back into its source`,
          ...(lost.some(({ kind }) => kind.startsWith('PersistentVolume')) ? [ONLY_MARKED] : []),
          lookHint(one),
          'an override passes only this check. The budget of the runbook must allow these deletions too',
        ],
      }),
    );
  }
  return reasons;
}

/**
 * In a failover somebody may point a frozen Application at another cluster. To switch it on is then a change on that cluster. That one has not marked it, and
 * may have stopped all others that deploy to the same namespace.
 */
export function intoOtherCluster(one: ApplicationFacts, all: readonly ApplicationFacts[]): Reason[] {
  if (!isOursAlone(one) || one.cluster === 'own') return [];
  const cluster = clusterLabelOf(one.to);
  const next = [
    'to keep it off, run protect-data for that cluster, so that it holds this Application too. Then resume',
  ];
  const holder = protectorOf(one, all);
  if (holder !== undefined) {
    const because = `Application ${one.name} deploys to ${cluster}, where ${holder} has stopped Argo CD. It would sync there`;
    return [reasonOf(one, { name: 'protected', overridable: true, found: cluster, because, next })];
  }
  const { to = cluster } = noteOf(one.frozen ?? '');
  if (to === cluster) return [];
  const because = `Application ${one.name} deployed to ${to} when it was stopped. It now deploys to ${cluster}, and would sync there`;
  return [reasonOf(one, { name: 'destination', overridable: true, found: cluster, because, next })];
}

/** A child that is not there does not say where it will deploy, and drctl sees only the claims of the target's cluster. */
export function childElsewhere(
  one: ApplicationFacts,
  all: readonly ApplicationFacts[],
  { cluster, target: own }: Situation,
): Reason[] {
  const [child] = one.missingBelow;
  if (child === undefined || !cluster || !isOursAlone(one)) return [];
  const target = all
    .flatMap(({ annotations }) => Object.entries(holdMarksIn(annotations)))
    .flatMap(([key, { by }]) => (isHoldKeyOf(key, cluster.uid) ? [] : by.split('/', 1)))
    .find((name) => name !== own);
  if (target === undefined) return [];
  const because = `${makesText(one)}, while target ${target} is protected. If ${child} deploys to ${target}, it may start on empty disks`;
  const next = [`see in Git where ${child} deploys. If that is ${target}, wait until its protection has ended`];
  return [
    reasonOf(one, { name: 'child-elsewhere', overridable: true, found: [...one.missingBelow, target], because, next }),
  ];
}

/** A warning of the same risk. The other cluster may be protected without a mark on the hub: its freeze found nothing to stop. */
export function childElsewhereText({ applications, all }: ArgoSurvey): string | undefined {
  const parent = applications.find((one) => isOursAlone(one) && one.missingBelow.length > 0);
  if (!parent || all.every(({ cluster }) => cluster !== 'other')) return undefined;
  return `${makesText(parent)}. drctl has looked only at this cluster. If that child deploys to another one, ask its owner whether its claims are back`;
}

function makesText({ name, missingBelow: [child = '', ...more] }: ApplicationFacts): string {
  return `Application ${name} would write ${child}${more.length > 0 ? ` and ${more.length} more` : ''}, which is missing or differs from Git`;
}

/** Who has stopped another Application with the same cluster and namespace. Parents of all clusters deploy to the hub, so that place says nothing. */
function protectorOf(one: ApplicationFacts, all: readonly ApplicationFacts[]): string | undefined {
  if (isInCluster(one.to)) return undefined;
  const [holder] = all
    .filter(({ to }) => clusterLabelOf(to) === clusterLabelOf(one.to))
    .filter(({ namespaces }) => namespaces.some((name) => one.namespaces.includes(name)))
    .flatMap(({ holders }) => (holders?.ours ? [] : (holders?.others ?? [])));
  return holder;
}

/** Whether its sync gives other Applications what Git says of them now: perhaps another source or destination. */
export function rewritesChildren({ differing }: ApplicationFacts): boolean {
  return differing.some((label) => /^Application(?:Set)? /.test(label));
}

/**
 * Namespaces in which it may write once it syncs. A parent or a set may lead a child back to the one for which it was stopped. If one of `all`
 * deploys there already, that one answers for it.
 */
export function placesOf(one: ApplicationFacts, all: readonly ApplicationFacts[]): string[] {
  const marks = rewritesChildren(one) || one.set !== undefined ? Object.values(holdMarksIn(one.annotations)) : [];
  const isLookedAt = (namespace: string): boolean =>
    all.some((other) => isOursAlone(other) && other.cluster !== 'other' && other.namespaces.includes(namespace));
  return [...new Set([...one.namespaces, ...marks.flatMap(namespacesOfMark).filter((name) => !isLookedAt(name))])];
}

/** Argo CD writes `ConfigMap/a is part of applications …`, and `Resource /ConfigMap/shop/a appeared 2 times …`. */
function isWithoutData(collision: string): boolean {
  const kind = /[ /]([A-Z]\w+)\//.exec(collision)?.[1];
  return kind !== undefined && knownKind(kind) !== undefined && !STATEFUL.has(kind);
}

/** An Application above it sets its source, but only once it may sync again, which it may only after this one. */
function sourceHint({ objectName, namespace, parents }: ApplicationFacts): string[] {
  const [parent] = parents;
  if (parent === undefined) return [];
  return [
    `if ${parent} gives it another source by now, set that by hand: kubectl edit -n ${namespace} applications.argoproj.io ${objectName}`,
  ];
}

/** Once the source is mended, Argo CD looks again by itself only minutes later. */
export function lookHint({ objectName, namespace }: ApplicationFacts): string {
  return `when that is mended: kubectl annotate -n ${namespace} applications.argoproj.io ${objectName} ${REFRESH}=normal`;
}

/** Whether to let go of an Application is to switch it on. */
export function isOursAlone({ holders }: ApplicationFacts): boolean {
  return holders?.ours === true && holders.others.length === 0;
}

export function prunes({ automated }: FreezeNote): boolean {
  return isJsonObject(automated) && automated['prune'] === true;
}

export function noteOfWords(what: string): string {
  return `what ${what} was before the freeze cannot be read from its annotation ${FROZEN}`;
}

/** A person mends the note, not the field: then drctl looks what would follow before anything goes on. */
export function noteLine(example: string, namespace: string, object: string, note: FreezeNote): string {
  const words = ['kubectl', '-n', namespace, 'annotate', '--overwrite', object, `${FROZEN}=${JSON.stringify(note)}`];
  return `write into the annotation what it was, and try again. ${example}: ${commandLine(words)}`;
}
