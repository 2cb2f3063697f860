import pLimit from 'p-limit';
import type { ClusterView } from '../consequences/cluster-view.ts';
import { managedBy } from '../consequences/rules/argocd-resources.ts';
import { KUSTOMIZE, tellsFlux } from '../consequences/rules/flux-resources.ts';
import type { Thing } from '../consequences/thing.ts';
import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import type { KubeReader } from '../ports/read-world.ts';
import { isBroken } from './broken-deployers.ts';

const AT_ONCE = 16;

/** A label or annotation that keeps an object, and the objects on which it does not last unless the deployer itself has written it. */
interface Mark {
  readonly key: string;
  readonly isFleeting: (thing: Thing) => boolean;
}

function marksIn(view: ClusterView): Mark[] {
  const working = new Set(
    view
      .ofKind(KUSTOMIZE, 'Kustomization')
      .filter((one) => !isBroken(one))
      .map(({ object: { metadata } }) => `${metadata.namespace}/${metadata.name}`),
  );
  const differing = new Set(
    view
      .ofKind('argoproj.io', 'Application')
      .filter(({ object }) => textAt(object, 'status', 'sync', 'status') === 'OutOfSync')
      .flatMap((application) => managedBy(application, view))
      .flatMap(({ thing, isSynced, prunable }) => (isSynced || prunable ? [] : [thing])),
  );
  // Flux removes what kubectl wrote from each object that it applies. One that fails may not apply this one any more, and `ssa` can tell it not to
  const isApplied = (thing: Thing): boolean =>
    working.has(
      ['namespace', 'name'].map((field) => thing.object.metadata.labels?.[`${KUSTOMIZE}/${field}`]).join('/'),
    ) && !tellsFlux(thing, 'ssa', 'merge', 'ifnotpresent');
  return [
    // an uninstall reads the manifest that Helm has stored (fact 74)
    {
      key: 'helm.sh/resource-policy',
      isFleeting: ({ object }) => object.metadata.annotations?.['meta.helm.sh/release-name'] !== undefined,
    },
    { key: `${KUSTOMIZE}/prune`, isFleeting: isApplied },
    // the next sync writes the value from Git back
    { key: 'argocd.argoproj.io/sync-options', isFleeting: (thing) => differing.has(thing) || isApplied(thing) },
  ];
}

/**
 * Objects without the marks that kubectl has put on them, where their deployer removes or ignores such a mark. Lists do not say who wrote a
 * field: each marked object is read again.
 */
export async function withoutHandMarks(view: ClusterView, kube: KubeReader): Promise<Thing[]> {
  const marks = marksIn(view);
  const marked = view.all().flatMap((thing) => {
    const { labels, annotations } = thing.object.metadata;
    const keys = marks.filter(({ key, isFleeting }) => (labels?.[key] ?? annotations?.[key]) && isFleeting(thing));
    return keys.length === 0 ? [] : [{ thing, keys: keys.map(({ key }) => key) }];
  });
  const found = await pLimit(AT_ONCE).map(marked, async ({ thing, keys }): Promise<Thing[]> => {
    const { apiVersion, kind, metadata } = thing.object;
    const { name, namespace } = metadata;
    const live = await kube.get({ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) });
    const byHand = keys.filter((key) => isByHand(live, key));
    const [labels = {}, annotations = {}] = [metadata.labels, metadata.annotations].map((all) =>
      Object.fromEntries(Object.entries(all ?? {}).filter(([key]) => !byHand.includes(key))),
    );
    const object = { ...thing.object, metadata: { ...metadata, labels, annotations } };
    return byHand.length === 0 ? [] : [{ ...thing, object }];
  });
  return found.flat();
}

/** Programs that have Helm built in write under their own names: only kubectl is surely a person. */
function isByHand(live: unknown, key: string): boolean {
  const writers = listAt(live, 'metadata', 'managedFields')
    .filter((one) =>
      ['f:labels', 'f:annotations'].some((field) => fieldOf(one, 'fieldsV1', 'f:metadata', field, `f:${key}`)),
    )
    .map((one) => textAt(one, 'manager') ?? '');
  return writers.length > 0 && writers.every((writer) => writer.startsWith('kubectl'));
}
