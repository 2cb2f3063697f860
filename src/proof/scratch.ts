import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import { isOfOnePod } from '../inventory/work-claims.ts';
import type { KubeObject } from '../ports/read-world.ts';

/** How claims are called that Kubernetes makes for each pod of a workload: `web-5d9f-x2x8p-cache` ends with `-cache`. */
export interface Scratch {
  readonly pod: string;
  readonly end: string;
}

/** The name of a pod without what controllers add: a number, or a hash and five random letters (apimachinery `rand.SafeEncodeString`). */
export function workloadIn(pod: string): string {
  return pod.replace(/(?:-(?:[bcdfghj-np-tv-xz24-9]{4,10}|\d+)){1,2}$/, '');
}

/** The volume of such a claim lives and ends with its pod, whose name the claim begins with. */
export function scratchOf(claim: KubeObject): Scratch | undefined {
  const { metadata } = claim;
  const pod = metadata.ownerReferences?.find(({ kind }) => kind === 'Pod')?.name;
  return pod === undefined || !isOfOnePod(claim) ? undefined : { pod, end: metadata.name.slice(pod.length) };
}

/** By the kind of a workload: an example of what its controller adds to the name of a pod. */
const POD_SUFFIXES: Readonly<Record<string, string>> = {
  Deployment: '-5d9f7c6b8-x2x8p',
  DaemonSet: '-x2x8p',
  Job: '-x2x8p',
  StatefulSet: '-0',
};

/** A manifest tells of them before the workload has a pod. */
export function scratchOfWorkload({ kind, metadata, spec }: KubeObject): Scratch[] {
  const suffix = POD_SUFFIXES[kind];
  if (suffix === undefined) return [];
  return listAt(spec, 'template', 'spec', 'volumes')
    .filter((volume) => fieldOf(volume, 'ephemeral') !== undefined)
    .map((volume) => ({ pod: `${metadata.name}${suffix}`, end: `-${textAt(volume, 'name') ?? ''}` }));
}

/** What a controller has added to the name of a pod, by its form: `-N` for a number, `-H-R` for a hash and five random letters. */
function suffixFormOf(pod: string): string {
  return pod
    .slice(workloadIn(pod).length)
    .replace(/-\d{1,4}$/, '-N')
    .replace(/-[a-z\d]{5}$/, '-R')
    .replaceAll(/[a-z\d]+/g, 'H');
}

/** Whether a claim of that name was the generic ephemeral volume of an earlier pod of the same workload. Nothing of it is meant to last. */
export function wasScratch(name: string, scratch: readonly Scratch[]): boolean {
  return scratch.some(({ pod, end }) => {
    const stem = name.slice(0, -end.length);
    // `web-cache` and `web-psql-cache` are no claims of a pod of Deployment `web`
    const isSibling = workloadIn(stem) === workloadIn(pod) && suffixFormOf(stem) === suffixFormOf(pod);
    return name.endsWith(end) && isSibling;
  });
}
