import { DROPS_LABEL, GUARD_NAME } from '../actions/kube/guard-policy.ts';
import type { ClusterView } from '../consequences/cluster-view.ts';
import { dataOf } from '../consequences/data.ts';
import { CONSEQUENCE_RULES, whatIf } from '../consequences/index.ts';
import type { ConsequenceRule } from '../consequences/rule.ts';
import { pruningOf } from '../consequences/rules/argocd-applications.ts';
import { isKept, managedBy } from '../consequences/rules/argocd-resources.ts';
import { KUSTOMIZE, tellsFlux } from '../consequences/rules/flux-resources.ts';
import { isLeaving, isHook, isKind, nameOf, type Thing } from '../consequences/thing.ts';
import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import { besideGuard, guardIn } from './guarded.ts';
import { isDeployer, letGo, loosen, showOf, spareFromFlux, spareFromPrune } from './mends.ts';
import { isOwnerless } from './ownerless.ts';
import { unjudgedIn, type Wanted } from './unjudged.ts';

/** A deletion that has begun, and that only the guard refuses. Argo CD, Flux and Kubernetes try again until it succeeds. */
export interface Postponed extends Omit<Wanted, 'thing'> {
  /** Nothing shows that it has begun, and nothing shows that it has not. */
  readonly may?: true;
  /** Claims with a disk, and StatefulSets, that go on the day on which the guard is removed. */
  readonly takes: readonly Thing[];
}

/** What would go without the guard, less what goes in spite of it: of that the rule `leaving` tells. */
export function postponedIn(view: ClusterView): Postponed[] {
  const isGuarded = guardIn(view, 'perhaps');
  if (!view.all().some(isGuarded)) return [];
  const guarded = besideGuard(CONSEQUENCE_RULES, isGuarded);
  const begun = view
    .all()
    .filter(isLeaving)
    .map((cause) => {
      const now = new Set(goneWith(cause, view, guarded));
      const takes = goneWith(cause, view, CONSEQUENCE_RULES).filter((one) => !now.has(one));
      // what refuses may be a namespace on the way, and not the claim itself
      const owned = allGoneWith(cause, view, CONSEQUENCE_RULES).filter(
        (one) =>
          (isGuarded(one) || takes.includes(one)) &&
          one.object.metadata.ownerReferences !== undefined &&
          !isLeaving(one),
      );
      return { by: `${nameOf(cause)} is being deleted`, check: showOf(cause), fix: isDeployer(cause) ? [letGo(cause)] : owned.map(loosen), takes }; // prettier-ignore
    });
  const held = (wanted: readonly Wanted[]): Postponed[] =>
    wanted
      .filter(({ thing }) => isGuarded(thing) && !isLeaving(thing))
      .map(({ thing, ...one }) => ({ ...one, takes: [...[thing].filter((own) => counts(own, view)), ...goneWith(thing, view, CONSEQUENCE_RULES)] })); // prettier-ignore
  const sure = [
    ...begun,
    ...held([...prunesIn(view), ...failedPrunesIn(view), ...failedReplacementsIn(view), ...ownerlessIn(view)]),
  ];
  const named = new Set(sure.flatMap(({ takes }) => takes.map(({ object }) => object)));
  const unsure = held(unjudgedIn(view)).map((one) => ({
    ...one,
    may: true as const,
    takes: one.takes.filter(({ object }) => !named.has(object)),
  }));
  return [...sure, ...unsure].filter(({ takes }) => takes.length > 0);
}

/** What an Application would prune, by its last comparison. Argo CD tries again with each commit, and with each retry of its own. */
function prunesIn(view: ClusterView): Wanted[] {
  return view
    .ofKind('argoproj.io', 'Application')
    .filter((one) => !isLeaving(one) && pruningOf(one) !== undefined)
    .flatMap((application) =>
      managedBy(application, view)
        .filter(({ thing, prunable, seen }) => prunable && seen && !isKept(thing, 'Prune') && !isHook(thing))
        .map(({ thing }) => ({
          thing,
          by: `${nameOf(application)} prunes ${nameOf(thing)}, which has left Git`,
          check: showOf(application),
          fix: [spareFromPrune(thing), `or put ${nameOf(thing)} back into Git, and end the sync that still tries`],
        })),
    );
}

