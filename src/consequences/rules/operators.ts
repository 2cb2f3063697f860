import { HARMLESS, isCustom, KNOWN, ORDERS } from '../../inventory/custom-kinds.ts';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { HOLD_NOTES, ONLY_HOLDER } from '../../model/hold-mark.ts';
import type { Json } from '../../model/json.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, Reaction } from '../rule.ts';
import { isData, nameOf, type Thing } from '../thing.ts';
import { lostLabels } from './safeguards.ts';
import { farClaimsOf } from './far-claims.ts';
import { outsideDoubt } from './outside-data.ts';
import { mayReachOperator, operatedAfter } from './operated.ts';
import { fillOrderOf, mayWriteOver, reservedFor } from './overwrites.ts';
import { mayDropCopies } from './retention.ts';
import { setsWith } from './stateful-set-claims.ts';

/**
 * An operator makes and deletes volumes by its custom resource, each in its own way, and finds them by owner, label or name. So
 * what any of them does is not known. Where the volumes around have policy Retain, it cannot destroy a disk, and nobody is asked.
 */
export const operators: ConsequenceRule = {
  name: 'operators',
  controller: 'the operator of the custom resource',
  foresees: 'nobody can tell what an operator does to its volumes and backups when its resource is written or deleted',
  concerns: (change) =>
    isCustom(change.object.apiVersion ?? '', change.object.kind) ||
    wordsIn(change.after).length > 0 ||
    (change.before !== null && labelsIn(change.after).length > 0) ||
    fillOrderOf(change.after) !== undefined ||
    mayReachOperator(change),
  react({ was, is, follows }, view) {
    const thing = is ?? was;
    if (!thing) return [];
    if (!is && thing.object.kind === 'CustomResourceDefinition') return withoutKind(thing, view);
    if (!isCustom(thing.object.apiVersion, thing.object.kind)) {
      if (!was) return filledAgain(thing);
      return follows ? [] : byOtherKind(was, is, view);
    }
    if (was && is && (isSame(was, is) || isOnlyPaused(was, is))) return [];
    const name = nameOf(thing);
    const volumes = volumesOf(thing, view);
    // where it has volumes, the question names these
    const outside = is || volumes.length === 0 ? outsideDoubt(was, is) : undefined;
    if (outside !== undefined) return doubt(thing, outside);
    if (mayDropCopies(was, is))
      return doubt(thing, `the controller of ${name} may delete copies of data for this, such as backups`);
    if (is && mayWriteOver(was, is)) return writtenOver(is, view);
    const adopted = was ? undefined : adoptionOf(thing, volumes, view);
    if (adopted) return adopted;
    const reserved = was || operatorOf(thing.object) ? [] : reservedFor(thing, view);
    if (reserved.length > 0)
      return asked(
        reserved,
        (names) =>
          `the operator of ${name} may make the claim that ${names} waits for. It may take that volume for an empty one, and write over it, as the importer of KubeVirt does. Policy Retain does not stop that. Look up how this operator takes over old data`,
      );
    const isOrder = !was && ORDERS.test(thing.object.kind);
    const named =
      isOrder || (was && ORDERS.test(thing.object.kind))
        ? claimsNear(thing, view).filter((one) => isWrittenIn(thing, one))
        : [];
    if (volumes.length + named.length > 0)
      return asked(
        [...volumes, ...named],
        (names) =>
          `the operator of ${name} may have ${names}: what it does to them is not known here${is ? '' : INSIDE}`,
      );
    if ((!was && !isOrder && !isOfChart(thing)) || HARMLESS.test(groupOf(thing.object.apiVersion))) return [];
    // what its spec no longer names may go
    const near = [
      ...new Set([...[was, is].flatMap((one) => (one ? claimsNear(one, view) : [])), ...farClaimsOf([thing], view)]),
    ].filter(
      (one) =>
        dataOf(one, view) === 'lost' && !isOfSibling(thing, one, view) && (was ?? (isOrder || isOfRelease(thing, one))),
    );
    return asked(
      near,
      (names) =>
        `what the controller of ${name} deletes is not known here, and the disk of ${names} goes with its claim; ` +
        'pv/retain keeps it whatever happens',
    );
  },
};

