import type { Change, Consequence } from '../model/change.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Thing } from './thing.ts';

/** An object as it was and as it will be: without `was` it is made, without `is` it is deleted. */
export interface ObjectEvent {
  readonly was?: Thing;
  readonly is?: Thing;
  /** Deleted with `--cascade=orphan`: what it owns stays. */
  readonly orphans?: boolean;
  /** The Change writes the status, which is a controller's own: `is` may show what is not so, and the controller may do its work again. */
  readonly writesStatus?: boolean;
  /** No object changes: the EBS volume with this id is taken from its machine. */
  readonly detached?: string;
  /** Nobody can tell whether it happens: all that follows from it is a `guess`. */
  readonly isGuess?: boolean;
  /** The event of the Change itself, where this one follows from it. */
  readonly follows?: ObjectEvent;
}

/** What a controller does because of an event. */
export interface Reaction {
  readonly thing: Thing;
  /** Who does it, and why, as one sentence without its object. It has no kubectl command: a rule does not know the context. */
  readonly through: string;
  /** Absent: `deletes`. */
  readonly effect?: Consequence['effect'];
  /** Nobody can tell before whether it happens. */
  readonly may?: true;
  /** Where data would be lost by it, over any number of controllers, nobody can tell: a person is asked, and nothing is refused. */
  readonly guess?: true;
  /** The other rules are not told of this deletion. Its cause is a change in Git, so they would judge it by objects that are out of date. */
  readonly isLast?: true;
  /** The other rules are told of this deletion, and the plan names only what follows from it. */
  readonly isUnsaid?: true;
  /** Whatever follows from it begins with its sentence too. */
  readonly explains?: true;
  /** Only where the rule knows better than the object itself tells. */
  readonly data?: Consequence['data'];
  readonly basis?: Consequence['basis'];
  readonly isElsewhere?: true;
}

/**
 * What one controller of a real cluster does by itself. A rule is pure: it is told what happens to one object, and sees the
 * others in the view. What one rule says is deleted comes to all rules as an event of its own, so a chain needs no rule.
 */
export interface ConsequenceRule {
  readonly name: string;
  /** The program that acts, as its users call it. */
  readonly controller: string;
  /** What it foresees, for people. */
  readonly foresees: string;
  /** Whether it may have anything to say of this Change. Cheap: asked of each of ten thousand. */
  concerns(change: Change): boolean;
  /** It judges the written object alone: nothing has to be read for it. */
  readonly alone?: true;
  react(event: ObjectEvent, view: ClusterView): readonly Reaction[];
}
