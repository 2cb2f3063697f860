import type { KubeObject } from '../../ports/read-world.ts';

/** `app=zookeeper`, as kubectl writes a selector. */
export function selectorText(selector: Readonly<Record<string, string>>): string {
  return Object.entries(selector)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}

/** An expected object that is there, perhaps made again too early, shows which labels the one in the backup has. */
export function unselectedText(
  selector: Readonly<Record<string, string>> | undefined,
  expected: readonly (KubeObject | undefined)[],
): string | undefined {
  const wanted = Object.entries(selector ?? {});
  const first = expected.find((one) => one && wanted.some(([key, value]) => one.metadata.labels?.[key] !== value));
  if (!first || !selector) return undefined;
  return `The restore may bring nothing back: it takes only objects with ${selectorText(selector)}, and ${first.kind} ${first.metadata.name} has other labels. Correct the selector in a copy of the runbook`;
}
