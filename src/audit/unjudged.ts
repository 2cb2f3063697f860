import type { ClusterView } from '../consequences/cluster-view.ts';
import { pruningOf } from '../consequences/rules/argocd-applications.ts';
import { isCompared } from '../consequences/rules/argocd-comparison.ts';
import { isKept, managedBy } from '../consequences/rules/argocd-resources.ts';
import { notKept } from '../consequences/rules/flux.ts';
import { fluxDeployersIn, KUSTOMIZE } from '../consequences/rules/flux-resources.ts';
import { isHook, isKind, isSuspended, nameOf, type Thing } from '../consequences/thing.ts';
import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import { commandLine } from '../model/quote.ts';
import { isBroken } from './broken-deployers.ts';
import { replacedBy } from './forced.ts';
import { showOf } from './mends.ts';

/** An object that a deployer may want to delete. */
export interface Wanted {
  readonly thing: Thing;
  /** `Application argocd/shop prunes PersistentVolumeClaim shop/data, which has left Git`. */
  readonly by: string;
  /** A command that shows it. */
  readonly check: string;
  /** Commands that end it. */
  readonly fix: readonly string[];
}

/**
 * What a deployer may delete without saying so now. One that fails or is suspended does not get as far as the deletion, and the guard counts no
 * refusal. It deletes as soon as it works again.
 */
export function unjudgedIn(view: ClusterView): Wanted[] {
  const flux = fluxDeployersIn(view)
    .filter((one) => isBroken(one) || isSuspended(one))
    .filter(({ object }) => fieldOf(object, 'spec', 'kubeConfig') === undefined)
    .flatMap((deployer) => deletableBy(deployer, view).map((thing) => stuck(deployer, thing, stateOf(deployer))));
  const argo = view.ofKind('argoproj.io', 'Application').flatMap((application) =>
    managedBy(application, view).flatMap(({ thing, seen }): Wanted[] => {
      if (!seen) return [];
      if (isHook(thing)) return [hook(application, thing)];
      // no mark counts: in that revision the object may be a hook, or be replaced by force
      const old = oldSync(application, thing);
      if (old) return [old];
      const mayPrune = pruningOf(application) !== undefined && !isKept(thing, 'Prune');
      return mayPrune && !isCompared(application) ? [stuck(application, thing, 'is not compared with Git')] : [];
    }),
  );
  return [...flux, ...argo];
}

function deletableBy(deployer: Thing, view: ClusterView): Thing[] {
  if (!isKind(deployer, KUSTOMIZE, 'Kustomization')) return notKept(deployer, view);
  const pruned = fieldOf(deployer.object, 'spec', 'prune') === true ? notKept(deployer, view) : [];
  return [...pruned, ...replacedBy(deployer, view)];
}

function stuck(deployer: Thing, thing: Thing, state: string): Wanted {
  return {
    thing,
    by: `${nameOf(deployer)} ${state}, so nobody can tell what it deletes once it works again`,
    check: showOf(deployer),
    fix: [`get ${nameOf(deployer)} to work while the guard is still there, and run audit again`],
  };
}

function stateOf(deployer: Thing): string {
  const said = JSON.stringify(listAt(deployer.object, 'status', 'conditions'));
  if (/uninstall failed|'uninstalling'/.test(said)) return 'cannot finish uninstalling its release';
  return isSuspended(deployer) ? 'is suspended' : 'is not Ready';
}

/** A sync tries its own revision again, also after Git has the object back and the Application says Synced. */
function oldSync(application: Thing, thing: Thing): Wanted | undefined {
  const { object } = application;
  const revision = textAt(object, 'operation', 'sync', 'revision');
  if (revision === undefined || revision === textAt(object, 'status', 'sync', 'revision')) return undefined;
  const { namespace = '', name } = object.metadata;
  return {
    thing,
    by: `${nameOf(application)} still tries a sync of revision ${revision.slice(0, 12)}, which may delete it, whatever Git has now`,
    check: showOf(application),
    fix: [
      `end that sync while the guard is still there: ${commandLine(['argocd', 'app', 'terminate-op', `${namespace}/${name}`])}`,
    ],
  };
}

function hook(application: Thing, thing: Thing): Wanted {
  return {
    thing,
    by: `${nameOf(application)} deletes ${nameOf(thing)} at each sync, and makes it anew: it is a hook`,
    check: showOf(thing),
    fix: [
      `take the hook annotation away from ${nameOf(thing)}, in Git and on the object. Prune=false does not keep a hook. Then run audit again: a sync that still tries must end too`,
    ],
  };
}
