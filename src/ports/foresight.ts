import type { Change, Consequence } from '../model/change.ts';
import type { OwnCluster } from '../model/target.ts';
import type { ReadWorld } from './read-world.ts';

/**
 * For each Change, in order, what the cluster does by itself because of it: each is judged in the world that those before it
 * leave. Looks once for all of them, and only where one of them may have consequences. Throws CannotSee.
 * `cluster` tells the disks of a lost cluster from those of others.
 */
export type Foresight = (
  changes: readonly Change[],
  world: ReadWorld,
  cluster?: OwnCluster,
) => Promise<readonly (readonly Consequence[])[]>;