/** All resources of a kind go with its definition. drctl has read only those that own something, so the marks on claims tell of the others. */
function withoutKind(definition: Thing, view: ClusterView): Reaction[] {
  const group = definition.object.metadata.name.replace(/^[^.]*\./, '');
  const marked = view
    .ofKind('', 'PersistentVolumeClaim')
    .filter((one) => one.endpoint === definition.endpoint && isMarked(one, group) && dataOf(one, view) === 'lost');
  return asked(
    marked,
    (names) => `all resources of ${nameOf(definition)} go with it, and their operator may have ${names}`,
  );
}

/** A user or a schema lies inside a disk. */
const INSIDE = '. It may also delete the data that this object stands for. Policy Retain does not keep that';

function byOtherKind(was: Thing, is: Thing | undefined, view: ClusterView): Reaction[] {
  const operated = operatedAfter({ was, ...(is && { is }) }, view, (owner) => volumesOf(owner, view));
  return [
    ...(is ? [...toldByWord(was, is, view), ...toldByLabel(was, is, view)] : []),
    ...operated.flatMap(({ claims, why }) => asked(claims, why)),
  ];
}

/** The claims, volumes and copies that the operator of a custom resource has for it. */
export function volumesOf(resource: Thing, view: ClusterView): Thing[] {
  return view.all().filter((one) => isData(one) && concerns(resource, one, view));
}

/**
 * A new database takes over claims whose disks stay, whatever it does to the claims. Nobody is asked where the real operator was seen to do
 * that (test/real/databases.test.ts). Undefined for anything else.
 */
function adoptionOf(database: Thing, volumes: readonly Thing[], view: ClusterView): Reaction[] | undefined {
  const operator = operatorOf(database.object);
  if (!operator || !volumes.every((one) => dataOf(one, view) === 'kept')) return undefined;
  if (operator.triedWith !== undefined) return [];
  return asked(
    volumes,
    (names) =>
      `${nameOf(database)} should take over ${names}, but drctl was not tried with its operator. The disks stay if a claim is deleted`,
  );
}

/** It names a claim where one is there: that is what a person fears for. */
function writtenOver(order: Thing, view: ClusterView): Reaction[] {
  const through = `${nameOf(order)} tells its operator to restore or to drop data. Policy Retain does not stop that. If this is an old order, take it out of the manifests`;
  const near = claimsNear(order, view).filter(
    ({ object }) => object.metadata.namespace === order.object.metadata.namespace,
  );
  const thing = near.find((one) => isWrittenIn(order, one) || isFoundBy(order, one)) ?? near[0];
  return thing ? [{ thing, effect: 'overwrites', through, data: 'unknown', may: true }] : doubt(order, through);
}

function filledAgain(claim: Thing): Reaction[] {
  const order = fillOrderOf(claim.object);
  const through = `its annotation ${order ?? ''} tells the importer of KubeVirt to fill it. Policy Retain does not stop that. Take that annotation out of the manifests`;
  return order === undefined ? [] : [{ thing: claim, effect: 'overwrites', through, data: 'unknown', may: true }];
}

function doubt(thing: Thing, through: string): Reaction[] {
  return [{ thing, through, data: 'unknown', may: true }];
}

/** A word of an operator on an object of another kind may be an order: CloudNativePG deletes the claims of a pod that says so. */
function toldByWord(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  const { annotations = {} } = was.object.metadata;
  const words = wordsIn(is.object as unknown as Json).filter(([key, value]) => annotations[key] !== value);
  if (words.length === 0) return [];
  const domains = words.map(([key]) => domainOf(key));
  const near = view
    .ofKind('', 'PersistentVolumeClaim')
    .filter(({ object }) => object.metadata.namespace === is.object.metadata.namespace)
    .filter((one) => dataOf(one, view) === 'lost' && domains.some((domain) => isMarked(one, domain)));
  return asked(
    near,
    (names) => `an annotation of ${nameOf(is)} is for the operator of ${names}: what it orders is not known here`,
  );
}

