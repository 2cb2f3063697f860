import type { DrctlError } from '../model/errors.ts';
import type { Change } from '../model/change.ts';
import { groupOf, type Endpoint } from '../model/object-ref.ts';
import type { OwnCluster } from '../model/target.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { ListedObjects } from './listed-objects.ts';
import { keyOf, type Thing } from './thing.ts';

/** An owner of data that may not be read: what owns it, nobody can tell. */
export interface HiddenOwner {
  /** `Cluster shop/orders`. */
  readonly name: string;
  readonly uid: string;
  readonly owns: Thing;
}

export interface Looked {
  readonly things?: readonly Thing[];
  readonly hidden?: readonly HiddenOwner[];
  /** Namespaces in which claims or their StatefulSets may not be read. */
  readonly closed?: ReadonlySet<string>;
  /** Kinds that are served and cannot be listed, as `HelmRelease`, or as `HelmRelease shop` for one namespace. */
  readonly unread?: ReadonlySet<string>;
  /** Those of `unread` for which no right is missing, each with the error of its API. */
  readonly failed?: ReadonlyMap<string, DrctlError>;
  readonly listed?: ListedObjects;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Argo CD lives on a cluster of its own. */
  readonly apart?: boolean;
  /** Absent: the target is not pinned, or there is none. */
  readonly cluster?: OwnCluster | undefined;
  /** What the API server says that an applied manifest comes to: it also takes fields away that are no longer in it. */
  readonly applied?: ReadonlyMap<Change, KubeObject>;
  /** Where the application controller of Argo CD does not run. Looked at only before an Application is written. */
  readonly argocdDown?: ReadonlySet<Thing['endpoint']>;
}

/** The objects on which data depends, as they are after the Changes that were taken in so far. */
export class ClusterView {
  readonly #things = new Map<string, Thing>();
  readonly #byOwner = new Map<string, Set<string>>();
  readonly #byKind = new Map<string, Set<string>>();
  readonly #terminating = new Set<string>();
  readonly #uids = new Map<string, string>();
  readonly #mayBeGone = new Set<string>();
  /** Objects that a deployer lists, and that are not in the view. */
  readonly listed: ListedObjects;
  readonly #pods: ReadonlyMap<string | undefined, Thing>;
  readonly hidden: readonly HiddenOwner[];
  readonly closed: ReadonlySet<string>;
  readonly failed: ReadonlyMap<string, DrctlError>;
  readonly now: number;
  readonly cluster: OwnCluster | undefined;
  readonly applied: ReadonlyMap<Change, KubeObject>;
  readonly argocdDown: ReadonlySet<Thing['endpoint']>;
  readonly #apart: boolean;
  readonly #unread: ReadonlySet<string>;

  constructor({
    things = [],
    now,
    cluster,
    apart = false,
    applied = new Map<Change, KubeObject>(),
    ...unseen
  }: Looked) {
    for (const thing of things) this.put(thing);
    this.#pods = new Map(this.ofKind('', 'Pod').map((pod) => [pod.object.metadata.uid, pod]));
    this.hidden = unseen.hidden ?? [];
    this.closed = unseen.closed ?? new Set();
    this.#unread = unseen.unread ?? new Set();
    this.failed = unseen.failed ?? new Map();
    this.listed = unseen.listed ?? new ListedObjects();
    this.now = now;
    this.cluster = cluster;
    this.applied = applied;
    this.argocdDown = unseen.argocdDown ?? new Set();
    this.#apart = apart;
  }

  /** Undefined for what is no Kubernetes API. */
  homeOf(endpoint: Endpoint): Thing['endpoint'] | undefined {
    if (endpoint === 'argocd') return this.#apart ? 'argocd' : 'cluster';
    return endpoint === 'cluster' ? 'cluster' : undefined;
  }

  /** Whether objects of this kind may be there that the view does not have. */
  isUnread(kind: string, namespace = ''): boolean {
    return this.#unread.has(kind) || this.#unread.has(`${kind} ${namespace}`);
  }

  put(thing: Thing): void {
    this.drop(thing);
    const key = keyOf(thing);
    const { uid, ownerReferences = [] } = thing.object.metadata;
    this.#things.set(key, thing);
    if (uid !== undefined) this.#uids.set(uid, key);
    if (thing.object.metadata.deletionTimestamp !== undefined) this.#terminating.add(key);
    for (const owner of ownerReferences) add(this.#byOwner, owner.uid, key);
    add(this.#byKind, kindKey(groupOf(thing.object.apiVersion), thing.object.kind), key);
  }

  drop(thing: Thing): void {
    const key = keyOf(thing);
    const old = this.#things.get(key)?.object;
    if (!old) return;
    this.#things.delete(key);
    this.#terminating.delete(key);
    if (old.metadata.uid !== undefined) this.#uids.delete(old.metadata.uid);
    for (const owner of old.metadata.ownerReferences ?? []) this.#byOwner.get(owner.uid)?.delete(key);
    this.#byKind.get(kindKey(groupOf(old.apiVersion), old.kind))?.delete(key);
  }

  /** An earlier Change may have deleted it. It stays in the view, and keeps nothing for sure. */
  doubt({ object }: Thing): void {
    if (object.metadata.uid !== undefined) this.#mayBeGone.add(object.metadata.uid);
  }

  mayBeGone(uid: string): boolean {
    return this.#mayBeGone.has(uid);
  }

  /** The same object as it is now. */
  find(thing: Thing): Thing | undefined {
    return this.#things.get(keyOf(thing));
  }

  /** The same objects, for a trial that must leave no trace here. Both views share `listed`. */
  copy(): ClusterView {
    const { now, cluster, applied, hidden, closed, failed, listed } = this;
    return new ClusterView({
      things: this.all(),
      apart: this.#apart,
      unread: this.#unread,
      now,
      cluster,
      applied,
      hidden,
      closed,
      failed,
      listed,
    });
  }

  hasUid(uid: string): boolean {
    return this.#uids.has(uid);
  }

  withUid(uid: string): Thing | undefined {
    return this.#things.get(this.#uids.get(uid) ?? '');
  }

  /** A pod as it was read, also after a Change has deleted it. Only pods that own something, or are written, are read. */
  podAsRead(uid: string): Thing | undefined {
    return this.#pods.get(uid);
  }

  /** Objects that name this uid as an owner. */
  ownedBy(uid: string | undefined): Thing[] {
    return uid === undefined ? [] : this.#resolve(this.#byOwner.get(uid));
  }

  /** All of a kind, in any version. */
  ofKind(group: string, kind: string): Thing[] {
    return this.#resolve(this.#byKind.get(kindKey(group, kind)));
  }

  /** All that are being deleted. */
  terminating(): Thing[] {
    return this.#resolve(this.#terminating);
  }

  all(): Thing[] {
    return [...this.#things.values()];
  }

  #resolve(keys: ReadonlySet<string> | undefined): Thing[] {
    return [...(keys ?? [])].flatMap((key) => this.#things.get(key) ?? []);
  }
}

function add(index: Map<string, Set<string>>, key: string, value: string): void {
  const found = index.get(key);
  if (found) found.add(value);
  else index.set(key, new Set([value]));
}

function kindKey(group: string, kind: string): string {
  return `${group}/${kind}`;
}
