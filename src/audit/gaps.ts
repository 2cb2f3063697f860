import { type DrctlError, messageOf } from '../model/errors.ts';
import { knownKind } from '../model/kube-kinds.ts';
import { groupOf } from '../model/object-ref.ts';
import type { AuditRead } from './reads.ts';

/** A read that failed. The audit names it, and judges the rest without it. */
export interface Gap {
  readonly read: AuditRead;
  readonly error: DrctlError;
  /** The read was of several kinds, and only the error says which of them failed. */
  readonly isOfSeveral: boolean;
}

/** More rights do not help where an API does not answer. */
function isDown({ error }: Gap): boolean {
  return 'trouble' in error && error.trouble !== 'forbidden';
}

/** Whether the audit can pass without what was not read. */
export function isExtra(gap: Gap): boolean {
  return gap.read.isExtra === true && !isDown(gap);
}

/** Why each kind cannot be read, by its name as `velero.io/Backup`. */
export function hiddenKindsOf(gaps: readonly Gap[]): Map<string, string> {
  return new Map(
    gaps.map((gap) => [
      `${groupOf(gap.read.versions[0] ?? '')}/${gap.read.kind}`,
      isDown(gap) ? 'nobody can tell now: its API does not answer' : 'these rights do not let you see',
    ]),
  );
}

/** One sentence for each thing that nobody can tell, with all the rights that are missing for it. */
export function sentencesOf(gaps: readonly Gap[]): string[] {
  return [...Map.groupBy(gaps, ({ read }) => read.tells)].map(([tells, all]) => {
    const refused = all.filter((gap) => !isDown(gap) && !gap.isOfSeveral);
    const names = refused.map(({ read }) => resourceOf(read)).toSorted();
    const others = all.filter((gap) => !refused.includes(gap)).map(({ error }) => messageOf(error));
    const reasons = [
      ...(names.length > 0 ? [`you may not list ${names.join(', ')} in the whole cluster`] : []),
      ...others,
    ];
    return `${tells}: ${[...new Set(reasons)].join('; ')}`;
  });
}

/** As a role and `kubectl auth can-i` name it: `backups.velero.io`. */
export function resourceOf({ versions: [version = ''], kind }: Pick<AuditRead, 'versions' | 'kind'>): string {
  const group = groupOf(version);
  return `${knownKind(kind, group)?.resource ?? kind}${group === '' ? '' : `.${group}`}`;
}
