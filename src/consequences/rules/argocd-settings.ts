import { marksOf } from '../../inventory/argocd-marks.ts';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { ARGO } from './argocd-applications.ts';
import { isKept, lists } from './argocd-resources.ts';
import { defaultMethodIn, isAnnotatedFor, LABEL_KEY, METHOD, SETTINGS, USUAL_LABEL } from './argocd-tracking.ts';

/**
 * With other settings, Argo CD takes other objects for its own: those with another label, as Helm writes one, or with an annotation that
 * a dump has brought (argo-cd docs: resource_tracking). What its source does not hold, it then prunes.
 */
export const argocdSettings: ConsequenceRule = {
  name: 'argocd-settings',
  controller: 'Argo CD application controller',
  foresees:
    'objects are pruned that have the label or annotation of an Application, once Argo CD knows its own by that',
  concerns: ({ object, after }) =>
    object.kind === 'ConfigMap' &&
    (object.name === SETTINGS || [METHOD, LABEL_KEY].some((key) => fieldOf(after, 'data', key) !== undefined)),
  react({ was, is }: ObjectEvent, view): Reaction[] {
    const settings = is ?? was;
    if (!settings || !isKind(settings, '', 'ConfigMap')) return [];
    if ([METHOD, LABEL_KEY].every((key) => settingOf(was, key) === settingOf(is, key))) return [];
    const before = waysOf(was, view);
    // of two ways that were possible, neither is sure
    const ways = waysOf(is, view).filter((way) => before.length > 1 || !before.includes(way));
    return view
      .ofKind(ARGO, 'Application')
      .filter(({ object }) => fieldOf(object, 'spec', 'syncPolicy', 'automated', 'prune') === true)
      .flatMap((application) => ways.flatMap((way) => takenBy(way, application, view)));
  },
};

/** No label can have this name. */
const ANNOTATION = 'tracking annotation';

/** By what Argo CD may know its own with these settings: the key of a label, or `ANNOTATION`. */
function waysOf(settings: Thing | undefined, view: ClusterView): string[] {
  const method = settingOf(settings, METHOD) ?? defaultMethodIn(view);
  const label = settingOf(settings, LABEL_KEY) ?? USUAL_LABEL;
  if (method === undefined) return [label, ANNOTATION];
  return [method === 'label' ? label : ANNOTATION];
}

function settingOf(settings: Thing | undefined, key: string): string | undefined {
  return textAt(settings?.object, 'data', key);
}

function takenBy(way: string, application: Thing, view: ClusterView): Reaction[] {
  const names = marksOf(application.object);
  const isTaken = (thing: Thing): boolean =>
    way === ANNOTATION
      ? isAnnotatedFor(application, thing) && !lists(application, thing)
      : names.includes(thing.object.metadata.labels?.[way] ?? '');
  const through = `Argo CD takes it for a part of ${nameOf(application)} by its ${way === ANNOTATION ? way : `label ${way}`}, and prunes what its source does not hold`;
  return view
    .all()
    .filter((thing) => isTaken(thing) && !isKept(thing, 'Prune'))
    .map((thing) => ({ thing, through, may: true as const }));
}
