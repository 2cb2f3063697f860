import { textAt } from '../../inventory/fields.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { defineAction, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { formatDuration } from '../../model/duration.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { mindOf, warnsOfBlocks, withWarning } from '../minds.ts';
import { onEitherCluster, proofReads } from '../scopes.ts';
import { namespaceStateOf } from '../kube/apply-observe.ts';
import { doubtsBeside } from './better-data.ts';
import { chooseBackup, type Chosen } from './choose-backup.ts';
import { claimsIn } from './no-copy-seen.ts';
import { forGood, passedOver, withoutBackup, withoutLocation } from './early-refusal.ts';
import { emptyFilesDoubts } from './empty-files.ts';
import { withoutPods } from './without-pods.ts';
import { givenUpDoubt, isGivenUp } from './given-up.ts';
import { heldUpBy } from './leaving-claims.ts';
import { lostText } from './lost.ts';
import { overwritesOf } from './overwrites.ts';
import { expectedClaims, input, type Input, selectedClaims } from './restore-input.ts';
import { restoreItem } from './restore-object.ts';
import { hasEnded, outcomeOf, outlived } from './restore-outcome.ts';
import { againstChoice, fromAnother, mixedText, withUnusedBackup } from './told-otherwise.ts';
import { alreadyThere, hasNoData } from './already-there.ts';
import { dyingWith, refusalBeside, type Survivor, withoutDisks } from './survivors.ts';
import { SAY_IMPACT, showLine } from '../next.ts';
import { withCause } from './server-down.ts';
import { advisedIn } from './commands.ts';
import { fewerText, startsEmptyText, withoutClaim, withoutVolumeKinds } from './no-data.ts';
import { observe, type Seen } from './restore-observe.ts';

const LOOKED_AT = [
  'Backup',
  'Restore',
  'BackupStorageLocation',
  'Schedule',
  'Namespace',
  'PersistentVolume',
  'PodVolumeBackup',
  'DataUpload',
  'PodVolumeRestore',
  'DataDownload',
];

/**
 * Restores objects from the newest backup of before the incident start. It leaves volumes and claims out, unless the step asks
 * for their data. It then stops while an old volume still exists, because Velero would put old data next to it (facts 23
 * and 24). Volumes that were provisioned after the incident start do not count as old. The step is done when the objects exist,
 * whatever the phase of the restore says (fact 26).
 */
export const veleroRestore = defineAction<ReadWorld, Input, Seen>({
  name: 'velero/restore',
  summary: 'Restore objects from the newest Velero backup of before the incident start',
  kind: 'converge',
  input,
  recovers: ({ namespace }) => namespace,
  expects: ({ namespace, expect }) => expect.map((one) => ({ namespace, ...one })),
  readsBackup: true,
  touches: ({ namespace, veleroNamespace, volumes, expect }) => [
    ...onEitherCluster({
      verbs: ['create'],
      kinds: ['Restore'],
      namespaces: [veleroNamespace],
      atMost: 1,
      worst: 'opaque',
    }),
    // what Velero then makes
    ...(volumes === 'restore-data'
      ? [
          ...onEitherCluster({ verbs: ['create'], kinds: ['PersistentVolume'], worst: 'opaque' }),
          ...onEitherCluster({
            verbs: ['create'],
            kinds: ['PersistentVolumeClaim'],
            namespaces: [namespace],
            worst: 'opaque',
          }),
        ]
      : []),
    ...proofReads(namespace),
    // what it only looks at: `target rbac` prints the rights to read it from here
    ...onEitherCluster({ verbs: [], kinds: ['Deployment'], namespaces: [veleroNamespace], atMost: 0, worst: 'safe' }),
    ...[...LOOKED_AT, ...expect.map(({ kind }) => kind)].flatMap((kind) =>
      onEitherCluster({ verbs: [], kinds: [kind], atMost: 0, worst: 'safe' }),
    ),
  ],
  observe,
  plan: (given, seen, situation) => advisedIn(given.veleroNamespace, warnsOfBlocks(plan)(given, seen, situation)),
});

/** Volumes of before the disaster that the step is about. */
function oldSurvivors(given: Input, { survivors }: Seen, { impactAt }: Situation): Survivor[] {
  const selected = selectedClaims(given);
  return survivors.filter(
    ({ claim, createdAt }) =>
      !isMadeAfter(createdAt, impactAt) && (selected.length === 0 || selected.includes(claim?.name ?? '')),
  );
}

