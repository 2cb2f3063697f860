import { KINDS } from '../changes/index.ts';
import { fieldOf, textAt } from '../inventory/fields.ts';
import { operatorOf } from '../inventory/operators/index.ts';
import { lostText } from '../journal/fold-step.ts';
import { HOLD_NOTES } from '../model/hold-mark.ts';
import { FINAL_COMMANDS, inPlace } from '../model/in-context.ts';
import { commandLine, quoted } from '../model/quote.ts';
import { lostChanges, type ChangeState, type RunState, type StepState } from '../journal/fold.ts';
import { isHole } from '../model/change.ts';
import type { Outcome } from '../model/journal.ts';
import type { Json } from '../model/json.ts';
import { isOver } from '../model/outcome.ts';
import { labelOf, objectKeyOf } from '../model/object-ref.ts';
import type { Finding } from '../model/proof.ts';
import type { Remnant, Switch, Traces } from '../ports/change-kind.ts';
import { redact } from '../model/redact.ts';

/** What a run leaves behind that somebody must know of, and may want to take back. */
export interface Leftover {
  /** `kept`: a setting that keeps data safe, and is to stay. */
  readonly kind: 'switch' | 'kept' | Remnant['kind'] | 'exception' | 'unknown' | 'unverified' | 'warning';
  /** An object, or a step. */
  readonly object: string;
  readonly what: string;
  readonly step: string;
  /** One command, to be typed by a person; absent where there is none. */
  readonly takeBack?: string;
  /** What to know before typing it. */
  readonly mind?: string;
  /** What does not work meanwhile: `backups`. */
  readonly off?: string;
  /** It is off, and the cluster does not tell that drctl did it. */
  readonly isUnmarked?: true;
  /** As in `Remnant`. */
  readonly isUnseen?: true;
}

/** From the Changes that were performed, and may have been; in the order in which they were. */
export function leftoversOf(
  state: Pick<RunState, 'steps' | 'exceptions' | 'opened' | 'outcome' | 'proof'>,
): readonly Leftover[] {
  const gone = new Set(state.proof?.findings.flatMap((one) => one.gone ?? []));
  const performed = Object.values(state.steps)
    .flatMap((step) => step.changes.map((change) => ({ step: step.id, change })))
    .filter(({ change }) => change.outcome !== 'not-performed' && change.outcome !== 'settled-redo')
    .toSorted((a, b) => a.change.seq - b.change.seq)
    .map(({ step, change }) => ({
      step,
      outcome: change.outcome,
      endpoint: change.begun.change.object.endpoint,
      traces: tracesOf(change),
      endsHold: endsHold(change),
      binds: change.outcome === 'done' ? textAt(change.begun.change.after, 'spec', 'volumeName') : undefined,
    }));
  // a volume that was set aside is in use again once a later Change has put a claim on it
  const boundAt = new Map<string, number>(
    performed.flatMap(({ binds }, index) =>
      binds === undefined ? [] : [[`PersistentVolume ${binds}`, index] as const],
    ),
  );
  const found = [
    ...(state.proof?.findings ?? []).flatMap(warningOf),
    ...switchedOf(performed, state.opened),
    ...performed
      .flatMap((one, index) =>
        remnantsOf(one, state.opened, gone).filter(
          ({ kind, object }) => kind !== 'volume' || index > (boundAt.get(object) ?? -1),
        ),
      )
      .filter(({ kind }) => kind !== 'disk' || !state.outcome.startsWith('succeeded')),
    ...Object.values(state.steps).flatMap((step) => unfinished(step, state.opened?.run ?? 'RUN')),
  ];
  return [
    ...(state.opened?.drill === undefined ? found : found.map(withoutCommand)),
    ...state.exceptions.map((one): Leftover => {
      const what = redact(`${one.what} by ${one.by}: ${one.because}`);
      return { kind: 'exception', object: `step ${one.step}`, what, step: one.step };
    }),
  ];
}

/** The last screen scrolls away, and people hand over this list. */
function warningOf({ isWarning, text }: Finding): Leftover[] {
  const [command] = text.match(FINAL_COMMANDS) ?? [];
  if (!isWarning || command === undefined) return [];
  const what = text.replace(command, '');
  return [{ kind: 'warning', object: 'The last look', what, step: 'proof', takeBack: command.replace(/^: /, '') }];
}

/** The sandbox of a drill is deleted with all of it: the command would change whatever cluster kubectl speaks with. */
function withoutCommand({ kind, object, what, step }: Leftover): Leftover {
  return { kind, object, what, step };
}

/** It speaks of the settings only: a disk may have gone before its policy was set. */
export const KEPT_TITLE = 'Settings that are to stay';

/** What somebody has to look at, and what is to stay as it is. */
export function sortedLeftovers({ leftovers }: { readonly leftovers: readonly Leftover[] }): {
  readonly left: Leftover[];
  readonly kept: Leftover[];
} {
  return {
    left: leftovers.filter(({ kind }) => kind !== 'exception' && kind !== 'kept'),
    kept: leftovers.filter(({ kind }) => kind === 'kept'),
  };
}

/** Until a run has ended, it takes most of this back itself. */
export function leftTitle(run: { readonly outcome: Outcome }): string {
  return isOver(run) ? 'Left to do' : 'Changed so far';
}

interface Performed {
  readonly step: string;
  readonly outcome: ChangeState['outcome'];
  readonly endpoint: string | undefined;
  readonly traces: Traces;
  readonly endsHold: boolean;
}