/** A label may be an order to the operator that owns the object. ScyllaDB deletes the claim of a member whose Service has `scylla/replace`. */
function toldByLabel(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  const { labels = {}, ownerReferences = [], namespace } = was.object.metadata;
  const domains = labelsIn(is.object).flatMap(([key, value]) => (labels[key] === value ? [] : domainOf(key)));
  if (domains.length === 0 || !ownerReferences.some(({ apiVersion, kind }) => isCustom(apiVersion, kind))) return [];
  const near = view
    .ofKind('', 'PersistentVolumeClaim')
    .filter((one) => one.object.metadata.namespace === namespace && dataOf(one, view) === 'lost')
    .filter(({ object }) => labelsIn(object).some(([key]) => domains.includes(domainOf(key))));
  return asked(
    near,
    (names) => `a label of ${nameOf(is)} is for the operator of ${names}: what it orders is not known here`,
  );
}

/** Annotations for a program that is not known here. */
function wordsIn(object: Json): [string, unknown][] {
  const all = Object.entries(fieldOf(object, 'metadata', 'annotations') ?? {});
  return all.filter(([key]) => domainOf(key).includes('.') && isOfUnknown(key));
}

function labelsIn(object: unknown): [string, unknown][] {
  return Object.entries(fieldOf(object, 'metadata', 'labels') ?? {}).filter(([key]) => isOfUnknown(key));
}

function isOfUnknown(key: string): boolean {
  return ![/^$|^drctl$|(?:^|\.)(?:kubernetes\.io|argoproj\.io)$/, KNOWN, HARMLESS].some((one) =>
    one.test(domainOf(key)),
  );
}

function domainOf(key: string): string {
  return key.slice(0, Math.max(0, key.indexOf('/')));
}

function isWrittenIn({ object }: Thing, claim: Thing): boolean {
  return JSON.stringify(fieldOf(object, 'spec') ?? '').includes(JSON.stringify(claim.object.metadata.name));
}

function asked([first, ...more]: readonly Thing[], through: (names: string) => string): Reaction[] {
  if (!first) return [];
  const names = `${nameOf(first)}${more.length > 0 ? ` and ${more.length} more` : ''}`;
  return [{ thing: first, through: through(names), data: 'unknown', may: true }];
}

/** A new label orders nothing; by one that goes, a controller may no longer find what it keeps. */
function isSame(was: Thing, is: Thing): boolean {
  const [before, after] = [was, is].map(({ object }) =>
    JSON.stringify([fieldOf(object, 'spec') ?? null, wordsIn(object as unknown as Json)]),
  );
  return before === after && lostLabels(was, is).length === 0;
}

/** An operator that is paused deletes nothing. One that drctl has paused goes on as before. */
function isOnlyPaused(was: Thing, is: Thing): boolean {
  const pause = operatorOf(is.object)?.pause;
  if (!pause) return false;
  const valueIn = ({ object }: Thing): unknown =>
    object.metadata.annotations?.[pause.field] ?? fieldOf(object, 'spec', pause.field);
  const [before, after] = [was, is].map(({ object }) => {
    const words = wordsIn(object as unknown as Json).filter(([key]) => key !== pause.field && key !== ONLY_HOLDER);
    return JSON.stringify([{ ...(fieldOf(object, 'spec') as object), [pause.field]: null }, words]);
  });
  const isHeld = was.object.metadata.annotations?.[HOLD_NOTES.field] !== undefined;
  return before === after && (valueIn(is) === pause.value || isHeld);
}

/** A resource that names a repository or a chart deploys what is in there, wherever that says. */
const DEPLOYS = /"(?:repo|repoURL|repository|git|chart)":/;

/** It installs a chart or gives it values, and may name neither chart nor namespace, as the HelmChartConfig of k3s does. */
function isOfChart({ object }: Thing): boolean {
  return /Helm|Chart|^Release$/.test(object.kind);
}

/** A new object of that kind takes over the release of its name, or of the name that it says. */
function isOfRelease({ object }: Thing, claim: Thing): boolean {
  const { annotations = {}, labels = {} } = claim.object.metadata;
  const release = annotations['meta.helm.sh/release-name'] ?? labels['app.kubernetes.io/instance'];
  return release !== undefined && [object.metadata.name, textAt(object, 'spec', 'releaseName')].includes(release);
}

