import { numberAt, textAt, textsAt } from '../../inventory/fields.ts';
import { SECOND } from '../../inventory/lately.ts';
import { counted } from '../../model/counted.ts';
import type { Planned } from '../../model/action.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { mindOf } from '../minds.ts';
import { deadVolumeLines } from './already-there.ts';
import type { RestoredClaim } from './restored-claims.ts';
import { selectorText } from './unselected.ts';

interface Looked {
  /** What had to be there afterwards, and is not. */
  readonly missing: readonly string[];
  /** Expected objects that are there, and that no restore has made. */
  readonly others: readonly string[];
  readonly claims: readonly RestoredClaim[];
  readonly namespace: string;
  /** The object of that namespace. */
  readonly place?: KubeObject | undefined;
  readonly veleroNamespace: string;
  readonly selector?: Readonly<Record<string, string>> | undefined;
  /** Milliseconds since 1970, by the clock of the API server. */
  readonly now: number;
  /** The warning about another Restore that is under way. */
  readonly busy: string | undefined;
}

/** Velero begins a restore within moments. After this time, in milliseconds, its pod is worth a look. */
const IDLE_AFTER = 10_000;

const WITHOUT_IT =
  'if no backup has that data, leave this step out. The last look may then not check what it has restored: --skip STEP --because "…"';

const ENDED = new Set(['Completed', 'PartiallyFailed', 'Failed', 'FailedValidation']);

/** Phases are open-ended: only those four are an end, and not even Completed is the proof. */
export function outcomeOf(
  restore: KubeObject,
  { missing, others, claims, namespace, place, veleroNamespace, now, busy, selector }: Looked,
): Planned {
  const { name, creationTimestamp = '' } = restore.metadata;
  const phase = textAt(restore, 'status', 'phase') ?? 'New';
  const key = `Restore ${name}`;
  if (!hasEnded(restore)) {
    const value = numberAt(restore, 'status', 'progress', 'itemsRestored') ?? 0;
    const total = numberAt(restore, 'status', 'progress', 'totalItems');
    const progress = { value, ...(total !== undefined && { total }), unit: 'objects' };
    const isIdle = phase === 'New' && now - Date.parse(creationTimestamp) > IDLE_AFTER;
    const cause = busy ?? `See whether it runs: kubectl get pods -n ${veleroNamespace}`;
    const idle = isIdle ? `: Velero has not begun it. ${cause}` : '';
    const because = `waits for restore ${name} (${phase})${idle}`;
    return { effect: 'changes', items: [{ key, changes: [], ready: 0, because, progress }], because };
  }
  const without = [
    ...withoutData(claims, 'empty', 'is on a new, empty volume'),
    ...withoutData(claims, 'gone', 'is on a volume whose disk is gone or has failed'),
  ];
  if (without.length > 0)
    return {
      effect: 'blocked',
      because: `restore ${name} is ${phase}, and ${without.join(', and ')}: such a claim does not have the data of the backup`,
      next: [
        `if a claim was deleted after this restore, its earlier volume may have newer data than the backup. Look first: drctl volumes --namespace ${namespace}`,
        ...retryLines(name, veleroNamespace),
        ...deadVolumeLines(namespace, claims),
        WITHOUT_IT,
      ],
    };
  const lacking = [
    ...missing,
    ...claims.flatMap((one) => (one.state === 'waiting' ? [`a volume for ${one.name}`] : [])),
  ];
  if (lacking.length === 0)
    return {
      effect: 'satisfied',
      because: `restore ${name} is ${phase}, and each expected object is there`,
      ...mindOf(failedText(restore), skippedText(restore, place), ...keptAsTheyWere(claims, others)),
    };
  if (phase === 'Completed') {
    const because = `restore ${name} is Completed, but ${lacking.join(', ')} ${lacking.length === 1 ? 'is' : 'are'} not there (yet). The backup may not have it${selector ? `, or not with the labels that this step selects: ${selectorText(selector)}` : ''}. If Argo CD or Flux has pruned it, run protect-data before you try again. If nothing else makes it, ${forgetLine(name, veleroNamespace)}`;
    return { effect: 'changes', items: [{ key, changes: [], ready: 0, because }], because };
  }
  const why = [textAt(restore, 'status', 'failureReason'), ...textsAt(restore, 'status', 'validationErrors')].filter(
    Boolean,
  );
  const errors = numberAt(restore, 'status', 'errors') ?? 0;
  return {
    effect: 'blocked',
    because: `restore ${name} ended ${phase}${why.length > 0 ? `: ${why.join('; ')}` : ''}, ${counted(errors, 'error')}; missing: ${lacking.join(', ')}`,
    next: retryLines(name, veleroNamespace),
  };
}

