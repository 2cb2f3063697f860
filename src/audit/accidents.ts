import type { ClusterView } from '../consequences/cluster-view.ts';
import { CONSEQUENCE_RULES, whatIf } from '../consequences/index.ts';
import { dataOf } from '../consequences/data.ts';
import { flux } from '../consequences/rules/flux.ts';
import { HELM, KUSTOMIZE } from '../consequences/rules/flux-resources.ts';
import type { ConsequenceRule, ObjectEvent } from '../consequences/rule.ts';
import { isLeaving, isSuspended, nameOf, refOf, type Thing } from '../consequences/thing.ts';
import { fieldOf, listAt } from '../inventory/fields.ts';
import { isOfOnePod, isWorkClaim } from '../inventory/work-claims.ts';
import type { Consequence } from '../model/change.ts';
import type { JsonObject } from '../model/json.ts';
import { ownersIn } from './claim-owners.ts';
import { replacedBy } from './forced.ts';
import { besideGuard, guardIn } from './guarded.ts';
import { strangerOf } from './marked.ts';
import { showOf } from './mends.ts';

/** Something that happens easily, by one commit or one word, and takes claims along, or the StatefulSets that use them. */
export interface Accident {
  /** `Application argocd/shop prunes what has left Git`. */
  readonly text: string;
  /** A command that shows who does it. */
  readonly check: string;
  readonly deletes: readonly Deleted[];
  /** A program deploys it: a commit or a sync is enough. */
  readonly isByGit: boolean;
  /** Only a mark tells of that program. */
  readonly isUnsure?: true;
}

export interface Deleted {
  readonly kind: 'PersistentVolumeClaim' | 'StatefulSet';
  readonly namespace: string;
  readonly name: string;
  /** Its disk goes with it. */
  readonly isLost: boolean;
}

interface Way {
  readonly group: string;
  readonly kind: string;
  readonly how: string;
  readonly event: (thing: Thing) => ObjectEvent;
  readonly isByGit?: true;
}

const DELETED = (was: Thing): ObjectEvent => ({ was });
const ALONG = 'takes them along when it is deleted';
const FORCES = 'deletes them and makes them anew when a commit changes what cannot be changed (force)';
const CLEANED = 'is deleted by itself after it has ended, and takes them along';
const PRUNES = 'prunes what has left Git';

/** What the next commit leaves out, nobody knows: as after another source, all counts that is not protected. */
const WAYS: readonly Way[] = [
  {
    group: 'argoproj.io',
    kind: 'Application',
    how: PRUNES,
    event: (was) => with_(was, { source: { path: 'another' }, sources: null }),
    isByGit: true,
  },
  {
    group: 'argoproj.io',
    kind: 'Application',
    how: 'deletes them at its next sync: they are hooks, or they have left Git and that sync prunes',
    event: prunedByHand,
    isByGit: true,
  },
  { group: 'argoproj.io', kind: 'Application', how: ALONG, event: DELETED, isByGit: true },
  { group: 'argoproj.io', kind: 'ApplicationSet', how: ALONG, event: DELETED, isByGit: true },
  {
    group: KUSTOMIZE,
    kind: 'Kustomization',
    how: PRUNES,
    event: (was) => with_(was, { path: 'another', force: false }),
    isByGit: true,
  },
  { group: KUSTOMIZE, kind: 'Kustomization', how: ALONG, event: DELETED, isByGit: true },
  {
    group: HELM,
    kind: 'HelmRelease',
    how: `${ALONG}, and deletes them when an upgrade no longer has them`,
    event: DELETED,
    isByGit: true,
  },
  {
    group: 'apps',
    kind: 'StatefulSet',
    how: 'deletes those of members that are scaled away',
    event: (was) => with_(was, { replicas: 0 }),
  },
  { group: 'apps', kind: 'StatefulSet', how: ALONG, event: DELETED },
  { group: '', kind: 'Pod', how: ALONG, event: DELETED },
  { group: 'batch', kind: 'Job', how: CLEANED, event: cleanedUp },
  { group: 'argoproj.io', kind: 'Workflow', how: CLEANED, event: cleanedUp },
];