/**
 * Flux names what it could not prune in a condition, as `Kind/namespace/name`. It tries again at each interval (kustomize-controller#1665).
 */
function failedPrunesIn(view: ClusterView): Wanted[] {
  return view
    .ofKind(KUSTOMIZE, 'Kustomization')
    .filter((one) => !isLeaving(one) && fieldOf(one.object, 'spec', 'prune') === true)
    .flatMap((deployer) => {
      return namedBy(deployer, (one) => textAt(one, 'reason') === 'PruneFailed', view)
        .filter((one) => !tellsFlux(one, 'prune', 'disabled'))
        .map((thing) => ({
          thing,
          by: `${nameOf(deployer)} prunes ${nameOf(thing)}, which has left Git`,
          check: showOf(deployer),
          fix: [spareFromFlux(thing), `or put ${nameOf(thing)} back into Git`],
        }));
    });
}

/** With `force` Flux deletes what it cannot change, whatever its marks say. Every other deletion that the guard has refused it counts too. */
function failedReplacementsIn(view: ClusterView): Wanted[] {
  const isRefusal = (condition: unknown): boolean => {
    const message = textAt(condition, 'message') ?? '';
    const refusals = message.split(`denied request`).length - 1;
    const isOnlyLabels = refusals > 0 && message.split(DROPS_LABEL).length - 1 === refusals;
    return textAt(condition, 'reason') !== 'PruneFailed' && message.includes(GUARD_NAME) && !isOnlyLabels;
  };
  return view.ofKind(KUSTOMIZE, 'Kustomization').flatMap((deployer) =>
    namedBy(deployer, isRefusal, view).map((thing) => ({
      thing,
      by: `${nameOf(deployer)} deletes ${nameOf(thing)} to make it anew, as Git changes what cannot be changed (force)`,
      check: showOf(deployer),
      fix: [`in Git: take the change of ${nameOf(thing)} back, or take force away. Then wait until ${nameOf(deployer)} no longer names the guard`], // prettier-ignore
    })),
  );
}

/** The objects that these conditions of a Kustomization name. */
function namedBy(deployer: Thing, isMeant: (condition: unknown) => boolean, view: ClusterView): Thing[] {
  const named = new Set(
    listAt(deployer.object, 'status', 'conditions')
      .filter(isMeant)
      .flatMap((one) => textAt(one, 'message')?.split(/[\s;,]+/) ?? []),
  );
  if (named.size === 0) return [];
  return view
    .all()
    .filter(({ object: { kind, metadata } }) =>
      named.has([kind, metadata.namespace ?? [], metadata.name].flat().join('/')),
    );
}

/** An Application whose ApplicationSet is gone, for example. Of claims the rule `orphan` tells. */
function ownerlessIn(view: ClusterView): Wanted[] {
  return (
    view
      .all()
      // owners of a StatefulSet are not always read
      .filter((one) => !isKind(one, '', 'PersistentVolumeClaim') && !isKind(one, 'apps', 'StatefulSet'))
      .filter((one) => !isLeaving(one) && isOwnerless(one, view))
      .map((thing) => ({
        thing,
        by: `the owner of ${nameOf(thing)} is gone, and Kubernetes deletes it`,
        check: showOf(thing),
        fix: [loosen(thing)],
      }))
  );
}

function goneWith(cause: Thing, view: ClusterView, rules: readonly ConsequenceRule[]): Thing[] {
  return allGoneWith(cause, view, rules).filter((one) => counts(one, view));
}

function allGoneWith(cause: Thing, view: ClusterView, rules: readonly ConsequenceRule[]): Thing[] {
  return whatIf({ was: cause }, view, rules)
    .filter(({ effect, data }) => effect === 'deletes' && data !== 'unknown')
    .flatMap(({ object }) => view.withUid(object.uid ?? '') ?? [])
    .filter((one) => one.object !== cause.object);
}

/** A claim without a disk, or one made for one pod, is no loss. */
function counts(thing: Thing, view: ClusterView): boolean {
  if (isLeaving(thing)) return false;
  return (
    isKind(thing, 'apps', 'StatefulSet') ||
    (isKind(thing, '', 'PersistentVolumeClaim') && dataOf(thing, view) !== 'none')
  );
}
