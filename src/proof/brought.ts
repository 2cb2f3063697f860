import pLimit from 'p-limit';
import { fieldOf, hasCondition } from '../inventory/fields.ts';
import { HOLD_NOTES } from '../model/hold-mark.ts';
import { labelOf, type ObjectRef } from '../model/object-ref.ts';
import type { ExpectedObject, Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { isWorkload, workloadOf } from './workloads.ts';

/** These have checks of their own, or a controller makes and removes them. */
const UNWATCHED =
  /^(?:PersistentVolume(?:Claim)?|Namespace|StatefulSet|Deployment|DaemonSet|ReplicaSet|Pod|Service|Endpoints|EndpointSlice|Event|Lease|HelmRelease|CiliumEndpoint|CiliumIdentity|NodeClaim|\w*Report)$/;

/** An order goes away once it is carried out, or has expired: `Restore`, `PipelineRun`, `CertificateRequest`. */
const ORDER =
  /^(?!Schedule|Cron)\w*(?:Backup|Restore|RestoreJob|Snapshot|SnapshotContent|Session|Workflow|Run|Request|Order|Challenge)$/;

/** What the run has created or unpaused on the target's cluster, and what is gone, paused or failed now. No pod shows that. */
export async function broughtFindings(brought: readonly ObjectRef[], kube: KubeReader): Promise<Finding[]> {
  const watched = brought.filter(
    ({ endpoint, kind }) => endpoint === 'cluster' && !UNWATCHED.test(kind) && !ORDER.test(kind),
  );
  const found = await pLimit(8).map(watched, async (ref): Promise<Finding[]> => {
    const { apiVersion = 'v1', kind, namespace, name } = ref;
    const where = namespace === undefined ? {} : { namespace };
    const wrong = wrongWith(kind, await kube.get({ apiVersion, kind, name, ...where }));
    const look = `kubectl get ${kind.toLowerCase()}${namespace === undefined ? '' : ` -n ${namespace}`}`;
    return wrong === undefined ? [] : [{ state: 'bad', text: `${labelOf(ref)} ${wrong}`, look }];
  });
  return found.flat();
}

/** What a step has named as its result, and is gone again. Claims have checks of their own, and pods, Jobs and orders end by themselves. */
export async function expectedFindings(expected: readonly ExpectedObject[], kube: KubeReader): Promise<Finding[]> {
  const watched = expected.filter(
    ({ kind }) => !/^(?:PersistentVolume(?:Claim)?|Pod|ReplicaSet|Job)$/.test(kind) && !ORDER.test(kind),
  );
  const found = await pLimit(8).map(watched, async (one): Promise<Finding[]> => {
    const live = await kube.get(one);
    if (live && live.metadata.deletionTimestamp === undefined) return stoppedFindings(live);
    const text = `${one.kind} ${one.namespace}/${one.name} was to be restored, and is ${live ? 'being deleted' : 'not there'}`;
    return [{ state: 'bad', text, look: `kubectl get ${one.kind.toLowerCase()} -n ${one.namespace}` }];
  });
  return found.flat();
}

/** One with claims is named beside its claims (workloads.ts). */
function stoppedFindings(live: KubeObject): Finding[] {
  if (!isWorkload(live) || live.kind === 'DaemonSet') return [];
  const { label, name, wanted, stopped, mounts, claims = [] } = workloadOf(live);
  if (wanted > 0 || stopped !== undefined || mounts.length + claims.length > 0) return [];
  const text = `${label} was to be restored, and has 0 replicas. Has somebody stopped it?`;
  const look = `kubectl get ${live.kind.toLowerCase()} -n ${live.metadata.namespace ?? ''} ${name}`;
  return [{ state: 'unseen', text, look }];
}

function wrongWith(kind: string, live: KubeObject | undefined): string | undefined {
  if (kind === 'Job') return hasCondition(live, 'Failed') ? 'was created by this run, and has failed' : undefined;
  if (!live) return 'was brought back by this run, and is gone again';
  const { deletionTimestamp, annotations = {} } = live.metadata;
  if (deletionTimestamp !== undefined) return 'was brought back by this run, and is being deleted';
  // what another run has paused is under STILL OFF
  const isPaused =
    kind === 'Schedule' && fieldOf(live, 'spec', 'paused') === true && annotations[HOLD_NOTES.field] === undefined;
  return isPaused ? 'was started by this run, and somebody has paused it. It takes no backup' : undefined;
}