/** Its controller deletes it some time after it has ended, or when its CronJob has newer ones. */
function cleanedUp(was: Thing): ObjectEvent {
  const hasLimit = ['ttlSecondsAfterFinished', 'ttlStrategy'].some(
    (field) => fieldOf(was.object, 'spec', field) !== undefined,
  );
  return hasLimit || was.object.metadata.ownerReferences?.some(({ kind }) => kind.startsWith('Cron'))
    ? { was }
    : { was, is: was };
}

/** Only where its last comparison has found something to prune. */
function prunedByHand(was: Thing): ObjectEvent {
  const isDue = listAt(was.object, 'status', 'resources').some((one) => fieldOf(one, 'requiresPruning') === true);
  return { was, is: isDue ? { ...was, object: { ...was.object, operation: { sync: { prune: true } } } } : was };
}

function with_(was: Thing, fields: JsonObject): ObjectEvent {
  return { was, is: withSpec(was, fields) };
}

function withSpec(thing: Thing, fields: JsonObject): Thing {
  const spec = { ...(thing.object['spec'] as JsonObject | undefined), ...fields };
  return { ...thing, object: { ...thing.object, spec } };
}

/** The rule for Flux guesses that Helm may ignore a `keep`. An audit has looked who wrote it (hand-marks.ts), and needs no guess. */
function believingMarks(rule: ConsequenceRule): ConsequenceRule {
  if (rule !== flux) return rule;
  return { ...rule, react: (event, view) => rule.react(event, view).filter(({ guess }) => !guess) };
}

/** By the rules that foresee what follows from drctl's own Changes. */
export function accidentsIn(view: ClusterView, hidden: ReadonlyMap<string, string>): Accident[] {
  const isGuarded = guardIn(view);
  const rules = besideGuard(CONSEQUENCE_RULES.map(believingMarks), isGuarded);
  const deletedAfter = (event: ObjectEvent): Deleted[] =>
    whatIf(event, view, rules).flatMap((one) => deletedBy(one, view) ?? []);
  const known = WAYS.flatMap(({ group, kind, how, event, isByGit = false }) =>
    view.ofKind(group, kind).flatMap((thing) => {
      const happens = event(resumed(thing));
      // what is being deleted is no accident that could still happen: `leaving` and `postponed` tell of it
      if (isLeaving(thing) || (happens.is === undefined && isGuarded(thing))) return [];
      // Flux deploys to another cluster with it
      const follows = fieldOf(thing.object, 'spec', 'kubeConfig') === undefined ? whatIf(happens, view, rules) : [];
      // the view has it as the event found it, which may be resumed
      view.put(thing);
      const deletes = follows.flatMap((one) => deletedBy(one, view) ?? []);
      const inside = Map.groupBy(follows, ({ object }) => object.namespace);
      // one for each namespace, so that it names no owner of other claims
      return [...Map.groupBy(deletes, ({ namespace }) => namespace)].map(([namespace, own]) => {
        const near = [...(inside.get(undefined) ?? []), ...(inside.get(namespace) ?? [])];
        return {
          text: `${nameOf(thing)} ${how}${definitionText(near) || ownerText(near, view)}${unlessText(thing, happens)}${resumedText(thing)}`,
          check: showOf(thing),
          deletes: own,
          isByGit,
        };
      });
    }),
  );
  const forced = view.ofKind(KUSTOMIZE, 'Kustomization').flatMap((deployer): Accident[] => {
    const deletes = replacedBy(deployer, view)
      .filter((one) => !isLeaving(one) && !isGuarded(one))
      .flatMap((one) => [...selfOf(one, view), ...deletedAfter({ was: one })]);
    const text = `${nameOf(deployer)} ${FORCES}${resumedText(deployer)}`;
    return deletes.length === 0 || isLeaving(deployer)
      ? []
      : [{ text, check: showOf(deployer), deletes, isByGit: true }];
  });
  const deployed = new Set([...DEPLOYED.flatMap(([group, kind]) => view.ofKind(group, kind)), ...ownersIn(view)]);
  const marked = [...deployed].flatMap((thing) => {
    const stranger = isLeaving(thing) || isGuarded(thing) ? undefined : strangerOf(thing, view, hidden);
    return stranger ? [{ ...stranger, thing, deletes: [...selfOf(thing, view), ...deletedAfter({ was: thing })] }] : [];
  });
  const strangers = [...Map.groupBy(marked, ({ text }) => text).values()].flatMap((all) => {
    const [first] = all;
    const deletes = all.flatMap((one) => one.deletes);
    return first && deletes.length > 0 ? [{ ...first, check: showOf(first.thing), deletes }] : [];
  });
  return [...known, ...forced, ...strangers];
}

