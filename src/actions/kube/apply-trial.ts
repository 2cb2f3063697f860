import pLimit from 'p-limit';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

/** Statuses for a field that is not known, and for a value that is not allowed. */
export const INVALID: ReadonlySet<number> = new Set([400, 422]);

/** Every cluster has it, and nobody can delete it. */
const STAND_IN = 'default';

/** Refusals that may not hold in the object's own namespace, or once the old object is gone. */
const NOT_OF_MANIFEST = /admission|denied|already allocated|namespace/i;

/**
 * Warns of a manifest that the API server will refuse once its namespace is there. Until then the server does not check it, so the dry
 * run goes to namespace `default`. A Secret is not sent there. If the user may not create objects there, the rest is not tried.
 */
export async function invalidText(
  waiting: readonly { readonly key: string; readonly object: KubeObject }[],
  kube: KubeReader,
): Promise<string | undefined> {
  let isRefused = false;
  const found = await pLimit(4).map(waiting, async ({ key, object }) => {
    if (isRefused || object.kind === 'Secret') return [];
    const moved = { ...object, metadata: { ...object.metadata, namespace: STAND_IN } };
    const answer = await kube.dryRun({ verb: 'create', object: moved });
    if (!('refused' in answer)) return [];
    isRefused ||= answer.status === 403 && answer.refused.includes(' cannot create resource ');
    const isInvalid = INVALID.has(answer.status) && !NOT_OF_MANIFEST.test(answer.refused);
    return isInvalid ? [`the API server calls ${key} invalid: ${answer.refused}`] : [];
  });
  const [first, ...more] = found.flat();
  return first && `The run may stop at a manifest: ${first}${more.length > 0 ? ` (and ${more.length} more)` : ''}`;
}
