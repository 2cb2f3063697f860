import type { BackupFacts } from './survey.ts';

/** drctl does not ask about the origin of a backup that a person has named. So advice that names a found backup must say that it was not made here. */
export function withOrigin(advice: string, chosen: BackupFacts, all: readonly BackupFacts[]): string {
  const [, name] = /: --backup (\S+)$/.exec(advice) ?? [];
  if (chosen.isFound || !all.some((one) => one.name === name && one.isFound)) return advice;
  return `this cluster has made ${chosen.name}, and not ${name ?? ''}. Take ${name ?? ''} only if it is of a cluster that this one replaces: --backup ${name ?? ''}`;
}