function plan(written: Input, seen: Seen, situation: Situation): Planned {
  const given = { ...written, backup: situation.backup ?? written.backup };
  const missing = expectedClaims(given).filter((name) => seen.missing.includes(`PersistentVolumeClaim ${name}`));
  const refused =
    withoutVolumeKinds(given) ??
    heldUpBy(seen.leaving, oldSurvivors(given, seen, situation)) ??
    fromAnother(given, seen, situation) ??
    uselessBackup(given, seen, situation) ??
    againstChoice(given, seen.claims, missing, situation);
  const found = refused ?? withUnusedBackup(planned(given, seen, situation), given, seen, situation);
  const isGoing = namespaceStateOf(seen.place).terminating || seen.leaving.length > 0;
  const isSaved = isGoing && oldSurvivors(given, seen, situation).length > 0;
  const isUsed = !isSaved && isNeeded(found, seen, expectedClaims(given));
  const lost = isUsed ? lostIn(given, seen, situation) : undefined;
  const { impactAt } = situation;
  const losing = lost === undefined ? {} : { lost };
  if (refused || seen.restore || impactAt === undefined) return { ...found, ...losing };
  const choose = (among: Seen['backups']): Chosen => chooseBackup(among, wantedIn(given, seen, impactAt), seen.now);
  if (!isUsed && seen.missing.length === 0) return passedOver(choose, seen) ?? found;
  const chosen = choose(seen.backups);
  const away = withoutLocation(chosen, seen.locations, given.veleroNamespace);
  const told =
    away?.lasting && isUsed
      ? away
      : withoutBackup(found, chosen, { isUsed, hasLocation: seen.locations.length > 0 }, situation);
  const doubt = away && told !== away ? `The run may stop at the restore: ${away.because}` : undefined;
  return {
    ...withCause(told, seen.down),
    ...mindOf(doubt ? told.mind : withWarning(told).mind, seen.down, seen.busy, doubt, seen.unselected),
    ...losing,
  };
}

/** No step before this one makes a named backup any better, so the plan says it before claims are deleted for it. */
function uselessBackup(given: Input, seen: Seen, { backup, impactAt }: Situation): Planned | undefined {
  if (backup === undefined || impactAt === undefined || seen.restore) return undefined;
  const chosen = chooseBackup(seen.backups, wantedIn(given, seen, impactAt), seen.now);
  return chosen.backup ? undefined : forGood(chosen);
}

/** Where nothing has to come out of a backup, none is too old: the claims have their data, or their old volumes are there. */
function isNeeded(
  { effect }: Planned,
  { restore, survivors, missing, claims }: Seen,
  expected: readonly string[],
): boolean {
  if (restore || effect === 'changes') return true;
  const isEmpty = claims.some(hasNoData);
  const own = survivors.filter(({ claim }) => expected.length === 0 || expected.includes(claim?.name ?? ''));
  return missing.length === 0 && isEmpty && own.every(({ phase }) => phase === 'Bound');
}

/** Between the backup and the disaster; of the one that was restored from, or that will be. */
function lostIn(given: Input, seen: Seen, situation: Situation): string | undefined {
  const { impactAt } = situation;
  if (impactAt === undefined || given.volumes !== 'restore-data') return undefined;
  const { backups, restore } = seen;
  const used = restore && textAt(restore, 'spec', 'backupName');
  const chosen = used === undefined ? chooseBackup(backups, wantedIn(given, seen, impactAt), seen.now) : undefined;
  const backup = chosen ? chosen.backup : backups.find(({ name }) => name === used);
  // of a claim without a snapshot far more is lost than the time since the backup
  const gone = chosen?.guards.find(({ guard }) => guard.name === 'snapshots-gone');
  if (!backup || (gone && !isOverridden(gone.guard, situation))) return undefined;
  const [expected, inBackup] = [expectedClaims(given), claimsIn(backup, seen.copied ?? {})];
  const since = lostText(
    { namespace: given.namespace, expected, claims: seen.claims, backup, inBackup, backups },
    impactAt,
  );
  const fewer = restore && hasEnded(restore) && inBackup.length === 0 ? fewerText(given, backup, seen) : undefined;
  return [fewer ?? [], since ?? []].flat().join('. ') || undefined;
}