/** In its namespace and in those that its spec names; of one that deploys, or has no namespace, everywhere. */
function claimsNear({ endpoint, object }: Thing, view: ClusterView): Thing[] {
  const { namespace } = object.metadata;
  const spec = JSON.stringify(fieldOf(object, 'spec') ?? '');
  const isAnywhere = namespace === undefined || DEPLOYS.test(spec) || isOfChart({ endpoint, object });
  const isNear = (place = ''): boolean => isAnywhere || place === namespace || spec.includes(JSON.stringify(place));
  return view
    .ofKind('', 'PersistentVolumeClaim')
    .filter((one) => one.endpoint === endpoint && isNear(one.object.metadata.namespace));
}

/** Operators find their volumes by name, label or uid. Who owns the object does not matter. */
export function isFoundBy(resource: Thing, data: Thing): boolean {
  const { apiVersion, metadata } = resource.object;
  const { uid } = metadata;
  return (
    isNamed(resource, data) ||
    isMarked(data, groupOf(apiVersion)) ||
    (uid !== undefined && Object.values(data.object.metadata.labels ?? {}).includes(uid))
  );
}

function concerns(resource: Thing, data: Thing, view: ClusterView): boolean {
  const { metadata } = resource.object;
  if (data.endpoint !== resource.endpoint) return false;
  const { namespace } = data.object.metadata;
  if (metadata.namespace !== undefined && namespace !== undefined && namespace !== metadata.namespace) return false;
  return (
    isFoundBy(resource, data) ||
    isOwnedBy(resource, data, view) ||
    setsWith(data, view).some((set) => isOwnedBy(resource, set, view))
  );
}

/** Operators that mark claims with a label outside their own group, and the label that holds the name of the resource. */
const NAME_LABELS: Readonly<Record<string, string>> = {
  // github.com/zalando/postgres-operator, docs/reference/operator_parameters: cluster_name_label
  'acid.zalan.do': 'cluster-name',
};

function isNamed({ object: { apiVersion, metadata } }: Thing, { object }: Thing): boolean {
  const { labels = {} } = object.metadata;
  const label = NAME_LABELS[groupOf(apiVersion)];
  if (label !== undefined) return labels[label] === metadata.name;
  const manager = labels['app.kubernetes.io/managed-by'] ?? '';
  return manager.includes('operator') && labels['app.kubernetes.io/instance'] === metadata.name;
}

/**
 * `cnpg.io/cluster` on a claim, of a resource in `postgresql.cnpg.io`; or the driver `driver.longhorn.io` of a volume that is a
 * resource of `longhorn.io` itself.
 */
function isMarked({ object }: Thing, group: string): boolean {
  const labels = Object.keys(object.metadata.labels ?? {}).filter((label) => label.includes('/'));
  const domains = labels.map((label) => label.slice(0, label.indexOf('/')));
  return [...domains, textAt(object, 'spec', 'csi', 'driver') ?? ''].some((domain) => {
    return (
      domain.includes('.') &&
      !KNOWN.test(domain) &&
      (domain === group || group.endsWith(`.${domain}`) || domain.endsWith(`.${group}`))
    );
  });
}

/** What belongs to another resource of the same kind is that one's business. */
function isOfSibling(
  { object: { apiVersion, kind } }: Thing,
  { object }: Thing,
  view: ClusterView,
  depth = 0,
): boolean {
  return (object.metadata.ownerReferences ?? []).some((owner) => {
    if (owner.kind === kind && groupOf(owner.apiVersion) === groupOf(apiVersion)) return true;
    const next = depth > 8 ? undefined : view.withUid(owner.uid);
    return (
      next !== undefined &&
      isOfSibling(
        { endpoint: next.endpoint, object: { apiVersion, kind, metadata: { name: '' } } },
        next,
        view,
        depth + 1,
      )
    );
  });
}

/** Directly or through others. */
function isOwnedBy(resource: Thing, { object }: Thing, view: ClusterView, depth = 0): boolean {
  const { apiVersion, kind, metadata } = resource.object;
  if (depth > 8) return false;
  return (object.metadata.ownerReferences ?? []).some((owner) => {
    if (owner.kind === kind && owner.name === metadata.name && groupOf(owner.apiVersion) === groupOf(apiVersion))
      return true;
    const next = view.withUid(owner.uid);
    return next !== undefined && isOwnedBy(resource, next, view, depth + 1);
  });
}
