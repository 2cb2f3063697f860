import { applicationOf } from '../../inventory/deployed.ts';
import { marksOf } from '../../inventory/argocd-marks.ts';
import { listAt, textAt } from '../../inventory/fields.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Thing } from '../thing.ts';

/** The settings of Argo CD, beside it, and the two that say how it knows its own objects (argo-cd docs: resource_tracking). */
export const SETTINGS = 'argocd-cm';
export const METHOD = 'application.resourceTrackingMethod';
export const LABEL_KEY = 'application.instanceLabelKey';

/** Helm writes it too. */
export const USUAL_LABEL = 'app.kubernetes.io/instance';
/** The label that Argo CD recommends for itself. */
const OWN_LABEL = 'argocd.argoproj.io/instance';

/** The Application that deployed it, by its annotation. */
export function trackedBy({ object }: Thing): string | undefined {
  return applicationOf(object);
}

/** Whether its annotation names this Application. */
export function isAnnotatedFor(application: Thing, thing: Thing): boolean {
  return marksOf(application.object).includes(trackedBy(thing) ?? '');
}

/** Whether a label names this Application. An annotation hides the usual label only where Argo CD goes by annotations. */
export function isLabelledFor(application: Thing, thing: Thing, view: ClusterView): boolean {
  const { labels = {} } = thing.object.metadata;
  const names = marksOf(application.object);
  const chosen = view.ofKind('', 'ConfigMap').flatMap((one) => textAt(one.object, 'data', LABEL_KEY) ?? []);
  if ([OWN_LABEL, ...chosen].some((key) => names.includes(labels[key] ?? ''))) return true;
  return names.includes(labels[USUAL_LABEL] ?? '') && (trackedBy(thing) === undefined || goesByLabel(view));
}

/** Whether an object bears the mark of this Application: an annotation or, by the older way, a label. */
export function marks(application: Thing, thing: Thing, view: ClusterView): boolean {
  return isAnnotatedFor(application, thing) || isLabelledFor(application, thing, view);
}

/** Whether Argo CD may take the object for a part of this Application, by the way in which it tracks. */
export function isTrackedFor(application: Thing, thing: Thing, view: ClusterView): boolean {
  return isAnnotatedFor(application, thing) || (isLabelledFor(application, thing, view) && goesByLabel(view));
}

/** Whether Argo CD may take whatever has the name of an Application as a label, a Helm release too. `gone` has just left the view. */
export function goesByLabel(view: ClusterView, gone?: Thing): boolean {
  const methods = settingsIn(view).flatMap(({ object }) => textAt(object, 'data', METHOD) ?? []);
  if (methods.length > 0) return methods.includes('label');
  const usual = defaultMethodIn(view);
  return usual === undefined ? !(gone && isDeployedWithAnnotation(gone, view)) : usual === 'label';
}

/** Whether `resource.exclusions` names its kind or group, as many do for the backups of Velero. Argo CD then never lists it. */
export function isExcluded({ object: { apiVersion, kind } }: Thing, view: ClusterView): boolean {
  return settingsIn(view)
    .flatMap(({ object }) => textAt(object, 'data', 'resource.exclusions')?.split(/[^\w.-]+/) ?? [])
    .some((word) => word !== '' && [kind, groupOf(apiVersion)].includes(word));
}

function settingsIn(view: ClusterView): Thing[] {
  return view.ofKind('', 'ConfigMap').filter(({ object }) => object.metadata.name === SETTINGS);
}

/** By view, as the cluster was found: each of ten thousand Changes asks. */
const DEFAULTS = new WeakMap<ClusterView, { readonly method: Method | undefined }>();

type Method = 'label' | 'annotation';

/**
 * How Argo CD tracks where its settings do not say: by label before 3.0 (argo-cd docs: upgrading 2.14 to 3.0). Undefined where nothing
 * tells. An annotation alone does not tell: a dump from another cluster brings it along.
 */
export function defaultMethodIn(view: ClusterView): Method | undefined {
  const known = DEFAULTS.get(view) ?? { method: byVersion(view) ?? byDeployed(view) };
  DEFAULTS.set(view, known);
  return known.method;
}

function byVersion(view: ClusterView): Method | undefined {
  const majors = view.ofKind('apps', 'StatefulSet').flatMap(({ object }) =>
    listAt(object, 'spec', 'template', 'spec', 'containers').flatMap((one) => {
      const [, major] = /argoproj\/argocd:v(\d+)\./.exec(textAt(one, 'image') ?? '') ?? [];
      return major === undefined ? [] : Number(major);
    }),
  );
  if (majors.some((major) => major < 3)) return 'label';
  // settings that may not be read may say label
  return majors.length > 0 && settingsIn(view).length > 0 ? 'annotation' : undefined;
}

function byDeployed(view: ClusterView): Method | undefined {
  return view.all().some((one) => isDeployedWithAnnotation(one, view)) ? 'annotation' : undefined;
}

/** The Application that its annotation names is here, and lists it. */
function isDeployedWithAnnotation(thing: Thing, view: ClusterView): boolean {
  if (trackedBy(thing) === undefined) return false;
  const { kind, metadata } = thing.object;
  return view
    .ofKind('argoproj.io', 'Application')
    .filter((application) => isAnnotatedFor(application, thing))
    .flatMap(({ object }) => listAt(object, 'status', 'resources'))
    .some((one) => textAt(one, 'kind') === kind && textAt(one, 'name') === metadata.name);
}