/** It takes drctl's note off an object, and sets the object back as that note says. */
function endsHold({ begun: { change } }: ChangeState): boolean {
  return Object.values(HOLD_NOTES).some((note) => fieldOf(change.after, 'metadata', 'annotations', note) === null);
}

/** As the kind of each Change says it. One of a kind that this drctl does not know leaves nothing that it could name. */
function tracesOf({ begun: { change }, result }: ChangeState): Traces {
  return KINDS.get(change.kind)?.leaves?.(change, result) ?? {};
}

/** What the run found stopped and has started is the recovery itself: nobody is to stop it again. */
function isStarted({ path, before }: Switch, { after }: Switch): boolean {
  return path.join('.') === 'spec.replicas' && before === 0 && Number(after) > 0;
}

/** A switch counts as left when what the run wrote last is not what it found at first, and its object is still there. */
function switchedOf(performed: readonly Performed[], opened: RunState['opened']): Leftover[] {
  const run = opened?.run;
  const left = new Map<string, { first: Switch; last: Switch; step: string }>();
  for (const { step, traces, endsHold } of performed) {
    const { settled = [], switches = [] } = traces;
    for (const object of settled.map(objectKeyOf))
      for (const key of left.keys()) if (key.startsWith(`${object} `)) left.delete(key);
    for (const found of switches) {
      const key = `${objectKeyOf(found.object)} ${found.path.join('/')}`;
      // nobody is to switch off again what an earlier run had switched off
      if (endsHold && !left.has(key)) continue;
      left.set(key, { first: left.get(key)?.first ?? found, last: found, step });
    }
  }
  return [...left.values()]
    .filter(({ first, last }) => JSON.stringify(first.before) !== JSON.stringify(last.after) && !isStarted(first, last))
    .map(({ first, last, step }) => ({
      kind: last.isProtection ? 'kept' : 'switch',
      object: labelOf(last.object),
      // the journal says what the run wrote: somebody may have changed it since
      what: `${last.name} was set to ${shown(last.after)}, from ${shown(first.before)}`,
      step,
      ...(pausesOperator(last) && { off: `the operator of ${last.object.name}` }),
      ...(last.off !== undefined && { off: last.off, ...(last.isUnmarked && { isUnmarked: true }) }),
      takeBack:
        last.needsUndo && run !== undefined
          ? commandLine(
              step.endsWith(':undo') || isFreeze(last) ? ['drctl', 'status', run] : ['drctl', 'undo', run, step],
            )
          : inPlace(
              last.takeBack(clean(first.before), clean(last.after)),
              last.object.endpoint,
              opened?.target.contexts,
            ),
      mind:
        last.mind === undefined
          ? 'look first: Argo CD, Flux or a person may have set it back already'
          : `if you undo it: ${last.mind}`,
    }));
}

/** The switch is the field that pauses the operator, or drctl's note of that field. */
function pausesOperator({ object: { apiVersion = '', kind }, path, after }: Switch): boolean {
  const pause = operatorOf({ apiVersion, kind })?.pause;
  if (!pause) return false;
  return path.at(-1) === HOLD_NOTES.field ? after !== null : path.at(-1) === pause.field && after === pause.value;
}

/** Only `end-protection` has Argo CD compare before it syncs again. `drctl status` prints that command, with its namespace. */
function isFreeze({ path, off, isUnmarked }: Switch): boolean {
  return path.join('.') === 'spec.syncPolicy' && off !== undefined && isUnmarked !== true;
}

function shown(value: Json): string {
  if (isHole(value)) return 'there';
  const text = clean(value);
  return text === null ? 'none' : typeof text === 'string' ? text : JSON.stringify(text);
}

/** Redacted before it is quoted: inside a quoted command a secret no longer looks like one. */
function clean(value: Json): Json {
  const text = JSON.stringify(value, (_key, part: unknown) => (typeof part === 'string' ? redact(part) : part));
  return JSON.parse(text) as Json;
}

/** `gone` are disks that no longer exist. The last look tells of them itself. */
function remnantsOf(
  { step, outcome, endpoint, traces }: Performed,
  opened: RunState['opened'],
  gone: ReadonlySet<string>,
): Leftover[] {
  const isSure = outcome === 'done' || outcome === 'settled-done';
  return (traces.remnants ?? []).flatMap(({ what, handle = '', ...rest }) => {
    const placed = rest.takeBack !== undefined && {
      takeBack: inPlace(rest.takeBack, endpoint, opened?.target.contexts),
    };
    return gone.has(handle)
      ? []
      : { ...rest, what: isSure ? what : `${what} (perhaps: its outcome is unknown)`, step, ...placed };
  });
}

function unfinished(step: StepState, run: string): Leftover[] {
  const lost = lostChanges(step).map((change): Leftover => {
    const { id, change: effect } = change.begun;
    const subject = id.startsWith(`${step.id}/`) ? id : `${step.id}/${id}`;
    const takeBack = `drctl set-result ${run} ${quoted(subject)} --as done|redo|skip|accepted --because REASON`;
    const what = `${effect.kind}: ${lostText(change)}`;
    return { kind: 'unknown', object: labelOf(effect.object), what, step: step.id, takeBack };
  });
  if (step.end !== 'unverified' && step.end !== 'failed') return lost;
  const what = redact(`${step.end}: ${step.because}`);
  return [...lost, { kind: 'unverified', object: `step ${step.id}`, what, step: step.id }];
}
