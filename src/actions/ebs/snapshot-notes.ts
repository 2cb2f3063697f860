import { isMadeAfter } from '../../inventory/lately.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';

/** After a deletion the newest snapshot is the best one. Where the incident has damaged data first, it is not. */
export function lateText(used: readonly CloudSnapshot[], { impactAt }: Situation): string[] {
  const [first, ...others] = used.filter(({ startTime, isCopied }) => !isCopied && isMadeAfter(startTime, impactAt));
  const which = others.length === 0 ? `${first?.id} was` : `${first?.id} and ${others.length} more were`;
  return first
    ? [
        `${which} taken after the incident start. If data was damaged by then, say no and name an older snapshot: --choose NAMESPACE/CLAIM=SNAPSHOT`,
      ]
    : [];
}

/** Staging may have claims of the same names, and often neither cluster's tags say whose they are. */
export function unsaidText(used: readonly CloudSnapshot[]): string[] {
  const unsaid = used.filter(({ clusters }) => clusters.length === 0);
  const [first] = unsaid;
  if (!first) return [];
  const more = unsaid.length === 1 ? '' : ` and ${unsaid.length - 1} more`;
  return [
    `No tag names the cluster of ${first.id}${more}. If others use this account, make sure that none of them has such a claim`,
  ];
}

/** What is lost with these snapshots. Of a copy, EC2 tells only when it was copied. */
export function sinceText(used: readonly CloudSnapshot[]): string[] {
  const [oldest] = used.map(({ startTime }) => startTime).toSorted();
  if (oldest === undefined) return [];
  const what = used.length === 1 ? '1 claim after its snapshot' : `${used.length} claims after their snapshots`;
  const copy = used.find(({ isCopied }) => isCopied);
  const time = `${oldest.slice(0, 16)}Z`;
  const when = copy ? `no later than ${time}. ${copy.id} is a copy, and its data may be much older` : `at ${time}`;
  return [`What was written to ${what} is lost; the oldest was taken ${when}`];
}
