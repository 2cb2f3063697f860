import type { Change, Consequence } from '../model/change.ts';
import type { OwnCluster } from '../model/target.ts';
import type { ReadWorld } from './read-world.ts';

export interface Foreseen extends Consequence {
  /** It follows only if the Changes before this one have not landed. Said only of data that is lost or in doubt. */
  readonly ifAlone?: true;
}

export interface ForesightOptions {
  /** Tells the disks of a lost cluster from those of others. */
  readonly cluster?: OwnCluster | undefined;
  /** The Changes are sent side by side, and any of them may fail. So each is also judged without the others. */
  readonly isAtOnce?: boolean;
}

/**
 * For each Change, in order, what the cluster does by itself because of it: each is judged in the world that those before it
 * leave. Looks once for all of them, and only where one of them may have consequences. Throws CannotSee.
 */
export type Foresight = (
  changes: readonly Change[],
  world: ReadWorld,
  options?: ForesightOptions,
) => Promise<readonly (readonly Foreseen[])[]>;