/** Whether a disk is destroyed when this object is deleted. */
export function takesDisksAlong(thing: Thing, view: ClusterView): boolean {
  return whatIf({ was: thing }, view, CONSEQUENCE_RULES).some((one) => deletedBy(one, view)?.isLost);
}

/** A chart that has nothing in the namespace but a definition does not look like a danger to it. */
function definitionText(follows: readonly Consequence[]): string {
  const name = follows.find(({ object }) => object.kind === 'CustomResourceDefinition')?.object.name;
  return name === undefined ? '' : ` (CustomResourceDefinition ${name} goes too, and with it each object of its kind)`;
}

const OWNED = new Map([
  ['PersistentVolumeClaim', 'claims'],
  ['Namespace', 'namespaces'],
]);

/** A claim that is marked to be left alone does not look as if it were in danger, nor does a namespace that no deployer lists. */
function ownerText(follows: readonly Consequence[], view: ClusterView): string {
  for (const { kind, name, uid } of follows.map(({ object }) => object)) {
    const [owned] = view.ownedBy(uid).flatMap(({ object }) => OWNED.get(object.kind) ?? []);
    if (kind !== 'StatefulSet' && owned) return ` (${kind} ${name} goes too, and with it the ${owned} that it owns)`;
  }
  return '';
}

/** What is suspended does all that it has missed, seconds after somebody resumes it. */
function resumed(thing: Thing): Thing {
  return isSuspended(thing) ? withSpec(thing, { suspend: false }) : thing;
}

function resumedText(thing: Thing): string {
  return isSuspended(thing) ? ', once it is resumed' : '';
}

/** Argo CD 3.5 reads these words on an Application too. Older ones read them only on each object, and nothing here tells the version. */
function unlessText({ object }: Thing, { is }: ObjectEvent): string {
  const option = is === undefined ? 'Delete=false' : 'Prune=false';
  return listAt(object, 'spec', 'syncPolicy', 'syncOptions').includes(option)
    ? ` (not if your Argo CD reads ${option} on the Application, as 3.5 does)`
    : '';
}

/** What a deployer from elsewhere may have made, that holds data or takes it along. */
const DEPLOYED = [
  ['', 'PersistentVolumeClaim'],
  ['apps', 'StatefulSet'],
  ['', 'Namespace'],
  ['apiextensions.k8s.io', 'CustomResourceDefinition'],
] as const;

/** What is deleted itself counts too, also where its disk stays. */
function selfOf(thing: Thing, view: ClusterView): Deleted[] {
  const data = dataOf(thing, view);
  return [deletedBy({ effect: 'deletes', object: refOf(thing), through: '', data }, view)].filter(
    (one) => one !== undefined,
  );
}

/**
 * Leaves out what is being deleted already, of which `leaving` and `postponed` tell, and what is not there: an Application also lists what it
 * has yet to make. In a namespace whose claims may not be read, it may be there.
 */
function deletedBy({ effect, object, data }: Consequence, view: ClusterView): Deleted | undefined {
  const { kind, namespace = '', name } = object;
  if (effect !== 'deletes' || data === 'unknown') return undefined;
  if (kind !== 'PersistentVolumeClaim' && kind !== 'StatefulSet') return undefined;
  const thing = view.withUid(object.uid ?? '');
  if (
    thing
      ? isLeaving(thing) || isWorkClaim(thing.object) || (data === 'none' && isOfOnePod(thing.object))
      : !view.closed.has(namespace)
  )
    return undefined;
  // where its volume is deleted first, the consequence has no data any more
  return { kind, namespace, name, isLost: data === 'lost' || (thing !== undefined && dataOf(thing, view) === 'lost') };
}
