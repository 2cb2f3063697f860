import { operatorOf } from '../../inventory/operators/index.ts';
import { surplusOf } from '../../inventory/operators/members.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { Evidence } from '../../model/question.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { showLine } from '../next.ts';
import type { Found } from './rebuild-table.ts';
import type { Wanted } from './wanted-claims.ts';

interface Described {
  /** Of the manifests, those that an operator runs. */
  readonly databases: readonly KubeObject[];
  readonly manifests: readonly KubeObject[];
}

/** Disks whose claims have the names of members that the manifest of this database does not have. */
interface Surplus {
  readonly database: KubeObject;
  readonly disks: readonly Found[];
  readonly guard: Guard;
}

/** `unsaid`: for each disk, what nobody says of it. */
export function askForManifests(unsaid: readonly string[], given: Wanted, evidence: Evidence[]): Planned {
  return {
    effect: 'blocked',
    because: `the tags of its disk do not say ${unsaid[0] ?? ''}${unsaid.length > 1 ? ` (and ${unsaid.length - 1} more)` : ''}`,
    next: [
      given.manifests === undefined
        ? 'name the manifests of the application in the step, or a dump of its PersistentVolumes: "manifests"'
        : `add a manifest of that claim, with its accessModes and storageClassName, or one of its PersistentVolume, with the id of the disk and its fsType, to ${given.manifests}. A raw disk also needs volumeMode: Block, or it is formatted. Then resume with --accept-definition --because "…"`,
      showLine('storageclass'),
    ],
    evidence,
  };
}

function surplusIn(found: readonly Found[], { databases, manifests }: Described): Surplus[] {
  return databases.flatMap((database) => {
    const disks = found.filter(
      ({ made, match: { claim } }) =>
        typeof made === 'string' &&
        claim.chosen === undefined &&
        operatorOf(database)?.marksOf(database, claim.name) !== undefined &&
        surplusOf(database, [claim.name], manifests).length > 0,
    );
    const guard: Guard = {
      name: 'no-member',
      object: `${disks[0]?.match.claim.namespace ?? ''}/${database.metadata.name}`,
      evidence: digestOf(namesOf(disks).toSorted()),
      overridable: true,
      means: 'To leave these disks out. They stay in the cloud',
    };
    return disks.length === 0 ? [] : { database, disks, guard };
  });
}

function namesOf(disks: readonly Found[]): string[] {
  return disks.map(({ match }) => match.claim.name);
}

function textOf({ database, disks }: Surplus): string {
  const [first = '', ...more] = namesOf(disks);
  const others = more.length === 0 ? '' : ` (and ${more.length} more)`;
  return `the manifest of ${database.kind} ${database.metadata.name} has no member for the disk of claim ${first}${others}`;
}

/** A class with policy Retain leaves the disks of members that were scaled away, or renamed. Or the manifest is out of date. */
export function askAboutSurplus(found: readonly Found[], seen: Described): Planned | undefined {
  const [first] = surplusIn(found, seen);
  return (
    first && {
      effect: 'blocked',
      because: `${textOf(first)}. That may be left from an earlier time, or have data that no other member has`,
      next: [
        'if the database had that member at the incident start, correct its manifest: --accept-definition --because "…"',
      ],
      guards: [first.guard],
    }
  );
}

/** Without the disks that a person has left out. `leftOut` says so, without a full stop. */
export function withoutSurplus(
  found: readonly Found[],
  seen: Described,
  situation: Situation,
): { readonly found: readonly Found[]; readonly leftOut: string | undefined } {
  const left = surplusIn(found, seen).filter(({ guard }) => isOverridden(guard, situation));
  const disks = new Set(left.flatMap((one) => one.disks));
  return {
    found: found.filter((one) => !disks.has(one)),
    leftOut: left.length === 0 ? undefined : `Left out, and still in the cloud: ${left.map(textOf).join('; ')}`,
  };
}
