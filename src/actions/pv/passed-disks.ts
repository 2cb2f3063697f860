import type { Match } from '../../inventory/match.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Survey } from '../../inventory/survey.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { Bare, Indexed } from './bare-disks.ts';
import type { Found } from './rebuild-table.ts';

/** A claim, and what this step is to make a PersistentVolume for. */
interface Option {
  readonly match: Match;
  readonly only?: Bare;
}

/** Stops where a claim is to get one disk, and another one that the step would pass by may well have its last data. */
export function askAboutPassedDisk(
  found: readonly Found[],
  sources: Indexed & { readonly earlierRivals: ReadonlyMap<string, CloudVolume> },
  { cluster }: Pick<Situation, 'cluster'>,
): Planned | undefined {
  const lost = cluster?.lost ?? [];
  const theirs = new Map(sources.survey.cloud?.elsewhere?.map((disk) => [disk.id, disk]));
  for (const one of found.filter(isUnchosen)) {
    const { claim } = one.match;
    const name = `${claim.namespace}/${claim.name}`;
    const taken = one.bare.disk?.id ?? one.bare.dump?.metadata.name ?? '';
    const ifTaken = `if ${taken} is right: --choose ${name}=${taken}`;
    const late = lateDisksOf({ match: one.match, only: one.bare }).find(({ clusters }) =>
      clusters.some((each) => lost.includes(each)),
    );
    if (late)
      return {
        effect: 'blocked',
        because: `cluster ${late.clusters.join(' and ')} has made ${late.id} for claim ${name} at ${late.createTime.slice(0, 16)}Z, after the incident start. It began empty, and may have newer data than ${taken}`,
        next: [ifTaken, `if the claim ran on ${late.id}, and you want that data: --choose ${name}=${late.id}`],
      };
    const dumps = one.bare.dump || theirs.size === 0 ? [] : sources.dumpsFor(claim);
    const [dumped] = dumps.flatMap((dump) => theirs.get(pvFactsOf(dump).handle ?? '') ?? []);
    if (dumped)
      return {
        effect: 'blocked',
        because: `the manifests give claim ${name} the disk ${dumped.id}, whose tags name cluster ${dumped.clusters.join(' and ')}. ${taken} has the tags of that claim too`,
        next: [
          `only if your cluster had taken ${dumped.id} over: ${lostFlags(lost, dumped)} --choose ${name}=${dumped.id}`,
          ifTaken,
        ],
      };
    const older = one.bare.dump ? undefined : sources.earlierRivals.get(taken);
    if (older)
      return {
        effect: 'blocked',
        because: `claim ${name} had two disks in an earlier recovery: ${older.id} of cluster ${older.clusters.join(' and ')}, and the newer ${taken}. If the claim went back to ${older.id}, that one has the data`,
        next: [`if the claim went back: ${lostFlags(lost, older)} --choose ${name}=${older.id}`, ifTaken],
      };
  }
  return undefined;
}

function isUnchosen({ match }: Option): boolean {
  return match.claim.chosen === undefined;
}

/** Disks with the tags of the claim that were made empty after the incident start, and that no PersistentVolume here is on. */
function lateDisksOf({ match, only }: Option): CloudVolume[] {
  return match.setAside.flatMap(({ pv, cloud }) => (pv || !cloud || cloud.id === only?.disk?.id ? [] : cloud));
}

function lostFlags(lost: readonly string[], { clusters }: CloudVolume): string {
  return [...new Set([...lost, ...clusters])].map((one) => `--lost-cluster ${one}`).join(' ');
}

/** The disks that are passed by, for the plan and the last screen. No step sets them aside: they have no PersistentVolume. */
export function passedLoss(
  options: readonly Option[],
  survey: Survey,
  situation: Situation,
): { readonly lost?: string } {
  const texts = [othersText(options, survey, situation), lateText(options)].flatMap((text) => text ?? []);
  return texts.length === 0 ? {} : { lost: texts.join('. ') };
}

function lateText(options: readonly Option[]): string | undefined {
  const [first, ...more] = options.filter(({ match, only }) => only ?? match.own).flatMap(lateDisksOf);
  return (
    first &&
    `${first.id} was made for claim ${claimIn(first)?.name ?? ''} after the incident start, and is not used${moreText(more)}. What was written there is not copied back`
  );
}

/**
 * A disk keeps its cluster tag when it moves. So after two losses, the disk with the data has the name of the first cluster. And a newer disk of
 * another cluster may show that a person has named the cluster of before a migration.
 */
function othersText(options: readonly Option[], { cloud }: Survey, { cluster }: Situation): string | undefined {
  if (cluster?.lost === undefined) return undefined;
  const idle = (cloud?.elsewhere ?? []).filter(({ attachments }) => attachments.length === 0);
  const byClaim = Map.groupBy(idle, (disk) => claimIn(disk)?.name);
  const [first, ...more] = options
    .filter((one) => isUnchosen(one) && one.match.claim.dumpedOn === undefined)
    .flatMap(({ match, only }) => {
      const made = (only?.disk ?? match.own?.cloud)?.createTime;
      const others = made === undefined ? [] : (byClaim.get(match.claim.name) ?? []);
      return others.map((disk) => ({ disk, isOlder: disk.createTime < (made ?? '') }));
    })
    .toSorted((a, b) => Number(b.isOlder) - Number(a.isOlder));
  if (!first) return undefined;
  const { disk, isOlder } = first;
  const unused = `disk ${disk.id} of claim ${claimIn(disk)?.name ?? ''} is not used${moreText(more)}: its tags name cluster ${disk.clusters.join(' and ')}`;
  return isOlder
    ? `The older ${unused}. If your cluster had taken it over, as in an earlier recovery, THAT one has the data. Only then, run with ${lostFlags(cluster.lost, disk)}`
    : `The newer ${unused}. That is no loss, unless you have named the wrong cluster as lost. Only then, run with ${lostFlags([], disk)}`;
}

function moreText(more: readonly unknown[]): string {
  return more.length === 0 ? '' : ` (and ${more.length} more like it)`;
}
