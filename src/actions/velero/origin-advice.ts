import type { BackupFacts } from './survey.ts';

/** Nobody asks whose a backup is once a person has named it. So advice to leave a backup of this cluster for one that Velero has found must say that. */
export function withOrigin(advice: string, chosen: BackupFacts, all: readonly BackupFacts[]): string {
  const [, name] = /: --backup (\S+)$/.exec(advice) ?? [];
  if (chosen.isFound || !all.some((one) => one.name === name && one.isFound)) return advice;
  return `this cluster has made ${chosen.name}, and not ${name ?? ''}. Take that one only if it is of a cluster that this one replaces: --backup ${name ?? ''}`;
}
