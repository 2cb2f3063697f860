import { isDrctlError } from '../model/errors.ts';
import type { Json } from '../model/json.ts';
import type { Endpoint } from '../model/object-ref.ts';
import type { Identity } from '../model/target.ts';
import type { Clock } from './clock.ts';
import type { CloudReader } from './disks.ts';

/** An object of the Kubernetes API with nothing typed away: unknown fields are kept as they came. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: KubeMeta;
  readonly [field: string]: unknown;
}

export interface KubeMeta {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly finalizers?: readonly string[];
  readonly ownerReferences?: readonly {
    apiVersion: string;
    kind: string;
    name: string;
    uid: string;
    controller?: boolean;
  }[];
  readonly [field: string]: unknown;
}

export interface KubeName {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
}

export interface KubeListOptions {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

export interface AccessQuery {
  readonly verb: string;
  readonly apiVersion: string;
  readonly kind: string;
  /** What the API calls the kind, where that is known: it is not asked then. */
  readonly resource?: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
}

export interface KubeResource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly resource: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
}

/**
 * Reads of one Kubernetes API. Every method either answers completely or throws `CannotSee` (a DrctlError that names what
 * could not be read and why): a failed, forbidden or half-read list is never "nothing there".
 */
export interface KubeReader {
  /** undefined only when the API itself answered 404 for that object (or its namespace). */
  get(name: KubeName): Promise<KubeObject | undefined>;
  /** All of them: pages are followed to the end, an expired token starts over. Items carry apiVersion and kind. */
  list(apiVersion: string, kind: string, options?: KubeListOptions): Promise<readonly KubeObject[]>;
  /** The same of each object reduced to what is looked at, page by page: ten thousand whole ones are never held at once. */
  facts<T>(
    apiVersion: string,
    kind: string,
    options: KubeListOptions,
    factsOf: (object: KubeObject) => T,
  ): Promise<readonly T[]>;
  /** undefined when the API does not serve the kind. */
  resource(apiVersion: string, kind: string): Promise<KubeResource | undefined>;
  /** SelfSubjectAccessReview. */
  access(query: AccessQuery): Promise<{ readonly allowed: boolean; readonly reason: string }>;
  /** Server-side dry run of a write: the object as it would be, or the API's refusal. Persists nothing. */
  dryRun(
    write: KubeWrite,
  ): Promise<{ readonly object: KubeObject } | { readonly refused: string; readonly status: number }>;
}

/** A write to a Kubernetes API as data: the one shape that the door sends and a dry run tries. */
export type KubeWrite =
  | { readonly verb: 'create'; readonly object: KubeObject }
  | { readonly verb: 'apply'; readonly object: KubeObject; readonly force: boolean }
  | {
      readonly verb: 'patch';
      readonly target: KubeName;
      readonly type: 'json' | 'merge' | 'strategic';
      readonly patch: Json;
      readonly subresource?: 'status' | 'scale';
    }
  | {
      readonly verb: 'delete';
      readonly target: KubeName;
      readonly preconditions: { readonly uid: string; readonly resourceVersion?: string };
      readonly propagation?: 'Orphan' | 'Background' | 'Foreground';
    };

export interface HttpRequest {
  readonly method: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs?: number;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** At most 1 MiB, cut beyond. */
  readonly body: string;
}

/** The names of the files that count in a manifest directory. */
export const MANIFEST_FILE = /\.(?:ya?ml|json)$/i;

/** A file of a manifest directory. */
export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

/**
 * Everything a planner or check may look at. Its transport sends only the read classes of the request table (promise 1):
 * handed a write it throws before a byte is sent. The same object serves planning and running.
 */
export interface ReadWorld {
  kube(endpoint: 'cluster' | 'argocd'): KubeReader;
  /** Throws `NotConfigured` where the target names no AWS endpoint. */
  readonly cloud: CloudReader;
  /** GET and HEAD, of http(s) and of model/proxy-url; and POST of a PromQL query, to a path that ends in `/api/v1/query`. */
  http(request: HttpRequest): Promise<HttpAnswer>;
  /** All files below a directory, or the one file, sorted by path; the bytes a run has pinned where it pinned them. */
  files(path: string): Promise<readonly SourceFile[]>;
  /** Who answers at each endpoint, read afresh. With `only`, at the cluster and at those endpoints, and the nodes only where there is no CA. */
  identity(only?: readonly Endpoint[]): Promise<Identity>;
  /** Who we are: Kubernetes user (SelfSubjectReview) and AWS caller ARN, where they can be known. */
  caller(): Promise<{ readonly kubernetes?: string; readonly aws?: string }>;
  /** This machine's: what it measures and journals with. */
  readonly clock: Clock;
  /** What timestamps of the target are compared with, as far as its answers have told. Absent: the clock above is theirs, too. */
  readonly serverTime?: () => ServerTime;
  /** Until the returned function is called, each read of a cluster or the cloud fails with CannotSee after `ms` without an answer. Those in flight do too. */
  readonly hurry?: (ms: number) => () => void;
}

/** For `hurry`. A pod that is deleted has 30 s by default, and may be all that keeps a claim. */
export const PROTECTION_WAITS = 8_000;

/** Reads while data waits for its protection. */
export async function inHurry<T>({ hurry }: Pick<ReadWorld, 'hurry'>, read: () => Promise<T>): Promise<T> {
  const end = hurry?.(PROTECTION_WAITS);
  try {
    return await read();
  } finally {
    end?.();
  }
}

/** The read failed only because of `hurry`. With more time, the server may answer. */
export function isTooSlow(error: unknown): boolean {
  return error instanceof Error && 'isTooSlow' in error;
}

export interface ServerTime {
  /** Milliseconds since the epoch by the API server's clock; by this machine's where the two are the same, or nothing answered yet. */
  readonly now: number;
  /** How far that clock is ahead of this machine's; negative: behind. */
  readonly ahead: number;
  /** How far AWS's clock is ahead of the API server's. */
  readonly apart: number;
}

/** Raised by every reader that cannot answer completely. The engine turns it into `blocked: cannot see X`. */
export const CANNOT_SEE = 'CannotSee';

/** One that no patience helps against: a right is missing. */
export function isForbidden(error: unknown): boolean {
  return isDrctlError(error, CANNOT_SEE) && 'trouble' in error && error.trouble === 'forbidden';
}

/** Milliseconds since the epoch, by the clock that wrote the target's timestamps. This machine's may be wrong. */
export function targetTime(world: Pick<ReadWorld, 'clock' | 'serverTime'>): number {
  return world.serverTime?.().now ?? world.clock.now();
}

/** The server was busy, broken or away. It has refused nothing. */
export function isUnanswered(error: unknown): boolean {
  const trouble = isDrctlError(error, CANNOT_SEE) && 'trouble' in error ? error.trouble : undefined;
  return trouble === 'throttled' || trouble === 'server' || trouble === 'unreachable';
}
