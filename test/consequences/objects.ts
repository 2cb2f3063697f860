import { ClusterView } from '../../src/consequences/cluster-view.ts';
import { consequencesIn } from '../../src/consequences/foresee.ts';
import { CONSEQUENCE_RULES } from '../../src/consequences/index.ts';
import { reducedOf } from '../../src/consequences/reduced.ts';
import type { Change } from '../../src/model/change.ts';
import type { Json, JsonObject } from '../../src/model/json.ts';
import { labelOf } from '../../src/model/object-ref.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';

export const NOW = Date.parse('2026-12-17T12:00:00Z');

interface Like {
  readonly spec?: JsonObject;
  readonly status?: JsonObject;
  readonly owners?: readonly KubeObject[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly finalizers?: readonly string[];
}

/** `make('apps/v1 StatefulSet shop/db', {…})`; its uid is its name. */
export function make(what: string, { owners = [], labels, annotations, finalizers, ...rest }: Like = {}): KubeObject {
  const [apiVersion = '', kind = '', path = ''] = what.split(' ');
  const [name = '', namespace] = path.split('/').toReversed();
  return {
    apiVersion,
    kind,
    metadata: {
      name,
      uid: `uid-${kind}-${path}`,
      ...(namespace !== undefined && { namespace }),
      ...(labels && { labels }),
      ...(annotations && { annotations }),
      ...(finalizers && { finalizers }),
      ...(owners.length > 0 && {
        ownerReferences: owners.map((owner) => ({
          apiVersion: owner.apiVersion,
          kind: owner.kind,
          name: owner.metadata.name,
          uid: owner.metadata.uid ?? '',
          // as Kubernetes writes it of a volume that is made for one pod
          ...(owner.kind === 'Pod' && { controller: true }),
        })),
      }),
    },
    ...rest,
  };
}

/** A claim in namespace shop and the volume that it is bound to. */
export function claimed(name: string, policy: 'Delete' | 'Retain', like: Like = {}): KubeObject[] {
  return [
    make(`v1 PersistentVolumeClaim shop/${name}`, { ...like, spec: { volumeName: `pv-${name}` } }),
    make(`v1 PersistentVolume pv-${name}`, { spec: { persistentVolumeReclaimPolicy: policy } }),
  ];
}

function refOf({ apiVersion, kind, metadata }: KubeObject): Change['object'] & { uid: string } {
  const { name, namespace, uid = '' } = metadata;
  return { endpoint: 'cluster', apiVersion, kind, name, uid, ...(namespace !== undefined && { namespace }) };
}

export function deleting(object: KubeObject, propagation?: 'Orphan' | 'Foreground'): Change {
  const uid = object.metadata.uid ?? '';
  const body = { uid, ...(propagation && { propagation }) };
  return { kind: 'kube/delete', object: refOf(object), before: {}, after: null, risk: 'destructive', body };
}

export function patching(object: KubeObject, patch: Json, type: 'merge' | 'json' = 'merge'): Change {
  const after = type === 'merge' ? patch : { spec: {} };
  return { kind: 'kube/patch', object: refOf(object), before: {}, after, risk: 'safe', body: { type, patch } };
}

export function scaling(object: KubeObject, from: number, to: number): Change {
  const after = { spec: { replicas: to } };
  return { kind: 'kube/scale', object: refOf(object), before: {}, after, risk: 'safe', body: { from, to } };
}

export function applying(object: KubeObject, isNew = false): Change {
  const manifest = object as unknown as JsonObject;
  const body = { object: manifest, force: true };
  return { kind: 'kube/apply', object: refOf(object), before: isNew ? null : {}, after: manifest, risk: 'safe', body };
}

/** What follows from each Change, as `PersistentVolumeClaim shop/data: lost`; `maybe` where it is not certain. */
export function follows(objects: readonly KubeObject[], ...changes: readonly Change[]): string[][] {
  const concerned = changes.filter((change) => CONSEQUENCE_RULES.some((rule) => rule.concerns(change)));
  // what no rule is concerned with is never looked at
  const seen = concerned.length === 0 ? [] : objects;
  // as in a run: a rule must not rest on a field that the look drops
  const things = seen.map((object) => ({ endpoint: 'cluster' as const, object: reducedOf(object) }));
  const found = consequencesIn(new ClusterView({ now: NOW, things }), changes, CONSEQUENCE_RULES);
  return found.map((all) =>
    all.map(({ effect, object, data, may }) => {
      const what = `${labelOf(object)}: ${effect === 'deletes' ? data : effect}`;
      return `${what}${may === true ? ', maybe' : ''}`;
    }),
  );
}

/** Of one Change. */
export function after(objects: readonly KubeObject[], change: Change): string[] {
  return follows(objects, change)[0]?.toSorted() ?? [];
}
