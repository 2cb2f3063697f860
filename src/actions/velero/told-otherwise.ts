import { choicesIn } from '../../inventory/choices.ts';
import { textAt } from '../../inventory/fields.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { mindOf } from '../minds.ts';
import { backupNameOf, isLabelOf } from '../../inventory/backup-label.ts';
import type { Input } from './restore-input.ts';
import { forgetLine, hasEnded } from './restore-outcome.ts';
import type { RestoredClaim } from './restored-claims.ts';

interface Place {
  readonly namespace: string;
  readonly veleroNamespace: string;
}

interface Restored {
  /** The one of this step. */
  readonly restore?: KubeObject;
  readonly claims: readonly RestoredClaim[];
}

/** A backup that is named after another one was restored, by whomever, must not seem to have been taken. */
export function fromAnother(
  { namespace, veleroNamespace }: Place,
  {
    restore,
    claims,
    missing,
    backups,
  }: Restored & { readonly missing: readonly string[]; readonly backups: readonly { readonly name: string }[] },
  { backup }: Situation,
): Planned | undefined {
  if (backup === undefined) return undefined;
  const labels = labelsOf(claims);
  const used = restore
    ? textAt(restore, 'spec', 'backupName')
    : backupNameOf(
        labels.find((one) => !isLabelOf(backup, one)),
        backups,
      );
  if (used === undefined || used === backup) return undefined;
  const phase = textAt(restore, 'status', 'phase');
  if (
    restore &&
    hasEnded(restore) &&
    labels.length === 0 &&
    (phase !== 'Completed' || claims.length + missing.length > 0)
  )
    return {
      effect: 'blocked',
      because: `backup ${backup} cannot be restored yet: the Restore of ${used} is in the way. It ended ${phase ?? ''}`,
      next: [forgetLine(restore.metadata.name, veleroNamespace)],
      lasting: true,
    };
  const names = claims.flatMap(({ name, state, backup: from }) =>
    state === 'older' || from === undefined ? [] : name,
  );
  const done = !restore || hasEnded(restore) ? 'was restored already' : 'is being restored';
  return {
    effect: 'blocked',
    because: `backup ${backup} comes too late: ${used} ${done}, and Velero writes no second backup over that`,
    next: [
      `to go on with ${used}: --backup ${used}`,
      `see what the other one holds: velero backup describe ${backup} --details`,
      ...(names.length === 0 || (restore && !hasEnded(restore))
        ? []
        : [
            `to begin again with ${backup}, give up what was written since, and delete the claims: kubectl -n ${namespace} delete pvc ${names.join(' ')}`,
          ]),
    ],
    lasting: true,
  };
}

/** Of the backups whose data these claims have. */
export function labelsOf(claims: readonly RestoredClaim[]): string[] {
  return claims.flatMap((one) => (one.state === 'restored' ? (one.backup ?? []) : []));
}

/** Members of one service should have the data of one moment. One sentence, where the rest would get that of another backup. */
export function mixedText(
  backup: string,
  { claims, backups }: Pick<Restored, 'claims'> & { readonly backups: readonly { readonly name: string }[] },
): string | undefined {
  const other = backupNameOf(
    labelsOf(claims).find((one) => !isLabelOf(backup, one)),
    backups,
  );
  return (
    other &&
    `some claims have the data of backup ${other} already, and keep it. To take that one for all: --backup ${other}`
  );
}

/**
 * A person has chosen a volume for a claim that gets, or has, the data of a backup. The run must not go on to the steps that let
 * users write to it. `missing`: the names of the claims that Velero is to make.
 */
export function againstChoice(
  { namespace }: Place,
  claims: readonly RestoredClaim[],
  missing: readonly string[],
  situation: Situation,
): Planned | undefined {
  const choices = choicesIn(namespace, situation.choices);
  const isOther = ({ name, backup, on = [] }: RestoredClaim): boolean =>
    backup !== undefined && ![undefined, ...on].includes(choices[name]);
  const has = claims.find(isOther);
  const name = has?.name ?? missing.find((one) => choices[one] !== undefined);
  if (name === undefined) return undefined;
  const first = choices[name]?.startsWith('snap-')
    ? '. A snapshot needs steps with ebs/restore and pv/rebuild before that'
    : '';
  const data = has ? `has the data of backup ${has.backup ?? ''}` : 'would get the data of a backup';
  return {
    effect: 'blocked',
    because: `--choose names ${choices[name] ?? ''} for claim ${name}, but that claim ${data}. This step cannot put it on a chosen volume`,
    next: [
      `to go on with the backup, take the choice back: --choose ${namespace}/${name}=`,
      `to take the chosen volume, add {id: chosen, uses: pv/rebind, gate: {confirm: true}, with: {namespace: ${namespace}, claims: [${name}]}} before this step, in the runbook's file${first}`,
    ],
  };
}

/** Where the step has nothing to do: a backup that a person has named, and that nobody has restored. */
export function withUnusedBackup(
  planned: Planned,
  { volumes }: Pick<Input, 'volumes'>,
  { restore, claims }: Restored,
  { backup }: Situation,
): Planned {
  if (planned.effect !== 'satisfied' || backup === undefined || restore) return planned;
  if (claims.some((one) => one.backup !== undefined)) return planned;
  // a StatefulSet that a person has stopped for a new try is there, and tells of no claim
  if (volumes === 'restore-data' && claims.length === 0)
    return {
      effect: 'blocked',
      because: `backup ${backup} would not be restored: each object that the step expects is there, and none of them has a claim`,
      next: [
        'add the claims to `expect` in the step, and resume with --accept-definition --because "…"',
        'if it is to restore no claim, leave this step out: --skip STEP --because "…"',
      ],
    };
  return { ...planned, ...mindOf(planned.mind, `backup ${backup} was not restored: all that is expected is there`) };
}
