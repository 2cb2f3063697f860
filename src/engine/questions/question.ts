import { digestOf, shortDigest } from '../../model/digest.ts';
import type { PlannedPhase, PlannedStep } from '../../model/plan.ts';
import type { Card, Choice, Question, QuestionKind } from '../../model/question.ts';
import type { Gate } from '../../model/runbook.ts';
import { cardOf, type Surroundings } from './card.ts';
import { followersOf, type Ahead } from './follows.ts';

/** Everything that one question to a person is: what is decided, how it is laid out, and what a yes approves. */
export interface Ask {
  readonly kind: QuestionKind;
  /** The step as planned: laid out as a card, and where nothing else is said, what the question belongs to. */
  readonly planned?: PlannedStep;
  readonly gate?: Gate;
  readonly step?: string;
  /** What is decided, exactly: an earlier answer counts for the same subject only. */
  readonly about: unknown;
  readonly text: string;
  /** Yes and no, where nothing else is said. */
  readonly choices?: readonly Choice[];
  /** Where it is about no planned step, or about more than one. */
  readonly card?: Card;
  /** What the card of the planned step says otherwise. */
  readonly notes?: Partial<Pick<Card, 'protects' | 'details' | 'whenNo' | 'reversible'>>;
  readonly typed?: string;
  readonly points?: readonly string[];
  readonly unforeseen?: boolean;
  /** What a yes covers from then on. It is kept before anybody is asked, and the answer names it. */
  readonly approves?: readonly PlannedPhase[];
  /** It is about the whole run, and each step asks again about what was not approved. So an unused yes to an earlier question of these kinds answers it. */
  readonly answeredBy?: readonly QuestionKind[];
  /** It cannot wait: the question on screen is withdrawn, and asked again afterwards. */
  readonly urgent?: boolean;
  /** While true it makes way for every other question, and may stay unanswered: a task that is not due yet. */
  readonly patient?: () => boolean;
  /** The choices once it is patient no more: "no" then means something else. */
  readonly pressing?: readonly Choice[];
}

/** The id is stable, so that another terminal can name the question. */
export function questionOf(ask: Ask, around: Surroundings & Omit<Ahead, 'steps'>): Question {
  const { kind, planned, text, typed, points } = ask;
  const step = ask.step ?? planned?.id;
  const subject = digestOf(ask.about);
  const follows = planned && followersOf(planned.id, { ...around, steps: around.recorder.state.steps });
  const card = planned
    ? { ...cardOf(planned, around, ask.gate), ...(follows && follows.length > 0 && { follows }), ...ask.notes }
    : ask.card;
  return {
    id: `${step ?? 'run'}:${kind}:${shortDigest(subject)}`,
    kind,
    subject,
    text,
    choices: ask.choices ?? YES_NO,
    ...(step !== undefined && { step }),
    ...(card && { card }),
    ...(typed !== undefined && { typed }),
    ...(points && { points }),
    ...(ask.unforeseen === true && { unforeseen: true }),
  };
}

const YES_NO: readonly Choice[] = [
  { value: 'yes', label: 'yes, go on' },
  { value: 'no', label: 'no, stop here' },
];
