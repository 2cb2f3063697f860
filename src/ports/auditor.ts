import type { Audited } from '../model/audit.ts';
import type { CloudReader } from './disks.ts';
import type { ReadWorld } from './read-world.ts';

/** Looks for what could go wrong in a cluster that is well. Reads only, and names what it may not read. `namespaces`: it tells only of these. */
export type Auditor = (world: ReadWorld, cloud?: CloudReader, namespaces?: readonly string[]) => Promise<Audited>;
