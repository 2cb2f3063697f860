import { isDeepStrictEqual } from 'node:util';
import { fieldOf, listAt } from '../../inventory/fields.ts';
import { pauseEndedBy } from '../../inventory/paused-applications.ts';
import { isJsonObject } from '../../model/json.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { ARGO, PLACE, prunedOnceStarted } from './argocd-applications.ts';
import { endsFreeze, switchedOnForOthers } from './argocd-other-clusters.ts';
import { orphansIn } from './argocd-resources.ts';
import {
  beginsToRewrite,
  movedBy,
  namesTwice,
  policyOf,
  rewrites,
  switchedOnBy,
  templatesOf,
  writtenBy,
} from './argocd-templates.ts';
import { dataInReach } from './reach.ts';
import { mayStart, startedBy } from './started.ts';

/**
 * An ApplicationSet deletes the Applications that its generators no longer name, and writes the others anew (argo-cd docs:
 * applicationset/Controlling-Resource-Modification). What other generators than a list give, nobody can tell here.
 */
export const argocdApplicationSets: ConsequenceRule = {
  name: 'argocd-application-sets',
  controller: 'Argo CD ApplicationSet controller',
  foresees: 'Applications go, or deploy something else, when the generators or the template of their set change',
  concerns: (change) =>
    mayStart(change) ||
    (change.object.kind === 'Secret' && change.before !== null) ||
    (change.object.apiVersion?.startsWith(`${ARGO}/`) === true && change.object.kind === 'ApplicationSet'),
  react(event: ObjectEvent, view: ClusterView): Reaction[] {
    const { was, is } = event;
    if (startedBy(event).includes('argocd-applicationset-controller')) {
      // of other generators nobody can tell: the rule of deployers asks
      return view
        .ofKind(ARGO, 'ApplicationSet')
        .flatMap((set) => [...caughtUp(set, view), ...(endsFreeze(was, is) ? [] : ofOtherClusters(set, view))]);
    }
    if (was && isKind(was, '', 'Secret')) return withCluster(was, is, view);
    if (!is || !isKind(is, ARGO, 'ApplicationSet')) return [];
    if (!was) return orphans(is, view);
    const freed = mayDelete(is) && !mayDelete(was) ? (leftOver(is, view) ?? unknownIn(is, view)) : [];
    const template = !isDeepStrictEqual(madeWith(was), madeWith(is));
    const fewer =
      (namesTwice(is) && !isDeepStrictEqual(generatorsOf(was), generatorsOf(is))) ||
      !namesAll(generatorsOf(was), generatorsOf(is));
    const written = beginsToRewrite(was, is)
      ? [...caughtUp(is, view), ...ofOtherClusters(is, view)]
      : fewer
        ? rewritten(is, view)
        : [];
    const known = [...freed, ...written];
    if (!template && !fewer) return known;
    const through = `${nameOf(is)} may delete it: its generators or its template are others`;
    const owned = view.ownedBy(is.object.metadata.uid).map((thing) => ({ thing, through, may: true as const }));
    return [...known, ...despite(mayDelete(is) || (template && rewrites(is)), owned)];
  },
};

/** What the controller does to the Applications of a set that it has had to leave alone. */
function caughtUp(set: Thing, view: ClusterView): Reaction[] {
  const pruned = prunes(set) ? switchedOnBy(set, view).flatMap((one) => prunedOnceStarted(one, set, view)) : [];
  return [
    ...(leftOver(set, view) ?? []),
    ...rewritten(set, view),
    ...despite(rewrites(set), pruned),
    ...(templatesOf(set) ? orphans(set, view) : []),
  ];
}

function ofOtherClusters(set: Thing, view: ClusterView): Reaction[] {
  return (rewrites(set) ? writtenBy(set, view) : []).flatMap((one) => {
    const { spec, metadata } = one.object;
    const settings = {
      objectName: metadata.name,
      automated: fieldOf(spec, 'syncPolicy', 'automated'),
      annotations: metadata.annotations ?? {},
    };
    return switchedOnForOthers(one, set, pauseEndedBy(set.object, settings), view);
  });
}

function generatorsOf({ object }: Thing): readonly unknown[] {
  return listAt(object, 'spec', 'generators');
}

function prunes({ object }: Thing): boolean {
  return fieldOf(object, 'spec', 'template', 'spec', 'syncPolicy', 'automated', 'prune') === true;
}

/**
 * A controller that was started with a policy of its own ignores that of a set (argo-cd docs: applicationset/Controlling-Resource-Modification,
 * `--enable-policy-override`). So what the policy of a set does not allow stays a doubt.
 */
function despite(isAllowed: boolean, reactions: readonly Reaction[]): Reaction[] {
  const doubt = '. Its applicationsSync does not allow that, but its controller may ignore that field';
  return reactions.map((one) => (isAllowed ? one : { ...one, through: `${one.through}${doubt}`, guess: true }));
}

function mayDelete(set: Thing): boolean {
  return !['create-only', 'create-update'].includes(policyOf(set));
}