/** Blocked where the namespace was deleted after the Restore had ended: the step would wait for it in vain. */
export function outlived(
  restore: KubeObject,
  namespace: KubeObject | undefined,
  veleroNamespace: string,
): Planned | undefined {
  const ended = Date.parse(textAt(restore, 'status', 'completionTimestamp') ?? '');
  const { creationTimestamp = '', deletionTimestamp } = namespace?.metadata ?? {};
  const isThere =
    namespace !== undefined && deletionTimestamp === undefined && !(Date.parse(creationTimestamp) > ended);
  if (textAt(restore, 'status', 'phase') !== 'Completed' || isThere) return undefined;
  const { name } = restore.metadata;
  return {
    effect: 'blocked',
    because: `restore ${name} has ended, and its namespace is gone or was made anew: it brings nothing more`,
    next: [forgetLine(name, veleroNamespace)],
    lasting: true,
  };
}

/** Whether Velero has done all that it will do of a restore. */
export function hasEnded(restore: KubeObject): boolean {
  return ENDED.has(textAt(restore, 'status', 'phase') ?? '');
}

/** The step has one name for its Restore. So the old one must go before another is made. */
export function forgetLine(restore: string, veleroNamespace: string): string {
  return `delete the Restore; what it has made stays: kubectl -n ${veleroNamespace} delete restores.velero.io ${restore}`;
}

function retryLines(restore: string, veleroNamespace: string): string[] {
  return [
    `see why: velero restore describe ${restore} --details`,
    `to try again, ${forgetLine(restore, veleroNamespace)}`,
    'to try another backup after that, name it. drctl then says which claims must go first: --backup NAME',
  ];
}

function withoutData(claims: readonly RestoredClaim[], state: RestoredClaim['state'], what: string): string[] {
  const names = claims.filter((one) => one.state === state).map(({ name }) => name);
  return names.length === 0 ? [] : [`${names.join(', ')} ${what}`];
}

/** The step expects only some of the objects. Others may be missing. */
function failedText(restore: KubeObject): string | undefined {
  const [phase, { name }] = [textAt(restore, 'status', 'phase') ?? '', restore.metadata];
  return phase === 'Completed'
    ? undefined
    : `Restore ${name} ended ${phase}, so objects that this step does not expect may be missing. See which: velero restore describe ${name} --details`;
}

/**
 * Velero counts a warning for each object that is there and differs (velero docs: restore-reference). It also does so for what Kubernetes puts
 * into each new namespace. So the count tells something only where the namespace was there before.
 */
function skippedText(restore: KubeObject, place: KubeObject | undefined): string | undefined {
  const warnings = numberAt(restore, 'status', 'warnings') ?? 0;
  const { name, creationTimestamp = '' } = restore.metadata;
  if (
    warnings === 0 ||
    !(Date.parse(place?.metadata.creationTimestamp ?? '') <= Date.parse(creationTimestamp) - SECOND)
  )
    return undefined;
  return `The namespace was there before the restore, and Velero has ${counted(warnings, 'warning')}. It does not replace an object that is there. So the password in a new Secret may not fit the restored data. See which: velero restore describe ${name}`;
}

/** Velero leaves an object alone that is there. */
function keptAsTheyWere(claims: readonly RestoredClaim[], others: readonly string[]): (string | undefined)[] {
  const names = claims.filter(({ state }) => state === 'older').map(({ name }) => name);
  return [
    names.length === 0
      ? undefined
      : `${names.join(', ')} was there before the disaster: no data of the backup came into it`,
    others.length === 0
      ? undefined
      : `Velero did not restore ${others.join(', ')}, because that was there already. It may differ from the backup`,
  ];
}
