import { retainLine } from '../model/retain-line.ts';
import { deletionOf, scaleObject } from '../changes/index.ts';
import { numberAt, textAt } from '../inventory/fields.ts';
import type { Change, Consequence } from '../model/change.ts';
import { DrctlError } from '../model/errors.ts';
import type { KubectlWrite } from '../model/kubectl-write.ts';
import { labelOf, type ObjectRef } from '../model/object-ref.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import type { Toolbox } from './toolbox.ts';

export interface KubectlVerdict {
  /** The worst that becomes of data. */
  readonly data: 'lost' | 'unknown' | 'safe';
  /** What the command does, as Changes with their consequences. drctl never sends them. */
  readonly changes: readonly Change[];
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
    const worst = (['lost', 'unknown'] as const).find((data) => found.flat().some((one) => one.data === data));
    const volumes = await volumesOf(found.flat(), kube);
    return { data: worst ?? 'safe', changes, ...(volumes.length > 0 && { keep: retainLine(...volumes) }) };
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

async function volumesOf(consequences: readonly Consequence[], kube: KubeReader): Promise<string[]> {
  const names = new Set<string | undefined>();
  for (const { kind, name, namespace } of consequences.flatMap(({ data, object }) => (data === 'lost' ? object : []))) {
    if (kind === 'PersistentVolume') names.add(name);
    if (kind === 'PersistentVolumeClaim' && namespace !== undefined)
      names.add(textAt(await kube.get({ apiVersion: 'v1', kind, name, namespace }), 'spec', 'volumeName'));
  }
  return [...names].filter((name) => name !== undefined);
}