/** What decides where its Applications deploy what, and whether they delete it. */
function madeWith({ object }: Thing): unknown {
  const template = fieldOf(object, 'spec', 'template');
  const [metadata, spec] = [fieldOf(template, 'metadata'), fieldOf(template, 'spec')];
  return [
    ...['name', 'namespace', 'finalizers'].map((field) => fieldOf(metadata, field) ?? null),
    ...PLACE.map((field) => fieldOf(spec, field) ?? null),
    fieldOf(spec, 'syncPolicy', 'automated') ?? null,
    fieldOf(object, 'spec', 'templatePatch') ?? null,
  ];
}

/** Its Applications that its lists no longer name: they go when its controller looks. Undefined: nobody can tell. */
function leftOver(set: Thing, view: ClusterView): Reaction[] | undefined {
  // with `deletionOrder: Reverse` or its finalizer, it is the controller that deletes the Applications (argo-cd docs: applicationset/Progressive-Syncs)
  if (set.object.metadata.deletionTimestamp !== undefined)
    return view.ownedBy(set.object.metadata.uid).map((thing) => ({
      thing,
      through: `${nameOf(set)} is being deleted, and deletes it once its controller runs`,
    }));
  const names = templatesOf(set);
  if (!names) return undefined;
  const through = `${nameOf(set)} no longer names it, and deletes it once its controller runs`;
  const left = view.ownedBy(set.object.metadata.uid).filter(({ object }) => !names.has(object.metadata.name));
  return despite(
    mayDelete(set),
    left.map((thing) => ({ thing, through })),
  );
}

const LIKE_DELETION =
  'drctl cannot see what that prunes, and judges it like a deletion. If that stops the run, take the change back';

/** Its Applications that deploy something else, or elsewhere, than its template says: its controller writes them anew. */
function rewritten(set: Thing, view: ClusterView): Reaction[] {
  const through = `the template or list of ${nameOf(set)} has changed, so its Application may deploy something else`;
  const reactions = movedBy(set, view).flatMap((thing) => [
    { thing, through: `${through}. ${LIKE_DELETION}`, may: true as const, explains: true as const },
    // a sync of its new source can delete what does not go with it, such as the claims of a StatefulSet that gets smaller
    ...dataInReach([thing], view).map((data) => ({
      thing: data,
      through,
      guess: true as const,
    })),
  ]);
  return despite(rewrites(set), reactions);
}

function unknownIn(set: Thing, view: ClusterView): Reaction[] {
  const [first] = view.ownedBy(set.object.metadata.uid);
  const through = `${nameOf(set)} may delete Applications from now on, and which ones its generators name is not known here`;
  return first ? [{ thing: first, through, data: 'unknown', may: true }] : [];
}

/** Data that bears the mark of an Application that is not there: a set that makes it anew lets it prune. */
function orphans(set: Thing, view: ClusterView): Reaction[] {
  if (!prunes(set)) return [];
  const names = templatesOf(set);
  return orphansIn(view).flatMap(({ thing, owner }): Reaction[] => {
    if (names?.has(owner) === false) return [];
    const through = `it bears the mark of Application ${owner}, which ${nameOf(set)} may make anew, and which prunes what its source does not hold`;
    return [{ thing, through, may: true, ...(!names && { data: 'unknown' as const }) }];
  });
}

/** A generator of clusters reads the Secrets by which Argo CD knows them: without one, its Applications go. */
function withCluster(was: Thing, is: Thing | undefined, view: ClusterView): Reaction[] {
  if (was.object.metadata.labels?.['argocd.argoproj.io/secret-type'] !== 'cluster') return [];
  // a template may use its name, its server, its labels and its annotations
  if (is && isDeepStrictEqual(usedOf(was), usedOf(is))) return [];
  return view
    .ofKind(ARGO, 'ApplicationSet')
    .filter(({ object }) => JSON.stringify(fieldOf(object, 'spec', 'generators') ?? []).includes('"clusters"'))
    .flatMap((set) => {
      const through = `${nameOf(set)} may delete it: it makes Applications for the clusters that it finds`;
      return view.ownedBy(set.object.metadata.uid).map((thing) => ({ thing, through, may: true as const }));
    });
}

function usedOf({ object }: Thing): unknown {
  const { labels = {}, annotations = {} } = object.metadata;
  return [labels, annotations, fieldOf(object, 'data', 'name') ?? null, fieldOf(object, 'data', 'server') ?? null];
}

/** Whether each generator is still there. A list may get more elements, but no other selector, template or `elementsYaml`. */
function namesAll(before: readonly unknown[], after: readonly unknown[]): boolean {
  const kept = after.flatMap(partsOf);
  return before.flatMap(partsOf).every((one) => kept.some((other) => isDeepStrictEqual(one, other)));
}

/** Each element of a list, with the settings that apply to it. Any other generator is one part. */
function partsOf(generator: unknown): unknown[] {
  const list = fieldOf(generator, 'list');
  if (!isJsonObject(list)) return [generator];
  const settings = [fieldOf(generator, 'selector'), list['template']];
  const elements = [...listAt(list, 'elements'), ...(list['elementsYaml'] ? [list['elementsYaml']] : [])];
  return elements.map((element) => [element, ...settings]);
}
