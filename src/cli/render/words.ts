import type { RunState } from '../../journal/fold.ts';
import { formatDuration } from '../../model/duration.ts';
import type { PlannedLease } from '../../model/plan.ts';
import { drctlCommand } from '../../model/quote.ts';
import { RISKS, type Risk, type Scope } from '../../model/change.ts';
import type { PlannedStep } from '../../model/plan.ts';
import type { Identity } from '../../model/target.ts';

/** `5 safe, 2 disruptive`: in rising order, what does not occur left out. */
export function risksText(byRisk: Readonly<Partial<Record<Risk, number>>>): string {
  return RISKS.flatMap((risk) => {
    const count = byRisk[risk] ?? 0;
    return count === 0 ? [] : [`${count.toLocaleString('en')} ${risk}`];
  }).join(', ');
}

/**
 * The envelope of a step that is not known yet, a line each: `at most 12 PersistentVolumeClaim in shop: delete, create;
 * worst destructive`. The same on two endpoints is one line; what touches nothing says so.
 */
export function envelopeTexts(scopes: readonly Scope[]): string[] {
  if (scopes.length === 0) return ['not known either'];
  const writing = scopes.filter((scope) => scope.atMost !== 0);
  if (writing.length === 0) return ['nothing is written'];
  const texts = Map.groupBy(writing, scopeText);
  return [...texts].map(([text, same]) => {
    const endpoints = [...new Set(same.map((scope) => scope.endpoint))].filter(
      (one) => one !== 'cluster' || same.length > 1,
    );
    return `${text}${endpoints.length === 0 ? '' : ` (${endpoints.join(' or ')})`}`;
  });
}

function scopeText(scope: Scope): string {
  const most = scope.atMost === undefined ? '' : `at most ${scope.atMost.toLocaleString('en')} `;
  const kinds = scope.kinds.includes('*')
    ? 'objects of any kind'
    : scope.kinds.map((kind) => within(kind, scope)).join(', ');
  const where = scope.namespaces && scope.namespaces.length > 0 ? ` in ${scope.namespaces.join(', ')}` : '';
  const verbs = scope.verbs.includes('*') ? 'anything' : scope.verbs.join(', ');
  return `${most}${kinds}${where}${verbs === '' ? '' : `: ${verbs}`}; worst ${scope.worst}`;
}

/** `Pod/exec`. */
function within(kind: string, { subresource }: Scope): string {
  return subresource === undefined ? kind : `${kind}/${subresource}`;
}

export const GATE_WORDS: Readonly<Record<NonNullable<PlannedStep['gate']>, string>> = {
  confirm: 'asks yes or no',
  'type-target': "asks to type the target's name",
  checklist: 'asks to tick a list',
  choose: 'asks to choose',
};

/** `PRODUCTION prod`. The sandbox of a drill is called by what it is. */
export function labelOfTarget({ name, class: is }: { readonly name: string; readonly class: string }): string {
  return name === is ? is.toUpperCase() : `${is.toUpperCase()} ${name}`;
}

/** The same of a run. An archive may name a milder class than the target has. */
export function labelOfRun(
  opened: NonNullable<RunState['opened']>,
  { carriedTo }: Pick<RunState, 'carriedTo'>,
): string {
  if (carriedTo > 0 && opened.target.class !== 'production') return `IMPORTED ${opened.target.name}`;
  return opened.drill === undefined ? labelOfTarget(opened.target) : 'DRILL';
}

/** Whether its process lives is the store's knowledge, and stands beside. */
export function undoingText(run: string, step: string): string {
  return `The undo of ${step} was begun and has not ended. If no process works on it any more, continue it, or answer "no" to leave the rest: ${drctlCommand('undo', run, step)}`;
}

/** Which cluster and which account: a person compares it with what they expect. */
export function placeText(identity: Identity | undefined): string {
  if (!identity) return 'Nobody has looked which cluster this is.';
  const { cluster, aws } = identity;
  const account = aws ? `, AWS account ${aws.account} in ${aws.region}` : ', no AWS account';
  return `Cluster ${cluster.kubeSystemUid.slice(0, 8)}${account}.`;
}

/** `14:03Z`, and with its date when that is not today. */
export function minuteText(at: string | number, now: number): string {
  const ms = typeof at === 'number' ? at : Date.parse(at);
  if (Number.isNaN(ms)) return String(at);
  const [day = '', time = ''] = new Date(ms).toISOString().split('T');
  return `${day === new Date(now).toISOString().slice(0, 10) ? '' : `${day} `}${time.slice(0, 5)}Z`;
}

/** `34m 10s`, since a moment: a person counts no milliseconds. */
export function sinceText(at: string, now: number): string {
  return formatDuration(Math.max(1_000, Math.floor((now - Date.parse(at)) / 1_000) * 1_000));
}

/** `14:03:11Z`. */
export function clockText(ms: number): string {
  return `${new Date(ms).toISOString().slice(11, 19)}Z`;
}

/** `2026-11-21 14:03:11Z`: a moment that may be of another day. */
export function momentText(at: string): string {
  const ms = Date.parse(at);
  return Number.isNaN(ms) ? at : `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')}Z`;
}

/** The head of a plan names what keeps a second run away from the cluster. */
export function leaseText({ is, because }: PlannedLease): string {
  switch (is) {
    case 'free':
      return `Lease drctl in kube-system, ${because}`;
    case 'held':
      return `Lease drctl in kube-system: ${because}`;
    case 'unavailable':
      return `no Lease: ${because}; only this store keeps a second run away`;
  }
}
