import { claimsNamedIn, podSpecOf } from '../../inventory/future-pods.ts';
import type { KubeObject } from '../../ports/read-world.ts';

const HELM_HOOK = 'helm.sh/hook';

/** A rendered chart also holds what runs when it is uninstalled or rolled back, and its tests (helm.sh/docs/topics/charts_hooks). */
const LATER: Readonly<Record<string, RegExp>> = {
  [HELM_HOOK]: /^(?:pre-delete|post-delete|pre-rollback|post-rollback|test|test-success|test-failure)$/,
  'argocd.argoproj.io/hook': /^(?:PreDelete|PostDelete|SyncFail|Skip)$/,
};

/** Started as plain manifests, such a Job may delete what was just brought back. */
export function runsLater(object: KubeObject): boolean {
  return Object.entries(LATER).some(([key, later]) => {
    const moments = momentsOf(object, key);
    return moments.length > 0 && moments.every((one) => later.test(one));
  });
}

/** Helm runs it at an install and at no upgrade, so its author expects an empty volume. It may clear or fill the claim that it mounts. */
export function fillsNewVolume(object: KubeObject): boolean {
  const moments = momentsOf(object, HELM_HOOK);
  return (
    ['Job', 'Pod'].includes(object.kind) &&
    moments.some((one) => one.endsWith('-install')) &&
    !moments.some((one) => one.endsWith('-upgrade')) &&
    claimsNamedIn(podSpecOf(object)).length > 0
  );
}

function momentsOf({ metadata: { annotations = {} } }: KubeObject, key: string): string[] {
  return annotations[key]?.split(',').map((one) => one.trim()) ?? [];
}

/** Why a word of `only` selects nothing. `hooks` are those that were left out, as `Kind/name`. */
export function unmatchedText(word: string, path: string, hooks: readonly string[]): string {
  if (hooks.includes(word)) return `${word} of ${path} is a hook, and drctl does not start it`;
  return `no manifest of ${path} answers to "${word}"`;
}