function planned(given: Input, seen: Seen, situation: Situation): Planned {
  if (seen.restore)
    return outlived(seen.restore, seen.place, given.veleroNamespace) ?? outcomeOf(seen.restore, { ...given, ...seen });
  const { terminating, heldBy } = namespaceStateOf(seen.place);
  // Velero would fail each object
  if (terminating) {
    const dying = dyingWith(`namespace ${given.namespace}`, oldSurvivors(given, seen, situation));
    if (dying) return dying;
    const because = `waits for the old namespace ${given.namespace} to be gone${heldBy === '' ? '' : `: ${heldBy}`}`;
    return { effect: 'changes', items: [{ key: `Namespace ${given.namespace}`, changes: [], ready: 0, because }] };
  }
  const isDone = seen.missing.length === 0 && !(seen.isCorrected && !seen.claims.some(hasNoData));
  if (isDone && given.volumes === 'restore-data' && seen.claims.length === 0) return withoutClaim(given.namespace);
  if (isDone) return afterSetAside(given, seen, situation) ?? alreadyThere(given, seen.claims);
  const { impactAt } = situation;
  if (impactAt === undefined)
    return {
      effect: 'blocked',
      because: 'which backup is from before the disaster cannot be told',
      next: [SAY_IMPACT],
    };
  const chosen = chooseBackup(seen.backups, wantedIn(given, seen, impactAt), seen.now);
  const refusal = refusalOf(given, seen, chosen, situation);
  if (refusal) return refusal;
  if (!chosen.backup)
    return {
      effect: 'blocked',
      because: 'no backup',
      next: [showLine('backups.velero.io', undefined, given.veleroNamespace)],
      evidence: [chosen.evidence],
    };
  const { name, startedAt = '' } = chosen.backup;
  const lost = formatDuration(Math.max(0, Date.parse(impactAt) - Date.parse(startedAt)));
  const because = `from backup ${name}, begun ${startedAt}: the last ${lost} before the incident start are not in it`;
  // a new cluster finds all of its old backups, and those of other clusters that use the same storage
  const mind = `Velero has read this backup from its storage. If other clusters write there too, check that it is of this cluster: velero backup describe ${name}`;
  return {
    effect: 'changes',
    items: [restoreItem(given, chosen.backup, because, situation)],
    because,
    ...mindOf(
      chosen.warning,
      chosen.backup.isFound ? mind : undefined,
      mixedText(name, seen),
      startsEmptyText(given, chosen.backup, seen),
    ),
    ifNo: 'See all backups: velero backup get\nTo take another one: drctl resume --backup NAME',
    evidence: [chosen.evidence],
  };
}

function wantedIn(
  given: Input,
  { schedules, copied, locations }: Seen,
  impactAt: string,
): Parameters<typeof chooseBackup>[1] {
  const readOnly = locations.flatMap((one) => (one.readOnly ? one.name : []));
  return {
    ...given,
    impactAt,
    schedules,
    readOnly,
    kinds: given.expect.map(({ kind }) => kind),
    claims: expectedClaims(given),
    sets: given.expect.flatMap(({ kind, name }) => (kind === 'StatefulSet' ? name : [])),
    ...copied,
  };
}

/** What would still refuse the restore once the new claims are gone. Nobody is to stop an application for it in vain. */
function afterSetAside(given: Input, seen: Seen, situation: Situation): Planned | undefined {
  const going = new Set(seen.claims.filter(hasNoData).map(({ name }) => name));
  if (going.size === 0 || situation.impactAt === undefined) return undefined;
  const survivors = seen.survivors.filter(({ phase, claim }) => phase !== 'Bound' || !going.has(claim?.name ?? ''));
  const files = [...seen.exposed.claims].map(
    ([backup, names]) => [backup, new Set([...names].filter((one) => !going.has(one)))] as const,
  );
  const exposed = { ...seen.exposed, claims: new Map(files) };
  const chosen = chooseBackup(seen.backups, wantedIn(given, seen, situation.impactAt), seen.now);
  return refusalOf(given, { ...seen, survivors, exposed }, chosen, situation);
}

function refusalOf(given: Input, seen: Seen, chosen: Chosen, situation: Situation): Planned | undefined {
  const { backup, guards, evidence } = chosen;
  // With a selector others' volumes may well survive.
  const selected = selectedClaims(given);
  const isSelected = (name = ''): boolean => selected.length === 0 || selected.includes(name);
  const all = seen.survivors.filter(
    ({ phase, claim }) => given.selector === undefined || (phase !== 'Bound' && isSelected(claim?.name)),
  );
  const inBackup = backup ? claimsIn(backup, seen.copied ?? {}) : [];
  const survivors = all.filter((one) => !backup || !isGivenUp(one, backup, inBackup));
  const hollow = seen.hollow.filter(({ claim }) => isSelected(claim?.name));
  const inTheWay =
    refusalBeside(survivors, { backup, backups: seen.backups, evidence }, situation) ??
    withoutDisks(hollow, seen.copied?.disks.get(backup?.name ?? ''), evidence) ??
    (seen.copied && withoutPods(backup, seen.copied, seen.missing));
  if (inTheWay) return inTheWay;
  const doubts = doubtsBeside(backup, seen.better, isSelected);
  const earlier = backup ? all.filter((one) => !survivors.includes(one)).map((one) => givenUpDoubt(one, backup)) : [];
  const harms = backup ? overwritesOf(given, backup, seen.exposed, inBackup) : [];
  const empty = backup && seen.copied ? emptyFilesDoubts(backup, seen.copied) : [];
  const open = [...harms, ...earlier, ...empty, ...doubts, ...guards].filter(
    ({ guard }) => !isOverridden(guard, situation),
  );
  if (open.length > 0)
    return {
      effect: 'blocked',
      because: open[0]?.because ?? '',
      next: [...new Set(open.flatMap((one) => [...one.next]))],
      guards: open.map(({ guard }) => guard),
      evidence: [evidence],
    };
  return withoutLocation(chosen, seen.locations, given.veleroNamespace);
}
