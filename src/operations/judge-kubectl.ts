import { retainLine } from '../model/retain-line.ts';
import { deletionOf, scaleObject } from '../changes/index.ts';
import {
  actsByItself,
  deployerOf,
  stopDeployerText,
  writtenBackOf,
  writtenBackWarning,
} from '../inventory/deployed.ts';
import { numberAt } from '../inventory/fields.ts';
import { operatorOf } from '../inventory/operators/index.ts';
import { pvFactsOf } from '../inventory/persistent-volume.ts';
import type { Change, Consequence } from '../model/change.ts';
import { DrctlError } from '../model/errors.ts';
import type { KubectlWrite } from '../model/kubectl-write.ts';
import { groupOf, labelOf, type ObjectRef } from '../model/object-ref.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { type Use, usesOf } from './in-use.ts';
import type { Toolbox } from './toolbox.ts';

export interface KubectlVerdict {
  /** The worst that becomes of data. */
  readonly data: 'lost' | 'unknown' | 'safe';
  /** What the command does, as Changes with their consequences. drctl never sends them. */
  readonly changes: readonly Change[];
  /** What speaks against it beside its consequences: sentences without their full stop. */
  readonly doubts: readonly string[];
  /** What would hold the deletion up. */
  readonly uses: readonly Use[];
  /** Who can undo it, and how to stop that: whole sentences. */
  readonly undoers: readonly string[];
  /** The command that keeps the disks that would go. Absent where none would. */
  readonly keep?: string;
}

/**
 * What would follow from a command of kubectl on these objects now, by the rules that judge drctl's own Changes. It only reads.
 *
 * @throws CannotSee, and `OtherObject` where kubectl and drctl do not see the same objects.
 */
export async function judgeKubectl(
  { does, ...cluster }: Pick<KubectlWrite, 'context' | 'does'> & { readonly kubeconfig: string },
  objects: readonly KubeObject[],
  tools: Pick<Toolbox, 'openWorld' | 'foresight'>,
): Promise<KubectlVerdict> {
  const target = { name: cluster.context, class: 'production', cluster } as const;
  const { world, close } = await tools.openWorld(target, { userAgent: 'if-safe' });
  try {
    const kube = world.kube('cluster');
    if (objects[0]) await assertSame(objects[0], kube);
    const asked = objects.map((one) => changeOf(one, does));
    const found = await tools.foresight(asked, world);
    const changes = asked.map((one, index) => ({ ...one, consequences: found[index] ?? [] }));
    const all = found.flat();
    const lost = await volumesOf(objectsWith('lost', all), kube);
    const deleted = does.verb === 'delete' ? asked.map(({ object }) => object) : [];
    const kept = await volumesOf([...deleted, ...objectsWith('kept', all)].filter(isClaim), kube);
    const doubts = [...unknownKinds(objects), ...[...lost, ...kept].flatMap(writtenBack)];
    const worst = (['lost', 'unknown'] as const).find((data) => objectsWith(data, all).length > 0);
    return {
      data: worst ?? (doubts.length > 0 ? 'unknown' : 'safe'),
      changes,
      doubts: [...new Set(doubts)],
      undoers: [...new Set(objects.flatMap(undoerOf))],
      uses: does.verb === 'delete' ? await usesOf(objects, kube) : [],
      ...(lost.length > 0 && { keep: retainLine(...new Set(lost.map(({ metadata }) => metadata.name))) }),
    };
  } finally {
    await close();
  }
}

/** kubectl merges the files of KUBECONFIG, and drctl reads one: they may reach two clusters. */
async function assertSame(object: KubeObject, kube: KubeReader): Promise<void> {
  const ref = refOf(object);
  if ((await kube.get(ref))?.metadata.uid === ref.uid) return;
  throw new DrctlError(
    'OtherObject',
    'target',
    `kubectl and drctl do not see the same ${labelOf(ref)}. Nothing was changed`,
    {
      exit: 'refused',
      nextSteps: ['name the file with --kubeconfig, and try again'],
    },
  );
}

function refOf({ apiVersion, kind, metadata: { name, namespace, uid = '' } }: KubeObject) {
  return {
    endpoint: 'cluster',
    apiVersion,
    kind,
    name,
    uid,
    ...(namespace !== undefined && { namespace }),
  } satisfies ObjectRef;
}

function changeOf(live: KubeObject, does: KubectlWrite['does']): Change {
  const object = refOf(live);
  return does.verb === 'scale'
    ? scaleObject({ object, from: numberAt(live, 'spec', 'replicas') ?? 1, to: does.replicas })
    : deletionOf({ object, ...(does.orphans && { propagation: 'Orphan' }) });
}

/** Those about which drctl gives advice. The rules have gaps for others: a namespace or a definition takes objects of operators along that nobody has read. */
const KNOWN_KINDS: ReadonlySet<string> = new Set([
  ...['/PersistentVolumeClaim', '/PersistentVolume', '/Pod', '/ReplicationController'],
  ...['apps/StatefulSet', 'apps/Deployment', 'coordination.k8s.io/Lease', 'velero.io/Restore'],
]);

function unknownKinds(objects: readonly KubeObject[]): string[] {
  return objects
    .filter((one) => !KNOWN_KINDS.has(`${groupOf(one.apiVersion)}/${one.kind}`) && !operatorOf(one))
    .map(({ kind }) => `drctl does not know all that depends on an object of kind ${kind}`);
}

function undoerOf(object: KubeObject): string[] {
  const [by, { namespace }] = [deployerOf(object), object.metadata];
  if (by === undefined || namespace === undefined || !actsByItself(by)) return [];
  return [
    `${by} has deployed this, and can undo it unless it is stopped. drctl status shows whether a run has stopped it. ${stopDeployerText(namespace)}.`,
  ];
}

/** A volume without a claim loses its disk as soon as its policy is Delete again. */
function writtenBack(volume: KubeObject): string[] {
  const { by } = writtenBackOf(volume) ?? {};
  return by === undefined ? [] : [writtenBackWarning(by, volume.metadata.name)];
}

function objectsWith(data: Consequence['data'], consequences: readonly Consequence[]): ObjectRef[] {
  return consequences.flatMap((one) => (one.data === data ? one.object : []));
}

function isClaim({ kind }: ObjectRef): boolean {
  return kind === 'PersistentVolumeClaim';
}

/** The PersistentVolumes among these objects, and those of the claims among them. */
async function volumesOf(objects: readonly ObjectRef[], kube: KubeReader): Promise<KubeObject[]> {
  if (objects.length === 0) return [];
  const labels = new Set(objects.map(labelOf));
  const found = await kube.facts('v1', 'PersistentVolume', {}, (volume) => {
    const { name, claim, phase } = pvFactsOf(volume);
    const ofClaim = phase === 'Bound' && labels.has(`PersistentVolumeClaim ${claim?.namespace}/${claim?.name}`);
    return ofClaim || labels.has(`PersistentVolume ${name}`) ? [volume] : [];
  });
  return found.flat();
}
