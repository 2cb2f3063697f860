import type { Change } from '../model/change.ts';
import { isJsonObject, type JsonObject } from '../model/json.ts';
import { labelOf, type ObjectRef } from '../model/object-ref.ts';
import { commandLine, quoted } from '../model/quote.ts';
import type { ChangeKind, GuardVerdict, Probe, Remnant, Traces } from '../ports/change-kind.ts';
import type { KubeObject, KubeWrite, ReadWorld } from '../ports/read-world.ts';
import { allowed } from './allowed.ts';
import { BODIES, bodyOf, type ClaimProof } from './bodies.ts';
import { guardUnused } from './claim-users.ts';
import { valueAt } from './fields.ts';
import {
  GO,
  guardSame,
  kubeEndpointOf,
  kubeNameOf,
  kubePermission,
  kubectlTarget,
  readLive,
  stop,
} from './kube-target.ts';

const body = BODIES['kube/delete'];

export interface DeleteSpec {
  /** With its uid: an object made again under the name is not deleted. */
  readonly object: ObjectRef & { readonly uid: string };
  readonly propagation?: 'Orphan' | 'Background' | 'Foreground';
  /** For a PersistentVolumeClaim: its volume, as read; or that it has none. */
  readonly proof?: ClaimProof;
  readonly because?: string;
}

/** Throws `DataWouldBeDestroyed` for what drctl never deletes (promise 4). Always `destructive`. */
export function deleteObject(spec: DeleteSpec): Change {
  return allowed(deletionOf(spec));
}

/** The same for what a person deletes, only to ask what follows from it. That may be what drctl never deletes, such as a PersistentVolume. */
export function deletionOf({ object, propagation, proof, because }: DeleteSpec): Change {
  return {
    kind: 'kube/delete',
    object,
    before: {
      metadata: { uid: object.uid },
      ...(proof !== undefined && 'volume' in proof && { spec: { volumeName: proof.volume } }),
    },
    after: null,
    risk: 'destructive',
    body: {
      uid: object.uid,
      ...(propagation !== undefined && { propagation }),
      ...(proof !== undefined && { proof: proof as JsonObject }),
    },
    ...(because !== undefined && { because }),
  };
}

export const kubeDelete: ChangeKind = {
  kind: 'kube/delete',
  summary: 'Delete one Kubernetes object, by its uid',
  body,
  repeat: 'repeatable',
  describe: ({ object }) => `${labelOf(object)}: delete`,
  command(change) {
    const { uid, propagation, proof } = bodyOf('kube/delete', change);
    // one word: kubectl takes a word after `--cascade` for the name of another object, and deletes in the background
    const cascade = propagation === undefined ? [] : [`--cascade=${propagation.toLowerCase()}`];
    const kept = proof && 'volume' in proof ? [['persistentvolume', proof.volume]] : [];
    return [
      checkLine(kubectlTarget(change), '.metadata.uid', uid, 'this is another object by now'),
      ...kept.map((volume) =>
        checkLine(volume, '.spec.persistentVolumeReclaimPolicy', 'Retain', 'its disk is not kept'),
      ),
      commandLine(['kubectl', 'delete', ...kubectlTarget(change), ...cascade]),
    ].join('\n');
  },
  permission: (change) => [kubePermission(change, 'delete')],
  async guard(change, world) {
    const live = await readLive(change, world);
    const same = guardSame(change, live);
    if (!same.go || !live) return same;
    return guardClaim(change, live, world);
  },
  write,
  async perform(change, outlet) {
    await outlet.kube(kubeEndpointOf(change), write(change));
    return { deleted: bodyOf('kube/delete', change).uid };
  },
  async probe(change, world): Promise<Probe> {
    const live = await readLive(change, world);
    if (!live || live.metadata.uid !== change.object.uid) return 'done';
    return live.metadata.deletionTimestamp === undefined ? 'absent' : 'done';
  },
  leaves: (change) => keptVolume(change) ?? { settled: [change.object] },
};

/** `kubectl delete` has no precondition, so the script ends before it. */
function checkLine(object: readonly string[], field: string, value: string, otherwise: string): string {
  const get = commandLine(['kubectl', 'get', ...object, '--output', `jsonpath={${field}}`]);
  return `[ "$(${get})" = ${quoted(value)} ] || { echo '${otherwise}' >&2; exit 7; }`;
}

function write(change: Change): KubeWrite {
  const { uid, propagation } = bodyOf('kube/delete', change);
  const target = kubeNameOf(change);
  return { verb: 'delete', target, preconditions: { uid }, ...(propagation !== undefined && { propagation }) };
}

/** The volume behind a deleted claim stays, with whatever was written to it. */
function keptVolume({ object, before, body }: Change): Traces | undefined {
  const name = valueAt(before, 'spec', 'volumeName');
  if (object.kind !== 'PersistentVolumeClaim' || typeof name !== 'string') return undefined;
  const handle = valueAt(body, 'proof', 'handle');
  const sameAs = valueAt(body, 'proof', 'sameAs');
  const remnant: Remnant = {
    kind: 'volume',
    object: `PersistentVolume ${name}`,
    what: `its claim ${labelOf(object)} was deleted, ${typeof handle === 'string' ? `the volume ${handle} was kept` : 'the PersistentVolume was kept; drctl has not seen its disk'}`,
    takeBack: `kubectl get persistentvolume ${quoted(name)} -o yaml`,
    mind: 'look at what is on it before anybody deletes it',
    ...(typeof handle === 'string' ? { handle } : { isUnseen: true }),
    ...(typeof sameAs === 'string' && {
      kind: 'object',
      what: `its claim ${labelOf(object)} was deleted. It names the same folder as ${sameAs}`,
      mind: 'that folder has the recovered data: do not empty it, and keep policy Retain',
    }),
  };
  // taking back the policy of a volume that has no claim any more would delete it: it is left as what it is, a volume kept
  const volume = { endpoint: object.endpoint, apiVersion: 'v1', kind: 'PersistentVolume', name };
  return { settled: [object, volume], remnants: [remnant] };
}

/** Read again right before: a claim goes only while its volume stays (promise 4). */
async function guardClaim(change: Change, live: KubeObject, world: ReadWorld): Promise<GuardVerdict> {
  if (change.object.kind !== 'PersistentVolumeClaim') return GO;
  const { proof } = bodyOf('kube/delete', change);
  const label = labelOf(change.object);
  const volume = isJsonObject(live['spec']) ? live['spec']['volumeName'] : undefined;
  if (proof === undefined || volume !== ('volume' in proof ? proof.volume : undefined))
    return stop(`${label} is on ${typeof volume === 'string' ? volume : 'no volume'}, which is not what was planned`);
  if (!('volume' in proof)) return guardUnused(change, world);
  const pv = await world
    .kube(kubeEndpointOf(change))
    .get({ apiVersion: 'v1', kind: 'PersistentVolume', name: proof.volume });
  if (!pv) return stop(`${label}: its PersistentVolume ${proof.volume} is not there`);
  if (pv.metadata.uid !== proof.uid) return stop(`${label}: PersistentVolume ${proof.volume} is another object by now`);
  const policy = isJsonObject(pv['spec']) ? pv['spec']['persistentVolumeReclaimPolicy'] : undefined;
  if (policy !== 'Retain')
    return stop(
      `${label}: PersistentVolume ${proof.volume} has policy ${typeof policy === 'string' ? policy : 'unset'}, not Retain`,
    );
  return guardUnused(change, world);
}
